import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { countSurvivors, withAllUp } from '../../../../../src/domain/capacity/pool/shares';
import {
  MAX_POOL_SERVERS,
  modelBusiest,
  type PoolLoad,
  sizePool,
} from '../../../../../src/domain/capacity/pool/sizing';
import { EVEN } from '../../../../../src/domain/capacity/pool/spread';
import { isProblems } from '../../../../../src/domain/common/problem';
import { effort } from '../../../../tools/vitest/long';
import { ONE_COPY, ringSpread } from './poolSupport';

const share = (min: number, max: number) => fc.double({ min, max, noNaN: true });

const spreads = fc.oneof(fc.integer({ min: 1, max: 1000 }).map(ringSpread), fc.constant(EVEN));

const loads: fc.Arbitrary<PoolLoad> = fc.record({
  lambda: share(10, 200_000),
  requestBytes: share(1, 100_000),
  server: fc.record({
    networkBytesPerSecond: fc.constantFrom(125e6, 1250e6),
    requestsPerCore: share(100, 5000),
    cores: fc.integer({ min: 1, max: 16 }),
    serviceVariation: share(0, 4),
  }),
  spread: spreads,
  hottestKeyCopies: fc.integer({ min: 1, max: 8 }),
  hotShare: fc.oneof(fc.constant(0), share(0, 0.02)),
  utilizationGoal: share(0.2, 0.9),
  percentile: share(0.5, 0.999),
  response: share(0.001, 1),
  spareServers: fc.integer({ min: 0, max: 5 }),
  zones: fc.constant(1),
  survivesZoneLoss: fc.constant(false),
  replication: fc.constant(ONE_COPY),
  listOthers: fc.constant(() => []),
});

function serversOf(load: PoolLoad): number {
  const size = sizePool(load);
  return isProblems(size) ? Infinity : size.servers;
}

/** Shrinking this many fractions toward a step in the server count can take hours. */
const runs = { numRuns: effort(60, 300), endOnFailure: true };

/**
 * Adds requests for the hottest key. Taking them from the other keys could lighten the busiest
 * server, since a split key can spread more evenly than a ring with few points.
 */
function heatKey(load: PoolLoad): PoolLoad {
  const hotShare = load.hotShare + 0.002;
  return { ...load, hotShare, lambda: (load.lambda * (1 - load.hotShare)) / (1 - hotShare) };
}

/** Transformations that make a load more demanding, through more traffic or stricter goals. */
const harder: readonly [string, (load: PoolLoad) => PoolLoad][] = [
  ['larger requests', (load) => ({ ...load, requestBytes: 2 * load.requestBytes })],
  ['more requests', (load) => ({ ...load, lambda: 1.3 * load.lambda })],
  [
    'slower servers',
    (load) => ({
      ...load,
      server: { ...load.server, requestsPerCore: load.server.requestsPerCore / 1.3 },
    }),
  ],
  ['a stricter response goal', (load) => ({ ...load, response: load.response / 1.3 })],
  [
    'less utilization allowed',
    (load) => ({ ...load, utilizationGoal: load.utilizationGoal / 1.3 }),
  ],
  ['a hotter key', heatKey],
];

describe('pool sizing properties', () => {
  test('chooses the smallest pool that meets the goals after the planned failures', () => {
    let sized = 0;
    fc.assert(
      fc.property(loads, (load) => {
        const size = sizePool(load);
        if (isProblems(size)) return;
        sized++;
        const { servers, survivors } = size;
        const keeps = (left: number): boolean => {
          const state = modelBusiest(withAllUp(load), left);
          if (state.utilization > load.utilizationGoal) return false;

          const linkShare = (state.hottest * load.requestBytes) / load.server.networkBytesPerSecond;
          if (linkShare > load.utilizationGoal) return false;
          return state.quantile(load.percentile) <= load.response;
        };

        expect(survivors).toBe(countSurvivors(servers, load));
        expect(keeps(survivors)).toBe(true);
        if (survivors > 1) expect(keeps(survivors - 1)).toBe(false);
      }),
      runs,
    );
    expect(sized).toBeGreaterThan(runs.numRuns / 3);
  });

  test.each(harder)('the pool never shrinks with %s', (_, change) => {
    fc.assert(
      fc.property(loads, (load) => {
        expect(serversOf(change(load))).toBeGreaterThanOrEqual(serversOf(load));
      }),
      runs,
    );
  });

  test('tolerating one more failure adds exactly one server', () => {
    fc.assert(
      fc.property(loads, (load) => {
        const more = serversOf({ ...load, spareServers: load.spareServers + 1 });
        const servers = serversOf(load);
        expect(more).toBe(servers < MAX_POOL_SERVERS ? servers + 1 : Infinity);
      }),
      runs,
    );
  });

  test('enough servers survive a zone loss, and more zones never need more servers', () => {
    fc.assert(
      fc.property(loads, fc.integer({ min: 2, max: 9 }), (load, zones) => {
        const survivesZoneLoss = true;
        const size = sizePool({ ...load, zones, survivesZoneLoss });
        if (isProblems(size)) return;

        const { servers } = size;
        expect(servers - Math.ceil(servers / zones)).toBeGreaterThanOrEqual(size.binding.servers);
        expect(serversOf({ ...load, zones: zones + 1, survivesZoneLoss })).toBeLessThanOrEqual(
          servers,
        );
      }),
      runs,
    );
  });

  test('more virtual nodes never require more servers', () => {
    fc.assert(
      fc.property(loads, fc.integer({ min: 1, max: 500 }), (load, points) => {
        const few = serversOf({ ...load, spread: ringSpread(points) });
        expect(serversOf({ ...load, spread: ringSpread(2 * points) })).toBeLessThanOrEqual(few);
      }),
      runs,
    );
  });
});
