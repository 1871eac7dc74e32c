// The pool's servers that the user already has.

import * as l10n from '../../../base/l10n';
import { sumOf } from '../../common/arithmetic';
import { sentences } from '../../common/joinText';
import { isProblems, type Problem, type Result } from '../../common/problem';
import { findSmallest } from '../../common/roots';
import { checkGoal, type Goal } from '../goal';
import type { PlanInput } from '../inputs/inputFields';
import { canBalance, countOwners, countSurvivors, replicaSetSize, withAllUp } from '../pool/shares';
import { lacksHotKeyCopies, type PoolChoice, sizePool } from '../pool/sizing';
import { factorInMonth } from './growth';
import { monthsToHorizon } from './horizon';
import { countServers } from './labels';
import type { PoolOrder } from './poolOrder';

export interface OwnedServers {
  /** The servers of the size that the plan is for, including replicas. */
  readonly counted: number;
  /** Those of another or an unknown size. They say nothing about how many of this size are missing. */
  readonly uncounted: number;
}

const SIZES = ['cores', 'memoryBytes', 'diskBytes', 'networkBytesPerSecond'] as const;

/** Takes the counts that the user entered, or else the listed addresses, which are the primaries'. */
export function countOwned(
  { pool, countsAddresses }: PlanInput,
  order: PoolOrder | undefined,
): OwnedServers {
  if (!order?.chosen) return { counted: 0, uncounted: 0 };

  const { chosen, own } = order;
  const entered = sumOf(pool.instanceTypes, ({ count }) => count);
  const listed = pool.serverAddresses.length * replicaSetSize(chosen.load);
  const alike = pool.instanceTypes.filter((type) =>
    SIZES.every((size) => type[size] === chosen.type[size]),
  );
  const ofSize = chosen.type.count && sumOf(alike, ({ count }) => count);
  const counted = ofSize || (chosen === own && countsAddresses ? listed : 0);
  return { counted, uncounted: (entered || listed) - counted };
}

/** Returns how many of an order's servers it takes to carry the load that `pool` has now. */
export function countNeeded({ load, size }: PoolChoice): number {
  const needed = sizePool(load);
  return isProblems(needed) ? size.servers : Math.min(needed.servers, size.servers);
}

/**
 * Models a pool as the `count` servers that the user has. If they are too few for its copies, or the
 * planned failures would leave none, there is no load after a failure, so all of them count as up.
 */
export function withOwnedCount(pool: PoolChoice, count: number, isAllUp = false): PoolChoice {
  // A server that completes no replica set, or that makes the zones unequal, adds no capacity.
  let servers = count;
  while (servers > 1 && !canBalance(servers, pool.load)) servers--;

  // No server holds two copies of a key, so one that is missing acts like one that has failed.
  const { copies } = pool.load.replication;
  const missing = Math.max(0, copies - count);
  servers = Math.max(servers, copies);
  const canFail = !isAllUp && missing === 0 && countOwners(pool.load, servers) >= 1;
  const load = canFail ? pool.load : { ...withAllUp(pool.load), spareServers: missing };
  const survivors = countSurvivors(servers, load);
  return { ...pool, load, size: { ...pool.size, servers, survivors } };
}

/**
 * Orders for the last month in which buying helps, so that the owner of a pool that can't reach the
 * horizon still learns how long it lasts. Undefined without such servers, or if none can work today.
 */
export function orderUntilOutgrown(
  input: PlanInput,
  orderAt: (factor: number) => Result<PoolOrder>,
  causes: readonly Problem[],
): PoolOrder | undefined {
  const orderIn = (month: number): PoolOrder | undefined => {
    const order = orderAt(factorInMonth(input.ensemble, month));
    if (isProblems(order) || !order.chosen) return undefined;

    // Shortly before a hot key fills its server, the other keys need thousands of servers.
    const { counted } = countOwned(input, order);
    const isWaste =
      month > 0 && order.chosen.size.servers > counted && lacksHotKeyCopies(order.chosen);
    return counted === 0 || isWaste ? undefined : order;
  };

  if (!orderIn(0)) return undefined;

  const end = monthsToHorizon(input.ensemble);
  const month = findSmallest((at) => at >= end || !orderIn(at), end) - 1;
  const order = orderIn(month);
  return order && { ...order, outgrown: { month, causes } };
}

export const OWNED_GOAL = 'pool.knownServers';
export const MONTHS_GOAL = 'pool.months';

/** The user's servers must carry only today's load. Those for later years can be bought later. */
export function checkOwned(input: PlanInput, order: PoolOrder, today: PoolChoice): Goal[] {
  const { counted } = countOwned(input, order);
  if (counted === 0) return [];

  const needed = countNeeded(today);
  const { month = 0, causes = [] } = order.outgrown ?? {};
  return [
    checkGoal(OWNED_GOAL, counted, '1', {
      relation: 'atLeast',
      label: l10n.t('Servers you have'),
      input: `pool.instanceTypes[${order.ownIndex}].count`,
      limit: needed,
      advice: l10n.t('Add at least {0}.', countServers(Math.max(1, needed - counted))),
    }),
    ...causes.slice(0, 1).map(({ where }) =>
      checkGoal(MONTHS_GOAL, month, '1', {
        relation: 'atLeast',
        label: l10n.t('Months until more servers no longer help'),
        input: where,
        limit: monthsToHorizon(input.ensemble),
        advice: sentences(causes.map(({ message }) => message)),
      }),
    ),
  ];
}
