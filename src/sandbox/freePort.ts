import { once } from 'node:events';
import { connect } from 'node:net';
import { errorWithCode } from '../base/assert';

/** The addresses that `localhost` can stand for. */
const LOOPBACK_ADDRESSES = ['127.0.0.1', '::1'];

/**
 * Rejects with `EADDRINUSE` if anything answers on a port of `localhost`. Being able to listen proves
 * nothing: macOS and Windows allow that beside a server on all addresses, and every system beside one
 * on ::1. Clients of the sandbox could then reach that server, at the latest during a drill's outage.
 */
export async function requireFreePort(port: number): Promise<void> {
  if (port === 0) return;

  const answers = await Promise.all(LOOPBACK_ADDRESSES.map((host) => isAnswering(host, port)));
  if (answers.includes(true)) throw errorWithCode('EADDRINUSE', `EADDRINUSE: localhost:${port}`);
}

function isAnswering(host: string, port: number): Promise<boolean> {
  const socket = connect(port, host);
  return once(socket, 'connect')
    .then(
      () => true,
      () => false,
    )
    .finally(() => socket.destroy());
}
