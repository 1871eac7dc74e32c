// @ts-check
/** Finds an installed browser for the workbench. */

import { join } from 'node:path';
import { isExecutable, searchPath } from '../programs/find.mjs';

/** The headless shell is preferred because it uses about 25% less CPU. */
const NAMES = [
  'chromium-headless-shell',
  'chromium',
  'chromium-browser',
  'google-chrome',
  'google-chrome-stable',
  'chrome',
];
const MACOS_PATHS = [
  '/Applications/Google Chrome.app/Contents/MacOS/Google Chrome',
  '/Applications/Chromium.app/Contents/MacOS/Chromium',
];

/** Flags that turn off background activity, since the tests only connect to localhost. */
export const CHROMIUM_FLAGS = [
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
  // A window lives for a minute: optimizing its code takes longer than it saves.
  '--js-flags=--no-opt',
];

/** Returns `CHROMIUM_PATH`, or else the path of Chromium or Chrome. Throws if there is none. */
export function findChromium() {
  const chosen = process.env['CHROMIUM_PATH'];
  const usual = NAMES.flatMap((name) => searchPath().map((folder) => join(folder, name)));
  const found = (chosen ? [chosen] : [...usual, ...MACOS_PATHS]).find(isExecutable);
  if (!found) throw new Error('Install Chrome or Chromium, or set CHROMIUM_PATH to its program.');
  return found;
}
