/** An answer is plain only if it holds whether or not the doubtful lines of a log reached the pool. */

import { describe, expect, it } from 'vitest';
import { Random } from '../../../../src/base/random';
import { ask, askShares, CONSISTENT_URI, haproxy, nginxLine, times } from './askHeadroom';

const SERVERS = times(6, (i) => `server 10.0.0.${i + 1}:80;`).join(' ');
const PASS = 'proxy_pass http://web;';
const ROOT = `location / { ${PASS} }`;
const PAGES_ONLY = `location /p/ { ${PASS} }`;
/** At this rate, an even pool is at about half of its capacity, and a hot key overloads its server. */
const RATE = 2_200;

const site = (server: string, http = ''): string =>
  `events {} http { ${http}\nupstream web { hash $request_uri consistent; ${SERVERS} }\nserver { ${server} } }`;

const line = (uri: string, status = 200, method = 'GET'): string =>
  nginxLine(uri).replace(' 200 ', ` ${status} `).replace('GET', method);

const random = new Random(1);
const PAGES = times(600, () => `/p/${random.uuid()}`);
const pages = PAGES.map((uri) => line(uri));
const withHot = (...hot: Parameters<typeof line>): string[] => [
  ...pages,
  ...times(600, () => line(...hot)),
];

const STATIC = 'server { root /www; location / { try_files $uri $uri/ =404; } }';
const CERTBOT = 'server { if ($host = a.example) { return 301 https://a.example; } return 404; }';
const PREFLIGHT = `if ($request_method = OPTIONS) { return 204; } ${PASS}`;

describe('a request that nginx may have answered as the pool would', () => {
  it.each<[string, string, string[]]>([
    ['a static site’s file', site(ROOT, STATIC), withHot('/logo.png')],
    ['a static site’s index', site(ROOT, STATIC), withHot('/')],
    ['a static site’s 404', site(ROOT, STATIC), withHot('/admin', 404)],
    ['another site’s page', site(ROOT, 'server { try_files $uri /index.html; }'), withHot('/a')],
    ['another site’s return', site(ROOT, 'server { return 200; }'), withHot('/a')],
    ['a conditional return', site(`if ($http_x) { return 200; } ${ROOT}`), withHot('/a')],
    [
      'a cached page',
      site(`location / { try_files $uri.html @a; } location @a { ${PASS} }`),
      withHot('/a'),
    ],
    [
      'an index before the pool',
      site(`location / { try_files $uri $uri/ @a; } location @a { ${PASS} }`),
      withHot('/'),
    ],
    [
      'a file beside an unread include',
      site(`include /a/ssl.conf; location /static/ { root /www; } ${ROOT}`),
      withHot('/static/a.css'),
    ],
    [
      'an internal location’s 404',
      site(`location /a { internal; ${PASS} } ${ROOT}`),
      withHot('/a', 404),
    ],
    ['a header that is too long', site(ROOT), withHot('/a', 400)],
    ['an unknown module', site(`location /a { echo ok; } ${ROOT}`), withHot('/a')],
  ])('earns no “No” as %s', async (_, pool, log) => {
    const { headroom, code } = await askShares(pool, RATE, log);
    expect(headroom.lines[0]).toMatch(/\? Can’t tell\. .*`\$upstream_addr`/);
    expect(code).toBe(3);
  });

  it('earns no “Yes” by hiding a hot key', async () => {
    const files = times(6_000, (i) => line(`/f${i}.html`));
    const answer = await ask(site(ROOT, STATIC), RATE, [...withHot('/sale'), ...files]);
    expect(answer.verdict).toBe('unknown');
  });
});

it.each<[string, string, string[]]>([
  ['a folder', `location / { try_files $uri $uri/ /index.html; } ${PAGES_ONLY}`, withHot('/')],
  ['an index', `location / { index index.html; } ${PAGES_ONLY}`, withHot('/blog/')],
  ['a nested location', `location / { ${PASS} location ~ png$ { root /a; } }`, withHot('/a.png')],
  ['a redirect to a slash', `location /a/ { ${PASS} } ${ROOT}`, withHot('/a', 301)],
  ['a preflight', `location / { ${PREFLIGHT} }`, withHot('/a', 204, 'OPTIONS')],
  [
    'a preflight in a named location',
    `location / { try_files $uri @a; } location @a { ${PREFLIGHT} }`,
    withHot('/a', 204, 'OPTIONS'),
  ],
])('leaves out %s that can’t have reached the pool', async (_, server, log) => {
  const answer = await ask(site(server), RATE, log);
  expect(answer.verdict).toBe('enough');
  expect(answer.lines.at(-1)).toContain('It leaves out 600 that didn’t reach the pool.');
});

