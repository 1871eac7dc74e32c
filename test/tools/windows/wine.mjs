// @ts-check
/** The Windows build of Node.js under Wine, to run `zkw` and the project's own commands. */

import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, open, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { cached } from '../cache.mjs';
import { installForWindows } from './windowsPrograms.mjs';

const run = promisify(execFile);

/** Node.js 24 crashes under Wine 8. */
const NODE = 'nodejs=22.22.2';

/**
 * Creates a Wine prefix, and installs Node.js with npm, unless they are there.
 * @returns {Promise<{ node: string, env: NodeJS.ProcessEnv }>} the path of `node.exe`, and the
 *   environment for `wine`
 */
export async function ensureWindowsNode() {
  const folder = await cached('windows-node', NODE, 'Node.js for Windows', install);
  return { node: join(folder, 'env/node.exe'), env: wineEnvironment(folder) };
}

/** Returns what Wine calls an absolute path. @param {string} path */
export const toWindowsPath = (path) => `Z:${path.replaceAll('/', '\\')}`;

/**
 * Runs a Windows program with empty input, and resolves however it ends.
 * @param {readonly string[]} command
 * @param {{ cwd: string, env: NodeJS.ProcessEnv }} options
 * @returns {Promise<{ code: number, stdout: string, stderr: string }>}
 */
export async function runInWine(command, options) {
  // Under Wine, the standard streams of Node.js must be files.
  const folder = await mkdtemp(join(tmpdir(), 'zkw-wine-'));
  const names = ['stdin', 'stdout', 'stderr'];
  const files = await Promise.all(names.map((name) => open(join(folder, name), 'w+')));
  const read = (/** @type {string} */ name) => readFile(join(folder, name), 'utf8');
  try {
    const child = spawn('wine', command, { ...options, stdio: files.map(({ fd }) => fd) });
    const [code] = await once(child, 'exit');
    return { code, stdout: await read('stdout'), stderr: await read('stderr') };
  } finally {
    await Promise.all(files.map((file) => file.close()));
    await rm(folder, { recursive: true });
  }
}

/** @param {string} folder */
async function install(folder) {
  await installForWindows(NODE, join(folder, 'env'));
  await simplifyLaunchers(join(folder, 'env'));
  const options = { env: wineEnvironment(folder) };
  // Node.js refuses to start on Wine's default, Windows 7.
  await run('wine', ['winecfg', '-v', 'win10'], options);
  await run('wineserver', ['--wait'], options);
  await addProcessPrng(folder);
}

/**
 * Wine's cmd.exe can't run npm's own launcher, or the `goto` in those that npm writes for packages,
 * so both are simplified. They are still batch files.
 * @param {string} folder
 */
async function simplifyLaunchers(folder) {
  const npm = join(folder, 'node_modules/npm');
  const launcher = '@"%~dp0node.exe" "%~dp0node_modules\\npm\\bin\\npm-cli.js" %*\r\n';
  await writeFile(join(folder, 'npm.cmd'), launcher);
  const shim = join(npm, 'node_modules/cmd-shim/lib/index.js');
  await writeFile(shim, (await readFile(shim, 'utf8')).replace(/'endLocal & goto .*'/, "''"));
}

/**
 * Go and Rust programs, such as esbuild, need a function that Wine 8 has only under another name.
 * @param {string} cwd the folder that holds the prefix
 */
async function addProcessPrng(cwd) {
  const name = 'bcryptprimitives.dll';
  const exported = 'ProcessPrng = advapi32.SystemFunction036';
  await writeFile(join(cwd, 'random.def'), `LIBRARY ${name}\nEXPORTS\n${exported}\n`);
  await run('x86_64-w64-mingw32-as', ['-o', 'random.o', '/dev/null'], { cwd });
  const library = ['--shared', '-e', '0', '-o', `prefix/drive_c/windows/system32/${name}`];
  await run('x86_64-w64-mingw32-ld', [...library, 'random.o', 'random.def'], { cwd });
}

/** @param {string} folder */
function wineEnvironment(folder) {
  return {
    ...process.env,
    WINEPREFIX: join(folder, 'prefix'),
    WINEDEBUG: '-all',
    // Otherwise Wine offers to download Mono and Gecko.
    WINEDLLOVERRIDES: 'mscoree,mshtml=',
    // Wine encodes file names according to the locale.
    LC_ALL: 'C.UTF-8',
  };
}
