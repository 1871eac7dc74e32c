/** A line counts as what the proxy did with it, and the answer says so where the line doesn't tell. */

import { describe, expect, it } from 'vitest';
import { Random } from '../../../../src/base/random';
import { ask, askShares, CONSISTENT_URI, haproxy, nginxLine, times } from './askHeadroom';

const SERVERS = times(6, (i) => `server 10.0.0.${i + 1}:80;`).join(' ');
const PASS = 'proxy_pass http://web;';
const ROOT = `location / { ${PASS} }`;
const RATE = 2_200;

const site = (server: string, http = '', key = '$request_uri'): string =>
  `events {} http { ${http}\nupstream web { hash ${key} consistent; ${SERVERS} }\nserver { ${server} } }`;
const logFormat = (text: string): string => `log_format m '${text}'; access_log a.log m;`;

const random = new Random(1);
const PAGES = times(600, () => `/p/${random.uuid()}`);
const pages = PAGES.map((uri) => nginxLine(uri));

const POOL = haproxy(6, CONSISTENT_URI, 'check weight 100');
const haproxyLine = (uri: string, server: string, status: number, state: string, hour = 21) =>
  `192.0.2.1:4000 [08/Jan/2027:${hour}:00:00.901] f web/${server} 0/-1/-1/-1/0 ${status} 9 - - ${state} 1/1/0/0/0 0/0 "GET ${uri} HTTP/1.1"\n`;
const outage = (hour?: number): string[] =>
  PAGES.map((uri) => haproxyLine(uri, '<NOSRV>', 503, 'SC--', hour));

describe('a request that found no live server', () => {
  it('counts in HAProxy’s log, unlike a denial', async () => {
    const denied = times(50, () => haproxyLine('/a', '<NOSRV>', 503, 'PR--'));
    const answer = await ask(POOL, RATE, [...outage(), ...denied]);
    expect(answer.lines.at(-1)).toContain('This counts 600 of the log’s 650 requests.');
  });

  it.each(['web', '10.0.0.1:80, 10.0.0.2:80, web'])('counts, unchecked, as %s', async (tried) => {
    const log = PAGES.map((uri) => `${uri} 502 ${tried}\n`);
    const answer = await ask(
      site(ROOT, logFormat('$request_uri $status $upstream_addr')),
      RATE,
      log,
    );
    expect(answer.verdict).toBe('enough');
    expect(answer.lines.at(-1)).toContain('600 in all');
  });
});

describe('a file that nginx may have served from disk', () => {
  const TRY = `location / { try_files $uri @app; } location @app { ${PASS} }`;
  const withStyles = (count: number) => [...pages, ...times(count, () => nginxLine('/a.css'))];

  it.each([
    TRY,
    `location / { if (!-f $request_filename) { ${PASS} } }`,
    `location / { error_page 404 = @app; } location @app { ${PASS} }`,
  ])('gives no verdict that depends on it: %s', async (server) => {
    const answer = await ask(site(server), RATE, withStyles(500));
    expect(answer.verdict).toBe('unknown');
    expect(answer.lines.join(' ')).toContain('$upstream_addr');
  });

  it('can’t hide a hot page', async () => {
    const files = times(3_000, () => nginxLine(`/${random.uuid()}.png`));
    const log = [...pages, ...times(400, () => nginxLine('/sale')), ...files];
    expect((await ask(site(TRY), RATE, log)).verdict).toBe('unknown');
  });

  it.each([
    ['enough', 700, 300],
    ['overloaded', 9_000, 60],
  ])('leaves %s if it can’t change that', async (verdict, rate, count) => {
    expect((await ask(site(TRY), rate, withStyles(count))).verdict).toBe(verdict);
  });
});

describe('a line that doesn’t fit the configured format', () => {
  const LIMITED = `${ROOT} location /search { limit_req zone=z; limit_req_status 429; ${PASS} }`;
  const log = (end: (status: number) => string): string[] => [
    ...PAGES.map((uri) => `a "GET ${uri} HTTP/1.1"${end(200)}\n`),
    ...times(30, () => `a "GET /search HTTP/1.1"${end(429)}\n`),
  ];

  it('has its status read', async () => {
    const answer = await ask(
      site(LIMITED),
      RATE,
      log((status) => ` ${status} 5`),
    );
    expect(answer.lines.at(-1)).toContain('It leaves out 30 that the proxy seems to have refused');
  });

  it('is unclear if its status is needed and missing', async () => {
    const answer = await ask(
      site(LIMITED),
      RATE,
      log(() => ''),
    );
    expect(answer.verdict).toBe('unknown');
  });

  it.each(['logs/access.log.1:', 'access.log:17:'])('fits after %s', async (prefix) => {
    const hits = times(50, () => haproxyLine('/a', '<CACHE>', 200, 'LR--'));
    const answer = await ask(
      POOL,
      RATE,
      [...outage(), ...hits].map((it) => prefix + it),
    );
    expect(answer.lines.at(-1)).toContain('This counts 600 of the log’s 650 requests.');
  });
});

describe('a rewrite', () => {
  const V1 = `location /v1/ { rewrite ^/v1/(.*)$ /$1 break; ${PASS} } ${ROOT}`;

  it.each([
    ['unknown', V1, '$uri'],
    ['unknown', `rewrite ^/v1/(.*)$ /$1; ${ROOT}`, '$uri'],
    ['enough', `rewrite ^/v2/(.*)$ /$1; ${ROOT}`, '$uri'],
    ['enough', V1, '$request_uri'],
    ['unknown', `rewrite ^/v1/(.*)$ /$1?id=7; ${ROOT}`, '$request_uri$arg_id'],
    ['unknown', `rewrite ^/v1/(.*)$ /$1?id=7; ${ROOT}`, '$request_uri$args'],
    ['enough', `rewrite ^/v1/(.*)$ /$1?page=7; ${ROOT}`, '$request_uri$arg_id'],
  ])('gives %s for %s with %s', async (verdict, server, key) => {
    const log = [...pages, ...PAGES.map((uri) => nginxLine(`/v1${uri}`))];
    expect((await ask(site(server, '', key), 1_500, log)).verdict).toBe(verdict);
  });
});

it('takes a rewritten parameter for no key', async () => {
  const log = PAGES.map((uri, i) => nginxLine(`/v1/a?id=${uri.slice(3)}${i}`));
  const askWith = async (query: string) =>
    (await ask(site(`rewrite ^/v1/(.*)$ /$1?${query}; ${ROOT}`, '', '$arg_id'), 1_500, log))
      .verdict;
  expect([await askWith('id=7'), await askWith('page=7')]).toEqual(['unknown', 'enough']);
});

it('aligns HAProxy’s logs by the zones in syslog’s prefix', async () => {
  const log = [21, 22].flatMap((hour) =>
    outage(hour).map((it) => `2027-01-08T${hour}:00:00.1+0${hour - 21}:00 lb haproxy[8]: ${it}`),
  );
  expect((await ask(POOL, 15, log, '--capacity', '5')).loggedPeak?.requests).toBe(20);
});

it('assumes only that the counted requests reached the pool', async () => {
  expect(JSON.stringify(await askShares(site(ROOT), RATE, pages))).toContain(
    'each request counted from',
  );
});
