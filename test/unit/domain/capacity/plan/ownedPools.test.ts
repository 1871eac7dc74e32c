import { assert, boolean, constantFrom, integer, property, record } from 'fast-check';
import { describe, expect, it } from 'vitest';
import { findNearestPlan } from '../../../../../src/domain/capacity/plan/nearest';
import { planPurchases } from '../../../../../src/domain/capacity/plan/purchases';
import { describeAnswer } from '../../../../../src/domain/capacity/report/answer';
import { listEditableInputs } from '../../../../../src/domain/capacity/report/inputs/editableInputs';
import { formatPlan } from '../../../../../src/domain/capacity/report/planText';
import { describeAllLimits } from '../../../../../src/domain/capacity/report/runsOut';
import { GIB } from '../../../../../src/domain/common/numbers';
import { isProblems } from '../../../../../src/domain/common/problem';
import { effort } from '../../../../tools/vitest/long';
import { evaluateDraft, multiply, set, withExamples } from './drafts';
import { evaluateOrThrow, inputOf, SAMPLES } from './planSupport';

const TIMEOUT = { timeout: effort(60_000, 600_000) };

function answerFor(plan: object) {
  const evaluated = evaluateOrThrow(inputOf(plan));
  const text = formatPlan('', evaluated, { hasDetails: true });
  return { ...evaluated, ...describeAnswer(evaluated), text };
}

it('gives servers that are listed by address the verdict of servers that are counted', () => {
  const uses = { database: { datasetBytes: 1.5e12, readsPerSecond: 2000, writesPerSecond: 2000 } };
  const type = { cores: 16, diskBytes: 2e12 };
  const serverAddresses = ['a:1', 'b:1', 'c:1', 'd:1', 'e:1'];
  expect(answerFor({ uses, pool: { serverAddresses, instanceTypes: [type] } }).headline).toBe(
    answerFor({ uses, pool: { instanceTypes: [{ ...type, count: 5 }] } }).headline,
  );
});

it('adds up the entries of one size, and gives no verdict on addresses without a size', () => {
  const cache = { getsPerSecond: 6_000, setsPerSecond: 600, items: 4e7, itemBytes: 1200 };
  const headlineOf = (pool: object) => answerFor({ uses: { cache }, pool }).headline;
  const type = { cores: 4, memoryBytes: 16 * GIB, count: 4 };
  expect(headlineOf({ instanceTypes: [type, { ...type, name: 'newer' }] })).toContain('Your 8 ');
  expect(
    headlineOf({ instanceTypes: [{ cores: 4 }], serverAddresses: ['a:1', 'b:1'] }),
  ).not.toContain('Your');
});

it('does not pass off the headroom of a smaller pool as that of the user’s servers', () => {
  const cache = { getsPerSecond: 6_000, setsPerSecond: 600, items: 4e7, itemBytes: 1200 };
  const pool = { instanceTypes: [{ cores: 4, memoryBytes: 16 * GIB, count: 40 }] };
  expect(answerFor({ uses: { cache }, pool }).detail).toContain('With only those: ');
});

it('needs no cores for a file system’s servers, whose rate is that of a whole server', () => {
  const metadata = { files: 1e8, directories: 1e7, concurrentClients: 5000 };
  const instanceTypes = [{ count: 6, memoryBytes: 64 * GIB, requestsPerCore: 20_000 }];
  expect(answerFor({ uses: { metadata }, pool: { instanceTypes } }).headline).toContain('Your 6 ');
});

it('asks for the cores of the servers that the user has', () => {
  const cache = { getsPerSecond: 60_000, setsPerSecond: 6_000, items: 1e7, itemBytes: 1200 };
  const pool = { instanceTypes: [{ count: 4, memoryBytes: 8 * GIB }] };
  expect(() => inputOf({ uses: { cache }, pool })).toThrow('number of cores');
});

