import { describe, expect, it } from 'vitest';
import type { Pool } from '../../../../../src/domain/rings/proxies/pool';
import { readPools } from '../../../../../src/domain/rings/proxies/readPools';
import { describePools, readWarnings } from './outcomes';

const host = (address: string): string =>
  `{socket_address: {address: "${address}", port_value: 80}}`;
const endpoints = (...hosts: string[]): string =>
  `endpoints: [{lb_endpoints: [${hosts.map((address) => `{endpoint: {address: ${host(address)}}}`).join()}]}]`;
const ENDPOINTS = endpoints('10.0.0.1', '10.0.0.2');
const ASSIGNMENT = `loadAssignment: {${ENDPOINTS}}`;
const CLUSTER = `{name: c, lbPolicy: MAGLEV, ${ASSIGNMENT}}`;

describe('Envoy clusters', () => {
  it.each([
    ['a list', `- ${CLUSTER}`],
    ['xDS resources', `resources:\n- name: c\n  resource: ${CLUSTER}`],
    ['a config dump', `configs:\n- dynamic_active_clusters:\n  - cluster: ${CLUSTER}`],
    ['API v2', `clusters: [{name: c, lb_policy: maglev, hosts: [${host('::1')}, ${host('::2')}]}]`],
    ['a merge key', `a: &a {lb_policy: MAGLEV}\nclusters: [{<<: *a, name: c, ${ASSIGNMENT}}]`],
    [
      'EDS in the same file',
      `{name: c, lb_policy: MAGLEV, eds_cluster_config: {service_name: s}}\n---\n{cluster_name: s, ${ENDPOINTS}}`,
    ],
    [
      'one weighted locality',
      `{name: c, lb_policy: MAGLEV, common_lb_config: {locality_weighted_lb_config: {}}, ${ASSIGNMENT}}`,
    ],
  ])('reads %s', (_, text) => {
    expect(describePools(text, 'envoy.yaml')).toEqual(['c: envoy-maglev {} 2']);
  });

  it.each([
    ['hash_key: shard-1', 'shard-1'],
    ['hash_key: "17"', '17'],
    ['hash_key: "null"', 'null'],
    ['hash_key: 1.5', '1.5'],
    ['hash_key: 0x100000000', '4294967296'],
    ['hash_key: 17', undefined],
    ['hash_key: -017', undefined],
    ['hash_key: on', undefined],
    ['hash_key: ""', undefined],
    ['hash_key: {value: a}', undefined],
    ['"hash_key": 1.5', undefined],
    ['hashKey: a', undefined],
  ])('hashes the metadata %s only if Envoy takes it for a string', (field, name) => {
    const metadata = `metadata: {filter_metadata: {envoy.lb: {${field}}}}, endpoint: `;
    const [pool] = readPools(`- ${CLUSTER.replace('endpoint: ', metadata)}`, 'envoy.yaml');
    expect(pool && 'servers' in pool && pool.servers.map((it) => it.name)).toEqual([
      name,
      undefined,
    ]);
  });

  it('reads a file in a ConfigMap, with the line of the cluster', () => {
    const text = `kind: ConfigMap\ndata:\n  envoy.yaml: |\n    clusters:\n    - ${CLUSTER}\n`;
    expect(readPools(text, 'envoy.yaml')).toMatchObject([{ preset: 'envoy-maglev', line: 5 }]);
  });

  it.each([
    ['lb_policy: LEAST_REQUEST, lb_subset_config: {subset_selectors: [a]}', /^c: notHashed: LEAST/],
    ['lb_policy: CLUSTER_PROVIDED, type: ORIGINAL_DST', /^c: notHashed: ORIGINAL_DST/],
    [
      'lb_policy: CLUSTER_PROVIDED, cluster_type: {name: envoy.clusters.redis}',
      /^c: unsupported: envoy.clusters.redis is not supported/,
    ],
    [
      'load_balancing_policy: {policies: [{typed_extension_config: {name: my.hash}}]}',
      /^c: unsupported: my.hash is not supported/,
    ],
    ['lb_type: ring_hash', /^c: unsupported: Envoy API v1/],
    [
      `lb_policy: MAGLEV, load_assignment: {${endpoints('10.0.0.1', '${HOST}')}}`,
      /^c: notInFile: It depends on the value of the variable \$\{HOST\}/,
    ],
    [
      `lb_policy: MAGLEV, load_assignment: {${endpoints('10.0.0.1', 'a b')}}`,
      /^c: invalid: The endpoint on line 1 has no valid address/,
    ],
    ['lb_policy: [', /^envoy.yaml: invalid: Line 1 is not valid YAML/],
  ])('explains %s', (fields, outcome) => {
    expect(describePools(`{name: c, ${fields}}`, 'envoy.yaml')).toEqual([
      expect.stringMatching(outcome),
    ]);
  });

  const route = (policies: string): string => `route: {cluster: c, hash_policy: [${policies}]}`;
  const PATH = '{header: {header_name: ":path"}}';
  it.each([
    [route('{connection_properties: {source_ip: true}}'), 'source_ip', /^$/],
    ['tcp: {stat_prefix: a, cluster: c, hash_policy: [{source_ip: {}}]}', 'source_ip', /^$/],
    [route('{connection_properties: {source_ip: false}}'), undefined, /^Its route has no/],
    [route(PATH), ':path', /^$/],
    [
      'redis: {stat_prefix: a, prefix_routes: {catch_all_route: {cluster: c}}}',
      'redis_proxy',
      /^$/,
    ],
    [route(`${PATH}, {cookie: {name: a}}`), undefined, /^Envoy combines the hashes/],
    ['redis: {stat_prefix: a, prefix_routes: {catch_all_cluster: c}}', 'redis_proxy', /^$/],
    ['redis: {stat_prefix: a, cluster: c, settings: {op_timeout: 5s}}', 'redis_proxy', /^$/],
    [route('{header: {header_name: X-A}}'), 'header x-a', /^$/],
    [route('{cookie: {name: a}}'), 'cookie a', /^$/],
    ['route: {cluster: c}', undefined, /^Its route has no hash_policy/],
  ])('takes the key from %s', (user, policy, warning) => {
    const text = `${user}\nclusters: [${CLUSTER}]`;
    const options = JSON.stringify({ hash_policy: policy });
    expect(describePools(text, 'envoy.yaml')).toEqual([`c: envoy-maglev ${options} 2`]);
    expect(readWarnings(text, 'envoy.yaml').join()).toMatch(warning);
  });
});

