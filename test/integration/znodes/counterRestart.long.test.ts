// ZooKeeper 3.9.3 can't start from a snapshot that has a znode but not its ACL (ZOOKEEPER-4846). A
// snapshot can catch the child with which we skip numbers, so that child's ACL must always be there.

import { once } from 'node:events';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, expect, it, onTestFinished } from 'vitest';
import { startStandalone } from '../../tools/zookeeper/server.mjs';
import { useTemporaryFolder } from '../../unit/services/znodes/subtree/savedTrees';
import { bytes, closeAll, connected, path, until } from '../engineSupport';
import { spawnZkw } from '../zkwProcess';

/** A complete snapshot ends with the path `/`. */
const END = Buffer.from([0, 0, 0, 1, 0x2f]);
const MINUTES = 60_000;

const { write } = useTemporaryFolder();
afterEach(closeAll);

/** A large tree gives our child the time to appear between a snapshot's ACLs and its znodes. */
async function fillTree(connectString: string): Promise<void> {
  const { client } = await connected(connectString);
  for (const top of 'abcdefghijklmnopqrst') {
    const paths = [`/${top}`, ...Array.from({ length: 1_000 }, (_, at) => `/${top}/n${at}`)];
    const data = bytes('x'.repeat(50));
    await client.transaction(paths.map((at) => ({ type: 'create', path: path(at), data })));
  }

  await closeAll();
}

it(
  'leaves a snapshot that ZooKeeper 3.9.3 can start from, while it skips numbers',
  async () => {
    const extraConfig = { snapCount: '200', preAllocSize: '1024' };
    const server = await startStandalone({ release: '3.9.3', extraConfig });
    onTestFinished(() => server.stop());
    await fillTree(server.connectString);

    const folder = join(server.dataDir, 'version-2');
    const seen = new Set<string>();
    const hasCaughtChild = async (): Promise<boolean> => {
      for (const name of await readdir(folder)) {
        if (!name.startsWith('snapshot.') || seen.has(name)) continue;

        const content = await readFile(join(folder, name));
        if (!content.subarray(-END.length).equals(END)) continue;
        if (content.includes('zkw-counter')) return true;
        seen.add(name);
      }

      return false;
    };

    const queue = "# next sequence number 99000000: /\n/: ''\n/item-0098999999: job\n";
    const file = await write('queue.yaml', queue);
    const args = ['import', file, server.connectString, '/zqueue', '--counters', 'keep'];
    const importing = spawnZkw(args, 'ignore');
    const exit = once(importing, 'exit');
    try {
      await until('a snapshot has caught the child', hasCaughtChild, 10 * MINUTES);
      await server.kill();
    } finally {
      importing.kill('SIGKILL');
      await exit;
    }

    await server.start('serving');
    const { client } = await connected(server.connectString);
    expect((await client.getChildren(path('/zqueue'))).names).toEqual([]);
  },
  12 * MINUTES,
);
