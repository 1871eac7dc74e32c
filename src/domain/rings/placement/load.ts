import { computeKeyLoads } from './balance';
import { matchServers } from './matchServers';
import type { Movement } from './movement';
import type { Placement } from './placement';

/** Keys, and how often each is requested, in any unit. */
export interface WeightedKeys {
  readonly keys: readonly Uint8Array[];
  readonly weights?: ArrayLike<number> | undefined;
}

/**
 * Predicts the load of each server in `after` from the `loads` observed on `before`, in the same
 * unit. A server's load is divided among its keys in `traffic`, and follows them, so a hot key moves
 * as a whole. The load of a server without such keys follows its hash space.
 */
export function predictLoads(
  before: Placement,
  after: Placement,
  movement: Movement,
  loads: readonly number[],
  { keys, weights }: WeightedKeys = { keys: [] },
): number[] {
  const requests = computeKeyLoads(before, keys, weights);
  const loadByKey = Array.from(
    before.ownersOf(keys),
    (owner, i) => ((loads[owner] ?? 0) * (weights?.[i] ?? 1)) / (requests[owner] ?? 1),
  );
  const ofKeys = computeKeyLoads(after, keys, loadByKey);
  const rest = loads.map((load, i) => (requests[i] ? 0 : load));
  return followHashSpace(before, after, movement, rest).map((load, i) => load + (ofKeys[i] ?? 0));
}

/**
 * Hash space that stays keeps its server's load density; hash space that moves carries the mean
 * density of everything that moves. A server with no share contributes no load.
 */
function followHashSpace(
  before: Placement,
  after: Placement,
  { gains, losses }: Movement,
  loads: readonly number[],
): number[] {
  const shares = before.shares();
  const density = (i: number): number => {
    const share = shares[i] ?? 0;
    return share > 0 ? (loads[i] ?? 0) / share : 0;
  };
  let moved = 0;
  let movedLoad = 0;
  losses.forEach((loss, i) => {
    moved += loss;
    movedLoad += loss * density(i);
  });
  const movedDensity = moved > 0 ? movedLoad / moved : 0;
  const same = matchServers(before, after);
  return after.servers.map((_, j) => {
    const i = same.after[j] ?? -1;
    const kept = i < 0 ? 0 : Math.max(0, (shares[i] ?? 0) - (losses[i] ?? 0)) * density(i);
    return kept + (gains[j] ?? 0) * movedDensity;
  });
}
