import { hash } from 'node:crypto';
import { groupBy } from '../../../../../domain/common/groupBy';
import type { EditedZnode, PastZnode } from '../../../../../domain/znodes/episodes/editedZnodes';
import { baseName, childPath, parentPath, type ZPath } from '../../../../../domain/znodes/path';
import { NULL_DATA } from '../../../../../zk/wire/nullData';
import { computeChecksum } from '../../../undo/journal';
import { groupByDepth } from '../../levels';

/**
 * Recognizes moves, for which ZooKeeper has no operation: a created subtree that has the same names
 * and values as a deleted one. Returns the old path of each moved znode, by its new path.
 */
export function findMoves(znodes: ReadonlyMap<ZPath, EditedZnode>): Map<ZPath, ZPath> {
  const list = (pick: (znode: EditedZnode) => PastZnode | false | undefined): Subtree[] =>
    describeSubtrees(
      [...znodes].flatMap(([path, znode]) => {
        const state = pick(znode);
        return state && state.stat.ephemeralOwner === 0n ? [{ path, state }] : [];
      }),
    );
  const created = list(({ before, after }) => !before && after);
  const deleted = created.length > 0 ? list(({ before, after }) => !after && before) : [];

  const sameName = groupBy(deleted, ({ path, digest }) => digest + baseName(path));
  const anyName = groupBy(deleted, ({ digest }) => digest);
  const sources = new Map<ZPath, ZPath>();
  const taken = new Set<ZPath>();
  const takeFree = (candidates: Subtree[] = []): ZPath | undefined => {
    for (let next = candidates.pop(); next; next = candidates.pop()) {
      if (!taken.has(next.path) && !hasTakenPart.has(next.path)) return next.path;
    }

    return undefined;
  };

  const hasTakenPart = new Set<ZPath | undefined>();
  const take = (target: ZPath, source: ZPath, children: ReadonlyMap<ZPath, Subtree>): void => {
    sources.set(target, source);
    taken.add(source);
    for (const name of children.get(target)?.names ?? []) {
      take(childPath(target, name), childPath(source, name), children);
    }
  };

  const byPath = new Map(created.map((subtree) => [subtree.path, subtree]));
  for (const { path, digest, isBlank } of created) {
    if (sources.has(path)) continue;

    const source =
      takeFree(sameName.get(digest + baseName(path))) ??
      (isBlank ? undefined : takeFree(anyName.get(digest)));
    if (!source) continue;

    take(path, source, byPath);
    for (let above = parentPath(source); above; above = parentPath(above)) hasTakenPart.add(above);
  }

  return sources;
}

interface Subtree {
  readonly path: ZPath;
  /** The names of its children. */
  readonly names: readonly string[];
  /** Covers all values, and all names but its own. */
  readonly digest: string;
  /** Without a value or children, only its name can identify it. */
  readonly isBlank: boolean;
}

/** Returns parents first. */
function describeSubtrees(znodes: readonly { path: ZPath; state: PastZnode }[]): Subtree[] {
  const below = new Map<ZPath | undefined, Subtree[]>();
  const subtrees: Subtree[] = [];
  for (const { path, state } of groupByDepth(znodes).toReversed().flat()) {
    const children = below.get(path) ?? [];
    const parts = children.map((child) => `${child.digest}${baseName(child.path)}`).sort();
    const subtree = {
      path,
      names: children.map((child) => baseName(child.path)),
      digest: hash('sha256', [computeChecksum(state.data ?? NULL_DATA), ...parts].join('/')),
      isBlank: !state.data?.length && children.length === 0,
    };
    subtrees.push(subtree);

    const siblings = below.get(parentPath(path)) ?? [];
    siblings.push(subtree);
    below.set(parentPath(path), siblings);
  }

  return subtrees.reverse();
}
