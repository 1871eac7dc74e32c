/** Runs `zkw` against a server with a raised `jute.maxbuffer`, and checks the result with kazoo. */

import { randomBytes } from 'node:crypto';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startKazoo, type Kazoo } from '../../tools/oracles/kazoo.mjs';
import { saveConnections } from '../../tools/zkw/savedConnections';
import { startStandalone } from '../../tools/zookeeper/server.mjs';
import type { ZkServer } from '../../tools/zookeeper/zkServer.mjs';
import { zkwInProcess, zkwInShell, zkwUndo } from '../zkwProcess';

const LIMIT = 4_194_304;
/** It is text, because replacing a binary value with text would also need `--force`. */
const VALUE = Buffer.from(randomBytes(1_500_000).toString('base64'));
let server: ZkServer;
let kazoo: Kazoo;

const run = (command: string, ...args: string[]) =>
  zkwInProcess([command, server.connectString, ...args]);
const isIntact = async (path: string) => VALUE.equals((await kazoo.get(path)).data);

beforeAll(async () => {
  server = await startStandalone({ jvmFlags: [`-Djute.maxbuffer=${LIMIT}`] });
  kazoo = await startKazoo(server.connectString);
});
afterAll(async () => {
  await kazoo.close();
  await server.stop();
});

it('refuses to lose or half copy a large value until the limit is known', async () => {
  await kazoo.create('/tree/large', VALUE, { makepath: true });
  for (const [command = '', ...args] of [
    ['rm', '-r', '/tree'],
    ['set', '/tree/large', 'small'],
  ]) {
    const { code, stderr } = await run(command, ...args);
    expect(stderr).toMatch(/Undo cannot restore \/tree\/large.*--max-buffer[^]*add --no-undo/);
    expect(code).toBe(2);
  }

  expect((await run('cp', '/tree', server.connectString, '/copy')).stderr).toMatch(/--max-buffer/);
  expect(await kazoo.exists('/copy')).toBeFalsy();
  expect(await isIntact('/tree/large')).toBe(true);
  expect((await run('rm', '-r', '/tree', '--no-undo')).code).toBe(0);
});

it('deletes and restores it with --max-buffer, and keeps the journal if undo lacks the flag', async () => {
  await kazoo.create('/deleted', VALUE);
  expect((await run('rm', '/deleted', '--max-buffer', '4MiB')).code).toBe(0);
  const refused = await zkwUndo([server.connectString]);
  expect([refused.code, refused.stderr]).toEqual([1, expect.stringContaining('--max-buffer')]);
  expect((await zkwUndo([server.connectString, '--max-buffer', '0x400000'])).code).toBe(0);
  expect(await isIntact('/deleted')).toBe(true);
});

it('overwrites, restores and pipes it with a saved connection’s maxBuffer', async () => {
  const { connectString } = server;
  saveConnections([{ id: 'big', connectString, readOnly: false, maxBuffer: LIMIT }]);
  await kazoo.create('/set', VALUE);
  await kazoo.create('/piped');
  expect((await zkwInProcess(['set', 'big', '/set', 'small'])).code).toBe(0);
  expect((await zkwUndo(['big'])).code).toBe(0);
  await zkwInShell('"$0" "$1" get big /set | "$0" "$1" set big /piped', []);
  expect(await isIntact('/piped')).toBe(true);
});
