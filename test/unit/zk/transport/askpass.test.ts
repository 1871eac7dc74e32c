import { execFile } from 'node:child_process';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { openAskpass } from '../../../../src/zk/transport/askpass';
import { ON_POSIX } from '../../../tools/vitest/posix';

it('relays an answer over a socket in its folder, and stores it nowhere', ON_POSIX, async () => {
  const folder = await mkdtemp(join(tmpdir(), 'zkw-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const channel = (await openAskpass(folder, () => Promise.resolve('hunter2'))) ?? expect.fail();
  onTestFinished(() => channel.close());

  const { env } = channel;
  const program = env['SSH_ASKPASS'] ?? '';
  expect((await promisify(execFile)(program, ['Password:'], { env })).stdout).toBe('hunter2\n');

  const entries = await readdir(folder, { withFileTypes: true });
  expect(entries.map((entry) => (entry.isSocket() ? 'socket' : entry.name)).sort()).toEqual([
    'ask',
    'socket',
  ]);
  expect(JSON.stringify(env) + (await readFile(program, 'utf8'))).not.toContain('hunter2');
});