it.each<[string, number, string, string?]>([
  [
    'a login’s redirect',
    302,
    `location @login { return 302 /login; } location / { auth_request /auth; error_page 401 = @login; ${PASS} }`,
  ],
  ['an error page that is a URL', 302, `auth_basic a; error_page 401 https://a.example; ${ROOT}`],
  ['a limit’s error page', 429, `error_page 503 =429 /busy.html; limit_req zone=z; ${ROOT}`],
  ['a rewrite to a URL', 302, ROOT, 'server { rewrite ^(.*)$ https://a.example$1; }'],
  ['the default limit of a body', 413, ROOT],
])('takes %s for a refusal', async (_, status, server, http) => {
  const answer = await ask(site(server, http), RATE, withHot('/a', status));
  expect(answer.lines[0]).toContain('? Only if refusals');
  expect(answer.lines.at(-1)).toContain('It leaves out 600 that the proxy seems to have refused');
});

it('counts the pool’s own redirect to a slash', async () => {
  const pool = site(`location = /a { ${PASS} } location /a/ { ${PASS} } ${ROOT}`);
  expect((await ask(pool, RATE, withHot('/a', 301))).verdict).toBe('overloaded');
});

describe('a request that an error page can send to the pool', () => {
  const APP = `location @app { ${PASS} } location /static/ { root /www; } ${ROOT}`;

  it('counts if its status isn’t the one that its method gets', async () => {
    const writes = `location /a { error_page 418 = @app; if ($request_method = POST) { return 418; } }`;
    const answer = await ask(site(`${writes} ${APP}`), RATE, withHot('/a', 201, 'POST'));
    expect(answer.verdict).toBe('overloaded');
  });

  it('earns no “Yes” if another upstream falls back to the pool', async () => {
    const other = 'location /a { proxy_pass http://10.1.0.1; error_page 502 504 = @app; }';
    expect((await ask(site(`${other} ${APP}`), RATE, withHot('/a'))).verdict).toBe('unknown');
  });
});

it.each(['proxy_pass http://localhost:3000', 'fastcgi_pass unix:/run/php.sock'])(
  'goes by the locations for a logged address that only %s can have led to',
  async (pass) => {
    const format = `log_format m '"$request" $status $upstream_addr'; access_log a.log m;`;
    const pool = site(`location /o { ${pass}; } ${ROOT}`, format);
    const other = pass.includes('unix') ? 'unix:/run/php.sock' : '127.0.0.1:3000';
    const log = times(600, () => `"GET /o HTTP/1.1" 200 ${other}\n`);
    const answer = await ask(pool, RATE, [...log, '"GET /p HTTP/1.1" 200 10.0.0.1:80\n']);
    expect(answer.lines.at(-1)).toContain('It leaves out 600 that didn’t reach the pool.');
  },
);

describe('an ordinary log', () => {
  const noise = [
    ...times(12, (i) => line(`/wp-${i}.php`, 404)),
    ...times(200, () => line('/', 400).replace('GET / HTTP/1.1', String.raw`\x16\x03\x01`)),
    ...times(5, () => 'not a request\n'),
    line('/../a', 400),
    line('/upload', 413, 'POST'),
    line('/favicon.ico'),
  ];

  it.each([
    ['one site', site(ROOT)],
    ['a static site beside it', site(ROOT, STATIC)],
    ['Certbot’s changes', site(`include /a/ssl.conf; ${ROOT}`, CERTBOT)],
    ['a health check', site(`rewrite ^/v1/(.*) /$1; location = /up { return 200; } ${ROOT}`)],
    ['preflights', site(`location / { ${PREFLIGHT.replace('204', '200')} }`)],
  ])('gets plain answers with %s', async (_, pool) => {
    expect((await ask(pool, RATE, [...pages, ...noise])).lines[0]).toContain('? Yes, going by');
    const hot = [...withHot('/sale'), ...noise];
    expect((await ask(pool, RATE, hot)).lines[0]).toContain('? No, going by');
  });

  it.each([
    site(`location / { try_files $uri @a; } location @a { ${PASS} }`),
    site(ROOT, 'server { location /status { stub_status; } }'),
  ])('has no folders on disk with %s', async (pool) => {
    expect((await ask(pool, RATE, withHot('/sale/'))).verdict).toBe('overloaded');
  });
});

