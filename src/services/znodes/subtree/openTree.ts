import { stat } from 'node:fs/promises';
import { Readable } from 'node:stream';
import * as l10n from '@vscode/l10n';
import { codeOf, messageOf } from '../../../base/assert';
import { UserError } from '../../../base/userError';
import {
  decodeTextFile,
  decodeTextFileLeniently,
  decodeTextStream,
} from '../../../domain/common/textFile';
import { ROOT, type ZPath } from '../../../domain/znodes/path';
import { isEphemeral, nextSequence } from '../../../domain/znodes/stat';
import type { ZkReader } from '../../../zk/api/client';
import { rebasePath } from './copyPaths';
import type { TreeZnode } from './difference';
import { isForeign, readForeignText, unsupportedFormat } from './foreignFiles';
import { openFolder } from './readFolder';
import { readTree, type ReadTreeOptions } from './readTree';
import { openSourceFile, readAll, readStart } from './sourceFile';
import { openTreeFile } from './treeFile';

export interface LiveTreeOptions extends Pick<ReadTreeOptions, 'rateLimiter' | 'onClosed'> {
  /** Called for each znode. */
  readonly onZnode?: ((znode: TreeZnode) => void) | undefined;
}

/** Streams a subtree from the server, with paths relative to `top`. */
export async function* liveTree(
  client: ZkReader,
  top: ZPath,
  { onZnode, ...options }: LiveTreeOptions,
): AsyncGenerator<TreeZnode> {
  for await (const found of readTree(client, top, { ...options, data: true, acl: true })) {
    const { acl, stat: znodeStat } = found;
    const path = rebasePath(found.path, top, ROOT);
    // Without its ACL, a copy of the value could end up with wider access.
    const isClosed = found.error !== undefined || acl === undefined;
    const znode: TreeZnode = {
      path,
      data: isClosed ? undefined : found.data,
      acl,
      isEphemeral: znodeStat !== undefined && isEphemeral(znodeStat),
      stat: znodeStat,
      isClosed,
      ...(znodeStat && { nextSequence: nextSequence(znodeStat) }),
    };
    onZnode?.(znode);
    yield znode;
  }
}

/** A subtree stored in a file or folder, by us or by another tool. */
export interface SavedTree {
  readonly znodes: () => AsyncIterable<TreeZnode>;
  /** Znodes to delete. Only zkui files specify these. */
  readonly deletes: readonly ZPath[];
  /**
   * Whether the source is known to be whole: our own export with its header and closing line, or with a
   * finished manifest. False for every source that can't be checked.
   */
  readonly isComplete: boolean;
  /** Whether it may lack its end unnoticed. Unlike a file, a folder has no end to lose. */
  readonly mayBeTruncated: boolean;
}

/**
 * Opens a file, a pipe or a folder and checks all of it. Rejects if it is empty, truncated, undecodable or
 * in an unsupported format. Later, `znodes` rejects if the source no longer has what was checked.
 * @param keptBytes see `openTreeFile`
 */
export async function openTree(path: string, keptBytes = 0): Promise<SavedTree> {
  const isFolder = (await stat(path)).isDirectory();
  try {
    const { isEmpty, ...tree } = await (isFolder ? openFolder(path) : openFile(path, keptBytes));
    if (!isEmpty) return { deletes: [], mayBeTruncated: !isFolder && !tree.isComplete, ...tree };
    throw new UserError(l10n.t('It contains no znodes. Check that the export succeeded.'));
  } catch (cause) {
    if (codeOf(cause) !== undefined) throw cause; // Node's errors already name the file
    throw new UserError(`${path}: ${messageOf(cause)}`, { cause });
  }
}

async function openFile(path: string, keptBytes: number) {
  const file = await openSourceFile(path);
  const start = decodeTextFileLeniently(await readStart(file));
  if (start.startsWith('PK\u0003\u0004')) {
    const isBurry = /\.burrymeta|\d{10}\/.*content/.test(start);
    if (isBurry) throw unsupportedFormat('burry');
    throw new UserError(l10n.t('This is a ZIP archive. Extract it, then import the folder.'));
  }
  if (isForeign(start)) {
    const { znodes, deletes } = readForeignText(decodeTextFile(await readAll(file())));
    const stream = (): AsyncIterable<TreeZnode> => Readable.from(znodes);
    return { znodes: stream, deletes, isComplete: false, isEmpty: znodes.length === 0 };
  }
  return openTreeFile(() => decodeTextStream(file()), keptBytes);
}
