/** Finds the highest share that a server of a pool can get, by trying every failure. */

import { ipHash } from './hashes';
import { range, sum } from './numbers';
import type { Pool } from './pool';
import { buildRing, nameInTwemproxy, sumRing } from './ring';
import type { HashedKey, Traffic } from './traffic';

/** nginx hashes a client's address again this often before it turns to round robin. */
const MAX_REHASHES = 21;

const gcd = (a: number, b: number): number => (b === 0 ? a : gcd(b, a % b));

/** Lists the server of each cell in the table that a hash is taken modulo. */
function buildTable({ program, servers }: Pool, dead: number | undefined): number[] {
  // nginx keeps the cells of a dead server.
  const live = servers
    .map((server, index) => ({ ...server, index, name: nameInTwemproxy(server), score: 0 }))
    .filter(({ index }) => program === 'nginx' || index !== dead);
  if (program === 'twemproxy') {
    live.sort((a, b) => a.name.length - b.name.length || (a.name < b.name ? -1 : 1));
  }

  if (program !== 'haproxy') return live.flatMap((it) => range(it.weight).map(() => it.index));

  // HAProxy interleaves the servers, as a smooth weighted round robin does.
  const unit = live.map(({ weight }) => weight).reduce(gcd);
  const total = sum(live.map(({ weight }) => weight / unit));
  const turnsOf = ({ score }: { score: number }): number => Math.trunc((score + total) / total);
  return range(total).map(() => {
    for (const server of live) server.score += server.weight / unit;

    const best = live.reduce((a, b) => (turnsOf(b) > turnsOf(a) ? b : a));
    best.score -= total;
    return best.index;
  });
}

function sumTable(pool: Pool, keys: readonly HashedKey[], dead: number | undefined): number[] {
  const table = buildTable(pool, dead);
  const shares = pool.servers.map(() => 0);
  for (const { key, hash, share } of keys) {
    let at = hash;
    for (let tries = 0; table[at % table.length] === dead && tries < MAX_REHASHES; tries++) {
      at = ipHash(key, at);
    }

    const owner = table[at % table.length] ?? 0;
    shares[owner] = (shares[owner] ?? 0) + share;
  }

  return shares;
}

function sumWeights({ servers }: Pool, dead: number | undefined): number[] {
  const weights = servers.map(({ weight }, index) => (index === dead ? 0 : weight));
  return weights.map((weight) => weight / sum(weights));
}

/**
 * Returns the busiest server's fraction of the requests, while all are up or, with failover, while
 * any one is dead.
 * @param traffic without it, every hash is equally likely
 * @param limit the search stops at the first share above this
 */
export function findPeak(pool: Pool, traffic: Traffic | undefined, limit = Infinity): number {
  const keys = traffic?.hashWith(pool.hash);
  const ring = ['consistent', 'ketama'].includes(pool.method) ? buildRing(pool) : undefined;
  const sumShares = (dead: number | undefined): number[] => {
    if (!ring) return keys ? sumTable(pool, keys, dead) : sumWeights(pool, dead);

    // twemproxy rebuilds its ring, while nginx and HAProxy only skip the dead server's points.
    const isRebuilt = dead !== undefined && pool.program === 'twemproxy';
    return sumRing(pool, isRebuilt ? buildRing(pool, dead) : ring, keys, dead);
  };

  let peak = 0;
  for (const dead of [undefined, ...(pool.failsOver ? pool.servers.keys() : [])]) {
    peak = Math.max(peak, ...sumShares(dead));
    if (peak > limit) break;
  }

  return peak;
}
