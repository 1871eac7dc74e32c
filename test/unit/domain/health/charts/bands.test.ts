import { expect, test } from 'vitest';
import { evaluate } from '../../../../../src/domain/capacity/plan/evaluate';
import { isProblems } from '../../../../../src/domain/common/problem';
import { computeBands } from '../../../../../src/domain/health/charts/bands';
import type { ChartId } from '../../../../../src/domain/health/charts/charts';
import { inputOf } from '../../capacity/plan/planSupport';

const input = inputOf({
  ownLoad: {
    sessions: 600,
    readsPerSecond: 9000,
    writesPerSecond: 1500,
    znodes: 50_000,
    pathBytes: 40,
    dataBytes: 100,
  },
  ensemble: { logDevice: 'ssd', clientRoundTripMs: 1, writeGoalMs: 20, utilizationGoal: 0.5 },
});
const planned = evaluate(input);
if (isProblems(planned)) throw new Error(planned[0]?.message);

const bands = computeBands(input, planned);
const band = (id: ChartId) => bands.find(({ chart }) => chart === id);

test('rate bands extend to the planned peak, with a limit where Health first warns', () => {
  expect(band('writes')).toMatchObject({ low: 0, high: 1500 });
  expect(band('reads')).toMatchObject({ low: 0, high: 9000 });
  const room = 0.5 / planned.design.utilization;
  expect(band('writes')?.limit).toBeCloseTo(1500 * Math.min(1.5, room), 6);
});

test('the latency band excludes the client round trip', () => {
  const { low = 0, high = 0, limit } = band('writeTime') ?? {};
  expect((low + high) / 2).toBeCloseTo(planned.design.write.total - 1e-3, 9);
  expect(limit).toBe(0.02);
  expect(band('fsyncTime')?.high).toBe(2e-3);
});

test('count and size bands are per server', () => {
  expect(band('connections')?.high).toBe(planned.resources.connections);
  expect(band('znodes')).toMatchObject({ high: 50_000, limit: 60_000 });
  expect(band('dataBytes')?.high).toBe(50_000 * 140);
  expect(band('outstanding')?.limit).toBe(500);
});

test('charts that the plan does not cover have no band', () => {
  expect(band('elections')).toBeUndefined();
  expect(band('readTime')).toBeUndefined();
});
