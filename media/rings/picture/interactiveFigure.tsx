import { useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import * as l10n from '../../../src/base/l10n';
import { sentences } from '../../../src/domain/common/joinText';
import { Probe, type ProbeTarget } from '../../shared/probe';
import { useRing, useShownKey } from '../state/context';
import type { Distribution, ServerShare } from '../state/distribution';
import { describeServer } from '../state/headline';
import { layOutArcs, type RingArcs } from './arcLayout';
import { raisedBand, traceSpikes } from './arcShapes';
import { listPoints } from './pointLayout';
import { describeArcs, measureFrame, namesPartitions, RingSvg } from './ringSvg';

/**
 * The ring with its caption. Its servers can be explored with the pointer or the keyboard. `width`
 * is in pixels.
 */
export function InteractiveFigure({ width }: { readonly width: number }) {
  const { snapshot, highlight, distribution, summary, selected, select, pointed, point } =
    useRing();
  const key = useShownKey();
  // `distribution` changes whenever another server is highlighted, but the arcs don't.
  const arcs = useMemo(() => layOutArcs(snapshot, distribution), [snapshot, summary]);
  const points = useMemo(() => listPoints(snapshot), [snapshot]);
  const frame = measureFrame(width, distribution, points !== undefined || !distribution.isHashed);
  const { radius, right, bottom } = frame;
  const spikes = arcs.hasPositions ? traceSpikes(distribution, radius) : '';

  // The probe outlives this render, so its target gets the latest functions each time.
  const stage = useRef<HTMLDivElement>(null);
  const target = useRef({} as ProbeTarget).current;
  const probe = useRef<Probe>(null);
  const probed = useRef<ServerShare>(undefined);
  target.count = () => distribution.all.length;
  target.indexAt = (x, y) => {
    const part =
      distribution.byIndex[
        findOwner(arcs, distribution, (x - right) / radius, (y - bottom) / radius)
      ];
    return part && distribution.all.indexOf(part);
  };

  target.show = (index) => {
    const part = distribution.all[index ?? -1];
    // Report only changes, or a refresh would clear the server that is highlighted from the table.
    if (part !== probed.current) point(part?.index ?? -1);
    probed.current = part;
    return part ? describeServer(distribution, part) : describeArcs(arcs, highlight);
  };

  useLayoutEffect(() => {
    if (stage.current) (probe.current ??= new Probe(stage.current, target)).refresh();
  }, [distribution, key]);

  const toggle = (): void => select(pointed && pointed !== selected ? pointed.index : -1);
  const press = (event: KeyboardEvent): void => {
    if (event.key !== 'Enter' && event.key !== ' ') return;
    event.preventDefault();
    toggle();
  };

  return (
    <>
      <div
        id="stage"
        class="stage"
        ref={stage}
        aria-label={l10n.t('Servers by share, most loaded first')}
        aria-description={
          distribution.keys > 0 ? l10n.t('The table under Keys lists every key.') : undefined
        }
        onClick={toggle}
        onKeyDown={press}
      >
        <RingSvg arcs={arcs} points={points} spikes={spikes} frame={frame} />
      </div>
      <p class="note rule">
        {sentences(
          key?.neighborhood?.rule,
          distribution.isHashed &&
            !arcs.hasPositions &&
            l10n.t('The ring shows shares, not positions.'),
          // Sticky sessions do give a client a fixed server.
          !distribution.isHashed && !snapshot.hashOverride && l10n.t('No key has a fixed server.'),
          namesPartitions(snapshot, arcs) && l10n.t('The numbers are partitions.'),
          spikes && l10n.t('Spikes show where requests pile up.'),
        )}
      </p>
    </>
  );
}

/** Returns the owner at an offset from the center, given in radii, or -1. */
function findOwner({ owned }: RingArcs, distribution: Distribution, x: number, y: number): number {
  const place = (Math.atan2(x, -y) / (2 * Math.PI) + 1) % 1;
  const distance = Math.hypot(x, y);
  const [outer, inner] = raisedBand(distribution);
  if (distance < inner || distance > outer) return -1;
  return owned.find(({ to }) => place < to)?.owner ?? -1;
}