describe('too few servers for the spares or the copies', () => {
  const pool = { instanceTypes: [{ count: 1, cores: 4, memoryBytes: 16 * GIB, diskBytes: 1e12 }] };

  it('carry a small load, and lack only the spare', () => {
    const cache = { getsPerSecond: 500, setsPerSecond: 50, items: 1e6, itemBytes: 1000 };
    const { headline, text } = answerFor({ uses: { cache }, pool });
    expect(headline).toBe(
      'Cache: Your server isn’t enough to survive a failure. It carries today’s load, but with 1 spare you need 2',
    );
    expect(text).toContain('Needs 1.1k/s of 70k/s');
  });

  it('hold one copy each', () => {
    const database = { readsPerSecond: 100, writesPerSecond: 10, datasetBytes: 1e11 };
    const { headline, text } = answerFor({ uses: { database }, pool });
    expect(headline).toContain(
      'Your server isn’t enough to keep 3 copies. It carries today’s load',
    );
    expect(text).toContain('Needs 100 GB of');
  });

  it('get no relief from servers beyond equal zones', () => {
    const queue = {
      messagesPerSecond: 5000,
      messageBytes: 1000,
      partitions: 720,
      retentionHours: 24,
    };
    const sharesWith = (count: number) => {
      const instanceTypes = [{ ...pool.instanceTypes[0], count }];
      const evaluated = answerFor({ uses: { queue }, pool: { instanceTypes, zones: 3 } });
      return describeAllLimits(evaluated).rows.map(({ shares }) => shares[0]);
    };

    expect(sharesWith(8)).toEqual(sharesWith(6));
    expect(sharesWith(9)).not.toEqual(sharesWith(6));
  });

  it('never give an infinite figure', TIMEOUT, () => {
    const anyOwner = record({
      use: constantFrom(...SAMPLES),
      size: constantFrom(0.01, 1, 20),
      count: integer({ min: 1, max: 4 }),
      copies: integer({ min: 1, max: 4 }),
      spareServers: integer({ min: 0, max: 4 }),
      zones: integer({ min: 1, max: 4 }),
      survivesZoneLoss: boolean(),
    });
    assert(
      property(anyOwner, ({ use, size, count, copies, ...failures }) => {
        const load = multiply(withExamples([use]), () => size);
        const field = use === 'metadata' ? 'replicas' : 'replicationFactor';
        const evaluated = evaluateDraft({
          ...set(load, ['uses', use, field], copies),
          pool: { ...failures, instanceTypes: [{ ...pool.instanceTypes[0], count }] },
        });
        if (isProblems(evaluated)) return;

        expect(formatPlan('', evaluated, { hasDetails: true })).not.toMatch(/NaN|[Ii]nfinit|∞/);
        const shares = describeAllLimits(evaluated).rows.flatMap((row) => row.shares);
        expect(shares.filter((share) => !Number.isFinite(share))).toEqual([]);
      }),
      { numRuns: effort(150, 2000) },
    );
  });
});

describe('few partitions or a hot key', () => {
  const brokers = (growthPerYear: number, partitions = 12, count = 9) => ({
    uses: {
      queue: { messagesPerSecond: 5000, messageBytes: 1000, partitions, retentionHours: 168 },
    },
    pool: { instanceTypes: [{ count, cores: 8, diskBytes: 2e12 }] },
    ensemble: { growthPerYear },
  });

  it('still tell an owner how long the servers last, and what must change', () => {
    // A partition has 0.27 TB of the 1.4 TB that it may fill, and doubles each year: 28.5 months.
    const { headline, text, input, computed, plan } = answerFor(brokers(1));
    expect(headline).toBe(
      'Queue: Your 9 servers last about 4 months. From month 29, buying servers is not enough',
    );
    expect(text).toContain('Use more partitions');
    expect(text).toContain('A nearby plan that works');
    expect(text).toContain('after 28 months of growth');
    expect(planPurchases(input, computed)?.neededByMonth).toHaveLength(29);
    expect(plan.goals.filter(({ isMet }) => !isMet)).toMatchObject([
      { name: 'pool.months', input: 'uses.queue.partitions' },
    ]);
  });

  it('end the life of any number of servers', () => {
    expect(answerFor(brokers(1, 12, 100)).headline).toContain('100 servers last about 28 months');
  });

  it('don’t make an owner buy a huge pool for one key', () => {
    const { headline, text, computed } = answerFor({
      uses: { cache: { getsPerSecond: 1e5, items: 1e6, itemBytes: 200 } },
      pool: {
        hottestKeyShare: 0.1,
        instanceTypes: [{ count: 6, cores: 4, memoryBytes: 16 * GIB }],
      },
      ensemble: { growthPerYear: 1 },
    });
    expect(headline).toMatch(/^Cache: Your 6 servers last about \d+ months\. From month/);
    expect(text).toContain('Split the key');
    expect(computed.pool?.size.servers).toBeLessThan(12);
  });

  it('are named if more of them would save servers', () => {
    const [, partitions] =
      /With (\d+) partitions, 24 servers would do instead of 36/.exec(
        answerFor(brokers(0.5)).text,
      ) ?? [];
    const better = answerFor(brokers(0.5, Number(partitions)));
    expect(better.computed.pool?.size.servers).toBe(24);
    expect(better.text).not.toContain('would do instead');
  });

  it('are raised in a nearby plan until they no longer decide its size', () => {
    const queue = { messagesPerSecond: 2_024_032, messageBytes: 100, partitions: 6 };
    const { input } = findNearestPlan(
      inputOf({
        uses: { queue: { ...queue, retentionHours: 1, peakFactor: 1 } },
        pool: {
          instanceTypes: [{ count: 3, cores: 6, diskBytes: 6e12, networkBytesPerSecond: 125e6 }],
        },
      }),
    );
    expect(evaluateOrThrow(input).computed.pool?.size.servers).toBeLessThanOrEqual(10);
  });
});

