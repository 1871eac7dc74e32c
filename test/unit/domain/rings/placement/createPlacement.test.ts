import { describe, expect, it } from 'vitest';
import { createPlacement } from '../../../../../src/domain/rings/placement/createPlacement';
import { presets } from '../../../../../src/domain/rings/placement/presets';
import type { Options, Server } from '../../../../../src/domain/rings/placement/types';
import { bytesOf } from './fixtures';
import { addresses, ok, place, servers } from './place';

const problems = (
  preset: string,
  list: readonly Server[],
  options: Options = {},
  assignment?: unknown,
): unknown[] => {
  const result = createPlacement(preset, list, options, assignment);
  return Array.isArray(result) ? result.map(({ code, where }) => `${code} ${where}`) : [];
};

describe('input validation', () => {
  it.each<[string, string, Server[], Options, unknown, string]>([
    ['an unknown preset', 'ketama', servers(1), {}, undefined, 'preset.unknown preset'],
    ['an empty server list', 'jump', [], {}, undefined, 'servers.none servers'],
    [
      'a duplicate server',
      'jump',
      addresses('a', 'a'),
      {},
      undefined,
      'server.duplicate servers[1]',
    ],
    ['a blank address', 'jump', addresses(' '), {}, undefined, 'server.address servers[0].address'],
    [
      'a weight below 0',
      'libketama',
      servers(2, (i) => i - 1),
      {},
      undefined,
      'server.weight servers[0].weight',
    ],
    ['weight NaN', 'jump', servers(1, () => NaN), {}, undefined, 'server.weight servers[0].weight'],
    [
      'weight 1.5',
      'nginx-hash',
      servers(1, () => 1.5),
      {},
      undefined,
      'server.weight servers[0].weight',
    ],
    ['huge weights', 'nginx-hash', servers(1, () => 1e9), {}, undefined, 'server.weight servers'],
    [
      'a huge ring',
      'haproxy-consistent',
      servers(2, () => 1e6),
      {},
      undefined,
      'points.tooMany servers',
    ],
    [
      'all servers being down',
      'jump',
      [{ address: 'a', down: true }],
      {},
      undefined,
      'servers.down servers',
    ],
    ['id 0', 'haproxy-map', [{ address: 'a', id: 0 }], {}, undefined, 'server.id servers[0].id'],
    [
      'an unknown option',
      'jump',
      servers(1),
      { size: 1 },
      undefined,
      'option.unknown options.size',
    ],
    [
      'a hash for rendezvous',
      'rendezvous',
      servers(1),
      { hash: 'md5' },
      undefined,
      'option.unknown options.hash',
    ],
    ['a wrong value', 'jump', servers(1), { hash: 'md6' }, undefined, 'option.value options.hash'],
    [
      'a wrong type',
      'envoy-maglev',
      servers(1),
      { table_size: '7' },
      undefined,
      'option.value options.table_size',
    ],
    [
      'a non-prime table size',
      'envoy-maglev',
      servers(1),
      { table_size: 9 },
      undefined,
      'maglev.prime options.table_size',
    ],
    [
      'an inherited option',
      'jump',
      servers(1),
      { constructor: 1 },
      undefined,
      'option.unknown options.constructor',
    ],
    ['an unsupported assignment', 'jump', servers(1), {}, {}, 'assignment.unwanted assignment'],
    ['a string as the assignment', 'kafka-murmur2', [], {}, 'x', 'assignment.shape assignment'],
    [
      'a bad partition',
      'kafka-murmur2',
      [],
      {},
      { partitions: [7] },
      'assignment.entry assignment.partitions[0]',
    ],
    [
      'a bad range',
      'solr-compositeid',
      [],
      {},
      { ranges: [{ from: '1', to: '80000000', name: 's' }] },
      'assignment.entry assignment.ranges[0]',
    ],
    [
      'overlapping ranges',
      'solr-compositeid',
      [],
      {},
      {
        ranges: [
          { from: '0', to: '9', name: 's' },
          { from: '9', to: 'a', name: 't' },
        ],
      },
      'assignment.overlap assignment.ranges',
    ],
    [
      'an unknown owner',
      'kafka-murmur2',
      addresses('a'),
      {},
      { partitions: ['b'] },
      'assignment.owner assignment',
    ],
  ])('rejects %s', (_, preset, list, options, assignment, expected) => {
    expect(problems(preset, list, options, assignment)).toEqual([expected]);
  });
});

