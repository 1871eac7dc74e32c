/** Moves the queues of real clients around on a three-server ensemble, also with a kill in between. */

import { once } from 'node:events';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { Random } from '../../../src/base/random';
import type { TransactionStep, ZkClient } from '../../../src/zk/api/client';
import { startQueueClient } from '../../tools/applications/queues';
import { deliberatePause } from '../../tools/pause.mjs';
import { randomSeed } from '../../tools/vitest/long';
import { startEnsemble } from '../../tools/zookeeper/server.mjs';
import { useTemporaryFolder } from '../../unit/services/znodes/subtree/savedTrees';
import { bytes, closeAll, connected, path } from '../engineSupport';
import { nameChange, spawnZkw, zkwInProcess } from '../zkwProcess';

const SEED = randomSeed();
const CONSUMED = 3_000;
const ITEMS = Array.from({ length: 150 }, (_, index) => `job${index}`);
/** This pace makes skipping the numbers, writing the items and deleting them take similar times. */
const PACE = ['--rate', '500'];
const KILLS = 3;

const { at } = useTemporaryFolder();
const random = new Random(SEED);
let ensemble: Awaited<ReturnType<typeof startEnsemble>>;
let client: ZkClient;
let address: string;
let count = 0;

beforeAll(async () => {
  ensemble = await startEnsemble(3);
  address = ensemble.connectString;
  ({ client } = await connected(address));
}, 120_000);
afterAll(async () => {
  await closeAll();
  await ensemble.stop();
});

async function run(args: readonly string[]): Promise<void> {
  const { code, stderr } = await zkwInProcess(args);
  if (code !== 0) throw new Error(`zkw ${args.join(' ')} exited with ${code}: ${stderr}`);
}

/** Leaves a folder as a queue does whose items have all been consumed. */
async function createUsedFolder(folder: string): Promise<void> {
  await client.create(path(folder), bytes(''));
  const item = path(`${folder}/consumed`);
  const pair: TransactionStep[] = [
    { type: 'create', path: item, data: bytes('') },
    { type: 'delete', path: item, version: -1 },
  ];
  await client.transaction(Array.from({ length: CONSUMED }, () => pair).flat());
}

/** Kills the command at a random moment after its first write, unless it has ended by then. */
async function killMidway(
  args: readonly string[],
  hasStarted: () => Promise<boolean>,
  withinMs = 1_000,
) {
  const child = spawnZkw([...args, ...PACE], 'ignore');
  const closed = once(child, 'close');
  while (child.exitCode === null && !(await hasStarted())) await deliberatePause('poll', 5);
  await deliberatePause('timing', random.below(withinMs));
  child.kill('SIGKILL');
  await closed;
  await client.sync(path('/'));
}

interface Transfer {
  /** The command that a kill interrupts, and that is then repeated. */
  readonly args: readonly string[];
  /** Where the queue ends up. */
  readonly queue: string;
}

const TRANSFERS: Record<string, (from: string, to: string) => Promise<Transfer> | Transfer> = {
  mv: (from, to) => ({
    args: ['mv', address, from, to, '--overwrite', '--ignore-missing'],
    queue: to,
  }),
  cp: (from, to) => ({ args: ['cp', address, from, to], queue: to }),
  async 'export and import'(from, to) {
    const file = at(`${count}.yaml`);
    await run(['export', address, from, '--output', file]);
    return { args: ['import', file, address, to], queue: to };
  },
  async 'rm -r and undo'(from) {
    await run(['rm', '-r', address, from]);
    const change = nameChange(await zkwInProcess(['undo', address, '--dry-run']));
    return { args: ['undo', address, ...change], queue: from };
  },
};

describe.each(['kazoo', 'Curator'] as const)(`a queue of %s (ZKW_SEED=${SEED})`, (library) => {
  it.each(Object.entries(TRANSFERS))(
    'keeps its order after %s, also if that is killed and repeated',
    async (_, prepare) => {
      const queues = await startQueueClient(library, address);
      onTestFinished(() => queues.stop());
      for (let round = 0; round <= KILLS; round++) {
        const from = `/queue${++count}`;
        await createUsedFolder(from);
        await queues.put(from, ITEMS);
        const { args, queue } = await prepare(from, `${from}-new`);
        await client.sync(path('/'));
        if (round > 0) await killMidway(args, async () => !!(await client.exists(path(queue))));

        const { code, stderr } = await zkwInProcess(args);
        // An undo that has finished before the kill is no longer in the journal.
        const isDone = code === 0 || /has no change \w+ to undo/.test(stderr);
        expect({ isDone, stderr }).toMatchObject({ isDone: true });

        await queues.put(queue, ['new1', 'new2']);
        expect(await queues.drain(queue)).toEqual([...ITEMS, 'new1', 'new2']);
      }
    },
    240_000,
  );

  it('keeps its order if rm -r is killed and repeated, and both parts are undone', async () => {
    const queues = await startQueueClient(library, address);
    onTestFinished(() => queues.stop());
    for (let round = 0; round < KILLS; round++) {
      const queue = `/queue${++count}`;
      await createUsedFolder(queue);
      await queues.put(queue, ITEMS);
      await client.sync(path('/'));

      const args = ['rm', '-r', '--ignore-missing', address, queue];
      const isShorter = async () =>
        (await client.exists(path(queue)))?.numChildren !== ITEMS.length;
      await killMidway(args, isShorter, 300);
      await run(args);
      for (;;) {
        const preview = await zkwInProcess(['undo', address, '--dry-run']);
        if (!preview.stderr.includes(`: Deleted ${queue}\n`)) break;
        // The killed run's last deletes have no confirmation, so they look like a worker's.
        await run(['undo', address, '--restore-deleted', ...nameChange(preview)]);
      }

      await queues.put(queue, ['new']);
      expect(await queues.drain(queue)).toEqual([...ITEMS, 'new']);
    }
  }, 240_000);
});
