// @ts-check
/**
 * A cache for programs that the tests install locally instead of system-wide, shared across runs.
 */

import { mkdir, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { guard } from './guard.mjs';

const PROJECT = fileURLToPath(new URL('../../', import.meta.url));
const MARKER = 'complete.json';

/**
 * Returns a cache folder, building it if necessary. It is built under a temporary name and then
 * renamed, so a killed run leaves no partial install and concurrent runs don't interfere.
 * @param {string} name the folder name
 * @param {string} recipe the cache key; a different recipe triggers a reinstall
 * @param {string} what a description for progress messages
 * @param {(folder: string) => Promise<unknown>} build fills an empty folder
 * @returns {Promise<string>} the folder
 */
export async function cached(name, recipe, what, build) {
  const root = resolve(process.env['ZKW_CACHE'] || join(PROJECT, '.vscode-test'));
  const folder = join(root, name);
  if (await isComplete(folder, recipe)) return folder;
  process.stderr.write(`installing ${what} (first run only)\n`);
  const started = Date.now();
  await mkdir(root, { recursive: true });
  const temporary = await mkdtemp(join(root, `installing-${name}-`));
  const release = guard({ folder: temporary });
  try {
    await build(temporary);
    await writeFile(join(temporary, MARKER), recipe);
    if (await isComplete(folder, recipe)) return folder; // a concurrent run finished first
    await rm(folder, { recursive: true, force: true });
    await rename(temporary, folder).catch(async (error) => {
      if (!(await isComplete(folder, recipe))) throw error;
    });
  } finally {
    await rm(temporary, { recursive: true, force: true });
    release();
  }

  const seconds = Math.round((Date.now() - started) / 1000);
  process.stderr.write(`${what} is installed (${seconds} s)\n`);
  return folder;
}

/** @param {string} folder @param {string} recipe */
async function isComplete(folder, recipe) {
  return readFile(join(folder, MARKER), 'utf8').then(
    (text) => text === recipe,
    () => false,
  );
}
