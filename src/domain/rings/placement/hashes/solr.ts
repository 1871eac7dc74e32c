import { encodeUtf8 } from '../../../common/textCoding';
import { murmur3 } from './murmur';
import { decodeKey } from './words';

const hashOf = (text: string): number => {
  const bytes = encodeUtf8(text);
  return murmur3(bytes, bytes.length, 0);
};

/**
 * Solr's compositeId hash (CompositeIdRouter). For `part!rest`, the upper 16 bits come from the
 * hash of `part`; `part/bits!rest` overrides the bit count. For `a!b!rest`, `a` and `b` contribute
 * 8 bits each. Returns an unsigned 32-bit number, although Solr's ranges are signed.
 */
export function compositeIdHash(bytes: Uint8Array, length: number): number {
  const id = decodeKey(bytes.subarray(0, length));
  if (!id.includes('!')) return murmur3(bytes, length, 0);

  const parts = partsOf(id);
  const pieces = id.endsWith('!') && parts.length < 3 ? parts.length + 1 : parts.length;
  const given = pieces === 3 ? [8, 8] : [16];
  const names = parts.map((part, i) => {
    if (i >= pieces - 1) return part;

    const slash = part.indexOf('/');
    if (slash <= 0) return part;
    given[i] = bitsOf(part.slice(slash + 1));
    return part.slice(0, slash);
  });
  // As in Java, shifts are by (32 - bits) mod 32, which matters for a bit count of 32 or an invalid
  // count.
  const first = maskOf(given[0] ?? 0);
  const second = given.length === 1 ? undefined : first ^ maskOf((given[0] ?? 0) + (given[1] ?? 0));
  const masks =
    second === undefined
      ? [first, given[0] === 32 ? 0 : -1 >>> (given[0] ?? 0)]
      : [first, second, (given[0] ?? 0) + (given[1] ?? 0) === 32 ? 0 : ~(first | second)];
  let hash = 0;
  for (let i = 0; i < pieces; i++) hash |= hashOf(names[i] ?? '') & (masks[i] ?? 0);
  return hash >>> 0;
}

const SEPARATOR = '!'.charCodeAt(0);

/** Lists the prefixes that route an ID: `app!` and `app!acme!` for `app!acme!42`, and none for `42`. */
export function listIdPrefixes(id: Uint8Array): Uint8Array[] {
  const firstEnd = id.indexOf(SEPARATOR) + 1;
  const secondEnd = id.indexOf(SEPARATOR, firstEnd) + 1;
  return [firstEnd, secondEnd].filter((end) => end > 0).map((end) => id.subarray(0, end));
}

const maskOf = (bits: number): number => (bits === 0 ? 0 : -1 << (32 - bits));

/** Splits an id into at most three parts. Trailing separators do not add a part. */
function partsOf(id: string): string[] {
  const first = id.indexOf('!');
  const parts = [id.slice(0, first)];
  const last = id.length - 1;
  if (first >= last) return parts;

  const second = id.indexOf('!', first + 1);
  if (second < 0) parts.push(id.slice(first + 1));
  else if (second === last) {
    if (first < second - 1) parts.push(id.slice(first + 1, second));
  } else parts.push(id.slice(first + 1, second), id.slice(second + 1));
  return parts;
}

/** Parses a bit count from 0 to 32. Returns -1 if it is invalid. */
function bitsOf(digits: string): number {
  if (!/^\d*$/.test(digits)) return -1;

  // Solr accumulates the digits in an int, which overflows.
  let bits = 0;
  for (const digit of digits) bits = (10 * bits + Number(digit)) | 0;
  return bits > 32 ? -1 : bits;
}
