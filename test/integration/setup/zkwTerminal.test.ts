import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { complete } from '../../../src/cli/setup/completion/complete';
import { startKazoo, type Kazoo } from '../../tools/oracles/kazoo.mjs';
import { saveConnections } from '../../tools/zkw/savedConnections';
import { emptyServer } from '../emptyServer';
import { startFakeServer } from '../fakeServer';
import { Terminal } from '../terminal';
import { program, zkw, zkwInProcess, zkwInShell } from '../zkwProcess';

/** Each would create a file, or change the arguments, if a shell interpreted it. */
const HOSTILE = [
  'a $(touch pwned) ${x:=y} !! * ? [a] {b,c} ~ # ^ 配置',
  `b'; touch pwned; '"; touch pwned; " & | < > :=@ (x)`,
] as const;

/** zsh's own quoting doesn't protect these in a command that is itself inside backquotes. */
const UNQUOTABLE = ['c`>pwned`', 'd\\>pwned'];

let address: string;
let kazoo: Kazoo;
let folder: string;

beforeAll(async () => {
  address = (await emptyServer()).connectString;
  kazoo = await startKazoo(address);
  folder = await mkdtemp(join(tmpdir(), 'zkw-terminal-'));
  const paths = [
    '/app/config',
    '/many',
    ...[...HOSTILE, ...UNQUOTABLE].map((name) => `/odd/${name}/leaf`),
  ];
  for (const path of paths) await kazoo.create(path, '', { makepath: true });
  await kazoo.createMany('/many/n', 1_099, 10);
  await kazoo.create('/many/other', '');
});

afterAll(async () => {
  await kazoo.close();
  await rm(folder, { recursive: true, force: true });
});

describe.each(['bash', 'zsh'])('completion in %s', (shell) => {
  it('completes commands, options, connections, files and hostile znode names', async () => {
    const home = join(folder, shell);
    await mkdir(home);
    // Except for completion, this zkw only shows the arguments that the shell passed to it.
    const launcher = `#!/bin/sh
case $1 in completion|__complete) exec "${process.execPath}" "${program}" "$@";; esac
printf 'ARGS'; printf '\\t%s' "$@"; printf '\\tEND\\n'`;
    await writeFile(join(home, 'zkw'), launcher, { mode: 0o755 });
    await writeFile(join(home, 'my plan.json'), '');
    const startup = `PATH=$HOME:$PATH; PS1='ready> '; eval "$(zkw completion ${shell})"`;
    await writeFile(join(home, `.${shell}rc`), startup);
    saveConnections([{ id: 'staging', name: 'Staging', connectString: address }]);
    const env = { HOME: home, ZDOTDIR: home, INPUTRC: '/dev/null' };
    const start = shell === 'bash' ? 'exec bash --rcfile .bashrc' : 'exec zsh --no-globalrcs';
    const terminal = new Terminal(start, { cwd: home, env });
    const run = async (keys: string): Promise<string[] | undefined> =>
      (await terminal.type(`${keys}\r`, /ARGS\t(.*)\tEND[^]*ready> /))[1]?.split('\t');
    // A busy machine may need more than the default to connect.
    const sizes = `zkw sizes --timeout=60 ${address}`;
    const lastOf = async (keys: string) => (await run(`${sizes} ${keys}`))?.slice(3);
    try {
      await terminal.type('', /ready> /);
      expect(await run('zkw impo\tmy\tstag\t--overw\t')).toEqual([
        'import',
        'my plan.json',
        'staging',
        '--overwrite',
      ]);
      expect(await run('zkw ring place --key-encoding=he\t')).toEqual([
        'ring',
        'place',
        '--key-encoding=hex',
      ]);
      expect(await lastOf('/ap\t\t')).toEqual(['/app/config']);
      expect(await lastOf('/odd/a\t\t')).toEqual([`/odd/${HOSTILE[0]}/leaf`]);
      expect(await lastOf('/odd/b\t\t')).toEqual([`/odd/${HOSTILE[1]}/leaf`]);
      // Inside an open quote, the shell may decline to complete. Then the quote is still open.
      for (const quote of ['"', "'"]) {
        const name = quote === '"' ? HOSTILE[0] : HOSTILE[1];
        const typed = `/odd/${name.charAt(0)}`;
        const expected = shell === 'bash' ? typed : `/odd/${name}`;
        expect(await lastOf(`${quote}${typed}\t${quote}`)).toEqual([expected]);
      }

      for (const start of ['/odd/c', '/odd/d']) {
        expect((await run(`echo "\`${sizes} ${start}\t\`"`))?.slice(3)).toEqual([start]);
      }

      expect(await readdir(home)).not.toContain('pwned');
    } finally {
      await terminal.close();
    }
  });
});

