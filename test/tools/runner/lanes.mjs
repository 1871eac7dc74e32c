// @ts-check
/** Runs suites in parallel, and prints the output of those that fail. */

import { spawn } from 'node:child_process';
import { appendFileSync, closeSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { provide } from '../programs/provide.mjs';
import { printProgress, trackProgress } from './progress.mjs';
import { broken, PROJECT } from './suites.mjs';

/** @typedef {import('../programs/provide.mjs').Missing} Missing */
/** @typedef {import('./suites.mjs').Result} Result */
/** @typedef {{ name: string, suite: import('./suites.mjs').Suite, filters: readonly string[] }} Run */
/** @typedef {{ name: string, result: Result, missing: Missing, seconds: number }} Outcome */

/** The lines that Vitest and Mocha print for a passed test, and Vitest for a skipped one. */
const PASSED = /^ *[✓✔√] .*\n/gm;
const SKIPPED = /^ *↓ .*\n/gm;

/**
 * Installs every suite's programs in the background. A free lane takes the first suite whose
 * programs are ready, so those that need none start at once.
 * @param {readonly Run[]} runs
 * @param {number} lanes
 * @param {string} folder receives each run's output, as `NAME.log`
 * @returns {Promise<Outcome[]>} in the order of the runs
 */
export async function runSuites(runs, lanes, folder) {
  const waiting = new Map(runs.map((run) => [run, prepare(run)]));
  void trackProgress(Promise.all(waiting.values()), () => 'installing programs');
  /** @type {Outcome[]} */
  const outcomes = [];
  const lane = async () => {
    while (waiting.size > 0) {
      const { run, missing, verdict } = await Promise.race(waiting.values());
      // The other lane may have been waiting for the same suite.
      if (!waiting.delete(run)) continue;

      const start = Date.now();
      const result = verdict ?? (await runSuite(run, missing, folder));
      const seconds = Math.round((Date.now() - start) / 1000);
      outcomes[runs.indexOf(run)] = { name: run.name, result, missing, seconds };
      printProgress(`${run.name} ended: ${result.passed} passed, ${result.failed} failed`);
    }
  };

  await Promise.all(Array.from({ length: lanes }, lane));
  return outcomes;
}

/**
 * @param {Run} run
 * @returns {Promise<{ run: Run, missing: Missing, verdict: Result | undefined }>} with a verdict if
 *   the suite can't start
 */
async function prepare(run) {
  const { suite, filters } = run;
  try {
    const missing = await provide(suite.programs(filters));
    const names = Object.keys(missing);
    return { run, missing, verdict: names.length > 0 ? suite.skip?.(filters, names) : undefined };
  } catch (error) {
    return { run, missing: {}, verdict: broken(String(error)) };
  }
}

/**
 * @param {Run} run
 * @param {Missing} missing
 * @param {string} folder
 * @returns {Promise<Result>}
 */
async function runSuite({ name, suite, filters }, missing, folder) {
  const { program, args, shell = false, env = {} } = suite.command(filters);
  const path = join(folder, `${name.replace(': ', '-')}.log`);
  const readLog = () => stripVTControlCharacters(readFileSync(path, 'utf8'));
  // An earlier run's report must not pass for this one's, if the suite crashes before writing it.
  rmSync(join(folder, `${suite.name}.json`), { force: true });
  const log = openSync(path, 'w');
  const child = spawn(program, args, {
    cwd: PROJECT,
    shell,
    stdio: ['ignore', log, log],
    env: { ...process.env, ...env, ZKW_MISSING: Object.keys(missing).join() },
  });
  closeSync(log);
  const exited = new Promise((resolve) => {
    child.on('error', (error) => appendFileSync(path, `${error.message}\n`));
    child.on('close', (code, signal) => {
      if (signal) appendFileSync(path, `Killed by ${signal}\n`);
      resolve(code ?? 1);
    });
  });
  const code = await trackProgress(exited, () => {
    const passed = readLog().match(PASSED);
    return `${name}: ${passed ? `${passed.length} done` : 'running'}`;
  });
  const text = readLog();
  writeFileSync(path, text); // Color codes would clutter it in an editor.
  const output = text.replace(PASSED, '').replace(SKIPPED, '');
  const result = suite.result(code, filters, output);
  if (result.failed > 0) console.log(`\n${`── ${name} `.padEnd(74, '─')}\n${output}`);
  return result;
}
