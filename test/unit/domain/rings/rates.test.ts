import { expect, it } from 'vitest';
import { sharePercent } from '../../../../src/domain/rings/placement/loadLevel';
import { classifyUtilization } from '../../../../src/domain/rings/rates';

/** The page and `zkw` add up the same shares in different orders, so their last bits can differ. */
const withRoundingErrors = (value: number): number[] =>
  [-3, 0, 3].map((steps) => value * (1 + steps * Number.EPSILON));

const UTILIZATIONS = Array.from({ length: 4_000 }, (_, i) => (i + 1) / 2_000);

it('shows a utilization the same way, whatever its rounding error', () => {
  const isUnstable = (rho: number) => new Set(withRoundingErrors(rho).map(sharePercent)).size > 1;
  expect(UTILIZATIONS.filter(isUnstable)).toEqual([]);
});

it('judges a utilization by the percentage that it shows', () => {
  const disagreements = UTILIZATIONS.flatMap(withRoundingErrors).filter((rho) => {
    const shown = parseFloat(sharePercent(rho));
    const expected = shown >= 100 ? 'overloaded' : shown > 70 ? 'tight' : 'enough';
    return classifyUtilization(rho) !== expected;
  });
  expect(disagreements).toEqual([]);
});
