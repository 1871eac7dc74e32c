/** A verdict without keys must hold for the keys that applications really have. */

import { assert, describe, expect, it } from 'vitest';
import { Random } from '../../../../../src/base/random';
import {
  assessHeadroomSync,
  type RingHeadroom,
} from '../../../../../src/domain/rings/headroom/verdict';
import { describeRingHeadroom } from '../../../../../src/domain/rings/headroom/wording';
import { WHOLE_KEY } from '../../../../../src/domain/rings/keys/keyDisclosure';
import {
  type HashedTraffic,
  hashTraffic,
  sumLoads,
} from '../../../../../src/domain/rings/placement/hashedTraffic';
import type { Placement } from '../../../../../src/domain/rings/placement/placement';
import type { KeyTraffic } from '../../../../../src/domain/rings/placement/traffic';
import type { Options, Preset, Server } from '../../../../../src/domain/rings/placement/types';
import {
  EMPTY_WHAT_IF,
  extendWhatIf,
  tryWhatIf,
} from '../../../../../src/domain/rings/placement/whatIf';
import { usablePresets } from '../../../../../src/domain/rings/presetChoice';
import { effort, isLong, sampleCases, randomSeed } from '../../../../tools/vitest/long';
import { ok, place } from '../placement/place';

const SEED = randomSeed();
const CAPACITY = 1_000;
const HASH_CODE = { hash: 'java_hashcode', points: 10, pattern: '{server}#{i}' };

const listServers = (length: number, network = 0): Server[] =>
  Array.from({ length }, (_, i) => ({ address: `10.0.${network}.${11 + i}:8080` }));

function toTraffic(count: number, keyAt: (index: number) => string): KeyTraffic {
  const keys = Array.from({ length: count }, (_, i) => Buffer.from(keyAt(i)));
  return { count, bytesAt: (i) => keys[i] ?? Buffer.of(), shareAt: () => 1 / count };
}

const ask = (placement: Placement, requests: number, traffic?: KeyTraffic) =>
  assessHeadroomSync(
    placement,
    { rates: { requests, capacity: CAPACITY }, failover: 'certain' },
    traffic,
  );

function assess(...question: Parameters<typeof ask>): RingHeadroom {
  const answer = ask(...question);
  if ('reason' in answer) throw new Error(answer.reason);
  return answer;
}

const conclude = (answer: RingHeadroom): string =>
  describeRingHeadroom(answer, {
    disclose: WHOLE_KEY,
    needsColumn: 'Needs',
    failover: { kind: 'certain' },
    isHashed: true,
    isGuess: false,
    assumptions: { conditions: [] },
    label: ({ address }) => address,
  }).conclusion;

/** Returns the highest share that a server gets, while all are up or after any one failure. */
function findPeakShare(placement: Placement, keys?: HashedTraffic): number {
  const { servers } = placement;
  const peaks = [undefined, ...servers].map((failed) => {
    const pool = servers.map((server) => (server === failed ? { ...server, down: true } : server));
    return Math.max(...sumLoads(ok(placement.withServers(pool)), keys));
  });
  return Math.max(...peaks);
}

/** The most requests per second for which the hash space is within the goal. */
const findLimit = (placement: Placement): number => (0.7 * CAPACITY) / findPeakShare(placement);

