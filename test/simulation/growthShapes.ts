import { DAY_MS } from '../../src/domain/common/time';
import { seededRandom } from './random';

/** A metric by day. Day 0 is now, where the metric is about 1. Its limit is `SHAPE_LIMIT`. */
type Curve = (day: number) => number;
type Between = (low: number, high: number) => number;

export const SHAPE_LIMIT = 1.6;
const ROOM = SHAPE_LIMIT - 1;

const leak = (since: number, days: number) => (day: number) =>
  1 + (Math.max(day, -since) * ROOM) / days;
/** Rises from 0 to 1 in each period, and is `phase` of the way there now. */
const tooth = (day: number, period: number, phase: number): number =>
  (((day / period + phase) % 1) + 1) % 1;
/** Draws irregular events. Returns the days of the last one and the next one, for any day. */
function schedule(gap: () => number): (day: number) => [last: number, next: number] {
  const days = [-100];
  for (let day = -100; day < 400;) days.push((day += gap()));
  return (day) => [days.findLast((at) => at <= day) ?? 0, days.find((at) => at > day) ?? 0];
}

/** Families of histories. Each draws its parameters from the given ranges. */
export const GROWTH_SHAPES: Readonly<Record<string, (between: Between) => Curve>> = {
  linear: (between) => leak(Infinity, between(60, 200)),
  compound: (between) => {
    const days = between(15, 90);
    return (day) => SHAPE_LIMIT ** (day / days);
  },
  accelerating: (between) => {
    const constant = between(6, 25);
    const share = between(0.3, 0.6);
    return (day) => 1 + share * (Math.exp(day / constant) - 1);
  },
  flat: () => () => 1,
  step: (between) => {
    const when = between(-70, -3);
    const size = between(0.1, 0.5);
    return (day) => (day > when ? 1 : 1 - size);
  },
  'linear-and-step': (between) => {
    const line = leak(Infinity, between(90, 150));
    const when = between(-60, -5);
    const size = between(-0.3, 0.25);
    return (day) => line(day) - (day > when ? 0 : size);
  },
  'weekly-cleanup': (between) => {
    const phase = between(0, 1);
    return (day) => 0.8 + 0.4 * tooth(day, 7, phase);
  },
  'regular-cleanup': (between) => {
    const period = between(4, 31);
    const phase = between(0, 1);
    return (day) => 0.6 + 0.6 * tooth(day, period, phase);
  },
  'leak-and-restarts': (between) => {
    const period = between(5, 12);
    const phase = between(0, 1);
    return (day) => 0.7 + (day > -30 ? 0.04 * period * tooth(day, period, phase) : 0);
  },
  'linear-and-spikes': (between) => {
    const spikes = Array.from({ length: 12 }, () => [between(-90, -1), between(0.1, 0.4)]);
    const spikeOn = (day: number) => spikes.find(([at = 0]) => day > at && day < at + 0.1)?.[1];
    return (day) => 1 + 0.006 * day + (spikeOn(day) ?? 0);
  },
  'cleanup-falls-behind': (between) => {
    const line = leak(Infinity, between(80, 150));
    const period = between(5, 20);
    const phase = between(0, 1);
    return (day) => line(day) + 0.3 * (tooth(day, period, phase) - 0.5);
  },
  'leak-since-yesterday': (between) => leak(between(1.5, 2.5), between(3, 5)),
  'leak-for-days': (between) => leak(between(3, 6), between(5, 10)),
  'leak-for-weeks': (between) => {
    const since = between(10, 30);
    return leak(since, since * between(0.8, 2));
  },
  'cleanup-died': (between) => {
    const since = between(14, 25);
    const days = between(18, 25);
    return (day) => 1 + ((day > -since ? day : 7 * tooth(day + since, 7, 0) - since) * ROOM) / days;
  },
  'leak-fixed': (between) => {
    const since = between(8, 40);
    return (day) => 1 + Math.min(0, day + since) * 0.012;
  },
  'leak-cleaned-up': (between) => {
    const since = between(6, 30);
    return (day) => (day > -since ? 1 : 1.45 + (day + since) * 0.012);
  },
  'regular-steps': (between) => {
    const period = between(7, 29);
    const phase = between(0, 1);
    return (day) => 1 + (Math.floor(day / period + phase) * ROOM) / (Math.round(90 / period) - 0.3);
  },
  'nightly-batch': (between) => {
    const phase = between(0, 1);
    const days = between(15, 40);
    return (day) => 1 + (tooth(day, 1, phase) < 1 / 24 ? ROOM * (1 + (day - days) / 130) : 0);
  },
  'weekly-batch': (between) => {
    const phase = between(0, 1);
    const days = between(30, 60);
    return (day) => 1 + (tooth(day, 7, phase) < 1 / 56 ? ROOM * (1 + (day - days) / 160) : 0);
  },
  'load-tests': (between) => {
    const starts = [between(-80, -50), between(-45, -20), between(-15, -3)];
    return (day) => (starts.some((start) => day > start && day < start + 0.5) ? 1.4 : 1);
  },
  seasons: (between) => {
    const period = between(14, 35);
    const phase = between(0, 7);
    return (day) => 1 + 0.15 * Math.sin((2 * Math.PI * day) / period + phase);
  },
  'leveling-off': (between) => {
    const middle = between(-60, -35);
    const width = between(3, 8);
    return (day) => 0.4 + 0.6 / (1 + Math.exp((middle - day) / width));
  },
  quadratic: (between) => {
    const share = between(0.6, 0.8);
    return (day) => 1 + share * ((1 + day / 90) ** 2 - 1);
  },
  'workday-leak': (between) => {
    const start = between(0, 7);
    const perDay = between(0.008, 0.012);
    const workdays = (day: number) => 5 * Math.floor(day / 7) + Math.min(5, 7 * tooth(day, 7, 0));
    return (day) => 1 + perDay * (workdays(day + start) - workdays(start));
  },
  'leak-and-deploys': (between) => {
    const around = schedule(() => between(4, 14));
    return (day) => 1 + 0.008 * day + 0.013 * (day - around(day)[0]);
  },
  'slower-after-migration': (between) => {
    const end = between(-35, -25);
    return (day) => 1 + 0.006 * Math.max(day, end) + Math.max(-0.6, 0.025 * Math.min(day - end, 0));
  },
  'ttl-plateau': (between) => {
    const constant = between(12, 22);
    return (day) => 1 - 0.8 * Math.exp(-(day + 90) / constant);
  },
  backlogs: (between) => {
    const backlogs = [-75, -52, -31, -15, -5].map((at) => [at + between(-1, 1), between(1, 3)]);
    return (day) => {
      const [start = day] =
        backlogs.find(([at = 0, days = 0]) => day > at && day < at + days) ?? [];
      return 1 + 0.15 * (day - start);
    };
  },
  'purge-at-threshold': (between) => {
    const around = schedule(() => between(8, 20));
    return (day) => {
      const [last, next] = around(day);
      return 0.6 + (0.6 * (day - last)) / (next - last);
    };
  },
};

