import * as l10n from '@vscode/l10n';
import { mixedThroughput } from '../capacity/ensemble/throughput';
import type { Evaluation } from '../capacity/plan/evaluate';
import { sum, sumOf } from '../math/arithmetic';
import type { EnsembleSample } from '../metrics/ensembleSample';
import type { EnsembleWindow } from '../metrics/ensembleWindow';
import { short } from '../numbers';
import { type Observation, silentServers, whole } from './observation';
import { silenceText } from './silence';

/** Operations per second, reads with pings and writes, at one time (milliseconds). */
export interface LoadPoint {
  readonly at: number;
  readonly perSecond: number;
}

/** What is left; or why nobody knows. */
export type Headroom = KnownHeadroom | { readonly kind: 'unknown'; readonly why: string };

export interface KnownHeadroom {
  readonly kind: 'known';
  /** Operations per second now, and what the planned ensemble can do of this mix. */
  readonly load: number;
  readonly capacity: number;
  /** 1 − ρ. */
  readonly left: number;
  /** Hours until the capacity is reached if that goes on, by a line and by a power. */
  readonly linearHours?: number;
  readonly exponentialHours?: number;
  readonly why: string;
}

/** Shorter than this, growth is noise. */
const LEAST_MINUTES = 10;
const LEAST_POINTS = 20;

/** The load at the end of a window; undefined where a server keeps its part to itself. */
export function loadPoint(
  sample: EnsembleSample,
  window: EnsembleWindow | undefined,
): LoadPoint | undefined {
  if (window?.writes === undefined || window.reads === undefined) return undefined;
  if (silentServers(sample, window) > 0) return undefined;
  const pings = sumOf([...window.servers.values()], (one) => one.pings);
  return { at: sample.at, perSecond: window.writes + window.reads + pings };
}

/** What is left of the throughput of the ensemble that is there, and for how long. */
export function headroom(
  { shape }: Evaluation,
  seen: Observation,
  history: readonly LoadPoint[],
): Headroom {
  const told = whole(seen, seen.reads);
  if (told === undefined) return { kind: 'unknown', why: silenceText(seen, l10n.t('its reads')) };
  const reads = told + seen.pings;
  const load = reads + seen.writes;
  const there = {
    voters: Math.max(1, seen.voters),
    observers: seen.observers,
    leaderServes: shape.shape.leaderServes,
  };
  const capacity = mixedThroughput(shape.costs, there, load > 0 ? reads / load : 1);
  const trend = trendOf(history);
  const left = 1 - load / capacity;
  const known = { kind: 'known', load, capacity, left } as const;
  if (typeof trend === 'string') return { ...known, why: trend };
  if (trend <= 0) return { ...known, why: l10n.t('the load is not growing') };
  const why = l10n.t('the load grows by {0}/s each hour', short(trend * 3600));
  if (left <= 0) return { ...known, linearHours: 0, exponentialHours: 0, why };
  const linearHours = (capacity - load) / trend / 3600;
  if (load === 0) return { ...known, linearHours, why };
  const exponentialHours = Math.log(capacity / load) / Math.log1p(trend / load) / 3600;
  return { ...known, linearHours, exponentialHours, why };
}

/** Slope per second by least squares; or why there is none that means anything. */
function trendOf(history: readonly LoadPoint[]): number | string {
  const [first, last] = [history[0], history.at(-1)];
  const minutes = first && last ? (last.at - first.at) / 60_000 : 0;
  if (minutes < LEAST_MINUTES || history.length < LEAST_POINTS) {
    return l10n.t('growth will be known after {0} minutes of samples', LEAST_MINUTES);
  }
  const n = history.length;
  const mean = (values: readonly number[]): number => sum(values) / n;
  const times = history.map(({ at }) => (at - (first?.at ?? 0)) / 1000);
  const rates = history.map(({ perSecond }) => perSecond);
  const [time, rate] = [mean(times), mean(rates)];
  const spread = sumOf(times, (t) => (t - time) ** 2);
  const slope = sumOf(times, (t, i) => (t - time) * ((rates[i] ?? 0) - rate)) / spread;
  const noise = sumOf(times, (t, i) => ((rates[i] ?? 0) - rate - slope * (t - time)) ** 2);
  const error = Math.sqrt(noise / (n - 2) / spread);
  return Math.abs(slope) > 2 * error
    ? slope
    : l10n.t('growth is unknown: the load varies more than it grows');
}
