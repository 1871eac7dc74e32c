import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { applyPatch } from 'diff';
import { afterAll, describe, expect, it } from 'vitest';
import { savePoolFile } from '../../../../src/cli/rings/poolFile';
import { zkwInProcess } from '../../../integration/zkwProcess';

const folder = mkdtempSync(join(tmpdir(), 'zkw-ring-edit-'));
afterAll(() => rmSync(folder, { recursive: true }));

const times = (length: number, line: (n: number) => string): string =>
  Array.from({ length }, (_, i) => line(i + 1)).join('');
const haproxy = (
  count: number,
  parameters: (n: number) => string = () => 'check',
  more = '',
): string =>
  'defaults\n  mode http\nbackend web\n  balance uri\n  hash-type consistent\n' +
  times(count, (n) => `  server s${n} 10.0.0.${n}:80 ${parameters(n)}\n`) +
  more;
const nginx = (method = 'hash $uri consistent;'): string =>
  `upstream web {\n  ${method}\n${times(3, (n) => `  server 10.0.0.${n}:80;\n`)}}\n`;
const twemproxy = (settings = '', name: (n: number) => string = () => ''): string =>
  `web:\n  listen: 127.0.0.1:22121\n${settings}  servers:\n` +
  times(4, (n) => `   - 10.0.0.${n}:11211:1${name(n)} # rack ${n}\n`);
const configMap = (name: string, text: string, style = '|'): string =>
  `kind: ConfigMap\ndata:\n  a.txt: hello\n  ${name}: ${style}\n${text.replace(/^(?=.)/gm, '    ')}  z.txt: |\n    server x\n`;

/** Runs `zkw ring edit --write`, and returns what the file has then. Each character is a byte. */
async function edit(text: string, options: string | readonly string[], write = ['--write']) {
  const file = join(folder, /^(?:web|kind):/.test(text) ? 'proxy.yml' : 'proxy.conf');
  writeFileSync(file, text, 'latin1');
  const words = typeof options === 'string' ? options.split(' ') : options;
  const result = await zkwInProcess(['ring', 'edit', '--pool', `${file}:web`, ...words, ...write]);
  return { ...result, text: readFileSync(file, 'latin1') };
}

it('prints what moves and a diff, and leaves the file alone', async () => {
  const { stdout, text, code } = await edit(haproxy(8), '--remove s1', []);
  expect([code, text]).toEqual([0, haproxy(8)]);
  expect(stdout).toMatch(
    /^13\.9% of the hash space moves\. With early HAProxy 3, [\d.]+% of the hash space moves\.\n\n--- /,
  );
  expect(applyPatch(text, stdout)).toBe((await edit(text, '--remove s1')).text);
});

it('keeps a password out of the diff, which still applies', async () => {
  const text = twemproxy('  redis: true\n  redis_auth: hunter2\n');
  const { stdout } = await edit(text, '--remove 10.0.0.1:11211', []);
  expect(stdout).not.toContain('hunter2');
  expect(applyPatch(text, stdout)).toBe(text.replace(/.*rack 1\n/, ''));
});

it.each([
  ['stats auth admin:hunter2', 'stats ***'],
  ['option httpchk GET /health?password=hunter2', 'option ***'],
  ['tcp-check send AUTH\\ hunter2', 'tcp-check ***'],
  ['# stats password: hunter2', '# ***'],
])('masks “%s” beside the edit, since git needs a line of context', async (line, masked) => {
  const text = haproxy(2, undefined, `  ${line}\n`).replace('s2', 'auth2');
  const { stdout, stderr } = await edit(text, '--add a:80 --name s9', []);
  expect(stdout).toContain(`auth2 10.0.0.2:80 check\n+  server s9 a:80 check\n   ${masked}\n`);
  expect(stderr).toContain('use --write');
});

it('pairs each new server with the removed one in the same place of the command', async () => {
  const text = haproxy(2, (n) => `weight ${n}0`);
  const options = '--remove s2 --remove s1 --add b:80 --name b --add a:80 --name a';
  expect((await edit(text, options)).text).toContain('a a:80 weight 10\n  server b b:80 weight 20');
});