describe('a lower goal for the hit ratio', () => {
  const CACHE = { getsPerSecond: 45_000, setsPerSecond: 5000, items: 70e6, itemBytes: 600 };
  const SERVER = { cores: 4, memoryBytes: 16e9, networkBytesPerSecond: 250e6 };
  function count(cache: object, pool: object, growthPerYear: number): number {
    const uses = { cache: { ...CACHE, ...cache } };
    const evaluated = evaluateDraft({ uses, pool, ensemble: { growthPerYear } });
    return isProblems(evaluated) ? Infinity : (evaluated.computed.pool?.size.servers ?? NaN);
  }

  it('counts the hits that the servers’ memory gives', () => {
    const pool = { preset: 'twemproxy-ketama', instanceTypes: [SERVER] };
    const countFor = (hitRatioGoal: number) =>
      count({ backingStorePerSecond: 19_000, hitRatioGoal }, pool, 0.35);
    expect([1, 0.95].map(countFor)).toEqual([15, 15]);
  });

  it('never needs more servers of one size', TIMEOUT, () => {
    const anyCache = record({
      items: constantFrom(1e6, 70e6, 1e9),
      zipfExponent: constantFrom(0.6, 0.99, 1.2),
      replicationFactor: constantFrom(1, 1, 2),
      backingStorePerSecond: constantFrom(0, 3000, 10_000, 19_000, 60_000),
    });
    const anyPool = record({
      preset: constantFrom('twemproxy-ketama', 'jump', 'twemproxy-modula'),
      spareServers: integer({ min: 0, max: 2 }),
      // 0 selects the user's own size.
      cores: constantFrom(0, 2, 8),
      instanceTypes: constantFrom([SERVER]),
    });
    assert(
      property(anyCache, anyPool, constantFrom(0, 0.35), (cache, pool, growth) => {
        const counts = [0.5, 0.9, 0.95, 0.99, 1].map((hitRatioGoal) =>
          count({ ...cache, hitRatioGoal }, pool, growth),
        );
        expect(counts).toEqual(counts.toSorted((a, b) => a - b || 0));
      }),
      { numRuns: effort(25, 300) },
    );
  });
});

it('offers the config files’ folder as an input on the page', () => {
  expect(listEditableInputs('{}').more).toContainEqual({
    path: 'configFolder',
    label: 'Config folder',
    group: 'Config files',
  });
  const { groups } = listEditableInputs('{"configFolder":"conf"}');
  const [ensemble, ...others] = groups.filter(({ title }) => title === 'ZooKeeper');
  expect(others).toEqual([]);
  expect(ensemble?.inputs.at(-1)).toMatchObject({ path: 'configFolder', text: 'conf' });
});
