// @ts-check
// `node test/tools/runner/run-electron.mjs SCRIPT ARGS…` runs a script on Electron instead of Node.js.

import { spawnSync } from 'node:child_process';
import { ensureElectron } from '../electron.mjs';

const { status, error } = spawnSync(await ensureElectron(), process.argv.slice(2), {
  stdio: 'inherit',
  env: { ...process.env, ELECTRON_RUN_AS_NODE: '1' },
});
if (error) throw error;
process.exitCode = status ?? 1;
