/** A log gives the same answer however it was exported, and whatever else the proxy has written in it. */

import { describe, expect, it } from 'vitest';
import { zkwInProcess } from '../../../integration/zkwProcess';
import { ask, CONSISTENT_URI, haproxy, nginx, nginxLine, times, writeFile } from './askHeadroom';

/** At this rate, an even pool is enough, and the hot key overloads its server. */
const RATE = 2_200;
const EVEN = times(600, (i) => `/p/${i * 7919}`);
const HOT = [...EVEN, ...times(600, () => '/sale')];

describe('HAProxy', () => {
  const pool = (lines = ''): string =>
    `${haproxy(6, CONSISTENT_URI, 'check weight 100').replace('http\n', `http\n${lines}\n`)}backend api\n server a 10.1.0.1:80\nfrontend f\n default_backend web\n use_backend api if a\n`;
  const line = (uri: string): string =>
    `192.0.2.1:4000 [08/Jan/2027:21:00:00.901] f web/<NOSRV> 0/0/0/0/0 503 9 - - SC-- 1/1/0/0/0 0/0 "GET ${uri} HTTP/1.1"`;
  const quote = (text: string): string => `"${text.replaceAll('"', '""')}"`;

  it.each<[string, string, string, (text: string) => string]>([
    ['a table', 'a.csv', 'timestamp,message\n', (text) => `1799572206211,${quote(text)}`],
    [
      'a table with more texts',
      'a.csv',
      '@timestamp,_size,@message,host\n',
      (text) => `2027-01-10 09:53:00.123,7,${quote(`${text} "a; b"`)},lb`,
    ],
    [
      'a collector’s records',
      'a.csv',
      'time,message\n',
      (text) => `1799572206211,${quote(JSON.stringify({ stream: 'stdout', log: text }))}`,
    ],
    ['a first column', 'a.csv', '_raw,host\n', (text) => `${quote(`${text} "a; b"`)},lb`],
    ['one column', 'a.csv', 'message\n', quote],
    ['lines with tabs', 'a.log', '', (text) => `1799572206211\t2027-01-10T09:10:06Z\t${text}`],
  ])('finds the hot key in an export as %s', async (_, name, heading, wrap) => {
    const log = writeFile(name, heading + HOT.map((uri) => `${wrap(line(uri))}\n`).join(''));
    const { stdout } = await zkwInProcess([
      ...['ring', 'shares', '--pool', `${writeFile('pool.cfg', pool())}:web`, '--keys', log],
      ...['--requests', `${RATE}`, '--capacity', '1000'],
    ]);
    expect(stdout).toMatch(/enough\? No\. One key alone takes 110%.* 1,200 in all/s);
  });

  it('takes no failed handshake for a request', async () => {
    const failed = '192.0.2.1:4000 [08/Jan/2027:21:00:00.901] f/2: SSL handshake failure\n';
    const log = [...EVEN.map((uri) => `${line(uri)}\n`), ...times(600, () => failed)];
    expect((await ask(pool(), RATE, log)).verdict).toBe('enough');
  });

  it('reads a URI that the format escapes for JSON', async () => {
    const format = `log-format '{"backend":"%b","uri":"%[capture.req.uri,json(utf8s)]"}'`;
    const log = HOT.map((uri) => `{"backend":"web","uri":"${uri.replaceAll('/', '\\/')}"}\n`);
    expect((await ask(pool(format), RATE, log)).lines.join(' ')).toMatch(
      /No\. One key .* split “\/sale”/,
    );
  });
});

it('says what the shares lack, even without rates', async () => {
  const pool = nginx(4).replace(
    'location /',
    'limit_req zone=z; location /s { access_log off; proxy_pass http://web; } $&',
  );
  const log = EVEN.map((uri, i) => nginxLine(uri).replace(' 200 ', i < 60 ? ' 503 ' : ' 200 '));
  const { stderr } = await zkwInProcess([
    ...['ring', 'shares', '--pool', `${writeFile('pool.conf', pool)}:web`],
    ...['--keys', writeFile('access.log', log.join(''))],
  ]);
  expect(stderr).toMatch(/shares leave out 60 requests .* “location \/s” keeps out/s);
});

describe('Envoy with a second cluster', () => {
  const cluster = (name: string, hosts: readonly string[]) => ({
    name,
    lb_policy: 'RING_HASH',
    health_checks: [{}],
    load_assignment: {
      endpoints: [
        {
          lb_endpoints: hosts.map((address) => ({
            endpoint: { address: { socket_address: { address, port_value: 80 } } },
          })),
        },
      ],
    },
  });
  const hashed = { cluster: 'web', hash_policy: [{ header: { header_name: ':path' } }] };
  const config = (...others: object[]): string =>
    JSON.stringify({
      routes: [...others, { route: hashed }],
      clusters: [
        cluster('api', ['10.1.0.1']),
        cluster(
          'web',
          times(6, (i) => `10.0.0.${i + 1}`),
        ),
      ],
    });
  const BOTH = config({ route: { cluster: 'api' } });
  const line = (uri: string, host: string, result = '200 -', more = ''): string =>
    `[2027-01-10T09:10:06.211Z] "GET ${uri} HTTP/1.1" ${result} 0 12 3 2 "-" "curl" "7a" "shop" "${host}"${more}\n`;
  const own = [line('/a', '10.0.0.1:80')];

  it.each(['', ' api'])(
    'leaves out its requests, with “%s” after the default fields',
    async (more) => {
      const log = [...own, ...EVEN.map((uri) => line(uri, '10.1.0.1:80', '200 -', more))];
      expect((await ask(BOTH, 10, log)).lines.at(-1)).toContain('leaves out 600 that didn’t reach');
    },
  );

  it('can’t tell if the lines don’t name their host', async () => {
    const log = EVEN.map((uri) => `"GET ${uri} HTTP/1.1" 200 5\n`);
    expect((await ask(BOTH, 900, log)).lines.join(' ')).toMatch(/Can’t tell.*UPSTREAM_CLUSTER/);
  });

  it('knows the hosts of a cluster that has no ring', async () => {
    const pool = BOTH.replace('RING_HASH', 'CLUSTER_PROVIDED');
    const log = [...own, ...EVEN.map((uri) => line(uri, '10.1.0.1:80'))];
    expect((await ask(pool, 10, log)).lines.at(-1)).toContain('leaves out 600 that didn’t reach');
  });

  it('goes by a logged cluster if that has host names', async () => {
    const json = (name: string, host: string): string =>
      `${JSON.stringify({ path: '/a', upstream_cluster: name, upstream_host: host })}\n`;
    const log = [json('web', '10.0.0.1:80'), ...times(600, () => json('api', '10.1.0.1:80'))];
    const { lines } = await ask(BOTH.replace('10.1.0.1', 'api.example'), 10, log);
    expect(lines.at(-1)).toContain('leaves out 600 that didn’t reach');
  });

  it('counts the requests that found no healthy host, if only the pool has a route', async () => {
    const log = EVEN.map((uri) => line(uri, '-', '503 UH'));
    expect((await ask(config(), 10, log)).lines.at(-1)).toContain('every request in the log, 600');
  });
});