it.each(['', '~', 'null'])('uses the default for a field whose value is "%s"', (value) => {
  const config = `ring_hash_lb_config:\n  hash_function: ${value}\n  minimum_ring_size: ${value}`;
  const text = `name: c\nlb_policy: RING_HASH\n${ASSIGNMENT}\n${config}`;
  expect(describePools(text, 'envoy.yaml')).toEqual(['c: envoy-ring-hash {} 2']);
});

/** Reads a cluster with three endpoints, or with one for each of the fields in `each`. */
function readCluster(fields: string, each = ['', '', ''], rest = ''): Pool | undefined {
  const list = each.map((more, i) => `{endpoint: {address: ${host(`10.0.0.${i + 1}`)}}, ${more}}`);
  const assignment = `load_assignment: {endpoints: [{lb_endpoints: [${list.join()}]}]}`;
  return readPools(`${rest}\nclusters: [{name: c, ${assignment}, ${fields}}]`, 'envoy.yaml')[0];
}

const CHECKS = 'health_checks: [{tcp_health_check: {}}]';
const extension = (type: string, more = ''): string =>
  `load_balancing_policy: {policies: [{typed_extension_config: {name: a, typed_config: {"@type": type.googleapis.com/envoy.v3.${type}, ${more}}}}]}`;

describe('clusters that don’t hash', () => {
  const WEIGHTED = ['load_balancing_weight: 3', ''];
  it.each([
    ['', WEIGHTED, 'round-robin', [3, undefined]],
    ['lb_policy: round_robin', WEIGHTED, 'round-robin', [3, undefined]],
    [extension('RoundRobin'), WEIGHTED, 'round-robin', [3, undefined]],
    ['lb_policy: RANDOM', WEIGHTED, 'random', [1, 1]],
    [`lb_policy: LEAST_REQUEST, ${CHECKS}`, [''], 'power-of-two-choices', [undefined]],
  ])('reads %j', (fields, each, preset, weights) => {
    const pool = readCluster(fields, each);
    expect(pool).toMatchObject({ preset, hashingAlternative: { preset: 'envoy-ring-hash' } });
    expect(pool && 'servers' in pool && pool.servers.map(({ weight }) => weight)).toEqual(weights);
  });

  it.each([
    [`lb_policy: LEAST_REQUEST, ${CHECKS}`, WEIGHTED, 'notHashed'],
    ['lb_policy: LEAST_REQUEST', ['', ''], 'notHashed'],
    [extension('ClientSideWeightedRoundRobin'), ['', ''], 'notHashed'],
    ['cluster_type: {name: envoy.clusters.redis}', ['', ''], 'unsupported'],
    ['type: EDS, eds_cluster_config: {eds_config: {ads: {}}}', ['', ''], 'notInFile'],
    ['', ['load_balancing_weight: 0'], 'invalid'],
    ['', ['load_balancing_wieght: 2'], 'invalid'],
    ['lb_polcy: MAGLEV', [''], 'invalid'],
    ['', ['load_balancing_weight: "${W}"'], 'notInFile'],
  ])('gives no shares for %j with %j', (fields, each, cause) => {
    expect(readCluster(fields, each)).toMatchObject({ cause });
  });

  it.each([
    ['a: {"@type": envoy.v3.TcpProxy, stat_prefix: a, cluster: c}', /TCP connections/],
    ['a: {session_state: {name: cookie}}', /^stateful_session can send/],
  ])('warns about %s', (rest, text) => {
    expect(readCluster('', undefined, rest)).toMatchObject({
      warnings: [{ text: expect.stringMatching(text) as string }],
    });
  });

  it('assumes one address for each name, and leaves failover to DNS', () => {
    const text = `{name: c, type: STRICT_DNS, load_assignment: {${endpoints('a', 'b')}}}`;
    expect(readPools(text, 'envoy.yaml')).toMatchObject([
      { preset: 'round-robin', failsOver: undefined, warnings: [{ level: 'assumption' }] },
    ]);
  });
});

