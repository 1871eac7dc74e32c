/**
 * Connects through `ssh -W`, which listens nowhere. It is for Windows, whose OpenSSH has no Unix
 * listener and no ControlMaster, so each connection logs in by itself.
 */

import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import type { Interface } from 'node:readline';
import { Duplex } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorWithCode } from '../../base/assert';
import { abortable, raceTimeout } from '../../base/async';
import * as l10n from '../../base/l10n';
import { UserError } from '../../base/userError';
import { formatHost, type HostPort } from '../api/connectString';
import { findProgram } from './findProgram';
import { readOutputLines } from './limitedInput';
import type { SshLogin } from './sshLogin';
import { failWithProgram, ProgramMessages, START_MS, startTimeoutError } from './tunnel';

/** `-vv` logs when the server has accepted a connection. */
const OPTIONS = ['-vv', '-oBatchMode=yes', '-oClearAllForwardings=yes', '-oServerAliveInterval=15'];
/** These lines come from OpenSSH's channels.c and clientloop.c. */
const FORWARDING = /^debug1: channel_connect_stdio_fwd:? (\S+)/;
const LOGGED_IN = 'debug1: Entering interactive session';
const ACCEPTED = /^debug2: channel \d+: open confirm/;

/** A session retries all through an outage, and `ufw limit` bans six logins in 30 seconds. */
const MAX_RECENT_LOGINS = 5;
const RECENT_MS = 31_000;

/** For each host, when its latest logins began, unless they got an answer from a server. */
const unanswered = new WeakMap<SshLogin, Set<{ readonly at: number }>>();

/** Servers supply host names, in which `ssh -W` would expand variables and accept socket paths. */
export const isSafeToForward = ({ host }: HostPort): boolean => /^[\w.:-]+$/.test(host);

export const unreachableError = (target: HostPort): UserError =>
  new UserError(l10n.t('{0} cannot be reached from the SSH host', formatHost(target)));

/**
 * Opens a connection with a login of its own.
 * @param timeoutMs how long the server has to accept the connection after ssh has logged in
 * @throws SshLoginStopped, UserError with ssh's message, or `ETIMEDOUT`
 */
export async function connectThroughStdio(
  login: SshLogin,
  target: HostPort,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<Duplex> {
  if (!isSafeToForward(target)) throw unreachableError(target);

  const program = await findProgram('ssh');
  const noteAnswer = await waitForTurn(login, signal);
  const address = formatHost(target);
  const args = ['-S', 'none', ...OPTIONS, '-W', address, '--', login.host];
  const child = spawn(program, args, { windowsHide: true });
  const stream = toStream(child);
  child.stdout.once('data', noteAnswer);

  const log = readOutputLines(child.stderr);
  const name = l10n.t('SSH to {0}', login.host);
  const messages = new ProgramMessages(log);
  const ended = failWithProgram(child, messages, name, 'ssh');
  try {
    const loggingIn = Promise.race([followLogin(log, login, target), ended]);
    const loggedIn = await abortable(raceTimeout(START_MS, loggingIn), signal);
    if (!loggedIn) throw startTimeoutError(name, messages);

    const refused = ended.catch(() => Promise.reject(unreachableError(target)));
    const opened = Promise.race([loggedIn.accepted, refused]);
    if (await abortable(raceTimeout(timeoutMs, opened), signal)) return stream;

    const message = l10n.t('{0} did not accept the connection within {1} ms', address, timeoutMs);
    throw errorWithCode('ETIMEDOUT', message);
  } catch (error) {
    stream.destroy();
    throw login.stopped ?? error;
  }
}

/**
 * Waits until another login is allowed, and counts it.
 * @returns a function to call if a server answers through it, after which it no longer counts
 */
async function waitForTurn(login: SshLogin, signal: AbortSignal): Promise<() => void> {
  const attempts = unanswered.get(login) ?? new Set();
  unanswered.set(login, attempts);
  for (;;) {
    signal.throwIfAborted();
    if (login.stopped) throw login.stopped;

    const now = performance.now();
    for (const old of attempts) if (now - old.at > RECENT_MS) attempts.delete(old);
    if (attempts.size < MAX_RECENT_LOGINS) {
      const attempt = { at: now };
      attempts.add(attempt);
      return () => void attempts.delete(attempt);
    }

    await sleep(500, undefined, { signal });
  }
}

/** Resolves once ssh has logged in. `accepted` resolves once the server has taken the connection. */
function followLogin(log: Interface, login: SshLogin, { host, port }: HostPort) {
  let forwarding: string | undefined;
  return new Promise<{ readonly accepted: Promise<true> }>((resolve) => {
    const readLine = (line: string): void => {
      login.readError(line);
      forwarding = FORWARDING.exec(line)?.[1] ?? forwarding;
      // A jump host's ssh writes the same lines first, about its own forwarding.
      if (!line.startsWith(LOGGED_IN) || forwarding !== `${host}:${port}`) return;

      log.off('line', readLine);
      login.stopped = undefined; // a banner may have looked like a denial
      resolve({
        accepted: new Promise((done) =>
          log.on('line', (next) => ACCEPTED.test(next) && done(true)),
        ),
      });
    };

    log.on('line', readLine);
  });
}

/** Unlike `Duplex.from`, this keeps an unread reply when ssh exits, which destroys its stdin. */
function toStream(child: ChildProcessWithoutNullStreams): Duplex {
  const { stdin, stdout } = child;
  const stream = new Duplex({
    read: () => void stdout.resume(),
    write: (chunk: Buffer, _, done) => void stdin.write(chunk, () => done()),
    final: (done) => void stdin.end(() => done()),
    destroy: (error, done) => {
      if (child.pid !== undefined) child.kill();
      stdout.destroy();
      done(error);
    },
    allowHalfOpen: false,
  });
  stdin.on('error', () => {}); // ssh has exited, which the end of its output reports
  stdout.on('data', (chunk) => stream.push(chunk) || stdout.pause());
  stdout.on('error', () => {}).once('close', () => stream.push(null));
  return stream;
}
