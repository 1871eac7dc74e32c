// @ts-check
// `npm test` installs missing dependencies, runs the quick tests and prints a summary.
// `npm test -- unit host` runs only those suites, `npm test -- unit path` only the matching test
// files, and `npm test -- ui tree` only that feature. `check` and `tests` select groups of suites.
// `npm test -- failed` repeats the tests that failed in the last run, with that run's seed.
// `npm run test:long` passes `--long`, and takes the names of parts instead.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdirSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { ensureModules } from '../ensureModules.mjs';
import { guard } from '../guard.mjs';
import { provide } from '../programs/provide.mjs';
import { supervise } from '../supervise.mjs';
import { restoreFailedTests, saveFailedTests } from './failedTests.mjs';
import { runSuites } from './lanes.mjs';
import { listRuns, LONG_PARTS } from './longParts.mjs';
import { startProgress, trackProgress } from './progress.mjs';
import { PROJECT, QUICK, REPORTS, SUITES, UI_FEATURES } from './suites.mjs';
import { summarize } from './summary.mjs';

/** @param {string} message */
function refuse(message) {
  console.error(message);
  process.exit(2);
}

/** @param {string[]} words suites, groups of suites, and filters */
function selectSuites(words) {
  const suites = SUITES.filter(({ name, group }) => words.includes(name) || words.includes(group));
  const filters = words.filter(
    (word) => !SUITES.some(({ name, group }) => [name, group].includes(word)),
  );
  if (suites.length === 0) {
    refuse(`Name a suite: ${SUITES.map(({ name }) => name).join(', ')}`);
  }

  const unmatched = filters.filter((it) => suites.every(({ files }) => files([it]).length === 0));
  if (unmatched.length > 0) {
    const features = `\nUI tests are selected by feature: ${UI_FEATURES.join(', ')}`;
    refuse(`No tests match: ${unmatched.join(', ')}${words.includes('ui') ? features : ''}`);
  }

  return suites.map((suite) => ({ name: suite.name, suite, filters }));
}

/** @param {string[]} parts */
function selectParts(parts) {
  const unknown = parts.find((part) => !LONG_PARTS.includes(part));
  if (unknown) refuse(`"${unknown}" is not one of the parts: ${LONG_PARTS.join(', ')}`);
  return (parts.length > 0 ? parts : LONG_PARTS).flatMap(listRuns);
}

function selectRuns() {
  if (args[0] === 'failed') {
    const failed = restoreFailedTests();
    if (failed.length === 0) refuse('No test failed in the last run.');
    return failed;
  }

  if (isInParts) return selectParts(args.slice(1));
  if (!isQuick) return selectSuites(args);
  return QUICK.map((suite) => ({ name: suite.name, suite, filters: [] }));
}

/** Gives the run a temporary folder that ends with it, since a killed test removes nothing. */
function useOwnTemporaryFolder() {
  // On macOS, the paths of sockets would get too long.
  if (process.platform !== 'linux' || process.env['ZKW_KEEP']) return;

  const folder = mkdtempSync(join(tmpdir(), 'zkw-'));
  chmodSync(folder, 0o1777); // Some servers run as another user.
  guard({ folder });
  process.env['TMPDIR'] = folder;
}

await supervise();
useOwnTemporaryFolder();

const args = process.argv.slice(2);
const isQuick = args.length === 0;
const isInParts = args[0] === '--long';
if (isInParts) process.env['ZKW_LONG'] = '1';

const runs = selectRuns();
const isLong = Boolean(process.env['ZKW_LONG']);
// Everyday runs have a fixed seed, so that they can't be flaky.
if (isLong) process.env['ZKW_SEED'] ??= String(Date.now() % 1_000_000);

const seedNote = `To generate the same cases again, set ZKW_SEED=${process.env['ZKW_SEED']}.`;

const names = runs.map(({ name }) => name).join(', ');
console.log(`Running ${names}. The output goes to ${relative(PROJECT, REPORTS)}.`);
if (isLong) console.log(seedNote);
startProgress();
mkdirSync(REPORTS, { recursive: true });
// Programs install beside the npm packages. `runSuites` asks for them again, and reports any failure.
for (const { suite, filters } of runs) provide(suite.programs(filters)).catch(() => {});
await trackProgress(ensureModules(), () => 'installing npm packages').catch((error) =>
  refuse(error.message),
);
if (runs.some(({ suite }) => suite.needsBuild)) {
  const build = spawn(process.execPath, ['esbuild.mjs'], { cwd: PROJECT, stdio: 'inherit' });
  const [code] = await trackProgress(once(build, 'close'), () => 'building');
  if (code !== 0) {
    console.log('0 passed, 1 failed');
    process.exit(1);
  }
}

// Two suites can overlap their idle time. More, or two long ones, would make tests time out.
const outcomes = await runSuites(runs, isLong ? 1 : 2, REPORTS);
saveFailedTests(runs, outcomes);

const { text, failed } = summarize(outcomes, /^(true|1)$/i.test(process.env['CI'] ?? ''));
if (isQuick) console.log('\nThese were the quick tests. For the full run: npm run test:full');
if (isLong) console.log(`\n${seedNote}`);
if (failed > 0) console.log('\nTo run only the failed tests again: npm test -- failed');
console.log(`\n${text}`);
process.exitCode = failed > 0 ? 1 : 0;
