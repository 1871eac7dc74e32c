/** No request earns a plain "Yes" by being left out, and each answer says what it has counted. */

import { describe, expect, it } from 'vitest';
import { Random } from '../../../../src/base/random';
import {
  ask,
  askShares,
  clockAt,
  CONSISTENT_URI,
  findHighest,
  haproxy,
  type Headroom,
  nginx,
  nginxLine,
  times,
  writeFile,
} from './askHeadroom';

const SERVERS = times(6, (i) => `server 10.0.0.${i + 1}:80;`).join(' ');
const PASS = 'proxy_pass http://web;';
const ROOT = `location / { ${PASS} }`;

const site = (server: string, http = ''): string =>
  `events {} http { ${http}\nupstream web { hash $request_uri consistent; ${SERVERS} }\nserver { ${server} } }`;

const line = (uri: string, status: number, minute = 0): string =>
  nginxLine(uri, minute).replace(' 200 ', ` ${status} `);

const random = new Random(1);
const pages = (count: number, minute = 0): string[] =>
  times(count, () => line(`/p/${random.uuid()}`, 200, minute));

/** Two fifths of the requests are for one URL, which gets this status. */
const withSale = (status: number): string[] => [
  ...pages(600),
  ...times(400, () => line('/sale', status)),
];

/** At this rate, an even pool is at about half of its capacity, and the server of `/sale` is overloaded. */
const RATE = 2_200;

const answerOf = ({ lines: [first = ''] }: Headroom): string =>
  first.replace('Are these servers enough? ', '');

describe('a status', () => {
  const LIMIT = 'limit_req zone=z;';
  const OTHER = 'return 301 https://$host$request_uri;';

  it.each<[string, number, string, string?]>([
    ['another location’s limit', 503, `${ROOT} location /login { ${LIMIT} ${PASS} }`],
    ['another location’s return', 403, `${ROOT} location /admin { return 403; }`],
    ['a limit with another status', 503, `${LIMIT} ${ROOT}`, 'limit_req_status 429;'],
    ['a status without a limit', 429, ROOT, 'limit_req_status 429;'],
    ['a dry run', 503, `${LIMIT} limit_req_dry_run on; ${ROOT}`],
    ['a login that is off', 401, `auth_basic a; location / { auth_basic off; ${PASS} }`],
    ['a deny that an allow replaces', 403, `deny all; location / { allow all; ${PASS} }`],
    ['a site with its own log', 301, ROOT, `server { access_log other.log; ${OTHER} }`],
    ['another site’s other location', 301, ROOT, `server { location /old { ${OTHER} } }`],
  ])('is the pool’s despite %s', async (_, status, server, http) => {
    const answer = await ask(site(server, http), RATE, withSale(status));
    expect(answer.verdict).toBe('overloaded');
    expect(answer.lines.at(-1)).toMatch(/This counts every request in the log, 1,000 in all\.$/);
  });

  it.each<[string, number, string, string?]>([
    ['its location’s limit', 503, `${ROOT} location /sale { ${LIMIT} ${PASS} }`],
    ['an inherited limit', 429, `limit_req_status 429; ${ROOT}`, LIMIT],
    [
      'a limit beside another’s status',
      503,
      `${LIMIT} ${ROOT} location /a { limit_req_status 429; }`,
    ],
    ['a named location', 503, `location / { try_files $uri @a; } location @a { ${LIMIT} ${PASS} }`],
    ['a nested block', 403, `location / { limit_except GET { deny all; } ${PASS} }`],
    ['a rule against bots', 403, `if ($http_user_agent ~ bot) { return 403; } ${ROOT}`],
    ['a temporary redirect', 302, `rewrite ^/sale /p redirect; ${ROOT}`],
    ['a site that only redirects', 301, ROOT, `server { ${OTHER} }`],
  ])('may be nginx’s own because of %s', async (_, status, server, http) => {
    const { headroom, code } = await askShares(site(server, http), RATE, withSale(status));
    expect(answerOf(headroom)).toMatch(/^Only if refusals .* `\$upstream_addr`/);
    expect(code).toBe(3);
    expect(headroom.lines.at(-1)).toMatch(
      /This counts 600 of the log’s 1,000 requests\. It leaves out 400 that the proxy seems to have refused or redirected\.$/,
    );
  });

  it('earns no “Yes” in a quiet minute of a log that reaches the entered peak', async () => {
    const log = [...pages(1_200), ...withSale(503).map((it) => it.replace('00:00:', '00:01:'))];
    const answer = await ask(site(`${LIMIT} ${ROOT}`), 20, log, '--capacity', '8');
    expect(answerOf(answer)).toMatch(/^Only if refusals/);
  });

  it('leaves the “Yes” if the busiest server could take those requests too', async () => {
    const log = [...pages(1_000), ...times(30, () => line('/sale', 503))];
    expect(answerOf(await ask(site(`${LIMIT} ${ROOT}`), RATE, log))).toMatch(/^Yes, going by/);
  });

  describe('in a log of HAProxy that names no server', () => {
    const log = [...pages(600), ...times(400, () => line('/sale', 429))];
    const DENY = ' http-request deny deny_status 429 if { src 192.0.2.1 }\n';
    const pool = haproxy(6, CONSISTENT_URI, 'check weight 100');

    it('may be its own', async () => {
      const answer = await ask(`${pool}frontend f\n${DENY} default_backend web\n`, RATE, log);
      expect(answerOf(answer)).toMatch(/^Only if .*refusals/);
    });

    it('is the pool’s despite another backend’s rules', async () => {
      const other = `backend api\n${DENY} http-request set-log-level silent\n`;
      const answer = await ask(pool + other, RATE, log);
      expect(answer.verdict).toBe('overloaded');
      expect(answer.lines.at(-1)).toMatch(/1,000 in all\.$/);
    });
  });
});

