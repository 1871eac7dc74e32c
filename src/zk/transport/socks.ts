import { connect, type NetConnectOpts, type Socket } from 'node:net';
import { SocksClient } from 'socks';
import { errorWithCode } from '../../base/assert';
import * as l10n from '../../base/l10n';
import { UserError } from '../../base/userError';
import { formatHost, type HostPort } from '../api/connectString';

/**
 * Performs the SOCKS handshake. It needs a timeout because ssh replies only once the server
 * accepts, and waits for minutes if the server is down.
 */
export async function openSocks(
  endpoint: NetConnectOpts,
  target: HostPort,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<Socket> {
  signal.throwIfAborted(); // it may have aborted during the SSH login
  const socket = connect(endpoint);
  const onAbort = (): void => void socket.destroy(signal.reason as Error);

  const timeoutMessage = l10n.t(
    '{0} did not accept the connection within {1} ms',
    formatHost(target),
    timeoutMs,
  );
  const timeoutError = errorWithCode('ETIMEDOUT', timeoutMessage);
  const timer = setTimeout(() => socket.destroy(timeoutError), timeoutMs);
  signal.addEventListener('abort', onAbort, { once: true });

  try {
    // The library ignores the proxy's address when it is given a socket.
    const proxy = { type: 5, host: 'localhost', port: 0 } as const;
    await SocksClient.createConnection({
      command: 'connect',
      proxy,
      destination: { host: target.host, port: target.port },
      existing_socket: socket,
      timeout: 2 * timeoutMs, // ours comes first, and has the better message
    });
    return socket;
  } catch (cause) {
    // The library keeps only the message of the socket's error, without its code.
    if (socket.errored) throw socket.errored;
    socket.destroy();
    // If it can't reach the server, OpenSSH answers the greeting and then closes the socket.
    const message =
      socket.bytesRead > 0
        ? l10n.t('{0} cannot be reached from the SSH host', formatHost(target))
        : l10n.t('the SSH tunnel was closed');
    throw new UserError(message, { cause });
  } finally {
    clearTimeout(timer);
    signal.removeEventListener('abort', onAbort);
  }
}
