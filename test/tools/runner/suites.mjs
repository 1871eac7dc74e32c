// @ts-check
/**
 * Defines the suites of `npm test` and `npm run check`: how to start each suite and read its
 * result.
 */

import { readdirSync, readFileSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { launcherCommand } from '../../../scripts/release/run.mjs';
import { listNeeds } from '../programs/needs.mjs';
import { countHostTests } from './countHostTests.mjs';

export const PROJECT = fileURLToPath(new URL('../../..', import.meta.url));
export const REPORTS = join(PROJECT, 'test/output/reports');

/** The tags of the UI tests. Features share windows, so they are selected by tag and not by file. */
export const UI_FEATURES = [
  'access',
  'backups',
  'balance',
  'chinese',
  'churn',
  'clicks',
  'connections',
  'defaults',
  'demo',
  'deploy',
  'diagnosis',
  'documents',
  'drill',
  'editing',
  'ensemble',
  'environments',
  'focus',
  'frozen',
  'health',
  'history',
  'keys',
  'limits',
  'names',
  'package',
  'plan',
  'production',
  'real-keys',
  'report',
  'restored',
  'ring',
  'rollout',
  'sample',
  'saves',
  'secrets',
  'selection',
  'ssh',
  'subtrees',
  'terminal',
  'tree',
  'tutorial',
  'welcome',
];

/**
 * @typedef {object} Failure
 * @property {string} title
 * @property {string} message
 * @property {{ file: string, name?: string, tags?: string[] }} [test] without a name if the whole file failed
 */
/**
 * @typedef {object} Result
 * @property {number} passed
 * @property {number} failed
 * @property {{ title: string, reason?: string | undefined }[]} skipped tests that don't apply to this system
 * @property {string[][]} unmet the missing programs of each test that couldn't run
 * @property {Failure[]} failures
 */
/** @typedef {import('../programs/programs.mjs').ProgramName} ProgramName */
/** @typedef {{ program: string, args: string[], shell?: boolean, env?: Record<string, string> }} Command */

/**
 * @typedef {object} Suite
 * @property {string} name
 * @property {'check' | 'tests' | 'long'} group `long` suites run only when requested explicitly
 * @property {boolean} needsBuild false if it runs from the sources alone
 * @property {(filters: readonly string[]) => string[]} files the test files that the filters select
 * @property {(filters: readonly string[]) => ProgramName[]} programs the programs of those files
 * @property {(filters: readonly string[], missing: string[]) => Result} [skip] the result of a
 *   suite that can't start without all of its programs
 * @property {(filters: readonly string[]) => Command} command
 * @property {(code: number, filters: readonly string[], output: string) => Result} result
 */

/** Integration tests that depend on the server version, and those that are less likely to. */
const VERSIONED = /\/(aclRaces|engineOps|engineSecurity|ensembleLive|serverCommands)\./;
const LESS_VERSIONED =
  /\/(configSlips|edit(Delete|Move|Restore|Znodes)|engineFaults|heapTerms|kerberos|linkSecurity|liveTree|releasedWatches|savedPlan|zkw(Writes|Znodes))\./;
/** Except in long runs, the slowest of those run only against the newer version. */
const NEWER_ONLY = /\/(engineSecurity|ensembleLive|serverCommands)\./;

/** The tests of TLS, key stores, SASL and the terminal, where Electron differs from Node.js. */
const ON_ELECTRON = {
  unit: /\/zk\/(admin|auth|transport)\/|\/(connectionCommands|installZkw|wizardSecurity)\./,
  integration:
    /\/(certificates|(engine|link)Security|kerberos|keyStores|serverCommands|tlsFailures|zkwTerminal)\./,
};

/** The tag of the journeys in VS Code that the quick run takes: one or more for each job. */
export const JOURNEY_TAG = 'quick';

/**
 * The quick run's other tests, as the starts of their paths. A new test isn't quick until it is
 * listed here, so the run stays at about two minutes.
 */
export const QUICK_PATHS = {
  unit: [
    'domain/capacity/config/golden.',
    'domain/capacity/ensemble/ensembleGolden.',
    'domain/capacity/ensemble/heap.',
    'domain/rings/discovery/',
    'domain/rings/placement/createPlacement.',
    'domain/rings/placement/publishedVectors.',
    'domain/rings/placement/recordedVectors.',
    'domain/znodes/',
    'services/znodes/changes/pipeline.',
    'zk/api/',
    'zk/cache/',
    'zk/wire/',
  ],
  integration: [
    'capacity/configRunning.',
    'health/checkTree.',
    'rings/folders.',
    'zk/engineOps.',
    'zk/liveWatches.',
    'znodes/changePipeline.',
    'znodes/editZnodes.',
    'znodes/zkwActing.',
  ],
};

const isLong = () => Boolean(process.env['ZKW_LONG']);

/** @type {Result} */
const NOTHING = { passed: 0, failed: 0, skipped: [], unmet: [], failures: [] };

/**
 * In order of preference, for installing and for starting. Long suites come before short ones, so
 * that both lanes finish together. `unit` has nothing to install, so it starts first anyway.
 * @type {readonly Suite[]}
 */
export const SUITES = [
  ui(),
  vitest('integration', (file) => isLong() || !NEWER_ONLY.test(file)),
  host('host', 'oldest'),
  { ...host('host-newest', 'newest'), group: 'long' },
  vitest(
    'integration-3.9',
    (file) => VERSIONED.test(file) || (isLong() && LESS_VERSIONED.test(file)),
    ['Maven'],
  ),
  { ...vitest('unit'), needsBuild: false, programs: () => [] },
  electron('unit'),
  electron('integration'),
  check('typecheck', 'run -s typecheck'),
  check('lint', 'run -s lint'),
  check('format', 'run -s format -- --check'),
  check('unused', 'run -s unused'),
];

/** The suites that `npm test` runs without a selection. @type {readonly Suite[]} */
export const QUICK = [
  quick('ui', ['newestWindow.'], [JOURNEY_TAG]),
  quick('integration', QUICK_PATHS.integration),
  quick('unit', QUICK_PATHS.unit),
];

/**
 * Creates a suite with some of the tests of one of the `SUITES`. It takes no filters.
 * @param {string} project
 * @param {readonly string[]} paths the starts of paths in the project's folder
 * @param {readonly string[]} tags if there are any, a test needs one of them
 * @returns {Suite}
 */
function quick(project, paths, tags = []) {
  const suite = vitest(project, (file) =>
    paths.some((path) => file.startsWith(`test/${project}/${path}`)),
  );
  return {
    ...suite,
    ...(project === 'unit' && { programs: () => [] }),
    command: () => suite.command([...suite.files([]), ...tagOptions(tags)]),
    result: (code, _, output) => suite.result(code, tags, output),
  };
}

/** @param {readonly string[]} tags */
function tagOptions(tags) {
  return tags.length > 0 ? [`--tagsFilter=${tags.join(' or ')}`] : [];
}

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
    needsBuild: false,
    files: () => [],
    programs: () => [],
    command: () => launcherCommand('npm', command.split(' ')),
    result: (code, _, output) => (code === 0 ? { ...NOTHING, passed: 1 } : broken(output)),
  };
}

