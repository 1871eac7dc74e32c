import { group, least, rollup, sum } from 'd3';
import type { Arc } from './arcLayout';

/** A part of the ring as it is drawn. `from` and `to` run from 0 at the top clockwise to 1. */
export interface Stripe {
  readonly from: number;
  readonly to: number;
  /** A CSS color, '' for neutral, or undefined where nothing is drawn. */
  readonly color: string | undefined;
}

/** More stripes than this are slow to draw, and far thinner than a pixel. */
const MAX_STRIPES = 4096;
/** Each slice is about ten pixels wide. In narrower ones, the eye blends the colors into one. */
const SLICES = 100;

/**
 * Turns arcs into few enough stripes to draw. Each color keeps its exact total length. If there are
 * too many, those that begin in the same narrow slice of the ring are gathered by color.
 * @param arcs in clockwise order, with or without gaps
 */
export function toStripes(
  arcs: readonly Arc[],
  colorOf: (owner: number) => string | undefined,
): Stripe[] {
  const stripes: { from: number; to: number; color: string | undefined }[] = [];
  const extend = (to: number, color: string | undefined): void => {
    const last = stripes.at(-1);
    const from = last?.to ?? 0;
    if (last && last.color === color) last.to = to;
    else if (to > from) stripes.push({ from, to, color });
  };

  arcs.forEach(({ from, to, owner }) => {
    extend(from, undefined);
    extend(to, colorOf(owner));
  });
  extend(1, undefined);
  return stripes.length > MAX_STRIPES ? gather(stripes) : stripes;
}

function gather(stripes: readonly Stripe[]): Stripe[] {
  // A stripe that crosses into the next slice stays where it is.
  const slices = group(
    stripes,
    ({ from, to }) => Math.floor(from * SLICES) + Math.floor(to * SLICES),
  );
  const lengthOf = (same: Stripe[]): number => sum(same, ({ from, to }) => to - from);
  return [...slices.values()].flatMap((slice) => {
    let end = slice[0]?.from ?? 0;
    const lengths = rollup(slice, lengthOf, ({ color }) => color);
    return [...lengths].map(([color, length]) => ({ from: end, to: (end += length), color }));
  });
}

/**
 * Moves a key's position onto a stripe of its color, since stripes can be drawn slightly away from
 * their arcs.
 */
export function snapToStripe(
  place: number,
  stripes: readonly Stripe[],
  color: string | undefined,
): number {
  const distanceTo = ({ from, to }: Stripe): number => Math.max(from - place, place - to);
  const nearest = least(
    stripes.filter((stripe) => stripe.color === color),
    distanceTo,
  );
  return nearest && distanceTo(nearest) >= 0 ? (nearest.from + nearest.to) / 2 : place;
}
