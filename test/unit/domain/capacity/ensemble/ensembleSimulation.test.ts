import { describe, expect, test } from 'vitest';
import { solveGroupCommit } from '../../../../../src/domain/capacity/ensemble/writeLatency';
import { simulateLog, poissonArrivals } from '../../../../simulation/logSimulation';
import {
  commitLatency,
  type CommitLoad,
  simulateCommits,
} from '../../../../simulation/quorumSimulation';
import { seededRandom } from '../../../../simulation/random';
import { effort } from '../../../../tools/vitest/long';
import { lognormal, quantileOf, solved } from './ensembleSupport';

const LOGS = [
  [100, 20e-6, 1e-3],
  [1000, 20e-6, 5e-3],
  [20000, 20e-6, 1e-3],
  [1000, 20e-6, 1e-3],
  [5000, 20e-6, 1e-3],
  [200, 50e-6, 8e-3],
  [10000, 0, 1e-3],
] as const;

describe('group commit', () => {
  test.each(LOGS.slice(0, effort(3, LOGS.length)))(
    'matches the simulation at %s/s, append %s s, fsync %s s',
    (rate, append, fsync) => {
      const load = { rate, append, fsync, fsyncScv: 0, roundTrips: [] };
      const { mean, median, p99 } = commitLatency(load, { customers: 200_000, confidence: 0.999 });
      const { response, ...model } = solved(solveGroupCommit(load));
      expect(Math.abs(model.median / median.value - 1)).toBeLessThan(0.1);
      expect(Math.abs(model.p99 / p99.value - 1)).toBeLessThan(0.15);
      expect(mean.low).toBeLessThanOrEqual(response);
      expect(mean.high).toBeGreaterThanOrEqual(response);
      // The confidence interval must be narrow enough to catch a wrong formula.
      expect(mean.high - mean.low).toBeLessThan(0.1 * response);
    },
  );

  test('simulated percentiles match the published table', () => {
    const load = { rate: 5000, append: 20e-6, fsync: 1e-3, fsyncScv: 0, roundTrips: [] };
    const { median, p99, p999 } = commitLatency(load);
    expect(median.value).toBeCloseTo(1.58e-3, 4);
    expect(p99.value).toBeCloseTo(2.16e-3, 4);
    expect(p999.value).toBeCloseTo(2.24e-3, 4);
  });

  test('flushes a batch when it is full', () => {
    const log = { append: 0, maxBatch: 2, fsync: () => 1 };
    expect([...simulateLog(Float64Array.of(0, 0, 0, 0, 10), log)]).toEqual([1, 1, 2, 2, 11]);
  });

  // flushDelay is 9. The first transaction flushes immediately because there was no recent fsync,
  // and finishes at time 1.
  test.each<[string, number[], number[]]>([
    ['waits a third of the delay for more transactions', [0, 2], [1, 6]],
    [
      'is flushed once the delay since the last fsync has passed',
      [0, 2, 4, 6, 8],
      [1, 11, 11, 11, 11],
    ],
    ['is flushed immediately if there was no recent fsync', [0, 10], [1, 11]],
    ['is flushed when it is full', [0, 1, 1, 1, 1, 1, 1], [1, 2, 2, 2, 2, 2, 6]],
  ])('with a flushDelay, a batch %s', (_, arrivals, done) => {
    const log = { append: 0, maxBatch: 5, fsync: () => 1, flushDelay: 9 };
    expect([...simulateLog(Float64Array.from(arrivals), log)]).toEqual(done);
  });
});

describe('quorum commits', () => {
  const equal = (voters: number, change: Partial<CommitLoad> = {}): CommitLoad => ({
    rate: 200,
    append: 20e-6,
    fsync: 1e-3,
    fsyncScv: 0,
    roundTrips: new Array<number>(voters - 1).fill(0.5e-3),
    ...change,
  });

  test("identical disks flush in step, so p99 equals one disk's p99 plus a round trip", () => {
    const singleDisk = commitLatency(equal(1)).p99.value;
    for (const voters of effort([3], [3, 9])) {
      const { p99 } = commitLatency(equal(voters));
      expect(p99.value).toBeCloseTo(2.47e-3, 5);
      expect(p99.value).toBeCloseTo(singleDisk + 0.5e-3, 5);
    }
  });

  test('a commit takes one log write plus the round trip to the quorum', () => {
    const load = equal(5, { rate: 2000 });
    const { mean } = commitLatency(load, { confidence: 0.999 });
    const commit = solved(solveGroupCommit(load)).response + 0.5e-3;
    expect(commit).toBeGreaterThanOrEqual(mean.low);
    expect(commit).toBeLessThanOrEqual(mean.high);
  });

  test('larger quorums reduce the tail latency caused by variable disks', () => {
    const tails = [1, 3, 5, 9].map((voters) => {
      const random = seededRandom(5);
      const log = { append: 20e-6, maxBatch: 1000, fsync: lognormal(1e-3, 4, random) };
      const arrivals = poissonArrivals(100_000, 2000, random);
      const { roundTrips } = equal(voters);
      return quantileOf(simulateCommits(arrivals, log, roundTrips), 0.99);
    });
    const published = [24.8e-3, 10.6e-3, 7.1e-3, 5.2e-3];
    tails.forEach((tail, i) => {
      expect(Math.abs(tail / (published[i] ?? 0) - 1)).toBeLessThan(0.12);
    });
    expect(tails).toEqual([...tails].sort((a, b) => b - a));
  });

  test('treats a negligible fsync variation as zero', () => {
    const none = commitLatency(equal(3), { customers: 1000 });
    expect(commitLatency(equal(3, { fsyncScv: 5e-324 }), { customers: 1000 })).toEqual(none);
  });

  test('a distant minority adds no latency, but a distant majority does', () => {
    const near = [0.5e-3, 0.5e-3, 80e-3, 80e-3];
    const far = [0.5e-3, 80e-3, 80e-3, 80e-3];
    const medians = [near, far].map(
      (roundTrips) => commitLatency(equal(5, { roundTrips })).median.value,
    );
    expect(medians[0]).toBeLessThan(3e-3);
    expect(medians[1]).toBeGreaterThan(80e-3);
  });
});
