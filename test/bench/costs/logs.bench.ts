import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { program } from '../../integration/zkwProcess';
import { record } from '../measure';
import { runNode } from './runNode';

const FIXTURE = join(import.meta.dirname, '../../fixtures/logs/quorum-lost.log.gz');
const MB = 1e6;
const MEGABYTES = 200;
const READ_LINES = `require('readline').createInterface(process.stdin).on('line', () => {})`;

function repeat(unit: string): Buffer[] {
  const block = Buffer.alloc(MB, unit);
  return Array.from({ length: MEGABYTES }, () => block);
}

async function scan(input: readonly Buffer[]): Promise<number> {
  const { stdout, cpuMicroseconds, peakMB } = await runNode(
    [program, 'check', '--log', '-'],
    input,
  );
  expect(stdout).toContain('Warning: ');
  expect(peakMB, 'streams the log').toBeLessThan(MEGABYTES);
  return cpuMicroseconds / 1000 / MEGABYTES;
}

it('scans a real log, and hostile ones', async () => {
  const unit = 'ms CPU/MB';
  const log = repeat(gunzipSync(readFileSync(FIXTURE)).toString());
  const real = await scan(log);
  const floor = (await runNode(['-e', READ_LINES], log)).cpuMicroseconds / 1000 / MEGABYTES;
  record({ what: 'zkw check --log', unit, ours: real, against: 'readline', theirs: floor });
  const ours = Math.max(
    await scan(repeat('ERROR zookeeper Len erro password= [[[ ')), // one endless line
    await scan(repeat(`ERROR zookeeper ${'a.a-1 Session expire '.repeat(700)}\n`)), // near misses
  );
  const what = 'zkw check --log, hostile lines';
  record({ what, unit, ours, against: 'a real log', theirs: real, target: 2 });
});