describe('a ring that hashes with String.hashCode', () => {
  const ring = place('ring', listServers(4), HASH_CODE);

  it.each([1_000, 1_100])('gets no "Yes" without keys at %d requests/s', (requests) => {
    const answer = assess(ring, requests);
    expect(answer).toMatchObject({ level: 'enough', verdict: 'unknown' });
    expect(conclude(answer)).toBe(
      'Only if your keys spread evenly. [[Load your keys]] to check, or use `hash=md5, points=160`.',
    );
  });

  it.each([30, 990])('gets a "Yes" at %d requests/s, which no keys can overturn', (requests) => {
    const answer = assess(ring, requests);
    expect(answer.verdict).toBe('enough');
    expect(conclude(answer)).toBe('Yes. One server could take the whole load.');
  });

  it('is judged by its keys once it has them', () => {
    const ids = toTraffic(1_000, (i) => String(100_000 + i));
    const random = new Random(1);
    const uuids = toTraffic(5_000, () => random.uuid());
    expect(assess(ring, 1_100, ids).busiest.utilization).toBeCloseTo(1.1);
    expect(assess(ring, 1_100, uuids).verdict).toBe('enough');
  });

  it.each([
    [1_300, /^Barely, if your keys spread evenly\. Use `hash=md5, points=160` to keep each server/],
    [1_800, /^No\. Use `hash=md5, points=160` to keep each server/],
    [2_600, /^No\. Use `hash=md5, points=160`, and add about/],
  ])('is told to change its hash at %d requests/s', (requests, expected) => {
    const answer = assess(ring, requests);
    expect(conclude(answer)).toMatch(expected);
    const fixed =
      answer.remedy?.kind === 'change' && ok(tryWhatIf(ring, answer.remedy.whatIf) ?? ring);
    expect(fixed && assess(fixed, requests).verdict).toBe('enough');
  });

  it('is told of its own program’s better hash', () => {
    const pool = place('spymemcached-ketama', listServers(4), { hash: 'NATIVE_HASH' });
    expect(conclude(assess(pool, 1.5 * findLimit(pool)))).toContain('Use `hash=KETAMA_HASH`');
  });
});

it('names the hash instead of adding servers for our sample keys', () => {
  const advise = (options?: Options) =>
    conclude(assess(place('twemproxy-modula', listServers(4), options), 3_000));
  expect(advise({ hash: 'murmur' })).toContain('Add about 2 more');
  expect(advise()).toContain('Use `hash: murmur`, and add about 2 more');
});

it.each<[string, number, string, Options?]>([
  ['twemproxy-ketama', 4, 'enough'],
  ['twemproxy-ketama', 12, 'enough'],
  ['twemproxy-ketama', 30, 'enough'],
  ['haproxy-map', 10, 'enough'],
  ['haproxy-map', 10, 'enough', { balance: 'source' }],
  ['haproxy-map', 10, 'enough', { balance: 'uri len 4' }],
  ['nginx-ip-hash', 10, 'enough'],
  // The multipliers of these hashes are 65,599 = 2,050 × 32 − 1, and 435 = 145 × 3.
  ['haproxy-map', 32, 'unknown'],
  ['twemproxy-modula', 6, 'unknown'],
])('judges the default hash of %s on %d servers as %s', (preset, count, verdict, options = {}) => {
  const placement = place(preset, listServers(count), options);
  expect(assess(placement, 0.9 * findLimit(placement)).verdict).toBe(verdict);
});

// FNV-1 puts keys in so few clumps that a sample can miss the busiest server by luck.
it('is not reassured by a lucky sample', () => {
  const verdicts = Array.from({ length: 12 }, (_, network) => {
    const pool = place('spymemcached-ketama', listServers(9, network), { hash: 'FNV1_64_HASH' });
    return assess(pool, findLimit(pool)).verdict;
  });
  expect(verdicts).not.toContain('enough');
});

/** Lists a preset's options for each of its hash functions other than the default. */
function listOtherHashes({ options, program }: Preset): Options[] {
  const option = options.find(({ name }) => name === 'hash');
  const hashes = (option?.values ?? []).map((hash) => ({ hash }));
  if (program !== 'HAProxy') return hashes.filter(({ hash }) => hash !== option?.default);
  return [...hashes, { balance: 'source' }].flatMap((it) =>
    [true, false].map((avalanche) => ({ ...it, avalanche })),
  );
}

