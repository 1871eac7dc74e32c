import * as l10n from '@vscode/l10n';
import { short } from '../../common/numbers';
import type { PlanNote } from '../result';
import { evaluateLayout, evenLayout, type FailureRates, type LayoutOutcome } from './layouts';

/**
 * Returns advice on a layout that `planLayout` chose, given as voters per zone. No suggestion
 * results in more than `maxMinutes` per year without a quorum.
 */
export function reviewLayout(
  layout: readonly number[],
  rates: FailureRates,
  maxMinutes = Infinity,
): PlanNote[] {
  const now = evaluateLayout(layout, rates);
  const message = describeNoFaultTolerance(now.voters);
  const notes = [
    now.tolerated === 0 ? { code: 'noFaultTolerance', message } : undefined,
    zoneNote(now),
    tooManyNote(now, rates, maxMinutes),
  ];
  return notes.filter((note) => note !== undefined);
}

/** Explains that one or two voters cannot survive a failure. */
export const describeNoFaultTolerance = (voters: number): string =>
  voters === 1
    ? l10n.t('One voter cannot survive a failure. Use 3.')
    : l10n.t('Two voters cannot survive a failure. Use 3.');

/** Explains that no layout in two zones survives the loss of either. */
export const describeTwoZones = (): string =>
  l10n.t('With two zones, losing the larger one stops the ensemble. Put a voter in a third zone.');

function zoneNote({ layout, voters, survivesAnyZone }: LayoutOutcome): PlanNote | undefined {
  if (survivesAnyZone || layout.length === 1) return undefined;
  if (layout.length === 2) return { code: 'twoZones', message: describeTwoZones() };
  const better = evenLayout(Math.max(3, voters), layout.length).join(', ');
  const message = l10n.t(
    'Losing the zone with {0} of {1} voters stops the ensemble. Spread them as {2}.',
    Math.max(...layout),
    voters,
    better,
  );
  return { code: 'zoneHoldsMajority', message };
}

/** Describes how much downtime a better layout would save. */
export const describeBetterLayout = (better: LayoutOutcome, now: LayoutOutcome): string =>
  l10n.t(
    'With {0} voters by zone, the ensemble is unavailable {1} minutes a year instead of {2}.',
    better.layout.join(', '),
    short(better.minutesAYear),
    short(now.minutesAYear),
  );

function tooManyNote(
  now: LayoutOutcome,
  rates: FailureRates,
  maxMinutes: number,
): PlanNote | undefined {
  if (now.voters <= 3) return undefined;
  const fewer = evaluateLayout(evenLayout(now.voters - 2, now.layout.length), rates);
  if (fewer.minutesAYear > Math.min(1.05 * now.minutesAYear, maxMinutes)) return undefined;
  const message = l10n.t(
    '{0} voters ({1} by zone) are just as available ({2} and {3} minutes of downtime per year) and write faster.',
    fewer.voters,
    fewer.layout.join(', '),
    short(fewer.minutesAYear),
    short(now.minutesAYear),
  );
  return { code: 'tooManyVoters', message };
}
