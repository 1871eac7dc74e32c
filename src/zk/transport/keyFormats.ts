// Tells the formats of certificate and key files apart by their first bytes. The libraries that open
// key stores are large, so `pkcs12.ts` and `javaKeyStore.ts` are imported only once a file needs them.

import { X509Certificate } from 'node:crypto';

/** ASN.1 tags (X.690). */
const SEQUENCE = 0x30;
const INTEGER = 0x02;
const JKS_MAGIC = 0xfeedfeed;
const JCEKS_MAGIC = 0xcececece;

/** Whether a file starts like a JKS or JCEKS key store. PKCS#12 doesn't count. */
export function isJavaKeyStore(content: Uint8Array): boolean {
  const magic = content.length < 12 ? 0 : Buffer.from(content.subarray(0, 4)).readUInt32BE();
  return magic === JKS_MAGIC || magic === JCEKS_MAGIC;
}

/**
 * Detects PKCS#12 by its leading sequence with version 3 (RFC 7292 §4). Certificates and keys start
 * differently.
 */
export function isPkcs12(content: Uint8Array): boolean {
  const fields = skipHeader(content);
  return content[0] === SEQUENCE && [INTEGER, 1, 3].every((byte, at) => fields[at] === byte);
}

/** Whether a certificate is of X.509 version 1, which alone has no version before its serial number. */
export const isVersion1 = ({ raw }: X509Certificate): boolean =>
  skipHeader(skipHeader(raw))[0] === INTEGER;

/** Skips the tag and the length of an ASN.1 element. */
function skipHeader(bytes: Uint8Array): Uint8Array {
  const [, length = 0] = bytes;
  return bytes.subarray(length > 0x80 ? 2 + (length & 0x7f) : 2);
}

/**
 * Converts a DER certificate, as exported by keytool and Windows, to PEM. Returns undefined for
 * other content.
 */
export function derToPem(content: Uint8Array): string | undefined {
  if (content[0] !== SEQUENCE) return undefined;
  try {
    return new X509Certificate(content).toString();
  } catch {
    return undefined;
  }
}

/** Encodes DER as PEM (RFC 7468). */
export function toPem(label: string, der: Buffer): string {
  const lines = der.toString('base64').match(/.{1,64}/g) ?? [];
  return `-----BEGIN ${label}-----\n${lines.join('\n')}\n-----END ${label}-----\n`;
}
