import { greatestCommonDivisor } from '../../common/arithmetic';
import type { Assignment } from './types';
import type { WhatIf } from './whatIf';

/** A topic with more partitions. Kafka chooses their leaders, so the brokers' shares are unknown. */
export interface AddedPartitions {
  /** The new number of partitions. */
  readonly count: number;
  /** The fraction of the keys that go to another partition, 0 to 1. */
  readonly moved: number;
}

/**
 * Applies a what-if's `partitions` option to a topic. Returns undefined unless it adds partitions,
 * because Kafka can't remove any.
 */
export function tryMorePartitions(
  assignment: Assignment | undefined,
  whatIf: WhatIf | undefined,
): AddedPartitions | undefined {
  const now = assignment?.partitions?.length;
  const count = Number(whatIf?.options?.['partitions']);
  if (now === undefined || !Number.isSafeInteger(count) || count <= now) return undefined;
  // Of every lcm(now, count) hashes, only the first `now` have the same remainder for both.
  return { count, moved: 1 - greatestCommonDivisor(now, count) / count };
}
