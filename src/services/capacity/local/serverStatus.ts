import { sendFourLetterWord } from '../../../zk/admin/fourLetterWords';
import { parseSrvr } from '../../../zk/admin/metrics';
import { parseProperties } from '../../../zk/admin/serverConfiguration';
import type { ServerMode } from '../../../zk/admin/serverText';
import { ServerCommandError } from '../../../zk/api/serverCommandError';

/** The status reported by a ZooKeeper server on a local port. */
export interface LocalServerStatus {
  /** Undefined while the server is waiting for a quorum. */
  readonly mode: ServerMode | undefined;
  /** The settings from the `conf` command, or undefined if it is unavailable. */
  readonly conf: ReadonlyMap<string, string> | undefined;
}

/** A generous timeout, because a running server may be busy. A closed port fails immediately. */
const TIMEOUT_MS = 5_000;

/**
 * Queries a local server with `srvr` and `conf`. Returns undefined if no ZooKeeper server responds.
 */
export async function queryLocalStatus(port: number): Promise<LocalServerStatus | undefined> {
  const options = { timeoutMs: TIMEOUT_MS };
  try {
    const report = parseSrvr(await sendFourLetterWord('127.0.0.1', port, 'srvr', options));
    if (report === undefined) return undefined;

    const conf = await sendFourLetterWord('127.0.0.1', port, 'conf', options).catch(() => '');
    return { mode: report.mode, conf: conf === '' ? undefined : parseProperties(conf) };
  } catch (error) {
    const isWaiting = ServerCommandError.is(error, 'NotServing');
    return isWaiting ? { mode: undefined, conf: undefined } : undefined;
  }
}

/**
 * Counts the servers that form a working ensemble: one leader with its followers and observers, or
 * a single server.
 */
export function countEnsembleMembers(modes: readonly (ServerMode | undefined)[]): number {
  const count = (...wanted: readonly ServerMode[]): number =>
    modes.filter((mode) => mode !== undefined && wanted.includes(mode)).length;
  if (modes.length === 1) return count('standalone', 'leader', 'follower', 'observer');
  return count('leader') === 1 ? count('leader', 'follower', 'observer') : 0;
}
