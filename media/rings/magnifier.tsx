import { max, scaleLinear } from 'd3';
import * as l10n from '../../src/base/l10n';
import type { StripMark, Neighborhood } from '../../src/domain/rings/placement/neighborhood';
import { useRing } from './context';
import { spreadLabels } from './labels';
import { fit, fitName, measureWidth } from './ringTexts';

/** Vertical positions in the strip, in pixels. */
const Y = { key: 8, arrow: 46, axis: 58, name: 88, label: 104, bottom: 114 } as const;
const PADDING = 10;

interface MagnifierProps {
  /** The key's display form. */
  readonly name: string;
  readonly neighborhood: Neighborhood;
  /** In pixels. */
  readonly width: number;
}

/** A strip of the ring around one key, with an arrow from the key to its owner. */
export function Magnifier({ name, neighborhood, width }: MagnifierProps) {
  const { parts, trace } = useRing();
  const { kind, rule, key, marks, owner, previousOwner } = neighborhood;
  const x = scaleLinear([PADDING, width - PADDING]);
  const centerOf = ({ at, until = at }: StripMark): number => x((at + until) / 2);
  const nameOf = ({ server }: StripMark): string => parts.byIndex[server]?.name ?? l10n.t('nobody');
  // The hashes of points are too long to be worth a line; the tooltips have them.
  const labelOf = ({ label, change }: StripMark): string =>
    kind !== 'points' ? label : change === 'removed' ? l10n.t('before') : '';
  // A point can come or go while its server stays, as when HAProxy's IDs shift.
  const changeOf = ({ server }: StripMark): string => parts.byIndex[server]?.server.change ?? '';
  const widest = max(marks, (mark) =>
    Math.max(measureWidth(nameOf(mark)), measureWidth(labelOf(mark))),
  );
  const room = Math.min(width / marks.length, (widest ?? 0) + PADDING);
  const labelXs = spreadLabels(marks.map(centerOf), room, width);
  const shownName = trace.typed ? name : l10n.t('Example: {0}', name);
  const keyText = `${fit(shownName, width / 2)} · ${key.label}`;
  const [keyX] = spreadLabels([x(key.at)], measureWidth(keyText), width);
  const arrowTo = (mark: StripMark | undefined, look: string) =>
    mark && <path class={look} d={arrowPath(x(key.at), centerOf(mark))} />;
  const colorOf = (mark?: StripMark) => ({ '--color': parts.byIndex[mark?.server ?? -1]?.color });
  const reach = findReach(neighborhood);
  const roleOf = (at: number): string =>
    at === owner ? l10n.t('owner') : at === previousOwner ? l10n.t('previous owner') : '';
  const inOrder = [
    { at: key.at, text: `${name} ${key.label}` },
    ...marks.map((mark, i) => ({ ...mark, text: `${mark.label} ${nameOf(mark)} ${roleOf(i)}` })),
  ].sort((a, b) => a.at - b.at);
  return (
    <figure class="magnifier">
      <figcaption>
        <strong>{l10n.t('Close-up')}</strong> <span class="note">{rule}</span>
      </figcaption>
      <svg
        role="img"
        aria-label={inOrder.map(({ text }) => text.trim()).join('; ')}
        height={Y.bottom}
      >
        <path class="guide" d={`M0,${Y.axis}H${width}M${x(key.at)},${Y.key + 9}V${Y.axis}`} />
        {reach && (
          <path
            class="reach owner"
            d={`M${x(reach[0])},${Y.axis}H${x(reach[1])}`}
            style={colorOf(marks[owner])}
          />
        )}
        {marks.map((mark, i) => {
          const [left, right] = [x(mark.at), x(mark.until ?? mark.at)];
          return (
            <g class={`${mark.change ?? ''} ${i === owner ? 'owner' : ''}`} style={colorOf(mark)}>
              <title>{`${mark.label} ${nameOf(mark)}`}</title>
              <path
                class="guide"
                d={`M${centerOf(mark)},${Y.axis}v10L${labelXs[i]},${Y.name - 9}`}
              />
              {mark.until === undefined ? (
                <rect x={left - 3} y={Y.axis - 10} width={6} height={20} rx={2} />
              ) : (
                <rect
                  x={left + 1}
                  y={Y.axis - 9}
                  width={Math.max(2, right - left - 2)}
                  height={18}
                />
              )}
              <text class="name" data-change={changeOf(mark)} x={labelXs[i]} y={Y.name}>
                {fitName(nameOf(mark), parts, room - 4)}
              </text>
              <text class="detail" x={labelXs[i]} y={Y.label}>
                {fit(labelOf(mark), room - 4)}
              </text>
            </g>
          );
        })}
        {arrowTo(marks[previousOwner ?? -1], 'arrow old')}
        {arrowTo(marks[owner], 'arrow')}
        <circle class="pin" cx={x(key.at)} cy={Y.axis} r={6} />
        <text x={keyX} y={Y.key}>
          {keyText}
        </text>
      </svg>
    </figure>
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

/** An arch from the key that comes straight down on its target, so its head needs no rotation. */
function arrowPath(from: number, to: number): string {
  const top = Y.key + 12;
  return `M${from},${Y.arrow + 4}C${from},${top} ${to},${top - 6} ${to},${Y.arrow}m-4,-7l4,7l4,-7`;
}