/**
 * Generates 90 days of a shape, with office hours, a slow drift, restarts and a gap of three days.
 * `trueDays` is the time until the limit is reached, or undefined if it never is.
 */
export function generateShape(name: string, seed: number, now: number, perDay = 24) {
  const random = seededRandom(seed);
  const between: Between = (low, high) => low + (high - low) * random();
  const shape = GROWTH_SHAPES[name]?.(between) ?? (() => NaN);
  const gap = between(-80, -30);
  const weekday = between(0, 1);
  const hour = between(0, 1);
  const curve: Curve = (day) =>
    shape(day) +
    (tooth(Math.floor(day + hour), 7, weekday) < 5 / 7 ? 0.04 : 0.01) *
      Math.max(0, Math.sin(2 * Math.PI * (day + hour)));
  let drift = 0;
  const history = Array.from({ length: 90 * perDay + 1 }, (_, i) => {
    const day = i / perDay - 90;
    drift = 0.5 ** (1 / perDay) * drift + between(-0.015, 0.015) / Math.sqrt(perDay);
    const isMissing = (day > gap && day < gap + 3) || random() < 0.001;
    return isMissing ? [] : { at: Math.round(now + day * DAY_MS), value: curve(day) + drift };
  }).flat();
  let hours = 0;
  while (hours < 24 * 365 && curve(hours / 24) < SHAPE_LIMIT) hours++;
  return { history, trueDays: hours < 24 * 365 ? hours / 24 : undefined };
}

/** Checks that a forecast is within 30% or two days of the truth, or that neither has a date. */
export const isCloseEnough = (days: number | undefined, trueDays: number | undefined): boolean =>
  days === undefined || trueDays === undefined
    ? days === trueDays
    : Math.abs(days - trueDays) <= Math.max(2, 0.3 * trueDays);
