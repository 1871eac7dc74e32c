import { arc, group, max, pointRadial, sum } from 'd3';
import { NO_OWNER } from '../../../src/domain/rings/placement/lookup/lookup';
import type { Distribution } from '../state/distribution';
import type { RingHighlight } from '../state/highlight';
import { ACCENT } from '../state/serverColors';
import type { Arc, RingArcs } from './arcLayout';
import { snapToStripe, type Stripe, toStripes } from './stripes';

/** Outer and inner radius, as fractions of the chart's radius. */
type Band = readonly [outer: number, inner: number];

const RING: Band = [0.988, 0.952];
/** The circle that the points lie on. */
export const MIDDLE = (RING[0] + RING[1]) / 2;
/** Highlighted arcs stick out, so color is not the only cue. */
const RAISED: Band = [1, 0.94];
/** Without keys, the inside is free, so the shares fill more of it. */
export const WIDE: Band = [1, 0.72];

/** The band in which a server is highlighted, and found by the pointer. */
export const raisedBand = ({ isHashed }: Distribution): Band => (isHashed ? RAISED : WIDE);
/** The height of the tallest spike, as a fraction of the radius. */
export const MAX_SPIKE = 0.09;
/** A spike has at least this many times the mean load, so that even traffic has none. */
const MIN_SPIKE_LOAD = 3;
/** Up to this many arcs can be told apart, so they are all drawn and named. */
export const MAX_DISTINCT_ARCS = 64;
/**
 * An outline makes a large pool's thin stripes visible. Its width is limited for each stripe and for
 * all of them together, in pixels, so that a server with many stripes doesn't fill the ring.
 */
const OUTLINE = { each: 0.8, total: 80 };

const UNOWNED = 'var(--vscode-descriptionForeground)';

type Span = Pick<Arc, 'from' | 'to'>;

function toPath(spans: readonly Span[], [outer, inner]: Band, radius: number): string {
  const shape = arc<Span>()
    .innerRadius(inner * radius)
    .outerRadius(outer * radius)
    .startAngle(({ from }) => 2 * Math.PI * from)
    .endAngle(({ to }) => 2 * Math.PI * to);
  return spans.map((span) => shape(span)).join('');
}

/** Draws all arcs that have an owner: as a neutral track, or `inColor`, which is faded if they are many. */
export function drawTrack(
  { owned }: RingArcs,
  distribution: Distribution,
  radius: number,
  inColor: boolean,
) {
  const isDistinct = owned.length <= MAX_DISTINCT_ARCS;
  const band = distribution.isHashed ? RING : WIDE;
  const unowned = owned.filter(({ owner }) => owner === NO_OWNER);
  const colorOf = (owner: number) => (inColor ? distribution.byIndex[owner]?.color : '');
  const stripes: Stripe[] = isDistinct
    ? owned
        .filter(({ owner }) => owner !== NO_OWNER)
        .map((it) => ({ ...it, color: colorOf(it.owner) }))
    : toStripes(owned, (owner) => (owner === NO_OWNER ? undefined : colorOf(owner)));
  return (
    <>
      <g class={isDistinct ? 'track separated' : 'track faded'}>
        {drawStripes(stripes, band, radius)}
      </g>
      <path class="guide unowned" d={toPath(unowned, band, radius)} />
    </>
  );
}

function drawStripes(stripes: readonly Stripe[], band: Band, radius: number) {
  return [...group(stripes, ({ color }) => color)].map(([color, same]) => {
    if (color === undefined) return null;

    const d = toPath(same, band, radius);
    if (!color) return <path d={d} class="neutral" />;

    const outline = Math.min(OUTLINE.each, OUTLINE.total / same.length);
    return <path d={d} style={{ '--color': color, '--outline': `${outline}px` }} />;
  });
}

/** Returns a server's CSS color, or undefined if only another server is highlighted. */
export function colorIn(
  { kind, subject, distribution }: RingHighlight,
  owner: number,
): string | undefined {
  if (kind !== 'change' && owner !== subject?.index) return undefined;
  return distribution.byIndex[owner]?.color ?? (owner === NO_OWNER || owner < 0 ? UNOWNED : ACCENT);
}

/**
 * Draws the arcs of the highlighted server, or those that moved. `locate` returns the center of the
 * dot for a key at `place` (0 to 1), given its owners before and after the change.
 */
export function drawHighlight(arcs: RingArcs, highlight: RingHighlight, radius: number) {
  const { kind } = highlight;
  const colorOf = (owner: number) => colorIn(highlight, owner);
  const stripes = toStripes(kind === 'change' ? arcs.moved : arcs.owned, colorOf);
  const locate = (place: number, before: number, after = before) => {
    const color = kind === 'change' && before === after ? undefined : colorOf(after);
    const angle = 2 * Math.PI * snapToStripe(place, stripes, color);
    return pointRadial(angle, MIDDLE * radius);
  };

  return { shapes: drawStripes(stripes, raisedBand(highlight.distribution), radius), locate };
}

/** Returns a path with a spike wherever the loaded requests pile up, to scale. */
export function traceSpikes({ density, requests }: Distribution, radius: number): string {
  // With few requests, chance alone piles them up.
  const mean = sum(density) / Math.min(density.length, requests / MIN_SPIKE_LOAD);
  const tallest = max(density) ?? 0;
  return Array.from(density, (load, i) => {
    if (!(load > MIN_SPIKE_LOAD * mean)) return '';

    const span = { from: i / density.length, to: (i + 1) / density.length };
    return toPath([span], [1 + (MAX_SPIKE * load) / tallest, 1], radius);
  }).join('');
}
