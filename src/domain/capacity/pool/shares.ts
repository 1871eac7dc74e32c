/*
 * How much of a pool's data and work its busiest server gets. Both come in whole copies and whole
 * shards, and a copy stays where it is when another one fails. The formulas are in
 * media/docs/capacity/models/server-pools.md, and `placedCopies.test.ts` checks them by placing
 * every copy.
 */

import type { PoolInput } from '../inputs/inputFields';
import type { Spread } from './spread';

/** How a workload copies its data. */
export interface Replication {
  readonly copies: number;
  /** The copies that must be up to serve all requests. 0 for a cache, which can refill itself. */
  readonly quorum: number;
  /**
   * The part of the work (0–1) that a failed copy leaves to the others, such as reads. The rest,
   * such as writes, every copy does anyway.
   */
  readonly sharedWork: number;
  /** Set if replicas are whole servers that wait to take their primary's place. */
  readonly hasStandbys?: boolean;
  /** Set if one copy of each shard sends all of its traffic. */
  readonly hasLeaders?: boolean;
}

/** Where a pool's data lies, and which failures it must survive. */
export interface Layout extends Pick<
  PoolInput,
  'hottestKeyCopies' | 'spareServers' | 'zones' | 'survivesZoneLoss'
> {
  readonly spread: Spread;
  readonly replication: Replication;
  /** Fraction of all requests that go to the hottest key (0–1). */
  readonly hotShare: number;
}

/** Returns the same pool without its planned failures. */
export const withAllUp = <T extends Layout>(layout: T): T => ({
  ...layout,
  spareServers: 0,
  survivesZoneLoss: false,
});

/** Returns the number of servers left after the planned server or zone failures. */
export function countSurvivors(
  servers: number,
  { spareServers, zones, survivesZoneLoss }: Layout,
): number {
  return servers - Math.max(spareServers, survivesZoneLoss ? Math.ceil(servers / zones) : 0);
}

/** Returns how many servers are ordered together: a primary and its standbys, or else 1. */
export const replicaSetSize = ({ replication }: Layout): number =>
  replication.hasStandbys ? replication.copies : 1;

/** Whether the system spreads each key's copies over zones, so that those must be equally large. */
export const fillsZones = ({ hasStandbys, copies }: Replication): boolean =>
  !hasStandbys && copies > 1;

/**
 * Whether this many servers can hold equal shares. A system that spreads copies over zones gives
 * each zone the same share, however few servers it has (see Kafka's KIP-36 and KIP-1194).
 */
export function canBalance(servers: number, layout: Layout): boolean {
  const { zones, replication } = layout;
  if (!fillsZones(replication)) return servers % replication.copies === 0;
  return servers <= zones || servers % zones === 0;
}

/**
 * Returns the number of servers among which the keys are divided after the planned failures, which
 * is below 1 if none is left. Keys only move if all of their copies are lost.
 */
export function countOwners(layout: Layout, servers: number): number {
  const { replication, spareServers } = layout;
  const { copies } = replication;
  if (copies === 1) return countSurvivors(servers, layout);
  if (!replication.hasStandbys) return servers > spareServers ? servers : 0;

  // A primary and its standbys are never all in one of several zones.
  return Math.floor(servers / copies) - Math.floor(spareServers / copies);
}

/** Returns how many of the planned failures move keys to other servers. A zone counts as one. */
function countMoves({ replication, spareServers, survivesZoneLoss }: Layout): number {
  const { copies, hasStandbys } = replication;
  if (copies === 1) return Math.max(spareServers, survivesZoneLoss ? 1 : 0);
  return hasStandbys ? Math.floor(spareServers / copies) : 0;
}

/** The busiest server's part of a pool, after the planned failures. */
export interface Shares {
  /** Its keys, as a multiple of the mean. */
  readonly imbalance: number;
  /** The number of parts of the hottest key that can each have servers of their own. */
  readonly hotParts: number;
  /** Its fraction of the work of all copies (0–1). Infinity if no server is left. */
  readonly work: number;
  /** Its fraction of the traffic, which differs from `work` only with leaders. */
  readonly traffic: number;
}

