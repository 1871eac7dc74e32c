// These limits matter because ring files, plans and pool files are evaluated as soon as they are
// opened.

import { describe, expect, it } from 'vitest';
import { readPlan } from '../../../../../src/domain/capacity/plan/document';
import { isProblems } from '../../../../../src/domain/common/problem';
import { createPlacement } from '../../../../../src/domain/rings/placement/createPlacement';
import { computeMovement } from '../../../../../src/domain/rings/placement/movement';
import type { Placement } from '../../../../../src/domain/rings/placement/placement';

function place(preset: string, count: number): Placement {
  const servers = Array.from({ length: count }, (_, i) => ({ address: `h${i}:80` }));
  const placement = createPlacement(preset, servers);
  if (isProblems(placement)) throw new Error(placement[0]?.message);
  return placement;
}

describe('placement work limits', () => {
  it('rejects a ring with both long server names and many points', () => {
    const servers = [{ address: `${'h'.repeat(1_000)}:80` }];
    expect(createPlacement('envoy-ring-hash', servers, { minimum_ring_size: 1e6 })).toMatchObject([
      { code: 'points.tooLong' },
    ]);
  });

  it.each([
    ['haproxy-map', 2_000, 2_001, 2_000 / 2_001],
    ['jump', 1_000, 2_000, 1 / 2],
  ])(
    'falls back to estimating movement for %s from %d to %d servers',
    (preset, from, to, expected) => {
      const { moved, error } = computeMovement(place(preset, from), place(preset, to));
      expect(error).toBeGreaterThan(0);
      expect(moved).toBeCloseTo(expected, 2);
    },
  );
});

it('rejects a plan with too many instance types', () => {
  const instanceTypes = Array(1_000).fill({ name: 'small', requestsPerCore: 60 });
  expect(readPlan({ version: 2, pool: { instanceTypes } })).toMatchObject([
    { where: 'pool.instanceTypes' },
  ]);
});
