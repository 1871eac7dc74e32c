import { raceTimeout } from '../../base/async';
import { formatHost, type HostPort } from '../api/connectString';
import { dial } from '../transport/dial';
import { NO_SESSION } from './handshake';
import { Link, type LinkOwner } from './link';
import { multi } from './multi';
import { closeSession } from './sessionOperations';
import type { SessionSettings } from './settings';

/** A probe delays the next attempt to resume the session by at most this part of its timeout. */
const WAIT_FRACTION = 1 / 20;

/**
 * Finds out whether the servers that refuse a session's handshake have started over with other data.
 *
 * A server refuses a client that has seen a higher zxid than its own. So does a lagging follower, or
 * a leader that is cut off from the rest, and `srvr` can't tell those from a rebuilt server. A new
 * transaction can: it commits only with a quorum, and then has a higher zxid than every earlier one
 * in the same history.
 */
export class RebuildCheck {
  /** The servers that have committed a transaction whose zxid isn't above ours. */
  private rebuilt = new Set<string>();
  private readonly probing = new Set<string>();

  constructor(
    private readonly settings: SessionSettings,
    private readonly stop: AbortSignal,
  ) {}

  /**
   * Probes a server that has refused the handshake. A slow probe counts toward a later call.
   * @param seenZxid the highest zxid that the session has seen
   * @returns whether most of the servers are rebuilt. One alone may just have lost its own disk.
   */
  async confirms(host: HostPort, seenZxid: bigint, sessionTimeoutMs: number): Promise<boolean> {
    if (seenZxid === 0n) return false;
    await raceTimeout(sessionTimeoutMs * WAIT_FRACTION, this.probe(host, seenZxid));

    const { hosts, otherServers } = this.settings;
    const servers = new Set([...hosts, ...otherServers()].map(formatHost));
    return this.rebuilt.size > servers.size / 2;
  }

  /** Forgets the evidence, including that of running probes. Call it when a server has answered. */
  reset(): void {
    this.rebuilt = new Set();
  }

  private async probe(host: HostPort, seenZxid: bigint): Promise<void> {
    const { rebuilt, probing } = this;
    const server = formatHost(host);
    if (rebuilt.has(server) || probing.has(server)) return;

    probing.add(server);
    // A failure is no evidence. The session then waits until it has certainly expired.
    const zxid = await commitNothing(host, this.settings, this.stop).catch(() => 0n);
    probing.delete(server);
    if (zxid > 0n && zxid <= seenZxid) rebuilt.add(server);
  }
}

/**
 * Commits a transaction that changes nothing, in a session of its own, and returns its zxid. Opening
 * the session would not be enough, because a server with local sessions does that without a quorum.
 * @returns 0 if the server refuses the session or the transaction, or doesn't answer in time
 * @throws if the server can't be reached
 */
async function commitNothing(
  host: HostPort,
  settings: SessionSettings,
  signal: AbortSignal,
): Promise<bigint> {
  const { connectTimeoutMs, sessionTimeoutMs, tls, addressMap, allowSharedPort } = settings;
  const route = { tls, addressMap, allowSharedPort, mayLogIn: true };
  const socket = await dial(host, { timeoutMs: connectTimeoutMs, signal, ...route });

  let zxid = 0n;
  const owner: LinkOwner = {
    onHandshake(link, { timeoutMs }) {
      if (timeoutMs <= 0) return link.connection.close(new Error('no session was granted'));
      // Nothing awaits these calls: `onReply` reads the zxid, and `link.ended` reports the end.
      link.call(multi, [{ type: 'check', path: '/', version: -1 }]).catch(() => {});
      link.call(closeSession, undefined).catch(() => {});
    },
    onReply(link, { operation }, code) {
      if (operation.opCode !== multi.opCode) link.connection.close(new Error('probe finished'));
      else if (code === 0) zxid = link.connection.lastZxid;
    },
    onEvent() {},
    onDrain() {},
  };

  const request = {
    session: NO_SESSION,
    lastZxid: 0n,
    timeoutMs: sessionTimeoutMs,
    readOnly: false,
  };
  const link = new Link(socket, formatHost(host), owner, { ...settings, chroot: '' }, request);
  const close = (): void => link.connection.close(new Error('probe canceled'));
  signal.addEventListener('abort', close);
  await link.ended;
  signal.removeEventListener('abort', close);
  return zxid;
}
