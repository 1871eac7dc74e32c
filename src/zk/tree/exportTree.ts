import { rename, rm, writeFile } from 'node:fs/promises';
import { formatZxid } from '../../domain/znode/format';
import type { ZPath } from '../../domain/znode/path';
import type { ZkReader } from '../client';
import { liveTree, type LiveTreeOptions } from './openTree';
import { formatTree } from './treeFile';

export interface ExportOptions extends LiveTreeOptions {
  /** Of the connection, for the head of the file. */
  readonly name: string;
  readonly digestIds?: boolean;
}

/**
 * The text of a file with a subtree, in pieces. It says in English how current it is, whoever writes
 * it: teams share such files.
 */
export async function* exportTree(
  client: ZkReader,
  top: ZPath,
  { name, pacer, digestIds = false, onZnode }: ExportOptions,
): AsyncGenerator<string> {
  await client.sync(top);
  const zxid = (): string => formatZxid(client.lastZxid);
  yield* formatTree(liveTree(client, top, { pacer, onZnode }), {
    title: [
      `Znodes of ${name} ${top}`,
      `Read sequentially starting at zxid ${zxid()}; this is not a snapshot.`,
    ],
    digestIds,
    end: () => [`Read up to zxid ${zxid()}.`],
  });
}

/** Whoever reads the file meanwhile has the old one. Nothing is left of one that fails. */
export async function writeWhole(file: string, text: AsyncIterable<string>): Promise<void> {
  const part = `${file}.part`;
  try {
    await writeFile(part, text);
    await rename(part, file);
  } finally {
    await rm(part, { force: true });
  }
}
