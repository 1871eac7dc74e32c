/** The two rates that turn a server's share of the keys into its utilization. */

import { ABOVE_ZERO } from '../common/fields/fields';
import { significant, toPercentage } from '../common/numbers';
import { formatQuantity, parseQuantity, PER_SECOND } from '../common/quantity';

/** Both are in requests per second. */
export interface RingRates {
  /** λ: the peak load of all servers together. */
  readonly requests: number;
  /** μ: the most that one server can handle. */
  readonly capacity: number;
}

export const RATE_RANGE = { min: ABOVE_ZERO, max: 1e12 };

/** The highest utilization that a server should reach after a failure. Plans default to it too. */
export const UTILIZATION_GOAL = 0.7;

/** Parses `240`, `50k` or `100M/day` to requests per second. Returns undefined if it is invalid. */
export function parseRate(text: string): number | undefined {
  const rate = parseQuantity(text, PER_SECOND) ?? 0;
  return rate >= RATE_RANGE.min && rate <= RATE_RANGE.max ? rate : undefined;
}

/** Formats requests per second without the unit, such as `50k`. */
export const formatRate = (rate: number): string =>
  formatQuantity(rate, PER_SECOND).replace(/\/s$/, '');

/** Returns the rates if both are set. */
export function completeRates({
  requests,
  capacity,
}: { readonly [Name in keyof RingRates]?: number | undefined } = {}): RingRates | undefined {
  return requests && capacity ? { requests, capacity } : undefined;
}

/** Returns ρ = λ·share/μ for a server that gets `share` (0 to 1) of all requests. */
export function utilization({ requests, capacity }: RingRates, share: number): number {
  return (requests * share) / capacity;
}

/** `tight` is above the goal. An `overloaded` server's queue grows without bound. */
export type UtilizationLevel = 'enough' | 'tight' | 'overloaded';

/** Classifies a utilization as it is displayed, so that 70% always meets the goal. */
export function classifyUtilization(rho: number): UtilizationLevel {
  const percentage = toPercentage(rho);
  if (significant(percentage, 3) >= 100) return 'overloaded';
  return Math.round(percentage) > toPercentage(UTILIZATION_GOAL) ? 'tight' : 'enough';
}
