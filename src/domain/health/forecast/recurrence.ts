import { mean, median, sumOf } from '../../common/arithmetic';
import { type DailyPeak, listChanges, measureClearChange } from './dailyPeaks';

/** Repeated sharp falls, as after a cleanup, a restart or a batch job. */
export interface Falls {
  readonly lastDay: number;
  /** The mean number of days between two falls. */
  readonly interval: number;
  readonly isRegular: boolean;
  readonly isOverdue: boolean;
  /** The peak before each fall. */
  readonly cyclePeaks: readonly DailyPeak[];
  readonly depth: number;
  /** Whether the values climb gradually between the falls, and the falls undo most of that. */
  readonly isSawtooth: boolean;
}

/** Events are alike if the smaller one has at least this share of the larger one's size. */
export const SIMILAR_SIZE = 0.3;

/** Finds falls that have happened at least twice. */
export function findFalls(peaks: readonly DailyPeak[]): Falls | undefined {
  const values = peaks.map(({ value }) => value);
  const clear = Math.max(measureClearChange(peaks), 0.005 * median(values));
  // A fall can span two days.
  const all = peaks.flatMap((peak, i) => {
    const before = values[i - 1] ?? peak.value;
    const next = values[i + 1] ?? Infinity;
    const depth = peak.value - Math.min(next, values[i + 2] ?? Infinity);
    const isSpike = peak.value - median(values.slice(Math.max(i - 5, 0), i)) > 0.7 * depth;
    const isPeak = peak.value - next > depth / 4 && before - peak.value <= depth / 4;
    return isPeak && depth > 0.6 * clear ? [{ peak, depth, isSpike }] : [];
  });
  const secondDeepest = all.map(({ depth }) => depth).sort((a, b) => b - a)[1] ?? Infinity;
  if (secondDeepest <= clear) return undefined;

  // A fall near the noise counts only if it is about as deep as the clear ones.
  const alike = all.filter(
    ({ depth }) => depth >= (depth > clear ? 1 : 2) * SIMILAR_SIZE * secondDeepest,
  );
  const cleanups = alike.filter(({ isSpike }) => !isSpike);
  const today = peaks.at(-1)?.day ?? 0;
  const [first = 0, second = 0] = cleanups.map(({ peak }) => peak.day);
  const teeth = peaks.filter(({ day }) => day > first - (second - first));
  const climb = median(listChanges(teeth.map(({ value }) => value))) * teeth.length;
  const undone = sumOf(cleanups, ({ depth }) => depth);
  const isSawtooth = cleanups.length > 1 && climb > undone / 2 && undone > climb / 4;
  const falls = isSawtooth ? cleanups : alike;
  if (falls.length < 2) return undefined;

  const cyclePeaks = falls.map(({ peak }) => peak);
  const gaps = listChanges(cyclePeaks.map(({ day }) => day));
  const interval = mean(gaps);
  const usual = median(gaps);
  const lastDay = cyclePeaks.at(-1)?.day ?? 0;
  const onTime = gaps.filter((gap) => Math.abs(gap - usual) <= 1 + 0.1 * usual);
  // A gap in the history may hide some falls.
  const isRegular = gaps.length > 1 && onTime.length >= 0.75 * gaps.length;
  const longest = isRegular ? 1.25 * usual + 2 : Math.min(1.5 * Math.max(...gaps), 3 * usual);
  const isOverdue = today - lastDay > longest;
  const depth = median(falls.map((fall) => fall.depth));
  return { lastDay, interval, isRegular, isOverdue, cyclePeaks, depth, isSawtooth };
}
