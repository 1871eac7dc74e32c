import { describe, expect, it } from 'vitest';
import { readPools } from '../../../../../src/domain/rings/proxies/readPools';
import { describePools, readWarnings } from './outcomes';

describe('readPools', () => {
  it('reads twemproxy pools with server names, weights and hash settings', () => {
    const text = `
alpha:
  listen: 127.0.0.1:22121
  hash: murmur
  hash_tag: "{}"
  servers:
   - 127.0.0.1:10020:1 master-shard-1
   - 127.0.0.1:10020:2 master-shard-2
   - ::1:11211:1
   - /tmp/cache.sock:3
beta:
  listen: 127.0.0.1:22122
  distribution: random
  servers:
   - 10.0.0.1:1:1
`;
    expect(readPools(text, 'nutcracker.yml')).toEqual([
      {
        name: 'alpha',
        failsOver: false,
        line: 2,
        preset: 'twemproxy-ketama',
        options: { hash: 'murmur', hash_tag: '{}' },
        servers: [
          { address: '127.0.0.1:10020', weight: 1, name: 'master-shard-1' },
          { address: '127.0.0.1:10020', weight: 2, name: 'master-shard-2' },
          { address: '[::1]:11211', weight: 1 },
          { address: '/tmp/cache.sock', weight: 3 },
        ],
        warnings: [],
      },
      {
        name: 'beta',
        line: 11,
        cause: 'notHashed',
        reason: 'distribution: random does not hash keys.',
      },
    ]);
  });

  it.each([
    ['distribution: range', 'unsupported: distribution: range is not supported.'],
    ['distribution: random\n  rediscluster: true', 'unsupported: rediscluster is not supported.'],
    ['hash: crc64', 'unsupported: hash: crc64 is not supported.'],
    ['hash: ${HASH}', 'notInFile: It depends on the value of the variable ${HASH}.'],
  ])('explains a twemproxy pool with %s', (setting, outcome) => {
    const text = `a:\n  listen: a:1\n  ${setting}\n  servers:\n   - a:1:1`;
    expect(describePools(text, 'nutcracker.yml')).toEqual([`a: ${outcome}`]);
  });

  it("reads a fork's pools below a pools key, with a warning", () => {
    const pool = (server: string): string =>
      `{listen: a, redis: true, servers: ["a:1:1", "${server}"]}`;
    const text = `global: {user: a}\npools:\n  a: ${pool('b:1:1')}\n  b: ${pool('b:1:1 master')}`;
    expect(describePools(text, 'nutcracker.yml')).toEqual([
      'a: twemproxy-ketama {} 2',
      'b: unsupported: A master with replicas is not supported.',
    ]);
    expect(readWarnings(text, 'nutcracker.yml').join()).toMatch(/fork of twemproxy/);
  });

  it('detects the format when the file name has no extension', () => {
    const text = 'a:\n  listen: a:1\n  servers:\n   - a:1:1';
    expect(readPools(text, '/dev/fd/63')).toEqual(readPools(text, 'nutcracker.yml'));
    expect(readPools(text, '/dev/fd/63')).toHaveLength(1);
  });

  const endpoint = (port: number, more = {}) => ({
    endpoint: { address: { socket_address: { address: '10.0.0.1', port_value: port } } },
    ...more,
  });
  const clusters = [
    {
      name: 'ring',
      lb_policy: 'RING_HASH',
      ring_hash_lb_config: { minimum_ring_size: 2048, hash_function: 'MURMUR_HASH_2' },
      load_assignment: {
        endpoints: [
          {
            locality: { zone: 'east' },
            lb_endpoints: [
              endpoint(1, { load_balancing_weight: 3, health_status: 'DRAINING' }),
              endpoint(2, { metadata: { filter_metadata: { 'envoy.lb': { hash_key: 'two' } } } }),
            ],
          },
          { priority: 1, lb_endpoints: [endpoint(3)] },
        ],
      },
    },
    { name: 'eds', type: 'EDS', lb_policy: 'MAGLEV' },
    { name: 'robin', load_assignment: { endpoints: [] } },
    {
      name: 'subsets',
      lb_policy: 'RING_HASH',
      lb_subset_config: { subset_selectors: [{ keys: ['version'] }] },
    },
  ];

  it('reads Envoy clusters from YAML or JSON, in snake_case or camelCase', () => {
    const ring = {
      name: 'ring',
      preset: 'envoy-ring-hash',
      options: { minimum_ring_size: 2048, hash_function: 'MURMUR_HASH_2' },
      servers: [
        { address: '10.0.0.1:1', weight: 3, zone: 'east', down: true, state: 'draining' },
        { address: '10.0.0.1:2', name: 'two', zone: 'east' },
      ],
      warnings: [{ level: 'caveat', text: expect.stringMatching(/^priority can send/) as string }],
    };
    const text = JSON.stringify({ static_resources: { clusters } }, null, 2);
    const pools = readPools(text, 'envoy.json');
    expect(pools).toMatchObject([
      ring,
      { name: 'eds', reason: 'Its endpoints are not in this file.' },
      { name: 'robin', reason: 'Its endpoints are not in this file.' },
      { name: 'subsets', reason: 'lb_subset_config is not supported.' },
    ]);
    expect(text.split('\n')[(pools[0]?.line ?? 0) - 1]).toMatch(/^ +\{/);
    // The names in metadata aren't fields, so they have only one spelling.
    const camel = text.replace(
      /"(?!hash_key)(\w+_\w+)":/g,
      (_, name: string) =>
        `${name.replace(/_(\w)/g, (__, letter: string) => letter.toUpperCase())}:`,
    );
    expect(camel).toContain('staticResources');
    expect(readPools(camel, 'envoy.yaml')).toEqual(pools);
  });

  it.each([
    ['nothing', '', 'a.yml'],
    ['a broken file', 'a: [', 'a.yml'],
    ['an unrelated file', '{"scripts": {"test": "x"}}', 'package.json'],
    ['a file with an unterminated quote', "upstream a { server 'x", 'nginx.conf'],
    ['malformed XML', '<a><dubbo:reference', 'a.xml'],
  ])('finds no rings in %s', (_, text, name) => {
    expect(readPools(text, name).filter((pool) => !('reason' in pool))).toEqual([]);
  });

  it('takes no nginx site for a pool of HAProxy', () => {
    const site = 'server {\n  listen 80;\n}\n';
    expect(readPools(site.repeat(2), 'default')).toEqual([]);
  });

  it('rejects an alias bomb and does not hang on pathological input', () => {
    const bomb = Array.from(
      { length: 40 },
      (_, i) => `  a${i + 1}: &a${i + 1} {x: *a${i}, y: *a${i}}`,
    );
    expect(() => readPools(`dubbo:\n  a0: &a0 {}\n${bomb.join('\n')}`, 'a.yml')).toThrow('Aliases');
    for (const text of ['upstream ', 'a= x', '" ', "' ", '\\', 'server a:', '\n', '{ ']) {
      const long = `${text.repeat(50_000)}x`;
      for (const name of ['a.conf', 'a.properties', 'a.yml', 'a.xml']) readPools(long, name);
    }

    readPools(`a=${' '.repeat(200_000)}x`, 'a.properties');
  });

  const lines = (write: (i: number) => string): string =>
    Array.from({ length: 500 }, (_, i) => write(i)).join('\n');
  it.each([
    [
      'nutcracker.yml',
      `a:\n  listen: a:1\n  servers:\n${lines((i) => `   - 10.0.0.1:${i + 1}:1 s${i}`)}`,
    ],
    [
      'haproxy.cfg',
      `backend a\nbalance uri\n${lines((i) => `server s${i} 10.0.0.1:${i + 1} check id ${i + 1}`)}`,
    ],
    [
      'nginx.conf',
      `upstream a { hash $x;\n${lines((i) => `server 10.0.0.1:${i + 1} weight=2;`)} }`,
    ],
    [
      'envoy.json',
      JSON.stringify(
        {
          clusters: [
            {
              ...clusters[0],
              load_assignment: {
                endpoints: [
                  { lb_endpoints: Array.from({ length: 500 }, (_, i) => endpoint(i + 1)) },
                ],
              },
            },
          ],
        },
        null,
        2,
      ),
    ],
  ])('reads 500 servers from %s', (name, text) => {
    const [pool] = readPools(text, name);
    expect(pool && 'servers' in pool && pool.servers).toHaveLength(500);
  });
});

it.each([
  '{"pools": {"A": {"servers": ["a:11211"]}}, "route": "PoolRoute|A"}',
  '// ours\n{"routes": [{"route": {"type": "HashRoute", "children": "Pool|A"}}]}',
])('says that mcrouter is not supported: %s', (text) => {
  expect(readPools(text, 'config.json')).toMatchObject([
    { cause: 'unsupported', reason: 'mcrouter is not supported.' },
  ]);
});

it.each([
  'error("cannot load: " .. err)',
  "print('}', #list, { a = 1 })",
  'x = 1 -- that\'s "it }',
  'x = [==[ " ]] } ]==] --[[ { " ]]',
])('finds an nginx upstream after the Lua code %s', (lua) => {
  const text = `init_by_lua_block {\n${lua}\n}\nupstream web { hash $uri; server 10.0.0.1; }\nset $a "";`;
  expect(readPools(text, 'nginx.conf')).toMatchObject([
    { name: 'web', line: 4, preset: 'nginx-hash' },
  ]);
});
