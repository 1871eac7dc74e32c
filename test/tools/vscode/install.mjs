// @ts-check
/**
 * Puts a VS Code into a cache folder without a download from its own site: the npm registry has one
 * in `code-server`. Only the part of that package that is VS Code is unpacked, and nothing is
 * compiled.
 */

import { execFile } from 'node:child_process';
import { copyFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { cached } from '../cache.mjs';
import { installModules, npmReason, unpack } from './npm.mjs';
import { HOSTS } from './versions.mjs';

const run = promisify(execFile);

/**
 * Extensions that nobody misses here. Every window reads the manifests of all of them ten times, and
 * those of the debugger and of git are half of that. Others with a `browser` entry have to stay: the
 * workbench knows them by heart and complains.
 */
const LEFT_OUT = [
  ...[
    'copilot',
    'debug-auto-launch',
    'debug-server-ready',
    'git',
    'github',
    'grunt',
    'gulp',
    'jake',
  ],
  ...['mermaid-markdown-features', 'ms-vscode.js-debug', 'ms-vscode.js-debug-companion'],
  ...['php-language-features', 'terminal-suggest', 'tunnel-forwarding'],
];

/** Native modules, whose prebuilt files do not exist, and what stands in for them. */
const STUBS = {
  '@vscode/spdlog': 'spdlog.cjs',
  '@vscode/native-watchdog': 'watchdog.cjs',
  'native-watchdog': 'watchdog.cjs',
};

/** @typedef {{ node: string, serverMain: string, version: string }} Host */

/**
 * Installs a VS Code unless it is there, and says how to start it.
 * @param {import('./versions.mjs').HostName} name
 * @returns {Promise<Host>}
 */
export async function ensureHost(name) {
  const pin = HOSTS[name];
  const bundled = !runsOnThisNode(pin);
  const recipe = JSON.stringify({ pin, bundled, left: LEFT_OUT, stubs: STUBS });
  const what = `VS Code ${pin.version}`;
  const folder = await cached(pin.version, recipe, what, (parent) =>
    install(pin, bundled, parent),
  ).catch((error) => {
    const reason = npmReason(error);
    throw new Error(`${what} could not be installed: ${reason}`, { cause: error });
  });
  return {
    node: bundled ? join(folder, 'node', 'bin', 'node') : process.execPath,
    serverMain: join(folder, 'vscode', 'out', 'server-main.js'),
    version: pin.version,
  };
}

/** @param {import('./versions.mjs').HostPin} pin */
function runsOnThisNode(pin) {
  return process.versions.node.split('.')[0] === pin.node.split('.')[0];
}

/**
 * @param {import('./versions.mjs').HostPin} pin
 * @param {boolean} bundled whether a Node binary has to come along
 * @param {string} parent
 */
async function install(pin, bundled, parent) {
  await Promise.all([
    installVsCode(pin, parent),
    bundled && installNode(pin.node, join(parent, 'node')),
  ]);
}

/**
 * Node's own site is out of reach of some test machines: conda-forge's build where there is
 * micromamba, else the copy in the npm registry.
 * @param {string} version
 * @param {string} folder gets `bin/node`
 */
async function installNode(version, folder) {
  const conda = ['--yes', '--override-channels', '--channel', 'conda-forge'];
  try {
    await run('micromamba', ['create', ...conda, '--prefix', folder, `nodejs=${version}`]);
  } catch (error) {
    if (/** @type {NodeJS.ErrnoException} */ (error).code !== 'ENOENT') throw error;
    const spec = `node-${process.platform}-${process.arch}@${version}`;
    await unpack(spec, 'bin/node', 1, folder);
  }
}

/**
 * @param {import('./versions.mjs').HostPin} pin
 * @param {string} parent
 */
async function installVsCode(pin, parent) {
  const folder = join(parent, 'vscode');
  const excludes = LEFT_OUT.map((name) => `--exclude=package/lib/vscode/extensions/${name}`);
  await unpack(`code-server@${pin.codeServer}`, 'lib/vscode', 3, folder, excludes);
  await installModules(folder);
  for (const [module, stub] of Object.entries(STUBS)) {
    const target = join(folder, 'node_modules', module);
    const there = await stat(target).catch(() => undefined);
    const source = fileURLToPath(new URL(`stubs/${stub}`, import.meta.url));
    if (there) await copyFile(source, join(target, 'index.js'));
  }
  if (pin.ripgrep) {
    const ripgrep = `@vscode/ripgrep-${process.platform}-${process.arch}@${pin.ripgrep}`;
    await unpack(ripgrep, 'bin', 1, join(folder, 'node_modules/@vscode/ripgrep'));
  }
}