describe('a route that isn’t logged', () => {
  const OFF = `location /static/ { access_log off; ${PASS} }`;

  it.each([
    ['location /static/', `${ROOT} ${OFF}`],
    ['if ($is_bot)', `location / { if ($is_bot) { access_log off; } ${PASS} }`],
    ['location = /api/status', `${ROOT} location = /api/status { access_log off; ${PASS} }`],
    ['location = /pixel', `${ROOT} location = /pixel { access_log off; ${PASS} }`],
    [
      'location /a/',
      `location /a/ { access_log a.log; ${PASS} } location / { try_files $uri @app; } location @app { ${PASS} }`,
    ],
    ['access_log main.log combined if=$wanted', `access_log main.log combined if=$wanted; ${ROOT}`],
    ['mirror /copy', `mirror /copy; ${ROOT} location = /copy { internal; ${PASS} }`],
    ['auth_request /auth/check', `auth_request /auth/check; ${ROOT} location /auth/ { ${PASS} }`],
  ])('is named: %s', async (name, server) => {
    const answer = await ask(site(server), RATE, pages(1_000));
    expect(answerOf(answer)).toMatch(/^Only if the requests that aren’t logged/);
    expect(answer.lines.at(-1)).toContain(`Because of “${name}”`);
  });

  it.each(['/healthz', '/api/ping', '/up', '/favicon.ico'])('isn’t %s alone', async (path) => {
    const server = `${ROOT} location = ${path} { access_log off; ${PASS} }`;
    expect(answerOf(await ask(site(server), RATE, pages(1_000)))).toMatch(/^Yes/);
  });

  it('isn’t a subrequest that goes to another upstream', async () => {
    const other = 'auth_request /auth/check; location /auth/ { proxy_pass http://10.1.0.1; }';
    const answer = await ask(site(`${other} ${ROOT}`), RATE, pages(1_000));
    expect(answerOf(answer)).toMatch(/^Yes/);
  });

  it('isn’t ruled out by a peak below the log’s own', async () => {
    const answer = await ask(site(`${ROOT} ${OFF}`), 12, pages(1_200), '--capacity', '7.5');
    expect(answerOf(answer)).toMatch(/^Only if .*the requests that aren’t logged/);
  });

  it('leaves the “Yes” if the entered peak leaves a little room for it', async () => {
    const answer = await ask(site(`${ROOT} ${OFF}`), 21.5, pages(1_200), '--capacity', '11');
    expect(answerOf(answer)).toMatch(/^Yes, going by/);
  });
});

describe('the end of an answer', () => {
  const log = [...pages(600), ...times(7, () => line('/health', 200)), 'not a request\n'];
  const server = `${ROOT} location = /health { return 200; }`;
  const COUNTS =
    'This counts 600 of the log’s 608 requests. It leaves out 7 that didn’t reach the pool. It leaves out 1 that couldn’t be read.';

  it('says how much of the peak the log has, and what was counted', async () => {
    expect((await ask(site(server), 40, log)).lines.at(-1)).toBe(
      `The log’s busiest minute has 25% of your peak, so this assumes that the rest spreads like the counted requests. ${COUNTS}`,
    );
  });

  it('says what was counted, even if the spread is unknown', async () => {
    const cached = site(`proxy_cache c; ${server}`);
    const { range, lines } = await ask(cached, RATE, log);
    expect(range).toBeDefined();
    expect(lines.at(-1)).toBe(COUNTS);
  });
});

