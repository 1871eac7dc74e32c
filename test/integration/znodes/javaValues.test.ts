import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import {
  hasMalformedEscape,
  scanProperties,
  unescapeProperty,
} from '../../../src/domain/common/properties';
import { decodeValue } from '../../../src/domain/znodes/values/decode';
import { encodeValue } from '../../../src/domain/znodes/values/encode';
import { zlibCodecs } from '../../../src/services/znodes/subtree/zlibCodecs';

function runJava(action: string, values: readonly (string | Uint8Array)[]): Buffer[] {
  const input = values.map((value) => `${Buffer.from(value).toString('base64')}\n`).join('');
  const program = join(__dirname, '../../tools/oracles/JavaValues.java');
  const output = execFileSync('java', [program, action], { input, maxBuffer: 1 << 26 });
  return output
    .toString()
    .split(/\r?\n/)
    .slice(0, -1)
    .map((line) => Buffer.from(line, 'base64'));
}

const decode = (data: Uint8Array) => decodeValue('/a', data, [], zlibCodecs);
const STORED = Buffer.from('aced00057400036f6c64', 'hex');
const TEXTS = [
  '',
  '订单库😀',
  'a\0b',
  '\ufeffé\u007f\u0080\u07ff\u0800',
  'x'.repeat(65_535),
  'x'.repeat(65_536),
  '中😀'.repeat(20_000),
  ...fc.sample(fc.string({ unit: 'binary' }), 300),
];

it('saves strings that ObjectInputStream reads', () => {
  const { coding } = decode(STORED);
  const saved = TEXTS.map((text) => encodeValue(coding, STORED, Buffer.from(text), zlibCodecs));
  expect(runJava('read', saved).map(String)).toEqual(TEXTS);
});

it('reads the strings that ObjectOutputStream writes', () => {
  const read = runJava('write', TEXTS).map((data) => Buffer.from(decode(data).bytes).toString());
  expect(read).toEqual(TEXTS);
});

it('leaves other objects, damaged strings and lone surrogates binary', () => {
  const others = [
    ...runJava('list', ['a']),
    STORED.subarray(0, -1),
    Buffer.concat([STORED, STORED.subarray(4)]),
    Buffer.from('aced0005740003eda080', 'hex'),
  ];
  for (const data of others) {
    expect(decode(data)).toMatchObject({ form: 'binary', bytes: data, coding: { chain: [] } });
    expect(decode(data).problem).toBeUndefined();
  }
});

it('parses properties like java.util.Properties', () => {
  const unit = fc.constantFrom(
    ...Array.from('abntu0=:#! \t\f\n\n\r\\\\é中😀\u2028'),
    '\\u4e2d',
    '\r\n',
    '\\\n',
  );
  // For Java, a lone backslash at the very end is an empty key, which no znode or setting can have.
  const files = fc
    .sample(fc.string({ unit, maxLength: 30, size: 'max' }), 5000)
    .map((text) => `${text}\nz=1`);
  const expected = runJava('properties', files).map(String);
  for (const [index, file] of files.entries()) {
    const entries = scanProperties(file.split(/\r\n?|\n/));
    const isInvalid = entries.some(({ key, value }) => [key, value].some(hasMalformedEscape));
    const values = new Map(
      entries.map(({ key, value }) => [unescapeProperty(key), unescapeProperty(value)]),
    );
    const listed = [...values]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .flat()
      .join('\0');
    expect(isInvalid ? 'invalid' : listed, JSON.stringify(file)).toBe(expected[index]);
  }
});
