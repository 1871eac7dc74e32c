/** Compares the output of `ls`, `get`, `stat` and `acl` with what kazoo reads. */

import { randomBytes } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { AWKWARD_NAMES } from '../../fixtures/unusualZnodes';
import { startKazoo, type Kazoo } from '../../tools/oracles/kazoo.mjs';
import { saveConnections } from '../../tools/zkw/savedConnections';
import { emptyServer } from '../emptyServer';
import { parseJsonLines, zkwInProcess, zkwInShell } from '../zkwProcess';

let address: string;
let kazoo: Kazoo;
const folder = mkdtempSync(join(tmpdir(), 'zkw-znodes-'));
const run = (command: string, ...args: string[]) => zkwInProcess([command, address, ...args]);

beforeAll(async () => {
  address = (await emptyServer()).connectString;
  kazoo = await startKazoo(address, { auth: [['digest', 'bob:secret']] });
  for (const name of AWKWARD_NAMES) await kazoo.create(`/names/${name}`, name, { makepath: true });
  await kazoo.create('/tree/a/b/c', 'abc', { makepath: true });
  await kazoo.create('/tree/live', '', { ephemeral: true });
  await kazoo.set('/tree/a', 'changed');
  await kazoo.create('/guarded/private/child', '', { makepath: true });
  await kazoo.setAcl('/guarded/private', 'creator');
});
afterEach(() => vi.unstubAllEnvs());
afterAll(async () => {
  await kazoo.close();
  rmSync(folder, { recursive: true });
});

describe('zkw ls', () => {
  it('prints names that the other commands accept', async () => {
    const names = (await run('ls', '/names')).stdout.split('\n').slice(0, -1);
    expect(names.toSorted()).toEqual(await kazoo.children('/names'));
    for (const name of names) expect((await run('get', `/names/${name}`)).stdout).toBe(name);
    expect(parseJsonLines(await run('ls', '/names', '--json'))).toEqual(
      names.map((name) => ({ name, path: `/names/${name}` })),
    );
  });

  it('adds the stat with -l', async () => {
    const modified = async (path: string) => new Date((await kazoo.get(path)).stat.mtime).toJSON();
    const session = (await kazoo.sessionId()).toString(16);
    expect((await run('ls', '-l', '/tree')).stdout.split('\n')).toEqual([
      `a\t1\t7\t1\t${await modified('/tree/a')}\t-`,
      `live\t0\t0\t0\t${await modified('/tree/live')}\t0x${session}`,
      '',
    ]);
  });

  it.each([
    ['/tree', '-R', '/tree /tree/a /tree/a/b /tree/a/b/c /tree/live'],
    ['/tree', '--depth=2', '/tree /tree/a /tree/a/b /tree/live'],
    ['/tree', '--depth=0', '/tree'],
    ['/', '--depth=1', '/ /guarded /names /tree /zookeeper'],
    ['/guarded', '--depth=1', '/guarded /guarded/private'],
  ])('lists %s with %s', async (path, option, paths) => {
    const stdout = `${paths.replaceAll(' ', '\n')}\n`;
    expect(await run('ls', path, option)).toEqual({ code: 0, stdout, stderr: '' });
  });
});

