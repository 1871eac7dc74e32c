// Has the proxies on PATH read generated files, and compares their placement with ours.

import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random';
import { createPlacement } from '../../../src/domain/rings/placement/createPlacement';
import type { Placement } from '../../../src/domain/rings/placement/placement';
import { readPools } from '../../../src/domain/rings/proxies/readPools';
import { askHaproxy } from '../../tools/placement/haproxy';
import { addressInNginx, askNginx } from '../../tools/placement/nginx';
import { askTwemproxy, listenAsMemcached } from '../../tools/placement/twemproxy';
import { addressKeys, pickPoolSize, sample, SEED, servers, transportKeys } from './samples';

/** Number of pools per file. Each uses a different mix of the syntax that the program allows. */
const POOLS = 30;
const random = new Random(SEED + 7);
const keys = transportKeys(random);
const clients = addressKeys(random, 100);
const flip = (): boolean => random.below(2) === 0;
const pick = (texts: readonly string[]): string => random.pick(texts) ?? '';
const numbers = [...Array(POOLS).keys()];

/** Builds a placement for each pool in a configuration file. */
export function placementsIn(text: string, fileName: string, release?: string): Placement[] {
  return readPools(text, fileName).map((pool) => {
    if ('reason' in pool) throw new Error(`${pool.name}: ${pool.reason}`);

    const hasRelease = release !== undefined && pool.preset === 'haproxy-consistent';
    const options = hasRelease ? { ...pool.options, release } : pool.options;
    const placement = createPlacement(pool.preset, pool.servers, options);
    if (Array.isArray(placement)) throw new Error(`${pool.name}: ${placement[0]?.message}`);
    return placement;
  });
}

/**
 * Asserts that the real program agrees with our placement, and reports the first mismatched key per
 * pool.
 */
function assertUnchanged(
  placements: readonly Placement[],
  real: readonly (readonly string[])[],
  textOf: (owner: Placement['servers'][number]) => string,
  file: string,
  asked = keys,
): void {
  expect(placements.length).toBe(real.length);
  const wrong = placements.flatMap((placement, i) => {
    const owners = [...placement.ownersOf(asked)].map((owner) => placement.servers[owner]);
    // After 20 hashes that hit a server that is down, nginx picks any other.
    const at = asked.findIndex(
      (key, k) =>
        placement.fallbackFor(key) !== 'round robin' &&
        (owners[k] ? textOf(owners[k]) : '') !== real[i]?.[k],
    );
    if (at < 0) return [];
    return `pool ${i}: ${asked[at]?.toString('hex')} is at ${real[i]?.[at]}, we say ${owners[at]?.address}`;
  });
  const message = `repeat with ZKW_SEED=${SEED}\n${file}`;
  expect(wrong, message).toEqual([]);
}

