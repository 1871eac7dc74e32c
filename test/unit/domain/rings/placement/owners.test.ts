import { describe, expect, it } from 'vitest';
import { HashRing } from '../../../../../src/domain/rings/placement/lookup/ring';
import { withTypicalWeight } from '../../../../../src/domain/rings/placement/members';
import { bytesOf } from './fixtures';
import { addresses, place, servers } from './place';

describe('a ring that takes the first point after the hash', () => {
  const ownersAt = (hashes: number[], ring: HashRing): number[] =>
    hashes.map((hash) => (ring.bits === 32 ? ring.find(hash, 0) : ring.find(0, hash)));
  const owners = Uint16Array.of(0, 1, 2);

  it.each([
    [32, { hi: Uint32Array.of(0, 10, 20), lo: undefined, owners }],
    [64, { hi: Uint32Array.of(0, 0, 0), lo: Uint32Array.of(0, 10, 20), owners }],
  ])('wraps around to a point at zero, with %i bits', (_, points) => {
    expect(ownersAt([0, 9, 10, 19, 20], new HashRing(points, 'gt'))).toEqual([1, 1, 2, 2, 0]);
  });
});

describe('assigned ranges', () => {
  it('leave exactly the gap between them without an owner', () => {
    const ranges = [
      { name: 'a:1', from: '80000000', to: 'bfffffff' },
      { name: 'b:1', from: '0', to: '7fffffff' },
    ];
    const placement = place('solr-compositeid', addresses('a:1', 'b:1'), {}, { ranges });
    expect([...placement.shares()]).toEqual([0.25, 0.5]);
  });
});

describe('Maglev', () => {
  it('can fall back to every other server', () => {
    const placement = place('envoy-maglev', servers(3), { table_size: 251 });
    for (const key of ['a', 'b', 'c', 'd'].map(bytesOf)) {
      const tried = [placement.ownerOf(key), ...placement.fallbacks(key, 3)];
      expect(tried.sort((a, b) => a - b)).toEqual([0, 1, 2]);
    }
  });
});

describe('a server that joins without a weight', () => {
  it("doesn't inherit the weight of drained servers", () => {
    const peers = servers(3, (i) => (i === 0 ? 100 : 0));
    expect(withTypicalWeight([{ address: 'new:1' }], peers)[0]?.weight).toBe(100);
  });
});

describe('the explanation of an owner', () => {
  it('shows the hashed bytes only if they differ from the key', () => {
    const placement = place('haproxy-consistent', servers(2), { balance: 'uri' });
    expect(placement.explain(bytesOf('/a')).hashedHex).toBeUndefined();
    expect(placement.explain(bytesOf('/a?b')).hashedHex).toBe('2f61');
  });
});
