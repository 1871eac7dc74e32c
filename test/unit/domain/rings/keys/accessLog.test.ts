import { expect, it } from 'vitest';
import { type LogQuery, toLogQuery } from '../../../../../src/domain/rings/keys/logQuery';
import {
  describeHotKeys,
  findHotKeys,
  nameHashedPart,
} from '../../../../../src/domain/rings/placement/traffic';
import { place, servers } from '../placement/place';
import { ADDRESSES, readText, TEXT_KEYS, times, URIS } from './readText';

function read(query: LogQuery, ...lines: string[]) {
  const { keys, note } = readText(lines.join('\n'), query);
  return { keys, note };
}

const common = (request: string): string =>
  `10.0.0.1 - ann [10/Oct/2025:13:55:36 -0700] "${request}" 200 7`;
const TCP = '10.0.0.1:33313 [06/Feb/2025:12:12:51.443] in web/c1 0/0/5007 212 -- 0/0/0/0/3 0/0';

it('skips and counts a cut-off first line, bad requests and keys with a line break', () => {
  const lines = ['-', String.raw`GET /a\x0Ab HTTP/1.1`, String.raw`GET /\"a\\x41 HTTP/1.0`].map(
    common,
  );
  expect(read(URIS, 'HTTP/1.1" 200 7', ...lines)).toEqual({
    keys: [String.raw`/"a\x41`],
    note: 'Skipped 3 of 4 log lines, which have no readable request to these servers.',
  });
});

it('finds addresses in a TCP log, but no URIs', () => {
  expect(read(ADDRESSES, TCP)).toEqual({ keys: ['10.0.0.1'], note: '' });
  expect(() => read(URIS, TCP)).toThrow('has no URI');
});

it.each(['{"id":"/a"}', '2025-01-01 GET /a 200'])(
  'takes %s as a text key, but not as a URI',
  (line) => {
    expect(read(TEXT_KEYS, line).keys).toEqual([line]);
    expect(() => read(URIS, line)).toThrow('neither a key nor');
  },
);

it.each(['$proxy_protocol_addr', '$host$request_uri'])('refuses a log for %s', (key) => {
  const query = toLogQuery(place('nginx-consistent', servers(2), { key }), 'web');
  expect(() => read(query, common('GET / HTTP/1.1'))).toThrow(`has no ${key} for`);
});

it.each(['a', ' [', '1:', '"GET ', '"A'])('gets through a megabyte of %j', (text) => {
  const junk = text.repeat(2 ** 20 / text.length);
  expect(() => read(URIS, `${junk} [`, `${TCP} ${junk}`)).toThrow('has no URI');
});

const LINE = '10.0.0.1 - - [05/Jan/2027:09:07:36 +0100] "GET /a?b=%20&c HTTP/1.1" 200 7 "-" "curl"';

it.each([
  ['the combined format', LINE],
  ['syslog', `Jan  5 09:07:37 lb1 nginx: ${LINE}`],
  ['a virtual host', `shop.example:443 ${LINE}`],
  ['a container runtime', `2027-01-05T08:07:37.5Z stdout F ${LINE}`],
  ['an ISO time', LINE.replace('05/Jan/2027:09:07:36 +0100', '2027-01-05T09:07:36+01:00')],
  ['Docker', JSON.stringify({ log: `${LINE}\n`, stream: 'stdout' }).replace('&', '\\u0026')],
  [
    'JSON',
    '{"time_local":"05/Jan/2027:09:07:36 +0100","remote_addr":"10.0.0.1","request":"GET /a?b=%20&c HTTP/1.1"}',
  ],
  [
    'JSON with a separate query',
    '{"@timestamp":"2027-01-05T09:07:36Z","clientIP":"10.0.0.1","uri":"/a","args":"b=%20&c"}',
  ],
  ['JSON with seconds', '{"ts":1799140056.5,"client_ip":"10.0.0.1","request_uri":"/a?b=%20&c"}'],
])('reads %s without a configuration', (_, line) => {
  const minute = expect.stringMatching(/^2027-01-05 09:07/) as string;
  expect(readText(line, URIS)).toMatchObject({ listed: [{ key: '/a?b=%20&c', minute }], note: '' });
  expect(read(ADDRESSES, line).keys).toEqual(['10.0.0.1']);
});

