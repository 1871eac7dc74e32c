import { median } from '../../common/arithmetic';
import { type DailyPeak, listChanges } from './dailyPeaks';
import { isTurn, type Term } from './terms';
import { refitTrend, type Trend } from './trend';

/** Turns three or more similar steps that still go on, such as monthly tenants, into a slope. */
export function smoothSteps(peaks: readonly DailyPeak[], trend: Trend): Trend | undefined {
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
export function dropWeakTurn(peaks: readonly DailyPeak[], trend: Trend): Trend | undefined {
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