/**
 * Creates a suite for a project in test/vitest.config.mjs.
 * @param {string} name
 * @param {(file: string) => boolean} includes
 * @param {readonly ProgramName[]} shared programs that all of its tests need
 * @returns {Suite}
 */
function vitest(name, includes = () => true, shared = []) {
  /** @type {Suite['files']} */
  const files = (filters) => testFiles(name.replace(/-.*/, ''), filters).filter(includes);
  const report = join(REPORTS, `${name}.json`);
  const project = name.replace(/-electron$/, '');
  const program = join(PROJECT, 'node_modules/vitest/vitest.mjs');
  const args = [program, 'run', '--config', 'test/vitest.config.mjs', '--project', project];
  const jsonReporter = join(PROJECT, 'test/tools/runner/jsonReporter.mjs');
  const reporters = [
    '--reporter=verbose',
    `--reporter=${jsonReporter}`,
    `--outputFile.json=${report}`,
  ];
  return {
    name,
    group: 'tests',
    needsBuild: true,
    files,
    programs: (filters) => [...programsOf(files(filters)), ...shared],
    command: (filters) => ({
      program: process.execPath,
      args: [...args, ...reporters, ...filters],
    }),
    result: (code, filters, output) =>
      resultOf(code, output, () => {
        const result = vitestResult(readReport(name), name === 'ui' ? filters : []);
        const isByName = filters.some((filter) => filter.startsWith('--testNamePattern'));
        return isByName ? { ...result, skipped: [] } : result;
      }),
  };
}

/**
 * Creates a suite that runs some of a project's files on Electron.
 * @param {keyof typeof ON_ELECTRON} project
 * @returns {Suite}
 */
function electron(project) {
  const suite = vitest(`${project}-electron`, (file) => ON_ELECTRON[project].test(file));
  return {
    ...suite,
    group: 'long',
    programs: (filters) => [...suite.programs(filters), 'Electron'],
    skip: (filters, missing) => ({ ...NOTHING, unmet: suite.files(filters).map(() => missing) }),
    command: (filters) => {
      const files = suite.files(filters);
      // Without any argument, vitest would run the whole project.
      const { program, args } = suite.command(files.length > 0 ? files : filters);
      return {
        program,
        args: [join(PROJECT, 'test/tools/runner/run-electron.mjs'), ...args],
        env: { ZKW_LONG: '1' },
      };
    },
  };
}

/** The UI tests, whose filters are `UI_FEATURES`. @returns {Suite} */
function ui() {
  const suite = vitest('ui');
  return {
    ...suite,
    files: (features) => (features.every((it) => UI_FEATURES.includes(it)) ? suite.files([]) : []),
    programs: () => suite.programs([]),
    command: (features) => suite.command(tagOptions(features)),
  };
}

