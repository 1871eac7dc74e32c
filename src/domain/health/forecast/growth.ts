// Decides whether a metric's daily peaks are growing, and how fast. Usually, a regression through
// all the peaks tells. But if they fall again and again, as after cleanups, only the top of each
// cycle can reach the limit, so the regression goes through those tops instead.
//
// Such falls make a *sawtooth* if the peaks climb gradually in between, and each fall undoes most of
// that. A *turn* is a change of the slope.
//
// A `day` counts from now, so it is negative in the past. A number that is marked as "tuned" has no
// derivation. It was chosen by experiment, as the method was tuned on generated and real histories.
// Its comment says what it is for, but a nearby value may do as well.

import { median } from '../../common/arithmetic';
import { dropWeakTurn, smoothSteps } from './corrections';
import { type DailyPeak, listChanges, measureClearChange } from './dailyPeaks';
import { type Falls, findFalls } from './recurrence';
import { allowPlateau, extendClimb, extendTrend, type Scenario } from './scenarios';
import { isTurn, LEVEL, SLOPE } from './terms';
import { findShape, fitTrend, type Prediction, type Trend, type TrendShape } from './trend';

/** The current growth of the daily peaks. */
export interface Growth {
  /** The day on which it began. */
  readonly since: number;
  /** In the unit of the peaks. */
  readonly perDay: number;
  /** The growth in standard errors. */
  readonly significance: number;
  /** The degrees of freedom of the fit. */
  readonly degrees: number;
  /** The ways in which it may continue. */
  readonly scenarios: readonly Scenario[];
}

/** `unclear` peaks change, but fit no model. `cleanedUp` ones rise and fall, and don't grow. */
type NoGrowth = 'notGrowing' | 'cleanedUp' | 'unclear';

const WEEK_DAYS = 7;
/** With fewer peaks, `findShape` can't afford even the two terms of a straight line. */
const MIN_PEAKS_FOR_SHAPE = 5;

/**
 * Finds how the peaks are growing now, by the steps in media/docs/health/forecast.md. `limit`, in
 * the unit of the peaks, tells how much growth would matter.
 */
export function findGrowth(peaks: readonly DailyPeak[], limit: number): Growth | NoGrowth {
  const falls = findFalls(peaks);
  if (!falls) return followTrend(peaks, limit);
  if (falls.isOverdue) return followTrend(dropEndedCleanups(peaks, falls), limit);

  // The regression has terms for weekdays, which notice a change sooner than one top a week would.
  const hasCycles = falls.isSawtooth || (falls.isRegular && !isWeekly(falls));
  return hasCycles ? followCycles(peaks, falls, limit) : followTrend(peaks, limit);
}

/** A fall is dated by a daily peak, so its interval is only known to about a day. Tuned. */
const WEEKLY_TOLERANCE_DAYS = 1;

const isWeekly = ({ interval }: Falls): boolean =>
  Math.abs(interval - WEEK_DAYS) < WEEKLY_TOLERANCE_DAYS;

/** A fall can span two days, so the first peak after its top may be only partway down. */
const PARTWAY_DAYS = 1;

/** Once cleanups have stopped, only the climb since the last one counts, if it is long enough. */
function dropEndedCleanups(peaks: readonly DailyPeak[], falls: Falls): readonly DailyPeak[] {
  const climb = peaks.filter(({ day }) => day > falls.lastDay + PARTWAY_DAYS);
  return falls.isSawtooth && climb.length >= MIN_PEAKS_FOR_SHAPE ? climb : peaks;
}

/** Any two tops lie on a line, so it takes a third to tell growth from noise. */
const MIN_CYCLES = 3;
/** The tops may differ by this share of a fall's depth, and still count as level. Tuned. */
const TOP_TOLERANCE = 0.25;
/** One high peak may be a spike, so it takes this many in a row to break the pattern. Tuned. */
const BREAKOUT_PEAKS = 2;

/** Judges peaks that rise and fall by the tops of their cycles, as long as that pattern holds. */
function followCycles(peaks: readonly DailyPeak[], falls: Falls, limit: number): Growth | NoGrowth {
  const { cyclePeaks: tops } = falls;
  const growthOfTops = tops.length >= MIN_CYCLES ? followTrend(tops, limit) : 'notGrowing';
  const perDay = typeof growthOfTops === 'object' ? growthOfTops.perDay : 0;
  if (hasBrokenOut(peaks, falls, perDay)) return followTrend(peaks, limit);
  if (growthOfTops !== 'notGrowing') return growthOfTops;

  // These falls aren't cleanups. They may end a batch job, and the days in between may still grow.
  if (!falls.isSawtooth) return followTrend(peaks, limit);
  return isLastTopHigher(falls) ? 'unclear' : 'cleanedUp';
}

/** Whether the latest peaks are higher than the tops can explain, if those grow by `perDay`. */
function hasBrokenOut(peaks: readonly DailyPeak[], falls: Falls, perDay: number): boolean {
  const highestTop = Math.max(...valuesOf(falls.cyclePeaks));
  const daysSinceTop = -falls.lastDay;
  const ceiling = highestTop + daysSinceTop * perDay + TOP_TOLERANCE * falls.depth;
  return peaks.slice(-BREAKOUT_PEAKS).every(({ value }) => value > ceiling);
}

/** Whether the last top is above the usual one, so that the cleanups may be falling behind. */
function isLastTopHigher({ cyclePeaks, depth }: Falls): boolean {
  const [last = 0, ...earlier] = valuesOf(cyclePeaks).reverse();
  return last > median(earlier) + TOP_TOLERANCE * depth;
}

