import { messageOf } from '../../base/assert';
import * as l10n from '../../base/l10n';
import { ZkError } from './errors';

/**
 * Describes a failed read as a clause to embed in a message.
 * @param identity the signed-in user, which is mentioned in permission errors
 */
export function describeError(error: unknown, identity?: string): string {
  if (!(error instanceof ZkError)) return messageOf(error);
  switch (error.code) {
    case 'NoAuth':
      return identity === undefined
        ? l10n.t('you need to sign in to read this znode')
        : l10n.t('connected as {0}: wrong password, or no permission to read this znode', identity);
    case 'NoNode':
      return l10n.t('this znode does not exist');
    case 'ConnectionLoss':
      return l10n.t('the connection was lost before the server answered');
    case 'OperationTimeout':
      return l10n.t('the server did not answer in time');
    case 'SessionExpired':
      return l10n.t('the session expired before the server answered');
    case 'AuthFailed':
      return l10n.t('the server rejected the credentials');
    case 'Throttled':
      return l10n.t('the server is overloaded and is throttling requests');
    case 'Closed':
      return l10n.t('the connection was closed');
    default:
      return l10n.t('the server returned an error: {0}', error.message);
  }
}

/** A clause for a value above the client's request limit. Servers don't reveal their own. */
export const describeTooLarge = (): string =>
  l10n.t(
    'it exceeds this connection’s size limit; if the servers have a larger jute.maxbuffer, set the connection’s maxBuffer in settings.json (zkw: --max-buffer) to match',
  );

/** Like `describeError`, but for a failed write. */
export function describeWriteError(error: unknown, identity?: string): string {
  if (!(error instanceof ZkError)) return messageOf(error);
  switch (error.code) {
    case 'NoAuth':
      return identity === undefined
        ? l10n.t('you need to sign in to change this')
        : l10n.t('connected as {0}: wrong password, or no permission to change this', identity);
    case 'RequestTooLarge':
      return describeTooLarge();
    case 'InvalidAcl':
      return l10n.t('the server rejected the ACL: an unknown scheme or id, or no user signed in');
    case 'QuotaExceeded':
      return l10n.t('a quota on a parent has been reached');
    case 'Unimplemented':
      return l10n.t(
        'the server does not support this; containers require ZooKeeper 3.5, and TTL znodes 3.5.3 with zookeeper.extendedTypesEnabled=true',
      );
    case 'NotReadOnly':
      return l10n.t('this connection is read-only');
    case 'ConnectionLoss':
    case 'OperationTimeout':
    case 'SessionExpired':
      return l10n.t('there was no answer, so it may or may not have been done ({0})', error.code);
    default:
      return describeError(error, identity);
  }
}
