import { erlangC, type MmcLoad } from './mmc';

/**
 * A load with a general service time distribution, described by its mean and squared coefficient of
 * variation.
 */
export interface GeneralLoad extends MmcLoad {
  /** Cs²: 0 constant, 1 exponential. */
  readonly serviceScv: number;
}

/**
 * Approximates the p-quantile of the wait (s) in an M/G/c queue, for 0 < ρ < 1. The conditional wait
 * is assumed to be exponential (Whitt 1993; Abate, Choudhury & Whitt). The result is within about
 * 15% for ρ ≥ 0.8 and Cs² ≤ 1, and about 20% too low for Cs² = 4.
 */
export function mgcWaitQuantile(load: GeneralLoad, p: number): number {
  const waits = erlangC(load.servers, load.lambda / load.mu);
  const drain = (2 * (load.servers * load.mu - load.lambda)) / (1 + load.serviceScv);
  return 1 - p >= waits ? 0 : Math.log(waits / (1 - p)) / drain;
}
