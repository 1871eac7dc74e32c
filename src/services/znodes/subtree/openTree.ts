import { stat } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { codeOf, messageOf } from '../../../base/assert';
import { isObject, tryParseJson } from '../../../base/json';
import * as l10n from '../../../base/l10n';
import { UserError } from '../../../base/userError';
import {
  decodeTextFile,
  decodeTextFileLeniently,
  decodeTextStream,
} from '../../../domain/common/textFile';
import { findLeastCounter } from '../../../domain/znodes/names';
import { ROOT, type ZPath } from '../../../domain/znodes/path';
import { isEphemeral, nextSequence, type ZnodeStat } from '../../../domain/znodes/stat';
import type { BulkReader } from '../../../zk/api/retryingReader';
import { savedZnode } from './ancestors';
import { getConfigFormat, readConfigContent, readConfigFile } from './configFiles';
import { rebasePath } from './copyPaths';
import type { TreeZnode } from './difference';
import { hasExportTraces } from './exportTraces';
import { isForeignExport, readForeignText, unsupportedFormat } from './foreignFiles';
import { MemoryBudget } from './memoryBudget';
import { EncodingError } from './propertiesFile';
import { openFolder } from './readFolder';
import { readTreeInBatches, type ReadTreeOptions } from './readTree';
import { DataFolderError } from './serverFiles';
import { openSourceFile, readAll, readStart, readValueFile, type SourceFile } from './sourceFile';
import { parseExportOrigin, type ExportOrigin } from './treeComments';
import { openTreeFile } from './treeFile';

export interface LiveTreeOptions extends Pick<
  ReadTreeOptions,
  'rateLimiter' | 'onClosed' | 'isExcluded'
> {
  /** Called for each znode. */
  readonly onZnode?: ((znode: TreeZnode) => void) | undefined;
}

/** Streams a subtree from the server, with paths relative to `top`. */
export async function* liveTree(
  client: BulkReader,
  top: ZPath,
  { onZnode, ...options }: LiveTreeOptions,
): AsyncGenerator<TreeZnode> {
  // Keeper's figure is only an upper bound, so there the children say how far it has counted.
  const leastCounters = new Map<ZPath, number>();
  const selectChildren = (path: ZPath, names: readonly string[], own: ZnodeStat | undefined) => {
    const least = client.isKeeper && own ? findLeastCounter(names, nextSequence(own)) : undefined;
    if (least !== undefined) leastCounters.set(path, least);
    return names;
  };

  const reading = { ...options, data: true, acl: true, selectChildren };
  for await (const batch of readTreeInBatches(client, top, reading)) {
    for (const found of batch) {
      options.rateLimiter.signal?.throwIfAborted();
      const { acl, stat: znodeStat } = found;
      const path = rebasePath(found.path, top, ROOT);
      // Without its ACL, a copy of the value could end up with wider access.
      const isClosed = found.error !== undefined || acl === undefined;
      const counter = client.isKeeper
        ? leastCounters.get(found.path)
        : znodeStat && nextSequence(znodeStat);
      const znode: TreeZnode = {
        path,
        data: isClosed ? undefined : found.data,
        acl,
        isEphemeral: znodeStat !== undefined && isEphemeral(znodeStat),
        stat: znodeStat,
        isClosed,
        nextSequence: counter,
      };
      onZnode?.(znode);
      yield znode;
    }
  }
}

/** A subtree stored in a file or folder, by us or by another tool. */
export interface SavedTree {
  readonly znodes: () => AsyncIterable<TreeZnode>;
  /** For a configuration file, its znodes, which `followKeyLayout` may move. */
  readonly keys?: readonly TreeZnode[];
  /** For a folder, the names of the znodes directly below its top, without the skipped ones. */
  readonly childNames?: readonly string[];
  /** Znodes to delete. Only zkui files specify these. */
  readonly deletes: readonly ZPath[];
  /**
   * Whether the source is known to be whole: our own export with its header and closing line, or with a
   * finished manifest. False for every source that can't be checked.
   */
  readonly isComplete: boolean;
  /** Whether it may lack its end unnoticed. Unlike a file, a folder has no end to lose. */
  readonly mayBeTruncated: boolean;
  /** The znode that it was exported from, if it says so. */
  readonly origin?: ExportOrigin | undefined;
}

/**
 * A file that isn't an export and can't be split into keys. It can still be the value of one znode.
 */
export class OrdinaryFileError extends UserError {}