function twemproxyPool(index: number, front: string, addresses: readonly string[]): string {
  const named = index % 3;
  const chosen = sample(random, addresses, pickPoolSize(index, random));
  // Shards can share an address if they all have names.
  const places =
    named === 2
      ? chosen.flatMap((address, i) => (i % 4 === 0 ? [address, address] : address))
      : chosen;
  const lines = places.map((address, i) => {
    const where = `${address.replace(/^\[(.*)\]/, '$1')}:${1 + (flip() ? random.below(9) : 0)}`;
    const hasName = named === 2 || (named === 1 && flip());
    const server = hasName ? `${where} ${pick(['shard', 'a/b#', 'café'])}-${i}` : where;
    return `   - ${pick(['', "'", '"'])}`.concat(server).replace(/(['"])(.*)$/, '$1$2$1');
  });
  const hash = pick(['md5', 'murmur', 'fnv1a_64', 'crc32a', 'hsieh', 'one_at_a_time']);
  return [
    `"pool ${index}": # one of many`,
    `   listen: ${front}`,
    ...(flip() ? [`   hash: ${pick([hash, `"${hash}"`])}`] : []),
    ...(flip() ? [`   hash_tag: ${pick([`'{}'`, '"$$"', '"::"'])}`] : []),
    ...(flip() ? [`   distribution: ${pick(['ketama', 'modula'])}`] : []),
    '   auto_eject_hosts: false',
    '   servers:',
    '     # in no order',
    ...lines,
    '   timeout: 60000',
  ].join('\n');
}

function haproxyBackend(index: number, mock: string): string[] {
  const hash = pick(['sdbm', 'djb2', 'wt6', 'crc32']);
  const type = pick([
    'consistent',
    'map-based',
    `consistent ${hash}`,
    `map-based ${hash} avalanche`,
  ]);
  const size = pickPoolSize(index, random);
  const isInDefaults = index % 4 === 0;
  const ids = index % 3 === 0;
  const settings = [
    `balance ${pick(['hdr(x-key)', 'hash req.fhdr(x-key)'])}`,
    `hash-type ${type}`,
    ...(flip() ? [`default-server weight ${1 + random.below(20)} inter 5s`] : []),
  ];
  const defaults = `d${index}`;
  const lines = Array.from({ length: size }, (_, i) =>
    [
      `server ${pick(['web', 'a.b:', '10.0.0.'])}${i} ${mock}`,
      ...(ids && flip() ? [`id ${1000 * index + i + 1}`] : []),
      ...(flip() ? [`weight ${1 + random.below(30)}${pick(['', '', '.9'])}`] : []),
      ...(flip() ? ['on-error fastinter maxconn 90'] : []),
      ...(i > 0 && random.below(6) === 0 ? [pick(['disabled', 'weight 0', 'backup'])] : []),
      ...(flip() ? ['# id 5 weight 7'] : []),
    ].join(pick([' ', '\t', '  '])),
  );
  const http = ['mode http', ...['connect', 'server'].map((what) => `timeout ${what} 30s`)];
  return isInDefaults
    ? [`defaults ${defaults}`, ...http, ...settings, `backend g${index} from ${defaults}`, ...lines]
    : [`defaults ${defaults}`, ...http, `backend "g${index}"`, ...settings, ...lines];
}

function nginxUpstream(index: number): string {
  const size = pickPoolSize(index, random);
  const list = servers(random, size).map(({ address }, i) => {
    const host = address.replace(/:\d+$/, '');
    const place = [address, address, host, `unix:/nowhere/${host}`][random.below(4)] ?? '';
    const parameters = [
      ...(flip() ? [`weight=${1 + random.below(9)}`] : []),
      'max_fails=0',
      // Mark only one server down. nginx 1.22 falls back to round-robin after 20 failed attempts.
      ...(i === 1 && size > 5 ? ['down'] : []),
    ];
    return `server ${pick([place, `"${place}"`])} ${parameters.join(pick([' ', '\n  ']))};`;
  });
  // A server listed twice gets the sum of both weights.
  const lines = index % 5 === 0 ? [...list, ...list.slice(0, 1)] : list;
  const method = `hash ${pick(['$http_x_key', '"$http_x_key"', '${http_x_key}'])}${pick(['', ' consistent'])};`;
  return [
    `upstream ${pick([`g${index}`, `'g${index}'`])} { # { ;`,
    method,
    ...lines,
    'keepalive 9; }',
  ].join('\n  ');
}

export function testTwemproxyFiles(): void {
  test('interprets nutcracker.yml the same way as twemproxy', async () => {
    const wanted = [
      ...servers(random, 30).map(({ address }) => address),
      ...[1, 2, 3].map((i) => `[::1]:${23_000 + 9 * random.below(800) + i}`),
      ...[1, 2].map((i) => join(tmpdir(), `zkw-${process.pid}-${i}.sock`)),
    ];
    const backends = await listenAsMemcached(wanted);
    const { addresses } = backends;
    let text = '';
    try {
      const answers = await askTwemproxy(keys, POOLS, (front) => {
        text = numbers.map((i) => twemproxyPool(i, front(i), addresses)).join('\n');
        return text;
      });
      const real = answers.map((list) => list.map((number) => addresses[number] ?? ''));
      assertUnchanged(placementsIn(text, 'nutcracker.yml'), real, ({ address }) => address, text);
    } finally {
      backends.close();
    }
  });
}

/** @param release the ring that this HAProxy builds */
export function testHaproxyFiles(release: string): void {
  test('interprets haproxy.cfg the same way as HAProxy', async () => {
    let text = '';
    const kinds = numbers.map(() => 'header' as const);
    const names = await askHaproxy(keys, kinds, (mock) => {
      const lines = numbers.flatMap((i) => haproxyBackend(i, mock));
      text = lines.join('\n');
      return lines;
    });
    assertUnchanged(
      placementsIn(text, 'haproxy.cfg', release),
      names,
      ({ name = '' }) => name,
      text,
    );
  });

  test('interprets balance source and backup servers the same way as HAProxy', async () => {
    const backends = [
      ['', 'weight 3', 'disabled no-backup', 'backup', 'weight 2'],
      ['hash-type consistent', '', 'weight 9', 'backup', 'id 77'],
      ['', 'disabled', 'backup', 'backup'],
      ['', 'check disabled', 'track s0', '', ''],
      ['option allbackups', 'weight 0', 'backup', 'backup weight 2'],
    ];
    let text = '';
    const kinds = backends.map(() => 'header' as const);
    const names = await askHaproxy(clients, kinds, (mock) => {
      const lines = backends.flatMap(([setting = '', ...list], i) => [
        `backend g${i}`,
        'balance source',
        setting,
        ...list.map((keywords, k) => `server s${k} ${mock} ${keywords}`),
      ]);
      text = lines.join('\n');
      return lines;
    });
    assertUnchanged(
      placementsIn(text, 'haproxy.cfg', release),
      names,
      ({ name = '' }) => name,
      text,
      clients,
    );
  });
}

export function testNginxFiles(): void {
  test('interprets nginx.conf the same way as nginx', async () => {
    const text = numbers.map(nginxUpstream).join('\n');
    const tried = await askNginx(keys, POOLS, text);
    const textOf = ({ address }: { address: string }): string => addressInNginx(address);
    assertUnchanged(placementsIn(`http {\n${text}\n}`, 'nginx.conf'), tried, textOf, text);
  });

  test('interprets ip_hash and $binary_remote_addr the same way as nginx', async () => {
    const methods = ['ip_hash;', 'hash $binary_remote_addr;', 'hash $remote_addr consistent;'];
    const upstreams = [...methods, ...methods].map((method, i) =>
      nginxUpstream(i).replace(/hash .*;/, () => method),
    );
    const text = upstreams.join('\n');
    const tried = await askNginx(clients, upstreams.length, text);
    const textOf = ({ address }: { address: string }): string => addressInNginx(address);
    assertUnchanged(placementsIn(text, 'nginx.conf'), tried, textOf, text, clients);
  });
}
