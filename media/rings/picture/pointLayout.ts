import { curveBasis, least, line, pointRadial, range, sort } from 'd3';
import type { RingPoint, RingSnapshot, RingTypedKey } from '../../../src/protocol/ring';

/** Pixels from the ring's center. */
export type Position = readonly [x: number, y: number];

export interface MarkedPoint extends RingPoint {
  /** Whether the change takes this point away. */
  readonly isGone: boolean;
  /** The mark's radius and its distance from the center, as fractions of the ring's radius. */
  readonly size: number;
  readonly distance: number;
}

/** The radius of a point's mark, as a fraction of the ring's. */
export const POINT_SIZE = 0.04;
/** With more points than this, full-size marks would hide the arcs between them. */
const MAX_LARGE_POINTS = 24;
const SMALL_POINT_SIZE = 0.7 * POINT_SIZE;
/** The least distance between two marks' centers, as a fraction of the ring's radius. */
const POINT_GAP = 1.6 * POINT_SIZE;
/** More marks across the ring would reach the names and the keys. */
const MAX_LANES = 3;
/** The arrow runs between the ring and the dots, at this fraction of the ring's radius. */
const ARROW_LANE = 0.915;
/** The distance between the arrow's control points, as a fraction of the ring. */
const STEP = 0.012;
/** The length and half the width of the arrow's head, in pixels. */
const HEAD = 8;
const BARB = 4;

/** Lists the points from before and after the change, or returns undefined unless they are few. */
export function listPoints({ now, after }: RingSnapshot): MarkedPoint[] | undefined {
  const before = now?.points;
  const live = (after ?? now)?.points;
  if (!before || !live || after?.isSameSpace === false) return undefined;

  const gone = before.filter(({ at }) => !live.some((point) => point.at === at));
  return layOutPoints([
    ...gone.map((point) => ({ ...point, isGone: true })),
    ...live.map((point) => ({ ...point, isGone: false })),
  ]);
}

/**
 * Puts points that would hide each other side by side across the ring. They keep their angles,
 * since those decide which keys they own.
 */
function layOutPoints(points: readonly Omit<MarkedPoint, 'size' | 'distance'>[]): MarkedPoint[] {
  const sorted = sort(points, ({ at }) => at);
  const starts = range(sorted.length).filter((i) => {
    const turn = (sorted[i]?.at ?? 0) - (sorted.at(i - 1)?.at ?? 0) + (i === 0 ? 1 : 0);
    return 2 * Math.PI * turn >= POINT_GAP;
  });
  const [first = 0, ...rest] = starts;
  return [first, ...rest].flatMap((start, i) => {
    // The last group may continue past the top of the ring.
    const group = [...sorted, ...sorted].slice(start, rest[i] ?? first + sorted.length);
    const lanes = Math.min(group.length, MAX_LANES);
    const size = lanes > 1 || points.length > MAX_LARGE_POINTS ? SMALL_POINT_SIZE : POINT_SIZE;
    return group.map((point, at) => ({
      ...point,
      size,
      distance: 1 + POINT_GAP * ((at % lanes) - (lanes - 1) / 2),
    }));
  });
}

/** Finds a key's point, and the way there as a fraction of the ring. Clockwise is positive. */
export function findWay(
  { place, owner, movesTo = owner, neighborhood }: RingTypedKey,
  points: readonly MarkedPoint[],
): { readonly point: MarkedPoint; readonly turn: number } | undefined {
  if (place === undefined) return undefined;

  const ways = points
    .filter((point) => !point.isGone && point.owner === movesTo)
    .map((point) => {
      const turn = (point.at - place + 1) % 1;
      return { point, turn: neighborhood?.isNearest && turn > 0.5 ? turn - 1 : turn };
    });
  return least(ways, ({ turn }) => Math.abs(turn));
}

/**
 * Returns the SVG paths of an arrow that leaves a dot, follows the ring, and ends at the point's mark.
 * @param gap the distance from the dot's center at which it starts, in pixels
 * @param radius that of the circle through the points, in pixels
 */
export function traceArrow(
  dot: Position,
  gap: number,
  { point, turn }: NonNullable<ReturnType<typeof findWay>>,
  radius: number,
): { readonly shaft: string; readonly head: string } {
  const target = pointRadial(2 * Math.PI * point.at, point.distance * radius);
  const lane = range(Math.abs(turn), 1.5 * STEP, -STEP).map((left) =>
    pointRadial(2 * Math.PI * (point.at - Math.sign(turn) * left), ARROW_LANE * radius),
  );
  const last = lane.at(-1) ?? dot;
  const tip = stepToward(target, last, point.size * radius + 1);
  const [x, y] = stepToward(tip, last, HEAD);
  const dx = ((tip[1] - y) * BARB) / HEAD;
  const dy = ((x - tip[0]) * BARB) / HEAD;
  return {
    shaft:
      line().curve(curveBasis)([stepToward(dot, lane[0] ?? target, gap), ...lane, [x, y]]) ?? '',
    head: `M${tip.join()}L${x + dx},${y + dy}L${x - dx},${y - dy}Z`,
  };
}

function stepToward([x, y]: Position, [toX, toY]: Position, length: number): [number, number] {
  const angle = Math.atan2(toY - y, toX - x);
  return [x + length * Math.cos(angle), y + length * Math.sin(angle)];
}
