// @ts-check
/** Programs that the tests install for themselves and not into the machine, once for all runs. */

import { mkdir, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

const PROJECT = fileURLToPath(new URL('../../', import.meta.url));
const MARKER = 'complete.json';

/**
 * A folder of the cache. It is built under a temporary name and renamed, so that a killed run leaves
 * nothing half done and two runs at a time do not disturb each other.
 * @param {string} name of the folder
 * @param {string} recipe what the marker must hold: another recipe means another install
 * @param {string} what it is, for people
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
  try {
    await build(temporary);
    await writeFile(join(temporary, MARKER), recipe);
    if (await isComplete(folder, recipe)) return folder; // another run was faster
    await rm(folder, { recursive: true, force: true });
    await rename(temporary, folder).catch(async (error) => {
      if (!(await isComplete(folder, recipe))) throw error;
    });
  } finally {
    await rm(temporary, { recursive: true, force: true });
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
