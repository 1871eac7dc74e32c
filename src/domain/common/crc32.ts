function table32(): Uint32Array {
  return Uint32Array.from({ length: 256 }, (_, byte) => {
    let crc = byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0xedb88320 : 0);
    return crc;
  });
}

const TABLE32 = table32();

/**
 * The running CRC-32 (IEEE 802.3) of bytes `from` up to `to`, before its final inversion. Start
 * with 0xffffffff.
 */
export function crc32Update(crc: number, bytes: Uint8Array, from: number, to: number): number {
  for (let i = from; i < to; i++) {
    crc = (crc >>> 8) ^ (TABLE32[(crc ^ (bytes[i] ?? 0)) & 0xff] ?? 0);
  }

  return crc;
}

/** CRC-32 (IEEE 802.3), unsigned. */
export function crc32(bytes: Uint8Array, length: number): number {
  return ~crc32Update(0xffffffff, bytes, 0, length) >>> 0;
}
