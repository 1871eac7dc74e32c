import { isWithin, type ZPath } from '../../../domain/znodes/path';
import type { EarlierValue } from '../../../domain/znodes/values/history';
import {
  matchPlace,
  PENDING_CZXID,
  type AfterImage,
  type Revision,
  type UndoStore,
} from './journal';

/** The history of one znode, according to the undo journal. */
export interface JournaledValues {
  /** The values that our changes overwrote, deleted or wrote, oldest change first. */
  readonly values: readonly Omit<EarlierValue, 'id'>[];
  /** The znode's state after each of our changes. */
  readonly afterImages: readonly AfterImage[];
  /** The revisions that we wrote and then undid, which removed their own entries. */
  readonly undone: readonly Revision[];
}

/** Collects a znode's earlier values from the journal entries of all windows. */
export async function readJournaledValues(
  store: Pick<UndoStore, 'list' | 'read'>,
  connectionId: string,
  path: ZPath,
): Promise<JournaledValues> {
  const values: Omit<EarlierValue, 'id'>[] = [];
  const afterImages: AfterImage[] = [];
  const undone: Revision[] = [];
  for (const { id, time, kind, paths, place } of (await store.list(connectionId)).toReversed()) {
    // Skip ACL changes, which journal no data, and entries recorded against other servers.
    if (kind === 'setAcl' || matchPlace(place) !== 'same') continue;
    if (!paths.some((root) => isWithin(path, root))) continue;
    const record = await store.read(id);
    const before = record?.beforeImages.find((znode) => znode.path === path);
    const after = record?.afterImages.find((znode) => znode.path === path);
    // Only the ACL of this znode was changed.
    if (before && before.stat.version === after?.version) continue;
    if (before) values.push({ data: before.data, ...before.stat });
    if (!after || after.czxid === PENDING_CZXID) continue;
    afterImages.push(after);
    if (before && after.restores) undone.push(before.stat);
    if (after.data) values.push({ ...after, data: after.data, mtime: time });
  }
  return { values, afterImages, undone };
}
