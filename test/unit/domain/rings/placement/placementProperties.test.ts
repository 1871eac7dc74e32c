import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { sampleKey } from '../../../../../src/domain/rings/placement/keyKinds';
import { computeMovement } from '../../../../../src/domain/rings/placement/movement';
import type { Placement } from '../../../../../src/domain/rings/placement/placement';
import type { Options, Server } from '../../../../../src/domain/rings/placement/types';
import { usablePresets } from '../../../../../src/domain/rings/presetChoice';
import { effort } from '../../../../tools/vitest/long';
import { bytesOf } from './fixtures';
import { ok, place } from './place';

const keys = Array.from({ length: 1500 }, (_, i) => bytesOf(`user:${i}`));
const clients = keys.map((_, i) => bytesOf(sampleKey('address', i)));
const address = fc
  .tuple(fc.integer({ min: 0, max: 255 }), fc.constantFrom(11211, 6379, 24101))
  .map(([host, port]) => `10.0.0.${host}:${port}`);
const memberships = (max = 12): fc.Arbitrary<Server[]> =>
  fc.uniqueArray(address, { minLength: 2, maxLength: max }).map((list) =>
    // Explicit ids keep HAProxy's points stable when other servers are removed.
    list.map((text, i) => ({ address: text, id: 10 + 7 * i })),
  );
const weightedMemberships = fc
  .tuple(memberships(), fc.array(fc.integer({ min: 1, max: 9 }), { minLength: 12, maxLength: 12 }))
  .map(([list, weights]) => list.map((server, i) => ({ ...server, weight: weights[i] ?? 1 })));

const ownerAddresses = (placement: Placement): string[] =>
  (placement.keyKind === 'address' ? clients : keys).map(
    (key) => placement.servers[placement.ownerOf(key)]?.address ?? '',
  );

/** Encodes a ring's points and arc ends as strings, which compare much faster than arrays. */
function ringBytes({ lookup }: Placement): string[] {
  if (lookup.kind !== 'ring') return [];
  return [lookup.points, lookup.ends].flatMap(({ hi, lo, owners }) =>
    [hi, lo ?? new Uint32Array(), owners].map((list) =>
      Buffer.from(list.buffer).toString('base64'),
    ),
  );
}

/**
 * Presets where removing a server leaves the other servers' points, buckets or scores unchanged.
 */
const minimal: [string, Options][] = [
  ['haproxy-consistent', {}],
  ['nginx-consistent', {}],
  ['libmemcached-ketama', {}],
  ['libmemcached-ketama-spy', { hash: 'md5' }],
  ['spymemcached-ketama', {}],
  ['dubbo-consistent', {}],
  ['uhashring', {}],
  ['ring', { points: 20 }],
  ['rendezvous', {}],
  ['rendezvous-weighted', {}],
];
const rings: [string, Options][] = [
  ...minimal.slice(0, 8),
  ['twemproxy-ketama', { hash: 'md5' }],
  ['libmemcached-ketama-weighted', {}],
  ['libketama', {}],
  ['finagle-ketama', {}],
  ['hashring-npm', {}],
  ['uhashring-ketama', {}],
  ['envoy-ring-hash', { minimum_ring_size: 200 }],
];
const others: [string, Options][] = [
  ['twemproxy-modula', {}],
  ['haproxy-map', {}],
  ['nginx-hash', {}],
  ['nginx-ip-hash', {}],
  ['libmemcached-modula', {}],
  ['envoy-maglev', { table_size: 251 }],
  ['jump', {}],
  ['guava-consistent-hash', {}],
  ['rendezvous', {}],
  ['rendezvous-weighted', {}],
  ['modulo', {}],
  ['textbook-modulo', {}],
];

const runs = { numRuns: effort(3, 12) };

describe('placement properties', () => {
  it('covers every preset that needs only a list of servers', () => {
    const looked = new Set([...rings, ...others].map(([preset]) => preset));
    expect([...looked].sort()).toEqual(usablePresets.map(({ id }) => id).sort());
  });

  it.each(minimal)("%s: removing a server moves only that server's keys", (preset, options) => {
    fc.assert(
      fc.property(memberships(), fc.nat(), (list, pick) => {
        const gone = pick % list.length;
        const before = place(preset, list, options);
        const after = ok(before.withServers(list.filter((_, i) => i !== gone)));
        const old = ownerAddresses(before);
        const now = ownerAddresses(after);
        const wrong = old.filter((owner, i) => owner !== list[gone]?.address && owner !== now[i]);
        expect(wrong).toEqual([]);
      }),
      runs,
    );
  });

  it.each([...minimal, ['envoy-maglev', { table_size: 251 }]] as const)(
    '%s: the order of servers does not matter',
    (preset, options) => {
      fc.assert(
        fc.property(memberships(), (list) => {
          const owners = ownerAddresses(place(preset, list, options));
          expect(ownerAddresses(place(preset, [...list].reverse(), options))).toEqual(owners);
        }),
        runs,
      );
    },
  );

  it.each(rings)('%s: an incrementally updated ring matches a full rebuild', (preset, options) => {
    fc.assert(
      fc.property(weightedMemberships, weightedMemberships, (list, next) => {
        const changed = ok(place(preset, list, options).withServers(next));
        const rebuilt = place(preset, next, options);
        expect(ringBytes(changed)).toEqual(ringBytes(rebuilt));
      }),
      runs,
    );
  });

  it.each([...rings, ...others])('%s: shares sum to 1', (preset, options) => {
    fc.assert(
      fc.property(weightedMemberships, (list) => {
        const shares = place(preset, list, options).shares();
        expect(shares.reduce((sum, share) => sum + share, 0)).toBeCloseTo(1, 12);
        expect(Math.min(...shares)).toBeGreaterThanOrEqual(0);
      }),
      runs,
    );
  });

  const evenHashes = (preset: string): boolean =>
    !/^(twemproxy-modula|libmemcached-(modula|ketama)|textbook-modulo)$/.test(preset);
  it.each([...rings, ...others].filter(([preset]) => evenHashes(preset)))(
    '%s: exact movement lies in the confidence interval of sampled keys',
    (preset, options) => {
      const raw = preset === 'haproxy-map' ? { ...options, avalanche: true } : options;
      fc.assert(
        fc.property(weightedMemberships, weightedMemberships, fc.nat(), (list, other, pick) => {
          const next = [...list.filter((_, i) => i !== pick % list.length), ...other.slice(0, 1)];
          const unique = next.filter(
            (server, i) => next.findIndex(({ address: a }) => a === server.address) === i,
          );
          const distinct = unique.map(({ address: text, weight }) => ({ address: text, weight }));
          const before = place(preset, list, raw);
          const after = place(preset, distinct, raw);
          const { moved, gains, losses, error } = computeMovement(before, after);
          expect(error).toBe(0);
          const now = ownerAddresses(after);
          const sampled =
            ownerAddresses(before).filter((owner, i) => owner !== now[i]).length / keys.length;
          // 4.5 standard errors gives about one false failure per 100,000 comparisons.
          const width = 4.5 * Math.sqrt(Math.max(moved * (1 - moved), 1e-4) / keys.length);
          expect(Math.abs(sampled - moved)).toBeLessThan(width);
          const sum = (list: Float64Array): number => list.reduce((total, x) => total + x, 0);
          expect(sum(gains)).toBeCloseTo(moved, 9);
          expect(sum(losses)).toBeCloseTo(moved, 9);
        }),
        runs,
      );
    },
  );
});
