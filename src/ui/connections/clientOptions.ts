import { basename } from 'node:path';
import * as l10n from '../../base/l10n';
import { hasLogin, type ConnectionProfile } from '../../domain/znodes/connection/connection';
import type { ClientOptions } from '../../zk/api/clientOptions';
import type { SecretScope, Secret } from '../shared/host/secrets';

/** Timeouts from the settings. Omitted values use the client's defaults. */
export type Timing = Pick<ClientOptions, 'sessionTimeoutMs' | 'requestTimeoutMs'>;

/** Builds the client options for a profile whose file paths are absolute. */
export function clientOptions(
  profile: SecretScope & Pick<ConnectionProfile, 'allowReadOnly' | 'allowSharedPort' | 'maxBuffer'>,
  secret: Pick<Secret, 'logins' | 'passphrase'> | undefined,
  timing: Timing,
): ClientOptions {
  const { connectString, tls, addressMap, allowReadOnly, allowSharedPort, maxBuffer } = profile;
  const passphrase = secret?.passphrase;
  return {
    connectString,
    ...timing,
    ...(tls && { tls: { ...tls, ...(passphrase !== undefined && { passphrase }) } }),
    ...(addressMap && { addressMap }),
    ...(allowSharedPort && { allowSharedPort }),
    ...(allowReadOnly !== undefined && { allowReadOnly }),
    ...(maxBuffer !== undefined && { maxBuffer }),
    ...loginOptions(profile, secret?.logins ?? []),
  };
}

function loginOptions(
  { auth, serverPrincipal }: SecretScope,
  logins: Secret['logins'],
): Pick<ClientOptions, 'credentials' | 'sasl'> {
  if (auth === 'kerberos') {
    const principal = serverPrincipal === undefined ? {} : { serverPrincipal };
    return { sasl: { mechanism: 'GSSAPI', ...principal } };
  }

  const [first] = logins;
  if (auth === 'none' || !first) return {};
  if (auth === 'sasl') {
    return { sasl: { mechanism: 'DIGEST-MD5', username: first.user, password: first.password } };
  }

  const encode = (text: string): Uint8Array => new TextEncoder().encode(text);
  return {
    credentials: logins.map(({ user, password, isUntested }) => ({
      scheme: 'digest',
      auth: encode(`${user}:${password}`),
      ...(isUntested && { isUntested }),
    })),
  };
}

/**
 * Describes the authenticated identity for messages. Returns undefined for anonymous connections.
 */
export function describeIdentity(
  { auth, tls }: SecretScope,
  secret: Pick<Secret, 'logins'> | undefined,
): string | undefined {
  const logins = hasLogin(auth) ? (secret?.logins ?? []) : [];
  const own = tls?.pfxFile ?? tls?.certFile;
  const names = logins.map(({ user }) => `${auth}:${user}`);
  if (own !== undefined) names.push(l10n.t('certificate {0}', basename(own)));
  return names.length > 0 ? names.join(', ') : undefined;
}
