import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { withLockFile } from '../../../../src/services/files/lockFile';

const folder = mkdtempSync(join(tmpdir(), 'zkw-lock-'));
afterAll(() => rmSync(folder, { recursive: true }));

const lock = <T>(task: () => Promise<T>) => withLockFile(join(folder, 'a'), () => 'Busy.', task);
const answer = () => Promise.resolve(7);

it('refuses a second task while the first one runs', async () => {
  await expect(lock(() => lock(answer))).rejects.toThrow('Busy.');
  expect(readdirSync(folder)).toEqual([]);
});

it('respects the lock of a running process', async () => {
  writeFileSync(join(folder, '.a.lock'), `${process.ppid}`);
  await expect(lock(answer)).rejects.toThrow('Busy.');
});

it.each([
  ['has ended', spawnSync(process.execPath, ['--version']).pid],
  ['had our ID, as in an earlier container', process.pid],
])('takes over the lock of a process that %s', async (_, pid) => {
  writeFileSync(join(folder, '.a.lock'), `${pid}`);
  expect(await lock(answer)).toBe(7);
});
