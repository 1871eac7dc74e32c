// @ts-check
/** The Windows builds of PowerShell and Java, from conda-forge, to run under Wine. */

import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { cached } from './cache.mjs';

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
    promisify(execFile)('micromamba', [
      ...['create', '--yes', '--no-deps', '--override-channels', '--channel', 'conda-forge'],
      ...['--platform', 'win-64', '--prefix', join(target, 'env'), spec],
    ]),
  );
  return join(folder, 'env');
}
