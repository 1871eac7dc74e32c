import { connect, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import * as l10n from '@vscode/l10n';
import { errorWithCode } from '../../base/assert';
import { formatHost, type HostPort } from '../connectString';
import { tunnelBy } from './tunnel';

const POLL_MS = 50;

/** SOCKS 5 (RFC 1928): no authentication, connect, a name that is resolved at the other end. */
const HELLO = Buffer.from([5, 1, 0]);
const CONNECT = [5, 1, 0, 3];
/** Version, reply, reserved, and an IPv4 address with its port, as ssh always answers. */
const REPLY_BYTES = 10;

/**
 * The user's configuration may forward ports too, which the `ssh` in a terminal has taken already:
 * that is no reason to end.
 */
const OPTIONS = ['BatchMode=yes', 'ExitOnForwardFailure=no', 'ServerAliveInterval=15'];

/**
 * Opens a connection to a server as an SSH host sees it, by the user's own `ssh` with a SOCKS port: keys,
 * agents, jump hosts and its configuration hold for us. Rejects with what ssh says.
 * @param host `ssh://user@host:port`
 * @param timeoutMs for the server to accept, once ssh has logged in
 */
export function connectThroughSsh(
  host: string,
  target: HostPort,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<Socket> {
  const options = OPTIONS.flatMap((one) => ['-o', one]);
  const ssh = tunnelBy({
    name: l10n.t('SSH to {0}', host),
    command: (port) => [
      'ssh',
      '-S',
      'none',
      '-N',
      '-D',
      `127.0.0.1:${port}`,
      ...options,
      '--',
      host,
    ],
    isListening: (port, _, over) => listens(port, over),
  });
  return ssh.connect((port) => openSocks(port, target, timeoutMs, signal));
}

/** Until ssh has logged in nobody listens there. */
async function listens(port: number, over: AbortSignal): Promise<void> {
  while (!over.aborted) {
    const isOpen = await new Promise<boolean>((done) => {
      const socket = connect(port, '127.0.0.1', () => done(true)).once('error', () => done(false));
      socket.once('connect', () => socket.destroy());
    });
    if (isOpen) return;
    await sleep(POLL_MS);
  }
}

/** The answer comes when the server has accepted: for one that is off, ssh waits for minutes. */
async function openSocks(
  port: number,
  target: HostPort,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<Socket> {
  signal.throwIfAborted(); // while ssh logged in
  const socket = connect(port, '127.0.0.1');
  const onAbort = (): void => void socket.destroy(signal.reason as Error);
  const late = l10n.t(
    '{0} did not accept the connection within {1} ms',
    formatHost(target),
    timeoutMs,
  );
  const silence = errorWithCode('ETIMEDOUT', late);
  const timer = setTimeout(() => socket.destroy(silence), timeoutMs);
  signal.addEventListener('abort', onAbort, { once: true });
  try {
    const name = Buffer.from(target.host);
    const { port: to } = target;
    socket.write(HELLO);
    await read(socket, 2);
    socket.write(Buffer.from([...CONNECT, name.length, ...name, to >> 8, to & 0xff]));
    const reply = await read(socket, REPLY_BYTES);
    if (reply[1] === 0) return socket;
    throw new Error(l10n.t('{0} cannot be reached from the SSH host', `${target.host}:${to}`));
  } catch (error) {
    socket.destroy();
    throw error;
  } finally {
    clearTimeout(timer);
    signal.removeEventListener('abort', onAbort);
  }
}

function read(socket: Socket, length: number): Promise<Buffer> {
  return new Promise((done, fail) => {
    const stop = (): void => {
      socket.off('readable', take).off('error', fail).off('close', onClose);
    };
    const take = (): void => {
      const bytes = socket.read(length) as Buffer | null;
      if (!bytes) return;
      stop();
      done(bytes);
    };
    const onClose = (): void => fail(new Error(l10n.t('the SSH tunnel was closed')));
    socket.on('readable', take).on('error', fail).on('close', onClose);
    take();
  });
}
