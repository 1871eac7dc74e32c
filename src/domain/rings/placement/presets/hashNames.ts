import { crc32 } from '../../../common/crc32';
import { crc16Twemproxy, crc32Memcached } from '../hashes/crc';
import {
  fnv1a32,
  fnv1aSigned32,
  fnv1aSigned64,
  fnv1Signed32,
  fnv1Signed64,
  fnvMixed,
  fnvUnits,
} from '../hashes/fnv';
import type { Limbs } from '../hashes/limbs';
import { md5Word, md5Words } from '../hashes/md5';
import { murmur2Memcached, murmur3, murmur3Memcached } from '../hashes/murmur';
import { murmur3x64 } from '../hashes/murmur64';
import { hsieh, javaHashCode, jenkins, oneAtATime } from '../hashes/simple';
import { decodeKey } from '../hashes/words';
import { xxHash64 } from '../hashes/xxHash64';
import { hash32, type Hash32, hash64, type KeyHash32, type KeyHash64 } from './rules';

export const MD5 = hash32('md5', md5Word);
export const CRC32 = hash32('crc32', crc32);
export const XXH64 = hash64('xxh64', (bytes, length, out) => xxHash64(bytes, length, 0, out));
export const CRC32_15 = hash32('crc32 (15 bits)', crc32Memcached, 2 ** 15);

const ONE_AT_A_TIME = hash32('one_at_a_time', oneAtATime);
const shared: Record<string, KeyHash32> = {
  fnv1_64: hash32('fnv1_64', fnv1Signed64),
  fnv1a_64: hash32('fnv1a_64', fnv1aSigned64),
  fnv1_32: hash32('fnv1_32', fnv1Signed32),
  fnv1a_32: hash32('fnv1a_32', fnv1aSigned32),
  murmur: hash32('murmur', murmur2Memcached),
};
const JENKINS = hash32('jenkins', jenkins);

/** Key hashes by their name in twemproxy's `hash:` setting. */
export const twemproxyHashes: Record<string, KeyHash32> = {
  one_at_a_time: ONE_AT_A_TIME,
  md5: MD5,
  crc32: CRC32_15,
  crc32a: CRC32,
  ...shared,
  jenkins: JENKINS,
  crc16: hash32('crc16 (not masked)', crc16Twemproxy),
  hsieh: hash32('hsieh', hsieh),
};

/** Key hashes by their name in libmemcached's HASH behavior. "crc" is the 15-bit CRC-32. */
export const libmemcachedHashes: Record<string, KeyHash32> = {
  default: ONE_AT_A_TIME,
  md5: MD5,
  crc: CRC32_15,
  ...shared,
  murmur3: hash32('murmur3', murmur3Memcached),
  jenkins: JENKINS,
};

const fromStringHash =
  (hash: (text: string) => number): Hash32 =>
  (bytes, length) =>
    hash(decodeKey(bytes.subarray(0, length)));

export const JAVA_HASH_CODE = hash32('String.hashCode', fromStringHash(javaHashCode));
export const FNV_MIXED = hash32('fnv_mixed', fromStringHash(fnvMixed), 2 ** 31);

const javaFnv = (variant: '1' | '1a', bits: 32 | 64): KeyHash32 =>
  hash32(
    `fnv${variant}_${bits} of UTF-16`,
    fromStringHash((text) => fnvUnits(text, variant, bits)),
  );

/**
 * Key hashes by their name in spymemcached's DefaultHashAlgorithm. As in Java, the native and FNV
 * hashes run over UTF-16 code units.
 */
export const spymemcachedHashes: Record<string, KeyHash32> = {
  KETAMA_HASH: MD5,
  NATIVE_HASH: JAVA_HASH_CODE,
  CRC_HASH: CRC32_15,
  FNV1_64_HASH: javaFnv('1', 64),
  FNV1A_64_HASH: javaFnv('1a', 64),
  FNV1_32_HASH: javaFnv('1', 32),
  FNV1A_32_HASH: javaFnv('1a', 32),
};

/** Zero-extends a 32-bit hash to 64 bits. */
const zeroExtend =
  (hash: Hash32) =>
  (bytes: Uint8Array, length: number, out: Limbs): void => {
    out[0] = 0;
    out[1] = hash(bytes, length);
  };

/**
 * Identity hash. Parses a decimal integer key (two's complement if negative), and reads any other
 * key as a big-endian number.
 */
function decimal(bytes: Uint8Array, length: number, out: Limbs): void {
  const text = decodeKey(bytes.subarray(0, length));
  let value = 0n;
  if (/^-?\d{1,20}$/.test(text)) value = BigInt(text);
  else for (const byte of bytes.subarray(0, length)) value = (value << 8n) | BigInt(byte);
  out[0] = Number(BigInt.asUintN(32, value >> 32n));
  out[1] = Number(BigInt.asUintN(32, value));
}

/** 64-bit key hashes for algorithms that don't prescribe a hash function. */
export const genericHashes: Record<string, KeyHash64> = {
  xxh64: XXH64,
  murmur3_128: hash64('murmur3_128, first half', murmur3x64),
  murmur3_32: hash64(
    'murmur3_32',
    zeroExtend((bytes, length) => murmur3(bytes, length, 0)),
  ),
  md5: hash64('md5, first half', (bytes, length, out) => {
    const words = new Uint32Array(4);
    md5Words(bytes, length, words);
    out[0] = words[1] ?? 0;
    out[1] = words[0] ?? 0;
  }),
  fnv1a_32: hash64('fnv1a_32', zeroExtend(fnv1a32)),
  crc32: hash64('crc32', zeroExtend(crc32)),
  decimal: hash64('the number itself', decimal),
};
