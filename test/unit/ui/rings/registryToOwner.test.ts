/** From znodes, as each application writes them, to the owner that the page names for a key. */

import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { published, recorded } from '../../domain/rings/placement/fixtures';
import { open } from './liveRing';

type Ring = Awaited<ReturnType<typeof open>>;

/** Types a key, and returns the server that the page shows as its owner. */
function ownerOf({ controller, latest }: Ring, key: string) {
  controller.receive({ type: 'traceKey', key });
  return latest.snapshot?.servers[latest.keys?.typed?.owner ?? -1];
}

it('sends calls to the providers that Dubbo’s own code chose', async () => {
  const { servers = [], labels = [], place = '' } = recorded.configs['dubbo/160'] ?? {};
  // Dubbo's ring ignores weights.
  const znodes = servers.map((address, i): [string, string] => {
    const url = `dubbo://${address}/A?loadbalance=consistenthash&weight=${100 * (i + 1)}`;
    return [`/dubbo/A/providers/${encodeURIComponent(url)}`, ''];
  });
  const ring = await open('/dubbo/A/providers', Object.fromEntries(znodes));
  const expected = place.split(',', 200).map((index) => labels[Number(index)]);
  expect(recorded.keys.slice(0, 200).map((key) => ownerOf(ring, key)?.address)).toEqual(expected);
});

it('sends documents to the shards that a running Solr chose', async () => {
  const [{ name, state, shards }] = JSON.parse(
    readFileSync('test/fixtures/solrRouting.json', 'utf8'),
  ) as [{ name: string; state: string; shards: Record<string, string> }];
  const ring = await open(`/collections/${name}`, { [`/collections/${name}/state.json`]: state });
  const routed = Object.keys(shards).map((id) => [id, ownerOf(ring, id)?.address]);
  expect(Object.fromEntries(routed)).toEqual(shards);
});

it('sends records to the leaders of the partitions that Kafka’s published hashes give', async () => {
  const leaders = [1, 2, 1, 3];
  const topic = '/brokers/topics/orders';
  const ring = await open(topic, {
    ...Object.fromEntries(
      leaders.flatMap((leader, partition): [string, object][] => [
        [`/brokers/ids/${leader}`, { version: 5, host: `broker-${leader}`, port: 9092 }],
        [`${topic}/partitions/${partition}/state`, { version: 1, leader, isr: [leader] }],
      ]),
    ),
    [topic]: { version: 3, partitions: Object.fromEntries(leaders.map((id, i) => [i, [id]])) },
  });
  const hashes = Object.entries(published.kafka_murmur2);
  expect(hashes.map(([key]) => ownerOf(ring, key)?.address)).toEqual(
    hashes.map(([, hash]) => `broker ${leaders[(hash & 0x7fffffff) % leaders.length]}`),
  );
  expect(ring.latest.snapshot?.servers.map(({ share }) => share)).toEqual([0.5, 0.25, 0.25]);
});

describe('a Finagle serverset', () => {
  interface Member {
    readonly host: string;
    readonly weight: number;
    readonly shard?: number;
  }

  function openServerset(members: readonly Member[]): Promise<Ring> {
    const znodes = members.map(({ host, shard }, i): [string, object] => [
      `/cache/member_000000000${i}`,
      { serviceEndpoint: { host, port: 11211 }, additionalEndpoints: {}, status: 'ALIVE', shard },
    ]);
    const vector = members.map(({ host, weight }) => ({ select: `inet=${host}:11211`, weight }));
    return open('/cache', {
      ...Object.fromEntries(znodes),
      '/cache/vector_0000000009': { vector },
    });
  }

  it('sends keys to the hosts in Finagle’s own test', async () => {
    const { servers, rows } = published.libmemcached_ketama_weighted;
    const ring = await openServerset(
      servers.split(',').map((text) => {
        const [address = '', weight] = text.split(' ');
        return { host: address.replace(/:\d+$/, ''), weight: Number(weight) };
      }),
    );
    expect(ring.latest.snapshot?.preset).toBe('finagle-ketama');
    expect(rows.map(([key]) => ownerOf(ring, key)?.address)).toEqual(
      rows.map(([, , , host]) => `${host}:11211`),
    );
  });

  /** Finagle publishes no results for shard IDs. This follows `HashRingNodeManager` instead. */
  function findOwners(members: readonly Member[], keys: readonly string[]) {
    const md5 = (text: string) => createHash('md5').update(text).digest();
    const total = members.reduce((sum, { weight }) => sum + Math.trunc(weight), 0);
    const points = members
      .flatMap(({ host, shard, weight }) => {
        const length = Math.floor((Math.trunc(weight) * members.length * 40) / total);
        return Array.from({ length }, (_, i) => md5(`${shard}-${i}`)).flatMap((digest) =>
          [0, 4, 8, 12].map((offset) => ({ host, shard, at: digest.readUInt32LE(offset) })),
        );
      })
      .sort((a, b) => a.at - b.at);
    return keys
      .map((key) => md5(key).readUInt32LE(0))
      .map((hash) => points.find(({ at }) => at >= hash) ?? points[0]);
  }

  it.each([[[1, 1, 1, 1]], [[1, 2.5, 0.5, 1]]])(
    'hashes the shard IDs of members with the weights %j',
    async (weights) => {
      const members = weights.map((weight, shard) => ({ host: `h${shard}`, weight, shard }));
      const ring = await openServerset(members);
      const keys = recorded.keys.slice(0, 200);
      expect(keys.map((key) => ownerOf(ring, key)?.label)).toEqual(
        findOwners(members, keys).map((owner) => `${owner?.shard} (${owner?.host}:11211)`),
      );
    },
  );

  it('starts with another placement if Finagle would give nobody any keys', async () => {
    const { latest } = await openServerset([0, 1].map((i) => ({ host: `h${i}`, weight: 0.5 })));
    expect(latest.snapshot).toMatchObject({
      preset: 'ring',
      now: expect.anything() as unknown,
      state: { kind: 'hypothetical' },
    });
  });
});
