import { expect, it } from 'vitest';
import {
  type LogQuery,
  LogReader,
  toLogQuery,
} from '../../../../../src/domain/rings/keys/accessLog';
import {
  describeHotKeys,
  findHotKeys,
  nameHashedPart,
} from '../../../../../src/domain/rings/placement/traffic';
import { place, servers } from '../placement/place';

function read(query: LogQuery, ...lines: string[]) {
  const log = new LogReader(query);
  return { keys: lines.flatMap((line) => log.keyOf(line) ?? []), note: log.finish() };
}

const common = (request: string): string =>
  `10.0.0.1 - ann [10/Oct/2025:13:55:36 -0700] "${request}" 200 7`;
const TCP = '10.0.0.1:33313 [06/Feb/2025:12:12:51.443] in web/c1 0/0/5007 212 -- 0/0/0/0/3 0/0';

it('skips and counts a cut-off first line, bad requests and keys with a line break', () => {
  const lines = ['-', String.raw`GET /a\x0Ab HTTP/1.1`, String.raw`GET /\"a\\x41 HTTP/1.0`].map(
    common,
  );
  expect(read({ field: 'uri' }, 'HTTP/1.1" 200 7', ...lines)).toEqual({
    keys: [String.raw`/"a\x41`],
    note: 'Skipped 3 of 4 log lines, which have no readable request to these servers.',
  });
});

it('finds addresses in a TCP log, but no URIs', () => {
  expect(read({ field: 'address' }, TCP)).toEqual({ keys: ['10.0.0.1'], note: '' });
  expect(() => read({ field: 'uri' }, TCP)).toThrow('has no URI');
});

it.each(['{"uri":"/a"}', '2025-01-01 GET /a 200'])(
  'takes %s as a text key, but not as a URI',
  (line) => {
    expect(read({}, line).keys).toEqual([line]);
    expect(() => read({ field: 'uri' }, line)).toThrow('neither a key nor');
  },
);

it.each(['$proxy_protocol_addr', '$host$request_uri'])('refuses a log for %s', (key) => {
  const query = toLogQuery(place('nginx-consistent', servers(2), { key }), 'web');
  expect(() => read(query, common('GET / HTTP/1.1'))).toThrow(`hashes ${key}.`);
});

it.each(['a', ' [', '1:', '"GET ', '"A'])('gets through a megabyte of %j', (text) => {
  const junk = text.repeat(2 ** 20 / text.length);
  expect(() => read({ field: 'uri' }, `${junk} [`, `${TCP} ${junk}`)).toThrow('has no URI');
});

it('names a hash tag as one hot key', () => {
  const ring = place('twemproxy-ketama', servers(2), { hash_tag: '{}' });
  const bytesAt = (i: number) => Buffer.from(i === 0 ? 'cold' : `cart:{ann}:${i}`);
  const traffic = { count: 4, bytesAt, shareAt: () => 0.25 };
  expect(findHotKeys(ring, traffic, () => 0, [1, 0], [0.5, 0.5])).toEqual([
    { index: 1, share: 0.75, owner: 0, kind: 'group' },
  ]);
  expect(String(nameHashedPart(ring, bytesAt(1)))).toBe('{ann}');
});

it('decodes a logged path only once', () => {
  const ring = place('nginx-hash', servers(2), { key: '$uri' });
  const { keys } = read(toLogQuery(ring, 'web'), common('GET /a%2520b%3F HTTP/1.1'));
  expect(keys.map((key) => String(Buffer.from(nameHashedPart(ring, Buffer.from(key)))))).toEqual([
    '/a%20b?',
  ]);
});

it.each([
  ['nginx-ip-hash', ['10.0.0.1', '10.0.0.2'], /^hot groups several keys\.$/],
  ['nginx-ip-hash', ['10.0.0.1'], /^$/],
  ['nginx-hash', ['a'], /^No ring can split/],
])('fits the advice for %s to the hot keys %j', (preset, keys, advice) => {
  const bytesAt = (i: number) => Buffer.from(keys[i] ?? '');
  const traffic = { count: keys.length, bytesAt, shareAt: () => 1 / keys.length };
  const hot = findHotKeys(place(preset, servers(2)), traffic, () => 0, [1, 0], [0.5, 0.5]);
  const lines = describeHotKeys(hot.map((it) => ({ ...it, key: 'hot', server: 'a' })));
  expect(lines.slice(1).join()).toMatch(advice);
});
