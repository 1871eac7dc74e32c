/** The proxies' hash functions, written apart from the product's. Each returns 32 unsigned bits. */

import { crc32 } from 'node:zlib';

const { imul } = Math;

/** HAProxy's `full_hash`, which it applies to keys with `avalanche`, and to every point of its ring. */
export function avalanche(input: number): number {
  let a = (input + 0x7ed55d16 + (input << 12)) | 0;
  a = a ^ 0xc761c23c ^ (a >>> 19);
  a = (a + 0x165667b1 + (a << 5)) | 0;
  a = (a + 0xd3a2646c) ^ (a << 9);
  a = (a + 0xfd7046c5 + (a << 3)) | 0;
  return imul(a ^ 0xb55a4f09 ^ (a >>> 16), 3_221_225_473) >>> 0;
}

/** MurmurHash2, with twemproxy's seed. */
function murmur(key: Buffer): number {
  const M = 0x5bd1e995;
  let hash = imul(0xdeadbeef, key.length) ^ key.length;
  let at = 0;
  for (; at + 4 <= key.length; at += 4) {
    const word = imul(key.readInt32LE(at), M);
    hash = imul(hash, M) ^ imul(word ^ (word >>> 24), M);
  }

  if (at < key.length) hash = imul(hash ^ key.readUIntLE(at, key.length - at), M);
  hash = imul(hash ^ (hash >>> 13), M);
  return (hash ^ (hash >>> 15)) >>> 0;
}

const toOctets = (address: Buffer): Buffer => Buffer.from(String(address).split('.').map(Number));
const sdbm = (key: Buffer): number => key.reduce((hash, it) => (imul(hash, 65_599) + it) >>> 0, 0);
const source = (address: Buffer): number => toOctets(address).readUInt32BE();

/** nginx's `ip_hash`. If the server is down, nginx continues from the `previous` result. */
export const ipHash = (address: Buffer, previous = 89): number =>
  toOctets(address)
    .subarray(0, 3)
    .reduce((hash, octet) => (hash * 113 + octet) % 6_271, previous);

/** The hashes by their names in the proxies' files. `+` stands for HAProxy's `avalanche`. */
export const HASHES = {
  murmur,
  crc32a: (key) => crc32(key),
  crc32: (key) => (crc32(key) >>> 16) & 0x7fff,
  fnv1a_64: (key) => key.reduce((hash, it) => imul(hash ^ it, 0x1b3) >>> 0, 0x84222325),
  uri: sdbm,
  'uri+': (key) => avalanche(sdbm(key)),
  source,
  'source+': (key) => avalanche(source(key)),
  $request_uri: (key) => crc32(key),
  $remote_addr: (key) => crc32(key),
  ip_hash: (key) => ipHash(key),
} satisfies Record<string, (key: Buffer) => number>;

export type HashName = keyof typeof HASHES;

/** The number of values that a hash can take. */
export const countValues = (hash: HashName): number => (hash === 'crc32' ? 2 ** 15 : 2 ** 32);
