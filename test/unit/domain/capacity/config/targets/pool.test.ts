import { describe, expect, it } from 'vitest';
import {
  poolConfig,
  poolProgramOf,
  type ProxyPool,
} from '../../../../../../src/domain/capacity/config/targets/pool';
import type { Problem } from '../../../../../../src/domain/common/problem';
import { presets } from '../../../../../../src/domain/rings/placement/presets';
import type { Server } from '../../../../../../src/domain/rings/placement/types';
import { generateFiles, evaluateSample } from '../configSupport';

const SERVERS: Server[] = [
  { address: '10.0.0.1:11211', weight: 2, zone: 'east' },
  { address: 'cache-2.example.com:11211', zone: 'west' },
  { address: '10.0.0.3:11211', down: true },
];

function textOf(input: ProxyPool): string {
  const config = poolConfig(input);
  if (Array.isArray(config)) throw new Error(config[0]?.message);
  return config.text;
}

function problemsOf(input: ProxyPool): string[] {
  const config = poolConfig(input);
  return Array.isArray(config) ? config.map(({ code }: Problem) => code) : [];
}

describe('pool configuration', () => {
  it('uses the preset’s hash, hash tag and distribution for twemproxy', () => {
    const options = { hash: 'murmur', hash_tag: '{}' };
    expect(textOf({ servers: SERVERS, preset: 'twemproxy-ketama', options, name: 'cache' })).toBe(
      `cache:
  listen: 127.0.0.1:22121
  hash: murmur
  hash_tag: "{}"
  distribution: ketama
  # Ejecting a server moves its keys while it is down; false keeps every key where it is.
  auto_eject_hosts: false
  timeout: 5000
  servers:
    - 10.0.0.1:11211:2
    - cache-2.example.com:11211:1
    # 10.0.0.3:11211 receives no keys
`,
    );
  });

  it('keeps twemproxy at one connection per server, so that a get can’t overtake a set', () => {
    const text = textOf({ servers: SERVERS, preset: 'twemproxy-ketama' });
    expect(text).not.toContain('server_connections');
  });

  it('sets explicit server IDs for HAProxy', () => {
    const servers = [...SERVERS, { address: '[::1]:80', id: 1 }];
    const text = textOf({ servers, preset: 'haproxy-consistent' });
    expect(text.match(/ {4}server .*/g)).toEqual([
      '    server s2 10.0.0.1:11211 id 2 weight 2 check',
      '    server s3 cache-2.example.com:11211 id 3 weight 1 check',
      '    server s4 10.0.0.3:11211 id 4 weight 0 check',
      '    server s1 [::1]:80 id 1 weight 1 check',
    ]);
    expect(text).toContain('hash-type consistent sdbm avalanche');
    const map = textOf({ servers: SERVERS, preset: 'haproxy-map', options: { balance: 'uri' } });
    expect(map).toContain('balance uri\n    hash-type map-based sdbm\n');
  });

  it('adds “consistent” for nginx only with the consistent preset', () => {
    const text = textOf({ servers: SERVERS, preset: 'nginx-consistent' });
    expect(text).toContain('hash $request_uri consistent;');
    expect(text).toContain('server 10.0.0.1:11211 weight=2;');
    expect(text).toContain('server 10.0.0.3:11211 weight=1 down;');
    expect(textOf({ servers: SERVERS, preset: 'nginx-hash' })).toContain('hash $request_uri;');
  });

  it('maps zones to localities and sets hash keys for host names in Envoy', () => {
    const text = textOf({ servers: SERVERS, preset: 'envoy-ring-hash' });
    expect(text).toContain('lb_policy: RING_HASH');
    expect(text).toContain('type: STRICT_DNS');
    expect(text).toContain('zone: "west"');
    expect(text).toContain('hash_key: "cache-2.example.com:11211"');
    expect(text.match(/hash_key/g)).toHaveLength(1);
    const maglev = textOf({ servers: SERVERS.slice(0, 1), preset: 'envoy-maglev' });
    expect(maglev).toContain('type: STATIC');
    expect(maglev).toContain('table_size: 65537');
  });

  it.each([
    ['twemproxy-ketama', /auto_eject_hosts: true/],
    ['haproxy-consistent', / check$/m],
    ['nginx-consistent', /weight=\d+;/],
    ['envoy-maglev', /outlier_detection/],
  ])('ejects failed servers of a cache, but not of a data store, with %s', (preset, ejection) => {
    const ejecting = (['cache', 'metadata', 'queue', 'database'] as const).filter((name) => {
      const evaluated = evaluateSample(name);
      const input = {
        ...evaluated.input,
        pool: { ...evaluated.input.pool, preset, presetOptions: {} },
      };
      const file = generateFiles({ ...evaluated, input }).find(({ path }) =>
        path.startsWith('pool/'),
      );
      expect(file).toBeDefined();
      return ejection.test(file?.text ?? '');
    });
    expect(ejecting).toEqual(['cache']);
  });

  function plannedFiles(preset: string, serverAddresses: string[]) {
    const evaluated = evaluateSample('cache');
    const pool = { ...evaluated.input.pool, preset, presetOptions: {}, serverAddresses };
    const targets = new Set(['pool', 'summary'] as const);
    return generateFiles({ ...evaluated, input: { ...evaluated.input, pool } }, { targets });
  }

  it.each([
    ['twemproxy-ketama', 11_211, 'one process per core'],
    ['haproxy-consistent', 8080, 'HTTP only'],
    ['nginx-consistent', 8080, 'HTTP only'],
    ['envoy-maglev', 8080, 'HTTP only'],
  ])('names the protocol of %s, and has no limit or capacity', (preset, port, note) => {
    const [pool, summary] = plannedFiles(preset, []);
    expect(pool?.text).toContain(`zookeeper-1:${port}`);
    expect(pool?.text).not.toMatch(/max_?conn|busy|requests/);
    expect(pool?.text).toContain(note);
    expect(summary?.text).toContain(note);
  });

  it.each(['10.0.0.2:6379 server2', '10.0.0.2'])('refuses a plan’s address %j', (address) => {
    expect(() => plannedFiles('twemproxy-ketama', ['10.0.0.1:6379', address])).toThrow(
      'The address of server 2 is not host:port.',
    );
  });

  it('can be generated only for presets of supported proxies', () => {
    for (const { id } of presets) {
      const program = poolProgramOf(id);
      expect(problemsOf({ servers: [{ address: '10.0.0.1:80' }], preset: id })).toEqual(
        program === undefined ? ['pool.preset'] : [],
      );
    }
  });

  it.each([
    ['a line break', { address: '10.0.0.1:80\n  evil' }],
    ['a quote', { address: '10.0.0.1:80"' }],
    ['a blank', { address: '10.0.0.1:80 backup' }],
    ['no port', { address: '10.0.0.1' }],
    ['markup', { address: '<img src=x>:80' }],
    ['a name with a line break', { address: '10.0.0.1:80', name: 'a\nb' }],
    ['too much weight', { address: '10.0.0.1:80', weight: 257 }],
  ])('rejects a server with %s', (_, server) => {
    expect(problemsOf({ servers: [server], preset: 'haproxy-consistent' })).toHaveLength(1);
  });

  it('rejects invalid names, hash tags and options', () => {
    const servers = [{ address: '10.0.0.1:80' }];
    const preset = 'twemproxy-ketama';
    expect(problemsOf({ servers, preset, name: 'a: b' })).toEqual(['pool.name']);
    expect(problemsOf({ servers, preset, options: { hash_tag: '{' } })).toEqual(['pool.hashTag']);
    expect(problemsOf({ servers, preset, options: { hash: 'x\ny' } })).toEqual(['option.value']);
    expect(problemsOf({ servers: [], preset })).toEqual(['servers.none']);
  });

  it('quotes zones', () => {
    const servers = [{ address: '10.0.0.1:80', zone: 'a"\n- b: c' }];
    expect(textOf({ servers, preset: 'envoy-maglev' })).toContain('zone: "a\\"\\n- b: c"');
  });
});