describe('warnings', () => {
  const codes = (preset: string, list: Server[], options: Options = {}): string[] =>
    place(preset, list, options).warnings.map(({ code }) => code);

  it.each<[string, string, Server[], Options]>([
    ['hash.15bit', 'libmemcached-ketama', servers(3), { hash: 'crc' }],
    ['hash.clustering', 'haproxy-consistent', servers(3), { avalanche: false }],
    ['hash.clustering', 'twemproxy-ketama', servers(3), { hash: 'crc16' }],
    ['hash.clustering', 'twemproxy-ketama', servers(3), {}],
    ['points.few', 'haproxy-consistent', servers(3), {}],
    ['points.156', 'twemproxy-ketama', servers(25), {}],
    ['libmemcached.limit', 'libmemcached-ketama', servers(101), {}],
  ])('reports %s for %s', (code, preset, list, options) => {
    expect(codes(preset, list, options)).toContain(code);
  });

  it('reports no warnings for a healthy configuration', () => {
    expect(codes('spymemcached-ketama', servers(5))).toEqual([]);
    expect(
      codes(
        'spymemcached-ketama',
        servers(5, (i) => i + 1),
      ),
    ).toEqual([]);
    expect(
      codes(
        'nginx-consistent',
        servers(5, (i) => i + 1),
      ),
    ).toEqual([]);
    expect(
      codes(
        'haproxy-consistent',
        servers(5, () => 10),
      ),
    ).toEqual([]);
  });
});

describe('explain', () => {
  it('traces a key from its bytes to its hash, point, virtual node, server and fallbacks', () => {
    const placement = place(
      'libmemcached-ketama-weighted',
      addresses('10.0.1.1:11211', '10.0.1.2:11212', '10.0.1.3:11213'),
    );
    const { virtualNode, pointHex, ...rest } = placement.explain(bytesOf('user:42'));
    expect(rest).toMatchObject({ keyHex: '757365723a3432', hashName: 'md5', hashHex: '18dfda56' });
    expect(virtualNode).toMatch(
      /^10\.0\.1\.1-\d+\[[0-3]\]$|^10\.0\.1\.[23]:1121[23]-\d+\[[0-3]\]$/,
    );
    expect(parseInt(pointHex ?? '', 16)).toBeGreaterThanOrEqual(parseInt(rest.hashHex, 16));
    expect([rest.owner, ...rest.fallbacks].sort()).toEqual([0, 1, 2]);
    expect(rest.sentence).toContain(`point ${virtualNode ?? ''} at 0x${pointHex ?? ''}`);
  });

  it('separates the virtual node index from the port in the label', () => {
    const placement = place('dubbo-consistent', addresses('10.0.0.9:20880'));
    expect(placement.explain(bytesOf('user:42')).virtualNode).toMatch(
      /^10\.0\.0\.9:20880 \+ \d+\[[0-3]\]$/,
    );
  });

  it('reports the hash tag', () => {
    const placement = place('twemproxy-ketama', servers(2), { hash_tag: '{}' });
    expect(placement.explain(bytesOf('foo{bar}baz')).hashedHex).toBe('626172');
    expect(placement.explain(bytesOf('foo{}{bar}')).hashedHex).toBeUndefined();
  });

  it('agrees with the lookup for every preset', () => {
    for (const { id, assignment, policy } of presets) {
      if (policy === true) continue;

      const placement = place(id, assignment === undefined ? servers(4) : []);
      const key = bytesOf('10.1.2.3');
      const { owner, answer } = placement.explain(key);
      expect([id, owner, answer]).toEqual([id, placement.ownerOf(key), placement.answerOf(key)]);
      expect(answer).not.toBe('');
    }
  });
});

describe('fallbacks', () => {
  const list = servers(6).map((server, i) => ({ ...server, zone: `zone${i % 3}` }));

  it.each([
    'spymemcached-ketama',
    'haproxy-consistent',
    'nginx-consistent',
    'uhashring',
    'rendezvous',
  ])('%s: the first fallback becomes the owner when the owner goes down', (preset) => {
    const ids = list.map((server, i) => ({ ...server, id: i + 1 }));
    const placement = place(preset, ids);
    for (let i = 0; i < 50; i++) {
      const key = bytesOf(`key:${i}`);
      const owner = placement.ownerOf(key);
      const down = ids.map((server, j) => ({ ...server, down: j === owner }));
      const [next, ...others] = placement.fallbacks(key, 9);
      expect(ok(placement.withServers(down)).ownerOf(key)).toBe(next);
      expect(new Set([owner, next, ...others]).size).toBe(6);
    }
  });

  it('picks one server per zone when zones must be distinct', () => {
    const placement = place('spymemcached-ketama', list);
    const key = bytesOf('key');
    const replicas = [placement.ownerOf(key), ...placement.fallbacks(key, 9, true)];
    expect(replicas.map((i) => list[i]?.zone).sort()).toEqual(['zone0', 'zone1', 'zone2']);
  });
});

describe('assignments', () => {
  it('allows Kafka partitions without a leader', () => {
    const placement = place('kafka-murmur2', [], {}, { partitions: ['a', null, 'b'] });
    expect([...placement.shares()].map((share) => share.toFixed(4))).toEqual(['0.3333', '0.3333']);
    expect([...(placement.table ?? [])]).toEqual([0, -1, 1]);
  });
});
