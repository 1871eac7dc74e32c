/** Checks which choices follow a "No", in which order, and what they warn of. */

import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import type { HeadroomJson } from './choices';
import { zkw } from './zkwRing';

async function ask(pool: string, requests: number, keys?: readonly string[]) {
  const files = { pool, ...(keys && { keys: keys.join('\n') }) };
  const flags = [`--requests=${requests}`, '--capacity=1000', '--json'];
  const { stdout } = await zkw('shares', files, ...flags);
  return (JSON.parse(stdout) as { headroom: HeadroomJson }).headroom;
}

const haproxy = (parameters: readonly string[]): string =>
  [
    'backend web\n mode http\n balance uri\n hash-type consistent',
    ...parameters.map((text, i) => ` server s${i} 10.0.0.${i + 1}:80 check ${text}`),
  ].join('\n');
const nginx = (method: string, parameters: readonly string[]): string =>
  `upstream web { ${method} ${parameters.map((text, i) => `server 10.0.0.${i + 1}:80 ${text};`).join(' ')} }`;
const twemproxy = (count: number): string =>
  [
    'store:\n  listen: 127.0.0.1:22121\n  redis: true\n  servers:',
    ...Array.from({ length: count }, (_, i) => `  - 172.18.0.${i + 2}:6379:1`),
  ].join('\n');

const TEN_PLAIN = Array.from({ length: 10 }, () => '');
const CANARY_WARNING = 'A canary, or a server with less memory, would get a full share.';

describe('a setting that saves servers', () => {
  it('comes second if it is a weight, and each choice says what it moves', async () => {
    const answer = await ask(haproxy(TEN_PLAIN), 10_000);
    expect(answer.lines.slice(0, 2)).toEqual([
      'Are these servers enough? No. Add about 14 more servers to keep each within 70% of its capacity after a failure. 60% of the hash space would move to other servers, but the data would stay behind.',
      'Or use `weight 100` on every server, and add about 7 more servers. That would move 94% of the hash space.',
    ]);
    expect(answer).toMatchObject({ serversToAdd: 14, alternative: { serversToAdd: 7 } });
    expect(answer.setting).toBeUndefined();
    expect(answer.moved).toBeCloseTo(0.6, 2);
    expect(answer.alternative?.moved).toBeCloseTo(0.94, 2);
  });

  it('comes first if it repairs a hash that crowds the keys', async () => {
    const ids = Array.from({ length: 10_000 }, (_, i) => `order:${50_001 + i}`);
    const { lines } = await ask(twemproxy(8), 8_000, ids);
    expect(lines[0]).toMatch(
      /No\. Use `hash: murmur`, and add about \d more servers to keep each within 70% of its capacity\./,
    );
    expect(lines[1]).toMatch(
      /^Or keep your settings, and add about \d+ more servers\. That would move/,
    );
  });

  it('is never another hash for keys that don’t crowd', async () => {
    const scattered = (i: number) => createHash('sha1').update(String(i)).digest('hex');
    const keys = Array.from({ length: 2_000 }, (_, i) => scattered(i));
    for (let requests = 4_000; requests <= 9_000; requests += 250) {
      expect((await ask(twemproxy(4), requests, keys)).lines.join()).not.toContain('murmur');
    }
  });
});

describe('equal weights', () => {
  it('come second and warn of a canary, even if they need no server', async () => {
    const canary = nginx('', ['weight=33', 'weight=33', 'weight=33', 'weight=1']);
    const { lines, newServerWeight } = await ask(canary, 1_900);
    expect(lines[0]).toMatch(
      / Add about 1 more server with weight 33 to keep each within 70% of its capacity after a failure\.$/,
    );
    expect(lines[1]).toBe(
      `Or use weight 33 on every server in use, with no new servers. ${CANARY_WARNING}`,
    );
    expect(newServerWeight).toBe(33);
  });

  it('leave a drained server out of service', async () => {
    // With the drained server, three of four would take the load after a failure, at 60%.
    const { alternative } = await ask(nginx('', ['weight=5', '', '', 'down']), 1_800);
    expect(alternative).toMatchObject({ serversToAdd: 1, setting: { scope: 'equalWeights' } });

    const weights = ['weight 10', 'weight 10', 'weight 10', 'weight 1', 'weight 0'];
    const { lines } = await ask(haproxy(weights), 1_700);
    expect(lines[1]).toMatch(/^Or use weight 10 on every server in use, with no new servers\./);
  });
});

it('multiplies the weights instead of giving one to a drained server', async () => {
  const { lines } = await ask(haproxy([...TEN_PLAIN, 'weight 0']), 10_000);
  expect(lines[1]).toMatch(
    /^Or use every weight times 100, .* about \d more servers with weight 100\./,
  );
});

// Real twemproxy moved 75% of the keys. A new server that sorts first would move only 25%.
it('counts what moves in a sorted table as if the new servers came last', async () => {
  const pool = twemproxy(3).replace(':1\n', ':2\n').replace('redis: true', 'distribution: modula');
  const { alternative } = await ask(pool.replace('  servers', '  hash: murmur\n  servers'), 2_700);
  expect(alternative).toMatchObject({ serversToAdd: 1, setting: { scope: 'equalWeights' } });
  expect(alternative?.moved).toBeCloseTo(0.75, 2);
});

describe('a pool without failover', () => {
  it('gets a count if it is too busy while all servers are up', async () => {
    const { verdict, lines } = await ask(twemproxy(3), 3_600);
    expect(verdict).toBe('overloaded');
    expect(lines[0]).toMatch(
      /No\. Add about 3 more servers to keep each within 70% of its capacity\. 51% of the hash space/,
    );
  });

  it('gets no count otherwise, although a failure would overload it if it failed over', async () => {
    const pool = twemproxy(2).replace('redis: true', 'hash: murmur');
    const answer = await ask(pool, 1_200);
    expect(answer).toMatchObject({ verdict: 'noFailover', serversToAdd: 0 });
    expect(answer.lines[0]).toMatch(/Only if your keys spread evenly and all servers stay up\.$/);
    expect(answer.lines[1]).toMatch(/^This pool has no failover\. .*auto_eject_hosts/);
  });
});

describe('hot keys that together exceed the goal', () => {
  const pool = nginx('hash $request_uri consistent;', ['', '', '', '', '']);
  const toKeys = (...hot: string[]): string[] => [
    'key,count',
    ...hot.map((key) => `${key},330`),
    ...Array.from({ length: 700 }, (_, i) => `/page/${i},2`),
  ];

  it('get no count, since that would hold only for lucky addresses', async () => {
    const { serversToAdd, lines } = await ask(pool, 2_500, toKeys('/sale', '/offer'));
    expect(serversToAdd).toBeNull();
    expect(lines[0]).toMatch(/The keys “\/\w+”, “\/\w+” together take 80% of a server’s capacity/);
    expect(lines[0]).toContain('Cache them in front of the pool');
  });

  it('stay text, although they look like our markup', async () => {
    const { lines } = await ask(pool, 2_500, toKeys('/[[a]]', '/`b`'));
    expect(lines[0]).toContain('“/%5B[a]]”');
    expect(lines[0]).toContain('“/%60b%60”');
  });
});
