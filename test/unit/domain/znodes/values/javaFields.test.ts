/** Values that no JVM writes. `javaObjects.test.ts` has the real ones. */

import { expect, it } from 'vitest';
import { listJavaFields } from '../../../../../src/domain/znodes/values/javaFields';

const hex = (value: number, bytes: number): string => value.toString(16).padStart(2 * bytes, '0');
const text = (value: string): string => hex(value.length, 2) + Buffer.from(value).toString('hex');
const string = (value: string): string => `74${text(value)}`;
const reference = (handle: number): string => `71${hex(0x7e0000 + handle, 4)}`;
const describeClass = (name: string, parent = '70'): string =>
  `72${text(name)}${hex(1, 8)}02000078${parent}`;
const OBJECTS = describeClass('[Ljava.lang.Object;');
const list = (stream: string) => listJavaFields(Buffer.from(`aced0005${stream}`, 'hex'));

it('escapes text that could pose as another line', () => {
  expect(list(`75${OBJECTS}${hex(1, 4)}${string('a\nb = 1\u001b')}`)).toBe(
    'class = [Ljava.lang.Object;\n[0] = "a\\nb = 1\\u{1b}"\n',
  );
});

it('lists an object that is shared at every level only once', () => {
  const levels = Array.from({ length: 60 }, (_, level) => level);
  const opening = levels.map((level) => `75${level === 0 ? OBJECTS : reference(0)}${hex(2, 4)}`);
  const closing = levels.map((level) => reference(61 - level));
  const lines = list(opening.join('') + string('leaf') + closing.join(''));
  expect(lines?.split('\n')).toHaveLength(63);
});

it.each([
  ['claims two billion elements', `75${OBJECTS}7fffffff70`],
  ['has a negative length', `75${describeClass('[B')}ffffffff`],
  [
    'nests 100,000 arrays',
    `75${OBJECTS}${hex(1, 4)}${`75${reference(0)}${hex(1, 4)}`.repeat(1e5)}70`,
  ],
  ['has a class that extends itself', `73${describeClass('A', reference(0))}`],
  ['refers to nothing', reference(0)],
  ['has bytes after its end', `75${OBJECTS}${hex(0, 4)}00`],
  [
    'repeats a long string 100,000 times',
    `75${OBJECTS}${hex(100_001, 4)}${string('x'.repeat(60_000))}${reference(2).repeat(1e5)}`,
  ],
])('gives up on a value that %s', (_, stream) => {
  expect(list(stream)).toBeUndefined();
});
