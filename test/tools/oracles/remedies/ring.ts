/** The rings of nginx, HAProxy and twemproxy. */

import { createHash } from 'node:crypto';
import { crc32 } from 'node:zlib';
import { avalanche, countValues } from './hashes';
import { sum } from './numbers';
import type { Pool, Server } from './pool';
import type { HashedKey } from './traffic';

/** Each point is `position * MAX_SERVERS + server`, in ascending order. Plain numbers sort fastest. */
export type Ring = Float64Array;

const MAX_SERVERS = 1_024;
const TURN = 2 ** 32 * MAX_SERVERS;
const positionOf = (point: number): number => Math.floor(point / MAX_SERVERS);
const ownerOf = (point: number): number => point - MAX_SERVERS * positionOf(point);

export const nameInTwemproxy = ({ name, address }: Server): string =>
  name ?? address.replace(/:11211$/, '');

const knownPoints = new Map<string, number[]>();

/** Returns the first points of a server. The search asks for the same ones many times. */
function takePoints(id: string, count: number, next: (points: number[]) => number[]): number[] {
  const points = knownPoints.get(id) ?? [];
  knownPoints.set(id, points);
  while (points.length < count) points.push(...next(points));
  return points.slice(0, count);
}

/** Frees the memory that the previous pools' points take. */
export const forgetPoints = (): void => knownPoints.clear();

const listHaproxyPoints = ({ weight }: Server, index: number): number[] =>
  takePoints(`haproxy ${index}`, 16 * weight, ({ length }) => [
    avalanche((index + 1) * 4_096 + length),
  ]);

function listNginxPoints({ address, weight }: Server): number[] {
  const [host, port = ''] = address.split(':');
  const base = crc32(`${host}\0${port}`);
  const previous = Buffer.alloc(4);
  return takePoints(`nginx ${address}`, 160 * weight, (points) => {
    previous.writeUInt32LE(points.at(-1) ?? 0);
    return [crc32(previous, base)];
  });
}

/** twemproxy computes the number of points in single precision, which sometimes loses four. */
function listTwemproxyPoints(server: Server, live: readonly Server[]): number[] {
  const { fround } = Math;
  const share = fround(server.weight / sum(live.map(({ weight }) => weight)));
  const digests = fround(fround(fround(fround(share * 160) / 4) * live.length) + 1e-10);
  const name = nameInTwemproxy(server);
  return takePoints(`twemproxy ${name}`, 4 * Math.floor(digests), ({ length }) => {
    const digest = createHash('md5')
      .update(`${name}-${length / 4}`)
      .digest();
    return [0, 4, 8, 12].map((at) => digest.readUInt32LE(at));
  });
}

/** Builds the ring of all servers but the one with the index `dead`. */
export function buildRing({ program, servers }: Pool, dead?: number): Ring {
  const live = servers.filter((_, index) => index !== dead);
  const lists = servers.map((server, index) => {
    if (index === dead) return [];
    if (program === 'haproxy') return listHaproxyPoints(server, index);
    return program === 'nginx' ? listNginxPoints(server) : listTwemproxyPoints(server, live);
  });
  const ring = new Float64Array(sum(lists.map(({ length }) => length)));
  let filled = 0;
  for (const [index, positions] of lists.entries()) {
    for (const position of positions) ring[filled++] = position * MAX_SERVERS + index;
  }

  return ring.sort();
}

/** Returns a function that gives the share of the traffic up to a position. Positions must ascend. */
function accumulate(pool: Pool, keys: readonly HashedKey[] | undefined) {
  const values = countValues(pool.hash);
  if (!keys) return (position: number) => Math.min(1, Math.max(0, (position + 1) / values));

  let next = 0;
  let total = 0;
  return (position: number): number => {
    for (let key = keys[next]; key && key.hash <= position; key = keys[++next]) total += key.share;
    return total;
  };
}

/**
 * Returns each server's share of the keys, or else of the hash space.
 * @param dead the index of a server whose points are skipped
 */
export function sumRing(
  pool: Pool,
  ring: Ring,
  keys: readonly HashedKey[] | undefined,
  dead?: number,
): number[] {
  const shares = pool.servers.map(() => 0);
  const shareUpTo = accumulate(pool, keys);
  const isLive = (point: number): boolean => ownerOf(point) !== dead;
  const wrapped = (ring.find(isLive) ?? 0) + TURN;
  let previous = (ring.findLast(isLive) ?? 0) - TURN;
  let assigned = 0;
  const assign = (point: number, total: number): void => {
    shares[ownerOf(point)] = (shares[ownerOf(point)] ?? 0) + total - assigned;
    assigned = total;
  };

  for (let i = 0; i <= ring.length; i++) {
    const point = ring[i] ?? wrapped;
    if (!isLive(point)) continue;

    // HAProxy takes the nearest point, and the others take the next one.
    if (pool.program === 'haproxy') {
      assign(previous, shareUpTo(Math.floor((positionOf(previous) + positionOf(point)) / 2)));
    } else {
      assign(point, shareUpTo(positionOf(point)));
    }

    previous = point;
  }

  assign(wrapped, 1);
  return shares;
}
