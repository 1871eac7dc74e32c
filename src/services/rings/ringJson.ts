/** The answers about a ring that `zkw ring --json` prints and the assistant's tool returns. */

import { nameOtherOwner } from '../../domain/rings/placement/haproxyRelease';
import type { ServerMovement } from '../../domain/rings/placement/movement';
import type { ExplainedMovement } from '../../domain/rings/placement/movementCauses';
import { partitionOf } from '../../domain/rings/placement/partitions';
import type { Placement } from '../../domain/rings/placement/placement';
import type { RingState } from '../../domain/rings/ringState';

/** Adds the warnings of a ring's placement to the notes of its state. */
export function withPlacementNotes<T extends { placement: Placement; state: RingState }>(
  ring: T,
): T {
  const notes = [...ring.state.notes, ...ring.placement.warnings.map(({ message }) => message)];
  return { ...ring, state: { ...ring.state, notes } };
}

/** Returns the fields that a ring's state adds to `--json`. */
export const ringStateJson = ({ kind, reason, caveats, notes }: RingState) => ({
  state: kind,
  reason,
  caveats,
  notes,
});

/** Returns the fields that say which ring a report is about. */
export const ringHeadJson = ({ preset, options }: Placement, state: RingState | undefined) => ({
  ...(state && ringStateJson(state)),
  preset: preset.id,
  options,
});

/**
 * Says where a key goes. Without an owning server, `answer` is its partition or hash. `otherAnswer`
 * is its server with early HAProxy 3, if that differs and the release is open.
 */
export function ownerJson(placement: Placement, state: RingState, text: string, key: Uint8Array) {
  const { address } = placement.servers[placement.ownerOf(key)] ?? {};
  const partition = partitionOf(placement, key);
  const answer = placement.answerOf(key);
  const otherAnswer = nameOtherOwner(placement, key);
  return { key: text, answer, otherAnswer, address, partition, state: state.kind };
}

/** Lists the warnings that a change itself brings about. */
export function listNewWarnings(before: Placement, after: Placement): string[] {
  const known = new Set(before.warnings.map(({ message }) => message));
  return after.warnings.map(({ message }) => message).filter((message) => !known.has(message));
}

/** Says what a change moves and why, in fractions of the key space. `moved` is null if unknown. */
export function movementJson(
  { unknown, moved, error, causes, moduloMoved, needless }: ExplainedMovement,
  servers: readonly ServerMovement[],
  keyCount?: { readonly keys: number; readonly movedKeys: number },
) {
  const counts = keyCount && { keys: keyCount.keys, movedKeys: keyCount.movedKeys };
  return unknown
    ? { moved: null, unknown, ...counts }
    : { moved, error, causes, moduloMoved, needless, ...counts, servers };
}
