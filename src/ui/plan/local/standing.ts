import { dirname, resolve } from 'node:path';
import type { ServerEntry } from '../../../domain/config/serverLine';
import type { LocalServerStatus } from '../../../zk/local/serverStatus';
import { realPathOf } from '../../workspaceFiles';
import { type LocalServer, membersOf } from './setup';

/** Whether it is this server, with the data and the list that its files have now. */
export async function isServer(
  { conf }: LocalServerStatus,
  { folder, dataDirs, members }: LocalServer,
): Promise<boolean> {
  const dataDir = conf?.get('dataDir');
  if (conf === undefined || dataDir === undefined) return false;
  const [real, expected] = await Promise.all(
    [dirname(dataDir), resolve(folder, dataDirs[0] ?? '')].map(realPathOf),
  );
  const isSameFolder = typeof real === 'string' && real === expected;
  return isSameFolder && listOf(membersOf(conf)) === listOf(members);
}

/** A server that is the only one in its list says that it has none. */
const listOf = (members: readonly ServerEntry[]): string =>
  members.length < 2
    ? ''
    : members
        .map(({ id, line }) => [id, line.quorumPort, line.electionPort, line.role].join(':'))
        .sort()
        .join();
