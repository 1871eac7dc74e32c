/** The search has its own arithmetic, so that it shares no code with the product. */

export const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0);

export const range = (length: number): number[] => Array.from({ length }, (_, i) => i);

/** Returns a Lehmer generator of numbers between 0 and 1. */
export function createRandom(seed: number): () => number {
  const MODULUS = 2 ** 31 - 1;
  let state = seed;
  const next = (): number => {
    state = (state * 48_271) % MODULUS;
    return state / MODULUS;
  };

  // The first results of a small seed are small too.
  next();
  next();
  return next;
}
