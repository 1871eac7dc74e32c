import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { emptyServer } from '../emptyServer';
import { parseJsonLines, program, walked, zkwInProcess, zkwInShell } from '../zkwProcess';

/** Checks what scripts rely on: exit codes, JSON errors, and `rm` and `watch` without races. */

let address: string;
const folder = mkdtempSync(join(tmpdir(), 'zkw-scripts-'));
const file = join(folder, 'tree.yaml');

/** Runs a command line in which `C` stands for the connection, and `F` for a file to import. */
const run = (line: string, connection = address) =>
  zkwInProcess(line.split(' ').map((word) => ({ C: connection, F: file })[word] ?? word));

/** Returns the exit code, and the error that ends the output of `--json`. */
async function fail(line: string, connection = address): Promise<unknown[]> {
  const outcome = await run(`${line} --json`, connection);
  return [outcome.code, (parseJsonLines(outcome).at(-1) as { error?: unknown }).error];
}

async function create(...paths: string[]): Promise<void> {
  for (const path of paths) expect((await run(`create C -p ${path}`)).code).toBe(0);
}

const list = async (top: string) => [...(await walked(address, top)).keys()];

beforeAll(async () => {
  address = (await emptyServer()).connectString;
  writeFileSync(file, '/x: 1\n');
  await create('/app/a', '/closed/a', '/frozen/a');
  await run('acl C /frozen world:anyone:r --force');
  await run('acl C /closed/a world:anyone:a --force');
});
afterAll(() => rmSync(folder, { recursive: true }));

const ON_A_ZNODE = [
  ...['ls', 'ls -R', 'get', 'stat', 'acl', 'acl -R', 'rm', 'rm -r', 'watch', 'sizes', 'export'].map(
    (command) => `${command} C /nope`,
  ),
  'set C /nope x',
  'acl C /nope world:anyone:r',
  'acl -R C /nope world:anyone:r',
  'cp C /nope /other',
  'create C /nope/child',
  'find C /nope --name x',
  'diff C /nope C /nope',
];

it.each(ON_A_ZNODE)('zkw %s tells a missing znode, chroot and server apart', async (line) => {
  expect(await fail(line)).toMatchObject([4, { code: 'noNode', path: '/nope' }]);
  expect(await fail(line, '127.0.0.1:1')).toMatchObject([3, { code: 'cannotConnect' }]);
  expect(await fail(line, `${address}/typo`)).toMatchObject([
    line.startsWith('diff') ? 3 : 1,
    { code: 'noChroot', message: expect.stringContaining('The chroot /typo does not') as string },
  ]);
});

it.each([
  'rm C /a --ignore-missing',
  'watch C /a --wait',
  'create C -p /a/b',
  'import F C /a --apply',
  'import F C / --apply',
])('zkw %s names a missing chroot', async (line) => {
  expect(await fail(line, `${address}/typo`)).toMatchObject([1, { code: 'noChroot' }]);
});

it.each([
  ['ls C /app --nope', 2, 'usage'],
  ['rm C /app/a /app --if-version 0', 2, 'usage'],
  ['plan /no/such.zkplan.json', 2, 'usage'],
  ['create C /app x', 1, 'nodeExists'],
  ['rm C /app', 1, 'notEmpty'],
  ['set C /app x --if-version 7', 1, 'badVersion'],
  ['get C /closed/a', 1, 'noAuth'],
  ['set C /frozen x', 1, 'noAuth'],
  ['create C /frozen/b', 1, 'noAuth'],
  ['rm C /frozen/a --no-undo', 1, 'noAuth'],
  ['acl C /frozen world:anyone:cdrwa --force', 1, 'noAuth'],
  ['acl -R C /frozen world:anyone:cdrwa --force', 1, 'noAuth'],
  ['cp C /app /frozen/b', 1, 'noAuth'],
  ['import F C /frozen --apply', 1, 'noAuth'],
  ['ls C /app --kerberos', 2, 'usage'],
  ['check C --kerberos', 2, 'usage'],
  ['ls -R C /closed', 1, 'incomplete'],
  ['export C /closed', 1, 'incomplete'],
  ['rm C /zookeeper', 1, 'failed'],
  ['undo 127.0.0.1:1', 3, 'cannotConnect'],
  ['check 127.0.0.1:1 --plan /no/such.zkplan.json', 3, 'failed'],
  ['top 127.0.0.1:1', 3, 'cannotConnect'],
  ['rebalance 127.0.0.1:1', 3, 'cannotConnect'],
  ['restart 127.0.0.1:1', 3, 'cannotConnect'],
])('zkw %s exits with %d and the error %s', async (line, exitCode, code) => {
  const message = expect.stringMatching(/\w/) as string;
  expect(await fail(line)).toMatchObject([exitCode, { code, message }]);
});

it('deletes several paths as one change, or none of them', async () => {
  await create('/many/a/child', '/many/b', '/many/c');
  const before = await list('/many');
  expect(await fail('rm C /many/b /many/a')).toMatchObject([1, { path: '/many/a' }]);
  expect(await fail('rm C /many/b /many/nope')).toMatchObject([
    4,
    { path: '/many/nope', message: expect.stringContaining('nothing was deleted') as string },
  ]);
  for (const line of ['rm -r C /many /many/nope', 'rm C /many/b /many/b/nope'])
    expect(await fail(line)).toMatchObject([4, { path: line.split(' ').at(-1) }]);
  expect((await run('rm C /many/*')).stderr).toContain('Patterns are not expanded');
  expect(await list('/many')).toEqual(before);
  const line = 'rm C /many/a /many/a/child /many/b /many/nope --ignore-missing --json';
  expect(parseJsonLines(await run(line))).toMatchObject([{ deleted: 3, missing: ['/many/nope'] }]);
  expect(await run('rm C /many/b --ignore-missing')).toEqual({ code: 0, stdout: '', stderr: '' });
  expect(await list('/many')).toEqual(['/many', '/many/c']);
  expect((await run('undo C --apply')).code).toBe(0);
  expect(await list('/many')).toEqual(before);
});

it('deletes what zkw find prints, and refuses empty input', async () => {
  await create('/piped/tmp-1/child', '/piped/tmp-2', '/piped/kept');
  const pipe = `export ZKW_SERVER="$2"; "$0" "$1" find /piped --name 'tmp-*' | "$0" "$1" rm -r -`;
  await zkwInShell(pipe, [address]);
  expect(await list('/piped')).toEqual(['/piped', '/piped/kept']);
  await expect(zkwInShell(pipe, [address])).rejects.toMatchObject({ code: 1 });
});

it('watches a znode whose parent does not exist yet', async () => {
  const child = spawn(process.execPath, [program, 'watch', address, '/later/on', '--wait']);
  const closed = once(child, 'close');
  onTestFinished(async () => {
    child.kill();
    await closed;
  });
  let output = '';
  child.stdout.on('data', (chunk: Buffer) => (output += chunk.toString()));
  const prints = (text: string) => vi.waitFor(() => expect(output).toContain(text), 20_000);
  await prints('"watching"');
  await create('/later/on/child');
  await prints('"type":"created","path":"/later/on/child"');
  expect(output).toContain('"type":"created","path":"/later/on"');
});
