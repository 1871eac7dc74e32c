import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { findInValue } from '../../../src/domain/znodes/values/escapes';
import { compileSearch, replaceMatches } from '../../../src/domain/znodes/values/search';

const find = (name: string, stored: string, text: string) =>
  findInValue(name, stored, compileSearch({ text, matchCase: true }), Infinity);

const replace = (name: string, stored: string, search: string, text: string): string =>
  replaceMatches(stored, find(name, stored, search), { text, isRegex: false });

function runProperties(action: 'store' | 'load', texts: readonly string[]): string[] {
  const input = texts.map((text) => `${Buffer.from(text).toString('base64')}\n`).join('');
  const program = join(__dirname, '../../tools/oracles/PropertiesCodec.java');
  const lines = execFileSync('java', [program, action], { input }).toString().split(/\r?\n/);
  return lines.slice(0, -1).map((line) => Buffer.from(line, 'base64').toString());
}

const unit = fc.constantFrom(...Array.from('anu04e/:=#!"\'\\ \t\n\r\f<é中😀\u2028'));
const anyText = (minLength = 0) => fc.string({ unit, minLength, maxLength: 5 });

/** Only the search text has a Q, so every occurrence is one that the generator put there. */
const cases = fc
  .record({
    search: fc.tuple(anyText(), anyText()).map((parts) => parts.join('Q')),
    around: fc.array(anyText(), { minLength: 2, maxLength: 4 }),
    replacement: anyText(1),
  })
  .map(({ around, ...rest }) => ({ ...rest, value: around.join(rest.search) }));

/** Text that is found as typed is replaced as typed, so syntax characters would be the user's. */
const replacementFor = (stored: string, search: string, replacement: string): string =>
  stored.includes(search) ? 'x中' : replacement;

const toAscii = (json: string, pattern: RegExp): string =>
  json.replace(pattern, (each) => `\\u${each.charCodeAt(0).toString(16).padStart(4, '0')}`);

describe('searching and replacing escaped values', () => {
  it.each<[string, (json: string) => string]>([
    ['JavaScript', (json) => json],
    ['Python', (json) => toAscii(json, /[^ -~]/g)],
    ['PHP', (json) => toAscii(json, /[^ -~]/g).replaceAll('/', '\\/')],
    ['Gson', (json) => toAscii(json, /[<='\u2028]/g)],
  ])('agrees with JSON.parse on JSON in the style of %s', (_, write) => {
    const property = fc.property(cases, ({ value, search, replacement }) => {
      const stored = write(JSON.stringify({ key: value }));
      const text = replacementFor(stored, search, replacement);
      const replaced: unknown = JSON.parse(replace('config', stored, search, text));
      expect(replaced).toEqual({ key: value.replaceAll(search, text) });
    });
    fc.assert(property, { numRuns: 2_000 });
  });

  it('agrees with java.util.Properties', () => {
    const samples = [...fc.sample(cases, 2_000), { value: 'Q', search: 'Q', replacement: 'é' }];
    const files = runProperties(
      'store',
      samples.map(({ value }) => value),
    );
    const results = samples.map(({ value, search, replacement }, at) => {
      const stored = files[at] ?? '';
      const text = replacementFor(stored, search, replacement);
      const replaced = replace('app.properties', stored, search, text);
      return { stored, search, text, replaced, value: value.replaceAll(search, text) };
    });
    const loaded = runProperties(
      'load',
      results.map(({ replaced }) => replaced),
    );
    expect(results.length).toBeGreaterThan(1_000);
    results.forEach((result, at) => expect({ ...result, value: loaded[at] }).toEqual(result));
  });

  it.each([
    [String.raw`{"url":"mysql:\/\/db1"}`, String.raw`{"url":"pg:\/\/中"}`],
    [String.raw`["\u00e9","mysql://db1"]`, String.raw`["\u00e9","pg://\u4e2d"]`],
    [String.raw`url=mysql\://db1`, String.raw`url=pg\://\u4e2d`],
    ['url=mysql\\://\\\n  db1', String.raw`url=pg\://\u4e2d`],
    [String.raw`dir=C:\data\mysql://db1`, String.raw`dir=C:\data\pg://中`],
  ])('keeps the style of %s', (stored, expected) => {
    expect(replace('config', stored, 'mysql://db1', 'pg://中')).toBe(expected);
  });

  it.each([
    ['in an unknown format', String.raw`see mysql:\/\/db1`, 'mysql://db1'],
    ['escaped twice', String.raw`{"a":"{\"b\":\"mysql:\\/\\/db1\"}"}`, 'mysql://db1'],
    ['beyond one string', String.raw`{"a":"x\/y"}`, '"a":"x/y'],
    ['beyond one property value', String.raw`url=mysql\://db1`, 'url=mysql:'],
    ['inside an escape', String.raw`["\u4e2d"]`, '4e'],
  ])('finds a match %s, and keeps it', (_, stored, search) => {
    expect(find('config', stored, search).map(({ isKept }) => isKept)).toEqual([true]);
    expect(replace('config', stored, search, 'new')).toBe(stored);
  });
});
