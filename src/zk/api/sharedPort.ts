/**
 * A *shared port* is a tunnel's port on 127.0.0.1, which every user of this machine can connect to.
 * We open one only for a connection that has `allowSharedPort`.
 */

import * as l10n from '../../base/l10n';
import { UserError } from '../../base/userError';
import { type AddressMap, sshHostOf } from '../../domain/znodes/connection/addressMap';

/** The gateway has no private route for this purpose. The message says why, as a sentence. */
export class SharedPortNeeded extends UserError {
  override readonly name = 'SharedPortNeeded';
}

/**
 * Whether every connection to a server costs an SSH login. Windows' OpenSSH can't listen on a private
 * socket, and has no ControlMaster. Sessions can afford that, but polling the servers would get the
 * user locked out of a bastion that limits logins.
 */
export const logsInForEachConnection = ({
  addressMap,
  allowSharedPort,
}: {
  readonly addressMap?: AddressMap | undefined;
  readonly allowSharedPort?: boolean | undefined;
}): boolean =>
  process.platform === 'win32' && !allowSharedPort && sshHostOf(addressMap) !== undefined;

/** Says why a feature that polls the servers can't run if `logsInForEachConnection`. */
export const explainManyLogins = (): string =>
  l10n.t(
    'This takes many connections to the servers. On Windows, each needs its own SSH login, unless the tunnel opens a shared port.',
  );

/** Says what the user accepts by allowing a shared port. */
export const describeSharedPortRisk = (): string =>
  l10n.t('Other users of this computer could connect through that port while it is open.');
