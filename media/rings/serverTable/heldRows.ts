import { group } from 'd3';
import { useRef } from 'preact/hooks';
import type { ServerShare } from '../state/distribution';

export interface ServerRow extends ServerShare {
  /** Set if the row only holds the place of a server that left. Its numbers are outdated. */
  readonly hasLeft?: boolean;
}

/**
 * While `isHeld`, keeps each server in its row and adds new ones at the end, so that a change of
 * members can't put another server under a click.
 * @param query the user's sort order and filter, whose changes apply at once
 */
export function useHeldRows(
  servers: readonly ServerShare[],
  isHeld: boolean,
  query: string,
): readonly ServerRow[] {
  const shown = useRef({ query, rows: servers });
  const rows =
    isHeld && query === shown.current.query ? keepPlaces(shown.current.rows, servers) : servers;
  shown.current = { query, rows };
  return rows;
}

function keepPlaces(shown: readonly ServerRow[], servers: readonly ServerShare[]): ServerRow[] {
  // Servers with different names can share an address.
  const unplaced = group(servers, ({ server }) => server.address);
  const kept = shown.map(
    (row) => unplaced.get(row.server.address)?.shift() ?? { ...row, index: -1, hasLeft: true },
  );
  return [...kept, ...[...unplaced.values()].flat()];
}
