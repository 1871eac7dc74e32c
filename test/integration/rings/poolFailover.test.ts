import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { poolConfig } from '../../../src/domain/capacity/config/targets/pool';
import { isProblems } from '../../../src/domain/common/problem';
import { createPlacement } from '../../../src/domain/rings/placement/createPlacement';
import { withDaemon } from '../../tools/placement/daemon';
import { withDirectory } from '../../tools/placement/temporary';
import { listenAsMemcached } from '../../tools/placement/twemproxy';
import { freePorts } from '../../tools/zookeeper/ports.mjs';

const KEYS = Array.from({ length: 100 }, (_, index) => `/user/${index * 7919}`);
/** The index of the server that doesn't listen. The others reply with their index. */
const FAILED = 3;

interface Proxy {
  readonly preset: string;
  readonly listen: (addresses: readonly string[]) => Promise<void>;
  /** Completes the generated text, as its comments say. */
  configure(pool: string, front: string, directory: string): string;
  command(file: string, directory: string, statsPort: string): string[];
  request(key: string): string;
}

async function listenAsWebServers(addresses: readonly string[]): Promise<void> {
  for (const [index, address] of addresses.entries()) {
    const server = createServer((_, response) => response.end(`\r\n${index}\r\nEND\r\n`));
    onTestFinished(() => void server.close());
    await once(server.listen(Number(address.split(':')[1]), '127.0.0.1'), 'listening');
  }
}

const PROXIES: Record<string, Proxy> = {
  twemproxy: {
    preset: 'twemproxy-ketama',
    async listen(addresses) {
      const backends = await listenAsMemcached(addresses);
      onTestFinished(() => backends.close());
    },
    configure: (pool, front) => pool.replace('127.0.0.1:22121', front),
    command: (file, _, statsPort) => [
      'nutcracker',
      '-o',
      '/dev/stderr',
      '-c',
      file,
      '-a',
      '127.0.0.1',
      '-s',
      statsPort,
    ],
    request: (key) => `get ${key}\r\n`,
  },
  HAProxy: {
    preset: 'haproxy-consistent',
    listen: listenAsWebServers,
    configure: (pool, front) =>
      `frontend front\nmode http\ntimeout client 30s\nbind ${front}\ndefault_backend pool\n${pool}`,
    command: (file) => ['haproxy', '-db', '-f', file],
    request: (key) => `GET / HTTP/1.0\r\nx-key: ${key}\r\n\r\n`,
  },
  nginx: {
    preset: 'nginx-consistent',
    listen: listenAsWebServers,
    configure: (pool, front, directory) =>
      [
        `daemon off; master_process off; pid ${directory}/pid; events {} http { access_log off;`,
        ...['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
          (name) => `${name}_temp_path ${directory}/${name};`,
        ),
        pool,
        `server { listen unix:${front}; location / { proxy_pass http://pool;`,
        /Also set "(.*)"/.exec(pool)?.[1] ?? '',
        '} } }',
      ].join('\n'),
    command: (file, directory) => ['nginx', '-p', directory, '-e', 'stderr', '-c', file],
    request: (key) => `GET ${key} HTTP/1.0\r\n\r\n`,
  },
};

/** Returns the index of the server that replied, or undefined if the proxy reported an error. */
async function ask(front: string, request: string): Promise<number | undefined> {
  const socket = connect({ path: front });
  socket.write(request);
  let reply = '';
  for await (const data of socket) if (/END\r\n|SERVER_ERROR/.test((reply += data))) break;
  const index = /^(\d)\r\nEND/m.exec(reply)?.[1];
  return index === undefined ? undefined : Number(index);
}

describe.each(Object.entries(PROXIES))('a pool generated for %s', (_, proxy) => {
  /** Runs the proxy while one server is down. `check` gets each key's owner while all are up. */
  async function withFailedServer(
    ejects: boolean,
    check: (owners: number[], askAll: () => Promise<(number | undefined)[]>) => Promise<void>,
  ): Promise<void> {
    const [statsPort, ...ports] = await freePorts(5);
    const servers = ports.map((port) => ({ address: `127.0.0.1:${port}` }));
    const pool = poolConfig({ preset: proxy.preset, servers, ejects });
    const placement = createPlacement(proxy.preset, servers);
    if (isProblems(pool) || isProblems(placement)) throw new Error('The pool is invalid');
    const owners = [...placement.ownersOf(KEYS.map((key) => Buffer.from(key)))];
    expect(owners).toContain(FAILED);
    await proxy.listen(servers.slice(0, FAILED).map(({ address }) => address));
    await withDirectory(async (directory) => {
      const file = join(directory, pool.fileName);
      const front = join(directory, 'front');
      await writeFile(file, proxy.configure(pool.text, front, directory));
      const askAll = () => Promise.all(KEYS.map((key) => ask(front, proxy.request(key))));
      const command = proxy.command(file, directory, String(statsPort));
      await withDaemon(command, directory, { path: front }, () => check(owners, askAll));
    });
  }

  it('moves only the keys of a failed server, if it is a cache', () =>
    withFailedServer(true, async (owners, askAll) => {
      const expected = owners.map((owner): unknown =>
        owner === FAILED ? expect.any(Number) : owner,
      );
      await expect.poll(askAll).toEqual(expected);
    }));

  it('sends no key of a failed server to another, if it is a data store', () =>
    withFailedServer(false, async (owners, askAll) => {
      const expected = owners.map((owner) => (owner === FAILED ? undefined : owner));
      expect(await askAll()).toEqual(expected);
      // By now, the proxy has seen enough failures to eject the server.
      expect(await askAll()).toEqual(expected);
    }));
});
