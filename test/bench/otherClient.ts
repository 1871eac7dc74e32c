/** Measures what our work does to the latency of another client's writes. Linux only. */

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, onTestFinished } from 'vitest';
import { program } from '../integration/zkwProcess';
import type { ZkServer } from '../tools/zookeeper/server.mjs';
import { chooseTwoCores } from './cpu';
import { quantile } from './measure';

/** Returns the arguments with which `taskset` runs Node.js on one core. */
const nodeOn = (core: string, ...args: string[]) => ['-c', core, process.execPath, ...args];

/**
 * Starts a client that keeps writing to an existing znode until the current test ends.
 *
 * It shares one core with the server, and `zkw` gets another, as if it ran on another machine. On
 * shared cores, even a process that sends no requests and has the lowest priority raises the p99 to
 * about 4 ms, so we would be measuring the scheduler.
 */
export async function startOtherClient(server: ZkServer, path: string) {
  const [serverCore, ownCore] = chooseTwoCores();
  execFileSync('taskset', ['--all-tasks', '-cp', serverCore, `${server.pid}`]);
  const script = join(import.meta.dirname, 'writeLatency.mjs');
  const writer = spawn('taskset', nodeOn(serverCore, script, server.connectString, path));
  onTestFinished(() => void writer.kill());
  const latencies: number[] = [];
  const lines = createInterface(writer.stdout).on('line', (ms) => latencies.push(Number(ms)));
  await once(lines, 'line');

  /** Returns the p99 of the other client's writes during a task, in milliseconds. */
  async function measureP99(task: () => Promise<unknown>): Promise<number> {
    latencies.length = 0;
    await task();
    return quantile(latencies, 0.99);
  }

  /** Runs `zkw` on its own core, and checks that it succeeds. */
  async function runZkwApart(...args: string[]): Promise<void> {
    const child = spawn('taskset', nodeOn(ownCore, program, ...args), { stdio: 'ignore' });
    expect(await once(child, 'exit')).toEqual([0, null]);
  }

  return { measureP99, runZkwApart };
}
