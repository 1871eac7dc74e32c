import { zonesUnavailability } from '../../../../../src/domain/capacity/ensemble/layouts';
import { isProblems, type Problem } from '../../../../../src/domain/common/problem';

/** Returns a lognormal sampler with the given mean and squared coefficient of variation. */
export function lognormal(mean: number, scv: number, random: () => number): () => number {
  const variance = Math.log(1 + scv);
  return () => {
    const normal = Math.sqrt(-2 * Math.log(random())) * Math.cos(2 * Math.PI * random());
    return mean * Math.exp(Math.sqrt(variance) * normal - variance / 2);
  };
}

/** Returns the p-quantile of a sample. */
export function quantileOf(sample: Float64Array, p: number): number {
  return Float64Array.from(sample).sort()[Math.floor(sample.length * p)] ?? NaN;
}

/** Unwraps a result, throwing if it is a list of problems. */
export function solved<T>(outcome: T | Problem[]): T {
  if (isProblems(outcome)) throw new Error(outcome.map(({ message }) => message).join(' '));
  return outcome;
}

/** Returns the probability of having no quorum, ignoring zone failures. */
export const unavailability = (voters: number, serverDown: number): number =>
  zonesUnavailability([voters], serverDown, 0);
