import * as l10n from '../../../base/l10n';
import { UserError } from '../../../base/userError';
import type { AclEntry } from '../../../domain/znodes/acl';
import { displayName } from '../../../domain/znodes/displayName';
import { parentPath, parsePath, ROOT, type ZPath } from '../../../domain/znodes/path';
import { holdsLikelySecret } from '../../../domain/znodes/values/secretValue';
import type { ZkReader } from '../../../zk/api/client';
import { ZkError } from '../../../zk/api/errors';
import { isMasked, maskEntry } from '../../../zk/api/permission';
import { createRetryingReader } from '../../../zk/api/retryingReader';
import { writeFileAtomically } from '../../files/privateFile';
import { skippedZnode } from './ancestors';
import { rebasePath } from './copyPaths';
import type { TreeZnode } from './difference';
import { ExportSummary } from './exportSummary';
import { liveTree, openTree, type LiveTreeOptions } from './openTree';
import { formatClosingLine, formatExportHeader } from './treeComments';
import { formatTree } from './treeFile';
import { zlibCodecs } from './zlibCodecs';
import { writeFolder } from './znodeFolder';

export interface ExportOptions extends Omit<LiveTreeOptions, 'isExcluded'> {
  /** The name of the connection, for the header. */
  readonly name: string;
  /** The connection's chroot, which lets an import recognize a wrong target. */
  readonly chroot?: string;
  /**
   * Whether to include the password hashes of digest ACLs. They are unsalted, so passwords can be guessed
   * from them. A function is called once, when the first hash is found.
   */
  readonly digestIds?: boolean | (() => Promise<boolean>);
  /**
   * The subtrees to leave out, relative to the top. The export marks each like an unreadable znode,
   * so that importing it never deletes them.
   */
  readonly excluded?: readonly ZPath[];
}

/** Exports a subtree as YAML, which it passes to `write` in chunks. */
export async function exportText(
  write: (chunk: string) => Promise<void> | void,
  client: ZkReader,
  top: ZPath,
  options: ExportOptions,
): Promise<ExportSummary> {
  const summary = new ExportSummary();
  for await (const chunk of readYaml(client, top, options, summary)) await write(chunk);
  return summary;
}

/** Passes each znode of an export to `write`, including the skipped ones, with its path below `top`. */
export async function exportEach(
  write: (znode: TreeZnode) => Promise<void>,
  client: ZkReader,
  top: ZPath,
  options: ExportOptions,
): Promise<ExportSummary> {
  await createRetryingReader(client).sync(top);
  const summary = new ExportSummary();
  for await (const znode of exportedZnodes(client, top, options, summary)) await write(znode);
  return summary;
}

async function* readYaml(
  client: ZkReader,
  top: ZPath,
  options: ExportOptions,
  summary: ExportSummary,
): AsyncGenerator<string> {
  await createRetryingReader(client).sync(top);
  yield formatExportHeader(options.name, top, client.lastZxid, options.chroot);
  yield* formatTree(exportedZnodes(client, top, options, summary));
  yield formatClosingLine(client.lastZxid);
}

/**
 * Exports a subtree to a YAML file. If it rejects, an existing file stays as it was.
 * @throws `UserError` if the file is an earlier export with a value that is unreadable now
 */
export async function exportFile(
  file: string,
  client: ZkReader,
  top: ZPath,
  options: ExportOptions,
): Promise<ExportSummary> {
  const summary = new ExportSummary();
  const unreadable = new Set<ZPath>();
  const onZnode = (znode: TreeZnode): void => {
    if (znode.isClosed) unreadable.add(znode.path);
    options.onZnode?.(znode);
  };

  async function* read(): AsyncGenerator<string> {
    yield* readYaml(client, top, { ...options, onZnode }, summary);
    if (unreadable.size === 0) return;

    // A file that is missing, or isn't an export, has no values to lose.
    const earlier = await openTree(file).catch(() => undefined);
    for await (const { path, data } of earlier?.znodes() ?? []) {
      if (!data || !unreadable.has(path)) continue;
      throw new UserError(
        l10n.t(
          '{0} was not replaced, because it has {1}, which is unreadable now. Sign in, or choose another file.',
          file,
          displayName(rebasePath(path, ROOT, top)),
        ),
      );
    }
  }

  await writeFileAtomically(file, read());
  return summary;
}

/** Exports a subtree into a new or empty folder. Nothing is left behind if it rejects. */
export async function exportFolder(
  folder: string,
  client: ZkReader,
  top: ZPath,
  options: ExportOptions,
): Promise<ExportSummary> {
  await createRetryingReader(client).sync(top);
  const summary = new ExportSummary();
  const origin = { path: top, chroot: parsePath(options.chroot ?? '') };
  await writeFolder(folder, exportedZnodes(client, top, options, summary), origin);
  return summary;
}

/**
 * Streams the znodes of an export, with paths relative to `top` and password hashes masked. It fails
 * if none can be exported, so that an empty export never replaces an earlier one.
 * @throws `UserError` if `top` is ephemeral, or `ZkError` if it is unreadable
 */
async function* exportedZnodes(
  client: ZkReader,
  top: ZPath,
  { digestIds = false, chroot = '', onZnode, excluded = [], ...options }: ExportOptions,
  summary: ExportSummary,
): AsyncGenerator<TreeZnode> {
  let include = digestIds;
  let hasData = false;
  const tops = new Set<ZPath | undefined>(excluded.map((path) => rebasePath(path, ROOT, top)));
  const isExcluded = (path: ZPath): boolean => tops.size > 0 && tops.has(parentPath(path));
  for await (const znode of liveTree(client, top, { ...options, isExcluded })) {
    const path = rebasePath(znode.path, ROOT, top);
    const isLeftOut = excluded.includes(znode.path);
    // An export has the names of the znodes that it skips, too.
    const data = (isLeftOut || znode.isEphemeral ? undefined : znode.data) ?? new Uint8Array();
    if (holdsLikelySecret(chroot + path, data, zlibCodecs)) summary.secrets.add(path);
    if (isLeftOut) {
      yield skippedZnode(znode.path, znode.isEphemeral);
      continue;
    }

    onZnode?.(znode);
    if (znode.isEphemeral && znode.path === ROOT) {
      throw new UserError(l10n.t('{0} is ephemeral, so nothing was exported.', top));
    }

    hasData ||= znode.data !== undefined;
    if (!znode.data || znode.isEphemeral) {
      summary[znode.isEphemeral ? 'ephemerals' : 'unreadable']++;
      yield znode;
      continue;
    }

    summary.znodes++;
    if (!znode.acl?.some(({ scheme }) => scheme === 'digest')) {
      yield znode;
      continue;
    }

    if (typeof include === 'function' && znode.acl.some(hasHash)) include = await include();

    const acl = include === true ? znode.acl : znode.acl.map(maskEntry);
    if (isMasked(acl)) summary.masked.add(path);
    yield { ...znode, acl };
  }

  if (!hasData) throw new ZkError('NoAuth', `read ${top}`, top);
}

function hasHash(entry: AclEntry): boolean {
  return entry.scheme === 'digest' && !isMasked([entry]);
}
