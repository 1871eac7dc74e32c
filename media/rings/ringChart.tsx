import { useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import * as l10n from '../../src/base/l10n';
import { formatCount } from '../../src/domain/common/numbers';
import type { RingView } from '../../src/protocol/ring';
import { Probe, type ProbeTarget } from '../shared/probe';
import { layOutArcs, listNamedArcs, type RingArcs } from './arcs';
import { useRing, useShownKey } from './context';
import type { Distribution, ServerShare } from './distribution';
import { drawHighlight, drawRing, RING } from './ringShapes';
import { drawNames, drawSummary, fit } from './ringTexts';
import { listStoryColors } from './story';
import { summarizeKey, summarizeRing, summarizeServer } from './summary';

const [MIN_RADIUS, MAX_RADIUS] = [120, 220];
/** The part of the window's height that the header and the magnifier need, in pixels. */
const RESERVED_HEIGHT = 300;
/** Space around the ring for names, and for the legend below it, in pixels. */
const MARGIN = 20;

/** The hash space, its owners, and the answer in the center. Sizes are in pixels. */
export function RingChart(props: { readonly width: number; readonly windowHeight: number }) {
  const { snapshot, parts, summary: keys, trace, selected, select, pointed, point } = useRing();
  const { width, windowHeight } = props;
  const key = useShownKey();
  const tallest = Math.max(MIN_RADIUS, (windowHeight - RESERVED_HEIGHT) / 2 - 2 * MARGIN);
  const radius = Math.max(1, Math.min(MAX_RADIUS, tallest, width / 2 - MARGIN));
  const top = radius + MARGIN;
  const height = 2 * top + 2 * MARGIN;
  // In a large pool, `parts` changes with each key's colors, but the arcs don't.
  const arcs = useMemo(() => layOutArcs(snapshot, parts), [snapshot, keys]);
  const ring = useMemo(() => drawRing(arcs, parts, radius), [arcs, parts, radius]);
  const names = useMemo(
    () => <g>{drawNames(listNamedArcs(arcs), parts, (snapshot.after ? 1 : RING[0]) * radius)}</g>,
    [arcs, radius],
  );
  const summarize = (part: ServerShare | undefined) => {
    if (part) return summarizeServer(parts, part);
    if (trace.typed) return summarizeKey(snapshot, parts, trace.typed);
    if (!key || snapshot.after) return summarizeRing(snapshot, parts);
    return { ...summarizeKey(snapshot, parts, key), caption: l10n.t('Example') };
  };

  // The probe outlives this render, so its target gets the latest functions each time.
  const stage = useRef<HTMLDivElement>(null);
  const target = useRef({} as ProbeTarget).current;
  const probe = useRef<Probe>(null);
  const probed = useRef<ServerShare>(undefined);
  target.count = () => parts.all.length;
  target.indexAt = (x, y) => {
    const part = parts.byIndex[findOwner(ring.drawn, (x - width / 2) / radius, (y - top) / radius)];
    return part && parts.all.indexOf(part);
  };
  target.show = (index) => {
    const part = parts.all[index ?? -1];
    // An idle probe must not clear the server that the table points at.
    if (part !== probed.current) point(part?.index ?? -1);
    probed.current = part;
    return summarize(part)?.sentence ?? '';
  };
  useLayoutEffect(() => {
    if (stage.current) (probe.current ??= new Probe(stage.current, target)).refresh();
  }, [parts, key]);

  const active = pointed ?? selected;
  const highlight = useMemo(
    () => active && drawHighlight(ring.drawn, active, radius),
    [ring, active],
  );
  // The pointer rests on a row after a click on Remove, when the result matters more.
  const summary = summarize(probed.current);
  const toggle = (): void => select(pointed && pointed !== selected ? pointed.index : -1);
  const press = (event: KeyboardEvent): void => {
    if (event.key !== 'Enter' && event.key !== ' ') return;
    event.preventDefault();
    toggle();
  };
  return (
    <div
      id="stage"
      class={active ? 'stage dimmed' : 'stage'}
      ref={stage}
      aria-label={l10n.t('Servers by share, most loaded first')}
      onClick={toggle}
      onKeyDown={press}
    >
      <svg aria-hidden="true" viewBox={[-width / 2, -top, width, height].join(' ')} height={height}>
        {ring.shapes}
        {names}
        <g class={parts.isColored ? 'own' : 'own thin'}>{highlight}</g>
        {arcs.hasPositions && key?.place !== undefined && ring.drawKey(key.place, key.owner)}
        <g class="center">{summary && drawSummary(summary, parts, radius)}</g>
        <text class="detail legend" y={top + MARGIN / 2 - 2}>
          {fit(describeArcs(arcs, active, parts), width)}
        </text>
        <text class="detail caption" y={top + 1.5 * MARGIN - 4}>
          {describePoints(snapshot.now)}
          {listStoryColors(parts).map(({ color, label }) => (
            <tspan dx={10}>
              <tspan style={{ fill: color }}>■</tspan> {label}
            </tspan>
          ))}
        </text>
      </svg>
    </div>
  );
}

/** Says why a server has many stripes. */
function describePoints(view: RingView | undefined): string {
  if (!view?.pointsPerServer) return '';
  const [fewest, most] = view.pointsPerServer;
  if (fewest < most)
    return l10n.t('{0} to {1} points per server', formatCount(fewest), formatCount(most));
  return most === 1
    ? l10n.t('1 point per server')
    : l10n.t('{0} points per server', formatCount(most));
}

function describeArcs(
  { hasPositions, moved }: RingArcs,
  highlighted: ServerShare | undefined,
  { density, isColored }: Distribution,
) {
  if (highlighted) return l10n.t('Highlighted: {0}', highlighted.name);
  const owners =
    moved.length > 0 ? l10n.t('Ring: owners before') : l10n.t('Ring: all hashes, by owner');
  return [
    hasPositions ? owners : l10n.t('Ring: shares, not positions'),
    density.some((count) => count > 0) && l10n.t('Inside: keys'),
    moved.length > 0 &&
      (hasPositions && isColored
        ? l10n.t('Outer band: new owners')
        : l10n.t('Outer band: what moves')),
  ]
    .filter(Boolean)
    .join(' · ');
}

/** Returns the owner at an offset from the center, given in radii, or -1. */
function findOwner({ owned, moved }: RingArcs, x: number, y: number): number {
  const place = (Math.atan2(x, -y) / (2 * Math.PI) + 1) % 1;
  const distance = Math.hypot(x, y);
  if (distance < RING[1] || distance > 1) return -1;
  const arcs = distance > RING[0] ? moved : owned;
  return arcs.find(({ from, to }) => from <= place && place < to)?.owner ?? -1;
}
