import { pointRadial, scaleLinear } from 'd3';
import * as l10n from '../../../src/base/l10n';
import type { StripMark, Neighborhood } from '../../../src/domain/rings/placement/neighborhood';
import { useRing } from '../state/context';
import { spreadLabels } from '../state/labels';
import { measureWidth, shrinkName } from './svgLabels';

/** Half of the strip's width, in pixels. */
const HALF = 8;
/** The height of a name, in pixels. */
const ROW = 17;
/** The distance between a name and the strip, in pixels. */
const INDENT = 26;
/** A fraction of the strip. */
const KEY_GAP = 0.04;
/** Labels are narrower than the semibold text that `measureWidth` assumes. */
const LABEL_WIDTH = 0.85;

interface MagnifierProps {
  /** The key's display form. */
  readonly name: string;
  readonly neighborhood: Neighborhood;
  /** In pixels, around the origin. */
  readonly radius: number;
  /** The key's dot on the ring, if it has one. */
  readonly dot: readonly [x: number, y: number] | undefined;
}

/**
 * A lens on the stretch around one key, with an arrow from the key to its owner. The strip runs
 * downward, so that every name has a line of its own.
 */
export function Magnifier({ name, neighborhood, radius, dot }: MagnifierProps) {
  const { distribution } = useRing();
  const { kind, key, marks, owner, previousOwner } = neighborhood;
  const x = -0.48 * radius;
  const top = -0.56 * radius;
  const length = 1.24 * radius;

  // Shift the points on both sides away from the key, so that its dot doesn't cover any.
  const widen = (at: number) => at + (kind === 'points' ? KEY_GAP * Math.sign(at - key.at) : 0);
  const ends = [key.at, ...marks.flatMap(({ at, until = at }) => [at, until])].map(widen);
  const domain = [Math.min(...ends) - KEY_GAP, Math.max(...ends) + KEY_GAP];
  const scale = scaleLinear(domain, [top, top + length]).clamp(true);
  const y = (at: number): number => scale(widen(at));

  const centerOf = ({ at, until = at }: StripMark): number => y((at + until) / 2);
  const offsets = marks.map((mark) => centerOf(mark) - top);
  const rows = spreadLabels(offsets, Math.min(ROW, length / marks.length), length);

  const colorOf = (mark?: StripMark) => ({
    '--color': distribution.byIndex[mark?.server ?? -1]?.color,
  });
  const arrowTo = (mark: StripMark | undefined, look: string) =>
    mark && <path class={look} d={arrowPath(x - HALF - 4, y(key.at), centerOf(mark))} />;
  const stretch = (from: number, to: number, half = HALF) => ({
    x: x - half,
    y: from,
    width: 2 * half,
    height: Math.max(2, to - from),
  });

  const title = shrinkName(name, distribution, 1.25 * radius);
  const reach = findReach(neighborhood);
  return (
    <g class="magnifier">
      {dot && <path class="beam" d={beamPath(dot, radius)} />}
      <circle class="lens" r={radius} />
      <text class="title" y={-0.7 * radius} style={{ '--scale': title.scale }}>
        {title.text}
      </text>
      {kind === 'points' && <rect class="neutral" {...stretch(top, top + length)} />}
      {reach && (
        <rect class="reach" {...stretch(y(reach[0]), y(reach[1]))} style={colorOf(marks[owner])} />
      )}
      {marks.map((mark, i) => {
        const { name: whole = l10n.t('nobody'), server } = distribution.byIndex[mark.server] ?? {};
        const row = top + (rows[i] ?? 0);
        const room = Math.sqrt(radius ** 2 - row ** 2) - x - INDENT - 2;

        // The hashes of points are too long to be worth the room; the tooltips have them.
        const isLabeled =
          kind !== 'points' &&
          measureWidth(mark.label) < Math.max(room / 2, room - measureWidth(whole));
        const label = isLabeled ? ` (${mark.label})` : '';
        const shown = shrinkName(whole, distribution, room - LABEL_WIDTH * measureWidth(label));

        const box =
          mark.until === undefined
            ? stretch(y(mark.at) - 2, y(mark.at) + 2, HALF + 2)
            : stretch(y(mark.at) + 1, y(mark.until) - 1);
        return (
          <g class={`${mark.change ?? ''} ${i === owner ? 'owner' : ''}`} style={colorOf(mark)}>
            <title>{`${mark.label} ${whole}`}</title>
            <path class="guide" d={`M${x + HALF + 4},${centerOf(mark)}L${x + INDENT - 4},${row}`} />
            <rect class="point" {...box} rx={2} />
            {/* A point can come or go while its server stays, as when HAProxy's IDs shift. */}
            <text
              class="name"
              data-change={server?.change ?? ''}
              x={x + INDENT}
              y={row}
              style={{ '--scale': shown.scale }}
            >
              {shown.text}
              <tspan class="detail">{label}</tspan>
            </text>
          </g>
        );
      })}
      {arrowTo(marks[previousOwner ?? -1], 'arrow old')}
      {arrowTo(marks[owner], 'arrow')}
      <circle class="pin" cx={x} cy={y(key.at)} r={5}>
        <title>{key.label}</title>
      </circle>
      <text class="detail" y={0.8 * radius}>
        {l10n.t('Close-up')}
      </text>
    </g>
  );
}

/** Returns the part of the strip whose keys go to the owner's point. */
function findReach({ kind, marks, owner, isNearest }: Neighborhood): [number, number] | undefined {
  const at = marks[owner]?.at;
  if (kind !== 'points' || at === undefined) return undefined;

  const live = marks.filter(({ change }) => change !== 'removed').map((mark) => mark.at);
  const before = live.findLast((other) => other < at) ?? 0;
  const after = live.find((other) => other > at) ?? 1;
  return isNearest ? [(before + at) / 2, (at + after) / 2] : [before, at];
}

/** The two tangents from the dot to the lens. */
function beamPath([x, y]: readonly [number, number], radius: number): string {
  const angle = Math.atan2(x, -y);
  const spread = Math.acos(radius / Math.hypot(x, y));
  const touch = (side: number): string => pointRadial(angle + side * spread, radius).join();
  return `M${touch(-1)}L${x},${y}L${touch(1)}`;
}

/** An arch that meets its target from the left, so its head needs no rotation. */
const arrowPath = (x: number, from: number, to: number): string =>
  `M${Math.abs(to - from) < 2 ? x - 24 : x},${from}C${x - 24},${from} ${x - 28},${to} ${x},${to}m-7,-4l7,4l-7,4`;