it.each<[string, number, string, Options?]>([
  ['ring', 4, 'hash=md5', { hash: 'java_hashcode' }],
  ['modulo', 32, 'hash=xxh64', { hash: 'decimal' }],
  ['twemproxy-ketama', 4, 'hash: murmur', { hash: 'fnv1_64' }],
  ['haproxy-map', 32, 'hash-type map-based sdbm avalanche'],
  ['libmemcached-ketama', 4, 'hash=md5', { hash: 'fnv1_64' }],
  ['spymemcached-ketama', 4, 'hash=KETAMA_HASH', { hash: 'NATIVE_HASH' }],
  ['nginx-ip-hash', 100, 'hash $remote_addr consistent'],
])(
  'names a cure for %s on %d servers, whose preview has no doubt',
  (id, count, line, options = {}) => {
    const pool = place(id, listServers(count), options);
    const requests = Math.max(CAPACITY, (0.7 * CAPACITY) / Math.max(...pool.shares()));
    const question = { rates: { requests, capacity: CAPACITY }, failover: 'none' } as const;
    const answer = assessHeadroomSync(pool, question);
    assert('remedy' in answer && answer.remedy?.kind === 'change');

    const { setting, whatIf, cost } = answer.remedy;
    expect(setting?.line).toBe(line);
    expect(cost?.moved).toBeGreaterThan(0.5);
    const cured = ok(tryWhatIf(pool, extendWhatIf(EMPTY_WHAT_IF, whatIf)) ?? pool);
    expect(assessHeadroomSync(cured, question)).toMatchObject({ keyRisk: 'uneven' });
  },
);

/** Generates sequences that start anywhere, so that they aren't the samples that the verdict tried. */
function generateKeys(random: Random) {
  const sequence = (prefix: string): KeyTraffic => {
    const first = Math.floor(10 ** (9 * random.next()));
    return toTraffic(100_000, (i) => `${prefix}${first + i}`);
  };

  const network = random.below(200);
  return {
    text: {
      IDs: sequence(''),
      users: sequence('user:'),
      UUIDs: toTraffic(20_000, () => random.uuid()),
    },
    address: { clients: toTraffic(2 ** 16, (i) => `172.${network}.${i >> 8}.${i & 255}`) },
  };
}

it(
  `leaves no server over capacity after a "Yes" without keys (ZKW_SEED=${SEED})`,
  { timeout: effort(300_000, 3_600_000) },
  () => {
    const random = new Random(SEED);
    const others = usablePresets.flatMap((it) =>
      listOtherHashes(it).map((options) => ({ ...it, options })),
    );
    const variants = [
      ...usablePresets.map(({ id }) => ({ id, options: {} })),
      ...sampleCases(others, 7),
    ];
    const overloads: string[] = [];
    const counts = { pools: 0, enough: 0, highest: 0 };
    for (let round = 0; round < effort(1, 5); round++) {
      const keys = generateKeys(random);
      for (const { id, options } of variants) {
        const size = Math.round(3 * effort(4, 22) ** random.next());
        const placement = place(id, listServers(size, random.below(256)), options);
        const requests = findLimit(placement);
        const answer = ask(placement, requests);
        counts.pools++;
        if ('reason' in answer || answer.verdict !== 'enough') continue;

        counts.enough++;
        const samples = placement.keyKind === 'address' ? keys.address : keys.text;
        for (const [name, traffic] of Object.entries(samples)) {
          const used =
            (findPeakShare(placement, hashTraffic(placement, traffic)) * requests) / CAPACITY;
          counts.highest = Math.max(counts.highest, used);
          const pool = `${id} ${JSON.stringify(options)} on ${size} servers`;
          if (used >= 1) overloads.push(`${pool}, ${name}: ${used}`);
        }
      }
    }

    if (isLong) console.log({ seed: SEED, ...counts });
    expect(overloads).toEqual([]);
    // Giving no verdict must not be a way to pass.
    expect(counts.enough / counts.pools).toBeGreaterThan(0.7);
  },
);

it.each([30, 30_000])('gives no verdict for a guessed algorithm at %d requests/s', (requests) => {
  const rates = { requests, capacity: CAPACITY };
  const ring = place('ring', listServers(4), HASH_CODE);
  expect(assessHeadroomSync(ring, { rates, failover: 'certain', isGuess: true })).toMatchObject({
    verdict: 'unknown',
  });
});
