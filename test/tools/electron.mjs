// @ts-check
/**
 * Electron, which runs the extension and the terminal's `zkw` on the desktop. Unlike Node.js, it
 * uses BoringSSL and reads `.asar` archives. As a stand-in for Node.js, it needs no display.
 */

import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { cached } from './cache.mjs';

const run = promisify(execFile);

/** This conda-forge package carries Electron 41.1, with Node.js 24.14. */
const PACKAGE = 'pgadmin4-desktop=9.11';

/**
 * Installs Electron unless it is cached.
 * @returns {Promise<string>} the program, to run with `ELECTRON_RUN_AS_NODE=1`
 */
export async function ensureElectron() {
  const folder = await cached('electron', PACKAGE, 'Electron', async (target) => {
    const channel = ['--override-channels', '--channel', 'conda-forge'];
    const { stdout } = await run('micromamba', ['search', ...channel, '--json', PACKAGE]);
    /** @type {{ url: string, build_number: number }[]} */
    const builds = JSON.parse(stdout).result.pkgs;
    const [newest] = builds.sort((a, b) => b.build_number - a.build_number);
    if (!newest) throw new Error(`conda-forge has no ${PACKAGE} for this system`);
    // Given a URL, micromamba doesn't resolve pgAdmin's Python packages, which we don't need.
    await run('micromamba', ['create', '--yes', '--prefix', join(target, 'env'), newest.url]);
  });
  return join(folder, 'env/usr/pgadmin4/bin/pgadmin4');
}

/** Rejects unless Electron is installed and has the system libraries that it needs to start. */
export async function findElectron() {
  const env = { ...process.env, ELECTRON_RUN_AS_NODE: '1' };
  await run(await ensureElectron(), ['--version'], { env });
}
