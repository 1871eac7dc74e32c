/**
 * One string as `ObjectOutputStream.writeObject` writes it, which is what ZkClient stores by default
 * (Java Object Serialization Specification, section 6.4). `javaStream.ts` reads other objects.
 */

import { equalBytes } from './bytes';

const MAGIC = [0xac, 0xed, 0x00, 0x05];
const TC_STRING = 0x74;
const TC_LONGSTRING = 0x7c;
/** The magic and the type code are followed by a length of two or eight bytes. */
const SHORT_HEADER = 7;
const LONG_HEADER = 13;
/** Few enough to pass as the arguments of one call. */
const UNITS_PER_CALL = 8192;

/** Whether the bytes begin like a serialized Java object of any class. */
export function isJavaSerialized(data: Uint8Array): boolean {
  return MAGIC.every((byte, index) => data[index] === byte);
}

/** Serializes text. In Java's modified UTF-8, NUL takes two bytes, and each surrogate takes three. */
export function writeJavaString(text: string): Uint8Array {
  const body = new Uint8Array(3 * text.length);
  let length = 0;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit > 0 && unit < 0x80) {
      body[length++] = unit;
      continue;
    }

    if (unit < 0x800) body[length++] = 0xc0 | (unit >> 6);
    else {
      body[length++] = 0xe0 | (unit >> 12);
      body[length++] = 0x80 | ((unit >> 6) & 0x3f);
    }

    body[length++] = 0x80 | (unit & 0x3f);
  }

  const isLong = length > 0xffff;
  const start = isLong ? LONG_HEADER : SHORT_HEADER;
  const data = new Uint8Array(start + length);
  data.set([...MAGIC, isLong ? TC_LONGSTRING : TC_STRING]);
  const view = new DataView(data.buffer);
  if (isLong) view.setUint32(start - 4, length);
  else view.setUint16(start - 2, length);
  data.set(body.subarray(0, length), start);
  return data;
}

/**
 * Returns the text, or undefined unless the bytes are exactly one serialized string. A string with a
 * lone surrogate is refused too, because UTF-8 can't hold it.
 */
export function readJavaString(data: Uint8Array): string | undefined {
  const type = data[MAGIC.length];
  if (!isJavaSerialized(data) || (type !== TC_STRING && type !== TC_LONGSTRING)) return undefined;

  const text = decodeModifiedUtf8(data.subarray(type === TC_STRING ? SHORT_HEADER : LONG_HEADER));
  // Writing the text again checks the length and every byte sequence at once.
  return !/\p{Cs}/u.test(text) && equalBytes(writeJavaString(text), data) ? text : undefined;
}

/** Decodes Java's modified UTF-8, without checking that it is valid. */
export function decodeModifiedUtf8(data: Uint8Array): string {
  let at = 0;
  const nextBits = (): number => (data[at++] ?? 0) & 0x3f;
  let text = '';
  while (at < data.length) {
    const units: number[] = [];
    while (at < data.length && units.length < UNITS_PER_CALL) {
      const first = data[at++] ?? 0;
      if (first < 0x80) units.push(first);
      else if (first < 0xe0) units.push(((first & 0x1f) << 6) | nextBits());
      else units.push(((first & 0x0f) << 12) | (nextBits() << 6) | nextBits());
    }

    text += String.fromCharCode(...units);
  }

  return text;
}
