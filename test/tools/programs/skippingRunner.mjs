// @ts-check

import { TestRunner } from 'vitest';
import { listNeeds } from './needs.mjs';
import { requirePrograms } from './provide.mjs';

/**
 * Skips the tests whose programs are missing, along with their hooks, and names the programs in
 * each test's `meta.missing` for the summary.
 */
export default class SkippingRunner extends TestRunner {
  /** @param {import('vitest').RunnerTestFile[]} files */
  async onCollected(files) {
    for (const file of files) {
      const needs = listNeeds(file.filepath);
      // In such a suite, the servers of every test have this version.
      if (process.env['ZKW_ZOOKEEPER'] === '3.9')
        needs.push({ program: 'ZooKeeper 3.9', title: '' });
      const missing = await findMissing(needs.map(({ program }) => program));
      const unmet = needs.filter(({ program }) => missing.includes(program));
      if (unmet.length > 0) skip(file, unmet);
    }
  }
}

/**
 * `npm test` has already looked. Other runs, such as benchmarks, have no summary that could list
 * skipped tests, so they fail instead.
 * @param {import('./programs.mjs').ProgramName[]} programs
 */
async function findMissing(programs) {
  const known = process.env['ZKW_MISSING'];
  if (known !== undefined) return known.split(',');
  await requirePrograms(programs);
  return [];
}

/**
 * @param {import('vitest').RunnerTask} task
 * @param {ReturnType<typeof listNeeds>} unmet
 */
function skip(task, unmet) {
  if (task.mode === 'skip' || task.result?.state === 'fail') return;
  if (task.type === 'suite') {
    for (const child of task.tasks) skip(child, unmet);
    if (task.tasks.every(({ mode }) => mode === 'skip')) task.mode = 'skip';
    return;
  }
  const own = unmet.filter(({ title }) => task.fullTestName.includes(title));
  if (own.length === 0) return;
  task.mode = 'skip';
  Object.assign(task.meta, { missing: [...new Set(own.map(({ program }) => program))] });
}
