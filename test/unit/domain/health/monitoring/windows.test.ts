import { describe, expect, it } from 'vitest';
import {
  ensembleWindow,
  computeLags,
} from '../../../../../src/domain/health/monitoring/ensembleWindow';
import type { ServerSample } from '../../../../../src/domain/health/monitoring/sample';
import {
  type Break,
  breakBetween,
  serverWindow,
} from '../../../../../src/domain/health/monitoring/serverWindow';
import { answered, ensembleAt, sampleWith, unreachable } from './samples';

const BEFORE = {
  uptime: 60_000,
  cnt_readlatency: 1000,
  sum_readlatency: 300,
  cnt_updatelatency: 100,
  sum_updatelatency: 200,
  cnt_fsynctime: 50,
  sum_fsynctime: 60,
  cnt_sync_processor_batch_size: 50,
  sum_sync_processor_batch_size: 100,
  packets_received: 2000,
  cnt_election_time: 1,
  sum_election_time: 250,
};
const AFTER = {
  uptime: 70_000,
  cnt_readlatency: 6000,
  sum_readlatency: 1800,
  cnt_updatelatency: 1100,
  sum_updatelatency: 1700,
  cnt_fsynctime: 300,
  sum_fsynctime: 410,
  cnt_sync_processor_batch_size: 300,
  sum_sync_processor_batch_size: 1100,
  packets_received: 8100,
  cnt_election_time: 1,
  sum_election_time: 250,
};

describe('serverWindow', () => {
  const window = serverWindow(
    sampleWith(BEFORE, { at: 1_000 }),
    sampleWith(AFTER, { at: 11_000 }),
    4,
  );

  it('computes rates without pings, and means over the window', () => {
    expect(window).toMatchObject({
      brokenBy: undefined,
      reads: 496,
      pings: 4,
      writes: 100,
      readMs: 0.3,
      writeMs: 1.5,
      fsyncMs: 1.4,
      flushes: 25,
      batch: 4,
      elections: 0,
      writeCount: 1000,
    });
  });

  it('never returns a negative read rate after subtracting pings', () => {
    const idle = serverWindow(
      sampleWith(BEFORE, { at: 0 }),
      sampleWith({ ...BEFORE, uptime: 65_000 }, { at: 5_000 }),
      10,
    );
    expect(idle).toMatchObject({ reads: 0, readMs: undefined, writes: 0 });
  });

  it('leaves no rounding error when all reads are pings', () => {
    const before = sampleWith({ cnt_readlatency: 0, sum_readlatency: 0 }, { at: 0 });
    const after = sampleWith({ cnt_readlatency: 4, sum_readlatency: 0 }, { at: 5_000 });
    expect(serverWindow(before, after, 0.1 + 0.7).reads).toBe(0);
  });

  it('uses only metrics that are present in both samples', () => {
    const bare = serverWindow(sampleWith({}, { at: 0 }), sampleWith(AFTER, { at: 1_000 }));
    expect(bare).toMatchObject({ reads: undefined, writes: undefined });
  });
});

