import type { DailyPeak } from './dailyPeaks';

/** A column of the regression of daily peaks on time. */
export interface Term {
  readonly kind: 'level' | 'slope' | 'bend' | 'curve' | 'step' | 'outlier' | 'weekday' | 'cycle';
  /** How much it must improve twice the log-likelihood. More for kinds with many candidates. */
  readonly penalty: number;
  /** The day of the change point, if it has one. */
  readonly since?: number;
  readonly at: (day: number) => number;
}

export const LEVEL: Term = { kind: 'level', penalty: 0, at: () => 1 };
export const SLOPE: Term = { kind: 'slope', penalty: 4, at: (day) => day };

/** Whether a term changes the slope, at once or gradually. */
export const isTurn = ({ kind }: Term): boolean => kind === 'bend' || kind === 'curve';

/** The days in which a curve grows, or levels off, by a factor of e. */
const TIME_CONSTANTS = [4, 5, 6.5, 8, 10, 13, 16, 20, 26, 33, 45, 65, 90, 125, 180];
/** Every run of one to three consecutive weekdays: weekends differ by country and time zone. */
const WEEKDAY_RUNS = [0, 1, 2, 3, 4, 5, 6].flatMap((first) =>
  [1, 2, 3].map((length) => Array.from({ length }, (_, i) => (first + i) % 7)),
);

/** Lists the terms that may explain the peaks. */
export function listTerms(peaks: readonly DailyPeak[]): Term[] {
  const days = peaks.map(({ day }) => day);
  const first = days[0] ?? 0;
  const terms = [LEVEL, SLOPE];
  const add = (kind: Term['kind'], penalty: number, at: Term['at'], since?: number): void => {
    terms.push({ kind, penalty, at, ...(since === undefined ? {} : { since }) });
  };

  // One peak doesn't make a step.
  for (const since of days.slice(1, -1)) add('step', 12, (day) => Number(day >= since), since);
  for (const since of days) add('outlier', 12, (day) => Number(day === since), since);
  // An episode that has ended, such as a load test.
  for (const [i, since] of days.entries()) {
    for (const end of days.slice(i + 2, i + 4)) {
      add('outlier', 14, (day) => Number(day >= since && day < end), since);
    }
  }

  // A new slope needs two peaks. The exact time matters most for a recent one.
  for (let since = (days.at(-2) ?? 0) - 0.5; since > first + 2; since -= since > -8 ? 0.25 : 1) {
    const knot = since;
    add('bend', 13, (day) => Math.max(day - knot, 0), knot);
    add('bend', 13, (day) => Math.min(day - knot, 0), knot);
  }

  if (peaks.length < 14) return terms;
  for (const constant of TIME_CONSTANTS) {
    if (constant > 5) add('curve', peaks.length < 30 ? 18 : 11, (day) => Math.exp(day / constant));
    // Slower curves that level off look like bends.
    if (constant <= 45) add('curve', 13, (day) => -Math.exp((first - day) / constant));
  }

  for (let period = 10; period < -first / 2; period *= 1 + period / 700) {
    const frequency = (2 * Math.PI) / period;
    for (const phase of [0, 1, 2, 3]) {
      add('cycle', 18, (day) => Math.sin(frequency * day + (phase * Math.PI) / 4));
    }
  }

  for (const run of WEEKDAY_RUNS) {
    const isIn = (day: number): number => Number(run.includes(((Math.ceil(day) % 7) + 7) % 7));
    add('weekday', 7, isIn);
    add('weekday', 12, (day) => isIn(day) * (day - first));
  }

  return terms;
}
