import * as l10n from '../../base/l10n';
import { shellQuote } from '../../domain/common/shellQuote';
import { SetupError } from '../api/setupError';
import { isPkcs12 } from './keyFormats';

/** A trust store holds the trusted CAs, and a key store the client's certificate and key. */
export type StoreRole = 'trustStore' | 'keyStore';

/** A key store has something that our libraries can't read, although the tool that wrote it can. */
export class UnsupportedStore extends Error {
  override readonly name = 'UnsupportedStore';

  constructor(options?: ErrorOptions) {
    super('unsupported key store', options);
  }
}

/** Explains how to convert an `UnsupportedStore`. A private key stays encrypted. */
export function explainConversion(file: string, content: Uint8Array, role: StoreRole): SetupError {
  const from = quotePath(file);
  const pem = quotePath(`${file}.pem`);
  const keytool =
    role === 'trustStore'
      ? `keytool -list -rfc -keystore ${from} > ${pem}`
      : `keytool -importkeystore -srckeystore ${from} -destkeystore ${quotePath(`${file}.p12`)}`;
  const command = isPkcs12(content) ? `openssl pkcs12 -legacy -in ${from} -out ${pem}` : keytool;
  return new SetupError(
    l10n.t('{0} has a kind of key or encryption that is not supported.', file),
    l10n.t('Convert it, then use the new file: {0}', command),
  );
}

/** Quotes a path for a command that the user pastes into a shell. */
function quotePath(path: string): string {
  if (process.platform !== 'win32') return shellQuote(path);
  if (/^[\w./-]+$/.test(path)) return path;
  // Only PowerShell has quotes that keep these characters literal.
  return /[$`%"]/.test(path) ? `'${path.replaceAll("'", "''")}'` : `"${path}"`;
}
