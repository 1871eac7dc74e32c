import { expect, it } from 'vitest';
import { type KeyListOptions, KeyListReader } from '../../../../../src/domain/rings/keys/keyList';

/** Returns each key, followed by its count unless that is 1. */
function read(text: string, options?: KeyListOptions): string[] {
  const reader = new KeyListReader({}, options);
  return text
    .split('\n')
    .flatMap((line, i) => reader.read(line, i + 1) ?? [])
    .map(({ key, count }) => (count === 1 ? key : `${key} ×${count}`));
}

it.each<[string, string[], KeyListOptions?]>([
  [' a\n\tb \r\n\n \nc d', ['a', 'b', 'c d']],
  ['\u00a0a\u3000', ['\u00a0a\u3000']],
  ['     17\n    180\n42 Main Street', ['17', '180', '42 Main Street']],
  ['17 \n18 ', ['17', '18']],
  ['\n      2 a\n      3  b\n      4 17', ['a ×2', 'b ×3', '17 ×4']],
  ['      3 \n      2 a\n      5', ['a ×2']],
  ['3\n2 a', ['3', 'a ×2']],
  ['a\n \nb', ['a', '', 'b'], { keepsUnhashed: true }],
  ['12 34\n56 78', ['12 34', '56 78'], { encoding: 'hex' }],
  ['     12 34', ['34 ×12'], { encoding: 'hex' }],
])('reads %j as %j', (text, keys, options = {}) => {
  expect(read(text, options)).toEqual(keys);
});

it('names the line that lacks its count', () => {
  expect(() => read('2 a\n\nb')).toThrow('line 3 of the keys: It has no count');
});

it.each([
  '  1) "user:95"',
  '1799003830.193246 [0 127.0.0.1:46616] "GET" "product:29:v2"',
  'key=user%3A14 exp=-1 la=1799003772 cas=2 fetch=no cls=1 size=74',
  'ITEM user:588 [1 b; 0 s]',
])('refuses %s, which a cache’s own tool prints', (line) => {
  expect(() => read(`OK\n${line}`)).toThrow('line 2 of the keys: It holds more than a key');
});

it.each([
  ['"user:95"', true],
  ['add user:95 0 0 1', true],
  ['{"id":95}', false],
])('hashes %s as it is, and says so: %s', (key, isMentioned) => {
  const reader = new KeyListReader({});
  expect(reader.read(key, 1)?.key).toBe(key);
  expect(reader.finish().includes('hashed whole')).toBe(isMentioned);
});
