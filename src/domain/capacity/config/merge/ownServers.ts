// A write removes only servers that a plan has counted. Any other server is the user's, and may well
// be running, so it stays. Once the plan has as many servers as the list, it counts all of them.

import type { EvaluatedPlan } from '../../report/plan';
import type { ServerList } from '../common/serverList';
import { countRoles, type PlannedServer, type ServerCounts } from '../common/servers';

/** Returns how many voters and observers the list has after the write. */
export function chooseServerCounts(
  { input, computed }: EvaluatedPlan,
  list: ServerList,
): ServerCounts {
  const listed = countRoles(list.known);
  // Plans don't model groups and weights, so a list that has them keeps its servers.
  if (list.isFixed) return listed;

  const planned = computed.design.topology;
  const own = countRoles(new Map([...list.known].filter(([id]) => list.ownIds.has(id))));
  // Whoever brings a list, and enters a number of voters for it, is asking for that resize.
  const keepsVoters = own.voters > 0 && !(list.isHandwritten && input.ensemble.voters > 0);
  // Our servers stay too, or adding a server would make the next write remove another.
  return {
    voters: Math.max(planned.voters, keepsVoters ? listed.voters : 0),
    observers: Math.max(planned.observers, own.observers > 0 ? listed.observers : 0),
  };
}

/** Returns the list as it will be after the write. */
export function listAfterWrite(
  { computed: { design } }: EvaluatedPlan,
  list: ServerList,
  servers: readonly PlannedServer[],
): ServerList {
  const known = new Map(servers.map((server) => [server.id, server]));
  const { voters, observers } = countRoles(known);
  const isAsPlanned = voters === design.topology.voters && observers === design.topology.observers;
  const ownIds = isAsPlanned ? [] : [...list.ownIds].filter((id) => known.has(id));
  return { ...list, known, ownIds: new Set(ownIds) };
}
