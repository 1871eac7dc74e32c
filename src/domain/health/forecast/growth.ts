import { median } from '../../common/arithmetic';
import { type DailyPeak, listChanges, measureClearChange } from './dailyPeaks';
import { findFalls } from './recurrence';
import { allowPlateau, extendClimb, extendTrend, type Scenario } from './scenarios';
import { LEVEL, SLOPE, type Term } from './terms';
import { findShape, fitTrend, refitTrend, type Trend } from './trend';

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

const isTurn = ({ kind }: Term): boolean => kind === 'bend' || kind === 'curve';

/** Turns three or more similar steps that still go on, such as monthly tenants, into a slope. */
function smoothSteps(peaks: readonly DailyPeak[], trend: Trend): Trend | undefined {
  const steps = trend.terms.flatMap(({ kind, since = 0 }, i) =>
    kind === 'step' ? { since, size: trend.coefficients[i] ?? 0 } : [],
  );
  const [, second] = steps.toSorted((a, b) => Math.abs(b.size) - Math.abs(a.size));
  const days = steps.filter(({ size }) => size / (second?.size ?? NaN) > 0.3).map((s) => s.since);
  const gap = median(listChanges(days.sort((a, b) => a - b)));
  if (days.length < 3 || -Math.max(...days) > 1.5 * gap) return trend;
  return refitTrend(
    peaks,
    { ...trend, correlation: 0 },
    ({ kind }) => kind === 'step' || kind === 'cycle',
  );
}

/** Undoes a turn of the last ten days, unless it stands out from the swings before it. */
function dropWeakTurn(peaks: readonly DailyPeak[], trend: Trend): Trend | undefined {
  const isRecent = (term: Term): boolean => isTurn(term) && (term.since ?? -Infinity) > -10;
  const turns = trend.terms.filter(isTurn).map(({ since = -Infinity }) => since);
  const start = Math.min(...turns.filter((day) => day > -10));
  const count = peaks.filter(({ day }) => day > start).length;
  if (count === 0) return trend;

  const from = Math.max(-45, ...turns.filter((day) => day < start));
  const values = peaks.filter(({ day }) => day >= from).map(({ value }) => value);
  const swings = values.slice(count).map((value, i) => value - (values[i] ?? 0));
  const usual = median(swings.slice(0, -count));
  const sizes = swings.map((swing) => Math.abs(swing - usual));
  const isWeak = (sizes.at(-1) ?? 0) < 4 * median(sizes.slice(0, -count));
  return isWeak ? refitTrend(peaks, trend, isRecent) : trend;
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
