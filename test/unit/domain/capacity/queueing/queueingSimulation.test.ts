/** Compares exact models with a few fixed-seed simulations each, using 99% confidence intervals. */

import { describe, expect, it } from 'vitest';
import { mgcWaitQuantile, solveMmc } from '../../../../../src/domain/capacity/queueing/openQueues';
import { harmonic } from '../../../../../src/domain/capacity/queueing/zipf';
import { durations } from '../../../../simulation/durations';
import type { Estimate } from '../../../../simulation/estimate';
import { lruHitRatio } from '../../../../simulation/lruCache';
import { simulateQueue } from '../../../../simulation/queue';
import { seededRandom } from '../../../../simulation/random';
import { studentT } from '../../../../simulation/studentT';
import { effort } from '../../../../tools/vitest/long';

const holds = ({ low, high }: Estimate, exact: number): boolean => low <= exact && exact <= high;
function expectInside(estimate: Estimate, exact: number): void {
  expect(estimate.low).toBeLessThanOrEqual(exact);
  expect(estimate.high).toBeGreaterThanOrEqual(exact);
  // A very wide interval would contain almost any value.
  expect(estimate.high - estimate.low).toBeLessThan(0.5 * exact);
}

describe('queue simulation', () => {
  const loads = [
    { lambda: 8, mu: 1, servers: 10 },
    { lambda: 0.5, mu: 1, servers: 1 },
    { lambda: 0.8, mu: 1, servers: 1 },
    { lambda: 450, mu: 10, servers: 50 },
  ];
  it.each(loads.slice(0, effort(1, 4)))(
    'agrees with M/M/c: λ = $lambda, μ = $mu, c = $servers',
    (load) => {
      const exact = solveMmc(load);
      const run = simulateQueue(load, { customers: 300_000 });
      expectInside(run.wait, exact.wait);
      expectInside(run.response, exact.wait + 1 / load.mu);
      expectInside(run.waitProbability, exact.waitProbability);
      for (const p of [0.5, 0.9, 0.99]) {
        expectInside(run.responseQuantile(p), exact.responseQuantile(p));
      }
    },
  );

  it('agrees with the Pollaczek–Khinchine formula for general service times', () => {
    const lambda = 0.7;
    for (const serviceScv of effort([0.25, 2], [0, 0.25, 0.7, 2, 4])) {
      const run = simulateQueue({ lambda, mu: 1, servers: 1, serviceScv });
      expectInside(run.wait, (lambda * (1 + serviceScv)) / (2 * (1 - lambda)));
    }
  });

  it('confidence intervals cover the exact value at about their nominal rate', () => {
    const load = { lambda: 8, mu: 1, servers: 10 };
    const exact = solveMmc(load).wait;
    const runs = Array.from({ length: 100 }, (_, i) =>
      simulateQueue(load, { seed: i + 1, customers: 8_000, confidence: 0.9 }),
    );
    const held = runs.filter((run) => holds(run.wait, exact)).length;
    expect(held).toBeGreaterThanOrEqual(82);
    expect(held).toBeLessThanOrEqual(97);
  });

  it('gives the same result for the same seed and a different result for another seed', () => {
    const load = { lambda: 0.8, mu: 1, servers: 1, serviceScv: 2 };
    const mean = (seed: number): number =>
      simulateQueue(load, { seed, customers: 1_000 }).wait.value;
    expect(mean(7)).toBe(mean(7));
    expect(mean(7)).not.toBe(mean(8));
  });
});

describe('approximations vs. simulations', () => {
  it('the M/G/c p99 wait is within 20% of the simulated interval', () => {
    for (const serviceScv of [0.25, 4]) {
      const load = { lambda: 9, mu: 1, servers: 10, serviceScv };
      const estimate = simulateQueue(load, { customers: 100_000 }).waitQuantile(0.99);
      const approximate = mgcWaitQuantile(load, 0.99);
      expect(approximate).toBeGreaterThan(estimate.low * 0.8);
      expect(approximate).toBeLessThan(estimate.high * 1.2);
    }
  });

  it('Che’s approximation matches the hit ratio of a simulated LRU cache', () => {
    const items = 2000;
    const capacity = 200;
    const exponent = 0.8;
    const random = seededRandom(5);
    const shares = Array.from({ length: items }, (_, i) => harmonic(i + 1, exponent));
    const cache = new Map<number, true>(); // in LRU order
    let hits = 0;
    const requests = 100_000;
    for (let i = -50_000; i < requests; i++) {
      const target = random() * (shares.at(-1) ?? NaN);
      let low = 0;
      let high = items - 1;
      while (low < high) {
        const middle = (low + high) >> 1;
        if ((shares[middle] ?? NaN) < target) low = middle + 1;
        else high = middle;
      }

      if (cache.delete(low) && i >= 0) hits++;
      cache.set(low, true);
      if (cache.size > capacity) cache.delete(cache.keys().next().value ?? -1);
    }

    const ratio = lruHitRatio({ items, capacity, exponent });
    expect(Math.abs(hits / requests - ratio)).toBeLessThan(0.003);
  });
});

describe('sampling and statistics', () => {
  it.each(effort([0, 0.25, 4], [0, 0.02, 0.25, 0.6, 1, 1.5, 4, 20]))(
    'sampled durations have the requested mean and SCV %d',
    (scv) => {
      const draw = durations(3, scv, seededRandom(11));
      const samples = Array.from({ length: 100_000 }, draw);
      const mean = samples.reduce((sum, x) => sum + x, 0) / samples.length;
      const variance = samples.reduce((sum, x) => sum + (x - mean) ** 2, 0) / samples.length;
      expect(Math.abs(mean / 3 - 1)).toBeLessThan(0.03);
      expect(Math.abs(variance / 9 - scv)).toBeLessThan(0.05 * scv + 1e-12);
    },
  );

  it('Student’s t quantiles match published tables', () => {
    expect(studentT(0.95, 1)).toBeCloseTo(12.706205, 5);
    expect(studentT(0.99, 9)).toBeCloseTo(3.249836, 6);
    expect(studentT(0.95, 1000)).toBeCloseTo(1.962339, 6);
  });
});
