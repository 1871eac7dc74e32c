/** The pools that the search is run on. */

import { createRandom, range } from './numbers';
import type { Pool, Server } from './pool';

type Kind = Pick<Pool, 'program' | 'method' | 'hash'>;

const KETAMA: Kind = { program: 'twemproxy', method: 'ketama', hash: 'fnv1a_64' };
const MODULA: Kind = { ...KETAMA, method: 'modula' };
const HAPROXY_RING: Kind = { program: 'haproxy', method: 'consistent', hash: 'uri+' };
const HAPROXY_MAP: Kind = { program: 'haproxy', method: 'map-based', hash: 'uri' };
const HAPROXY_ROBIN: Kind = { ...HAPROXY_MAP, method: 'round-robin' };
const NGINX_RING: Kind = { program: 'nginx', method: 'consistent', hash: '$request_uri' };
const NGINX_ROBIN: Kind = { ...NGINX_RING, method: 'round-robin' };
const IP_HASH: Kind = { program: 'nginx', method: 'ip_hash', hash: 'ip_hash' };

/** Parses `ADDRESS[=WEIGHT][/NAME]`. */
function parseServer(text: string): Server {
  const [, address = '', weight = 1, name] = /^([^=/]+)(?:=(\d+))?(?:\/(.+))?$/.exec(text) ?? [];
  return { address, weight: Number(weight), name };
}

const withFailover = (kind: Kind, servers: string): Pool => ({
  ...kind,
  failsOver: true,
  servers: servers.split(' ').map(parseServer),
});
const withoutFailover = (kind: Kind, servers: string): Pool => ({
  ...withFailover(kind, servers),
  failsOver: false,
});

/** Repeats a server, with `#` counting from 1. */
const repeat = (count: number, server: string): string =>
  range(count)
    .map((i) => server.replaceAll('#', String(i + 1)))
    .join(' ');

/** The shapes of pools in public config files, issues and manuals. */
export const PUBLIC_POOLS: readonly Pool[] = [
  withoutFailover(
    KETAMA,
    '127.0.0.1:6380/server1 127.0.0.1:6381/server2 127.0.0.1:6382/server3 127.0.0.1:6383/server4',
  ),
  withFailover(KETAMA, '127.0.0.1:11212 127.0.0.1:11213'),
  withoutFailover(KETAMA, '127.0.0.1:6379 127.0.0.1:6660 127.0.0.1:6661'),
  withoutFailover(KETAMA, '127.0.0.1:6379/server1 127.0.0.1:7001=2/server2'),
  withoutFailover(
    { ...KETAMA, hash: 'crc32a' },
    '127.0.0.1:6380 127.0.0.1:6381 127.0.0.1:6382 127.0.0.1:6383',
  ),
  withFailover(MODULA, repeat(4, 'redis#:6379')),
  withFailover({ ...KETAMA, hash: 'crc32' }, repeat(4, 'redis#:6379/server#')),
  withFailover(KETAMA, '127.0.0.1:6379/server0 10.0.0.1:6379/server1'),
  withFailover(KETAMA, repeat(15, 'cache-#:11211')),
  withoutFailover(HAPROXY_RING, '192.168.56.22:8010 192.168.56.22:8011 192.168.56.22:8012'),
  withFailover({ ...HAPROXY_RING, hash: 'source+' }, '127.0.0.1:80 127.0.0.1:81'),
  withFailover(HAPROXY_RING, repeat(10, '10.1.1.#:80')),
  withFailover({ ...HAPROXY_MAP, hash: 'source' }, repeat(3, 'node#:1883')),
  withFailover(HAPROXY_ROBIN, '192.168.1.10:8080=3 192.168.1.11:8080=2'),
  withFailover(HAPROXY_ROBIN, 'node1:1883=5 node2:1883=2 node3:1883=3'),
  withFailover(HAPROXY_ROBIN, '127.0.0.1:8888 127.0.0.1:9999'),
  withFailover(NGINX_RING, repeat(3, 'backend#.example.com')),
  withFailover(NGINX_RING, repeat(2, 'backend#.example.com')),
  withFailover(NGINX_RING, repeat(3, '10.0.0.#:3000')),
  withFailover(NGINX_RING, '192.168.46.111:80 192.168.46.110:80'),
  withFailover(IP_HASH, repeat(3, '10.0.0.#:3000')),
];

/** The fraction of each program's public pools that lack failover. */
const SHARE_WITHOUT_FAILOVER = { twemproxy: 0.5, haproxy: 0.15, nginx: 0 };
const SHARE_WITH_WEIGHTS = 0.2;

/** Generates pools of 5 to 12 servers, because most public examples are smaller. */
export function generatePools(count: number, seed: number): Pool[] {
  const random = createRandom(seed);
  const pick = <T>(choices: readonly T[]): T | undefined =>
    choices[Math.floor(random() * choices.length)];
  const kinds = [HAPROXY_RING, NGINX_RING, KETAMA, HAPROXY_MAP, MODULA, NGINX_ROBIN];
  return range(count).map((index) => {
    const kind = kinds[index % kinds.length] ?? KETAMA;
    const network = Math.floor(90 * random());
    const weights =
      random() < SHARE_WITH_WEIGHTS
        ? pick([
            [1, 2],
            [2, 3, 5],
            [10, 10, 10, 1],
          ])
        : [1];
    const failsOver = random() >= SHARE_WITHOUT_FAILOVER[kind.program];
    const servers = range(pick([5, 6, 7, 8, 10, 12]) ?? 0).map((i) => ({
      address: `10.${network}.0.${11 + i}:8080`,
      weight: weights?.[i % weights.length] ?? 1,
    }));
    return { ...kind, failsOver, servers };
  });
}
