import { assert, boolean, integer, property, record } from 'fast-check';
import { describe, expect, test } from 'vitest';
import { memoryFor } from '../../../../../src/domain/capacity/ensemble/heap';
import { evaluate } from '../../../../../src/domain/capacity/plan/evaluate';
import { MAX_HEADROOM } from '../../../../../src/domain/capacity/plan/headroom';
import { GIB, MIB } from '../../../../../src/domain/common/numbers';
import { isProblems } from '../../../../../src/domain/common/problem';
import { effort } from '../../../../tools/long';
import { factsOf, inputOf, sample, withUseInputs } from './planSupport';

const evaluated = (document: object) => factsOf(inputOf(document)).computed;
const machineOf = (document: object) => evaluated(document).sizing.machine;
/** Lists the missed goals, or the problems of an infeasible plan. */
function missed(document: object): string[] {
  const planned = evaluate(inputOf(document));
  return isProblems(planned)
    ? planned.map(({ code }) => code)
    : planned.goals.flatMap(({ name, isMet }) => (isMet ? [] : [name]));
}
const headroomOf = (document: object) => factsOf(inputOf(document)).plan.headroom;

const ownLoad = { sessions: 500, readsPerSecond: 9000, writesPerSecond: 2000, znodes: 2e6 };
const dubbo = { instances: 5000, interfaces: 100, offered: 5, used: 10, largestService: 250 };

describe('the machine', () => {
  test('has room for the cached child lists of deleted znodes', () => {
    // With 48 MiB, ZooKeeper 3.8 ran out of heap after 195 parents had been listed and deleted.
    const lists = { znodes: 210, dataBytes: 0, pathBytes: 1020, nameBytes: 1000, maxChildren: 200 };
    const { heap } = machineOf({ ownLoad: { ...lists, writesPerSecond: 4000 } });
    expect(heap.needed).toBeGreaterThan(400 * 200 * 1000);
  });

  test('passes its own check when it is entered as recommended', () => {
    const upTo = (max: number) => integer({ min: 0, max });
    const anyLoad = record({
      ...{ sessions: upTo(20_000), readsPerSecond: upTo(100_000), writesPerSecond: upTo(4000) },
      ...{ znodes: upTo(3e6), dataBytes: upTo(2000), watches: upTo(5e6) },
      largestTransactionBytes: upTo(1e6),
    });
    assert(
      property(anyLoad, boolean(), (load, tls) => {
        const { cores, memory, heap, disk } = machineOf({ ownLoad: load, ensemble: { tls } });
        const sizes = { cores: cores.size, memoryBytes: memory.size, diskBytes: disk.size };
        const stated = { ownLoad: load, ensemble: { tls, ...sizes } };
        expect(machineOf(stated).heap.size).toBe(heap.size);
        expect(missed(stated).filter((name) => /\.(cpu|memory|heap|disk)$/.test(name))).toEqual([]);
        const clients = { sessions: load.sessions, tls };
        expect(memoryFor(heap.size, clients)).toBeLessThanOrEqual(memory.size);
      }),
      { numRuns: effort(50, 1000) },
    );
  });

  test.each([
    ['cores', 'cores', 'ensemble.cpu', /Garbage collection/],
    ['memory', 'memoryBytes', 'ensemble.memory', /large transactions/],
    ['heap', 'heapBytes', 'ensemble.heap', /large transactions/],
    ['disk', 'diskBytes', 'ensemble.disk', /purging failed/],
  ] as const)(
    'fails below the needed %s, and passes with a caution above',
    (name, input, goal, caution) => {
      const { needed } = machineOf({ ownLoad })[name];
      const sized = (share: number) => ({ ownLoad, ensemble: { [input]: share * needed } });
      expect(machineOf({ ownLoad }).caution).toBe('');
      expect(missed(sized(0.97))).toEqual([goal]);
      expect(missed(sized(1.03))).toEqual([]);
      expect(machineOf(sized(1.03)).caution).toMatch(caution);
    },
  );

  test('gets the largest heap that fits in the stated memory', () => {
    const { heap } = machineOf({ ensemble: { memoryBytes: GIB } });
    const memoryWith = (bytes: number) => memoryFor(bytes, { sessions: 0, tls: false });
    expect(memoryWith(heap.size)).toBeLessThanOrEqual(GIB);
    expect(memoryWith(heap.size + 2 * MIB)).toBeGreaterThan(GIB);
  });

  test('fails if the stated heap does not fit in the stated memory', () => {
    expect(missed({ ensemble: { memoryBytes: GIB, heapBytes: GIB } })).toEqual(['ensemble.memory']);
  });

  test('gets the memory for a stated heap, not for the recommended one', () => {
    expect(machineOf({ ensemble: { heapBytes: 256 * MIB } }).memory.size).toBe(512 * MIB);
  });

  test('has room for the longest child list on its way to every watcher', () => {
    const listing = {
      sessions: 200,
      watches: 200,
      znodes: 20_000,
      nameBytes: 40,
      maxChildren: 20_000,
    };
    expect(machineOf({ ownLoad: listing }).heap.needed).toBeGreaterThan(200 * 880_000);
    expect(machineOf({ ownLoad: { ...listing, watches: 0 } }).heap.needed).toBeLessThan(64 * MIB);
  });

  test('comes with a caution if the ensemble is larger than any that was measured', () => {
    expect(machineOf({ ownLoad: { readsPerSecond: 2e6 } }).caution).toMatch(/no measurements/);
  });
});

