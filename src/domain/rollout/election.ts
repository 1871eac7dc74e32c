// A server counts votes by its own list, and ignores every vote from or for a server that is not a
// voter there (`validVoter` in ZooKeeper's FastLeaderElection). A leader accepts any server, but
// counts only the voters of its own list.

import { majority } from '../common/quorum';
import { voterIds, votesIn, isSameList } from './stages';
import type { RolloutServer, RolloutState, RolloutMembership } from './state';

/** Whether the server's process is known to run. */
export const isServerUp = ({ status }: RolloutServer): boolean =>
  status !== 'down' && status !== 'unknown';

/** Whether the server leads, or has caught up with the leader. */
export const isInSync = ({ status }: RolloutServer): boolean =>
  status === 'leading' || status === 'synced';

/** Whether the servers include a majority of the list's voters. */
export const holdQuorum = (servers: RolloutState, list: RolloutMembership): boolean =>
  servers.filter(({ id }) => votesIn(list, id)).length >= majority(voterIds(list).length);

/** Whether a server leads, and can go on. It keeps its role for a moment after losing its quorum. */
export function hasLeader(state: RolloutState): boolean {
  const rest = state.filter(({ status }) => status !== 'down');
  return state.some(
    ({ status, list }) => status === 'leading' && (!list || holdQuorum(rest, list)),
  );
}

/** Whether the running servers are known to have different lists. */
export function haveMixedLists(state: RolloutState): boolean {
  const [first, ...others] = state.filter((server) => isServerUp(server) && server.list);
  return others.some(({ list = [] }) => !isSameList(first?.list, list));
}

/** Whether the server votes by its own list. An observer never acknowledges a write. */
export const isOwnVoter = ({ id, list }: RolloutServer): boolean => votesIn(list, id);

/**
 * Whether a server with this list can join an active leader. A majority of the list must already
 * follow that leader, not counting the server itself.
 */
export const canJoin = (state: RolloutState, leader: number, list: RolloutMembership): boolean =>
  votesIn(list, leader) &&
  holdQuorum(
    state.filter((server) => isInSync(server) && isOwnVoter(server)),
    list,
  );

/**
 * Whether the running voters of `list` are sure to elect a leader, whichever has the newest data.
 * They must all accept each other, accept no other candidate, and be a majority for each of them.
 */
export function canElect(state: RolloutState, list: RolloutMembership): boolean {
  const candidates = state.filter((server) => isServerUp(server) && isOwnVoter(server));
  const core = candidates.filter(({ id }) => votesIn(list, id));
  return (
    core.length > 0 &&
    core.every(
      ({ list: own = [] }) =>
        holdQuorum(core, own) &&
        candidates.every((other) => votesIn(own, other.id) === core.includes(other)),
    )
  );
}
