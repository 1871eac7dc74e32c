/** Records when each resource was missing. No verdict depends on it. */

/** In ms since the fault began. It has no `to` while it lasts. */
export interface LaneGap {
  readonly from: number;
  readonly to?: number;
}

/** What one resource went through, in one fault and the wait after it. */
export interface RecoveryLane {
  /** How long the server turned its clients away. */
  readonly faultMs: number;
  /** In time order. */
  readonly gaps: readonly LaneGap[];
  /** How far the drill has come. Undefined once it has judged this fault. */
  readonly elapsedMs?: number;
}

/** The later gaps of a resource that keeps changing are joined. */
const MAX_GAPS = 20;

/**
 * Returns the gaps with one more observation.
 * @param presentSince since when the resource has been there, or undefined if it is missing
 */
export function extendGaps(
  gaps: readonly LaneGap[],
  at: number,
  presentSince: number | undefined,
): readonly LaneGap[] {
  const last = gaps.at(-1);
  if (last && last.to === undefined) {
    if (presentSince === undefined) return gaps;
    return gaps.with(-1, { from: last.from, to: presentSince > last.from ? presentSince : at });
  }

  if (presentSince !== undefined) return gaps;
  return last && gaps.length >= MAX_GAPS
    ? gaps.with(-1, { from: last.from })
    : [...gaps, { from: at }];
}

/**
 * How long a resource took to return, from the end of the fault or from its loss, if that came later.
 * It is 0 if it was never missing, and `Infinity` if it still is.
 */
export function measureRecoveryMs({ faultMs, gaps }: RecoveryLane): number {
  const last = gaps.at(-1);
  return last ? Math.max(1, (last.to ?? Infinity) - Math.max(faultMs, last.from)) : 0;
}

/** Of several resources, or several runs of one fault, the slowest stands for all. */
export const pickSlowerLane = (
  a: RecoveryLane | undefined,
  b: RecoveryLane | undefined,
): RecoveryLane | undefined => (a && (!b || measureRecoveryMs(a) > measureRecoveryMs(b)) ? a : b);
