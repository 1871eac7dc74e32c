import { setTimeout as sleep } from 'node:timers/promises';
import * as l10n from '@vscode/l10n';
import { UserError } from '../../../base/userError';
import { formatServerLine } from '../../../domain/common/serverLine';
import { collectLines, type ServerLines } from '../../../domain/operations/apply/members';
import type { ZPath } from '../../../domain/znodes/path';
import { ZkError } from '../../../zk/api/errors';
import type { Writer } from '../../../zk/api/writer';

const RETRY_MS = 500;

/** Parses the version of a server's list. It is 0 until `reconfig` is enabled. */
export const listVersionOf = (conf: ReadonlyMap<string, string>): bigint =>
  BigInt(`0x${/^[0-9a-f]{1,16}$/.exec(conf.get('version') ?? '')?.[0] ?? 0}`);

const describeMissingRights = (): string =>
  l10n.t(
    'With reconfigEnabled=true, only reconfig can change the members. Connect as the superuser, or as a user who may write to /zookeeper/config.',
  );

/**
 * Returns why the session can't use `reconfig`. Servers don't say who their superuser is, so this
 * tries a write whose version no znode has. The ACL is checked first. Below a chroot, it finds nothing.
 */
export async function findReconfigRefusal(writer: Writer): Promise<string[]> {
  try {
    await writer.setData('/zookeeper/config' as ZPath, new Uint8Array(), -2);
  } catch (error) {
    if (ZkError.is(error, 'NoAuth')) return [describeMissingRights()];
    if (!ZkError.is(error, 'BadVersion') && !ZkError.is(error, 'NoNode')) throw error;
  }
  return [];
}

/**
 * Refuses new servers without a client port in their line, which `reconfig` rejects. Servers don't
 * report their `clientPortAddress`, and a wrong guess would change where they listen.
 */
export function refusePortless(
  members: ServerLines,
  live: ServerLines,
  clientPort: number,
): string[] {
  const portless = [...members].filter(
    ([id, line]) => !live.has(id) && (line.clientPort ?? line.secureClientPort) === undefined,
  );
  return portless
    .slice(0, 1)
    .map(([id, line]) =>
      l10n.t(
        'reconfig needs the client address in each new server’s line. Give whole lines (in zkw, with --members), such as {0}, where ADDRESS is its clientPortAddress or 0.0.0.0.',
        `server.${id}=${formatServerLine({ ...line, clientHost: 'ADDRESS', clientPort })}`,
      ),
    );
}

/**
 * Checks whether the servers accept `reconfig`. A list keeps its version after `reconfig` is turned
 * off, and nothing reports that, so this tries a change to a version that no list has.
 */
export const isReconfigEnabled = (writer: Writer): Promise<boolean> =>
  writer.reconfig({ leaving: '0' }, 1n).then(
    () => true,
    (error: unknown) => !ZkError.is(error, 'ReconfigDisabled'),
  );

/**
 * Commits a list that differs from the current one only in server `id`. It tries again until the
 * signal aborts if the new voters are not in sync yet, or if the reply is lost.
 * @param readNewest returns the `conf` of the server with the newest list
 * @throws UserError if someone else has changed the members
 */
export async function commitList(
  writer: Writer,
  { id, list }: { id: number; list: ServerLines },
  readNewest: () => Promise<ReadonlyMap<string, string> | undefined>,
  signal: AbortSignal,
): Promise<void> {
  const line = list.get(id);
  const change = line
    ? { joining: `server.${id}=${formatServerLine(line)}` }
    : { leaving: `${id}` };
  for (; ; await sleep(RETRY_MS, undefined, { signal })) {
    const conf = await readNewest();
    if (!conf) continue;
    const live = collectLines(conf);
    const differing = [...live.keys(), ...list.keys()].filter(
      (member) => live.get(member)?.role !== list.get(member)?.role,
    );
    if (differing.length === 0) return;
    if (differing.some((member) => member !== id))
      throw new UserError(l10n.t('Someone else has changed the members.'));
    try {
      return await writer.reconfig(change, listVersionOf(conf), { signal });
    } catch (error) {
      if (ZkError.is(error, 'NoAuth')) throw new UserError(describeMissingRights());
      const transient = [
        'NewConfigNoQuorum',
        'ReconfigInProgress',
        'BadVersion',
        'ConnectionLoss',
        'OperationTimeout',
      ];
      if (!(error instanceof ZkError && transient.includes(error.code))) throw error;
    }
  }
}
