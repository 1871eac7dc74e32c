import { array, assert, boolean, constantFrom, property, record } from 'fast-check';
import { expect, test } from 'vitest';
import { baseName, parentPath, ROOT, type ZPath } from '../../../../../src/domain/znodes/path';
import type { ZnodeStat } from '../../../../../src/domain/znodes/stat';
import { KnownZnodes } from '../../../../../src/services/znodes/feed/knownZnodes';
import { effort } from '../../../../tools/vitest/long';

const PATHS = ['/a', '/a/x', '/a/lock-0000000001', '/b'] as ZPath[];
const anyWrite = record({ path: constantFrom(...PATHS), deletes: boolean() });
const anyRounds = array(record({ isGap: boolean(), writes: array(anyWrite) }));

type Tree = Map<ZPath, { czxid: bigint; version: number }>;

const childrenOf = (tree: Tree, path: ZPath): ZPath[] =>
  PATHS.filter((child) => tree.has(child) && parentPath(child) === path);

/** Reads a tree from the top, as a feed does. */
function scan(known: KnownZnodes, tree: Tree, sentAt: number, path = ROOT): void {
  const children = childrenOf(tree, path);
  known.compareStat(path, { ...tree.get(path), numChildren: children.length } as ZnodeStat, sentAt);
  known.compareNames(path, children.map(baseName), sentAt);
  for (const child of children) scan(known, tree, sentAt, child);
}

/** Lists the fewest changes that explain how one znode differs. */
function compare(before: Tree, after: Tree, path: ZPath): string[] {
  const old = before.get(path);
  const now = after.get(path);
  if (old?.czxid === now?.czxid) return old?.version === now?.version ? [] : ['dataChanged'];
  return [...(old ? ['deleted'] : []), ...(now ? ['created'] : [])];
}

test('reports each watched write once, and exactly the net changes of each gap', () => {
  assert(
    property(anyRounds, (rounds) => {
      let zxid = 0n;
      const tree: Tree = new Map([[ROOT, { czxid: zxid, version: 0 }]]);
      const seen: { type: string; path: ZPath; isInferred: boolean }[] = [];
      const known = new KnownZnodes(100, (change) => seen.push(change));
      scan(known, tree, Infinity);
      for (const { isGap, writes } of rounds) {
        const before = new Map(tree);
        for (const { path, deletes } of writes) {
          if (!tree.has(parentPath(path) ?? ROOT)) continue;

          const old = tree.get(path);
          const isDeleted = old && deletes && childrenOf(tree, path).length === 0;
          const type = isDeleted ? 'deleted' : old ? 'dataChanged' : 'created';
          if (isDeleted) tree.delete(path);
          else tree.set(path, { czxid: old?.czxid ?? ++zxid, version: old ? old.version + 1 : 0 });
          if (isGap) continue;
          known.apply(type, path, false);
          expect(seen.splice(0)).toMatchObject([{ type, path, isInferred: false }]);
        }

        // Replies that were overtaken by the events must change nothing.
        scan(known, before, 0);
        scan(known, tree, Infinity);
        const found = seen.splice(0);
        expect(found.filter(({ isInferred }) => !isInferred)).toEqual([]);
        expect(
          PATHS.map((at) => found.filter(({ path }) => path === at).map(({ type }) => type)),
        ).toEqual(PATHS.map((at) => (isGap ? compare(before, tree, at) : [])));
        expect(new Set(known.paths)).toEqual(new Set(tree.keys()));
      }
    }),
    { numRuns: effort(100, 5_000) },
  );
});
