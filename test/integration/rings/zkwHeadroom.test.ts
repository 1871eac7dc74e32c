import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { withDirectory } from '../../tools/placement/temporary';
import { zkw } from './zkwRing';

const RATES = ['--requests', '240', '--capacity', '120'];
const TUTORIAL = {
  members: { servers: [1, 2, 3].map((i) => ({ address: `server${i}` })) },
  keys: { pattern: 'test_key_{0..99}' },
  rates: { requests: 240, capacity: 120 },
};
const LINES = [
  'The busiest, server3, is at 84%.',
  'If server1 fails and its keys move, server3 is at 118%. Only if clients skip a dead server.',
  'Add about 3 more to stay within 70% after a failure.',
  'Assumes that the loaded keys (100) are all of the traffic. A small sample overstates the load.',
];

const sharesOf = (ring: object, ...flags: string[]) =>
  withDirectory(async (directory) => {
    const file = join(directory, 'pool.zkring.json');
    await writeFile(file, JSON.stringify(ring));
    return zkw('shares', {}, '--pool', file, ...flags);
  });

const headroomIn = ({ stdout }: { stdout: string }) =>
  (JSON.parse(stdout) as { headroom: { verdict: string; lines: string[] } }).headroom;

const haproxy = (setting: string, second = ''): string =>
  `backend web\n balance uri\n hash-type consistent\n ${setting}\n server a 10.0.0.1:80\n server b 10.0.0.2:80 ${second}\n`;
const nginx = (method: string, second = ''): string =>
  `upstream web { ${method}; server unix:/a.sock; server unix:/b.sock ${second}; }`;
const twemproxy = (setting: string): string =>
  `web:\n  listen: a:1\n  ${setting}\n  servers:\n  - b:1:1\n  - c:1:1\n`;
const envoy = (setting: string): string => `static_resources:
  clusters:
  - name: web
    lb_policy: RING_HASH
    ${setting}
    load_assignment:
      endpoints:
      - lb_endpoints:
        - endpoint: { address: { socket_address: { address: 10.0.0.1, port_value: 80 } } }
        - endpoint: { address: { socket_address: { address: 10.0.0.2, port_value: 80 } } }
`;
const CONSISTENT = 'hash $request_uri consistent';

describe('zkw ring shares with rates', () => {
  it('prints the lines of the page, from the rates in a ring file', async () => {
    expect((await sharesOf(TUTORIAL)).stdout).toContain(LINES.join('\n'));
    expect(headroomIn(await sharesOf(TUTORIAL, '--json'))).toMatchObject({
      verdict: 'overloaded',
      worstFailure: { failed: 'server1', server: 'server3' },
      serversToAdd: 3,
      lines: LINES,
    });
  });

  // After the worst failure, server3 has 59 of the 100 keys.
  it.each([
    ['70k', 'enough'],
    ['71k', 'tight'],
    ['99k', 'tight'],
    ['100k', 'overloaded'],
  ])('calls %s of 100k requests/s %s', async (requests, verdict) => {
    const flags = ['--requests', requests, '--capacity', '59k', '--json'];
    expect(headroomIn(await sharesOf(TUTORIAL, ...flags)).verdict).toBe(verdict);
  });

  it.each([
    ['With hash-balance-factor', { pool: haproxy('hash-balance-factor 150') }],
    ['With cookie', { pool: haproxy('cookie SRV insert') }],
    ['With stick', { pool: haproxy('stick on src') }],
    ['With server-template', { pool: haproxy('server-template c 16 web:80') }],
    ['With option redispatch', { pool: `defaults\n option redispatch\n${haproxy('')}` }],
    ['With max_conns', { pool: nginx(CONSISTENT, 'max_conns=5') }],
    ['different weights', { pool: haproxy('', 'weight 2') }],
    ['Only one server', { pool: haproxy('', 'backup') }],
    ['Load your keys', { pool: nginx('hash $request_uri') }],
    ['have no key', { pool: haproxy('balance url_param id'), keys: '/a?id=1\n/b?other=2\n' }],
  ])('gives a reason instead of a verdict: %s', async (reason, files) => {
    expect(headroomIn(await zkw('shares', files, ...RATES, '--json'))).toEqual({
      ...TUTORIAL.rates,
      verdict: 'unknown',
      lines: [expect.stringContaining(reason)],
    });
  });

  it.each([
    ['HAProxy', (it: string) => `defaults\n mode http\n${haproxy(it)}`, 'default-server check'],
    ['twemproxy', twemproxy, 'auto_eject_hosts: true\n  timeout: 400'],
    ['Envoy', envoy, 'outlier_detection: {}'],
  ])('says "enough" only if the file has %s fail over', async (_, write, setting) => {
    const ask = async (pool: string) =>
      headroomIn(await zkw('shares', { pool }, '--requests', '1', '--capacity', '9', '--json'));
    const without = await ask(write(''));
    expect(without.verdict).toBe('noFailover');
    expect(without.lines.join()).toMatch(/Only with .*has no failover/);
    expect(without.lines.join()).not.toContain('Enough');
    const busy = await zkw('shares', { pool: write('') }, ...RATES, '--json');
    expect(headroomIn(busy).verdict).toBe('overloaded');
    const { verdict, lines } = await ask(write(setting));
    expect(verdict).toBe('enough');
    expect(lines.join()).not.toContain('Only with');
  });

  it('gives no verdict for replicas', async () => {
    expect((await sharesOf({ ...TUTORIAL, replicas: 2 })).stdout).toContain('Replicas take over');
  });

  it.each([
    ['at 200%. Only with health checks.', { pool: haproxy('hash-type map-based') }],
    ['share a host', { pool: haproxy('server c 10.0.0.1:81') }],
    ['and a timeout', { pool: twemproxy('auto_eject_hosts: true') }],
    ['suits only caches', { pool: twemproxy('') }],
    ['Only if clients', { pool: nginx(CONSISTENT, 'max_fails=0') }],
    ['200%.\nAdd about', { pool: nginx(CONSISTENT) }],
    ['One key alone takes 150%', { pool: haproxy(''), keys: '/a?1\n/a?2\n/a?3\n/b\n' }],
  ])('says %j', async (text, files) => {
    expect((await zkw('shares', files, ...RATES)).stdout).toContain(text);
  });

  it.each([
    ['so uneven', { preset: 'twemproxy-ketama', options: { hash: 'crc32' } }],
    ['larger ring', { keys: undefined, rates: { requests: 1e12, capacity: 1 } }],
  ])('gives no count, but says "%s"', async (text, ring) => {
    expect((await sharesOf({ ...TUTORIAL, ...ring })).stdout).toContain(text);
  });

  it.each([
    [['--requests', 'many', '--capacity', '1'], '--requests takes a rate above 0'],
    [['--requests', '1', '--capacity', '0'], '--capacity takes a rate above 0'],
    [['--requests', '1'], 'specify both'],
  ])('refuses %j', async (flags, message) => {
    const { stdout, stderr } = await zkw('shares', { pool: haproxy('') }, ...flags);
    expect(stderr).toContain(message);
    expect(stdout).toBe('');
  });
});

it('suggests a setting only for a placement that the user chose', async () => {
  const members = { servers: Array.from({ length: 20 }, (_, i) => ({ address: `server${i}` })) };
  expect((await sharesOf({ members, preset: 'ring' })).stdout).toContain('points=');
  expect((await sharesOf({ members })).stdout).not.toContain('points=');
});