describe('a discontinuity between samples', () => {
  const before = sampleWith(BEFORE);
  it.each([
    ['is a restart if the uptime decreased', { ...AFTER, uptime: 500 }, 'restarted'],
    ['is a reset if a counter decreased', { ...AFTER, cnt_readlatency: 3 }, 'reset'],
    [
      'is a reset if the packet count, the only counter on old servers, decreased',
      { packets_received: 3 },
      'reset',
    ],
    ['is absent if all counters increased', AFTER, undefined],
    ['is absent if nothing changed', BEFORE, undefined],
  ])('%s', (_, values, expected) => {
    expect(breakBetween(before, sampleWith(values))).toBe(expected);
  });

  it.each<[string, object, Partial<ServerSample>, Break]>([
    ['with a new role', { uptime: 1_000, packets_received: 3 }, { role: 'leader' }, 'elected'],
    ['under another leader', { uptime: 1_000 }, { zxid: 0x3_0000_0000n }, 'elected'],
    ['with a higher election count', { uptime: 1_000, cnt_election_time: 2 }, {}, 'elected'],
    [
      'that reports no uptime',
      { uptime: undefined, packets_received: 3 },
      { role: 'leader' },
      'elected',
    ],
    [
      'whose process restarted',
      { uptime: 1_000, cnt_readlatency: 3 },
      { role: 'leader' },
      'restarted',
    ],
    ['whose role is not known', { uptime: 1_000 }, { role: undefined }, 'restarted'],
  ])('is distinguished from an election for a server %s', (_, values, sample, expected) => {
    const was = sampleWith(BEFORE, { zxid: 0x2_0000_0009n });
    const is = sampleWith({ ...AFTER, ...values }, { zxid: 0x2_0000_0009n, ...sample });
    expect(breakBetween(was, is)).toBe(expected);
  });

  it('does not affect the election count, unless that counter was reset', () => {
    const values = { ...AFTER, uptime: 500, packets_received: 1 };
    const elected = sampleWith({ ...values, cnt_election_time: 2 }, { at: 9, role: 'leader' });
    expect(serverWindow(before, elected)).toMatchObject({ brokenBy: 'elected', elections: 1 });
    const started = sampleWith({ ...values, cnt_election_time: 0 }, { at: 9 });
    expect(serverWindow(before, started).elections).toBeUndefined();
  });

  it('makes all rates undefined', () => {
    const after = sampleWith({ ...AFTER, uptime: 500 }, { at: 10_000 });
    expect(serverWindow(before, after)).toMatchObject({
      brokenBy: 'restarted',
      reads: undefined,
      writes: undefined,
      writeMs: undefined,
    });
  });
});

