import { nameOf } from './members';
import type { Placement } from './placement';
import type { Server } from './types';

/** Matches the servers of two lists. Entries with the same number are the same server. */
export interface ServerMatches {
  /** Each old server's own index, or the index of the first server at the same address. */
  readonly before: Int32Array;
  /** Each new server's matching number in `before`, or -1 if it was added. */
  readonly after: Int32Array;
}

/**
 * Matches servers across two placements by address, because a key moves when its machine changes,
 * whatever the program hashes. Named servers that share an address must also have the same name:
 * they are separate shards or, with HAProxy's `server-template`, separate machines.
 */
export function matchServers(before: Placement, after: Placement): ServerMatches {
  const shared = new Set([before, after].flatMap(findSharedAddresses));
  const identify = (server: Server): string =>
    shared.has(server.address) ? `${server.address} ${nameOf(server)}` : server.address;
  const known = new Map<string, number>();
  const numbers = Int32Array.from(before.servers, (server, i) => {
    const identity = identify(server);
    const first = known.get(identity);
    if (first === undefined) known.set(identity, i);
    return first ?? i;
  });
  const found = Int32Array.from(after.servers, (server) => known.get(identify(server)) ?? -1);
  return { before: numbers, after: found };
}

/** Returns the addresses shared by multiple servers, if the program has server names. */
function findSharedAddresses({ preset, servers }: Placement): string[] {
  const seen = new Set<string>();
  const isSeen = ({ address }: Server): boolean => seen.size === seen.add(address).size;
  return preset.names === undefined ? [] : servers.filter(isSeen).map(({ address }) => address);
}
