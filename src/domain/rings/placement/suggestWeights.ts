import { sum } from '../../common/arithmetic';
import { isProblems } from '../../common/problem';
import { computeBalance, fairShares } from './balance';
import { predictLoads, type WeightedKeys } from './load';
import { computeMovement } from './movement';
import type { Placement } from './placement';

/** Multipliers to try on all weights, because small integer weights are too coarse to tune. */
const SCALES = [1, 2, 5, 10, 20, 50, 100];
const ROUNDS = 6;
const MAX_WEIGHT = 255;
/** Stop at this ring size. The last few percent of balance aren't worth the compute time. */
const MAX_POINTS = 400_000;
/** Stop once the busiest server is within 2% of its fair share. */
const TARGET_IMBALANCE = 1.02;
/**
 * Damping exponent. Corrections overshoot because point counts are integers and affect neighboring
 * servers.
 */
const DAMPING = 0.8;

/**
 * Searches for weights that balance the observed loads relative to the current weights. Each round
 * corrects every weight by its server's deviation from its fair share. Yields after each round so
 * the caller can avoid blocking the event loop. Servers that are down keep their weights.
 * @param traffic the keys that the loads follow; see `predictLoads`
 * @returns the weights in server order, or undefined if the preset ignores weights or nothing
 *   better was found
 */
export function* suggestWeights(
  now: Placement,
  loads: readonly number[],
  traffic?: WeightedKeys,
): Generator<undefined, number[] | undefined> {
  if (!now.preset.weighted || loads.every((load) => load === 0)) return undefined;
  const targets = fairShares(now);
  const present = now.servers.map(({ weight = 1 }) => weight);
  const imbalance = (list: readonly number[]): number => computeBalance(list, targets).maxOverMean;
  let best: number[] | undefined;
  let max = imbalance(loads);
  for (const scale of SCALES) {
    let exact = present.map((weight) => weight * scale);
    for (let round = 0; round < ROUNDS && max > TARGET_IMBALANCE; round++) {
      const weights = exact.map((weight, i) =>
        targets[i] === 0 ? (present[i] ?? 1) : roundWeight(weight),
      );
      const tried = tryWeights(now, weights, loads, traffic);
      yield undefined;
      if (!tried) break;
      const found = imbalance(tried.loads);
      if (found < max - 1e-9) [max, best] = [found, weights];
      const total = sum(tried.loads);
      exact = exact.map((weight, i) => {
        const ratio = (tried.loads[i] ?? 0) / total / (targets[i] ?? 1);
        return ratio > 0 && Number.isFinite(ratio) ? weight / ratio ** DAMPING : weight;
      });
      if (tried.points > MAX_POINTS) return best;
    }
  }
  return best;
}

const roundWeight = (weight: number): number =>
  Math.min(MAX_WEIGHT, Math.max(1, Math.round(weight)));

function tryWeights(
  now: Placement,
  weights: readonly number[],
  loads: readonly number[],
  traffic: WeightedKeys | undefined,
): { readonly loads: readonly number[]; readonly points: number } | undefined {
  const servers = now.servers.map((server, i) => ({ ...server, weight: weights[i] ?? 1 }));
  const after = now.withServers(servers);
  if (isProblems(after)) return undefined;
  const expected = predictLoads(now, after, computeMovement(now, after), loads, traffic);
  return { loads: expected, points: after.ring?.hi.length ?? 0 };
}
