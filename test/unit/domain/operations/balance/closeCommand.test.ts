import { execFileSync } from 'node:child_process';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { isProblems } from '../../../../../src/domain/common/problem';
import {
  applyPrefix,
  buildCloseCommand,
  parsePrefix,
} from '../../../../../src/domain/operations/balance/closeCommand';
import { ON_POSIX } from '../../../../tools/vitest/posix';

const SERVER = { host: '10.0.0.1', port: 2181 };

describe('buildCloseCommand', () => {
  it.each([
    ['10.0.0.7:51724', '10.0.0.7:51724'],
    ['[2001:db8:0:0:0:0:0:7]:51724', '2001:db8:0:0:0:0:0:7:51724'],
    ['2001:db8:0:0:0:0:0:7:51724', '2001:db8:0:0:0:0:0:7:51724'],
    ['[::1]:51724', '::1:51724'],
  ])('filters on the client and both ports for %s', (client, dst) => {
    expect(buildCloseCommand(SERVER, client)).toEqual([
      'ss',
      '-K',
      '-t',
      'src',
      ':2181',
      'dst',
      dst,
    ]);
  });

  it.each([
    '',
    '?',
    ':1',
    '*:1',
    '10.0.0.7',
    '10.0.0.7:',
    '10.0.0.7:*',
    '10.0.0.7:0',
    '10.0.0.7:65536',
    '0.0.0.0:1',
    '[::]:1',
    '[0:0:0:0:0:0:0:0]:1',
    '10.0.0.0/8:1',
    '10.0:1',
    '010.0.0.7:1',
    '10.0.0.7:1 or dst *',
    '10.0.0.7:1;reboot',
    '$(id):1',
    '`id`:1',
    '10.0.0.7:1\n',
    '-a:1',
    '[fe80::1%eth0]:1',
    '[::1%$(id)]:1',
    '[1::2::3]:1',
    '0:0:0:0:0:0:0:1',
    'example.com:1',
  ])('rejects the client %j', (client) => {
    expect(buildCloseCommand(SERVER, client)).toBeUndefined();
  });

  it.each(['', '*', '0.0.0.0', '::', '10.1', '-oProxyCommand=id', 'a b', 'a;b', 'root@a', 'a\n'])(
    'rejects the server %j',
    (host) => {
      expect(buildCloseCommand({ host, port: 2181 }, '10.0.0.7:1')).toBeUndefined();
      expect(applyPrefix(['ssh', '{host}'], host, ['ss'])).toBeUndefined();
    },
  );

  it.each([0, -1, NaN, 1.5, 65_536])('rejects the server port %d', (port) => {
    expect(buildCloseCommand({ ...SERVER, port }, '10.0.0.7:1')).toBeUndefined();
  });
});

describe('command prefixes', () => {
  it('are split at spaces outside quotes, and name the host', () => {
    const prefix = parsePrefix(`ssh -i "/my keys/id" ops@{host} sudo`);
    expect(isProblems(prefix) || applyPrefix(prefix.words, 'zk-1.example.com', ['ss'])).toEqual([
      'ssh',
      '-i',
      '/my keys/id',
      'ops@zk-1.example.com',
      'sudo',
      'ss',
    ]);
  });

  it.each(['', ' ', '{host} sudo', '/bin/{host}', `ssh 'a`])('reject %j', (text) => {
    expect(isProblems(parsePrefix(text))).toBe(true);
  });

  it.each([
    [String.raw`ssh {host} "su - zk -c \"tail zk.log\""`, String.raw`\"`],
    [String.raw`ssh -i /my\ keys/id {host}`, '\\ '],
    [String.raw`find . -name \*.log`, String.raw`\*`],
    [String.raw`restart "C:\logs\" {id}`, String.raw`\"`],
    ['kubectl -n $NAMESPACE exec zk-{id} --', '$NAMESPACE'],
    ['ssh {host} "kill $(cat zk.pid)"', '$('],
    ['docker logs zk{id} 2>/dev/null', '>'],
    ['ssh {host} sudo # as root', '#'],
    ['ssh {host} cd /tmp && sudo', '&&'],
    ['stop {id}\nstart {id}', '↵'],
  ])('refuse %j, which a shell would read differently', (text, syntax) => {
    expect(parsePrefix(text)).toMatchObject([
      { message: expect.stringContaining(`so ${syntax} has no effect`) as string },
    ]);
  });

  it.each([
    String.raw`C:\zk\restart.exe`,
    String.raw`C:\Users\me\.ssh\id`,
    String.raw`C:\logs\{host}\*.log`,
    String.raw`.\restart.cmd`,
    String.raw`脚本\重启.cmd`,
    String.raw`\\files\c$\zk\restart.ps1`,
    String.raw`-File=..\restart.ps1`,
    String.raw`CORP\ann@{host}`,
    '~/.ssh/id',
    '/var/log/zk-*.out',
  ])('keep the path %s', (path) => {
    expect(parsePrefix(`run ${path} "${path}"`)).toEqual({ words: ['run', path, path] });
  });

  it('keep a quoted Windows path with spaces and parentheses', () => {
    const path = String.raw`C:\Program Files (x86)\zk\.bin\restart.exe`;
    expect(parsePrefix(`"${path}" {id}`)).toEqual({ words: [path, '{id}'] });
  });

  it('are either refused or split as sh splits them', ON_POSIX, () => {
    const unit = fc.constantFrom(...`aa  ''""\\$#;>(*=`.split(''), '`', '\n');
    const accepted = fc
      .sample(fc.string({ unit, maxLength: 8 }), 3_000)
      .map((text) => `run ${text} end`)
      // These backslashes may be in Windows paths.
      .filter((text) => !/\\a|[\s"=]\\\\/.test(text))
      .flatMap((text) => {
        const parsed = parsePrefix(text);
        return isProblems(parsed) ? [] : { text, words: parsed.words };
      });
    expect(accepted.length).toBeGreaterThan(300);

    const script = accepted.map(({ text }) => `printf '%s|' ${text}; printf '@'`).join('\n');
    const printed = execFileSync('sh', ['-f'], { input: script, encoding: 'utf8' }).split('@');
    expect(accepted.filter(({ words }, at) => `${words.join('|')}|` !== printed[at])).toEqual([]);
  });
});
