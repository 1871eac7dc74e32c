// @ts-check
/** The Windows builds of PowerShell and Java, from conda-forge, to run under Wine. */

import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { cached } from '../cache.mjs';

/** Installs PowerShell 7 unless it is there, and returns the path of `pwsh.exe`. */
export const ensurePowerShell = async () =>
  join(await install('powershell', '7.5.4'), 'powershell/pwsh.exe');

/** Installs a JDK unless it is there, and returns its home folder. */
export const ensureWindowsJava = async () =>
  join(await install('openjdk', '17'), 'Library/lib/jvm');

/** @param {string} name @param {string} version */
async function install(name, version) {
  const spec = `${name}=${version}`;
  const folder = await cached(`windows-${name}`, spec, `${name} for Windows`, (target) =>
    installForWindows(spec, join(target, 'env')),
  );
  return join(folder, 'env');
}

/** Unpacks conda-forge's Windows build of a package. @param {string} spec @param {string} folder */
export const installForWindows = (spec, folder) =>
  promisify(execFile)('micromamba', [
    ...['create', '--yes', '--no-deps', '--override-channels', '--channel', 'conda-forge'],
    // The files are copies, because a change to a linked one would also change micromamba's cache.
    ...['--always-copy', '--platform', 'win-64', '--prefix', folder, spec],
  ]);
