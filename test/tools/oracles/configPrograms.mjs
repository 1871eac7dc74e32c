// @ts-check
/** Validates generated config files with the real programs that read them. */

import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

const run = promisify(execFile);

/**
 * Runs a program and returns its stdout and stderr. On failure, throws an error that includes both.
 * @param {string} command
 * @param {readonly string[]} args
 */
async function runProgram(command, args) {
  try {
    const { stdout, stderr } = await run(command, [...args], { timeout: 30_000 });
    return stdout + stderr;
  } catch (error) {
    const { stdout = '', stderr = '', message } = /** @type {any} */ (error);
    throw new Error(`${message}\n${stdout}${stderr}`, { cause: error });
  }
}

/**
 * Writes `text` to a temporary file called `name`, and calls `check` with its path.
 * @param {string} name
 * @param {string} text
 * @param {(path: string) => Promise<string>} check
 */
async function withFile(name, text, check) {
  const folder = await mkdtemp(join(tmpdir(), 'zkw-config-'));
  try {
    const path = join(folder, name);
    await writeFile(path, text);
    return await check(path);
  } finally {
    await rm(folder, { recursive: true });
  }
}

/** @param {string} text */
export const checkRules = (text) =>
  withFile('rules.yml', text, (path) => runProgram('promtool', ['check', 'rules', path]));

/** @param {string} text a Prometheus configuration, whose rule files need not exist */
export const checkScrapeConfig = (text) =>
  withFile('prometheus.yml', text, (path) =>
    runProgram('promtool', ['check', 'config', '--syntax-only', path]),
  );

/**
 * Runs Prometheus rule unit tests.
 * @param {string} path the test file
 */
export const testRules = (path) => runProgram('promtool', ['test', 'rules', path]);

const PROXY = 'frontend any\n    mode http\n    timeout client 1s\n    bind 127.0.0.1:1\n';

/** @param {string} text one or more backends; a dummy frontend is added */
export const checkHaproxy = (text) =>
  withFile('haproxy.cfg', PROXY + text, (path) => runProgram('haproxy', ['-c', '-f', path]));

/** @param {string} text an `upstream` block, which is wrapped in an `http` block */
export const checkNginx = (text) =>
  withFile('nginx.conf', `events {}\npid /dev/null;\nhttp {\n${text}}\n`, (path) =>
    runProgram('nginx', ['-t', '-c', path]),
  );

/** @param {string} text */
export const checkTwemproxy = (text) =>
  withFile('nutcracker.yml', text, (path) => runProgram('nutcracker', ['-t', '-c', path]));

/**
 * Verifies a systemd unit. The programs and users that it references must exist.
 * @param {string} name
 * @param {string} text
 */
export const checkUnit = (name, text) =>
  withFile(name, text, (path) => runProgram('systemd-analyze', ['verify', '--man=no', path]));
