import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { startKazoo } from '../tools/kazoo.mjs';
import { startStandalone } from '../tools/zookeeper/server.mjs';

const run = promisify(execFile);
const ZKW = join(import.meta.dirname, '../../dist/cli.js');
const FOLDERS = Number(process.env['ZKW_BENCH_ZNODES'] ?? 100_000) / 1_000;
const BYTES = 200;
/** Prints the process's peak memory (max RSS) on exit. */
const MEMORY = `process.on('exit', () => process.stderr.write('peak ' + process.resourceUsage().maxRSS));`;

async function zkw(...args: string[]): Promise<{ seconds: number; peakMB: number }> {
  const start = performance.now();
  const memory = `data:text/javascript,${encodeURIComponent(MEMORY)}`;
  const options = ['--import', memory, ZKW, ...args, '--rate', 'unlimited', '--timeout', '60'];
  const { stderr } = await run(process.execPath, options, { maxBuffer: 1 << 30 });
  const peak = Number(/peak (\d+)/.exec(stderr)?.[1]);
  return { seconds: (performance.now() - start) / 1000, peakMB: peak / 1024 };
}

/**
 * Compares with one request per znode on 100,000 znodes of 200 bytes. ZKW_BENCH_ZNODES overrides
 * the count.
 */
it('processes subtrees at least eight times as fast as one request per znode', async () => {
  const server = await startStandalone();
  const kazoo = await startKazoo(server.connectString, { timeoutSeconds: 40 });
  const folder = await mkdtemp(join(tmpdir(), 'subtrees-'));
  const file = join(folder, 'top.yaml');
  const address = server.connectString;
  try {
    await kazoo.create('/top');
    for (let i = 0; i < FOLDERS; i++) {
      await kazoo.create(`/top/folder${i}`);
      await kazoo.createMany(`/top/folder${i}/n`, 1_000, BYTES);
    }
    const idle = await zkw('sizes', address, '/zookeeper');
    const ours = {
      find: await zkw('find', address, '/top', '--text', 'needle'),
      sizes: await zkw('sizes', address, '/top'),
      export: await zkw('export', address, '/top', '--output', file),
      diff: await zkw('diff', address, '/top', address, '/top'),
    };
    const listing = await zkw('ls', '-lR', address, '/top');
    const script = join(import.meta.dirname, 'subtrees.py');
    const { stdout } = await run('/usr/bin/python3', [script, address, '/top']);
    const theirs = JSON.parse(stdout) as Record<keyof typeof ours, number>;
    const names = Object.keys(ours) as (keyof typeof ours)[];
    const rows = names.map((name) => ({
      name,
      'zkw s': ours[name].seconds.toFixed(1),
      'one by one s': theirs[name].toFixed(1),
      factor: (theirs[name] / ours[name].seconds).toFixed(1),
      'MB above idle': Math.round(ours[name].peakMB - idle.peakMB),
    }));
    console.table([...rows, { name: 'ls -lR', 'zkw s': listing.seconds.toFixed(1) }]);
    for (const name of names) {
      expect(theirs[name] / ours[name].seconds, name).toBeGreaterThan(8);
      expect(ours[name].peakMB - idle.peakMB, name).toBeLessThan(100);
    }
  } finally {
    await rm(folder, { recursive: true, force: true });
    await kazoo.close();
    await server.stop();
  }
}, 1_800_000); // the baseline alone can take over ten minutes
