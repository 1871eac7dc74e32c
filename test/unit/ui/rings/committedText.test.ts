/** Runs the real Git in folders whose `config` came from someone else. */

import { execFileSync, spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { afterAll, expect, it, vi } from 'vitest';
import { readCommittedText } from '../../../../src/ui/rings/folder';
import { HOSTILE_REPOSITORY } from '../../../fixtures/hostileRepository';
import { ON_POSIX } from '../../../tools/vitest/posix';
import { useTemporaryFolder } from '../../services/znodes/subtree/savedTrees';

// Test files share a module cache, which must not keep the stand-in.
vi.hoisted(() => vi.resetModules());
afterAll(() => void vi.resetModules());
vi.mock('vscode', () => ({ workspace: { isTrusted: true } }));

const { at, write } = useTemporaryFolder();

const read = (file: string) => readCommittedText({ scheme: 'file', fsPath: at(file) } as never);
const listMarkers = () =>
  readdirSync(at('download'), { recursive: true, encoding: 'utf8' }).filter((name) =>
    name.includes('MARKER'),
  );

it('reads a committed file', ON_POSIX, async () => {
  await write('project/nginx.conf', 'committed');
  const identity = ['-c', 'user.name=Ann', '-c', 'user.email=ann@example.com'];
  for (const args of [['init'], ['add', '.'], ['commit', '--no-gpg-sign', '-m', 'Add']]) {
    execFileSync('git', [...identity, ...args], { cwd: at('project'), stdio: 'ignore' });
  }

  await write('project/nginx.conf', 'edited');
  expect(await read('project/nginx.conf')).toBe('committed');
});

for (const folder of ['download', 'download/.git']) {
  it(`runs nothing that ${folder}/config names`, ON_POSIX, async () => {
    const worktree = folder.endsWith('.git') ? 'worktree = ..' : 'worktree = .';
    for (const [name, text] of Object.entries(HOSTILE_REPOSITORY)) {
      await write(`${folder}/${name}`, text.replace('worktree = .', worktree));
    }

    await write('download/nginx.conf', '');
    expect(await read('download/nginx.conf')).toBeUndefined();
    expect(listMarkers()).toEqual([]);

    // The same folder does make Git run a command when nothing prevents it.
    spawnSync('git', ['-c', 'safe.bareRepository=all', 'status'], { cwd: at('download') });
    expect(listMarkers()).not.toEqual([]);
  });
}