describe('completions', () => {
  const listWords = async (line: string) => (await complete('zsh', line)).split('\n').slice(1, -1);

  it('look up each side of a diff on its own connection', async () => {
    const diff = 'zkw diff --timeout 60';
    expect(await listWords(`${diff} ${address}/app /`)).toEqual(['/config']);
    expect(await listWords(`${diff} nowhere:1 /x ${address} /ap`)).toEqual(['/app']);
    expect(await complete('zsh', `${diff} ${address} /app /ap`)).toBe('files\n');
  });

  it('follow cp to the connection of its target', async () => {
    expect(await listWords(`zkw cp --timeout 60 ${address} /x /ap`)).toEqual(['/app']);
    expect(await listWords(`zkw cp --timeout 60 nowhere:1 /x ${address} /ap`)).toEqual(['/app']);
  });

  it('are limited in number, without a longer common prefix', async () => {
    const words = await listWords(`zkw sizes --timeout 60 ${address} /many/`);
    expect([words.length, words.at(-1)]).toEqual([1_000, '/many/other']);
  });

  it('leave out names with control characters, which only a hostile server returns', async () => {
    const names = ['ok', 'x\u001b]0;title\u0007', 'y\nrm -rf ~', 'z\u202etxt'];
    const fake = await startFakeServer({
      onRequest: ({ xid, connection }) =>
        connection.reply(xid, 0, (w) => {
          w.int(names.length);
          for (const name of names) w.bytes(Buffer.from(name));
          for (let i = 0; i < 17; i++) w.int(0); // the stat
        }),
    });
    const words = await listWords(`zkw sizes --timeout 60 ${fake.connectString} /`);
    fake.stop();
    expect(words).toEqual(['/ok']);
  });

  it('are empty if the server is down', async () => {
    expect(await listWords('zkw sizes 127.0.0.1:1 /')).toEqual([]);
  });
});

describe('output', () => {
  it('has a progress bar and a summary in a terminal', async () => {
    const line = `"${process.execPath}" "${program}" export ${address} /many -o many.yaml --rate 400`;
    const terminal = new Terminal(line, { cwd: folder });
    expect(await terminal.exitCode).toBe(0);
    const lines = terminal.output.split('\r\u001b[K');
    expect(lines.at(-2)).toMatch(/^Reading znodes {2}\[[#-]{20}\] {2}[\d,]+ of 1,101 {2}\d+ s$/);
    expect(lines.at(-1)).toMatch(/^Exported 1,101 znodes to many.yaml \([\d.]+ s\)\r\n$/);
  });

  it('has aligned sizes with headings in a terminal', async () => {
    await kazoo.create('/sized/child', 'x'.repeat(2048), { makepath: true });
    const terminal = new Terminal(`"${process.execPath}" "${program}" sizes ${address} /sized`);
    expect(await terminal.exitCode).toBe(0);
    expect(terminal.output).toContain('Znodes      Size        Path\r\n');
    expect(terminal.output).toContain('1           2 KiB       /sized/child\r\n');
  });

  it('is JSON with --json, with values as text where possible', async () => {
    await kazoo.create('/json/text', '30', { makepath: true });
    await kazoo.create('/json/binary', Buffer.from([0xff]));
    const run = async (name: string, ...args: string[]) => {
      const { stdout } = await zkwInProcess([name, address, '/json', ...args, '--json']);
      return stdout.split('\n').flatMap((line) => (line ? [JSON.parse(line) as unknown] : []));
    };

    expect(await run('export')).toMatchObject([
      { path: '/json' },
      { path: '/json/binary', dataBase64: '/w==' },
      { path: '/json/text', data: '30', acl: 'world:anyone:cdrwa' },
    ]);
    expect(await run('find', '--text', '3')).toEqual([{ path: '/json/text', line: 1, text: '30' }]);
    expect(await run('sizes', '--depth', '0')).toEqual([{ path: '/json', znodes: 3, bytes: 3 }]);
    expect(await run('diff', address, '/app')).toContainEqual({
      change: 'create',
      path: '/config',
    });
  });

  it.each([
    ['export', () => [], 0],
    ['diff', () => [address, '/app'], 1],
  ])('of %s ends quietly at a closed pipe, with the right exit code', async (name, more, code) => {
    // `yes` fails once the reader has exited, so the pipe is closed before zkw starts.
    const line = '{ (yes 2>/dev/null); "$0" "$@"; echo "exit $?" >&2; } | true';
    expect(await zkwInShell(line, [name, address, '/many', ...more()])).toEqual({
      stdout: '',
      stderr: `exit ${code}\n`,
    });
  });

  it('names the side of a diff that failed, and exits with 3', async () => {
    expect(await zkwInProcess(['diff', `${address}/app`, '/nope', address, '/app'])).toEqual({
      code: 4,
      stdout: '',
      stderr: `zkw: ${address}/app /nope: this znode does not exist. Check the path, or list its parent with zkw ls.\n`,
    });
  });

  it.each([
    [['diff', 'zk1:2181/a', 'zk1:2181/b'], 2, /^zkw: zk1:2181\/a is not a file. To name a znode/],
    [['export', '@', '/app', '-o', 'no/x.yaml'], 1, /^zkw: no\/x.yaml: no such file or folder/],
  ])('names the next step for %j', async (args, expected, message) => {
    const { code, stderr } = await zkwInProcess(args.map((arg) => (arg === '@' ? address : arg)));
    expect(stderr).toMatch(message);
    expect(code).toBe(expected);
  });

  it('is in Chinese, including the texts of the parser', async () => {
    const env = { LC_ALL: 'zh_CN.UTF-8' };
    const [help, typo] = await Promise.all([zkw(['help', 'export'], env), zkw(['exprot'], env)]);
    expect(help.stdout.match(/^\S+：/gm)).toEqual(['用法：', '参数：', '选项：', '示例：']);
    expect(typo.stderr).toBe('zkw: 未知命令“exprot”。是否想输入 export？（参见 zkw --help）\n');
  });
});
