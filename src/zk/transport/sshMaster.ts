/**
 * Connects through a ControlMaster that the user has opened. A `-D` forwarding would stay in the
 * master after we are gone, so each connection is an `ssh -W`, which ends with its socket.
 */

import { execFile, spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import { promisify } from 'node:util';
import { errorWithCode } from '../../base/assert';
import { abortable, raceTimeout } from '../../base/async';
import * as l10n from '../../base/l10n';
import { formatHost, type HostPort } from '../api/connectString';
import { findProgram } from './findProgram';
import { readOutputLines } from './limitedInput';
import { isSafeToForward, unreachableError } from './sshStdio';

const CHECK_MS = 5_000;
/** If the master has just ended, the failing proxy keeps ssh from logging in by itself. */
const OPTIONS = ['-oControlMaster=no', '-oClearAllForwardings=yes', '-oProxyCommand=false'];

/** Returns the control path of the host's open master, if any. It doesn't contact the host. */
export async function findSshMaster(host: string): Promise<string | undefined> {
  if (process.platform === 'win32') return undefined;

  const ssh = async (...args: string[]) =>
    promisify(execFile)(await findProgram('ssh'), [...args, '--', host], { timeout: CHECK_MS });
  try {
    const [, path] = /^controlpath (.+)$/m.exec((await ssh('-G')).stdout) ?? [];
    if (path !== undefined) await ssh('-O', 'check');
    return path;
  } catch {
    return undefined; // our own login reports whatever is wrong with ssh
  }
}

/**
 * Opens a connection through the master at `controlPath`.
 * @throws UserError if the master can't reach the server, or `ETIMEDOUT`
 */
export async function connectThroughMaster(
  { host, controlPath }: { readonly host: string; readonly controlPath: string },
  target: HostPort,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<Socket> {
  const address = formatHost(target);
  const unreachable = unreachableError(target);
  if (!isSafeToForward(target)) throw unreachable;

  const args = ['-v', '-S', controlPath, ...OPTIONS, '-W', address, '--', host];
  // Node.js makes only the extra pipes two-way sockets.
  const child = spawn(await findProgram('sh'), ['-c', 'exec ssh "$@" <&3 >&3', 'sh', ...args], {
    stdio: ['ignore', 'ignore', 'pipe', 'pipe'],
    detached: true, // a command may still need the connection after Ctrl+C
  });
  const socket = child.stdio[3] as Socket;
  socket.on('error', () => socket.destroy()).once('close', () => child.kill());
  const opened = new Promise<true>((resolve, reject) => {
    child.once('error', reject);
    readOutputLines(child.stderr as Socket)
      // `mux_client_request_stdio_fwd` in OpenSSH's mux.c logs this once the server has accepted.
      .on('line', (line) => line.includes('master session id') && resolve(true))
      .once('close', () => reject(unreachable));
  });
  try {
    if (await abortable(raceTimeout(timeoutMs, opened), signal)) return socket;

    const message = l10n.t('{0} did not accept the connection within {1} ms', address, timeoutMs);
    throw errorWithCode('ETIMEDOUT', message);
  } catch (error) {
    socket.destroy();
    throw error;
  }
}