it('applies --limit to both of HAProxy’s rings, unless the release is stated', async () => {
  const remove = (options: string) => edit(haproxy(8), `--remove s2 ${options}`);
  const measure = async (release: string): Promise<number> => {
    const { stdout } = await remove(`--json --set release=${release}`);
    return (JSON.parse(stdout) as { moved: number }).moved;
  };

  const usual = await measure('usual');
  const early = await measure('early-3');
  const between = `--limit ${(50 * (usual + early)).toFixed(3)}`;
  expect(await remove(between)).toMatchObject({ code: 1, text: haproxy(8) });
  expect(
    (await remove(`${between} --set release=${usual < early ? 'usual' : 'early-3'}`)).code,
  ).toBe(0);
});

const oneLine = 'upstream web { hash $uri; server 10.0.0.1; server 10.0.0.2 weight=2; } # all\n';
const cookies = haproxy(2, (n) => `cookie c${n} check`);
const addr = haproxy(2, (n) => `check addr 10.0.1.${n} port 81`);
const named = twemproxy('', (n) => ` shard${n}`);

describe.each([
  ['a plain file', (text: string) => text],
  ['CRLF', (text: string) => text.replaceAll('\n', '\r\n')],
  ['a ConfigMap', (text: string) => configMap(text.startsWith('web') ? 'p.yml' : 'p.conf', text)],
])('in %s', (_, wrap) => {
  it.each<[string, string | string[], string, string, string]>([
    [
      'pins the IDs that would shift',
      '--remove s2',
      haproxy(3),
      's2 10.0.0.2:80 check\n  server s3 10.0.0.3:80 check',
      's3 10.0.0.3:80 check id 3',
    ],
    ['pins no ID if none shifts', '--remove s3', haproxy(3), '  server s3 10.0.0.3:80 check\n', ''],
    [
      'gives a replacement the old line',
      '--remove s1 --add 10.0.0.9 --name s9',
      haproxy(3),
      's1 10.0.0.1',
      's9 10.0.0.9',
    ],
    [
      'gives a replacement the old weight',
      '--remove s2 --add a:80 --name s9',
      haproxy(3, (n) => `weight ${n === 2 ? 200 : 100}`),
      's2 10.0.0.2:80',
      's9 a:80',
    ],
    [
      'gives a replacement the old ID',
      '--remove s1 --add a:80 --name s9',
      haproxy(2, (n) => `id ${n}0`),
      's1 10.0.0.1:80',
      's9 a:80',
    ],
    [
      'gives a new server its own cookie',
      '--add a:80 --name s9',
      cookies,
      'c2 check\n',
      'c2 check\n  server s9 a:80 cookie s9 check\n',
    ],
    [
      'adds typed parameters',
      ['--add', 'a:80', '--name', 's9', '--parameters', 'addr b'],
      addr,
      '2 port 81\n',
      '2 port 81\n  server s9 a:80 check port 81 addr b\n',
    ],
    [
      'copies nothing from a backup',
      '--add a:80 --name s9',
      haproxy(2, undefined, '  server b c:80 backup\n'),
      'backup\n',
      'backup\n  server s9 a:80 check\n',
    ],
    ['drains with weight 0', '--drain s1', haproxy(2), '1:80 check', '1:80 check weight 0'],
    [
      'sets the hash in the backend',
      '--set hash=crc32',
      haproxy(2)
        .replace('  hash-type consistent\n', '')
        .replace('http\n', 'http\n  hash-type consistent\n'),
      'uri\n',
      'uri\n  hash-type consistent crc32 avalanche\n',
    ],
    ['drains with down', '--drain 10.0.0.2:80', nginx(), '2:80;', '2:80 down;'],
    [
      'replaces ip_hash',
      '--preset nginx-consistent',
      nginx('ip_hash;'),
      'ip_hash',
      'hash $remote_addr consistent',
    ],
    [
      'keeps the quotes of a key',
      '--preset nginx-consistent',
      nginx('hash "$host $uri";'),
      'uri"',
      'uri" consistent',
    ],
    ['adds within one line', '--add 10.0.0.3', oneLine, '=2;', '=2; server 10.0.0.3;'],
    ['removes within one line', '--remove 10.0.0.1', oneLine, ' server 10.0.0.1;', ''],
    ['changes a weight', '--weight 10.0.0.2=5', oneLine, '=2', '=5'],
    [
      'names a replacement after the old address',
      '--remove 10.0.0.2:11211 --add a:11211',
      twemproxy(),
      '10.0.0.2:11211:1',
      'a:11211:1 10.0.0.2',
    ],
    ['gives a replacement the old name', '--remove shard2 --add a:11211', named, '10.0.0.2', 'a'],
    [
      'adds after a comment',
      '--add a:11211=2 --name shard5',
      named,
      'rack 4\n',
      'rack 4\n   - a:11211:2 shard5\n',
    ],
    ['adds a setting', '--set hash=murmur', twemproxy(), '22121\n', '22121\n  hash: murmur\n'],
  ])('%s', async (_, options, text, old, edited) => {
    expect(await edit(wrap(text), options)).toMatchObject({
      code: 0,
      text: wrap(text.replace(old, () => edited)),
    });
  });
});

