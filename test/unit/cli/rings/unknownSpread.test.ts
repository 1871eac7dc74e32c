/** A doubt about the spread of the requests silences the verdict only if the verdict depends on it. */

import { describe, expect, it } from 'vitest';
import { ask, CONSISTENT_URI, haproxy, nginx, nginxLine, times } from './askHeadroom';

const STICKY = 'balance roundrobin\n cookie S insert';
const BOUNDED = `${CONSISTENT_URI}\n hash-balance-factor 125`;

describe('an unknown spread', () => {
  it.each([
    ['a sticky pair', 'enough', haproxy(2, STICKY), 600],
    ['a busy sticky pair', 'tight', haproxy(2, STICKY), 900],
    ['a sticky pair without checks', 'noFailover', haproxy(2, STICKY, ''), 600],
    ['four sticky servers', 'unknown', haproxy(4, STICKY), 1_500],
    ['four overloaded sticky servers', 'overloaded', haproxy(4, STICKY), 3_000],
    [
      'the same with a backup',
      'unknown',
      `${haproxy(4, STICKY)} server b b:80 check backup`,
      3_000,
    ],
    [
      'the same with a larger one',
      'unknown',
      `${haproxy(3, STICKY)} server b b:80 check weight 9`,
      3_000,
    ],
    ['bounded loads', 'enough', haproxy(6, BOUNDED), 2_000],
    ['bounded loads with a cookie', 'unknown', haproxy(6, `${BOUNDED}\n cookie S`), 2_000],
    ['an unknown parameter', 'unknown', nginx(4, '$uri', 'standby'), 100],
    ['an unknown parameter, overloaded', 'overloaded', nginx(4, '$uri', 'standby'), 5_000],
  ])('of %s is %s', async (_, verdict, pool, requests) => {
    expect((await ask(pool, requests)).verdict).toBe(verdict);
  });

  it('has its cause and its range if the ends disagree', async () => {
    expect(await ask(haproxy(4, STICKY), 1_500)).toMatchObject({
      range: { low: 0.5, high: 1.5 },
      lines: [
        'Are these servers enough? Can’t tell. With cookie, each server’s real load is unknown.',
        'Wherever the requests go, the busiest server reaches 50% to 150% of its capacity after a failure.',
      ],
    });
  });

  it('has no range if servers may be missing', async () => {
    const { range, lines } = await ask(nginx(4, '$uri', 'standby'), 100);
    expect(range).toBeUndefined();
    expect(lines.join()).not.toContain('%');
  });

  it('needs at least the servers that even shares would', async () => {
    expect((await ask(haproxy(4, STICKY), 3_000)).lines[0]).toContain('No. Add at least 2 more');
  });
});

describe('bounded loads', () => {
  it('get the smallest count that passes', async () => {
    expect((await ask(haproxy(4, BOUNDED), 3_000)).lines[0]).toContain('No. Add about 3 more');
    expect((await ask(haproxy(6, BOUNDED), 3_000)).verdict).toBe('unknown');
    expect((await ask(haproxy(7, BOUNDED), 3_000)).verdict).toBe('enough');
  });

  it('are a condition of a "Yes" that needs them', async () => {
    expect((await ask(haproxy(7, BOUNDED), 3_000)).lines[0]).toContain('Yes, if a busy server has');
    expect((await ask(haproxy(7, BOUNDED), 600)).lines[0]).toMatch(/Yes\.$/);
  });

  it('follow the weights', async () => {
    const pool = `${haproxy(4, BOUNDED)} server big 10.0.1.1:80 check weight 4`;
    // Once the large server is gone, four shares are left.
    expect((await ask(pool, 1_000)).range?.high).toBeGreaterThanOrEqual((1.25 * 4) / 7);
  });
});

describe('without keys', () => {
  it('even keys are a condition only if one server can’t take everything', async () => {
    expect((await ask(nginx(4), 600)).lines[0]).toContain('Yes. ');
    expect((await ask(nginx(4), 1_500)).lines[0]).toContain('Yes, if your keys spread evenly');
  });

  it.each([
    nginx(4, '$host'),
    haproxy(4, 'balance hdr(host)\n hash-type consistent', 'check weight 100'),
  ])('host names give no "Yes", and no count: %#', async (pool) => {
    const { verdict, lines } = await ask(pool, 1_700);
    expect(verdict).toBe('unknown');
    expect(lines.at(-1)).toContain('most sites have only a few');
    expect(await ask(pool, 4_000)).toMatchObject({ verdict: 'overloaded', serversToAdd: null });
    expect((await ask(pool, 1_700, ['shop.example\n'])).verdict).toBe('overloaded');
  });

  it('twemproxy’s default hash names the keys that overload it', async () => {
    const servers = times(5, (i) => `  - 10.0.0.${i + 1}:11211:1\n`).join('');
    const pool = `web:\n  listen: a:1\n  auto_eject_hosts: true\n  timeout: 400\n  servers:\n${servers}`;
    const { lines } = await ask(pool, 2_000);
    expect(lines[0]).toContain('if your keys spread evenly');
    expect(lines.at(-1)).toContain('keys such as user:1 and user:2 unevenly');
  });
});

describe('requests without the hashed parameter', () => {
  const pool = `${haproxy(2, 'balance url_param id')} server big 10.0.1.1:80 check weight 2`;
  const keyless = times(100, () => '/favicon.ico?v=1\n');

  it('follow the weights', async () => {
    const { busiest } = await ask(pool, 1_000, [...keyless, ...times(100, () => '/a?id=7\n')]);
    // One key has half of the requests, and the rest go by round robin.
    expect(busiest?.utilization).toBeCloseTo(busiest?.server === 'big' ? 0.75 : 0.625, 9);
  });

  it('are in doubt if the parameter can be in the body', async () => {
    const withBody = pool.replace('url_param id', 'url_param id check_post');
    expect((await ask(withBody, 1_200, [...keyless, '/a?id=7\n'])).verdict).toBe('unknown');
  });
});

describe('a pool without failover', () => {
  const twemproxy = (setting: string): string =>
    `web:\n  listen: a:1\n  ${setting}\n  servers:\n  - b:1:1\n  - c:1:1\n`;

  it.each([
    ['HAProxy', haproxy(3, 'balance roundrobin', ''), /^This pool has no failover\. .*`check`/],
    ['twemproxy', twemproxy(''), /^This pool has no failover\. .*`auto_eject_hosts: true`/],
    ['twemproxy that ejects', twemproxy('auto_eject_hosts: true'), /^Set a `timeout`, or/],
  ])('is told its cure, whether it is idle or busy: %s', async (_, pool, cure) => {
    for (const requests of [1, 5_000]) {
      expect((await ask(pool, requests)).lines).toContainEqual(expect.stringMatching(cure));
    }
  });
});

it('says “No” for a weighted pool only if even its lightest server gets too much', async () => {
  const pool = nginx(4).replace('10.0.0.1:80 ', '10.0.0.1:80 weight=9');
  const log = times(3_000, (i) => nginxLine(`/p/${i % 1_000}`));
  // The heavy server gets three quarters of the requests, and each other one a twelfth.
  expect((await ask(pool, 2_000, log)).verdict).toBe('unknown');
  expect((await ask(pool, 20_000, log)).verdict).toBe('overloaded');
});
