import { describe, expect, it } from 'vitest';
import {
  normalizeCharset,
  decodeCharset,
  encodeCharset,
} from '../../../../../src/domain/znodes/values/charset';

describe('charsets', () => {
  it('normalizes encoding names and returns undefined for unsupported encodings', () => {
    expect(['UTF8', 'Latin1', ' cp1252 ', 'sjis', 'gbk', 'utf-16'].map(normalizeCharset)).toEqual([
      'utf-8',
      'iso-8859-1',
      'windows-1252',
      'shift_jis',
      'gbk',
      'utf-16le',
    ]);
    expect(['utf-7', 'ebcdic', '', 'constructor'].map(normalizeCharset)).toEqual(
      Array(4).fill(undefined),
    );
  });

  // Characters where windows-1252 differs from ISO 8859-1, taken from the code chart.
  it('distinguishes windows-1252 from latin1', () => {
    const bytes = Uint8Array.of(0x80, 0x8a, 0x99, 0x9f, 0xa4);
    expect(decodeCharset('windows-1252', bytes)).toBe('€Š™Ÿ¤');
    expect(decodeCharset('iso-8859-1', bytes)).toBe('\x80\x8a\x99\x9f¤');
  });

  /** Characters that each encoding must be able to encode. */
  const SAMPLES = [
    ['gb18030', 'A中文€㐀ḿ😀𠀀\u0080'],
    ['gbk', 'A中文€'],
    ['big5', 'A中文'],
    ['shift_jis', 'A日本ｱ①Ⅰ'],
    ['euc-jp', 'A日本ｱ丂'],
    ['euc-kr', 'A한국'],
    ['windows-1251', 'AПривет№'],
    ['windows-1253', 'AΑλφα'],
    ['koi8-u', 'AЇжак'],
    ['macintosh', 'Aé†'],
    ['utf-16le', 'A中😀'],
    ['utf-16be', 'A中😀'],
  ] as const;
  it.each(SAMPLES)('round-trips sample text in %s', (charset, text) => {
    const bytes = encodeCharset(charset, text);
    expect(bytes).toBeInstanceOf(Uint8Array);
    expect(new TextDecoder(charset).decode(bytes as Uint8Array)).toBe(text);
  });

  it.each(['gb18030', 'gbk', 'big5', 'shift_jis', 'euc-jp', 'euc-kr', 'windows-1253', 'koi8-r'])(
    'encodes every two-byte character of %s',
    (charset) => {
      const decoder = new TextDecoder(charset);
      const bytes = Array.from({ length: 0xe0 }, (_, i) => 0x20 + i);
      // Decode all pairs in one call. A line feed never occurs inside a character.
      const pairs = bytes.flatMap((first) => bytes.flatMap((second) => [first, second, 0x0a]));
      const texts = decoder.decode(Uint8Array.from(pairs)).split('\n');
      const known = texts.filter((text) => !text.includes('\ufffd'));
      expect(known.length).toBeGreaterThan(10_000);
      const encoded = encodeCharset(charset, known.join('\n'));
      if (!(encoded instanceof Uint8Array)) expect.fail(encoded.character);
      expect(decoder.decode(encoded) === known.join('\n')).toBe(true);
    },
  );

  it.each([
    ['utf-16le', 'a\ud800b', '\ud800'],
    ['windows-1252', 'a中', '中'],
    ['iso-2022-jp', '日', '日'],
    ['big5', '😀', '😀'],
  ])('reports characters that %s cannot encode', (charset, text, character) => {
    expect(encodeCharset(charset, text)).toEqual({ kind: 'unmappable', character });
  });
});
