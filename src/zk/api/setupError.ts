import * as l10n from '../../base/l10n';
import { UserError } from '../../base/userError';
import { sentences } from '../../domain/common/joinText';

/** Connecting cannot succeed until the user installs or corrects something on this machine. */
export class SetupError extends UserError {
  override readonly name = 'SetupError';

  /**
   * @param reason what is wrong, as a sentence
   * @param remedy what to do about it, including the command to run
   */
  constructor(
    readonly reason: string,
    readonly remedy: string,
  ) {
    super(sentences(reason, remedy));
  }
}

/**
 * The user has no valid Kerberos ticket. This is retryable, since they can run `kinit` at any time.
 */
export class NoTicket extends UserError {
  override readonly name = 'NoTicket';

  /** @param detail the GSSAPI library's message, which names the ticket cache */
  constructor(detail: string) {
    super(`${l10n.t('The Kerberos ticket is missing or expired. Run kinit.')} (${detail})`);
  }
}

/** The KDC has no such service principal. The server may be registered under another name. */
export class UnknownServer extends UserError {
  override readonly name = 'UnknownServer';

  /** @param principal `service/host` */
  constructor(principal: string) {
    super(l10n.t('Kerberos does not know the server “{0}”.', principal));
  }
}

/** An SSH login was denied or canceled, or needs an answer. Only the user may start another. */
export class SshLoginStopped extends UserError {
  override readonly name = 'SshLoginStopped';
}

/** kubectl's credential plugin has failed or is waiting, or the cluster doesn't answer at all. */
export class KubectlSignInFailed extends UserError {
  override readonly name = 'KubectlSignInFailed';
}

/** A pod's node could not connect to the server. It says so only after the stream to the pod has opened. */
export class PodPortError extends UserError {
  override readonly name = 'PodPortError';
  readonly code: string | undefined;

  constructor(report: string) {
    super(l10n.t('the pod’s node reports: {0}', report));
    this.code = /connection refused/i.test(report) ? 'ECONNREFUSED' : undefined;
  }
}
