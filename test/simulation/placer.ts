// Places every copy of a pool's data on numbered servers. It shares no code with the pool model.

import type { Random } from './random';

/** A part of the keys, and the servers that hold it. The first is its leader. */
export interface Shard {
  readonly share: number;
  readonly servers: readonly number[];
}

/** Server i is in zone i mod `zones`. */
export interface Cluster {
  readonly servers: readonly number[];
  readonly zones: number;
  readonly copies: number;
}

export const range = (length: number): number[] => Array.from({ length }, (_, at) => at);

/** Counts occurrences by name. */
export class Tally<Name = number> extends Map<Name, number> {
  of(name: Name): number {
    return this.get(name) ?? 0;
  }

  add(name: Name, amount = 1): void {
    this.set(name, this.of(name) + amount);
  }

  get highest(): number {
    return Math.max(0, ...this.values());
  }
}

const countZones = (servers: readonly number[], zones: number): number =>
  new Set(servers.map((server) => server % zones)).size;

/** Whether a shard's copies are on different servers, and as evenly in the zones as they can be. */
function isSpreadOut({ servers, zones, copies }: Cluster): (chosen: readonly number[]) => boolean {
  const used = countZones(servers, zones);
  return (chosen) =>
    new Set(chosen).size === copies &&
    countZones(chosen, zones) === Math.min(copies, used) &&
    chosen.every(
      (server) =>
        chosen.filter((other) => other % zones === server % zones).length <=
        Math.ceil(copies / used),
    );
}

/** Places so many shards that every allowed set of servers has the same share. */
export function placeManyShards(cluster: Cluster): Shard[] {
  const sets = listSubsets(cluster.servers, cluster.copies).filter(isSpreadOut(cluster));
  return sets.map((servers) => ({ share: 1 / sets.length, servers }));
}

/**
 * Deals out the copies of equal shards: to the zones in turn, however few servers they have, as
 * Kafka does, and in each zone to its servers in turn.
 */
export function dealShards(cluster: Cluster, count: number, random: Random): Shard[] {
  const { servers, zones, copies } = cluster;
  const used = countZones(servers, zones);
  const slots = range(count * copies).map((slot) => {
    const ofZone = servers.filter((server) => server % zones === slot % used);
    return ofZone[Math.floor(slot / used) % ofZone.length] ?? NaN;
  });
  // Even numbers of leaders matter most, but insisting on them from the start blocks good swaps.
  for (const leaderWeight of copies > 1 ? [1, 100] : []) mix(slots, cluster, leaderWeight, random);
  return range(count).map((shard) => ({
    share: 1 / count,
    servers: slots.slice(shard * copies, (shard + 1) * copies),
  }));
}

const SWAPS_PER_COPY = 100;

/**
 * Swaps copies at random, and keeps each swap that leaves leaders, pairs and trios of servers as
 * even. What a server takes over from two failed ones depends on the shards that all three hold.
 */
function mix(slots: number[], cluster: Cluster, leaderWeight: number, random: Random): void {
  const { copies, servers } = cluster;
  const isAllowed = isSpreadOut(cluster);
  const size = servers.length;
  const counts = new Int32Array((2 + size) * size * size);
  const shardAt = (start: number): number[] => slots.slice(start, start + copies);

  // The sum of the squared counts, which is lowest when they are even.
  let unevenness = 0;
  const bump = (cell: number, step: number, weight = 1): void => {
    const before = counts[cell] ?? 0;
    counts[cell] = before + step;
    unevenness += weight * ((before + step) ** 2 - before ** 2);
  };

  const tally = (start: number, step: number): void => {
    const shard = shardAt(start);
    const [leader = 0] = shard;
    for (const server of shard) {
      bump((size + leader) * size + server, step, server === leader ? leaderWeight : 1);
      for (const other of shard) {
        if (other !== server) bump(server * size + other, step);
        for (const third of shard) {
          if (server < other && other < third) {
            bump(((2 + server) * size + other) * size + third, step);
          }
        }
      }
    }
  };

  const swap = (a: number, b: number, starts: readonly number[]): void => {
    for (const start of starts) tally(start, -1);
    [slots[a], slots[b]] = [slots[b] ?? NaN, slots[a] ?? NaN];
    for (const start of starts) tally(start, 1);
  };

  for (let start = 0; start < slots.length; start += copies) tally(start, 1);
  for (let round = 0; round < SWAPS_PER_COPY * slots.length; round++) {
    const [a = 0, b = 0] = [random(), random()].map((at) => Math.floor(at * slots.length));
    const starts = [...new Set([a - (a % copies), b - (b % copies)])];
    const before = unevenness;
    swap(a, b, starts);
    if (unevenness > before || !starts.map(shardAt).every(isAllowed)) swap(a, b, starts);
  }
}

/** A ring's points in order, with positions from 0 to 1. */
export type Ring = readonly { readonly at: number; readonly server: number }[];

export const drawRing = (servers: readonly number[], points: number, random: Random): Ring =>
  servers
    .flatMap((server) => range(points).map(() => ({ at: random(), server })))
    .sort((a, b) => a.at - b.at);

/** Gives each arc to the next servers on the ring, in as many zones as it can, as Cassandra does. */
export function walkRing({ servers, zones, copies }: Cluster, whole: Ring): Shard[] {
  const ring = whole.filter(({ server }) => servers.includes(server));
  const zoneCount = countZones(servers, zones);
  const shares = new Tally<string>();
  ring.forEach(({ at }, start) => {
    const chosen: number[] = [];
    for (let step = start; chosen.length < copies; step++) {
      const { server = NaN } = ring[step % ring.length] ?? {};
      const inZone = chosen.filter((other) => other % zones === server % zones).length;
      if (!chosen.includes(server) && inZone <= Math.floor(chosen.length / zoneCount)) {
        chosen.push(server);
      }
    }

    shares.add(chosen.sort().join(), (at - (ring.at(start - 1)?.at ?? 0) + 1) % 1 || 1);
  });
  return [...shares].map(([names, share]) => ({ share, servers: names.split(',').map(Number) }));
}

/** Lists every way to choose `count` of the servers. */
export function listSubsets(servers: readonly number[], count: number): number[][] {
  if (count === 0) return [[]];
  return servers.flatMap((first, at) =>
    listSubsets(servers.slice(at + 1), count - 1).map((rest) => [first, ...rest]),
  );
}