it.each([
  ['Latin-1', '# caf\xe9\n'],
  ['UTF-8', '# caf\xc3\xa9\n'],
])('keeps the bytes of a comment in %s', async (_, comment) => {
  const { text } = await edit(comment + nginx(), '--drain 10.0.0.1:80');
  expect(text).toBe(comment + nginx().replace('1:80', '1:80 down'));
});

const tracked = haproxy(2, undefined, 'backend tls\n  server t 10.0.0.1:443 track web/s1\n');
const add = ['--add', 'a:80', '--name', 's9'];
it.each<[string | string[], string, string]>([
  ['--remove s1', tracked, 'Line 9 uses s1.'],
  ['--remove s1 --add a:80 --name s1', tracked, 'Line 9 uses s1.'],
  ['--remove s1', haproxy(2, undefined, '  use-server s1 if { path /a }\n'), 'Line 8 uses s1.'],
  ['--remove s1', haproxy(2, undefined, '  acl up srv_is_up(s1)\n'), 'Line 8 uses s1.'],
  [
    '--remove s1',
    haproxy(2, undefined, 'frontend f\n  acl up srv_is_up(web/s1)\n'),
    'Line 9 uses s1.',
  ],
  [
    '--remove s1',
    haproxy(2, undefined, '  server-template t 2 a:80\n'),
    'server-template on line 8',
  ],
  ['--remove s1', haproxy(2, undefined, '.if 1\n  server t a:80\n.endif\n'), '.if on line 8'],
  [
    add,
    haproxy(2, undefined, '  default-server ssl\n  server t a:443 check\n'),
    'default-server on line 8',
  ],
  ['--add a:80', haproxy(2), 'needs a name, as in --name s3'],
  ['--add a:80 --name s2', haproxy(2), 's2 is already in the pool'],
  ['--add a:80 --name c1', cookies, 'c1 is already in the pool'],
  ['--add a:80 --name a#b', haproxy(2), 'A name can have only'],
  [add, addr, 'can’t be copied: addr 10.0.1.2'],
  [add, haproxy(1, () => 'ssl sni str(10.0.0.1)'), 'can’t be copied: sni str(10.0.0.1)'],
  [add, haproxy(2, (n) => `maxconn ${n}`), 'can’t be copied: maxconn 2'],
  [[...add, '--parameters', ''], addr, 'needs its own addr'],
  [[...add, '--parameters', 'addr'], addr, 'Enter only parameters like these'],
  [[...add, '--parameters', 'addr b backup'], addr, 'Enter only parameters like these'],
  [[...add, '--parameters', 'addr b\nbackend x'], addr, 'Enter only parameters like these'],
  [
    ['--add', 'a:80', '--parameters', 'route=r1'],
    nginx().replace(/(\d):80/g, '$1:80 route=r$1'),
    'route=r1 is already in the pool',
  ],
  ['--add a:11211', twemproxy('', (n) => (n === 1 ? ' a' : '')), 'Another server has the name a.'],
  ['--weight s1=300', haproxy(2), 'from 1 to 256, not 300'],
  ['--weight s1=1.5', haproxy(2), 'a weight is a whole number'],
  ['--remove s1 --drain s2', haproxy(2), 'none takes keys'],
  ['--remove s7', haproxy(2), 'no server s7; it has s1, s2'],
  ['--set balance=source', haproxy(2), 'Change balance by hand'],
  ['--weight s1=1', haproxy(2), 'already has this change'],
  ['--add 10.0.0.1:80', nginx(), '10.0.0.1:80 is already in the pool'],
  ['--add a:80;', nginx(), 'is not a host:port'],
  ['--preset nginx-consistent', nginx(''), 'you must choose what it hashes'],
  ['--drain 10.0.0.1:11211', twemproxy(), 'twemproxy can’t drain'],
  [
    '--remove 10.0.0.1:11211',
    `${twemproxy().replace('servers:', 'servers: &all')}b:\n  listen: a:1\n  servers: *all\n`,
    'Line 3',
  ],
  [
    '--remove s1',
    `kind: ConfigMap\ndata:\n  p.cfg: ${JSON.stringify(haproxy(2))}\n`,
    'line 3 must be a literal block',
  ],
])('refuses %j (case %#)', async (options, text, reason) => {
  const result = await edit(text, options);
  expect(result.stderr).toContain(reason);
  expect(result.text).toBe(text);
  expect(result.code).not.toBe(0);
});

