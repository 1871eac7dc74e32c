// @ts-check
/**
 * Starts a VS Code server with a development extension, to be opened in a browser. Any client can
 * read and write this user's files, so the server requires a token. Other users on the machine must
 * not be able to read the token from a file or the process list.
 */

import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { createWriteStream } from 'node:fs';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { guard, killGroup } from '../guard.mjs';
import { ensureHost } from './install.mjs';
import { installPackage, placeExtensions } from './package.mjs';
import { CLEAN_WINDOW, DEFAULT_WINDOW } from './settings.mjs';
import { workbenchUrl } from './url.mjs';
import { HOSTS } from './versions.mjs';

/** Logs and screenshots of a run; git ignores it. */
export const OUTPUT = fileURLToPath(new URL('../../output/', import.meta.url));
const STARTUP_MS = 60_000;
const TOKEN_FILE = 'token';
/**
 * Otherwise the server looks up extensions on the network, and the console fills with its failures.
 */
const NO_GALLERY = { EXTENSIONS_GALLERY: '{"serviceUrl":""}' };

/**
 * @typedef {object} WorkbenchOptions
 * @property {import('./versions.mjs').HostName} [version] defaults to newest
 * @property {string | readonly string[]} [extensionPath] folders of extensions under development
 * @property {readonly string[]} [installedPaths] folders to register as installed extensions
 * @property {string} [vsix] a packaged extension to install first
 * @property {string} [workspace] a folder or a `.code-workspace` file; omit for an empty window
 * @property {Record<string, unknown>} [settings] user settings on top of {@link CLEAN_WINDOW}
 * @property {boolean} [usesDefaults] starts from {@link DEFAULT_WINDOW} instead, and adds the
 *   built-in extensions that other windows leave out, such as Git
 * @property {boolean} [trusted] false opens the workspace in restricted mode
 * @property {string} [extensionTestsPath] a module whose `run()` the extension host calls
 * @property {Readonly<Record<string, string | undefined>>} [env] more variables for the extension
 *   host
 * @property {number} [port] defaults to a free port
 * @property {string} [userDataDir] kept on exit; defaults to a temporary folder
 */

/**
 * @typedef {object} RunningWorkbench
 * @property {string} url for the browser, with the token
 * @property {number} port
 * @property {string} userDataDir
 * @property {number} pid also the id of the process group
 * @property {string} logFile the server's output
 * @property {Promise<void>} exited settles when the server exits for any reason
 * @property {() => Promise<void>} stop
 */

/**
 * @param {WorkbenchOptions} options
 * @returns {Promise<RunningWorkbench>}
 */
export async function startWorkbench(options) {
  const name = options.version ?? 'newest';
  const host = await ensureHost(name);
  const dataDir = options.userDataDir ?? (await mkdtemp(join(tmpdir(), 'zkw-vscode-')));
  const userFolder = join(dataDir, 'data', 'User');
  await mkdir(userFolder, { recursive: true, mode: 0o700 });
  const token = randomUUID();
  await writeFile(join(dataDir, TOKEN_FILE), token, { mode: 0o600 });
  const settings = {
    ...(options.usesDefaults ? DEFAULT_WINDOW : CLEAN_WINDOW),
    // The newest version would migrate `false` soon after it starts, and in rewriting the file, undo
    // a test's change to it. The oldest would read "off" as true.
    'extensions.autoUpdate': name === 'oldest' ? false : 'off',
    ...options.settings,
  };
  await writeFile(join(userFolder, 'settings.json'), JSON.stringify(settings, null, 2));
  const extensions = [
    ...(options.installedPaths ?? []),
    ...(options.usesDefaults ? host.optionalExtensions : []),
  ];
  if (extensions.length > 0) await placeExtensions(dataDir, extensions);
  if (options.vsix) await installPackage(host, dataDir, options.vsix);

  const args = [host.serverMain, ...flags(dataDir, options)];
  // This flag lets a release build of VS Code load a development extension, but hides
  // notifications.
  if (HOSTS[name].smokeTestDriver && !options.installedPaths && !options.vsix) {
    args.push('--enable-smoke-test-driver');
  }

  const child = spawn(host.node, args, {
    detached: true, // its own process group, so the extension host is killed with it
    env: { ...cleanEnvironment(), ...NO_GALLERY, ...options.env },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const release = guard({ group: child.pid });
  /** @type {Promise<void>} */
  const exited = new Promise((resolve) => {
    child.once('exit', () => resolve()).once('error', () => resolve());
  });
  const stop = async () => {
    release();
    killGroup(child);
    await exited;
    if (!options.userDataDir && !process.env['ZKW_KEEP']) {
      await rm(dataDir, { recursive: true, force: true, maxRetries: 5 });
    }
  };

  await mkdir(OUTPUT, { recursive: true });
  const logFile = join(OUTPUT, `vscode-${host.version}-${process.pid}-${child.pid}.log`);
  const log = createWriteStream(logFile, { mode: 0o600 }); // the log contains the URL with the token
  child.stdout.pipe(log, { end: false });
  child.stderr.pipe(log, { end: false });
  try {
    const port = await listeningPort(child, exited, logFile);
    const url = workbenchUrl(port, token, options);
    return { url, port, userDataDir: dataDir, pid: child.pid ?? 0, logFile, exited, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

/**
 * @param {string} dataDir
 * @param {WorkbenchOptions} options
 */
function flags(dataDir, { port = 0, trusted = true }) {
  const list = ['--host', '127.0.0.1', '--port', String(port)];
  list.push('--connection-token-file', join(dataDir, TOKEN_FILE));
  list.push('--accept-server-license-terms', '--disable-telemetry', '--force-disable-user-env');
  list.push('--server-data-dir', dataDir, '--extensions-dir', join(dataDir, 'extensions'));
  list.push('--disable-websocket-compression'); // both ends are on this machine
  if (trusted) list.push('--disable-workspace-trust');
  return list;
}

/**
 * Returns the environment without variables from a parent VS Code (terminal or debugger), which
 * would confuse the new instance.
 */
export function cleanEnvironment() {
  return Object.fromEntries(
    Object.entries(process.env).filter(
      ([name]) =>
        !name.startsWith('VSCODE_') && !/^(NODE_OPTIONS|ELECTRON_RUN_AS_NODE)$/.test(name),
    ),
  );
}

/**
 * Reads the port from the server's output. Letting the server pick the port avoids a race for it.
 * @param {import('node:child_process').ChildProcessByStdio<null, import('node:stream').Readable,
 *   import('node:stream').Readable>} child
 * @param {Promise<void>} exited
 * @param {string} logFile
 * @returns {Promise<number>}
 */
function listeningPort(child, exited, logFile) {
  return new Promise((resolve, reject) => {
    const fail = (/** @type {string} */ what) =>
      reject(new Error(`The VS Code server ${what}; see ${logFile}.`));
    const timer = setTimeout(() => fail(`was not ready within ${STARTUP_MS / 1000} s`), STARTUP_MS);
    let text = '';
    child.stdout.on('data', (data) => {
      if (text.length > 10_000) return;
      text += data;
      const match = /agent listening on (\d+)/.exec(text);
      if (match) {
        clearTimeout(timer);
        resolve(Number(match[1]));
      }
    });
    void exited.then(() => {
      clearTimeout(timer);
      fail('exited before it was ready');
    });
  });
}
