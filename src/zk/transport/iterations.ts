// A key file says how many iterations turn its passphrase into a key. They block the thread and can't
// be interrupted, so we count them first.

import forge from 'node-forge';
import * as l10n from '../../base/l10n';
import { UserError } from '../../base/userError';

const { asn1, util } = forge;

/** Java refuses more than this (`PKCS12KeyStore.MAX_ITERATION_COUNT`). OpenSSL has no limit. */
const MAX_ITERATIONS = 5_000_000;
/** PKCS#12 wraps its parts in a string, and each unencrypted part in another. */
const WRAPPINGS = 2;

/**
 * Adds up the iterations of a PKCS#12 file or an encrypted PKCS#8 key, as far as they can be read
 * without the passphrase.
 * @throws {UserError} if they are too many for any honest file
 */
export function checkIterations(der: Buffer): number {
  const count = countInBytes(der.toString('latin1'), WRAPPINGS);
  if (count > MAX_ITERATIONS) throw new UserError(l10n.t('its encryption has too many iterations'));
  return count;
}

/** Parses ASN.1 as leniently as OpenSSL, which ignores any bytes after it. */
export function parseAsn1(bytes: string): forge.asn1.Asn1 {
  // The library's types lack its options.
  return asn1.fromDer(bytes, { parseAllBytes: false } as unknown as boolean);
}

function countInBytes(bytes: string, wrappings: number): number {
  try {
    return countIn(parseAsn1(bytes), wrappings);
  } catch {
    return 0; // a salt or encrypted data
  }
}

/** Every key derivation has its count right after its salt (RFC 7292 §4 and §C, RFC 8018 §A.2). */
function countIn(element: forge.asn1.Asn1, wrappings: number): number {
  const { value } = element;
  if (isString(element)) {
    return wrappings > 0 ? countInBytes(joinChunks(element), wrappings - 1) : 0;
  }

  if (typeof value === 'string') return 0;

  return value.reduce((count, field, at) => {
    const isCount = field.type === asn1.Type.INTEGER && isString(value[at - 1]);
    const hex = isCount ? util.bytesToHex(joinChunks(field)) : undefined;
    return count + (hex ? parseInt(hex, 16) : countIn(field, wrappings));
  }, 0);
}

const isString = (element: forge.asn1.Asn1 | undefined): boolean =>
  element?.tagClass === asn1.Class.UNIVERSAL && element.type === asn1.Type.OCTETSTRING;

/** BER may split a string into chunks. */
const joinChunks = ({ value }: forge.asn1.Asn1): string =>
  typeof value === 'string' ? value : value.map(joinChunks).join('');
