// @ts-check
/** Finds or installs programs, and describes those that stay missing. */

import { canInstall, installPackages, waitForEarlierInstall } from './debian.mjs';
import { PROGRAMS } from './programs.mjs';

/** @typedef {import('./programs.mjs').ProgramName} ProgramName */
/** @typedef {Partial<Record<ProgramName, string>>} Missing how to get each missing program */

/** @type {Record<ProgramName, import('./programs.mjs').Program>} */
const programs = PROGRAMS;
/** @type {Map<ProgramName, Promise<string | undefined>>} the advice for a missing program */
const outcomes = new Map();
/** apt runs once at a time, in the order of the calls. */
let installs = Promise.resolve();

/**
 * Makes programs available. As root on Debian it installs packages, and rejects if that fails.
 * @param {readonly ProgramName[]} names
 * @returns {Promise<Missing>}
 */
export async function provide(names) {
  const added = [...new Set(names)].filter((name) => !outcomes.has(name));
  const packaged = canInstall ? added.filter((name) => programs[name].debian) : [];
  const installed = installs.then(() => installMissing(packaged));
  // The callers that need these packages get the error.
  installs = installed.catch(() => {});
  for (const name of added) {
    outcomes.set(name, packaged.includes(name) ? installed.then(() => check(name)) : check(name));
  }

  const entries = await Promise.all(names.map(async (name) => [name, await outcomes.get(name)]));
  return Object.fromEntries(entries.filter(([, advice]) => advice));
}

/** Like `provide`, but rejects if a program stays missing. @param {readonly ProgramName[]} names */
export async function requirePrograms(names) {
  const missing = await provide(names);
  const [first] = Object.entries(missing);
  if (!first) return;

  const install = describeInstall(Object.keys(missing));
  throw new Error([`${first[0]} is missing: ${first[1]}`, ...install].join('\n'));
}

/**
 * Gives one command that installs these programs, or nothing if Debian has none of them.
 * @param {readonly string[]} names
 * @returns {string[]}
 */
export function describeInstall(names) {
  const packages = listPackages(names).join(' ');
  if (!packages || process.platform === 'win32') return [];

  const command = `sudo apt-get update && sudo apt-get install --no-install-recommends ${packages}`;
  return [`To install what is missing on Debian:\n  ${command}`];
}

/** @param {readonly string[]} names */
function listPackages(names) {
  const wanted = Object.entries(programs).filter(([name]) => names.includes(name));
  return [...new Set(wanted.flatMap(([, { debian }]) => debian?.split(' ') ?? []))];
}

/** @param {readonly ProgramName[]} names */
async function installMissing(names) {
  if (names.length > 0) await waitForEarlierInstall();

  const advice = await Promise.all(names.map(check));
  const packages = listPackages(names.filter((_, at) => advice[at]));
  if (packages.length > 0) await installPackages(packages);
}

/** Returns how to get a program, or undefined if it is there. @param {ProgramName} name */
function check(name) {
  // The helpers find, guard and stop their programs with a POSIX shell and signals.
  if (process.platform === 'win32') return Promise.resolve('run these tests in WSL');

  const { find, debian, hint } = programs[name];
  const ways = [debian && 'install it', hint].filter(Boolean).join(', or ');
  return find().then(
    () => undefined,
    // An error with a cause is a failed download, which installing something wouldn't fix.
    (/** @type {Error} */ error) => (error.cause || !ways ? error.message : ways),
  );
}
