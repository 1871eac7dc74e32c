import { isProblems } from '../../../domain/common/problem';
import { ROOT } from '../../../domain/znodes/path';
import { findServer } from '../../../zk/admin/findServer';
import type { ServerCommandOptions } from '../../../zk/admin/serverExchange';
import type { ZkReader } from '../../../zk/api/client';
import { formatHost, parseConnectString, type HostPort } from '../../../zk/api/connectString';
import { createRetryingReader } from '../../../zk/api/retryingReader';
import type { ReadSession } from '../../../zk/sessions';

/** Timeout for the `srvr` request that reveals a server's role. */
const ROLE_TIMEOUT_MS = 1_000;

const isFollower = ({ mode }: { readonly mode: string }): boolean =>
  mode === 'follower' || mode === 'observer';

/**
 * Returns the first follower or observer that answers, so that bulk reads don't slow down the
 * leader, which handles all writes. Failing that, it returns any server that answers.
 */
export const findReadServer = (
  hosts: readonly HostPort[],
  route: Pick<ServerCommandOptions, 'tls' | 'addressMap' | 'allowSharedPort'>,
) => findServer(hosts, { ...route, timeoutMs: ROLE_TIMEOUT_MS }, isFollower);

/**
 * Runs a bulk read on a follower, using a temporary session if this one is connected to the leader.
 * The temporary session syncs first, so it sees all earlier writes. If the follower stops, that session
 * moves to any other server.
 */
export async function withFollowerReader<T>(
  { client, options, createExtraClient }: ReadSession,
  read: (client: ZkReader) => Promise<T>,
): Promise<T> {
  const address = parseConnectString(options.connectString);
  const { state } = client;
  if (isProblems(address) || address.hosts.length < 2 || state.kind !== 'connected') {
    return read(client);
  }

  const own = address.hosts.filter((host) => formatHost(host) === state.server);
  const isOnLeader = (await findReadServer(own, options))?.mode === 'leader';
  const found = isOnLeader && (await findReadServer(address.hosts, options));
  if (!found || !isFollower(found)) return read(client);

  const other = createExtraClient(options.connectString, true, { firstServer: found.server });
  const closing = client.onDidChangeState(({ kind }) => {
    if (kind === 'closed') void other.close();
  });
  try {
    // If no server takes another connection, fall back to the one that we have.
    await other.connect().catch(() => undefined);
    if (other.state.kind !== 'connected') return await read(client);
    await createRetryingReader(other).sync(ROOT);
    return await read(other);
  } finally {
    closing.dispose();
    await other.close();
  }
}