describe('zkw get and set', () => {
  it.each([
    ['text without a line break', Buffer.from('größe=\u001b[31m\r')],
    ['all 256 bytes', Buffer.from(Array.from({ length: 256 }, (_, byte) => byte))],
    ['1 MB', randomBytes(1_000_000)],
    ['an empty value', Buffer.alloc(0)],
  ])('keep %s exactly, through files and pipes', async (_, value) => {
    const input = join(folder, 'input');
    const output = join(folder, 'output');
    writeFileSync(input, value);
    await kazoo.delete('/copy', { recursive: true });
    await kazoo.create('/copy/to', 'old', { makepath: true });
    const zkw = (command: string, path: string) => `"$0" "$1" ${command} ${address} ${path}`;
    const consent = value.length === 0 ? '--force' : '';
    const steps = [
      `${zkw('create', '/copy/from')} - < "$2"`,
      `${zkw('get', '/copy/from')} | tee "$3" | ${zkw('set', '/copy/to')} - ${consent}`,
    ];
    await zkwInShell(steps.join(' && '), [input, output]);
    const stored = [(await kazoo.get('/copy/from')).data, (await kazoo.get('/copy/to')).data];
    for (const copy of [...stored, readFileSync(output)]) expect(copy.equals(value)).toBe(true);
  });

  it('do not erase a value when the first command of a pipe fails', async () => {
    await kazoo.create('/kept', 'old');
    const pipe = `"$0" "$1" get "$2" "$3" | "$0" "$1" set "$2" /kept`;
    await expect(zkwInShell(pipe, [address, '/missing'])).rejects.toThrow(/input is empty/);
    expect(String((await kazoo.get('/kept')).data)).toBe('old');
    await zkwInShell(pipe, [address, '/tree/a']);
    expect(String((await kazoo.get('/kept')).data)).toBe('changed');
  });

  it('refuse endless input', async () => {
    const line = '"$0" "$@" < /dev/zero';
    await expect(zkwInShell(line, ['set', address, '/tree/a'])).rejects.toThrow(
      /larger than 32 MiB/,
    );
  });

  it('tell null, empty, text and binary values apart in JSON', async () => {
    const values = { null: null, empty: '', text: 'é\n', binary: Buffer.from([0xff, 0]) };
    const printed = [];
    await kazoo.create('/json');
    for (const [name, value] of Object.entries(values)) {
      const path = `/json/${name}`;
      await (value === null ? kazoo.call('create', [path, null]) : kazoo.create(path, value));
      printed.push(...parseJsonLines(await run('get', path, '--json')));
    }

    expect(printed).toMatchObject([
      { data: null },
      { data: '' },
      { data: 'é\n', path: '/json/text', stat: { version: 0, dataLength: 3 } },
      { dataBase64: '/wA=' },
    ]);
    expect(await run('get', '/json/null')).toEqual({ code: 0, stdout: '', stderr: '' });
  });

  it('decode by content and by the user’s rules, and reject a damaged value', async () => {
    const packed = gzipSync('{"a":1}');
    await kazoo.create('/coded/gzip', packed, { makepath: true });
    await kazoo.create('/coded/cut', packed.subarray(0, 14));
    await kazoo.create('/coded/protobuf', Buffer.from([8, 0x96, 1]));
    await kazoo.create('/coded/base64', btoa('plain'));
    saveConnections([], { decoders: [{ pattern: '/coded/base64', chain: ['base64'] }] });
    const decode = (name: string) => run('get', '--decode', `/coded/${name}`);
    expect((await decode('gzip')).stdout).toBe('{"a":1}');
    expect((await decode('protobuf')).stdout).toBe('1: 150\n');
    expect((await decode('base64')).stdout).toBe('plain');
    expect(await decode('cut')).toMatchObject({ code: 1, stdout: '' });
  });
});

it('zkw stat prints every field that kazoo reads', async () => {
  const { stat } = await kazoo.get('/tree/live');
  const expected = Object.entries(stat).map(([name, value]) => {
    if (typeof value === 'bigint') return [name, `0x${value.toString(16)}`];
    return [name, name.endsWith('time') ? new Date(value).toJSON() : value];
  });
  expect(parseJsonLines(await run('stat', '/tree/live', '--json'))).toEqual([
    { path: '/tree/live', ...Object.fromEntries(expected) },
  ]);
  expect((await run('stat', '/tree/live')).stdout).toContain(
    `cZxid = 0x${stat.czxid.toString(16)}\nctime = ${new Date(stat.ctime).toJSON()}\n`,
  );
});