describe('ensembleWindow', () => {
  const zxid = (epoch: bigint, count: bigint): bigint => (epoch << 32n) | count;
  const at = (time: number, zxidNow: bigint) => ({ at: time, zxidAt: time + 20, zxid: zxidNow });

  it('counts writes using the zxid of the most up-to-date server', () => {
    const before = ensembleAt(
      0,
      answered('s1', 'leader', { sample: at(0, zxid(2n, 100n)) }),
      answered('s2', 'follower', { sample: at(0, zxid(2n, 90n)) }),
    );
    const after = ensembleAt(
      10_000,
      answered('s1', 'leader', { sample: at(10_000, zxid(2n, 1100n)) }),
      answered('s2', 'follower', { sample: at(10_000, zxid(2n, 1000n)) }),
    );
    expect(ensembleWindow(before, after)).toMatchObject({
      writes: 100,
      writeCount: 1000,
      leaderChanged: false,
      epochChanged: false,
    });
    expect([...computeLags(after)]).toEqual([
      ['s1', 0],
      ['s2', 100],
    ]);
  });

  it('has no total of reads if a server doesn’t count its own', () => {
    const readsWith = (hasMetrics: boolean) => {
      const [before, after] = [0, 10_000].map((time) => {
        const counted = { values: { cnt_readlatency: time, sum_readlatency: 0, uptime: time + 1 } };
        const sample = at(time, zxid(2n, 1n));
        const second = answered('s2', 'follower', { sample, ...(hasMetrics && counted) });
        return ensembleAt(time, answered('s1', 'leader', { sample, ...counted }), second);
      });
      return before && after && ensembleWindow(before, after).reads;
    };

    expect([readsWith(true), readsWith(false)]).toEqual([2_000, undefined]);
  });

  it('reports a leader change and leaves the write rate undefined', () => {
    const before = ensembleAt(
      0,
      answered('s1', 'leader', { sample: at(0, zxid(2n, 100n)) }),
      answered('s2', 'follower', { sample: at(0, zxid(2n, 100n)) }),
    );
    const after = ensembleAt(
      5_000,
      unreachable('s1'),
      answered('s2', 'leader', { sample: at(5_000, zxid(3n, 5n)) }),
    );
    const window = ensembleWindow(before, after);
    expect(window).toMatchObject({ leaderChanged: true, epochChanged: true, writes: undefined });
    expect([...window.servers.keys()]).toEqual(['s2']);
  });

  it('does not count writes from a follower that is still in the old epoch', () => {
    const late = (time: number, count: bigint) =>
      answered('s1', 'follower', { sample: at(time, zxid(2n, count)) });
    const before = ensembleAt(0, late(0, 100n));
    const elected = answered('s2', 'leader', { sample: at(5_000, zxid(3n, 5n)) });
    const after = ensembleAt(5_000, late(5_000, 150n), elected);
    expect(ensembleWindow(before, after).writes).toBeUndefined();
  });

  it('reports no lag for a follower that awaits the new epoch’s first write', () => {
    const elected = (counter: bigint) =>
      ensembleAt(
        0,
        answered('s1', 'leader', { sample: at(0, zxid(3n, counter)) }),
        answered('s2', 'follower', { sample: at(0, zxid(2n, 70n)) }),
        answered('s3', 'read-only', { sample: at(0, zxid(3n, 0n)) }),
      );
    expect([...computeLags(elected(0n))]).toEqual([
      ['s1', 0],
      ['s2', 0],
    ]);
    expect(computeLags(elected(4n)).get('s2')).toBe(4);
  });

  it('does not count writes between two queries as lag', () => {
    // The first three servers are in sync at 2,000 writes/s, but the third is queried 60 ms later.
    const sample = ensembleAt(
      0,
      answered('s1', 'leader', { sample: at(1_000, zxid(1n, 2_000n)) }),
      answered('s2', 'follower', { sample: at(1_000, zxid(1n, 2_000n)) }),
      answered('s3', 'follower', { sample: at(1_060, zxid(1n, 2_120n)) }),
      answered('s4', 'follower', { sample: at(1_000, zxid(1n, 1_500n)) }),
    );
    expect([...computeLags(sample, 2_000).values()]).toEqual([0, 0, 0, 467]);
    expect([...computeLags(sample).values()]).toEqual([0, 120, 0, 620]);
  });

  it('does not report an epoch change when the highest visible epoch decreases', () => {
    const follower = answered('s2', 'follower', { sample: at(0, zxid(1n, 9n)) });
    const leader = answered('s1', 'leader', { sample: at(0, zxid(2n, 0n)) });
    const all = ensembleAt(0, leader, follower);
    const some = ensembleAt(5, unreachable('s1'), follower);
    expect(ensembleWindow(all, some).epochChanged).toBe(false);
    expect(ensembleWindow(some, all).epochChanged).toBe(true);
  });

  it('ignores a server with a zxid of -1', () => {
    const sample = ensembleAt(
      0,
      answered('s1', 'read-only', { sample: at(0, -1n) }),
      answered('s2', 'leader', { sample: at(0, zxid(1n, 4n)) }),
    );
    expect([...computeLags(sample)]).toEqual([['s2', 0]]);
    expect(ensembleWindow(sample, { ...sample, at: 5 }).epochChanged).toBe(false);
  });

  it('handles zxid counters of 2^31 and above', () => {
    const before = ensembleAt(
      0,
      answered('s1', 'leader', { sample: at(0, zxid(1n, 0x8000_0000n)) }),
    );
    const after = ensembleAt(
      1_000,
      answered('s1', 'leader', { sample: at(1_000, zxid(1n, 0x8000_0064n)) }),
    );
    expect(ensembleWindow(before, after).writes).toBe(100);
  });
});

describe('pings on a server that counts the reads of znodes', () => {
  const sampleAt = (at: number, all: number, znodeReads: number, connections: number) => {
    const values = { cnt_readlatency: all, sum_readlatency: 0, num_alive_connections: connections };
    const sample = sampleWith(values, { at });
    return { ...sample, totals: { ...sample.totals, znodeReads } };
  };

  it('are not mistaken for reads when all clients ping at once', () => {
    const window = serverWindow(sampleAt(0, 0, 0, 600), sampleAt(2_000, 610, 10, 600), 60);
    expect(window).toMatchObject({ reads: 5, pings: 300 });
  });

  it('leave exactly zero reads on an idle server', () => {
    for (let ms = 2_000; ms < 2_050; ms += 0.7) {
      expect(serverWindow(sampleAt(0, 0, 0, 60), sampleAt(ms, 47, 0, 60)).reads).toBe(0);
    }
  });

  it('do not hide a client that polls for a missing znode', () => {
    const window = serverWindow(sampleAt(0, 0, 0, 10), sampleAt(2_000, 800, 0, 10), 1);
    expect(window).toMatchObject({ reads: 390, pings: 10 });
  });
});
