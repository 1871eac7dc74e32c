// @ts-check
/** Derives the programs of a test from its imports and the table in programs.mjs. */

import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { PROGRAMS } from './programs.mjs';

/** @typedef {import('./programs.mjs').ProgramName} ProgramName */

const TESTS = fileURLToPath(new URL('../../', import.meta.url));

/**
 * Most tests share their helpers, and reading a file is slow on Windows.
 * @type {Map<string, string[]>}
 */
const helpersByFile = new Map();

/**
 * Lists the programs that the tests of a file need.
 * @param {string} file absolute, or relative to the project
 * @returns {{ program: ProgramName, title: string }[]} only tests whose full title contains `title`
 *   need the program
 */
export function listNeeds(file) {
  const files = new Set([resolve(TESTS, '..', file)]);
  for (const path of files) for (const helper of listHelpers(path)) files.add(helper);

  const stems = [...files].map((path) => path.replaceAll('\\', '/').replace(/\.\w+$/, ''));
  return Object.entries(PROGRAMS).flatMap(([name, { usedBy }]) =>
    usedBy.flatMap((user) => {
      const [end, title = ''] = user.split(': ');
      const program = /** @type {ProgramName} */ (name);
      return stems.some((stem) => stem.endsWith(`/${end}`)) ? [{ program, title }] : [];
    }),
  );
}

/** The files in test/ whose code a file imports. @param {string} file */
function listHelpers(file) {
  const helpers = helpersByFile.get(file) ?? readHelpers(file);
  helpersByFile.set(file, helpers);
  return helpers;
}

/** @param {string} file */
function readHelpers(file) {
  return [...readFileSync(file, 'utf8').matchAll(/^import (?!type )[^;]*?'(\.[^']+)'/gm)]
    .map(([, path = '']) => join(dirname(file), path.endsWith('.mjs') ? path : `${path}.ts`))
    .filter((path) => path.startsWith(TESTS) && existsSync(path));
}
