/** Tests the probe that tells a server's distance from its queue. */

import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { readTree } from '../../../src/services/znodes/subtree/readTree';
import { RateLimiter } from '../../../src/zk/api/rateLimiter';
import { createZnodes } from '../../bench/createZnodes';
import { startProxy } from '../../tools/zookeeper/proxy.mjs';
import type { ZkServer } from '../../tools/zookeeper/server.mjs';
import { emptyServer } from '../emptyServer';
import { closeAll, connected, expectDistance, lost, path, until } from '../engineSupport';
import { listFolders } from '../znodes/editorReads';

const TOP = path('/far');
let server: ZkServer;

beforeAll(async () => {
  server = await emptyServer();
  const { client } = await connected(server.connectString);
  await createZnodes(client, listFolders(TOP, { folders: 4, children: 1_000 }));
});
afterAll(closeAll);

async function startLink(roundTripMs: number) {
  const proxy = await startProxy(server);
  onTestFinished(() => proxy.stop());
  proxy.latency(roundTripMs / 2);
  return proxy;
}

async function listPaths(client: Parameters<typeof readTree>[0]): Promise<string[]> {
  const options = { rateLimiter: new RateLimiter({ perSecond: 'adaptive' }), data: true };
  const paths: string[] = [];
  for await (const found of readTree(client, TOP, options)) paths.push(found.path);
  return paths;
}

test('distant walks share one probe, and find what a nearby walk finds', async () => {
  const nearby = await listPaths((await connected(server.connectString)).client);
  const link = await startLink(80);
  const { client } = await connected(link.connectString);
  expect(await listPaths(client)).toEqual(nearby);
  expect(link.accepted).toBe(2);
  await expectDistance(client, 80);
  expect(await listPaths(client)).toEqual(nearby);
  expect(link.accepted).toBe(2);
});

test('a walk goes on if the probe is refused', async () => {
  const link = await startLink(80);
  const { client, states } = await connected(link.connectString);
  link.refuse();
  expect(await listPaths(client)).toHaveLength(4_005);
  expect(client.getDistanceMs()).toBe(0);
  expect(states.map(({ kind }) => kind)).toEqual(['connected']);
});

test('the distance is measured again after a failover', async () => {
  const first = await startLink(40);
  const second = await startLink(400);
  second.refuse();
  const watched = await connected(`${first.connectString},${second.connectString}`);
  const { client } = watched;
  await expectDistance(client, 40);

  await second.accept();
  await lost(watched, () => first.stop());
  await until('the session has moved', () => client.state.kind === 'connected');
  expect(client.getDistanceMs()).toBe(0);
  await expectDistance(client, 400);
});