it('takes a quoted request from any line, except from one of nginx’s errors', () => {
  const line = 'at 9 o’clock "GET /a HTTP/1.1" came';
  const error = '2027/01/05 09:07:36 [error] 7#7: *1 timed out, request: "GET /b HTTP/1.1"';
  const lines = times(200, () => line);
  expect(read(URIS, error, ...lines, error)).toEqual({ keys: times(200, () => '/a'), note: '' });
});

it('reads Envoy’s default format, with its server, and leaves out its own answers', () => {
  const line = (server: string): string =>
    `[2027-01-05T09:07:36.310Z] "POST /a HTTP/2" 204 - 154 0 226 100 "10.0.35.28" "curl" "cc21d9b0" "shop" "${server}"`;
  const query = toLogQuery(place('envoy-ring-hash', servers(2), { hash_policy: ':path' }), 'web');
  const { listed } = readText(`${line('10.0.2.1:80')}\n${line('-')}`, query);
  expect(listed).toMatchObject([{ key: '/a', server: '10.0.2.1:80', minute: '2027-01-05 09:07' }]);
});

it('says that a JSON log may have lost the queries', () => {
  expect(read(URIS, '{"path":"/a"}').note).toContain('No URI in this log has a query');
  expect(read(URIS, '{"path":"/a"}', '{"path":"/a?b"}').note).toBe('');
});

it('keeps apart the hour that repeats at the end of summer time', () => {
  const lines = [LINE.replace('+0100', '+0200'), LINE.replace('09:07', '09:08'), LINE];
  const { listed } = readText(lines.join('\n'), URIS);
  expect(new Set(listed.map(({ minute }) => minute)).size).toBe(3);
});

it('keeps the bytes of a URI that isn’t UTF-8', () => {
  const { listed } = readText(common(String.raw`GET /caf\xE9 HTTP/1.1`), URIS);
  expect(listed[0]?.key).toBe('/caf\xe9');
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

it('says why the servers of a pool with host names aren’t checked', () => {
  const pool = place('nginx-consistent', [{ address: 'cache1:80' }], { key: '$request_uri' });
  const formats = [{ text: '"$request" $upstream_addr', escape: 'default' } as const];
  const query = { ...toLogQuery(pool, 'web'), formats };
  expect(readText('"GET /a HTTP/1.1" 10.0.0.1:80\n', query).note).toContain('has host names');
});

it('doesn’t take the rest of a URI for an upstream’s name', () => {
  const formats = [{ text: '$request_uri,$upstream_addr,$request_id', escape: 'default' } as const];
  const log = '/a,b,10.0.0.1:80,f00d\n/c,web,f00d\n/d,-,f00d\n';
  expect(readText(log, { ...URIS, formats }).keys).toEqual(['/a,b', '/c']);
});

it.each([
  ['[$time_local]', '[01/Jan/2027:00:00:09 +0100] 10.002', '2026-12-31 23:59 +0100'],
  ['[$time_local]', '[01/Jan/2027:00:00:09 +0100] 9.900', '2027-01-01 00:00 +0100'],
  ['$time_iso8601', '2027-01-05T09:00:20-05:00 90.000', '2027-01-05 08:58-05:00'],
  ['$time_iso8601', '2027-01-05T09:00:20-05:00 3600.000', '2027-01-05 09:00-05:00'],
])('takes the wait of a request off its %s in %s', (time, line, minute) => {
  const formats = [{ text: `$request_uri ${time} $request_time`, escape: 'default' } as const];
  expect(readText(`/a ${line}`, { ...URIS, formats }).listed).toMatchObject([{ minute }]);
});