/**
 * Computes the shares of the busiest of `servers`: the hottest key, plus its part of the rest. This
 * matches measurements with Zipf popularity (10 servers, 10⁵ keys, s = 0.99: 1.70 times the mean).
 */
export function computeShares(layout: Layout, servers: number): Shares {
  const { spread, hotShare, replication } = layout;
  const owners = countOwners(layout, servers);
  if (owners < 1) return { imbalance: 1, hotParts: 1, work: Infinity, traffic: Infinity };

  // Find the keys that it has a copy of. A standby is no owner, so a cache's owners hold one copy.
  const copies = replication.hasStandbys ? 1 : Math.min(replication.copies, owners);
  const uneven = spread.maxToMeanLoad(owners, copies, countMoves(layout));
  const imbalance = Math.min(uneven, owners / copies);
  const keysHeld = (copies * imbalance) / owners;
  const hotParts = Math.min(layout.hottestKeyCopies, Math.floor(owners / copies));
  const hotHeld = hotShare / hotParts;

  // Add what its copies take over from failed ones, a whole shard at a time.
  const { mean, worst } = computeTakeover(layout, owners, copies);
  const affected = roundUpShare(mean - 1, worst - 1, spread.countPieces(owners, copies));
  const workOfCopy = (takeover: number): number =>
    (1 + replication.sharedWork * takeover) / copies / replicaSetSize(layout);
  const work =
    hotHeld * workOfCopy(worst - 1) +
    (1 - hotShare) * keysHeld * workOfCopy(affected * (worst - 1));
  if (!replication.hasLeaders) return { imbalance, hotParts, work, traffic: work };

  // A server can only lead whole shards, and only those that it has a copy of.
  const leaders = spread.countPieces(owners, 1);
  const perLeader = spread.maxToMeanLoad(owners, 1) / owners / leaders;
  const keysLed = Math.min(keysHeld, perLeader * roundUp(leaders * mean));
  return { imbalance, hotParts, work, traffic: hotHeld + (1 - hotShare) * keysLed };
}

/**
 * Returns the factor by which the planned failures raise a surviving copy's shared work: on average
 * over the copies of the busiest server, and for a shard that has lost the most copies.
 */
function computeTakeover(layout: Layout, servers: number, copies: number) {
  const { spareServers, zones, survivesZoneLoss } = layout;
  const copiesLost = Math.max(spareServers, survivesZoneLoss ? Math.ceil(copies / zones) : 0);
  const worst = copies / Math.max(1, copies - copiesLost);

  // With at most one copy in a zone, a failed server's work can only go to the other zones.
  const inZone = Math.max(1, servers / zones);
  const sharing = copies <= zones ? servers - inZone + 1 : servers;
  const afterLosing = (lost: number, of: number): number => of / Math.max(0, of - lost);
  const mean = Math.max(
    afterLosing(spareServers, sharing) * shareWithCopyLeft(copies, spareServers, sharing),
    survivesZoneLoss ? afterLosing(inZone, servers) : 1,
  );
  return { mean: Math.min(mean, worst), worst };
}

/**
 * Returns the share of shards that still have a copy after `lost` of `servers` fail. No server takes
 * over the work of the others. The share without one is C(lost, copies) ÷ C(servers, copies).
 */
function shareWithCopyLeft(copies: number, lost: number, servers: number): number {
  if (lost < copies || lost >= servers) return 1;

  let allLost = 1;
  for (let copy = 0; copy < copies; copy++) allLost *= (lost - copy) / (servers - copy);
  return 1 - allLost;
}

/** Rounds up, unless only a floating-point error lies above a whole number. */
const roundUp = (count: number): number => Math.ceil(count - 1e-9);

/** Returns `part` ÷ `whole`, rounded up to a whole number of `pieces`, which may be infinite. */
function roundUpShare(part: number, whole: number, pieces: number): number {
  if (part === 0) return 0;
  return pieces === Infinity ? part / whole : roundUp((pieces * part) / whole) / pieces;
}
