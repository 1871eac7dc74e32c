// @ts-check
/** Cleans up after this process, however it ends. A signal handler would miss SIGKILL and crashes. */

import { spawn } from 'node:child_process';

/** Its input closes when this process exits. The pause lets killed programs finish their last write. */
const GUARD = `
read -r _
[ -z "$1" ] || kill -KILL "-$1"
sleep 0.3
[ -z "$2" ] || rm -rf "$2"
`;

/**
 * Kills a process group and removes a folder once this process has exited. It does nothing on
 * Windows, where attached children end with their parent.
 * @param {{ group?: number | undefined, folder?: string | undefined }} leftovers
 * @returns {() => void} cancels that, for a caller that has cleaned up
 */
export function guard({ group, folder = '' }) {
  if (process.platform === 'win32') return () => {};

  const shell = spawn('/bin/sh', ['-c', GUARD, 'guard', String(group ?? ''), folder], {
    detached: true, // Ctrl-C must not reach it.
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  shell.unref();
  return () => void shell.kill('SIGKILL');
}

/**
 * Kills a process that was started with `detached: true`, and the rest of its group.
 * @param {import('node:child_process').ChildProcess} child
 */
export function killGroup(child) {
  if (!child.pid) return;
  try {
    process.kill(-child.pid, 'SIGKILL');
  } catch {
    // The whole group has already exited.
  }
}
