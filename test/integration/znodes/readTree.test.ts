import { afterAll, beforeAll, expect, test } from 'vitest';
import { compareInTree } from '../../../src/domain/znodes/names';
import type { ZPath } from '../../../src/domain/znodes/path';
import { readTree } from '../../../src/services/znodes/subtree/readTree';
import type { ZkClient } from '../../../src/zk/api/client';
import { RateLimiter } from '../../../src/zk/api/rateLimiter';
import { startKazoo } from '../../tools/oracles/kazoo.mjs';
import type { ZkServer } from '../../tools/zookeeper/server.mjs';
import { emptyServer } from '../emptyServer';
import { closeAll, connected, path } from '../engineSupport';

const MAX_BYTES = 1_500_000;
let server: ZkServer;
let client: ZkClient;
beforeAll(async () => {
  server = await emptyServer();
  ({ client } = await connected(server.connectString));
});
afterAll(async () => {
  await closeAll();
});

/** Reads a subtree, and returns its paths and the most data bytes in any single reply. */
async function read(top: string, options: { data: boolean; acl?: boolean }) {
  const paths: ZPath[] = [];
  let maxBytes = 0;
  const readMany = client.readMany.bind(client);
  client.readMany = async (...args) => {
    const results = await readMany(...args);
    const bytes = results.reduce(
      (sum, result) => sum + (result.type === 'data' ? result.data.length : 0),
      0,
    );
    maxBytes = Math.max(maxBytes, bytes);
    return results;
  };

  const rateLimiter = new RateLimiter({ perSecond: undefined });
  for await (const found of readTree(client, path(top), { rateLimiter, ...options })) {
    paths.push(found.path);
  }

  client.readMany = readMany;
  return { paths, maxBytes };
}

test('yields each of several thousand znodes once, in tree order', async () => {
  const kazoo = await startKazoo(server.connectString);
  await kazoo.create('/many');
  for (const [index, count] of [3, 2_500, 0, 700, 1].entries()) {
    await kazoo.create(`/many/d${index}`);
    await kazoo.createMany(`/many/d${index}/n`, count, 10);
    await kazoo.create(`/many/d${index}/deep/er`, '', { makepath: true });
  }

  await kazoo.close();
  const { paths } = await read('/many', { data: true });
  expect(paths).toHaveLength(1 + 5 + 3_204 + 10);
  expect(paths).toEqual(paths.toSorted(compareInTree));
  expect(new Set(paths).size).toBe(paths.length);
});

test.each([true, false])('reads large values in small batches (data: %s)', async (data) => {
  const top = `/large-${data}`;
  await client.create(path(top), new Uint8Array(0));
  for (let i = 0; i < 30; i++) {
    await client.create(path(`${top}/d${i}`), new Uint8Array(0));
    await client.create(path(`${top}/d${i}/x`), new Uint8Array(150_000));
  }

  const { paths, maxBytes } = await read(top, { data });
  expect(paths).toHaveLength(61);
  expect(maxBytes).toBeLessThanOrEqual(MAX_BYTES);
});

test('asks for the sizes of the first values of a level', async () => {
  await client.create(path('/blobs'), new Uint8Array(0));
  for (let i = 0; i < 8; i++) await client.create(path(`/blobs/b${i}`), new Uint8Array(300_000));

  const { paths, maxBytes } = await read('/blobs', { data: true });
  expect(paths).toHaveLength(9);
  expect(maxBytes).toBe(300_000);
});

test.each([
  [true, 300_000],
  [false, 0],
])('takes the sizes from the ACLs, if it reads those (data: %s)', async (data, expectedBytes) => {
  const top = `/mixed-${data}`;
  await client.create(path(top), new Uint8Array(0));
  for (let i = 10; i < 25; i++) {
    await client.create(path(`${top}/n${i}`), new Uint8Array(i < 20 ? 1 : 300_000));
  }

  const { paths, maxBytes } = await read(top, { data, acl: true });
  expect(paths).toHaveLength(16);
  expect(maxBytes).toBe(expectedBytes);
});
