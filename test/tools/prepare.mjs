// @ts-check
/**
 * What the suites need beside node_modules, fetched while others run already: Debian packages in one
 * go, the VS Codes, and the versions of ZooKeeper. What can't be installed is left to the suite,
 * which says what it misses.
 */

import { CONFIG_PACKAGES } from './configPrograms.mjs';
import { ensureDebianPackages } from './debian.mjs';
import { missingHexdump } from './hexdump.mjs';
import { KERBEROS_PACKAGES } from './kerberos.mjs';
import { OCTAVE_PACKAGES } from './octave.mjs';
import { PLACEMENT_PACKAGES } from './placement/packages.mjs';
import { SSH_PACKAGES } from './ssh.mjs';
import { missingBrowser } from './vscode/chromium.mjs';
import { ensureHost } from './vscode/install.mjs';
import { ensureZooKeeper, missingServerPackages } from './zookeeper/install.mjs';
import { missingKazoo } from './zookeeper/installKazoo.mjs';

/** The Debian packages of each program that may be missing. */
const PROGRAMS = {
  browser: missingBrowser,
  config: () => CONFIG_PACKAGES,
  hexdump: missingHexdump,
  kazoo: missingKazoo,
  kerberos: () => KERBEROS_PACKAGES,
  octave: () => OCTAVE_PACKAGES,
  placement: () => PLACEMENT_PACKAGES,
  servers: missingServerPackages,
  ssh: () => SSH_PACKAGES,
};

/** @typedef {keyof typeof PROGRAMS} Program */
/** @typedef {import('./vscode/versions.mjs').HostName} HostName */
/** @typedef {{ programs: readonly Program[], vscode?: readonly HostName[], zookeeper?: string }} Needs */

/**
 * Begins with all of it, in the order in which it is needed.
 * @param {readonly Needs[]} all
 * @returns {(needs: Needs) => Promise<unknown>} waits until these are there, or couldn't be had
 */
export function prepare(all) {
  /** @type {Map<string | undefined, Promise<unknown>>} by name of the program, VS Code and ZooKeeper */
  const steps = new Map();
  /** @type {Promise<unknown>} */
  let last = Promise.resolve();
  for (const { programs, vscode = [], zookeeper } of all) {
    const more = programs.filter((program) => !steps.has(program));
    if (more.length > 0) last = last.then(() => install(more)).catch(tell);
    for (const program of more) steps.set(program, last);
    for (const name of vscode) {
      if (!steps.has(name)) steps.set(name, ensureHost(name).catch(tell));
    }
    if (zookeeper) {
      const versions = last.then(() => ensureZooKeeper(zookeeper)).catch(tell);
      steps.set(zookeeper, versions);
    }
  }
  return ({ programs, vscode = [], zookeeper }) =>
    Promise.all([...programs, ...vscode, zookeeper].map(async (name) => steps.get(name)));
}

/** @param {Error} error */
function tell({ message }) {
  console.error(message);
}

/** @param {readonly Program[]} programs */
async function install(programs) {
  const packages = await Promise.all(programs.map(async (program) => PROGRAMS[program]()));
  await ensureDebianPackages([...new Set(packages.flat())], 'the tests');
}
