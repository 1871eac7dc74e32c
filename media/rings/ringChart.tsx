import * as l10n from '@vscode/l10n';
import { useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import { Probe, type ProbeTarget } from '../shared/probe';
import { layOutArcs, type RingArcs } from './arcs';
import { useRing, useShownKey } from './context';
import type { ServerShare } from './distribution';
import { drawArcs, drawHighlight, drawPin, RING } from './ringShapes';
import { drawNames, drawSummary, fit } from './ringTexts';
import { summarizeKey, summarizeRing, summarizeServer } from './summary';

const [MIN_RADIUS, MAX_RADIUS] = [120, 220];
/** The part of the window's height that the header and the magnifier need, in pixels. */
const RESERVED_HEIGHT = 280;
/** Space around the ring for names, and for the legend below it, in pixels. */
const MARGIN = 20;

/** The hash space, its owners, and the answer in the center. Sizes are in pixels. */
export function RingChart(props: { readonly width: number; readonly windowHeight: number }) {
  const { snapshot, parts, trace, selected, select, pointed, point } = useRing();
  const { width, windowHeight } = props;
  const key = useShownKey();
  const tallest = Math.max(MIN_RADIUS, (windowHeight - RESERVED_HEIGHT) / 2 - 2 * MARGIN);
  const radius = Math.max(1, Math.min(MAX_RADIUS, tallest, width / 2 - MARGIN));
  const top = radius + MARGIN;
  const height = 2 * top + MARGIN;
  const arcs = useMemo(() => layOutArcs(snapshot, parts), [parts]);
  const picture = useMemo(
    () => (
      <g>
        {drawArcs(arcs, parts, radius)}
        {drawNames(arcs.owned, parts, (snapshot.after ? 1 : RING[0]) * radius)}
      </g>
    ),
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
    const part = parts.byIndex[findOwner(arcs, (x - width / 2) / radius, (y - top) / radius)];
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
  // A large pool has no colors, so it shows the arcs of the key's owner.
  const owner = parts.isColored ? undefined : parts.byIndex[key?.movesTo ?? key?.owner ?? -1];
  const highlighted = active ?? (snapshot.after ? undefined : owner);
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
        {picture}
        <g class={parts.isColored ? 'own' : 'own thin'} style={{ '--color': highlighted?.color }}>
          {highlighted && drawHighlight(arcs, highlighted.index, radius)}
        </g>
        {arcs.hasPositions && key?.place !== undefined && drawPin(key.place, radius)}
        <g class="center">{summary && drawSummary(summary, radius)}</g>
        <text class="detail legend" y={top + MARGIN / 2 - 2}>
          {fit(describeArcs(arcs, highlighted, parts.keys > 0), width)}
        </text>
      </svg>
    </div>
  );
}

function describeArcs(
  { hasPositions, moved }: RingArcs,
  highlighted: ServerShare | undefined,
  hasKeys: boolean,
) {
  if (highlighted) return l10n.t('Highlighted: {0}', highlighted.name);
  const owners =
    moved.length > 0 ? l10n.t('Ring: owners before') : l10n.t('Ring: all hashes, by owner');
  return [
    hasPositions ? owners : l10n.t('Ring: shares, not positions'),
    hasKeys && l10n.t('Inside: keys'),
    moved.length > 0 && l10n.t('Outer band: new owners'),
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
