// Runs one Redis process with the settings in PLAN.md, scaled down, and makes it fork under writes.

import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import {
  CACHE_REQUESTS_PER_CORE,
  NETWORK_PER_CORE,
} from '../../../src/domain/capacity/pool/serverSizes';
import { MIB } from '../../../src/domain/common/numbers';
import { createDirectory, Service } from '../../tools/applications/service';
import { freePorts, listens } from '../../tools/zookeeper/ports.mjs';
import { findFile, generateFiles } from '../../unit/domain/capacity/config/configSupport';
import { evaluateOrThrow, inputOf } from '../../unit/domain/capacity/plan/planSupport';

const run = promisify(execFile);

/** The server's memory, after scaling. */
const MEMORY = 128 * MIB;
const SCALE = 32;
const ITEM_BYTES = 1000;
const PIPELINE = 100;
/** A process is busiest at the plan's utilization goal. */
const UTILIZATION = 0.7;

class Redis extends Service {
  port = '';

  static async start(settings: readonly string[]): Promise<Redis> {
    const redis = new Redis(await createDirectory());
    const [port = 0] = await freePorts(1);
    redis.port = String(port);
    onTestFinished(async () => {
      // Unlike a kill, this also ends the fork.
      await redis.stop();
      await redis.remove();
    });
    const own = ['bind 127.0.0.1', `port ${port}`, 'shutdown-on-sigterm nosave now', ...settings];
    const options = own.flatMap((setting) => `--${setting}`.replace('""', '').split(' '));
    await redis.launch(['redis-server', ...options], () => listens(port));
    return redis;
  }

  async send(...command: string[]): Promise<string> {
    return (await run('redis-cli', ['-h', '127.0.0.1', '-p', this.port, ...command])).stdout.trim();
  }

  /** Sets random keys, of which there are more than fit. */
  async write(count: number): Promise<void> {
    const keys = Math.round(MEMORY / ITEM_BYTES);
    // If its last pipeline overshoots the count, the benchmark can mistake its end for a lost server.
    const requests = PIPELINE * Math.ceil(count / PIPELINE);
    const load = `-t set -n ${requests} -r ${keys} -d ${ITEM_BYTES} -c 1 -P ${PIPELINE} -q`;
    await run('redis-benchmark', ['-h', '127.0.0.1', '-p', this.port, ...load.split(' ')]);
  }

  /** Asks the kernel for the memory of the process and its fork. Shared pages count once. */
  async measure(): Promise<number> {
    const forks = await readFile(`/proc/${this.pid}/task/${this.pid}/children`, 'utf8');
    let bytes = 0;
    for (const pid of [this.pid, ...(forks.match(/\d+/g) ?? [])]) {
      const text = await readFile(`/proc/${pid}/smaps_rollup`, 'utf8');
      bytes += 1024 * Number(/^Pss_Anon: +(\d+)/m.exec(text)?.[1]);
    }

    return bytes;
  }
}

/** Returns Redis's settings in the `PLAN.md` of a cache, for a server of `MEMORY`. */
function readSettings(cache: object): string[] {
  const input = inputOf({
    uses: { cache: { items: 1e6, itemBytes: ITEM_BYTES, ...cache } },
    pool: {
      utilizationGoal: UTILIZATION,
      instanceTypes: [{ cores: 1, memoryBytes: SCALE * MEMORY }],
    },
  });
  const { text } = findFile(generateFiles(evaluateOrThrow(input)), 'PLAN.md');
  const settings = /^- \*\*Redis,.*/m.exec(text)?.[0].match(/(?<= `)[^`]+/g) ?? [];
  return settings.map((setting) =>
    setting.replace(/(\d+)mb/, (_, mib) => `${Math.round((1024 * Number(mib)) / SCALE)}kb`),
  );
}

it.each([
  { getsPerSecond: 4000, setsPerSecond: 1000 },
  { getsPerSecond: 1000, setsPerSecond: 1000 },
  { getsPerSecond: 1, setsPerSecond: 3000 },
])('a full Redis stays within its memory while it syncs a replica, at %o', async (rates) => {
  const settings = readSettings({ ...rates, replicationFactor: 2 });
  const primary = await Redis.start([...settings, 'repl-diskless-sync-delay 0']);
  const idle = await primary.measure();
  await primary.write((1.5 * MEMORY) / ITEM_BYTES);
  expect(await primary.send('info', 'stats')).toMatch(/evicted_keys:[1-9]/);

  // The fork waits between keys, and meanwhile gets the writes of a sync over the planned network.
  await primary.send('config', 'set', 'rdb-key-save-delay', '100000');
  await Redis.start([`replicaof 127.0.0.1 ${primary.port}`]);
  await expect
    .poll(() => primary.send('info', 'persistence'), { timeout: 30_000 })
    .toContain('rdb_bgsave_in_progress:1');
  const [, limit] = (await primary.send('config', 'get', 'maxmemory')).split('\n');
  const writeShare = rates.setsPerSecond / (rates.getsPerSecond + rates.setsPerSecond);
  const syncSeconds = Number(limit) / NETWORK_PER_CORE;
  await primary.write(writeShare * UTILIZATION * CACHE_REQUESTS_PER_CORE * syncSeconds);

  const used = (await primary.measure()) - idle;
  expect(await primary.send('info', 'persistence')).toContain('rdb_bgsave_in_progress:1');
  console.log(`${JSON.stringify(rates)}: ${Math.round((100 * used) / MEMORY)}% of the memory`);
  expect(used).toBeLessThan(0.92 * MEMORY);
  expect(used).toBeGreaterThan(1.2 * Number(limit));
});

it.each([
  [{}, false],
  [{ savesToDisk: true }, true],
  [{ replicationFactor: 2 }, true],
])('with %o, whether Redis still saves is %s', async (cache, saves) => {
  const redis = await Redis.start(readSettings({ getsPerSecond: 1000, ...cache }));
  expect(/\d/.test(await redis.send('config', 'get', 'save'))).toBe(saves);
});
