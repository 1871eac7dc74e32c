import { beforeEach, describe, expect, it, vi } from 'vitest';
import { silentLogger } from '../../../../src/base/logger';
import type { ZPath } from '../../../../src/domain/znodes/path';
import { ZkError } from '../../../../src/zk/api/errors';
import { SubtreeWatcher } from '../../../../src/zk/cache/subtreeWatcher';
import { ZnodeCache } from '../../../../src/zk/cache/znodeCache';
import { CONNECTED, FakeClient } from '../../../fakes/client';

const path = (text: string): ZPath => text as ZPath;

describe.each([
  ['one recursive watch', false],
  ['one-shot watches (before 3.6)', true],
])('SubtreeWatcher with %s', (_, isOld) => {
  let client: FakeClient;
  let model: ZnodeCache;
  let subtree: SubtreeWatcher;
  let events: string[];

  beforeEach(async () => {
    vi.useFakeTimers();
    client = new FakeClient();
    client.isOld = isOld;
    for (const name of ['/a', '/a/x', '/a/x/1', '/b']) await client.create(path(name));
    model = new ZnodeCache(client, silentLogger, { eventRate: Infinity });
    events = [];
    subtree = new SubtreeWatcher(model, path('/a'), ({ type, path: at }) =>
      events.push(`${type} ${at}`),
    );
    client.moveTo(CONNECTED);
    const started = subtree.start();
    await settle();
    await started;
    return () => {
      subtree.dispose();
      model.dispose();
      vi.useRealTimers();
    };
  });

  const settle = (): Promise<unknown> => vi.advanceTimersByTimeAsync(300);
  const newEvents = async (): Promise<string[]> => {
    events.length = 0;
    await settle();
    return events.filter((event) => !event.startsWith('statChanged'));
  };

  it('reports the initial znodes of the subtree only', () => {
    expect(events).toEqual(['present /a', 'present /a/x', 'present /a/x/1']);
  });

  it('reports created znodes, parents first', async () => {
    await client.create(path('/a/y'));
    await client.create(path('/a/y/z'));
    expect(await newEvents()).toEqual(['created /a/y', 'created /a/y/z']);
  });

  it('reports deleted znodes, children first', async () => {
    await client.delete(path('/a/x'));
    expect(await newEvents()).toEqual(['deleted /a/x/1', 'deleted /a/x']);
  });

  it('releases the cache entries of deleted znodes', async () => {
    const before = model.size;
    await client.create(path('/a/y'));
    await client.create(path('/a/y/z'));
    await settle();
    expect(model.size).toBeGreaterThan(before);
    await client.delete(path('/a/y'));
    await settle();
    expect(model.size).toBe(before);
  });

  it('holds nothing if it is disposed while it starts', async () => {
    const before = model.size;
    const other = new SubtreeWatcher(model, path('/b'), () => undefined);
    const started = other.start();
    other.dispose();
    await started;
    expect(model.size).toBe(before);
  });

  it('tracks a znode that was re-created with different children', async () => {
    await client.delete(path('/a/x'));
    await client.create(path('/a/x'));
    await client.create(path('/a/x/2'));
    const seen = await newEvents();
    expect(seen).toContain('deleted /a/x/1');
    expect(seen).toContain('created /a/x/2');
    expect(seen.at(-1)).not.toBe('deleted /a/x');
  });

  it('reports a znode that is re-created after a read found it missing', async () => {
    client.beforeAnswer = (_operation, at) => {
      if (at !== '/a/y') return;
      client.beforeAnswer = () => undefined;
      void client.delete(path('/a/y'));
      queueMicrotask(() => void client.create(path('/a/y')));
    };
    await client.create(path('/a/y'));
    expect(await newEvents()).toContain('created /a/y');
    await client.setData(path('/a/y'), new Uint8Array(3));
    expect(await newEvents()).toEqual(['dataChanged /a/y']);
  });

  it('retries a read that failed with a connection loss', async () => {
    client.beforeAnswer = (_operation, at) => {
      if (at === '/a/y') throw new ZkError('ConnectionLoss', 'cut');
    };
    await client.create(path('/a/y'));
    expect(await newEvents()).toEqual([]);
    client.beforeAnswer = () => undefined;
    await vi.advanceTimersByTimeAsync(3_000);
    expect(events).toContain('created /a/y');
  });

  it('reports an unreadable child list only once', async () => {
    client.beforeAnswer = (operation, at) => {
      if (operation === 'getChildren' && at === '/a/y') throw new ZkError('NoAuth', 'no');
    };
    await client.create(path('/a/y'));
    await vi.advanceTimersByTimeAsync(60_000);
    expect(events.filter((event) => event === 'unreadable /a/y')).toHaveLength(1);
    expect(events).toContain('created /a/y');
  });

  it('reports a znode as unreadable if even its stat is denied', async () => {
    client.beforeAnswer = (operation, at) => {
      if (operation !== 'create' && at === '/a/y') throw new ZkError('NoAuth', 'no');
    };
    await client.create(path('/a/y'));
    await vi.advanceTimersByTimeAsync(60_000);
    expect(events.filter((event) => event.endsWith(' /a/y'))).toEqual(['unreadable /a/y']);
  });
});
