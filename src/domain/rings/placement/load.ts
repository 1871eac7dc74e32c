import { matchServers } from './matchServers';
import type { Movement } from './movement';
import type { Placement } from './placement';

/**
 * Predicts the load of each server in `after` from the `loads` observed on `before`, in the same
 * unit. Hash space that stays keeps its server's load density; hash space that moves carries the
 * mean density of everything that moves. A server with no share contributes no load.
 */
export function predictLoads(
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