/** Whether `openAsValue` is worth suggesting for a file. A pipe's size is unknown, and counts as 0. */
export async function fitsIntoValue(path: string, maxBytes: number): Promise<boolean> {
  return (await stat(path)).size <= maxBytes;
}

/** Opens any file as a single znode, whose value it is. Rejects if it has more than `maxBytes`. */
export async function openAsValue(path: string, maxBytes: number): Promise<SavedTree> {
  const znode = { ...savedZnode(ROOT, await readValueFile(path, maxBytes)), isRawInput: true };
  return { ...fromList([znode]), deletes: [], mayBeTruncated: true };
}

/**
 * Opens a file, a pipe or a folder and checks all of it. Rejects if it is empty, truncated, undecodable or
 * in an unsupported format. Later, `znodes` rejects if the source no longer has what was checked.
 * @param keptBytes see `openTreeFile`
 * @param charset the encoding of a properties file. If it doesn't fit, this rejects with `EncodingError`.
 */
export async function openTree(path: string, keptBytes = 0, charset?: string): Promise<SavedTree> {
  const isFolder = (await stat(path)).isDirectory();
  try {
    const { isEmpty, ...tree } = await (isFolder
      ? openFolder(path)
      : openFile(path, keptBytes, charset));
    if (!isEmpty) return { deletes: [], mayBeTruncated: !isFolder && !tree.isComplete, ...tree };
    throw new UserError(l10n.t('It contains no znodes. Check that the export succeeded.'));
  } catch (cause) {
    // These errors already name the file.
    if (codeOf(cause) !== undefined || cause instanceof DataFolderError) throw cause;
    if (cause instanceof EncodingError) throw cause; // The caller asks for the encoding.

    const Failure = cause instanceof OrdinaryFileError ? OrdinaryFileError : UserError;
    throw new Failure(`${path}: ${messageOf(cause)}`, { cause });
  }
}

async function openFile(path: string, keptBytes: number, charset: string | undefined) {
  const file = await openSourceFile(path);
  const start = decodeTextFileLeniently(await readStart(file));
  if (start.startsWith('PK\u0003\u0004')) {
    const isBurry = /\.burrymeta|\d{10}\/.*content/.test(start);
    if (isBurry) throw unsupportedFormat('burry');
    throw new OrdinaryFileError(
      l10n.t('This is a ZIP archive. Extract it, then import the folder.'),
    );
  }

  if (isJsonListing(start)) {
    throw new UserError(
      l10n.t(
        'The output of zkw export --json can’t be imported. Export the znodes without --json.',
      ),
    );
  }

  if (hasExportTraces(path, start)) return openExport(file, start, keptBytes);

  const format = getConfigFormat(path);
  const content = format && (await readConfigContent(file()).catch(rejectAsOrdinary));
  // An export that has lost its start may show what it is only further down.
  if (content && hasExportTraces(path, decodeTextFileLeniently(content))) {
    return openExport(file, start, keptBytes);
  }

  try {
    if (!content) return await openExport(file, start, keptBytes);

    const keys = readConfigFile(format, content, charset);
    return { ...fromList(keys), keys };
  } catch (cause) {
    return rejectAsOrdinary(cause);
  }
}

/** Whether a file starts with a line of `zkw export --json`. */
function isJsonListing(start: string): boolean {
  const first = tryParseJson(start.split('\n', 1)[0] ?? '');
  return isObject(first) && /^path,data(?:Base64)?,acl$/.test(Object.keys(first).join());
}

function rejectAsOrdinary(cause: unknown): never {
  if (codeOf(cause) !== undefined || cause instanceof EncodingError) throw cause;
  throw new OrdinaryFileError(messageOf(cause), { cause });
}

async function openExport(file: SourceFile, start: string, keptBytes: number) {
  if (isForeignExport(start)) {
    const content = await readAll(file());
    new MemoryBudget().requireRoomToParse(content.length);
    const { znodes, ...rest } = readForeignText(decodeTextFile(content));
    return { ...fromList(znodes), ...rest };
  }

  const tree = await openTreeFile(() => decodeTextStream(file()), keptBytes);
  return { ...tree, origin: parseExportOrigin(start) };
}

function fromList(list: readonly TreeZnode[]) {
  const znodes = (): AsyncIterable<TreeZnode> => Readable.from(list);
  return { znodes, isComplete: false, isEmpty: list.length === 0 };
}
