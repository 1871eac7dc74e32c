import { sum } from 'd3';
import { NO_OWNER } from '../../../src/domain/rings/placement/lookup/lookup';
import type { RingSnapshot, RingView } from '../../../src/protocol/ring';
import type { Distribution } from '../state/distribution';

/** A part of the ring with a single owner. `from` and `to` run from 0 at the top clockwise to 1. */
export interface Arc {
  readonly from: number;
  readonly to: number;
  /** Index into the snapshot's `servers`, or `NO_OWNER`. */
  readonly owner: number;
}

export interface RingArcs {
  /** Whether an arc lies where its keys hash to. Otherwise only its length has a meaning. */
  readonly hasPositions: boolean;
  /** The owners after the change, if there is one, in clockwise order. */
  readonly owned: readonly Arc[];
  /** The parts that the change moves, with their new owners. */
  readonly moved: readonly Arc[];
}

/**
 * Divides the ring as the placement divides the hash space. Falls back to one arc per share if
 * servers have no positions, or if the what-if gives the keys other positions.
 */
export function layOutArcs(
  { now, after }: RingSnapshot,
  { all, hasUnknownShares }: Distribution,
): RingArcs {
  if (hasUnknownShares) {
    return { hasPositions: false, owned: [{ from: 0, to: 1, owner: NO_OWNER }], moved: [] };
  }

  if (now && now.ends.length > 0 && (!after || after.isSameSpace)) {
    return {
      hasPositions: true,
      owned: listArcs(after ?? now),
      moved: after ? listMoved(now, after) : [],
    };
  }

  const owned: Arc[] = [];
  const moved: Arc[] = [];
  let remaining = sum(all, ({ gain }) => gain);
  for (const { index, after: share, gain } of all) {
    const from = owned.at(-1)?.to ?? 0;
    if (share > 0) owned.push({ from, to: from + share, owner: index });

    // A gain that was estimated by sampling can exceed the share, and must not overlap the next.
    const start = Math.max(moved.at(-1)?.to ?? 0, Math.min(from, 1 - remaining));
    if (gain > 0) moved.push({ from: start, to: start + gain, owner: index });
    remaining -= gain;
  }

  return { hasPositions: false, owned, moved };
}

function listArcs({ ends, owners }: RingView): Arc[] {
  const arcs: Arc[] = [];
  ends.forEach((to, i) =>
    append(arcs, { from: ends[i - 1] ?? 0, to, owner: owners[i] ?? NO_OWNER }),
  );
  return arcs;
}

/** Walks around both rings at once, and lists the parts whose owners differ. */
function listMoved(now: RingView, after: RingView): Arc[] {
  const arcs: Arc[] = [];
  for (let from = 0, i = 0, j = 0; from < 1;) {
    const to = Math.min(now.ends[i] ?? 1, after.ends[j] ?? 1);
    const owner = after.owners[j] ?? NO_OWNER;
    if (owner !== now.owners[i]) append(arcs, { from, to, owner });
    if (now.ends[i] === to) i++;
    if (after.ends[j] === to) j++;
    from = to;
  }

  return arcs;
}

/** Adds an arc, or extends the last one if the new arc continues it. */
function append(arcs: Arc[], arc: Arc): void {
  const last = arcs.at(-1);
  if (last?.owner === arc.owner && last.to === arc.from) {
    arcs[arcs.length - 1] = { ...last, to: arc.to };
  } else if (arc.to > arc.from) arcs.push(arc);
}