describe('a full restart', () => {
  const watching = { sessions: 1000, watches: 1e6, znodes: 1000, dataBytes: 200_000 };

  test('lasts at least as long as the network needs to send its replies', () => {
    const slow = { ownLoad: watching, ensemble: { networkBytesPerSecond: 125e6 } };
    expect(evaluated(slow).shape.burstSeconds).toBeGreaterThan(200e9 / (3 * 125e6));
    expect(missed(slow)).toEqual(['ensemble.restart']);
  });

  test('gets a faster network instead of more servers', () => {
    expect(machineOf({ ownLoad: watching }).network.size).toBe(1250e6);
    expect(evaluated({ ownLoad: watching }).shape.shape.observers).toBe(0);
    expect(missed({ ownLoad: watching })).toEqual([]);
  });
});

test('bytes count at the peak too', () => {
  const large = { writesPerSecond: 500, dataBytes: 400_000 };
  expect(missed({ ownLoad: large })).toContain('ensemble.diskBandwidth');
  const ensemble = { networkBytesPerSecond: 125e6 };
  expect(missed({ ownLoad: large, ensemble })).toContain('ensemble.network');
});

test('snapshots count toward the disk bandwidth', () => {
  const load = { znodes: 2e6, dataBytes: 500, writesPerSecond: 1000 };
  expect(missed({ ownLoad: load })).toEqual([]);
  expect(missed({ ownLoad: load, ensemble: { snapCount: 1000 } })).toContain(
    'ensemble.diskBandwidth',
  );
});

test('a Curator client with too many registrations could not close its session', () => {
  const curator = { clients: 1, locksPerSecond: 0, instances: 20_000 };
  expect(missed({ uses: { curator } })).toContain('limit.sessionEnd');
});

test('an average above the peak is rejected', () => {
  const load = { writesPerSecond: 10, averageWritesPerSecond: 2000 };
  expect(missed({ ownLoad: load })).toEqual(['averageAbovePeak']);
});

describe('the headroom', () => {
  /** Writes a second plan by hand: a larger load on the first one's machine. */
  function grown(load: Record<string, number>, factor: number): object {
    const { machine, snapCount } = evaluated({ ownLoad: load }).sizing;
    const { cores, memory, heap, disk, network } = machine;
    const larger = Object.entries(load).map(([name, value]) => [name, Math.round(factor * value)]);
    return {
      ownLoad: Object.fromEntries(larger) as object,
      ensemble: {
        ...{ cores: cores.size, memoryBytes: memory.size, heapBytes: heap.size },
        ...{ diskBytes: disk.size, networkBytesPerSecond: network.size, snapCount },
      },
    };
  }

  test.each<[Record<string, number>, RegExp]>([
    [{ writesPerSecond: 5000, averageWritesPerSecond: 1000 }, /throughput|CPU|slow/],
    [{ distinctAcls: 1e6 }, /heap|memory/],
    [{ sessions: 1000 }, /open files/],
    [{ maxChildren: 1000 }, /child list/],
  ])('for %o is where the same machine first fails', (load, bottleneck) => {
    const { factor = NaN, ...headroom } = headroomOf({ ownLoad: load }) ?? {};
    expect(headroom).toEqual({ bottleneck: expect.stringMatching(bottleneck) as string });
    expect(missed(grown(load, 0.99 * factor))).toEqual([]);
    expect(missed(grown(load, 1.01 * factor))).not.toEqual([]);
  });

  test('ends where a follower can no longer sync within the planned initLimit', () => {
    const ensemble = { heapBytes: 16 * GIB, diskBytes: 1000 * GIB, snapCount: 100_000 };
    const planFor = (by: number) => ({ ownLoad: { znodes: Math.round(1e6 * by) }, ensemble });
    const timeoutsAt = (by: number) => evaluated(planFor(by)).sizing.timeouts;
    const { factor = NaN, bottleneck } = headroomOf(planFor(1)) ?? {};
    const { initLimit, tickTime } = timeoutsAt(1);
    expect(timeoutsAt(0.99 * factor).followerStartMs).toBeLessThan(initLimit * tickTime);
    expect(timeoutsAt(1.01 * factor).followerStartMs).toBeGreaterThan(initLimit * tickTime);
    expect(bottleneck).toContain('initLimit');
  });

  test('follows an application whose load grows faster than its size', () => {
    const { factor = NaN, bottleneck } = headroomOf({ uses: { dubbo } }) ?? {};
    expect(bottleneck).toBe('the network runs out first, when all clients restart');
    const ensemble = { networkBytesPerSecond: machineOf({ uses: { dubbo } }).network.size };
    const larger = (by: number) => ({
      uses: {
        dubbo: { ...dubbo, instances: Math.round(5000 * by), largestService: Math.round(250 * by) },
      },
      ensemble,
    });
    expect(missed(larger(0.98 * factor))).toEqual([]);
    expect(missed(larger(1.02 * factor))).toEqual(['ensemble.restart']);
  });

  test('becomes a number of months with a growth rate', () => {
    const { factor = NaN, months } = headroomOf({ ownLoad, ensemble: { growthPerYear: 1 } }) ?? {};
    expect(months).toBe(Math.floor(12 * Math.log2(factor)));
  });

  test('of a pool is limited by the pool', () => {
    const { headroom } = factsOf(sample('cache').input).plan;
    expect(headroom?.bottleneck).toMatch(/pool|backing store/);
    expect(headroom?.factor).toBeLessThan(2);
  });

  test('of a queue with a long retention ends when the disks are full', () => {
    const input = withUseInputs(sample('queue').input, 'queue', { retentionHours: 240 });
    expect(factsOf(input).plan.headroom?.bottleneck).toBe('the pool is limited by disk first');
  });

  test('is missing for a plan that fails, and capped for one without load', () => {
    expect(headroomOf({ ownLoad, ensemble: { heapBytes: MIB } })).toBeUndefined();
    expect(headroomOf({})).toEqual({ factor: MAX_HEADROOM, bottleneck: '' });
  });
});
