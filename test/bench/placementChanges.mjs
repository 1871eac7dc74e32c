// @ts-check
/**
 * `node --expose-gc placementChanges.mjs <our bundle>`: prints the cost of membership changes for
 * 1,000 servers with 160 points each.
 */

import { addresses, cpuMs, ourBuilder } from './placementPeers.mjs';

const ROUNDS = 15;

const build = ourBuilder(process.argv[2] ?? '');

/** @param {() => unknown} work */
function best(work, rounds = ROUNDS) {
  const times = Array.from({ length: rounds }, () => {
    const start = cpuMs();
    work();
    return cpuMs() - start;
  });
  return times.sort((a, b) => a - b)[Math.floor(rounds / 10)] ?? NaN;
}

const before = build(addresses(1000));
const more = addresses(1001).map((address) => ({ address }));
const fewer = more.slice(1, 1000);

/** @param {{ address: string }[]} servers */
const changed = (servers) => {
  const after = before.withServers(servers);
  if (Array.isArray(after)) throw new Error(JSON.stringify(after));
  return after;
};

const changes = {
  addServerMs: best(() => changed(more)),
  removeServerMs: best(() => changed(fewer)),
};

console.log(JSON.stringify(changes));
