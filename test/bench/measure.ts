/**
 * A benchmark is a test in a `*.bench.ts` file that calls `record`. It uses `expect` only to check
 * that the measured work was done: a missed target shows in the table, but doesn't fail.
 * `npm run bench` first makes the production build; `npm run bench -- zkw` selects by path.
 *
 * Add a benchmark only if its ratio would change a decision. Anything that can be counted belongs
 * in a test instead, as the bytes that activation runs do in `bundle.test.ts`.
 */

import { TestRunner } from 'vitest';

/**
 * One line of the table that `npm run bench` prints. Both figures are costs, or else `ours` is a
 * rate that we assume and `theirs` the real one. Either way, a high ratio is bad.
 */
export interface Row {
  readonly what: string;
  /** The unit of both figures, such as "ms" or "µs CPU/znode". */
  readonly unit: string;
  readonly ours: number;
  /** A peer, a floor or a smaller input, measured in the same run. */
  readonly against: string;
  readonly theirs: number;
  /** The highest acceptable `ours / theirs`. */
  readonly target?: number;
}

declare module 'vitest' {
  interface TaskMeta {
    rows?: Row[];
  }
}

/** Adds a row to the table. Call it inside a test. */
export function record(row: Row): void {
  const test = TestRunner.getCurrentTest();
  if (!test) throw new Error('record() was called outside a test');
  if (!Number.isFinite(row.ours / row.theirs)) throw new Error(`No ratio: ${JSON.stringify(row)}`);
  (test.meta.rows ??= []).push(row);
}

/** Returns the value that the given fraction (0 to 1) of the values are below. */
export function quantile(values: readonly number[], fraction: number): number {
  const index = Math.min(values.length - 1, Math.floor(values.length * fraction));
  return values.toSorted((a, b) => a - b)[index] ?? NaN;
}

export const median = (values: readonly number[]): number => quantile(values, 0.5);

/** Returns how long an action takes, in milliseconds. */
export async function wallMs(action: () => unknown): Promise<number> {
  const start = performance.now();
  await action();
  return performance.now() - start;
}

/** Takes the measurements in turns, so that all see the same load, and returns their medians. */
export async function inTurns<Name extends string>(
  rounds: number,
  measurements: Record<Name, () => number | Promise<number>>,
): Promise<Record<Name, number>> {
  const names = Object.keys(measurements) as Name[];
  const results = names.map((name) => ({ name, values: [] as number[] }));
  for (let round = 0; round < rounds; round++) {
    for (const { name, values } of results) values.push(await measurements[name]());
  }

  const medians = results.map(({ name, values }) => [name, median(values)]);
  return Object.fromEntries(medians) as Record<Name, number>;
}
