import { describe, expect, test } from 'vitest';
import { requestMixOf } from '../../../../../src/domain/capacity/load/zooKeeperLoad';
import { evaluate } from '../../../../../src/domain/capacity/plan/evaluate';
import { GIB } from '../../../../../src/domain/common/numbers';
import { solved } from '../ensemble/ensembleSupport';
import { inputOf, sample } from './planSupport';

const evaluated = (document: object) => solved(evaluate(inputOf(document)));

describe('evaluating a plan', () => {
  test('counts each notification and the read that follows it', () => {
    const ownLoad = { sessions: 200, znodes: 10, dataBytes: 30_000, writesPerSecond: 5 };
    const { usage: unwatched } = evaluated({ ownLoad }).design;
    const { load, design } = evaluated({
      ownLoad: { ...ownLoad, watches: 2000, watchersPerWrite: 200 },
    });
    expect(load.notifications).toBe(5 * 200);
    expect(design.usage.requests - unwatched.requests).toBeCloseTo((2 * 1000) / 150_000, 9);
    expect((design.usage.network - unwatched.network) / ((1000 * 30_000) / 3)).toBeCloseTo(1, 1);
    const assumed = { ...ownLoad, watches: 20, readsPerSecond: 1000 };
    expect(evaluated({ ownLoad: assumed }).load.notifications).toBe(5 * 2);
  });

  test('has a load test send the restart of an application that is otherwise idle', () => {
    const kafka = { brokers: 3, topics: 100, partitions: 3000, largestTopic: 30, replicas: 3 };
    expect(requestMixOf(evaluated({ uses: { kafka } }).load).writesPerSecond).toBe(
      (4 * 9000) / 600,
    );
  });

  test('adds a round trip to each commit, unless there is only one voter', () => {
    const commitMs = (voters: number, serverRoundTripMs: number): number => {
      const ensemble = { voters, serverRoundTripMs, zones: 1 };
      return 1000 * evaluated({ ensemble }).design.write.commit;
    };

    expect(commitMs(3, 21) - commitMs(3, 1)).toBeCloseTo(20);
    expect(commitMs(1, 21)).toBe(commitMs(1, 1));
  });

  test('averages the response time over reads and writes', () => {
    const { design, resources } = evaluated({
      ownLoad: { readsPerSecond: 3000, writesPerSecond: 1000 },
    });
    expect(resources.response).toBeCloseTo(
      0.75 * design.write.commit + 0.25 * design.write.total,
      9,
    );
  });

  test('takes the fastest network if none is fast enough', () => {
    const { design } = evaluated({ ownLoad: { readsPerSecond: 40_000, dataBytes: 1e6 } });
    expect(design.needed.network).toBeGreaterThan(design.available.network);
    expect(8 * design.available.network).toBe(100e9);
  });

  test('counts one read of the longest child list for each client that restarts', () => {
    const { load } = evaluated({
      ownLoad: { sessions: 10, watches: 50, dataBytes: 100, maxChildren: 1000, nameBytes: 16 },
    });
    expect(load.burstReads * load.burstReplyBytes).toBeCloseTo(50 * 100 + 10 * 1000 * (4 + 16));
  });

  test('counts pings as reads, and spreads the reads of a restart over its duration', () => {
    const { design } = evaluated({
      ownLoad: { sessions: 100, readsPerSecond: 1000, watches: 6000 },
      ensemble: { sessionTimeoutMs: 30_000 },
    });
    expect(design.reads).toBe(1010);
    expect((design.burst.reads - design.reads) * design.burstSeconds).toBeCloseTo(6000);
  });

  test('suggests a smaller heap only if the load would fit in it', () => {
    const adviceFor = (znodes: number) => {
      const ensemble = { memoryBytes: 2 * GIB, heapBytes: 8 * GIB };
      const { goals } = evaluated({ ownLoad: { znodes }, ensemble });
      return goals.find(({ name }) => name === 'ensemble.memory')?.advice;
    };

    expect(adviceFor(1000)).toContain('Lower the heap');
    expect(adviceFor(10e6)).toBe('Give each server 16 GiB of memory.');
  });

  test('rejects two pools', () => {
    const { input } = sample('cache');
    const uses = { ...input.uses, ...sample('queue').input.uses };
    expect(evaluate({ ...input, uses })).toMatchObject([{ code: 'severalPools', where: 'uses' }]);
  });
});
