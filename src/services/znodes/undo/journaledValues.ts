import { isWithin, type ZPath } from '../../../domain/znodes/path';
import { sameZnode, type ValueVersion } from '../../../domain/znodes/stat';
import type { SeenValue } from '../../../domain/znodes/values/history';
import { matchPlace, PENDING_ZNODE, type AfterImage, type UndoStore } from './journal';

/** The history of one znode, according to the undo journal. */
export interface JournaledValues {
  /** The values that our changes overwrote, deleted or wrote, oldest change first. */
  readonly values: readonly SeenValue[];
  /** The znode's state after each of our changes. */
  readonly afterImages: readonly AfterImage[];
  /** The revisions that we wrote and later undid. Undoing a change removes its journal entry. */
  readonly undone: readonly ValueVersion[];
}

/** Collects a znode's earlier values from the journal entries of all windows. */
export async function readJournaledValues(
  store: Pick<UndoStore, 'list' | 'read'>,
  connectionId: string,
  path: ZPath,
): Promise<JournaledValues> {
  const values: SeenValue[] = [];
  const afterImages: AfterImage[] = [];
  const undone: ValueVersion[] = [];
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
    if (!after || sameZnode(after, PENDING_ZNODE)) continue;
    afterImages.push(after);
    if (before && after.restores) undone.push(before.stat);
    if (after.data) values.push({ ...after, data: after.data, time });
  }

  return { values, afterImages, undone };
}
