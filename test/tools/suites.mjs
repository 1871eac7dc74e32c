// @ts-check
/**
 * Defines the suites of `npm test` and `npm run check`: how to start each suite and read its
 * result.
 */

import { readdirSync, readFileSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';

export const PROJECT = fileURLToPath(new URL('../..', import.meta.url));
export const REPORTS = join(PROJECT, 'test/output/reports');

/** The tags of the UI tests. Features share windows, so they are selected by tag and not by file. */
export const UI_FEATURES = [
  ...[
    'access',
    'balance',
    'chinese',
    'churn',
    'clicks',
    'connections',
    'diagnosis',
    'documents',
    'editing',
    'ensemble',
    'health',
    'history',
    'limits',
  ],
  ...[
    'package',
    'plan',
    'production',
    'report',
    'restored',
    'ring',
    'rollout',
    'sample',
    'subtrees',
    'terminal',
    'tree',
  ],
];

/** @typedef {{ title: string, message: string }} Failure */
/** @typedef {{ passed: number, failed: number, skipped: number, failures: Failure[] }} Result */
/** @typedef {{ program: string, args: string[], env?: Record<string, string> }} Command */

/**
 * @typedef {object} Suite
 * @property {string} name
 * @property {'check' | 'tests' | 'long'} group `long` suites run only when requested explicitly
 * @property {boolean} waits whether it mostly waits for servers and windows instead of using the
 *   CPU
 * @property {import('./prepare.mjs').Needs} needs
 * @property {(filter: string) => boolean} [matches] whether a filter selects any test; absent if
 *   the suite takes no filters
 * @property {(filters: readonly string[]) => Command} command
 * @property {(code: number, filters: readonly string[]) => Result} result
 */

/** @type {readonly import('./prepare.mjs').Program[]} */
const WINDOW = ['browser', 'servers', 'kazoo'];
/** @type {readonly import('./prepare.mjs').Program[]} */
const REAL = [
  'servers',
  'kazoo',
  'placement',
  'octave',
  'config',
  'ssh',
  'kerberos',
  'hexdump',
  'zsh',
];

const NOTHING = { passed: 0, failed: 0, skipped: 0, failures: [] };

/**
 * In start order: the longest suites first, and those that use all CPU cores last.
 * @type {readonly Suite[]}
 */
export const SUITES = [
  ui(),
  host('host', 'oldest'),
  { ...host('host-newest', 'newest'), group: 'long' },
  vitest('integration-3.9', { programs: ['servers', 'kazoo', 'kerberos'], zookeeper: '3.9' }),
  vitest('integration', { programs: REAL, zookeeper: '3.8' }),
  vitest('unit', { programs: [] }),
  // The linter also reports type errors, so `npm run typecheck` would only repeat it.
  check('lint', 'run -s lint'),
  check('format', 'run -s format -- --check'),
  check('unused', 'run -s unused'),
];

/**
 * Creates a suite for an npm command that passes or fails as a whole.
 * @param {string} name
 * @param {string} command
 * @returns {Suite}
 */
function check(name, command) {
  return {
    name,
    group: 'check',
    waits: false,
    needs: { programs: [] },
    command: () => ({ program: 'npm', args: command.split(' ') }),
    result: (code) => (code === 0 ? { ...NOTHING, passed: 1 } : broken()),
  };
}

/**
 * Creates a suite for a project in test/vitest.config.mjs.
 * @param {string} name
 * @param {Suite['needs']} needs
 * @returns {Suite}
 */
function vitest(name, needs) {
  const report = join(REPORTS, `${name}.json`);
  const program = join(PROJECT, 'node_modules/vitest/vitest.mjs');
  const args = [program, 'run', '--config', 'test/vitest.config.mjs', '--project', name];
  const jsonReporter = join(PROJECT, 'test/tools/jsonReporter.mjs');
  const reporters = [
    '--reporter=default',
    `--reporter=${jsonReporter}`,
    `--outputFile.json=${report}`,
  ];
  return {
    name,
    group: 'tests',
    waits: needs.programs.length > 0,
    needs,
    matches: (filter) =>
      testFiles(name.replace(/-.*/, '')).some((file) =>
        file.toLowerCase().includes(filter.toLowerCase()),
      ),
    command: (filters) => ({
      program: process.execPath,
      args: [...args, ...reporters, ...filters],
    }),
    result: (code, filters) =>
      resultOf(code, () => vitestResult(readReport(report), name === 'ui' ? filters : [])),
  };
}

/** The UI tests, whose filters are `UI_FEATURES`. @returns {Suite} */
function ui() {
  const suite = vitest('ui', { programs: WINDOW, vscode: ['oldest', 'newest'] });
  return {
    ...suite,
    matches: (feature) => UI_FEATURES.includes(feature),
    command: (features) =>
      suite.command(features.length > 0 ? [`--tagsFilter=${features.join(' or ')}`] : []),
  };
}

/** The test files in a folder of test/, relative to the project. @param {string} folder */
function testFiles(folder) {
  return readdirSync(join(PROJECT, 'test', folder), { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.test.ts'))
    .map((path) => `test/${folder}/${path.replaceAll('\\', '/')}`);
}

/**
 * Creates a suite that runs test/host inside VS Code.
 * @param {string} name
 * @param {'newest' | 'oldest'} version
 * @returns {Suite}
 */
function host(name, version) {
  const report = join(REPORTS, `${name}.json`);
  return {
    name,
    group: 'tests',
    waits: true,
    needs: { programs: WINDOW, vscode: [version] },
    matches: (filter) => testFiles('host').some((file) => new RegExp(filter).test(basename(file))),
    command: (filters) => ({
      program: process.execPath,
      args: [join(PROJECT, 'test/tools/run-host.mjs'), version, ...filters],
      env: { ZKW_HOST_REPORT: report },
    }),
    result: (code) => resultOf(code, () => readReport(report)),
  };
}

/**
 * @param {string} path
 * @returns {any} the JSON report from vitest or test/host
 */
function readReport(path) {
  return JSON.parse(readFileSync(path, 'utf8'));
}

/**
 * Summarizes a vitest report. If a hook or import fails, vitest marks the file's tests as skipped,
 * but they count as failed here.
 * @typedef {{ status: string, fullName: string, tags: string[], failureMessages: string[] }}
 *   VitestTest
 * @param {{ testResults: { name: string, status: string, message: string, assertionResults:
 *   VitestTest[] }[] }} report
 * @param {readonly string[]} tags if not empty, only tests with one of these tags count
 * @returns {Result}
 */
function vitestResult({ testResults }, tags) {
  const result = { ...NOTHING, failures: /** @type {Failure[]} */ ([]) };
  for (const { name, status, message, assertionResults } of testResults) {
    const file = relative(PROJECT, name);
    const failedBefore = result.failed;
    for (const test of assertionResults) {
      if (tags.length > 0 && !tags.some((tag) => test.tags.includes(tag))) continue;
      if (test.status === 'passed') result.passed++;
      else if (test.status === 'failed' || status === 'failed') {
        result.failed++;
        const title = `${file} › ${test.fullName}`;
        result.failures.push({ title, message: test.failureMessages.join('\n') });
      } else result.skipped++;
    }
    if (status !== 'failed') continue;
    if (result.failed === failedBefore) result.failed++;
    // First, because only the first failures are printed, and this one may explain the others.
    if (message) result.failures.unshift({ title: file, message });
  }
  return result;
}

/**
 * Reads a suite's result. A failure of the run itself (no report, no tests, or a crash after the
 * tests) counts as one failed test.
 * @param {number} code
 * @param {() => Result} read
 * @returns {Result}
 */
function resultOf(code, read) {
  try {
    const result = read();
    if (result.failed > 0 || (code === 0 && result.passed > 0)) return result;
    return { ...broken(), passed: result.passed, skipped: result.skipped };
  } catch (error) {
    return broken(String(error));
  }
}

/** @param {string} [message] @returns {Result} */
function broken(message = 'see what it printed') {
  return { ...NOTHING, failed: 1, failures: [{ title: 'the run itself', message }] };
}