describe('a table', () => {
  /** In one of 30 minutes, one key has two fifths of the traffic. */
  const listRates = (heading: string, unit: number): string[] => [
    `time,key,${heading}\n`,
    ...times(30, (minute) => {
      const row = (key: string, rate: number) =>
        `2027-01-08 ${clockAt(minute)}:00,${key},${rate * unit}\n`;
      const users = times(200, (i) => row(`user:${i}`, minute === 7 ? 0.3 : 0.5));
      return users.join('') + (minute === 7 ? row('sale', 40) : '');
    }),
  ];

  const CACHE = [
    'web:\n  listen: 127.0.0.1:22121\n  hash: md5\n  distribution: ketama\n  auto_eject_hosts: true\n  timeout: 400\n  servers:\n',
    ...times(6, (i) => `   - 10.0.0.${i + 1}:11211:1\n`),
  ].join('');

  it.each(['qps', 'rps'])('gives the same answer with “%s” as with counts', async (heading) => {
    const askFor = (table: string[]) => ask(CACHE, 100, table, '--capacity', '45');
    const answer = await askFor(listRates(heading, 1));
    expect(answer.verdict).toBe('overloaded');
    expect(findHighest(answer)).toBeCloseTo(findHighest(await askFor(listRates('count', 60))), 4);
  });

  it('states no peak of its own, since its counts may be for any period', async () => {
    const period = (i: number) => times(500, (k) => `2027-01-08 ${clockAt(5 * i)},user:${k},600\n`);
    const table = ['time,key,count\n', ...times(6, period).flat()];
    const answer = await ask(CACHE, 1_000, table, '--capacity', '500');
    expect(answer.loggedPeak).toBeUndefined();
    expect(answer.verdict).toBe('enough');
  });

  const failureWith = (text: string) => ({
    error: { message: expect.stringContaining(text) as unknown },
  });
  const shares = ['/sale,60.00%\n', ...times(400, (i) => `/p/${i},0.10%\n`)];

  it('is weighted by a column of percentages', async () => {
    expect((await ask(nginx(6), RATE, ['key,count\n', ...shares])).verdict).toBe('overloaded');
    const named = await ask(nginx(6), RATE, shares, '--columns', 'key,count');
    expect(named.verdict).toBe('overloaded');
  });

  it('is refused if its counts have different units', async () => {
    const table = ['key,count\n', ...shares, '/other,3 K\n'];
    expect(await askShares(nginx(6), RATE, table)).toMatchObject(
      failureWith('is missing or unclear'),
    );
  });

  const askCsv = (rows: string[]) =>
    askShares(nginx(6), RATE, undefined, '--keys', writeFile('keys.csv', rows.join('')));

  it('asks what a column of percentages under another heading means', async () => {
    expect(await askCsv(['key,share\n', ...shares])).toMatchObject(
      failureWith('If “share” counts'),
    );
  });

  it.each([
    ['created_at', '2027-01-08 10:30:00'],
    ['event_time', '1799404200'],
  ])('gets no plain “Yes” with unread times under “%s”', async (heading, time) => {
    const rows = times(2_000, (i) => `${time},/p/${i % 500}\n`);
    const { headroom } = await askCsv([`${heading},key\n`, ...rows]);
    expect(answerOf(headroom)).toMatch(/^Yes, if no minute is worse than the file as a whole/);
  });
});

describe('a status after which the proxy tries other servers', () => {
  const missing = (count: number): string[] => [
    ...pages(1_000 - count),
    ...times(count, (i) => line(`/gone/${i}`, 404)),
  ];
  const RETRYING = site(`proxy_next_upstream error http_404; ${ROOT}`);

  it.each([
    ['nginx', RETRYING],
    ['HAProxy', haproxy(6, `${CONSISTENT_URI}\n retry-on 404 conn-failure\n option redispatch`)],
  ])('keeps %s from getting a plain “Yes” if it is frequent', async (_, pool) => {
    const answer = await ask(pool, RATE, missing(150));
    expect(answerOf(answer)).toMatch(/^Only if the proxy’s retries add little load/);
    expect(answer.lines.at(-1)).toContain('It counts 150 only once');
  });

  it.each([
    ['is rare', RETRYING, 10],
    ['isn’t retried', site(ROOT), 150],
  ])('changes nothing if it %s', async (_, pool, count) => {
    expect((await ask(pool, RATE, missing(count))).verdict).toBe('enough');
  });
});

it('names each thing that could overturn an answer', async () => {
  const unlogged = `location /static/ { access_log off; ${PASS} }`;
  const answer = await ask(site(`limit_req zone=z; ${unlogged} ${ROOT}`), RATE, withSale(503));
  expect(answerOf(answer)).toMatch(/refusals .* and the requests that aren’t logged/);
});
