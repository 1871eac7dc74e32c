/**
 * Finds the fewest new servers that a pool needs, by trying every count with every setting. This
 * folder imports nothing from `src/`, so that it can judge the product's remedies.
 */

import { range } from './numbers';
import { findPeak } from './peak';
import { addServers, findTopWeight, type Pool, withWeights } from './pool';
import type { Traffic } from './traffic';

/** A count is enough if at most `MAX_MISSES` of these sets of names miss the goal. */
const NAME_SETS = 20;
const MAX_MISSES = 2;
/** The search gives up at this multiple of an evenly loaded pool. */
const MAX_GROWTH = 3;
/** Larger rings of nginx would take most of the search's time. */
const MAX_NGINX_POINTS = 200_000;

/** Lists the pool with each setting that keeps its kind of placement: more points, equal weights or a better hash. */
function listVariants(pool: Pool): Pool[] {
  const { program, method, hash, servers } = pool;
  const top = findTopWeight(pool);
  const targets = program === 'nginx' ? [3, 10, 100] : [25, 100, 256];
  const factors = (method === 'consistent' ? targets : [])
    .map((target) => Math.floor(target / top))
    .filter((factor) => factor > 1);
  const variants = [pool, ...factors.map((factor) => withWeights(pool, (it) => it * factor))];
  if (servers.some(({ weight }) => weight !== top)) {
    variants.push(...[1, ...factors].map((factor) => withWeights(pool, () => top * factor)));
  }

  if (program === 'twemproxy' && hash !== 'murmur') variants.push({ ...pool, hash: 'murmur' });
  if (method === 'map-based' && (hash === 'uri' || hash === 'source')) {
    variants.push({ ...pool, hash: `${hash}+` });
  }

  if (hash === 'ip_hash') variants.push({ ...pool, method: 'consistent', hash: '$remote_addr' });
  return variants;
}

/** Lists the pool with new servers, once for each set of realistic names that can make a difference. */
export function listGrownPools(
  pool: Pool,
  count: number,
  traffic: Traffic | undefined,
  weight = findTopWeight(pool),
): Pool[] {
  const { program, method } = pool;
  const hashesNames = method === 'ketama' || (program === 'nginx' && method === 'consistent');
  // twemproxy sorts its table by name, which matters only if the keys are uneven.
  const namesMatter = count > 0 && (hashesNames || (method === 'modula' && traffic !== undefined));
  return range(namesMatter ? NAME_SETS : 1).map((set) => addServers(pool, count, set, weight));
}

function isEnough(pool: Pool, count: number, traffic: Traffic | undefined, maxShare: number) {
  const pools = listGrownPools(pool, count, traffic);
  let allowedMisses = pools.length > 1 ? MAX_MISSES : 0;
  return pools.every((it) => findPeak(it, traffic, maxShare) <= maxShare || allowedMisses-- > 0);
}

/**
 * Returns the fewest new servers with which no server gets more than `maxShare` of the requests,
 * or undefined if no count will do.
 */
export function findFewestServers(
  pool: Pool,
  traffic: Traffic | undefined,
  maxShare: number,
): number | undefined {
  const { length } = pool.servers;
  const evenlyLoaded = Math.max(length, Math.ceil(1 / maxShare) + Number(pool.failsOver));
  const variants = listVariants(pool);
  for (let size = evenlyLoaded; size <= MAX_GROWTH * evenlyLoaded; size++) {
    const isFound = variants
      .filter((it) => it.program !== 'nginx' || 160 * findTopWeight(it) * size <= MAX_NGINX_POINTS)
      .some((it) => isEnough(it, size - length, traffic, maxShare));
    if (isFound) return size - length;
  }

  return undefined;
}
