// @ts-check
/** Runs suites in parallel, with output that reads as if they had run sequentially. */

import { spawn } from 'node:child_process';
import { provide } from './programs/provide.mjs';
import { broken, PROJECT } from './suites.mjs';

/** @typedef {import('./programs/provide.mjs').Missing} Missing */
/** @typedef {import('./suites.mjs').Result} Result */
/** @typedef {{ name: string, suite: import('./suites.mjs').Suite, filters: readonly string[] }} Run */
/** @typedef {{ name: string, result: Result, missing: Missing, seconds: number }} Outcome */

/**
 * Installs every suite's programs in the background. A free lane takes the first suite whose
 * programs are ready, so those that need none start at once.
 * @param {readonly Run[]} runs
 * @param {number} lanes
 * @returns {Promise<Outcome[]>} in the order of the runs
 */
export async function runSuites(runs, lanes) {
  const isKept = lanes > 1 && runs.length > 1;
  const waiting = new Map(runs.map((run) => [run, prepare(run)]));
  /** @type {Outcome[]} */
  const outcomes = [];
  const lane = async () => {
    while (waiting.size > 0) {
      const { run, missing, verdict } = await Promise.race(waiting.values());
      // The other lane may have been waiting for the same suite.
      if (!waiting.delete(run)) continue;
      const start = Date.now();
      const result = verdict ?? (await runSuite(run, missing, isKept));
      const seconds = Math.round((Date.now() - start) / 1000);
      outcomes[runs.indexOf(run)] = { name: run.name, result, missing, seconds };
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
 * @param {boolean} isKept whether the output is buffered until the suite finishes
 * @returns {Promise<Result>}
 */
async function runSuite({ name, suite, filters }, missing, isKept) {
  const { program, args, shell = false, env = {} } = suite.command(filters);
  console.log(isKept ? `${clock()} ${name} begins` : title(name));
  const child = spawn(program, args, {
    cwd: PROJECT,
    shell,
    stdio: ['ignore', isKept ? 'pipe' : 'inherit', isKept ? 'pipe' : 'inherit'],
    env: { ...process.env, ...env, ZKW_MISSING: Object.keys(missing).join() },
  });
  /** @type {Buffer[]} */
  const kept = [];
  for (const stream of [child.stdout, child.stderr]) stream?.on('data', (data) => kept.push(data));
  const code = await new Promise((resolve) => {
    child.on('error', (error) => {
      kept.push(Buffer.from(`${program}: ${error.message}\n`));
      resolve(1);
    });
    child.on('close', (exitCode) => resolve(exitCode ?? 1));
  });
  if (isKept) process.stdout.write(`\n${title(name)}\n${Buffer.concat(kept).toString()}\n`);
  return suite.result(code, filters);
}

/** @param {string} name */
function title(name) {
  return `── ${name} ${'─'.repeat(70 - name.length)}`;
}

function clock() {
  return new Date().toTimeString().slice(0, 8);
}
