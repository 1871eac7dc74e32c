// @ts-check
/** Remembers which tests failed, so that `npm test -- failed` can repeat only those, with their seed. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { JOURNEY_TAG, REPORTS, SUITES } from './suites.mjs';

const FILE = join(REPORTS, 'failed.json');
/** The variables that decide which tests exist, and which cases they generate. */
const VARIABLES = ['ZKW_LONG', 'ZKW_SEED'];

/** @typedef {import('./lanes.mjs').Run} Run */
/** @typedef {import('./suites.mjs').Failure} Failure */
/** @typedef {{ env: Record<string, string>, runs: (Omit<Run, 'suite'> & { suite: string })[] }} Saved */

/**
 * @param {readonly Run[]} runs
 * @param {readonly import('./lanes.mjs').Outcome[]} outcomes in the same order
 */
export function saveFailedTests(runs, outcomes) {
  const failed = runs.flatMap(({ name, suite, filters }, at) => {
    const { failures = [] } = outcomes[at]?.result ?? {};
    if (failures.length === 0) return [];
    return { name, suite: suite.name, filters: selectFailures(suite.name, failures) ?? filters };
  });
  const env = Object.fromEntries(VARIABLES.map((name) => [name, process.env[name]]));
  writeFileSync(FILE, JSON.stringify({ env, runs: failed }));
}

/** Sets the last run's variables, and returns what failed in it. @returns {Run[]} */
export function restoreFailedTests() {
  /** @type {Saved} */
  let saved;
  try {
    saved = JSON.parse(readFileSync(FILE, 'utf8'));
  } catch {
    return [];
  }

  Object.assign(process.env, saved.env);
  return saved.runs.flatMap((run) =>
    SUITES.filter(({ name }) => name === run.suite).map((suite) => ({ ...run, suite })),
  );
}

/**
 * Returns the filters that select these failures, or undefined if one of them isn't in a test file.
 * @param {string} suite
 * @param {readonly Failure[]} failures
 * @returns {string[] | undefined}
 */
export function selectFailures(suite, failures) {
  const tests = failures.flatMap(({ test }) => test ?? []);
  if (tests.length < failures.length) return undefined;

  // The steps of a UI feature build on each other, so the whole feature runs again.
  if (suite === 'ui') {
    const features = tests.map(({ tags = [] }) => tags.find((tag) => tag !== JOURNEY_TAG));
    return features.every((it) => it !== undefined) ? [...new Set(features)] : undefined;
  }

  const files = [...new Set(tests.map(({ file }) => file))];
  const names = tests.flatMap(({ name }) => name?.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&') ?? []);
  // If a file's setup failed, all of its tests did.
  if (names.length < tests.length) return files;
  return [...files, `--testNamePattern=^(?:${names.join('|')})$`];
}