it('zkw acl prints what kazoo reads, and says what it cannot read', async () => {
  const anonymous = await run('acl', '-R', '/guarded');
  expect(anonymous).toMatchObject({
    code: 1,
    stdout: '/guarded\tworld:anyone:cdrwa\n/guarded/private\t?\n',
  });
  vi.stubEnv('ZKW_AUTH', 'bob:secret');
  const [{ scheme, id, perms } = {}] = await kazoo.getAcl('/guarded/private');
  expect((await run('acl', '/guarded/private')).stdout).toBe(`${scheme}:${id}:${perms}\n`);
  expect(parseJsonLines(await run('acl', '/guarded/private', '--json'))).toEqual([
    { path: '/guarded/private', acl: [{ scheme, id, permissions: perms }], aversion: 1 },
  ]);
});

it.each<readonly [readonly string[], RegExp]>([
  ...['ls', 'get', 'stat', 'acl', 'rm'].map(
    (command) => [[command, '/nope'], /\/nope: .*not exist/] as const,
  ),
  [['set', '/nope', 'x'], /\/nope: .*not exist.*zkw create/],
  [['cp', '/nope', '/other'], /\/nope: .*not exist/],
  [['get', '/guarded/private'], /sign in .* ZKW_AUTH/],
  [['ls', '-l', '/guarded/private'], /sign in .* ZKW_AUTH/],
])('zkw %j fails with a reason', async ([command = '', ...args], message) => {
  const { code, stdout, stderr } = await run(command, ...args);
  const expected = args.includes('/nope') ? 4 : 1;
  expect([code, stdout, stderr]).toEqual([expected, '', expect.stringMatching(message)]);
});

it('zkw export fails if it skips the only znode', async () => {
  const { code, stderr } = await run('export', '/tree/live');
  expect([code, stderr]).toEqual([1, expect.stringContaining('is ephemeral')]);
});

it('sends no escape sequence from a name or a value to a terminal', async () => {
  await kazoo.create('/tty/gpj.\u202eexe', '\u001b]0;title\u0007 and \u009b31m plain text\r\n', {
    makepath: true,
  });
  await kazoo.create('/tty/binary', Buffer.from('\u0000\u001b[2J'));
  const commands = ['ls -l "$A" /tty', 'get "$A" /tty/gpj.\u202eexe', 'get "$A" /tty/binary'];
  const inner = commands.map((command) => `"$N" "$Z" ${command}`).join('; ');
  // script(1) provides the terminal. TERM=dumb turns off the progress line, which has escapes.
  const line = 'TERM=dumb N="$0" Z="$1" A="$2" script -qec "$3" /dev/null < /dev/null';
  const { stdout } = await zkwInShell(line, [address, inner]);
  expect(stdout.split('\r\n')).toEqual([
    expect.stringMatching(/^VERSION +BYTES +CHILDREN +MODIFIED +OWNER +NAME$/),
    expect.stringMatching(/^ +0 +5 +0 .*Z +- {2}binary$/),
    expect.stringMatching(/ gpj\.\\u\{202e\}exe$/),
    '\\u001b]0;title\\u0007 and \\u009b31m plain text',
    expect.stringMatching(/^00000000 {2}00 1b 5b 32 4a +\|\.\.\[2J\|$/),
    '00000005',
    '',
  ]);
});

it('lets no name reorder a line in a terminal', async () => {
  await kazoo.create('/bidi/gpj.\u202eexe', 'needle \u202e', { makepath: true });
  const commands = ['rm -r --dry-run', 'sizes', 'ls --json', 'export'].map(
    (words) => `${words} "$A" /bidi`,
  );
  const inner = [...commands, 'find "$A" /bidi --text needle']
    .map((command) => `"$N" "$Z" ${command}`)
    .join('; ');
  const line = 'TERM=dumb N="$0" Z="$1" A="$2" script -qec "$3" /dev/null < /dev/null';
  const { stdout } = await zkwInShell(line, [address, inner]);
  expect(stdout).not.toContain('\u202e');
  expect(stdout.match(/gpj\.\\u\{?202e/g)?.length).toBeGreaterThanOrEqual(5);
});
