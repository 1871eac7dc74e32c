import { existsSync } from 'node:fs';
import { mkdtemp, rm, utimes } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ApplyStore } from '../../../../../src/services/operations/rollout/applyStore';

it('removes its own and abandoned files, but not a recent rollout’s or a record', async () => {
  const root = await mkdtemp(join(tmpdir(), 'zkw-store-'));
  onTestFinished(() => rm(root, { recursive: true }));
  const store = new ApplyStore(root);
  const save = (key: string) => store.saveFiles(key, 1, new Map([['zoo.cfg', 'secret']]));
  const folders = [await save('abandoned'), await save('recent'), await save('own')] as const;
  await utimes(dirname(folders[0]), 0, 0);
  await store.save('own', 1);
  await store.removeFiles('own');
  expect(folders.map((folder) => existsSync(folder))).toEqual([false, true, false]);
  expect(await store.read('own')).toBe(1);
});
