import { test } from 'vitest';
import { Random } from '../../../src/base/random';
import { effort } from '../../tools/long';
import { placeWithNginx } from '../../tools/placement/nginx';
import { expectSameOwners, type Comparison } from './compare';
import { addressKeys, SEED, servers, pickPoolSize, transportKeys } from './samples';

const ROUNDS = 12;

function comparisons(random: Random, key: string): Comparison[] {
  return ['consistent', ''].flatMap((method) =>
    Array.from({ length: ROUNDS }, (_, index) => {
      const size = pickPoolSize(index, random);
      const down = size > 3 && index % 3 === 0 ? random.below(size) : -1;
      return {
        preset: method === '' ? 'nginx-hash' : 'nginx-consistent',
        options: { key },
        settings: ['hash', key, method],
        servers: servers(random, size, index % 2 === 1 ? { maximumWeight: 9 } : {}).map(
          (server, i) => ({
            ...server,
            address: index % 3 === 1 ? oddAddress(server.address, i) : server.address,
            ...(i === down && { down: true }),
          }),
        ),
      };
    }),
  );
}

/** Mixes in Unix sockets and addresses without a port, which nginx hashes without one. */
function oddAddress(address: string, i: number): string {
  const host = address.replace(/:\d+$/, '');
  return [address, host, `unix:/nowhere/${host}`][i % 3] ?? address;
}

test("matches nginx's routing of keys", async () => {
  // Use a different seed, or mock servers from a concurrent test file would listen on these
  // addresses.
  const random = new Random(SEED + 3);
  const keys = transportKeys(random);
  const cases = comparisons(random, '$http_x_key');
  expectSameOwners(keys, cases, await placeWithNginx(keys, cases));
});

test("matches nginx's routing of client addresses", async () => {
  const random = new Random(SEED + 6);
  const keys = addressKeys(random, effort(100, 2_000));
  const hashed = comparisons(random, '$binary_remote_addr');
  const cases = [
    ...hashed.filter((_, i) => i % 3 === 0),
    ...comparisons(random, '$remote_addr').filter((_, i) => i % 6 === 3),
    ...hashed.map((comparison) => ({
      ...comparison,
      preset: 'nginx-ip-hash',
      options: {},
      settings: ['ip_hash'],
    })),
  ];
  expectSameOwners(keys, cases, await placeWithNginx(keys, cases));
});
