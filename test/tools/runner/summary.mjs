// @ts-check

import { describeInstall } from '../programs/provide.mjs';

/** @typedef {import('./lanes.mjs').Outcome} Outcome */

const MAX_FAILURES = 20;

/**
 * Formats the end of a test run: failures, suites, skipped tests, missing programs, and the totals.
 * @param {readonly Outcome[]} outcomes
 * @param {boolean} isStrict whether a test that lacks a program counts as failed
 * @returns {{ text: string, failed: number }}
 */
export function summarize(outcomes, isStrict) {
  const sum = (/** @type {'passed' | 'failed'} */ count) =>
    outcomes.reduce((total, { result }) => total + result[count], 0);
  const unmet = outcomes.flatMap(({ result }) => result.unmet).length;
  const failed = sum('failed') + (isStrict ? unmet : 0);
  const skippedTests = outcomes.flatMap(({ result }) => result.skipped);
  const skipped = skippedTests.length + (isStrict ? 0 : unmet);

  const width = Math.max(...outcomes.map(({ name }) => name.length));
  const rows = outcomes.map(
    ({ name, result, seconds }) =>
      `${name.padEnd(width)} ${pad(result.passed)} passed ${pad(result.failed)} failed ${pad(seconds)} s`,
  );
  const heading = isStrict
    ? `${unmet} tests failed, because CI requires these missing programs:`
    : `${unmet} tests were skipped, because these programs are missing:`;
  const blocks = [
    ...describeFailures(outcomes),
    rows.join('\n'),
    ...describeSkipped(skippedTests),
    ...(unmet > 0 ? [[heading, ...describeMissing(outcomes)].join('\n')] : []),
    ...describeInstall(outcomes.flatMap(({ result }) => result.unmet.flat())),
    `${sum('passed')} passed, ${failed} failed${skipped > 0 ? `, ${skipped} skipped` : ''}`,
  ];
  return { text: blocks.join('\n\n'), failed };
}

/** @param {number} count */
const pad = (count) => String(count).padStart(5);

/** Repeats the failures, in case only the tail is visible. @param {readonly Outcome[]} outcomes */
function describeFailures(outcomes) {
  const all = outcomes.flatMap(({ name, result }) =>
    result.failures.map(({ title, message }) => {
      const own = message.split('\n').filter((line) => !line.includes('/node_modules/'));
      return `FAILED ${name}: ${title}\n  ${own.slice(0, 20).join('\n  ').slice(0, 2000)}`;
    }),
  );
  const more = all.length - MAX_FAILURES;
  return more > 0 ? [...all.slice(0, MAX_FAILURES), `FAILED ${more} more`] : all;
}

/**
 * Names the skipped tests, in one block per reason. A test without a reason was left out by hand,
 * or its setup failed.
 * @param {Outcome['result']['skipped']} tests
 */
function describeSkipped(tests) {
  return [...new Set(tests.map(({ reason }) => reason))].map((reason) => {
    const titles = tests.filter((test) => test.reason === reason).map(({ title }) => `  ${title}`);
    return [`Skipped (${reason ?? 'by .only, .skip or a failed setup'}):`, ...titles].join('\n');
  });
}

/** @param {readonly Outcome[]} outcomes */
function describeMissing(outcomes) {
  const needed = outcomes.flatMap(({ result }) => result.unmet.flat());
  return [...new Map(outcomes.flatMap(({ missing }) => Object.entries(missing)))]
    .map(([name, advice]) => ({ name, advice, tests: needed.filter((it) => it === name).length }))
    .filter(({ tests }) => tests > 0)
    .sort((a, b) => b.tests - a.tests)
    .map(
      ({ name, advice, tests }) =>
        `  ${name} (${tests} ${tests === 1 ? 'test' : 'tests'}): ${advice}`,
    );
}
