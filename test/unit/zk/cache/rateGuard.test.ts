import { beforeEach, describe, expect, it } from 'vitest';
import { RateGuard } from '../../../../src/zk/cache/rateGuard';

describe('RateGuard', () => {
  let now: number;
  let guard: RateGuard;

  beforeEach(() => {
    now = 1_000_000;
    guard = new RateGuard(() => now, 2);
  });

  const hit = (count: number): boolean[] => Array.from({ length: count }, () => guard.hit('/a'));
  const pass = (seconds: number): string[] => {
    now += seconds * 1_000;
    return guard.recover();
  };
  /** Floods the root after a quiet time, and returns how many seconds its pause lasts. */
  const pauseAfter = (quietSeconds: number): number => {
    pass(quietSeconds);
    hit(3);
    let seconds = 1;
    while (seconds < 1_000 && !pass(1).includes('/a')) seconds++;
    return seconds;
  };

  it('allows the limit in each second, and pauses only the root that exceeds it', () => {
    expect(hit(2)).toEqual([false, false]);
    pass(1);
    guard.hit('/b');
    expect(hit(4)).toEqual([false, false, true, false]);
    expect(guard.paused()).toEqual(['/a']);
  });

  it('doubles the pause up to 80 s, and starts over after more than 30 quiet seconds', () => {
    expect([0, 1, 30, 1, 1, 31].map(pauseAfter)).toEqual([10, 20, 40, 80, 80, 10]);
  });
});
