import { execFile } from 'node:child_process';
import { chmod, mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { checkWorkspacePath, type PathStatus } from '../../../../src/services/files/workspacePath';
import { ON_POSIX } from '../../../tools/vitest/posix';

const run = promisify(execFile);

describe('checkWorkspacePath', () => {
  let base: string;
  const inside = (path: string): string => join(base, 'work', path);
  const statusOf = (path: string) => checkWorkspacePath(join(base, 'work'), path);

  beforeEach(async () => {
    base = await mkdtemp(join(tmpdir(), 'zkw-files-'));
    await mkdir(inside('conf'), { recursive: true });
    await mkdir(join(base, 'work-too'));
    await writeFile(inside('file'), '');
  });
  afterEach(() => rm(base, { recursive: true, force: true }));

  it('classifies a path as free, a file or a folder', async () => {
    expect(await statusOf('new')).toBe('free');
    expect(await statusOf('a/b/new')).toBe('free');
    expect(await statusOf('file')).toBe('file');
    expect(await statusOf('conf')).toBe('folder');
    expect(await statusOf('')).toBe('folder');
    expect(await statusOf('file/new')).toBe('readOnly');
  });

  it('reports a path as outside if any symlink in it leaves the folder', async () => {
    await symlink(join(base, 'work-too'), inside('away'));
    await symlink(join(base, 'nowhere'), inside('dangling'));
    await symlink('/', inside('conf/root'));
    for (const path of ['away', 'away/new', 'away/a/new', 'dangling', 'conf/root/etc/new']) {
      expect(await statusOf(path), path).toBe('outside');
    }

    expect(await statusOf('../work-too/new')).toBe('outside');
  });

  it('allows symlinks within the folder, and a folder that is itself a symlink', async () => {
    await symlink(inside('conf'), inside('link'));
    expect(await statusOf('link/new')).toBe('free');
    await symlink(join(base, 'work'), join(base, 'workspace'));
    const linked = join(base, 'workspace');
    expect(await checkWorkspacePath(linked, 'conf/new')).toBe('free');
  });

  it('reports unwritable paths as read-only', ON_POSIX, async () => {
    await chmod(base, 0o755);
    await chmod(inside('conf'), 0o555);
    await chmod(inside('file'), 0o444);
    const check = await buildUnprivilegedCheck(base);
    expect(await check(join(base, 'work'), 'conf/new')).toBe('readOnly');
    expect(await check(join(base, 'work'), 'conf')).toBe('readOnly');
    expect(await check(join(base, 'work'), 'file')).toBe('readOnly');
    await chmod(inside('conf'), 0o777);
    expect(await check(join(base, 'work'), 'conf/new')).toBe('free');
  });
});

/** Runs `checkWorkspacePath` in an unprivileged process, because root can write anywhere. */
async function buildUnprivilegedCheck(folder: string): Promise<typeof checkWorkspacePath> {
  const outfile = join(folder, 'place.cjs');
  const entryPoints = ['src/services/files/workspacePath.ts'];
  await build({ entryPoints, outfile, bundle: true, platform: 'node', logLevel: 'error' });
  const script =
    'require(process.argv[1]).checkWorkspacePath(...process.argv.slice(2)).then(console.log)';
  const user = process.getuid?.() === 0 ? { uid: 65534 } : {};
  return async (...args) => {
    const { stdout } = await run(process.execPath, ['-e', script, outfile, ...args], user);
    return stdout.trim() as PathStatus;
  };
}
