// @ts-check
/** A copy of the working tree as a contributor on Windows has it, for running under Wine. */

import { existsSync } from 'node:fs';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { run } from '../../../scripts/release/run.mjs';
import { cached } from '../cache.mjs';
import { PROJECT } from '../runner/suites.mjs';
import { ensureWindowsNode, runInWine, toWindowsPath } from './wine.mjs';

const KEEP_ALIVE = join(PROJECT, 'test/tools/windows/wineKeepAlive.cjs');

/** Copies the project, with its Windows modules, to a folder whose name has Chinese and a space. */
export async function cloneForWindows() {
  const windows = await ensureWindowsNode();
  // The variables of the outer npm and test run would configure the inner ones.
  const inherited = Object.entries(windows.env).filter(
    ([name]) => !/^(npm_|VITEST|ZKW_|NODE|CI$)/.test(name),
  );
  /**
   * @param {string} cwd also on PATH, for a test's stand-ins
   * @param {readonly string[]} args
   */
  const npm = (cwd, args) => {
    const env = {
      ...Object.fromEntries(inherited),
      WINEPATH: [dirname(windows.node), cwd].map(toWindowsPath).join(';'),
      NODE_OPTIONS: `--require ${JSON.stringify(toWindowsPath(KEEP_ALIVE))}`,
      NO_COLOR: '1',
      npm_config_offline: 'true',
      npm_config_update_notifier: 'false',
    };
    return runInWine(['cmd', '/c', 'npm', ...args], { cwd, env });
  };

  const lock = await readFile(join(PROJECT, 'package-lock.json'), 'utf8');
  const modules = await cached('windows-modules', lock, 'node_modules for Windows', async (cwd) => {
    await copyFiles(['package.json', 'package-lock.json'], cwd);
    // npm can't download under Wine, so there it only writes the launchers.
    const flags = ['--ignore-scripts', '--no-bin-links', '--no-audit'];
    await run('npm', ['ci', '--os=win32', '--cpu=x64', ...flags], { cwd });
    const { code, stderr } = await npm(cwd, ['rebuild', '--ignore-scripts']);
    if (code !== 0) throw new Error(`npm rebuild failed under Wine: ${stderr}`);
  });

  const folder = await mkdtemp(join(tmpdir(), 'zkw 项目-'));
  const list = [
    '-c',
    'safe.directory=*',
    'ls-files',
    '-z',
    '--cached',
    '--others',
    '--exclude-standard',
  ];
  const files = (await run('git', list, { cwd: PROJECT })).stdout.split('\0');
  await copyFiles(
    files.filter((file) => file && existsSync(join(PROJECT, file))),
    folder,
  );
  // The modules come last, because `ensureModules` replaces them if the lock file is newer.
  await run('cp', ['-R', join(modules, 'node_modules'), folder]);
  return {
    folder,
    /** @param {string[]} args */
    npm: (...args) => npm(folder, args),
    remove: () => rm(folder, { recursive: true, force: true }),
  };
}

/** @param {readonly string[]} files relative to the project @param {string} folder */
async function copyFiles(files, folder) {
  await run('cp', ['--parents', ...files, folder], { cwd: PROJECT });
}
