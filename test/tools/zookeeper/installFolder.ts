import { cp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { ZkServer } from './server.mjs';

/** Stops the servers, and replaces their data with a folder from `zkw restore`. */
export async function copyFolderTo(folder: string, ...servers: ZkServer[]): Promise<void> {
  await Promise.all(servers.map((server) => server.kill()));
  for (const { dataDir } of servers) {
    await rm(join(dataDir, 'version-2'), { recursive: true });
    await cp(join(folder, 'version-2'), join(dataDir, 'version-2'), { recursive: true });
  }
}

/** Follows the steps that `zkw restore` prints, up to the start of the servers. */
export async function installFolder(folder: string, ...servers: ZkServer[]): Promise<void> {
  await copyFolderTo(folder, ...servers);
  await Promise.all(servers.map((server) => server.start('serving')));
}
