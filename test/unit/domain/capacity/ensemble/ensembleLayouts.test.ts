import { describe, expect, test } from 'vitest';
import {
  enumerateLayouts,
  evaluateLayout,
  evenLayout,
  planLayout,
  reviewLayout,
} from '../../../../../src/domain/capacity/ensemble/layouts';
import { isProblems } from '../../../../../src/domain/common/problem';
import { MAX_VOTERS } from '../../../../../src/domain/common/quorum';

const RATES = { serverDown: 0.001, zoneDown: 0.0005, commonCause: 0 };
const codes = (layout: number[]): string[] => reviewLayout(layout, RATES).map(({ code }) => code);

describe('layouts', () => {
  test('lists every way to split the voters, without duplicates', () => {
    const counts = [1, 2, 3, 4, 5, 6, 7, 8, 9].map((voters) => {
      const layouts = enumerateLayouts(voters, 3, RATES).map(({ layout }) => layout.join());
      return new Set(layouts).size === layouts.length && layouts.length;
    });
    // Partitions of 1–9 into at most 3 parts.
    expect(counts).toEqual([1, 2, 3, 4, 5, 7, 8, 10, 12]);
  });

  test('an even spread across three zones is the best layout for every odd size', () => {
    for (const size of [3, 5, 7, 9]) {
      const [best] = enumerateLayouts(size, 3, RATES);
      expect(best?.layout).toEqual(evenLayout(size, 3));
    }
  });

  test('surviving the loss of any zone requires at least three zones', () => {
    const survives = (zones: number): boolean =>
      enumerateLayouts(MAX_VOTERS, zones, RATES).some((layout) => layout.survivesAnyZone);
    expect([1, 2, 3].map(survives)).toEqual([false, false, true]);
  });

  test('a poorly spread layout is less available, even with more voters', () => {
    const minutes = (layout: number[]): number => evaluateLayout(layout, RATES).minutesAYear;
    expect(minutes([3, 3, 1])).toBeGreaterThan(minutes([2, 2, 1]));
    expect(minutes([3, 1, 1])).toBeGreaterThan(100 * minutes([2, 2, 1]));
  });
});

describe('layout advice', () => {
  test.each([
    [[1], ['noFaultTolerance']],
    [[1, 1, 1], []],
    [
      [3, 2],
      ['twoZones', 'tooManyVoters'],
    ],
    [
      [3, 1, 1],
      ['zoneHoldsMajority', 'tooManyVoters'],
    ],
    [[2, 2, 1], []],
    [[3, 2, 2], []],
  ])('layout %j gets the notes %j', (layout, expected) => {
    expect(codes(layout)).toEqual(expected);
  });
});

describe('planLayout', () => {
  const goal = { zones: 3, survivesAnyZone: true, minutesAYear: 5 };

  test('chooses the fewest voters that meet the goal', () => {
    expect(planLayout(goal, RATES)).toMatchObject({ layout: [1, 1, 1] });
    expect(planLayout({ ...goal, minutesAYear: 2 }, RATES)).toMatchObject({ layout: [2, 2, 1] });
    expect(planLayout({ ...goal, voters: 7 }, RATES)).toMatchObject({ layout: [3, 2, 2] });
  });

  test.each([
    [{ zones: 2 }, 'tooFewZones', /third zone/],
    [{ voters: 4 }, 'evenVoters', /Use 3 or 5/],
    [{ voters: 2 }, 'noFaultTolerance', /Use 3/],
    [{ voters: 1 }, 'noFaultTolerance', /Use 3/],
    [{ minutesAYear: 0.01 }, 'availabilityOutOfReach', /for 0\.394 min\/year/],
  ])('explains why %j is infeasible and suggests an alternative', (change, code, message) => {
    const problems = planLayout({ ...goal, ...change }, RATES);
    if (!isProblems(problems)) throw new Error('a layout was found');
    expect(problems.map((problem) => problem.code)).toEqual([code]);
    expect(problems[0]?.message).toMatch(message);
  });
});
