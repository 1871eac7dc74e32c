/** CRC variants used as key hashes. */

import { crc32 } from '../../../common/crc32';

function table16(): Uint16Array {
  return Uint16Array.from({ length: 256 }, (_, byte) => {
    let crc = byte << 8;
    for (let bit = 0; bit < 8; bit++) crc = (crc << 1) ^ (crc & 0x8000 ? 0x1021 : 0);
    return crc;
  });
}

const TABLE16 = table16();

/** The "crc32" of libhashkit, twemproxy and nginx `hash`: bits 16 to 30 of the CRC, 0 to 32767. */
export function crc32Memcached(bytes: Uint8Array, length: number): number {
  return (crc32(bytes, length) >>> 16) & 0x7fff;
}

/** twemproxy's crc16: CRC-16/XMODEM in a 32-bit register that is never truncated to 16 bits. */
export function crc16Twemproxy(bytes: Uint8Array, length: number): number {
  let crc = 0;
  for (let i = 0; i < length; i++) {
    crc = (crc << 8) ^ (TABLE16[((crc >>> 8) ^ (bytes[i] ?? 0)) & 0xff] ?? 0);
  }

  return crc >>> 0;
}