/** The slope must exceed this many standard errors, as in the usual test at 95% confidence. */
const MIN_SIGNIFICANCE = 2;

/** Fits a regression to the peaks. Both growth and its absence need proof, or else it is unclear. */
function followTrend(peaks: readonly DailyPeak[], limit: number): Growth | NoGrowth {
  const trend = fitCorrectedTrend(peaks);
  if (!trend) return 'unclear';

  const slope = findComingSlope(trend, todayOf(peaks));
  const significance = slope.value / slope.deviation;
  // Few points can line up by chance, so the bar rises for them, roughly as Student's t does.
  if (significance > MIN_SIGNIFICANCE * (1 + 1 / trend.degrees)) {
    return { significance, ...extendGrowth(peaks, trend, slope.value) };
  }

  return staysBelowLimit(peaks, trend, limit) && !isRising(peaks) ? 'notGrowing' : 'unclear';
}

const STRAIGHT_LINE: TrendShape = { terms: [LEVEL, SLOPE], correlation: 0 };

/** Returns undefined if the peaks don't determine a trend. */
function fitCorrectedTrend(peaks: readonly DailyPeak[]): Trend | undefined {
  const shape = peaks.length < MIN_PEAKS_FOR_SHAPE ? STRAIGHT_LINE : findShape(peaks);
  const fitted = fitTrend(peaks, shape);
  const smoothed = fitted && smoothSteps(peaks, fitted);
  return smoothed && dropWeakTurn(peaks, smoothed);
}

/** A later day's slope wins only if it is this many times as steep, not just a little. Tuned. */
const STEEPER_FACTOR = 1.5;

/**
 * Returns tomorrow's slope, unless a later day of the coming week has a much steeper one. A weekly
 * job may grow while the other days don't.
 */
function findComingSlope(trend: Trend, today: number): Prediction {
  const slopes = Array.from({ length: WEEK_DAYS }, (_, i) => trend.slope(today + (i + 1)));
  return slopes.reduce((chosen, later) =>
    later.value > STEEPER_FACTOR * Math.max(chosen.value, 0) ? later : chosen,
  );
}

/** Extends a steady climb, such as a leak, at its own rate, and any other growth along its trend. */
function extendGrowth(
  peaks: readonly DailyPeak[],
  trend: Trend,
  perDay: number,
): Omit<Growth, 'significance'> {
  const climb = extendClimb(peaks, trend);
  if (climb) return { ...climb, scenarios: allowPlateau(peaks, climb.scenarios) };

  const firstDay = peaks[0]?.day ?? 0;
  const turnDays = trend.terms.filter(isTurn).map(({ since = firstDay }) => since);
  const scenarios = allowPlateau(peaks, extendTrend(peaks, trend));
  return { since: Math.max(firstDay, ...turnDays), perDay, degrees: trend.degrees, scenarios };
}

/** "Not growing" means that no plausible slope reaches the limit in this many days, by definition. */
const QUIET_DAYS = 90;
/**
 * The room for growth counts as at least this share of the limit. Otherwise, a flat metric at its
 * limit could never be "not growing". Tuned.
 */
const MIN_ROOM_SHARE = 0.1;

/** Whether even a slope that the noise could hide, one standard error steeper, would be harmless. */
function staysBelowLimit(peaks: readonly DailyPeak[], trend: Trend, limit: number): boolean {
  // The regression leaves out a slope that it can't prove, but that doesn't rule it out.
  const sloped = fitTrend(peaks, { ...trend, terms: [...trend.terms, SLOPE] }) ?? trend;
  const { value, deviation } = sloped.slope(todayOf(peaks) + 1);
  const recentHigh = Math.max(...valuesOf(peaks.slice(-WEEK_DAYS)));
  const room = Math.max(limit - recentHigh, MIN_ROOM_SHARE * limit);
  return (value + deviation) * QUIET_DAYS < room;
}

/** A sudden rise shows within a day, but a slow one needs longer to stand out. Tuned. */
const RISE_SPANS_DAYS = [1, 3, WEEK_DAYS];
/** A new high must top the peaks of this many days before it, which include every weekday. Tuned. */
const OLD_HIGH_DAYS = 2 * WEEK_DAYS;
/** A rise must exceed this share of the value, or any change would count without noise. Tuned. */
const MIN_RISE_SHARE = 0.005;
/** The typical daily change must explain this share of a rise, or else it was one step. Tuned. */
const MIN_GRADUAL_SHARE = 0.5;

/** Checks without a model whether the last days clearly rise to a new high. */
function isRising(peaks: readonly DailyPeak[]): boolean {
  const values = valuesOf(peaks);
  const latest = values.at(-1) ?? 0;
  const clearRise = Math.max(measureClearChange(peaks), MIN_RISE_SHARE * latest);
  return RISE_SPANS_DAYS.some((days) => {
    const oldHigh = Math.max(...values.slice(-days - OLD_HIGH_DAYS, -days));
    const rise = latest - oldHigh;
    // A step on the very last day passes for gradual, because it is too recent to tell.
    const gradualRise = median(listChanges(values.slice(-days - 1))) * days;
    return rise > clearRise && gradualRise > MIN_GRADUAL_SHARE * rise;
  });
}

const valuesOf = (peaks: readonly DailyPeak[]): number[] => peaks.map(({ value }) => value);
const todayOf = (peaks: readonly DailyPeak[]): number => peaks.at(-1)?.day ?? 0;