/**
 * Lists the test files in a folder of test/, relative to the project.
 * @param {string} folder
 * @param {readonly string[]} filters parts of paths, of which one must match if there are any
 */
function testFiles(folder, filters) {
  const parts = filters.length > 0 ? filters : [''];
  return readdirSync(join(PROJECT, 'test', folder), { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.test.ts') && (isLong() || !path.endsWith('.long.test.ts')))
    .map((path) => `test/${folder}/${path.replaceAll('\\', '/')}`)
    .filter((path) => parts.some((part) => path.toLowerCase().includes(part.toLowerCase())));
}

/** @param {readonly string[]} files */
function programsOf(files) {
  return files.flatMap(listNeeds).map(({ program }) => program);
}

/**
 * Creates a suite that runs test/host inside VS Code.
 * @param {string} name
 * @param {'newest' | 'oldest'} version
 * @returns {Suite}
 */
function host(name, version) {
  /** @type {Suite['files']} */
  const files = (filters) => testFiles('host', filters);
  const report = join(REPORTS, `${name}.json`);
  return {
    name,
    group: 'tests',
    needsBuild: true,
    files,
    programs: (filters) => [
      ...programsOf(files(filters)),
      'Chrome or Chromium',
      `the ${version} VS Code`,
    ],
    skip: (filters, missing) => ({
      ...NOTHING,
      unmet: files(filters).flatMap((file) => {
        const length = countHostTests(join(PROJECT, 'dist', file.replace(/ts$/, 'js')));
        return Array.from({ length }, () => missing);
      }),
    }),
    command: (filters) => ({
      program: process.execPath,
      args: [
        join(PROJECT, 'test/tools/runner/run-host.mjs'),
        version,
        ...files(filters).map((file) => `^${basename(file, '.ts')}$`),
      ],
      env: { ZKW_HOST_REPORT: report },
    }),
    result: (code, _, output) =>
      resultOf(code, output, () => ({ ...NOTHING, ...readReport(name) })),
  };
}

/**
 * @param {string} suite
 * @returns {any} the JSON report from vitest or test/host
 */
function readReport(suite) {
  return JSON.parse(readFileSync(join(REPORTS, `${suite}.json`), 'utf8'));
}

/**
 * Summarizes a vitest report. If a hook or import fails, vitest marks the file's tests as skipped,
 * but they count as failed here. Beside a failed test, they may have been skipped by `it.only`.
 * @typedef {{ status: string, fullName: string, tags: string[], failureMessages: string[],
 *   meta: { missing?: string[], skipReason?: string } }} VitestTest
 * @param {{ testResults: { name: string, status: string, message: string, assertionResults:
 *   VitestTest[] }[] }} report
 * @param {readonly string[]} tags if there are any, the other tests don't count, not even as skipped
 * @returns {Result}
 */
export function vitestResult({ testResults }, tags) {
  const result = structuredClone(NOTHING);
  for (const { name, status, message, assertionResults } of testResults) {
    const file = relative(PROJECT, name);
    const failedBefore = result.failed;
    const isSetupBroken =
      status === 'failed' && assertionResults.every((test) => test.status !== 'failed');
    for (const test of assertionResults) {
      if (tags.length > 0 && !tags.some((tag) => test.tags.includes(tag))) continue;

      const title = `${file} › ${test.fullName}`;
      if (test.status === 'passed') result.passed++;
      else if (test.meta.missing) result.unmet.push(test.meta.missing);
      else if (test.status === 'failed' || isSetupBroken) {
        result.failed++;
        // The file's message is the cause, and would be lost among the tests that never ran.
        if (isSetupBroken && message) continue;
        result.failures.push({
          title,
          message: test.failureMessages.join('\n'),
          test: { file, name: test.fullName, tags: test.tags },
        });
      } else result.skipped.push({ title, reason: test.meta.skipReason });
    }

    if (status !== 'failed') continue;
    if (result.failed === failedBefore) result.failed++;
    // First, because only the first failures are printed, and this one may explain the others.
    if (message) result.failures.unshift({ title: file, message, test: { file } });
  }

  return result;
}

/**
 * Reads a suite's result. A failure of the run itself (no report, no tests, or a crash after the
 * tests) counts as one failed test.
 * @param {number} code
 * @param {string} output
 * @param {() => Result} read
 * @returns {Result}
 */
function resultOf(code, output, read) {
  try {
    const result = read();
    if (result.failed > 0 || (code === 0 && result.passed + result.unmet.length > 0)) return result;
    return { ...result, failed: 1, failures: broken(output).failures };
  } catch (error) {
    return broken(output.trim() || String(error));
  }
}

/**
 * The result of a suite that failed as a whole.
 * @param {string} output its last lines serve as the cause
 * @returns {Result}
 */
export function broken(output) {
  const lines = output.split('\n').filter((line) => line.trim() && !/^\s+at /.test(line));
  const message = lines.slice(-20).join('\n');
  return { ...NOTHING, failed: 1, failures: [{ title: 'the run itself', message }] };
}