it('names another pool that lists a drained host', async () => {
  const warning = 'Other pools still list a host that this edit changes: tls.';
  expect((await edit(tracked, '--drain s1')).stderr).toContain(warning);
  expect((await edit(tracked, '--drain s2')).stderr).not.toContain('Other pools');
});

it('moves the keys of a Redis pool only within --limit', async () => {
  const text = twemproxy('  redis: true\n');
  const unasked = await edit(text, '--add 10.0.0.5:11211');
  expect(unasked).toMatchObject({ code: 2, text });
  expect(unasked.stderr).toMatch(/\d+% of the keys become unreachable/);
  expect(await edit(text, '--add 10.0.0.5:11211 --limit 5')).toMatchObject({ code: 1, text });

  const allowed = await edit(text, '--add 10.0.0.5:11211 --limit 30 --json');
  expect(allowed.text).toBe(`${text}   - 10.0.0.5:11211:1\n`);
  expect(JSON.parse(allowed.stdout)).toMatchObject({
    moved: expect.closeTo(0.2, 1) as number,
    written: true,
  });
});

it.each([
  ['HAProxy', haproxy(2, undefined, '  server b1 10.0.0.9:80 backup\n'), 'b1', 'backup weight 0'],
  ['nginx', nginx('server 10.0.0.9:80 backup;'), '10.0.0.9:80', 'backup down;'],
])('drains a backup in %s', async (_, text, server, expected) => {
  expect((await edit(text, `--drain ${server}`)).text).toContain(expected);
});

it('leaves a backup usable when a new server relieves it', async () => {
  const text = haproxy(1, () => 'check disabled', '  server b1 10.0.0.9:80 backup\n');
  const options = ['--add', '10.0.0.5:80', '--name', 's5'];
  const edited = await edit(text, options);
  expect(edited.text).toContain('server b1 10.0.0.9:80 backup\n');
  expect(edited.text).toContain('server s5 10.0.0.5:80\n');
});

it.each([
  [
    'upstream web {\n  server 10.0.0.1:80;\n  server 10.0.0.2:80 backup;\n}\n',
    '--remove 10.0.0.1:80',
    'needs a server that isn’t a backup',
  ],
  [haproxy(2), '--add 10.0.0.300:80 --name s3', 'is not a host:port'],
  [twemproxy(), '--add 10.0.0.300', 'is not a host:port'],
])('writes nothing that the proxy can’t use: %j %s', async (text, options, reason) => {
  const result = await edit(text, options);
  expect(result.stderr).toContain(reason);
  expect(result.text).toBe(text);
});

