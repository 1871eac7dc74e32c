// The regression chooses the terms that explain the past best, but two of its choices would mislead
// a forecast. It takes growth in steps for a flat line, and the last swing of a wandering level for
// a new slope. Days count from now, and "tuned" means what it does in `growth.ts`.

import { median } from '../../common/arithmetic';
import { type DailyPeak, listChanges } from './dailyPeaks';
import { SIMILAR_SIZE } from './recurrence';
import { isTurn, type Term } from './terms';
import { refitTrend, type Trend } from './trend';

/** One or two steps, such as imports, only move the level. This many similar ones are growth. */
const MIN_STEPS = 3;
/** The steps have ended once this many of their usual gaps have passed without one. Tuned. */
const OVERDUE_GAPS = 1.5;

/** Turns similar steps that still go on, such as a new tenant every month, into a slope. */
export function smoothSteps(peaks: readonly DailyPeak[], trend: Trend): Trend | undefined {
  const days = findSimilarSteps(trend);
  if (days.length < MIN_STEPS) return trend;

  const daysSinceLast = -Math.max(...days);
  if (daysSinceLast > OVERDUE_GAPS * median(listChanges(days))) return trend;

  // Regular steps look like a slope plus a cycle, so a cycle may stand for some of them.
  const isStepOrCycle = ({ kind }: Term): boolean => kind === 'step' || kind === 'cycle';
  // The steps become part of the noise, so its old correlation no longer applies.
  return refitTrend(peaks, { ...trend, correlation: 0 }, isStepOrCycle);
}

/**
 * Returns the days of the steps that go the same way as the second largest, and aren't much smaller,
 * oldest first. The largest would be a poor standard, because it may be a single import.
 */
function findSimilarSteps({ terms, coefficients }: Trend): number[] {
  const steps = terms.flatMap(({ kind, since = 0 }, i) =>
    kind === 'step' ? { day: since, size: coefficients[i] ?? 0 } : [],
  );
  const [, secondLargest] = steps.toSorted((a, b) => Math.abs(b.size) - Math.abs(a.size));
  if (!secondLargest) return [];

  return steps
    .filter(({ size }) => size / secondLargest.size > SIMILAR_SIZE)
    .map(({ day }) => day)
    .sort((a, b) => a - b);
}

/** A turn within this many days has so few peaks after it that it may be a mere swing. Tuned. */
const RECENT_TURN_DAYS = 10;
/** The usual swings are measured over at most this many days. Tuned. */
const SWING_HISTORY_DAYS = 45;
/** A turn is real if the swing since then is this many times the usual size. Tuned. */
const MIN_SWING_RATIO = 4;

/** Undoes a recent turn, unless it stands out from the swings before it. */
export function dropWeakTurn(peaks: readonly DailyPeak[], trend: Trend): Trend | undefined {
  const dayOf = ({ since = -Infinity }: Term): number => since;
  const isRecentTurn = (term: Term): boolean => isTurn(term) && dayOf(term) > -RECENT_TURN_DAYS;
  const turnDay = Math.min(...trend.terms.filter(isRecentTurn).map(dayOf));
  const peaksSinceTurn = peaks.filter(({ day }) => day > turnDay).length;
  if (peaksSinceTurn === 0) return trend;

  // Before an earlier turn, the slope was different, and its changes would pass for swings.
  const earlierTurns = trend.terms.filter((term) => isTurn(term) && !isRecentTurn(term));
  const firstDay = Math.max(-SWING_HISTORY_DAYS, ...earlierTurns.map(dayOf));
  const values = peaks.filter(({ day }) => day >= firstDay).map(({ value }) => value);
  return endsInUsualSwing(values, peaksSinceTurn) ? refitTrend(peaks, trend, isRecentTurn) : trend;
}

/**
 * Compares the change over the last `span` values with the earlier changes over as many. A swing is
 * how far such a change is from their median. False if there is no earlier change to compare with.
 */
function endsInUsualSwing(values: readonly number[], span: number): boolean {
  const changes = values.slice(span).map((value, i) => value - (values[i] ?? 0));
  const earlier = changes.slice(0, -span);
  const usualChange = median(earlier);
  const swingOf = (change: number): number => Math.abs(change - usualChange);
  return swingOf(changes.at(-1) ?? 0) < MIN_SWING_RATIO * median(earlier.map(swingOf));
}
