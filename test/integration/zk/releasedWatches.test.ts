/** Releasing a row removes its watches, and never one that the same session still needs. */

import { afterEach, describe, expect, onTestFinished, test } from 'vitest';
import { silentLogger } from '../../../src/base/logger';
import type { ZPath } from '../../../src/domain/znodes/path';
import type { CacheEntryKind } from '../../../src/zk/cache/cacheEntries';
import { ZnodeCache } from '../../../src/zk/cache/znodeCache';
import { effort } from '../../tools/vitest/long';
import { startProxy } from '../../tools/zookeeper/proxy.mjs';
import { startStandalone, type ZkServer } from '../../tools/zookeeper/server.mjs';
import { emptyServer } from '../emptyServer';
import { bytes, closeAll, connected, hasWatches, lost, path, until } from '../engineSupport';
import { startKeeper } from '../keeperServer';

const APP = path('/app');
const ROW = path('/app/row');

afterEach(closeAll);

async function openScene(server: ZkServer, connectString = server.connectString) {
  const { client: writer } = await connected(server.connectString);
  for (const at of [APP, ROW]) await writer.create(at, bytes(''));

  const watched = await connected(connectString);
  const { client, events } = watched;
  const cache = new ZnodeCache(client, silentLogger);
  onTestFinished(() => cache.dispose());

  async function show(at: ZPath, kind: CacheEntryKind) {
    const hold = cache.hold(at, kind);
    await cache[kind](at);
    return hold;
  }

  /** Writes until the server reports a write, since a watch may still be on its way. */
  async function expectWatched(at: ZPath): Promise<void> {
    await client.sync(at);
    events.length = 0;
    await until(`an event for ${at}`, async () => {
      await writer.setData(at, bytes('new'), -1);
      return events.some((event) => event.path === at);
    });
  }

  return { ...watched, cache, show, expectWatched };
}

describe.each(['while connected', 'during an outage'])('a collapse %s', (when) => {
  async function setUp() {
    const server = await emptyServer();
    const proxy = await startProxy(server);
    onTestFinished(() => proxy.stop());
    const scene = await openScene(server, proxy.connectString);
    async function act(action: () => unknown): Promise<void> {
      const isOutage = when === 'during an outage';
      if (isOutage) await lost(scene, () => proxy.stop());
      await Promise.all([action(), isOutage && proxy.accept()]);
      await scene.client.sync(APP);
    }

    return { ...scene, act };
  }

  test('keeps the watch of an open document', async () => {
    const { show, act, expectWatched } = await setUp();
    await show(ROW, 'stat');
    const holds = [await show(ROW, 'stat'), await show(ROW, 'children')];
    await act(() => holds.forEach((hold) => hold.dispose()));
    await expectWatched(ROW);
  });

  test('keeps the watch of a list that is still in use', async () => {
    const { show, act, expectWatched } = await setUp();
    const row = await show(ROW, 'stat');
    await show(ROW, 'children');
    await act(() => row.dispose());
    await expectWatched(ROW);
  });

  test.each(['stat', 'children'] as const)('keeps a %s watch that is set again', async (kind) => {
    const { show, act, expectWatched } = await setUp();
    const row = await show(ROW, kind);
    await act(() => {
      row.dispose();
      return show(ROW, kind);
    });
    await expectWatched(ROW);
  });

  test('keeps a subtree watch that the server has yet to confirm', async () => {
    const { cache, show, act, expectWatched } = await setUp();
    const list = await show(APP, 'children');
    await act(() => {
      const watching = cache.live.watchSubtree(APP);
      list.dispose();
      return watching;
    });
    await expectWatched(ROW);
  });

  test('keeps a subtree watch, but not the watches of its rows', async () => {
    const { client, cache, show, act, expectWatched } = await setUp();
    const holds = [await show(APP, 'stat'), await show(ROW, 'stat')];
    await cache.live.watchSubtree(APP);
    await act(() => holds.forEach((hold) => hold.dispose()));
    expect(await hasWatches(client, ROW)).toBe(false);
    await expectWatched(ROW);
  });

  test('leaves the row watched after a subtree watch ends', async () => {
    const { cache, show, act, expectWatched } = await setUp();
    await show(ROW, 'stat');
    const list = await show(ROW, 'children');
    await cache.live.watchSubtree(APP);
    await act(() => list.dispose());
    await cache.live.unwatchSubtree(APP);
    await expectWatched(ROW);
  });
});

describe('a collapse keeps the connection, and a save succeeds', () => {
  async function collapseAndSave(scene: Awaited<ReturnType<typeof openScene>>): Promise<void> {
    const { client, states, show } = scene;
    const row = await show(ROW, 'stat');
    states.length = 0;
    row.dispose();
    await client.setData(APP, bytes('saved'), 0);
    expect(states).toEqual([]);
    expect(client.watchCounts.oneShot).toBe(0);
  }

  test('on ClickHouse Keeper', async () => {
    const server = await emptyServer();
    const { client } = await connected(server.connectString);
    for (const at of ['/keeper', '/keeper/api_version']) await client.create(path(at), bytes('1'));

    const keeper = await startKeeper(server);
    onTestFinished(() => keeper.stop());
    await collapseAndSave(await openScene(server, keeper.connectString));
  });

  for (const release of effort([], ['3.4.14', '3.5.10'])) {
    test(`on release ${release}`, { timeout: 240_000 }, async () => {
      const server = await startStandalone({ release });
      onTestFinished(() => server.stop());
      const scene = await openScene(server);
      await collapseAndSave(scene);
      if (release === '3.5.10') expect(await hasWatches(scene.client, ROW)).toBe(false);
    });
  }
});
