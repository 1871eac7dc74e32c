import { test } from 'vitest';
import { Random } from '../../../src/base/random';
import { askLibmemcached } from '../../tools/placement/libraries';
import { expectSameOwners, type Comparison } from './compare';
import { byteKeys, SEED, servers, pickPoolSize } from './samples';

/** Debian builds libmemcached without the hsieh hash. */
const HASHES = [
  'default',
  'md5',
  'crc',
  'fnv1_64',
  'fnv1a_64',
  'fnv1_32',
  'fnv1a_32',
  'murmur',
  'jenkins',
  'murmur3',
];

/** Maps each preset to its distribution name in libmemcached.c. */
const DISTRIBUTIONS = {
  'libmemcached-ketama': 'ketama',
  'libmemcached-ketama-weighted': 'weighted',
  'libmemcached-ketama-spy': 'spy',
  'libmemcached-modula': 'modula',
};

const ROUNDS = 3;

/** The weighted distribution forces MD5 for both keys and points. */
const hashesOf = (preset: string): string[] => (preset.endsWith('weighted') ? ['md5'] : HASHES);

function comparisons(random: Random): Comparison[] {
  let index = 0;
  return Object.entries(DISTRIBUTIONS).flatMap(([preset, distribution]) =>
    hashesOf(preset).flatMap((hash) =>
      Array.from({ length: ROUNDS }, () => {
        const maximumWeight = [undefined, 5, 1000][index % ROUNDS];
        const size = pickPoolSize(index++, random);
        return {
          preset,
          options: preset.endsWith('weighted') ? {} : { hash },
          settings: [distribution, hash],
          servers: servers(random, size, maximumWeight === undefined ? {} : { maximumWeight }),
        };
      }),
    ),
  );
}

test("matches libmemcached's key placement", async () => {
  const random = new Random(SEED);
  const keys = byteKeys(random);
  const cases = comparisons(random);
  const real = await askLibmemcached(keys, cases);
  expectSameOwners(
    keys,
    cases,
    real.map((row) => row.map(Number)),
  );
});

test('matches libmemcached with default settings', async () => {
  const random = new Random(SEED + 1);
  const keys = byteKeys(random);
  const cases = Object.entries(DISTRIBUTIONS).map(([preset, distribution]) => ({
    preset,
    options: {},
    settings: [distribution, 'default'],
    servers: servers(random, 25),
  }));
  const real = await askLibmemcached(keys, cases);
  expectSameOwners(
    keys,
    cases,
    real.map((row) => row.map(Number)),
  );
});
