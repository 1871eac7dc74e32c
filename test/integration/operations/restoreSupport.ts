import { mkdtempSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { type Kazoo, type KazooOptions, startKazoo } from '../../tools/oracles/kazoo.mjs';
import type { Stat } from '../../tools/zookeeper/kazooData.mjs';
import { type Outcome, zkwInProcess } from '../zkwProcess';

/** A persistent znode as kazoo sees it. Null data is not the same as empty data. */
export interface SeenZnode {
  readonly value: string | null;
  readonly acl: string;
  readonly stat: Stat;
}

/** The number that the znode's next sequential child gets. */
export const counterOf = ({ cversion, numChildren }: Stat): number => (cversion + numChildren) / 2;

export const hex = (zxid: bigint): string => `0x${zxid.toString(16)}`;

/** Returns the path of a folder that doesn't exist yet, and is removed after the test. */
export function newFolder(): string {
  const parent = mkdtempSync(join(tmpdir(), 'zkw-restore-'));
  onTestFinished(() => rm(parent, { recursive: true }));
  return join(parent, 'new');
}

/** Runs `zkw restore` into a new folder. */
export async function tryRestore(...args: string[]): Promise<Outcome & { folder: string }> {
  const folder = newFolder();
  return { ...(await zkwInProcess(['restore', ...args, '-o', folder])), folder };
}

/** Like `tryRestore`, but expects it to succeed. */
export async function restore(...args: string[]): Promise<Outcome & { folder: string }> {
  const outcome = await tryRestore(...args);
  expect(outcome.code, outcome.stderr).toBe(0);
  return outcome;
}

export async function withKazoo<T>(
  { connectString }: { readonly connectString: string },
  task: (kazoo: Kazoo) => Promise<T>,
  options?: KazooOptions,
): Promise<T> {
  const kazoo = await startKazoo(connectString, options);
  try {
    await kazoo.call('sync', ['/']);
    return await task(kazoo);
  } finally {
    await kazoo.close();
  }
}

/** Returns undefined if the znode is missing or ephemeral. */
export async function readZnode(kazoo: Kazoo, path: string): Promise<SeenZnode | undefined> {
  if ((await kazoo.exists(path))?.ephemeralOwner !== 0n) return undefined;

  const { data, stat } = await kazoo.get(path);
  const acl = JSON.stringify(await kazoo.getAcl(path));
  return { value: (data as Buffer | null)?.toString() ?? null, acl, stat };
}

/** Reads every persistent znode below the root, except those of the servers. */
export async function dump(kazoo: Kazoo): Promise<Map<string, SeenZnode>> {
  const znodes = new Map<string, SeenZnode>();
  const paths = (await kazoo.children('/')).filter((name) => name !== 'zookeeper');
  for (const name of paths) {
    const znode = await readZnode(kazoo, `/${name}`);
    if (!znode) continue;
    znodes.set(`/${name}`, znode);
    if (znode.stat.numChildren === 0) continue;
    paths.push(...(await kazoo.children(`/${name}`)).map((child) => `${name}/${child}`));
  }

  return znodes;
}

/** What a restore must keep of a znode that it doesn't set back. Ephemeral children don't count. */
export function describeKept({ value, acl, stat }: SeenZnode): object {
  const { czxid, mzxid, ctime, mtime, version, aversion } = stat;
  return { value, acl, czxid, mzxid, ctime, mtime, version, aversion, counter: counterOf(stat) };
}
