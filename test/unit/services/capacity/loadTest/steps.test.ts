import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { RequestMix } from '../../../../../src/domain/capacity/load/zooKeeperLoad';
import { Recorder } from '../../../../../src/services/capacity/loadTest/generator';
import {
  searchForKnee,
  toLoadTestResult,
} from '../../../../../src/services/capacity/loadTest/runSteps';
import { sizeStep } from '../../../../../src/services/capacity/loadTest/steps';

beforeEach(() => void vi.useFakeTimers({ toFake: ['performance'] }));
afterEach(() => vi.useRealTimers());

const mixOf = (readsPerSecond: number, writesPerSecond: number, bytes = 100): RequestMix => ({
  readsPerSecond,
  writesPerSecond,
  readBytes: bytes,
  writeBytes: bytes,
});

/** The limits are in requests per second. */
const USUAL = {
  mix: mixOf(3, 1),
  writeGoalMs: 0,
  seconds: 150,
  idleMs: 2,
  servers: 40_000,
  generator: Infinity,
  logFullAt: Infinity,
  errorsAt: Infinity,
  pausedStep: -1,
};

/** Tests an M/M/1 queue, whose latency is `idleMs / (1 - utilization)`. */
async function search(changes: Partial<typeof USUAL> = {}) {
  const scene = { ...USUAL, ...changes, signal: new AbortController().signal };
  const rates: number[] = [];
  const found = await searchForKnee(scene, ({ reads, writes, seconds, maxInFlight }) => {
    const rate = reads + writes;
    const limit = Math.min(scene.servers, scene.generator, (1000 * maxInFlight) / scene.idleMs);
    const isPaused = rates.push(rate) === scene.pausedStep;
    const ms = rate >= limit || isPaused ? 900 : scene.idleMs / (1 - rate / scene.servers);
    const stats = (offered: number) => ({
      ...new Recorder().rates(1),
      offered,
      served: offered * Math.min(1, limit / rate),
      ...(offered > 0 && { meanMs: ms, p50Ms: ms, p99Ms: 4 * ms }),
    });
    vi.advanceTimersByTime(1000 * seconds);
    return Promise.resolve({
      seconds,
      reads: stats(reads),
      writes: stats(writes),
      errors: Number(rate > scene.errorsAt),
      generator: { busy: Math.min(1, rate / scene.generator), lateMs: 0.5, isSaturated: false },
      endedByLog: rate > scene.logFullAt,
    });
  });
  const saved = found && toLoadTestResult(scene.mix, { voters: 3, observers: 0 }, found);
  return { endedBy: found?.endedBy, saved, rates };
}

it.each([
  ['the servers’ capacity', {}, 10_000, 'fellBehind', false],
  ['the same after one pause', { pausedStep: 3 }, 10_000, 'fellBehind', false],
  ['the write goal', { writeGoalMs: 4 }, 5000, 'missedGoal', true],
  ['the generator’s limit', { generator: 8000 }, 2000, 'generatorLimit', true],
  [
    'the bound on large requests in flight',
    { mix: mixOf(3, 1, 1e6), idleMs: 40 },
    100,
    'generatorLimit',
    true,
  ],
  ['the log limit', { logFullAt: 1700 }, 425, 'logLimit', true],
  ['a knee below the first step', { mix: mixOf(300, 100), servers: 80 }, 0.2, 'fellBehind', false],
])('finds %s', async (_, scene, knee, end, isLowerBound) => {
  const { endedBy, saved } = await search(scene);
  expect([endedBy, saved?.isLowerBound]).toEqual([end, isLowerBound]);
  expect(saved?.multiple).toBeLessThanOrEqual(knee);
  expect(saved?.multiple).toBeGreaterThan(0.85 * knee);
});

it.each([mixOf(0.01, 0.001), mixOf(3, 1), mixOf(20_000, 900)])(
  'starts gently, and has a point at 1× of %j',
  async (mix) => {
    const { saved, rates } = await search({ mix });
    expect(rates[0]).toBeLessThan(420);
    expect(saved?.points[0]?.multiple).toBeLessThan(1);
    expect(saved?.points.map(({ multiple }) => multiple)).toContain(1);
    const { writes, seconds } = sizeStep(mix, 1, 5);
    expect(writes * seconds).toBeGreaterThanOrEqual(100);
  },
);

it('has no points for a mix without writes', async () => {
  expect((await search({ mix: mixOf(4, 0) })).saved?.points).toEqual([]);
});

it('saves what was served if every step fails', async () => {
  const { saved } = await search({ mix: mixOf(300, 100), servers: 4 });
  expect(saved).toMatchObject({ multiple: 0.01, isLowerBound: false });
});

it('saves a lower bound at the time limit', async () => {
  expect(await search({ seconds: 5 })).toMatchObject({
    endedBy: 'timeLimit',
    saved: { multiple: 25, isLowerBound: true },
  });
});

it.each([{ errorsAt: 1000 }, { logFullAt: 0 }, { mix: mixOf(300, 100), generator: 1 }])(
  'saves nothing without evidence: %j',
  async (scene) => {
    expect((await search(scene)).saved).toBeUndefined();
  },
);
