import * as l10n from '../../base/l10n';
import { ROOT } from '../../domain/znodes/path';
import type { ZkClient, ZkReader } from '../../zk/api/client';
import type { ClientOptions } from '../../zk/api/clientOptions';
import type { ConnectFailure } from '../../zk/api/connectFailure';
import { readPresence } from '../../zk/api/presence';
import { createNodeClient } from '../../zk/engine/nodeClient';
import { type ErrorContext, explainConnectError } from './errorText';
import { CodedError } from './failure';
import { printError } from './output';

/** A server in read-only mode hangs up on a client that asks for a writable session. */
const HANG_UPS = new Set<ConnectFailure['kind']>(['hungUp', 'notServing', 'tooMany', 'tlsFailed']);

/**
 * Connects to a writable server. If there is none, it accepts one in read-only mode, with a warning,
 * unless `allowReadOnly` is false. The caller must close the client.
 * @throws UserError that names the next step
 */
export async function openClient(options: ClientOptions, context: ErrorContext): Promise<ZkClient> {
  const client = createNodeClient(options);
  let wasHungUp = false as boolean;
  const listener = client.onDidChangeState((state) => {
    wasHungUp ||= 'failure' in state && HANG_UPS.has(state.failure.kind);
  });
  try {
    await client.connect();
  } catch (cause) {
    const error = explainConnectError(cause, client.state, context);
    await client.close();
    if (!wasHungUp || options.allowReadOnly !== undefined) throw error;
    return await openClient({ ...options, allowReadOnly: true }, context);
  } finally {
    listener.dispose();
  }
  if (isReadOnlyServer(client))
    printError(l10n.t('warning: the server is in read-only mode, so its data may be outdated'));
  return client;
}

const isReadOnlyServer = ({ state }: ZkReader): boolean =>
  state.kind === 'connected' && state.readOnly;

/** @throws UserError if the server is in read-only mode */
export function requireWritableServer(client: ZkReader): void {
  if (isReadOnlyServer(client))
    throw new CodedError({ code: 'readOnly' }, l10n.t('The server is in read-only mode.'));
}

/** @throws UserError if the connection has a chroot that does not exist */
export async function requireChroot(client: ZkReader, chroot: string): Promise<void> {
  if (chroot === '' || (await readPresence(client, ROOT))) return;
  const message = l10n.t(
    'The chroot {0} does not exist. Check its name, or create it through a connection without the chroot.',
    chroot,
  );
  throw new CodedError({ code: 'noChroot', path: chroot }, message);
}
