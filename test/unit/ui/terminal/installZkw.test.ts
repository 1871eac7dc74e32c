import { spawnSync } from 'node:child_process';
import { mkdir, mkdtemp, realpath, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { installZkw, type ZkwInstallation } from '../../../../src/ui/terminal/installZkw';
import { ON_POSIX } from '../../../tools/vitest/posix';

const NONE = { connections: [], overridden: [] };
/** Stands in for cli.js: prints what it receives, and exits with 3. */
const REPORT = `console.log(JSON.stringify({ file: __filename, args: process.argv.slice(2), env: process.env }));
process.exitCode = 3;`;

let root: string;
let installation: ZkwInstallation;

beforeEach(async () => {
  // Node.js reports real paths, and the temporary folder of macOS is behind a link.
  root = await mkdtemp(join(await realpath(tmpdir()), "zkw Ann's $HOME 张三-"));
  const node = join(root, 'Code Helper');
  const program = join(root, '0.1.0.js');
  await symlink(process.execPath, node);
  await writeFile(program, REPORT);
  installation = { folder: join(root, 'zkw'), node, program, appRoot: root, isWindows: false };
  return () => rm(root, { recursive: true });
});

function run(bin: string, args: string[] = [], more: NodeJS.ProcessEnv = {}) {
  const env = { PATH: `${bin}:/usr/bin:/bin`, NODE_OPTIONS: '--no-such-option', ...more };
  const { status, stdout, stderr } = spawnSync('zkw', args, { env, encoding: 'utf8' });
  return { status, stderr, ...(JSON.parse(stdout || '{}') as { args?: string[]; env?: object }) };
}

it('passes on arguments and the exit code, whatever the paths contain', ON_POSIX, async () => {
  const args = ['set', '/a b', '', '"$x" *'];
  const connections = join(root, 'zkw/connections.json');
  const result = run(await installZkw(installation, NONE), args);
  expect(result).toMatchObject({
    status: 3,
    args,
    env: { ZKW_CONNECTIONS: connections, ZKW_VSCODE_ROOT: root },
  });
  expect(result.env).not.toHaveProperty('ELECTRON_RUN_AS_NODE');
  expect((await stat(connections)).mode & 0o777).toBe(0o600);
});

it('keeps the same PATH entry working across an update of the extension', ON_POSIX, async () => {
  const bin = await installZkw(installation, NONE);
  await rm(installation.program);
  expect(run(bin)).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('reload') as string,
  });
  const program = join(root, '0.2.0.js');
  await writeFile(program, REPORT);
  await installZkw({ ...installation, program }, NONE);
  expect(run(bin)).toMatchObject({ status: 3, file: program });
});

it('converts file paths but not znode paths in Git Bash', ON_POSIX, async () => {
  const bin = await installZkw({ ...installation, isWindows: true }, NONE);
  await mkdir(join(root, 'git'));
  await writeFile(join(root, 'git/cygpath'), '#!/bin/sh\necho "C:${2#/c}"\n', { mode: 0o700 });
  const env = { HOME: '/c/Ann B', PATH: `${bin}:${root}/git` };
  expect(run(bin, ['import', '/c/Ann B/a.yaml', 'dev', '/app'], env)).toMatchObject({
    args: ['import', 'C:/Ann B/a.yaml', 'dev', '/app'],
    env: { MSYS2_ARG_CONV_EXCL: '*' },
  });
});
