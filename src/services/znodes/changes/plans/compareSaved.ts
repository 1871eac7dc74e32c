import { isWithin, ROOT, type ZPath } from '../../../../domain/znodes/path';
import { isEphemeral } from '../../../../domain/znodes/stat';
import type { ZkReader } from '../../../../zk/api/client';
import { ZkError } from '../../../../zk/api/errors';
import { HIDDEN_ACL } from '../../../../zk/api/permission';
import { readPresence, statOf } from '../../../../zk/api/presence';
import type { RateLimiter } from '../../../../zk/api/rateLimiter';
import { rebasePath } from '../../subtree/copyPaths';
import {
  collectDifferences,
  differences,
  type Difference,
  type DifferenceLimit,
  type TreeZnode,
} from '../../subtree/difference';
import { followKeyLayout } from '../../subtree/keyLayout';
import { liveTree, type SavedTree } from '../../subtree/openTree';
import { readZnodes, splitIntoBatches } from '../beforeImages';

export interface CompareSavedOptions {
  /** The server path that corresponds to the root of the saved subtree. */
  readonly top: ZPath;
  readonly rateLimiter: RateLimiter;
  /** Also report znodes that exist only on the server. This requires reading the whole subtree. */
  readonly isWhole: boolean;
  readonly limit: DifferenceLimit;
  /** Called with the absolute path of each znode on the server that can't be read, and so not compared. */
  readonly onUnreadable?: (path: ZPath) => void;
  /** See `differences`. */
  readonly onUncompared?: (path: ZPath, isOnBothSides: boolean) => void;
  /** Called for each znode that is read from the server. */
  readonly onZnode?: () => void;
}

const ZNODES_PER_BATCH = 100;

/** Compares a saved subtree (the left side) with the live subtree at `top` (the right side). */
export async function compareSaved(
  source: SavedTree,
  client: ZkReader,
  { top, rateLimiter, isWhole, limit, onUnreadable, onUncompared, onZnode }: CompareSavedOptions,
): Promise<Difference[]> {
  const saved = await followKeyLayout(source, client, top, rateLimiter);
  const report = ({ path, data }: TreeZnode): void => {
    if (!data) onUnreadable?.(rebasePath(path, ROOT, top));
    onZnode?.();
  };
  async function* compareCounterparts(): AsyncGenerator<Difference> {
    const counterparts = new Counterparts(client, top, rateLimiter);
    for await (const group of inGroups(saved.znodes())) {
      const present = await counterparts.read(group.filter(({ ignored }) => ignored !== 'hidden'));
      present.forEach(report);
      yield* differences(group, present, onUncompared);
    }
  }
  const readWhole = () => emptyIfMissing(liveTree(client, top, { rateLimiter, onZnode: report }));
  const compared = isWhole
    ? differences(saved.znodes(), readWhole(), onUncompared)
    : compareCounterparts();
  const found = await collectDifferences(compared, limit);
  const known = new Set(found.map(({ path }) => path));
  for (const path of saved.deletes) {
    const subtree = emptyIfMissing(liveTree(client, rebasePath(path, ROOT, top), { rateLimiter }));
    for await (const right of subtree) {
      const at = rebasePath(right.path, ROOT, path);
      if (right.isEphemeral || known.has(at)) continue;
      found.push({ ...SAME, path: at, left: undefined, right: { ...right, path: at } });
    }
  }
  return found;
}

const SAME = { data: false, acl: false, kind: false };

/** Treats a subtree whose root doesn't exist as empty. */
export async function* emptyIfMissing(tree: AsyncGenerator<TreeZnode>): AsyncGenerator<TreeZnode> {
  try {
    yield* tree;
  } catch (error) {
    if (!ZkError.is(error, 'NoNode')) throw error;
  }
}

async function* inGroups(znodes: AsyncIterable<TreeZnode>): AsyncGenerator<TreeZnode[]> {
  const group: TreeZnode[] = [];
  for await (const znode of znodes) {
    if (group.push(znode) === ZNODES_PER_BATCH) yield group.splice(0);
  }
  yield group;
}

/** Reads the live counterparts of saved znodes, which must come in tree order. */
class Counterparts {
  /** The top of the latest subtree that the server lacks. Nothing below it needs a request. */
  private missing: ZPath | undefined;

  constructor(
    private readonly client: ZkReader,
    private readonly top: ZPath,
    private readonly rateLimiter: RateLimiter,
  ) {}

  /** Returns those that exist, in the same order. */
  async read(group: readonly TreeZnode[]): Promise<TreeZnode[]> {
    const { client, top, rateLimiter } = this;
    rateLimiter.signal?.throwIfAborted();
    const paths = group
      .map(({ path }) => rebasePath(path, ROOT, top))
      .filter((path) => this.mayExist(path));
    // Sizes come first: the server builds a whole reply in memory, however large its values are.
    const sized = await rateLimiter.map(paths, (path) => readAclAndSize(client, path), 'read');
    for (const { path, acl } of sized) if (!acl && this.mayExist(path)) this.missing = path;
    const hidden = new Set<ZPath>();
    const readStat = async (path: ZPath) => {
      const presence = await readPresence(client, path);
      if (presence === 'hidden') hidden.add(path);
      return statOf(presence);
    };
    const present: TreeZnode[] = [];
    for (const batch of splitIntoBatches(sized.filter(({ acl }) => acl))) {
      const batchPaths = batch.map(({ path }) => path);
      const states = await readZnodes(client, rateLimiter, batchPaths, readStat);
      for (const [index, { path, acl }] of batch.entries()) {
        const { data, stat } = states[index] ?? {};
        if (!stat && !hidden.has(path)) continue;
        const below = rebasePath(path, top, ROOT);
        present.push({ path: below, data, acl, isEphemeral: !!stat && isEphemeral(stat), stat });
      }
    }
    return present;
  }

  private mayExist(path: ZPath): boolean {
    return this.missing === undefined || !isWithin(path, this.missing);
  }
}

/** `acl` is undefined if the znode is missing. If it is unreadable, the server sends no value either. */
async function readAclAndSize(client: ZkReader, path: ZPath) {
  try {
    const { acl, stat } = await client.getAcl(path);
    return { path, acl, dataLength: stat.dataLength };
  } catch (error) {
    if (!ZkError.is(error, 'NoAuth') && !ZkError.is(error, 'NoNode')) throw error;
    return { path, acl: ZkError.is(error, 'NoAuth') ? HIDDEN_ACL : undefined, dataLength: 0 };
  }
}
