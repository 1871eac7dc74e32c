import * as l10n from '@vscode/l10n';
import { equalBytes } from '../../domain/values/bytes';
import type { AclEntry } from '../../domain/znode/acl';
import { lineage, ROOT, type ZPath } from '../../domain/znode/path';
import type { ZnodeStat } from '../../domain/znode/stat';
import { isMasked } from '../../zk/edit/permission';
import { recordWrite, type Change, type LeftZnode } from '../../zk/edit/undo';
import { ZkError } from '../../zk/errors';
import { presenceOf } from '../../zk/presence';
import type { Session } from '../../zk/sessions';
import { baseOf } from './bases';
import type { Address, SavePorts } from './save';

const NO_DATA = new Uint8Array(0);

/** What became of the offer; `again` when somebody else has changed what is there meanwhile. */
type Recreation = ZnodeStat | 'again' | 'cancelled';

/**
 * Creates a deleted znode again, with those above it that are gone too, when the user wants it.
 *
 * @param reason why it is asked
 */
export async function recreate(
  address: Address,
  reason: string,
  data: () => Uint8Array,
  ports: SavePorts,
): Promise<Recreation> {
  const { session, path } = address;
  const { ui, nameOf, undo } = ports;
  const missing = await missingAbove(session, path);
  const detail = [
    l10n.t(
      'Connection: {0}. You can re-create it with this text, as a persistent znode with its parent’s access list.',
      nameOf(session.id),
    ),
    ...(missing.length > 0
      ? [l10n.t('Also re-created, without data: {0}', missing.join(', '))]
      : []),
  ];
  const actions = [{ label: l10n.t('Create Again'), value: true }];
  const isWanted = await ui.decide({ message: reason, detail: detail.join('\n'), actions });
  if (isWanted !== true) return 'cancelled';

  const who = { connectionId: session.id, connectionName: nameOf(session.id) };
  const change: Change = { ...who, kind: 'create', paths: [path] };
  const nearest = lineage(path).at(-2 - missing.length) ?? ROOT;
  const { acl } = await session.client.getAcl(nearest);
  if (isMasked(acl)) {
    throw new Error(
      l10n.t('the access list of its parent cannot be read; create it in the Clusters view'),
    );
  }
  try {
    return await recordWrite(undo, change, [], () => create(address, data(), missing, acl));
  } catch (error) {
    if (ZkError.is(error, 'NodeExists') || ZkError.is(error, 'NoNode')) return 'again';
    throw error;
  }
}

/** From the top down. The root is never made: a chroot that is missing is the connection's fault. */
async function missingAbove({ client }: Session, path: ZPath): Promise<ZPath[]> {
  const above = lineage(path).slice(1, -1);
  const found = await Promise.all(above.map((at) => presenceOf(client, at)));
  return above.filter((_, index) => found[index] === undefined);
}

async function create(
  { session: { client, writer }, path }: Address,
  data: Uint8Array,
  missing: readonly ZPath[],
  acl: readonly AclEntry[],
): Promise<{ result: ZnodeStat; left: LeftZnode[] }> {
  if (missing.length === 0) await writer.create(path, data, { acl });
  else {
    const step = (at: ZPath, data: Uint8Array) => ({
      type: 'create' as const,
      path: at,
      data,
      acl,
    });
    await writer.transaction([...missing.map((at) => step(at, NO_DATA)), step(path, data)]);
  }
  const now = await client.getData(path);
  // Somebody may have made another one since, which the text does not come from.
  const isOther = now.stat.version === 0 && !equalBytes(now.data, data);
  const czxid = isOther ? 0n : now.stat.czxid;
  // Not the version that it has now: somebody may have written into it since.
  const result = { ...now.stat, czxid, version: 0 };
  const above = await Promise.all(missing.map((at) => client.exists(at).catch(() => undefined)));
  const parents = missing.flatMap((at, index) => {
    const stat = above[index];
    return stat ? [{ path: at, czxid: stat.czxid, version: 0 }] : [];
  });
  return { result, left: [...parents, { path, ...baseOf(result), data }] };
}
