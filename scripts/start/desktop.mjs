// @ts-check
/** Runs the user's desktop VS Code as an Extension Development Host. */

import { spawn } from 'node:child_process';
import { access, constants, mkdir, readFile, writeFile } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const STARTUP_MS = 10_000;

/** @returns {Promise<string>} the path of `code` */
export async function findCode() {
  for (const folder of (process.env['PATH'] ?? '').split(delimiter).filter(Boolean)) {
    const path = join(folder, 'code');
    const exists = await access(path, constants.X_OK).then(
      () => true,
      () => false,
    );
    if (exists) return path;
  }
  throw new Error('--desktop needs "code" on the PATH (VS Code: Shell Command: Install code).');
}

/**
 * @param {object} window
 * @param {string} window.code
 * @param {readonly string[]} window.extensions their folders
 * @param {string} window.workspace
 * @param {string} window.userDataDir a new folder, to isolate this instance from the user's own
 * @param {Record<string, unknown>} window.settings
 * @param {NodeJS.ProcessEnv} window.env
 * @returns {Promise<{ failed: Promise<never>, stop: () => Promise<void> }>}
 */
export async function startDesktop({ code, extensions, workspace, userDataDir, settings, env }) {
  await mkdir(join(userDataDir, 'User'), { recursive: true });
  await writeFile(join(userDataDir, 'User', 'settings.json'), JSON.stringify(settings, null, 2));
  const flags = ['--new-window', '--skip-release-notes'];
  if (process.getuid?.() === 0) flags.push('--no-sandbox'); // it refuses to run as root otherwise
  const child = spawn(
    code,
    [
      ...extensions.map((path) => `--extensionDevelopmentPath=${path}`),
      `--user-data-dir=${userDataDir}`,
      `--extensions-dir=${join(userDataDir, 'extensions')}`,
      ...flags,
      workspace,
    ],
    { detached: true, env, stdio: ['ignore', 'ignore', 'pipe'] },
  );
  const started = Date.now();
  let errorMessage = '';
  child.stderr.on('data', (data) => (errorMessage += data));
  /** @type {Promise<never>} */
  const failed = new Promise((_, reject) => {
    child.once('error', (error) => reject(new Error(`"code" did not start: ${error.message}`)));
    child.once('exit', (status) => {
      const said = errorMessage.trim().split('\n').at(-1);
      if (status !== 0 && status !== null) reject(new Error(`"code" failed (${status}): ${said}`));
    });
  });
  failed.catch(() => {});
  const stop = async () => {
    // `code` exits before its window opens, so wait for the main process to write its PID file.
    let pid = await readMainPid(userDataDir);
    while (!pid && child.exitCode === 0 && Date.now() - started < STARTUP_MS) {
      await sleep(200);
      pid = await readMainPid(userDataDir);
    }
    if (pid) kill(pid);
    if (child.pid && child.exitCode === null) kill(-child.pid);
    for (let i = 0; pid && isAlive(pid) && i < 30; i++) await sleep(100);
    if (pid && isAlive(pid)) kill(pid, 'SIGKILL');
  };
  return { failed, stop };
}

/** @param {string} userDataDir */
async function readMainPid(userDataDir) {
  const text = await readFile(join(userDataDir, 'code.lock'), 'utf8').catch(() => '');
  return Number.parseInt(text, 10) || undefined;
}

/** @param {number} pid */
function isAlive(pid) {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

/**
 * @param {number} pid a negative PID signals the whole process group
 * @param {NodeJS.Signals} [signal]
 */
function kill(pid, signal = 'SIGTERM') {
  try {
    process.kill(pid, signal);
  } catch {
    // The process has already exited.
  }
}
