// Runs the README's commands, and the unit tests that touch the system, with the Windows build of
// Node.js under Wine. It prints the failures that are Wine's own, with their reasons.

import { readFileSync } from 'node:fs';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import type { JsonTestResults } from 'vitest/node';
import { packProject } from '../../../scripts/release/pack.mjs';
import { SUITES } from '../../tools/runner/suites.mjs';
import { cloneForWindows } from '../../tools/windows/windowsClone.mjs';
import { toWindowsPath } from '../../tools/windows/wine.mjs';

/** Finds the unit tests that write files, list folders, start programs or use sockets. */
const TOUCHES_SYSTEM =
  /'node:(child_process|net|os|https?|tls)'|\/(dataFolders|savedTrees)'|execPath|readdirSync/;

/** The unit files that don't run here, and why. */
const LEFT_OUT = {
  'rings/explanations': 'It is the slowest by far, and mostly computes.',
  publicInterface:
    "Under Wine, TypeScript's API never answers on its pipe, even for an empty file.",
};

/** The failures that are Wine's own. Each pattern is for `file › title: error`. */
const WINE_FAULTS = [
  {
    reason: 'Wine 8 says that it has created a link, but creates none.',
    pattern:
      /(workspacePath|znodeFolder)\.test\.ts › [^:]*symlink|inside\.test\.ts › [^:]*escapes the folder/,
  },
  {
    reason: "Wine 8 can't remove a folder while one of its files is still being closed.",
    pattern: /(loggedServers|incompleteFolder)\.test\.ts › .*ENOTEMPTY/,
  },
  {
    reason: 'Wine has no working PowerShell, so the launcher never starts.',
    pattern: /batchArguments\.test\.ts › zkw\.cmd in (powershell|pwsh) .*ENOENT/,
  },
];

let clone: Awaited<ReturnType<typeof cloneForWindows>>;

beforeAll(async () => {
  clone = await cloneForWindows();
}, 900_000);
afterAll(() => clone.remove());

it('passes the smoke test of npm run package', { timeout: 600_000 }, async () => {
  const folder = await mkdtemp(join(tmpdir(), 'zkw-package-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  // Packing needs a junction and a download, and Wine can do neither.
  const tarball = toWindowsPath((await packProject(folder)).npm);
  const { stdout, stderr } = await clone.npm('run', 'package', '--', tarball);
  expect(stdout, stderr).toMatch(/zkw works .* \(win32\)/);
});

it('opens the desktop with npm start, and says if that fails', async () => {
  // VS Code has both launchers. This stand-in fails, because nothing here can press Ctrl+C.
  const files = {
    code: '#!/bin/sh\n',
    'code.cmd': '@node "%~dp0code.cjs" %*\r\n',
    'code.cjs': 'console.error(process.argv.slice(2).join("|"));\nprocess.exit(7);\n',
  };
  for (const [name, text] of Object.entries(files)) {
    await writeFile(join(clone.folder, name), text);
    onTestFinished(() => rm(join(clone.folder, name)));
  }

  const { stdout, stderr } = await clone.npm('start');
  expect(stderr).toContain(`(7): --extensionDevelopmentPath=${toWindowsPath(clone.folder)}\\|`);
  expect(stderr).toMatch(/\|--new-window\|.*\\demo$/m);
  expect(stdout).not.toContain('VS Code is running');
});

it('starts the tools of npm run check', async () => {
  // They all start in the same way, and this one is the fastest.
  const { stdout, stderr } = await clone.npm('test', '--', 'format');
  expect(stdout, stderr).toContain('1 passed, 0 failed');
});

it('skips the tests that need POSIX programs, with advice for Windows', async () => {
  const { stdout, stderr } = await clone.npm('test', '--', 'host');
  expect(stdout, stderr).toMatch(/WSL[^]* 0 failed, \d+ skipped/);
  expect(stdout).not.toMatch(/apt-get|could not be installed/);
});

it('passes the unit tests that touch the system', { timeout: 900_000 }, async () => {
  const files = (SUITES.find(({ name }) => name === 'unit')?.files([]) ?? [])
    .filter((file) => !['.long.', ...Object.keys(LEFT_OUT)].some((part) => file.includes(part)))
    .filter((file) => TOUCHES_SYSTEM.test(readFileSync(file, 'utf8')));
  // A command line of cmd.exe holds only 8,191 characters.
  const filters = files.map((file) => file.split('/').slice(-2).join('/'));
  const { stdout, stderr } = await clone.npm('test', '--', 'unit', ...filters);
  expect(stdout + stderr).not.toMatch(/Unhandled Error|the run itself/);
  const report = await readFile(join(clone.folder, 'test/output/reports/unit.json'), 'utf8');
  const { testResults, numPassedTests } = JSON.parse(report) as JsonTestResults;
  expect(testResults.length).toBeGreaterThanOrEqual(files.length);

  const failures = testResults.flatMap(({ name, message, assertionResults }) => [
    ...(message ? [`${basename(name)}: ${message}`] : []),
    ...assertionResults
      .filter(({ status }) => status === 'failed')
      .map(
        (test) =>
          `${basename(name)} › ${test.fullName}: ${test.failureMessages?.[0]?.split('\n')[0] ?? ''}`,
      ),
  ]);
  const lines = [
    `Under Wine, ${numPassedTests} unit tests in ${testResults.length} files passed.`,
    ...Object.entries(LEFT_OUT).map(([file, reason]) => `Not run: ${file}. ${reason}`),
    ...WINE_FAULTS.map(({ reason, pattern }) =>
      [reason, ...failures.filter((failure) => pattern.test(failure))].join('\n  '),
    ),
  ];
  process.stdout.write(`${lines.join('\n')}\n`);
  const isWines = (failure: string) => WINE_FAULTS.some(({ pattern }) => pattern.test(failure));
  expect(failures.filter((failure) => !isWines(failure))).toEqual([]);
});