describe('with rates', () => {
  const rates = (requests: number): string =>
    `--requests ${requests} --capacity 100 --set release=usual`;

  it('saves an improvement, although the pool is still not enough', async () => {
    const { code, stdout, text } = await edit(
      haproxy(6),
      `--add 10.0.0.7:80 --name s7 ${rates(600)}`,
    );
    expect(stdout).toMatch(/After this edit:\nAre these servers enough\? No\./);
    expect(code).toBe(0);
    expect(applyPatch(haproxy(6), stdout)).toBe(text);
    expect(text).toContain('s7');
  });

  it('saves an edit that makes the pool busier, as long as it is enough', async () => {
    const { code, stdout, text } = await edit(haproxy(6), `--remove s6 ${rates(100)} --json`);
    expect(JSON.parse(stdout)).toMatchObject({ written: true, headroom: { verdict: 'enough' } });
    expect([code, text]).toEqual([0, haproxy(5)]);
  });

  it.each([
    [haproxy(6), '--remove s6', 300, /takes the busiest server from \d+% to \d+% of its capacity/],
    [haproxy(2), '--remove s2', 90, /leaves one server, at 90% of its capacity/],
    [
      haproxy(6, (n) => `check cookie s${n}`, '  cookie ID insert\n'),
      '--remove s6',
      400,
      /from 80%/,
    ],
  ])('refuses to leave the pool worse and not enough: %#', async (text, change, load, reason) => {
    const result = await edit(text, `${change} ${rates(load)}`);
    expect(result).toMatchObject({ code: 1, text });
    expect(result.stderr).toMatch(reason);
    expect(result.stderr).toContain('nothing was saved');
  });

  it('judges the real addresses with the given keys', async () => {
    const keys = join(folder, 'keys.csv');
    writeFileSync(keys, 'key,count\n/a,500\n/b,500\n');
    const pool = nginx('hash $request_uri consistent;');
    const add = (host: number) =>
      edit(pool, `--add 10.0.0.${host}:80 --keys ${keys} --requests 100 --capacity 100 --json`);
    const { headroom } = JSON.parse((await add(4)).stdout) as { headroom: object };
    const edited = ['--pool', join(folder, 'proxy.conf'), '--keys', keys, '--json'];
    const shares = await zkwInProcess([
      'ring',
      'shares',
      ...edited,
      '--requests=100',
      '--capacity=100',
    ]);
    expect(readFileSync(join(folder, 'proxy.conf'), 'utf8')).toContain('10.0.0.4:80');
    expect(JSON.parse(shares.stdout)).toMatchObject({ headroom });
  });
});

describe('in a folder of several HAProxy files', () => {
  const RULE = 'frontend front\n  acl up srv_is_up(web/s1)\n';

  async function removeFirst(own: string, other: string, text: string) {
    const root = mkdtempSync(join(folder, 'split-'));
    mkdirSync(join(root, 'conf.d'));
    writeFileSync(join(root, own), haproxy(3));
    writeFileSync(join(root, other), text);
    const options = ['--pool', join(root, own), '--remove', 's1', '--write'];
    const { stderr } = await zkwInProcess(['ring', 'edit', ...options]);
    return { stderr, isKept: readFileSync(join(root, own), 'utf8').includes('s1') };
  }

  it.each([
    ['conf.d/20-web.cfg', 'conf.d/10-front.cfg', RULE, '10-front.cfg'],
    ['conf.d/20-web.cfg', 'haproxy.cfg', RULE, '../haproxy.cfg'],
    ['haproxy.cfg', 'conf.d/a.cfg', 'backend tls\n  server a a:1 track web/s1\n', 'conf.d/a.cfg'],
  ])('keeps a server of %s that %s refers to', async (own, other, text, shown) => {
    const { stderr, isKept } = await removeFirst(own, other, text);
    expect(stderr).toContain(`Line 2 of ${shown} uses s1.`);
    expect(isKept).toBe(true);
  });

  it.each([
    ['another configuration with the same backend', 'staging.cfg', RULE + haproxy(3)],
    ['a file that HAProxy doesn’t load', 'front.cfg.bak', RULE],
    ['a rule about another server', 'front.cfg', RULE.replace('s1', 's10')],
  ])('is not stopped by %s', async (_, other, text) => {
    expect((await removeFirst('haproxy.cfg', other, text)).isKept).toBe(false);
  });
});

describe('saving', () => {
  const file = join(folder, 'shared.cfg');

  it('refuses a file that has changed since it was read', async () => {
    writeFileSync(file, haproxy(4));
    await expect(savePoolFile(file, haproxy(3), haproxy(2))).rejects.toThrow('has changed');
    expect(readFileSync(file, 'utf8')).toBe(haproxy(4));
  });

  it('lets only one of several simultaneous edits through, and leaves no lock', async () => {
    writeFileSync(file, haproxy(3));
    const edits = [4, 5, 6, 7].map((count) => haproxy(count));
    const results = await Promise.allSettled(edits.map((it) => savePoolFile(file, haproxy(3), it)));
    const saved = edits.filter((_, i) => results[i]?.status === 'fulfilled');
    expect(saved).toEqual([readFileSync(file, 'utf8')]);
    expect(readdirSync(folder).filter((name) => name.includes('shared'))).toEqual(['shared.cfg']);
  });
});