describe('failover', () => {
  const outliers = (fields: string): string => `outlier_detection: {${fields}}`;
  const panic = (value: number): string =>
    `${CHECKS}, common_lb_config: {healthy_panic_threshold: {value: ${value}}}`;
  const ALL = 'max_ejection_percent: 100';
  it.each([
    ['', 3, false, undefined],
    ['health_checks: []', 3, false, undefined],
    [CHECKS, 2, true, undefined],
    [outliers(''), 9, false, 'max_ejection_percent 10'],
    [outliers(''), 10, true, undefined],
    [outliers('max_ejection_percent: 33'), 3, false, 'max_ejection_percent 33'],
    [outliers('max_ejection_percent: {value: 34}'), 3, true, undefined],
    [outliers('always_eject_one_host: True'), 3, true, undefined],
    [outliers(`${ALL}, enforcing_consecutive_5xx: 0`), 3, undefined, undefined],
    [
      outliers(`${ALL}, consecutive_5xx: 0, enforcing_consecutive_gateway_failure: 100`),
      3,
      true,
      undefined,
    ],
    [
      outliers(`${ALL}, enforcing_consecutive_5xx: 0, split_external_local_origin_errors: true`),
      3,
      true,
      undefined,
    ],
    [panic(70), 3, false, 'healthy_panic_threshold'],
    // 75% of the hosts, times the overprovisioning factor, can take all requests.
    [panic(80), 4, true, undefined],
  ])('with %j and %i hosts is %s', (fields, count, failsOver, caveat) => {
    expect(readCluster(fields, Array<string>(count).fill(''))).toMatchObject({
      failsOver,
      warnings: caveat ? [{ text: expect.stringContaining(caveat) as string }] : [],
    });
  });

  it('is unknown if a retry may reach another host', () => {
    const route = 'route: {cluster: c, retry_policy: {retry_on: connect-failure}}';
    expect(readCluster('', undefined, route)).toHaveProperty('failsOver', undefined);
  });

  it.each([
    ['', ['healthy_panic_threshold']],
    ['common_lb_config: {healthy_panic_threshold: {value: 0}}', []],
  ])('knows whether Envoy panics already, with %j', (fields, overrides) => {
    const down = 'health_status: UNHEALTHY';
    expect(readCluster(fields, ['', down, down])).toMatchObject({
      warnings: overrides.map((hashOverride) => ({ hashOverride })),
    });
  });
});

describe('the spellings of a value', () => {
  it.each([
    'lb_policy: 2, ring_hash_lb_config: {hash_function: 1, minimum_ring_size: "64"}',
    'lb_policy: ring_hash, ring_hash_lb_config: {hash_function: murmur_hash_2, minimum_ring_size: {value: 64}}',
    extension('RingHash', 'hash_function: 2, minimum_ring_size: 64'),
  ])('reads %s', (fields) => {
    const each = ['health_status: healthy, load_balancing_weight: {value: 2}', 'health_status: 3'];
    const pool = readCluster(fields, each);
    expect(pool).toHaveProperty('options', {
      hash_function: 'MURMUR_HASH_2',
      minimum_ring_size: 64,
    });
    expect(pool).toHaveProperty('servers', [
      { address: '10.0.0.1:80', weight: 2 },
      { address: '10.0.0.2:80', down: true, state: 'draining' },
    ]);
  });

  it('reads a single item without its list', () => {
    const assignment = `{endpoints: {lb_endpoints: {endpoint: {address: ${host('10.0.0.1')}}}}}`;
    const text = `{name: c, lb_policy: MAGLEV, load_assignment: ${assignment}}`;
    expect(describePools(text, 'envoy.yaml')).toEqual(['c: envoy-maglev {} 1']);
  });
});
