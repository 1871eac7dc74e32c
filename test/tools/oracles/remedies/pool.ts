/** A proxy's pool, the file that configures it, and the ways in which a user can change it. */

import type { HashName } from './hashes';
import { createRandom, range } from './numbers';

export interface Server {
  readonly address: string;
  /** twemproxy hashes this instead of the address. */
  readonly name?: string | undefined;
  readonly weight: number;
}

export interface Pool {
  readonly program: 'nginx' | 'haproxy' | 'twemproxy';
  readonly method: 'consistent' | 'map-based' | 'ketama' | 'modula' | 'ip_hash' | 'round-robin';
  /** Round robin ignores it. */
  readonly hash: HashName;
  readonly failsOver: boolean;
  readonly servers: readonly Server[];
}

export const findTopWeight = ({ servers }: Pool): number =>
  Math.max(...servers.map(({ weight }) => weight));

export const withWeights = (pool: Pool, change: (weight: number) => number): Pool => ({
  ...pool,
  servers: pool.servers.map((server) => ({ ...server, weight: change(server.weight) })),
});

/**
 * Adds servers whose names look like the pool's own.
 * @param nameSet 0 counts on from the last server. Each higher number gives other names.
 */
export function addServers(pool: Pool, count: number, nameSet: number, weight: number): Pool {
  const last = pool.servers.at(-1) ?? { address: '', weight };
  const [, host = '', port = ''] = /^(.*?)(:\d+)?$/.exec(last.address) ?? [];
  const subnet = 30 + Math.floor(150 * createRandom(1_000 + 77 * nameSet)());
  const rename = (name: string, index: number): string => {
    if (nameSet === 0 && /\d/.test(name)) {
      return name.replace(/\d+(?=\D*$)/, (number) => String(Number(number) + 1 + index));
    }

    return /^[\d.]+$/.test(name)
      ? `10.${100 + nameSet}.${subnet}.${10 + index}`
      : name.replace(/\d*(?=\.|$)/, String(100 * (nameSet + 1) + index));
  };

  const added = range(count).map((index) => ({
    address: rename(host, index) + port,
    name: last.name && rename(last.name, index),
    weight,
  }));
  const isTaken = added.some(({ address }) => pool.servers.some((it) => it.address === address));
  return isTaken
    ? addServers(pool, count, nameSet + 100, weight)
    : { ...pool, servers: [...pool.servers, ...added] };
}

/** Returns the pool as a file of its program. */
export function writeConfig({ program, method, hash, failsOver, servers }: Pool): string {
  const isHashed = method !== 'round-robin';
  const lines = {
    nginx: [
      'upstream web {',
      isHashed ? (method === 'ip_hash' ? 'ip_hash;' : `hash ${hash} consistent;`) : '',
      ...servers.map(({ address, weight }) => `server ${address} weight=${weight};`),
      '}',
    ],
    haproxy: [
      'defaults\n mode http\nbackend web',
      isHashed ? ` balance ${hash.replace('+', '')}\n hash-type ${method}` : ' balance roundrobin',
      ...servers.map(
        ({ address, weight }, i) =>
          ` server s${i} ${address} weight ${weight}${failsOver ? ' check' : ''}`,
      ),
    ],
    twemproxy: [
      `web:\n  listen: 127.0.0.1:22121\n  hash: ${hash}\n  distribution: ${method}`,
      `  timeout: 400\n  auto_eject_hosts: ${failsOver}\n  servers:`,
      ...servers.map(({ address, weight, name = '' }) =>
        `  - ${address}:${weight} ${name}`.trimEnd(),
      ),
    ],
  };
  return `${lines[program].join('\n')}\n`;
}
