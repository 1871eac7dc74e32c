/** The loss of a host or a zone has its own line, and decides the verdict on request. */

import { describe, expect, it } from 'vitest';
import { ask, askShares, findHighest, haproxy, times } from './askHeadroom';

const listZoned = (count: number, zones: readonly string[]) =>
  times(count, (i) => ({ address: `10.0.0.${i + 1}:80`, zone: zones[i % zones.length] }));
const ringOf = (servers: readonly object[], preset = 'round-robin') => ({
  members: { servers },
  preset,
});

describe('twelve servers in two zones', () => {
  const ring = ringOf(listZoned(12, ['east', 'west']));

  it('survive a server, and say what a zone would do', async () => {
    const { verdict, lines, losses } = await ask(ring, 6_600);
    expect(verdict).toBe('enough');
    expect(lines[0]).toContain(
      'Yes. Each server stays within 70% of its capacity if only one fails.',
    );
    expect(lines).toContain('If zone east fails, 10.0.0.2:80 reaches 110% of its capacity.');
    expect(losses).toMatchObject([{ unit: 'zone', failed: 'east' }]);
  });

  it('fail the check for a zone, until each zone has enough', async () => {
    const { headroom, code } = await askShares(ring, 6_600, undefined, '--survive=zone');
    expect([code, headroom.verdict, headroom.losses]).toEqual([1, 'overloaded', undefined]);
    // Each zone needs ten servers to take 6,600 requests/s at 70%.
    expect(headroom.serversToAdd).toBe(8);

    const grown = ringOf(listZoned(20, ['east', 'west']));
    expect((await askShares(grown, 6_600, undefined, '--survive=zone')).code).toBe(0);
  });
});

it('finds the zone whose loss is worst on a ring', async () => {
  const servers = listZoned(10, ['a', 'b', 'c']);
  const peaks = [];
  for (const zone of ['a', 'b', 'c']) {
    const left = servers.filter((server) => server.zone !== zone);
    peaks.push((await ask(ringOf(left, 'twemproxy-ketama'), 3_000)).busiest?.utilization ?? NaN);
  }

  const ring = ringOf(servers, 'twemproxy-ketama');
  expect((await ask(ring, 3_000)).losses?.[0]?.utilization).toBeCloseTo(Math.max(...peaks), 9);
  expect(findHighest(await ask(ring, 3_000, undefined, '--survive=zone'))).toBeCloseTo(
    Math.max(...peaks),
    9,
  );
});

describe('servers that share a host', () => {
  const withTwin = (lines: string): string => `${haproxy(3, lines)} server twin 10.0.0.2:81 check`;

  it('are lost together', async () => {
    const pool = withTwin('balance roundrobin');
    expect((await ask(pool, 1_800)).lines).toContain(
      'If host 10.0.0.2 fails, s1 reaches 90% of its capacity.',
    );
    expect((await ask(pool, 1_800)).verdict).toBe('enough');
    expect(await ask(pool, 1_800, undefined, '--survive=host')).toMatchObject({
      verdict: 'tight',
      worstFailure: { unit: 'host', failed: '10.0.0.2' },
      serversToAdd: 1,
    });
  });

  it('have a range if sessions are sticky', async () => {
    expect((await ask(withTwin('balance roundrobin\n cookie S'), 600)).lines).toContain(
      'If host 10.0.0.2 fails, the busiest server reaches 30% to 60% of its capacity.',
    );
  });

  it('leave none if there is no other host', async () => {
    const ring = ringOf(times(3, (i) => ({ address: `127.0.0.1:${8_000 + i}` })));
    expect((await ask(ring, 1)).lines).toContain('If host 127.0.0.1 fails, no server is left.');
    const { headroom, code } = await askShares(ring, 1, undefined, '--survive=host');
    expect([code, headroom.verdict]).toEqual([1, 'noFailover']);
  });
});

it('can’t tell about zones unless every server has one', async () => {
  const ring = ringOf([...listZoned(4, ['east', 'west']), { address: 'other:80' }]);
  const { headroom, code } = await askShares(ring, 1, undefined, '--survive=zone');
  expect([code, headroom.verdict]).toEqual([3, 'unknown']);
  expect(headroom.lines[0]).toContain('Not every server has a zone');
});
