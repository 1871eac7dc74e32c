/**
 * Compares the closed-form models with Octave's `queueing` package on seeded random parameters,
 * using a single Octave process.
 */

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  type ClosedSolution,
  solveExactMva,
  solveSchweitzerMva,
} from '../../../src/domain/capacity/queueing/closedNetwork';
import {
  erlangB,
  erlangC,
  type MmcLoad,
  solveMmc,
} from '../../../src/domain/capacity/queueing/openQueues';
import { seededRandom } from '../../simulation/random';
import { callOctave } from '../../tools/oracles/octave.mjs';

const random = seededRandom(20261123);
const real = (from: number, to: number): number => from + (to - from) * random();
const whole = (from: number, to: number): number => Math.floor(real(from, to + 1));
const list = <T>(length: number, item: (i: number) => T): T[] =>
  Array.from({ length }, (_, i) => item(i));

interface Comparison {
  readonly name: string;
  readonly args: readonly (number | readonly number[] | readonly (readonly number[])[])[];
  /** Our value for each Octave output, or undefined to skip that output. */
  readonly expected: readonly (readonly number[] | undefined)[];
  readonly tolerance: number;
}

/** Returns the expected R, Q and X. Octave's first output, the utilization, is skipped. */
const means = ({ lambda, mu }: MmcLoad, wait: number): (number[] | undefined)[] => {
  const response = wait + 1 / mu;
  return [undefined, [response], [lambda * response], [lambda]];
};

/** Generates a random stable queue with ρ between 0.02 and 0.98. */
const queue = (maxServers: number) => {
  const servers = whole(1, maxServers);
  const mu = real(0.1, 50);
  return { servers, mu, lambda: real(0.02, 0.98) * servers * mu };
};

const makers: Record<string, () => Comparison> = {
  qsmm1: () => {
    const load = queue(1);
    const expected = means(load, solveMmc(load).wait);
    return { name: 'qsmm1', args: [load.lambda, load.mu], expected, tolerance: 1e-9 };
  },
  qsmmm: () => {
    const load = queue(60);
    const { wait, waitProbability } = solveMmc(load);
    const expected = [...means(load, wait), undefined, [waitProbability]];
    const { lambda, mu, servers } = load;
    return { name: 'qsmmm', args: [lambda, mu, servers], expected, tolerance: 1e-9 };
  },
  erlangb: () => {
    const servers = whole(1, 400);
    const offered = servers * real(0.1, 2);
    const expected = [[erlangB(servers, offered)]];
    return { name: 'erlangb', args: [offered, servers], expected, tolerance: 1e-9 };
  },
  erlangc: () => {
    const servers = whole(1, 400);
    const offered = servers * real(0.1, 0.99);
    const expected = [[erlangC(servers, offered)]];
    return { name: 'erlangc', args: [offered, servers], expected, tolerance: 1e-9 };
  },
  qncsmva: () => {
    const customers = whole(1, 60);
    const think = whole(0, 1) * real(0, 9);
    const [S, V] = visits();
    const demands = S.map((s, k) => s * (V[k] ?? NaN));
    const ours = solveExactMva({ customers, think, demands });
    const args = [customers, S, V, S.map(() => 1), think];
    return { name: 'qncsmva', args, expected: closed(ours, demands, V), tolerance: 1e-9 };
  },
  qncsmvaap: () => {
    const customers = whole(1, 200);
    const think = whole(0, 1) * real(0, 9);
    const [S, V] = visits();
    const demands = S.map((s, k) => s * (V[k] ?? NaN));
    const ours = solveSchweitzerMva({ customers, think, demands });
    const args = [customers, S, V, S.map(() => 1), think, 1e-12, 100_000];
    return { name: 'qncsmvaap', args, expected: closed(ours, demands, V), tolerance: 1e-6 };
  },
};

function visits(): [number[], number[]] {
  const count = whole(1, 6);
  return [list(count, () => real(0.001, 0.5)), list(count, () => real(0.5, 30))];
}

/** Converts our solution to Octave's outputs: U, per-visit R, Q and X for each resource. */
function closed(
  ours: ClosedSolution,
  demands: readonly number[],
  V: readonly number[],
): number[][] {
  const X = V.map((v) => ours.throughput * v);
  const R = ours.queues.map((q, k) => q / (X[k] ?? NaN));
  return [demands.map((demand) => ours.throughput * demand), R, [...ours.queues], X];
}

const CASES = 40;

describe('closed-form models vs. Octave', () => {
  const comparisons = Object.entries(makers).map(([title, make]) => ({
    title,
    cases: list(CASES, () => make()),
  }));
  const answers = new Map<Comparison, number[][]>();
  let values = 0;

  beforeAll(async () => {
    const all = comparisons.flatMap(({ cases }) => cases);
    const outputs = await callOctave(
      all.map(({ name, args, expected }) => ({ name, args, outputs: expected.length })),
    );
    all.forEach((comparison, i) => answers.set(comparison, outputs[i] ?? []));
  });
  afterAll(() => console.log(`  ${values} values compared with Octave`));

  it.each(comparisons)(`$title, ${CASES} random cases`, ({ cases }) => {
    for (const comparison of cases) {
      comparison.expected.forEach((ours, output) => {
        const theirs = answers.get(comparison)?.[output] ?? [];
        if (ours === undefined) return;
        expect(theirs).toHaveLength(ours.length);
        ours.forEach((value, i) => {
          values++;
          const other = theirs[i] ?? NaN;
          const difference = Math.abs(value - other) / Math.max(Math.abs(other), 1e-6);
          expect(
            difference,
            `${comparison.name}(${JSON.stringify(comparison.args)}) output ${output}[${i}]: ${value}, Octave ${other}`,
          ).toBeLessThanOrEqual(comparison.tolerance);
        });
      });
    }
  });
});
