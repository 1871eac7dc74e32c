import { bisector, pointRadial, range } from 'd3';
import type { RingHighlight } from '../state/highlight';
import type { DrawnKey } from '../state/keySummary';
import type { Arc, RingArcs } from './arcLayout';
import { colorIn, MAX_DISTINCT_ARCS } from './arcShapes';

/** A key's dot. Coordinates are pixels from the ring's center. */
export interface Dot {
  readonly key: DrawnKey;
  readonly x: number;
  readonly y: number;
}

export interface DotLayout {
  readonly dots: readonly Dot[];
  /** The radius of every dot, in pixels. */
  readonly size: number;
}

/** The dots' radii to try, as fractions of the outer radius of their room. */
const SIZES = [0.026, 0.022, 0.018, 0.014, 0.01] as const;
/** More dots than this look crowded in the two largest sizes. */
const MAX_LARGE_DOTS = 150;
/** The distance between the centers of neighbors, in radii of a dot. */
const SPACING = 2.4;
/** How far a dot may step aside from a full stack, as a fraction of the ring. */
const MAX_SHIFT = 0.025;
/** Each lane records where it is taken, at this resolution. */
const SLOTS = 2048;

const byEnd = bisector(({ to }: Arc) => to);

/**
 * Puts each key at its position, and stacks neighbors toward the center. Weak hashes pile keys up,
 * so the dots shrink until all of them fit. A key with no position and no owner gets no dot.
 * @param room the outer and inner radius of the space for the dots, in pixels
 */
export function layOutDots(
  keys: readonly DrawnKey[],
  arcs: RingArcs,
  room: readonly [outer: number, inner: number],
): DotLayout {
  const spots = keys.flatMap((key) => findSpot(key, arcs) ?? []);
  let layout = { dots: [] as Dot[], size: 0, overlaps: true };
  for (const size of SIZES.slice(keys.length > MAX_LARGE_DOTS ? 2 : 0)) {
    if (layout.overlaps) layout = stack(spots, size * room[0], room);
  }

  return layout;
}

/** Where a dot belongs, and the bounds that it must not cross, as fractions of the ring. */
interface Spot extends Pick<Arc, 'from' | 'to'> {
  readonly key: DrawnKey;
  readonly place: number;
}

function findSpot(key: DrawnKey, arcs: RingArcs): Spot | undefined {
  const { hasPositions, owned } = arcs;
  if (!hasPositions) {
    const arc = findShare(key, arcs);
    return arc && { ...arc, key, place: arc.from + key.scatter * (arc.to - arc.from) };
  }

  const { place } = key;
  if (place === undefined) return undefined;

  const arc = owned.length <= MAX_DISTINCT_ARCS ? owned[byEnd.right(owned, place)] : undefined;
  return { from: 0, to: 1, ...arc, key, place };
}

/** Returns the part of its server's arc that a key belongs to: what the server gains, or the rest. */
function findShare({ owner, ownerAfter = owner }: DrawnKey, { owned, moved }: RingArcs) {
  const [arc, gain] = [owned, moved].map((list) => list.find((it) => it.owner === ownerAfter));
  if (!arc || !gain || gain.to <= arc.from || gain.to >= arc.to) return arc;
  return ownerAfter === owner ? { ...arc, from: gain.to } : { ...arc, to: gain.to };
}

function stack(spots: readonly Spot[], size: number, [outer, inner]: readonly [number, number]) {
  const lanes = range(outer - size, inner + size, -SPACING * size).map((radius) => ({
    radius,
    taken: new Uint8Array(SLOTS),
  }));
  const shifts = range(0, MAX_SHIFT, MAX_SHIFT / 16).flatMap((shift) => [shift, -shift]);
  let overlaps = false;
  const claim = ({ place, from, to }: Spot): [number, number] => {
    for (const shift of shifts) {
      const at = place + shift;
      const slot = Math.floor(at * SLOTS);
      const lane = at >= from && at < to && lanes.find(({ taken }) => !taken[slot]);
      if (!lane) continue;

      const reach = Math.floor((SLOTS * SPACING * size) / (2 * Math.PI * lane.radius));
      for (let i = slot - reach; i <= slot + reach; i++) lane.taken[(i + SLOTS) % SLOTS] = 1;
      return pointRadial(2 * Math.PI * at, lane.radius);
    }

    overlaps = true;
    return pointRadial(2 * Math.PI * place, outer - size);
  };

  const dots = spots.map((spot) => {
    const [x, y] = claim(spot);
    return { key: spot.key, x, y };
  });
  return { dots, size, overlaps };
}

/**
 * Returns the CSS color of a key's dot, or undefined if it is gray. A change colors only the keys
 * that it moves.
 * @param isNarrowed whether only `highlight.subject` keeps its color
 */
export function colorDot(
  { owner, ownerAfter }: DrawnKey,
  highlight: RingHighlight,
  isNarrowed: boolean,
): string | undefined {
  const { kind, distribution } = highlight;
  if (kind === 'change' && ownerAfter !== undefined && distribution.moved !== undefined) {
    return ownerAfter === owner ? undefined : colorIn(highlight, ownerAfter);
  }

  const server = ownerAfter ?? owner;
  return isNarrowed ? colorIn(highlight, server) : distribution.byIndex[server]?.color;
}
