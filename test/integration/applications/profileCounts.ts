// Compares a plan's load profile with what the real program holds on the server.

import { expect } from 'vitest';
import type { UseLoad } from '../../../src/domain/capacity/load/profiles/profile';
import { fourLetterWord } from '../../tools/zookeeper/fourLetterWord.mjs';
import type { ZkServer } from '../../tools/zookeeper/server.mjs';
import { eventually } from './diagnosis';

const METRICS = { sessions: 'global_sessions', watches: 'watch_count', znodes: 'znode_count' };
/** What a new server holds: the root, and `/zookeeper` with its two children. It counts the root twice. */
const EMPTY = { sessions: 0, watches: 0, znodes: 5 };
const MAX_FACTOR = 1.5;

type Counts = typeof EMPTY;

/** Reads what a standalone server holds, including the sessions of the test's own clients. */
export async function readCounts(server: ZkServer): Promise<Counts> {
  const metrics = await fourLetterWord('127.0.0.1', server.port, 'mntr', 60_000);
  const read = (name: keyof Counts) =>
    Number(new RegExp(`^zk_${METRICS[name]}\t(\\d+)`, 'm').exec(metrics)?.[1]);
  return { sessions: read('sessions'), watches: read('watches'), znodes: read('znodes') };
}

/**
 * Waits until a profile's sessions, watches and znodes are within a factor of 1.5 of the server's.
 * Call it once the application is ready, because counts that still grow could pass by chance.
 * @param before the counts before the application started, unless the server was empty
 */
export function expectProfileCounts(
  server: ZkServer,
  load: UseLoad,
  before = EMPTY,
): Promise<void> {
  return eventually(async () => {
    const counts = await readCounts(server);
    const misses = (['sessions', 'watches', 'znodes'] as const)
      .map((name) => ({ name, real: counts[name] - before[name], planned: load[name].value }))
      .filter(
        ({ real, planned }) => !(real <= planned * MAX_FACTOR && planned <= real * MAX_FACTOR),
      );
    expect(misses).toEqual([]);
  });
}
