/** Whether this is `npm run test:long`. */
export const isLong = Boolean(process.env['ZKW_LONG']);

/**
 * Scales a randomized or exhaustive test: returns `quick` in everyday runs and `thorough` in `npm run
 * test:long`.
 */
export function effort<T>(quick: T, thorough: T): T {
  return isLong ? thorough : quick;
}

/** Returns every `step`th case in everyday runs, from the first, and all in `npm run test:long`. */
export function sampleCases<T>(cases: readonly T[], step: number): readonly T[] {
  return isLong ? cases : cases.filter((_, at) => at % step === 0);
}

/**
 * Returns the seed of all random tests: fixed in `npm test` to avoid flakiness, and new in each `npm
 * run test:long`, which prints it. Set `ZKW_SEED` to repeat a run.
 */
export function randomSeed(): number {
  return Number(process.env['ZKW_SEED'] ?? effort(1, Date.now() % 1_000_000));
}
