import { codeOf, messageOf } from '../../base/assert';
import * as l10n from '../../base/l10n';

/** The codes for a certificate that leads to no trusted authority. */
export const UNTRUSTED =
  /^(UNABLE_TO_\w+|SELF_SIGNED_\w+|DEPTH_ZERO_\w+|CERT_(UNTRUSTED|SIGNATURE_FAILURE))$/;

/** Node's OpenSSL and Electron's BoringSSL both write `error:CODE:library:function:reason:source`. */
const LIBRARY_ERROR = /error:[\da-f]{8}:[^:]*:[^:]*:([^:\n]+)/i;

/** Returns the reason of a TLS library's error, such as `bad decrypt`, or any other's message. */
export function reasonOf(error: unknown): string {
  const message = messageOf(error);
  // For a PKCS#12 file, BoringSSL gives the bare reason.
  const [, reason] = LIBRARY_ERROR.exec(message) ?? /^([A-Z\d_]+)$/.exec(message) ?? [];
  return reason?.toLowerCase().replaceAll('_', ' ') ?? message;
}

/**
 * Puts the message of a TLS socket's error into plain words. Its `code` stays.
 * @param caFile the trust store, which an error about trust then names and has as a property
 */
export function rewordSocketError(error: Error, caFile: string | undefined): void {
  if (caFile !== undefined && UNTRUSTED.test(String(codeOf(error)))) {
    const message = l10n.t('the certificate was not issued by a trusted authority in {0}', caFile);
    Object.assign(error, { message, caFile });
  } else if (LIBRARY_ERROR.test(error.message)) {
    const reason = reasonOf(error);
    const [, alert] = / alert (.+)/.exec(reason) ?? [];
    error.message =
      alert === undefined
        ? l10n.t('the TLS connection failed ({0})', reason)
        : l10n.t('the server refused the TLS connection ({0})', alert);
  }
}

/**
 * Whether a reason means a wrong passphrase. OpenSSL, BoringSSL, `node-forge` and `jks-js` give no
 * better signal than their messages.
 */
export function isWrongPassphrase(reason: string): boolean {
  return /mac verify|bad.decrypt|(bad|incorrect|invalid|wrong).password|cannot recover key/i.test(
    reason,
  );
}