describe('nginx’s tries', () => {
  const FORMAT = `log_format m '"$request" $status $upstream_addr $upstream_status'; access_log a.log m;`;
  // Host names keep the made-up servers from being checked.
  const askWith = (server: string, tries: string) =>
    ask(
      site(server, FORMAT).replace(/10\.0\.0\./g, 'web'),
      RATE,
      PAGES.map((uri) => `"POST ${uri} HTTP/1.1" ${tries}\n`),
    );

  it.each([
    [`proxy_next_upstream http_404; ${ROOT}`, '200 10.0.0.1:80, 10.0.0.2:80 404, 200'],
    [`proxy_next_upstream http_502; ${ROOT}`, '200 10.0.0.1:80, 10.0.0.2:80 502, 200'],
    [ROOT, '200 10.0.0.1:80 : 10.0.0.1:80 404 : 200'],
  ])('may add load with %s and %s', async (server, tries) => {
    expect((await askWith(server, tries)).lines[0]).toMatch(/\? Only if .*retries add little/);
  });

  it.each([
    [ROOT, '200 10.0.0.1:80, 10.0.0.2:80 502, 200'],
    [`proxy_next_upstream error http_503; ${ROOT}`, '503 10.0.0.1:80 503'],
  ])('add none with %s and %s', async (server, tries) => {
    expect((await askWith(server, tries)).lines.join(' ')).not.toContain('retries');
  });
});

it('misses no subrequest that nginx logs', async () => {
  const mirror = `log_subrequest on; mirror /m; location = /m { ${PASS} } ${ROOT}`;
  expect((await ask(site(mirror), RATE, pages)).verdict).toBe('enough');
});

describe('HAProxy', () => {
  const pool = (lines = ''): string =>
    haproxy(6, `${CONSISTENT_URI}\n option redispatch\n ${lines}`, 'check weight 100');
  const logged = (uri: string, retries = '0', server = '<NOSRV>'): string =>
    `192.0.2.1:4000 [08/Jan/2027:21:00:00.901] f web/${server} 0/0/0/0/0 200 9 - - SC-- 1/1/0/0/${retries} 0/0 "GET ${uri} HTTP/1.1"\n`;
  const log = PAGES.map((uri) => logged(uri));

  it.each([
    ['unknown', 'retry-on 503'],
    ['unknown', 'retry-on all-retryable-errors'],
    ['enough', 'retry-on conn-failure'],
  ])('gets %s for retries that succeeded, with %s', async (verdict, lines) => {
    const retried = PAGES.map((uri) => logged(uri, '1'));
    expect((await ask(pool(lines), RATE, retried)).verdict).toBe(verdict);
  });

  it('has no wrong ring because of redispatched requests', async () => {
    const moved = PAGES.slice(0, 20).map((uri) => logged(uri, '+3', 's1'));
    expect((await ask(pool(), RATE, [...log, ...moved])).verdict).toBe('enough');
  });

  const cut = (count: number): string[] =>
    times(count, () => `${logged(`/a?${'x'.repeat(1_100)}`).slice(0, 1_024)}\n`);

  it.each([
    ['Only if the unreadable lines', [...log, ...cut(600)]],
    ['Can’t tell', [...log, ...times(400, () => logged('/sale')), ...cut(3_000)]],
    ['Yes', [...log, ...cut(10)]],
  ])('answers “%s” for a log with cut lines', async (answer, lines) => {
    expect((await ask(pool(), RATE, lines)).lines[0]).toContain(`? ${answer}`);
  });

  it.each([
    ['enough', 'frontend stats\n option dontlog-normal\n'],
    ['unknown', 'frontend f\n option dontlog-normal\n default_backend web\n'],
    ['unknown', 'listen f\n http-request set-log-level silent\n default_backend web\n'],
    ['enough', 'listen stats\n option dontlog-normal\n'],
    ['unknown', 'defaults\n default_backend web\nfrontend f\n option dontlog-normal\n'],
  ])('gets %s with %j', async (verdict, frontend) => {
    expect((await ask(pool() + frontend, RATE, log)).verdict).toBe(verdict);
  });
});
