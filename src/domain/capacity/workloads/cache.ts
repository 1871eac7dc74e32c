import * as l10n from '@vscode/l10n';
import { bytes, percent, short } from '../../common/numbers';
import { checkGoal } from '../goal';
import type { InputOf } from '../inputs/inputFields';
import { NO_LOAD } from '../load/zooKeeperLoad';
import type { Constraint } from '../pool/sizing';
import { zipfPopularity, zipfShare } from '../queueing/zipf';
import { about } from '../result';
import { type Demand, storageConstraint } from './demand';

const CHE = { model: 'che', accuracy: about(2) } as const;

/** Models the demand of a distributed cache in front of a slower backing store. */
export function cacheDemand(
  input: InputOf<'cache'>,
  loadFactor: number,
  itemsHeld?: number,
): Demand {
  const { items, zipfExponent, hitRatioGoal, peakFactor } = input;
  const gets = input.getsPerSecond * peakFactor * loadFactor;
  const lambda = gets + input.setsPerSecond * peakFactor * loadFactor;
  const misses = gets * (1 - hitRatioGoal);
  const held = itemsHeld ?? itemsForHitRatio(items, zipfExponent, hitRatioGoal);
  const memory = held * (input.itemBytes + input.itemOverheadBytes);
  const limit = input.backingStorePerSecond;
  /**
   * Misses per second after one server is lost and all reads for its keys go to the backing store.
   */
  const afterLoss = (servers: number, imbalance: number): number =>
    misses + gets * hitRatioGoal * Math.min(1, imbalance / servers);
  return {
    lambda: () => lambda,
    because: l10n.t(
      '({0} reads + {1} writes)/s × a peak factor of {2}',
      short(input.getsPerSecond),
      short(input.setsPerSecond),
      short(peakFactor * loadFactor),
    ),
    hotShare: zipfShare(1, items, zipfExponent),
    itemsHeld: held,
    constraints: (type, { imbalanceAt }) => [
      storageConstraint('memory', memory, type.memoryBytes * input.memoryShare, imbalanceAt),
      ...(limit > 0 ? [missStorm(limit, misses, (n) => afterLoss(n, imbalanceAt(n)))] : []),
    ],
    checkGoals: (pool) => {
      if (pool === undefined || limit === 0) return [];
      const { servers } = pool.size;
      const after = afterLoss(servers, pool.load.spread.imbalanceAt(servers));
      return [
        checkGoal('cache.backingStore', after, '1/s', {
          label: l10n.t('Backing store load after a loss'),
          limit,
          input: 'uses.cache.backingStorePerSecond',
          bottleneck: l10n.t('the backing store is overloaded first'),
          advice: l10n.t('Raise the hit ratio, or use more, smaller servers.'),
        }),
      ];
    },
    explain: (report, pool) => {
      if (pool === undefined) return;
      const { servers } = pool.size;
      const imbalance = pool.load.spread.imbalanceAt(servers);
      const stored = (servers * pool.type.memoryBytes * input.memoryShare) / imbalance;
      report
        .add('cache.items', held, '1', {
          label: l10n.t('Items held'),
          ...CHE,
          because: l10n.t(
            'for {0} hits, out of {1} items with exponent {2}',
            percent(hitRatioGoal),
            short(items),
            zipfExponent,
          ),
        })
        .add('cache.memory', memory, 'B', {
          label: l10n.t('Memory for the items'),
          ...CHE,
          because: l10n.t(
            'these items of {0} + {1} bytes; {2} servers can hold {3}',
            short(input.itemBytes),
            short(input.itemOverheadBytes),
            servers,
            bytes(stored),
          ),
        })
        .add('cache.missesPerSecond', misses, '1/s', {
          label: l10n.t('Misses'),
          ...CHE,
          because: l10n.t(
            '{0} of {1} reads/s go to the backing store',
            percent(1 - hitRatioGoal),
            short(gets),
          ),
        })
        .add('cache.missesAfterLossPerSecond', afterLoss(servers, imbalance), '1/s', {
          label: l10n.t('Misses after a loss'),
          ...CHE,
          because: l10n.t(
            "plus all reads for the busiest server's keys while its replacements are cold",
          ),
        });
    },
    zooKeeper: () => NO_LOAD,
  };
}

function missStorm(limit: number, misses: number, at: (servers: number) => number): Constraint {
  return {
    id: 'backingStore',
    name: l10n.t('the backing store'),
    fits: (servers) => at(servers) <= limit,
    because: (servers) =>
      l10n.t(
        'one cold server out of {0} sends {1} reads/s to the backing store, which can handle {2}/s',
        servers,
        short(at(servers)),
        short(limit),
      ),
    remedy:
      misses > limit
        ? l10n.t(
            "{0} misses/s are already too many. Raise the hit ratio or the backing store's capacity.",
            short(misses),
          )
        : l10n.t("Raise the backing store's capacity."),
  };
}

/**
 * Returns how many items an LRU cache must hold to reach the hit ratio `goal`, using Che's
 * approximation: solve Σ p_i(1 − e^{−p_i·T}) = goal for the characteristic time T, and the cache
 * size is Σ(1 − e^{−p_i·T}). The function is concave, so Newton's method converges from the left
 * without bracketing.
 */
export function itemsForHitRatio(items: number, exponent: number, goal: number): number {
  const popularity = zipfPopularity(items, exponent);
  let time = 0;
  for (let step = 0; step < 200; step++) {
    let missing = goal;
    let slope = 0;
    for (const { items: count, probability: p } of popularity) {
      const absent = Math.exp(-p * time);
      missing -= count * p * (1 - absent);
      slope += count * p * p * absent;
    }
    if (missing <= 1e-12) break;
    time += missing / slope;
  }
  return popularity.reduce(
    (sum, { items: count, probability }) => sum - count * Math.expm1(-probability * time),
    0,
  );
}
