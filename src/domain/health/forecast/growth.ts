import { median } from '../../common/arithmetic';
import { dropWeakTurn, smoothSteps } from './corrections';
import { type DailyPeak, listChanges, measureClearChange } from './dailyPeaks';
import { findFalls } from './recurrence';
import { allowPlateau, extendClimb, extendTrend, type Scenario } from './scenarios';
import { isTurn, LEVEL, SLOPE } from './terms';
import { findShape, fitTrend } from './trend';

/** The current growth of the daily peaks. Days count from now. */
export interface Growth {
  readonly since: number;
  readonly perDay: number;
  /** The growth in standard errors. */
  readonly significance: number;
  /** The degrees of freedom of the fit. */
  readonly degrees: number;
  readonly scenarios: readonly Scenario[];
}

/** `unclear` peaks change, but fit no model. `cleanedUp` ones rise and fall, and don't grow. */
type NoGrowth = 'notGrowing' | 'cleanedUp' | 'unclear';

/** The slope must exceed this many standard errors to count as growth. */
const MIN_SIGNIFICANCE = 2;
/** "Not growing" means that no plausible slope reaches the limit in this many days. */
const QUIET_DAYS = 90;

/**
 * Finds how the peaks are growing now, by the steps in media/docs/health/forecast.md. `limit`, in
 * the unit of the peaks, tells how much growth would matter.
 */
export function findGrowth(peaks: readonly DailyPeak[], limit: number): Growth | NoGrowth {
  const falls = findFalls(peaks);
  if (!falls) return followTrend(peaks, limit);

  const { cyclePeaks, depth, interval, lastDay, isRegular, isSawtooth } = falls;
  const sinceLast = peaks.filter(({ day }) => day > lastDay + 1);
  if (falls.isOverdue) {
    return followTrend(isSawtooth && sinceLast.length > 4 ? sinceLast : peaks, limit);
  }

  // The weekday terms describe a weekly cycle, and notice a change sooner than its peaks do.
  if (!isSawtooth && (!isRegular || Math.abs(interval - 7) < 1)) return followTrend(peaks, limit);

  // A recurring pattern reaches the limit at a peak, so only the growth of the peaks counts.
  const envelope = cyclePeaks.length > 2 ? followTrend(cyclePeaks, limit) : 'notGrowing';
  const [lastPeak = 0, ...earlier] = cyclePeaks.map(({ value }) => value).reverse();
  const gained = typeof envelope === 'object' ? -lastDay * envelope.perDay : 0;
  const ceiling = Math.max(lastPeak, ...earlier) + gained + depth / 4;
  if (peaks.slice(-2).every(({ value }) => value > ceiling)) return followTrend(peaks, limit);
  if (envelope !== 'notGrowing') return envelope;
  if (!isSawtooth) return followTrend(peaks, limit);
  return lastPeak > median(earlier) + depth / 4 ? 'unclear' : 'cleanedUp';
}

function followTrend(peaks: readonly DailyPeak[], limit: number): Growth | NoGrowth {
  const shape = peaks.length < 5 ? { terms: [LEVEL, SLOPE], correlation: 0 } : findShape(peaks);
  const fitted = fitTrend(peaks, shape);
  const smoothed = fitted && smoothSteps(peaks, fitted);
  const trend = smoothed && dropWeakTurn(peaks, smoothed);
  if (!trend) return 'unclear';

  const { terms, degrees } = trend;
  const first = peaks[0]?.day ?? 0;
  const today = peaks.at(-1)?.day ?? 0;
  // A weekly job may grow while the other days don't.
  const slope = [1, 2, 3, 4, 5, 6, 7]
    .map((day) => trend.slope(today + day))
    .reduce((a, b) => (b.value > 1.5 * Math.max(a.value, 0) ? b : a));
  const significance = slope.value / slope.deviation;
  // Few points can line up by chance.
  const isGrowing = significance > MIN_SIGNIFICANCE * (1 + 1 / degrees);
  if (isGrowing) {
    const climb = extendClimb(peaks, trend);
    const since = Math.max(first, ...terms.filter(isTurn).map((turn) => turn.since ?? first));
    const scenarios = allowPlateau(peaks, climb?.scenarios ?? extendTrend(peaks, trend));
    return { since, perDay: slope.value, significance, degrees, ...climb, scenarios };
  }

  // A slope that wasn't proved isn't ruled out either.
  const sloped = fitTrend(peaks, { ...trend, terms: [...terms, SLOPE] }) ?? trend;
  const { value, deviation } = sloped.slope(today + 1);
  const room = Math.max(limit - Math.max(...peaks.slice(-7).map((peak) => peak.value)), limit / 10);
  return (value + deviation) * QUIET_DAYS < room && !isRising(peaks) ? 'notGrowing' : 'unclear';
}

/** Checks without a model whether the last days clearly rise to a new high. */
function isRising(peaks: readonly DailyPeak[]): boolean {
  const clear = Math.max(measureClearChange(peaks), 0.005 * (peaks.at(-1)?.value ?? 0));
  const values = peaks.map(({ value }) => value);
  return [1, 3, 7].some((days) => {
    const rise = (values.at(-1) ?? 0) - Math.max(...values.slice(-days - 14, -days));
    // One step is not a rise, unless it is too recent to tell.
    return rise > clear && median(listChanges(values.slice(-days - 1))) * days > rise / 2;
  });
}
