import { decodeLeniently } from '../../../src/domain/common/textCoding';
import { expandPattern } from '../../../src/domain/rings/keys/keyPattern';
import type { KeyTraffic } from '../../../src/domain/rings/placement/traffic';
import type { RingKeyList } from '../../../src/protocol/ring';

/** Indexed access to keys as bytes, which avoids allocating a string for each of a million keys. */
export type KeyBytes = Omit<KeyTraffic, 'shareAt'>;

const MAX_KEY_BYTES = 3 * 4096;
const LINE_FEED = 10;

export function toKeyBytes(keys: RingKeyList['keys']): KeyBytes {
  return 'pattern' in keys ? keysFromPattern(keys.pattern) : keysFromLines(keys.lines);
}

export const keyToText = (bytes: Uint8Array): string => decodeLeniently('utf-8', bytes);

/** All keys share one buffer, so a key's bytes are valid only until the next one is read. */
function keysFromPattern(pattern: string): KeyBytes {
  const { count, keyAt } = expandPattern(pattern);
  const encoder = new TextEncoder();
  const buffer = new Uint8Array(MAX_KEY_BYTES);
  return {
    count,
    bytesAt(index) {
      return buffer.subarray(0, encoder.encodeInto(keyAt(index), buffer).written);
    },
  };
}

function keysFromLines(text: Uint8Array): KeyBytes {
  const lineStarts: number[] = [0];
  for (let at = text.indexOf(LINE_FEED); at >= 0; at = text.indexOf(LINE_FEED, at + 1)) {
    lineStarts.push(at + 1);
  }

  // Treat a last line without a line feed as if it had one.
  if (lineStarts.at(-1) !== text.length) lineStarts.push(text.length + 1);
  return {
    count: lineStarts.length - 1,
    bytesAt: (index) => text.subarray(lineStarts[index] ?? 0, (lineStarts[index + 1] ?? 1) - 1),
  };
}
