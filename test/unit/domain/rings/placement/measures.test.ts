import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { computeBalance, fairShares } from '../../../../../src/domain/rings/placement/balance';
import {
  computeKeyMovement,
  computeMovement,
  findKeyChange,
  groupMovementByServer,
} from '../../../../../src/domain/rings/placement/movement';
import { bytesOf } from './fixtures';
import { addresses, ok, place, servers } from './place';

const keys = Array.from({ length: 20_000 }, (_, i) => bytesOf(`user:${i}`));
const decimals = Array.from({ length: 60_060 }, (_, i) => bytesOf(String(i)));

describe('balance', () => {
  it('measures load relative to weight', () => {
    expect(computeBalance([1, 2, 3])).toEqual({
      maxOverMean: 1.5,
      minOverMean: 0.5,
      variation: Math.sqrt(1 / 6),
    });
    expect(computeBalance([1, 2, 3], [1, 2, 3]).maxOverMean).toBeCloseTo(1, 12);
    expect(computeBalance([2, 0, 1], [1, 0, 1]).maxOverMean).toBeCloseTo(4 / 3, 12);
    expect(computeBalance([])).toEqual({ maxOverMean: 1, minOverMean: 1, variation: 0 });
  });

  it.each([
    ['rendezvous-weighted', [0.25, 0, 0.75]],
    ['rendezvous', [0.5, 0, 0.5]],
  ])('gives a server that is down no fair share under %s', (preset, shares) => {
    const list = servers(3, (i) => i + 1).map((server, i) => ({ ...server, down: i === 1 }));
    expect(fairShares(place(preset, list))).toEqual(shares);
  });

  it('shows that a 15-bit CRC-32 sends nearly all keys to one server of a ring', () => {
    const placement = place('twemproxy-ketama', servers(8), { hash: 'crc32' });
    expect(Math.max(...placement.shares())).toBeGreaterThan(0.9);
    expect(placement.warnings.map(({ code }) => code)).toContain('hash.15bit');
  });
});

describe('movement', () => {
  it('keeps exactly 1/(n+1) of the keys in place when a server joins under modulo hashing', () => {
    const before = place('modulo', servers(10), { hash: 'decimal' });
    const after = ok(before.withServers(servers(11)));
    expect(computeMovement(before, after).moved).toBeCloseTo(10 / 11, 12);
    // 60,060 is a multiple of 110, so every residue occurs equally often.
    const { moved } = computeKeyMovement(before, after, decimals);
    expect(moved).toBeCloseTo(10 / 11, 12);
  });

  it('is 0 for identical server lists and 1 for disjoint lists', () => {
    fc.assert(
      fc.property(
        fc.constantFrom('twemproxy-ketama', 'jump', 'rendezvous', 'envoy-maglev', 'modulo'),
        fc.integer({ min: 1, max: 9 }),
        (preset, count) => {
          const options = preset === 'envoy-maglev' ? { table_size: 251 } : {};
          const before = place(preset, servers(count), options);
          expect(computeMovement(before, place(preset, servers(count), options)).moved).toBeCloseTo(
            0,
            12,
          );
          const others = ok(before.withServers(addresses('a:1', 'b:1')));
          expect(computeMovement(before, others).moved).toBeCloseTo(1, 12);
        },
      ),
      { numRuns: 20 },
    );
  });

  it("counts a named server's keys as moved when its address changes", () => {
    const list = [
      { address: 'a:1', name: 'one' },
      { address: 'b:1', name: 'two' },
    ];
    const before = place('twemproxy-ketama', list);
    const moved = list.map((server) => ({ ...server, address: `new-${server.address}` }));
    expect(computeMovement(before, ok(before.withServers(moved))).moved).toBeCloseTo(1, 9);
  });

  it('is estimated with an error margin when the key hashes differ', () => {
    const { moved, error } = computeMovement(
      place('twemproxy-ketama', servers(4), { hash: 'md5' }),
      place('nginx-consistent', servers(4)),
    );
    expect(Math.abs(moved - 0.75)).toBeLessThan(0.05);
    expect(error).toBeGreaterThan(0);
  });

  it('names the servers that gain and lose, both ways, under jump hash', () => {
    const one = place('jump', addresses('a:1'));
    const two = place('jump', addresses('a:1', 'b:1'));
    expect(groupMovementByServer(one, two, computeMovement(one, two))).toMatchObject([
      { name: 'a:1', gains: 0, loses: 0.5 },
      { name: 'b:1', gains: 0.5, loses: 0 },
    ]);
    expect(groupMovementByServer(two, one, computeMovement(two, one))).toMatchObject([
      { name: 'a:1', gains: 0.5, loses: 0 },
      { name: 'b:1', gains: 0, loses: 0.5 },
    ]);
  });

  it('notices when HAProxy hashes another part of the request', () => {
    const by = (balance: string) => place('haproxy-consistent', servers(2), { balance });
    expect(findKeyChange(by('url_param a'), by('url_param b'))).toBe('input');
    expect(findKeyChange(by('url_param a'), by('url_param a'))).toBeUndefined();
  });

  it('weights keys by popularity', () => {
    const before = place('rendezvous', servers(3));
    const after = ok(before.withServers(servers(2)));
    const gone = keys.findIndex((key) => before.ownerOf(key) === 2);
    const popular = keys.map((_, i) => (i === gone ? 3 : 0));
    expect(computeKeyMovement(before, after, keys, popular)).toMatchObject({
      moved: 1,
      error: 0,
    });
  });
});
