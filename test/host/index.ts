/**
 * Entry point for the tests that run in the extension host. `ZKW_TEST_FILES` is a regular
 * expression that selects test files. Results go to the JSON file named by `ZKW_TEST_REPORT`, which
 * test/tools/runner/run-host.mjs reads.
 */

import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import Mocha from 'mocha';
import type { HostTest } from './support/onlyIf';
import { stopZooKeepers } from './support/tools';

interface SkippedTest {
  readonly title: string;
  readonly reason: string | undefined;
}

interface HostTestReport {
  readonly passed: number;
  readonly failed: number;
  readonly skipped: readonly SkippedTest[];
  readonly failures: readonly { readonly title: string; readonly message: string }[];
}

export async function run(): Promise<void> {
  const wanted = new RegExp(process.env['ZKW_TEST_FILES'] ?? '');
  const files = readdirSync(__dirname).filter(
    (name) => name.endsWith('.test.js') && wanted.test(name.replace(/\.js$/, '')),
  );
  const mocha = new Mocha({ ui: 'bdd', timeout: 60_000, color: false, slow: 2_000 });
  if (process.env['CI']) mocha.forbidOnly();
  for (const name of files.sort()) mocha.addFile(join(__dirname, name));

  const report = await runMocha(mocha);
  await stopZooKeepers();
  const path = process.env['ZKW_TEST_REPORT'];
  if (path) writeFileSync(path, JSON.stringify(report));
  if (report.failed > 0) throw new Error(`${report.failed} host tests failed.`);
  if (report.passed === 0) {
    throw new Error(`No host test ran (${files.length} files match /${wanted.source}/).`);
  }
}

function runMocha(mocha: Mocha): Promise<HostTestReport> {
  return new Promise((resolve) => {
    const failures: { title: string; message: string }[] = [];
    const skipped: SkippedTest[] = [];
    const runner = mocha.run((failed) => {
      resolve({ passed: runner.stats?.passes ?? 0, failed, skipped, failures });
    });
    runner.on('pending', (test: HostTest) => {
      skipped.push({ title: test.fullTitle(), reason: test.skipReason });
    });
    runner.on('fail', (test, error: Error) => {
      failures.push({ title: test.fullTitle(), message: error.message });
    });
  });
}
