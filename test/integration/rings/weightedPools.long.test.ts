/** Lets real proxies judge the verdict and the remedy for weighted pools, with each server dead in turn. */

import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { expect, it } from 'vitest';
import { httpRequest, pipeline } from '../../tools/placement/pipeline';
import { PROXIES, withProxy } from './proxyPrograms';
import { zkw } from './zkwRing';

const CAPACITY = 1_000;
const GOAL = 0.7;
const KEYS = Array.from({ length: 2_000 }, (_, i) =>
  Buffer.from(`/${createHash('sha1').update(String(i)).digest('hex').slice(0, 12)}`),
);

/** The proxies hash these addresses, so free ports would give each run another ring. */
const hostOf = (server: number): string => `127.0.1.${server + 1}`;
const PORT = 15_421;

interface Pool {
  readonly program: 'nginx' | 'HAProxy' | 'twemproxy';
  readonly settings: string;
  readonly weights: readonly number[];
}

interface Headroom {
  readonly verdict: string;
  readonly worstFailure: { readonly utilization: number };
  readonly serversToAdd: number;
  readonly setting?: { readonly line: string; readonly scope: string; readonly factor?: number };
  readonly needs: readonly { readonly weight: number; readonly capacity: number }[];
  readonly lines: readonly string[];
}

function write({ program, settings, weights }: Pool): string {
  const each = (line: (address: string, weight: number, index: number) => string): string[] =>
    weights.map((weight, i) => line(`${hostOf(i)}:${PORT}`, weight, i));
  const lines = {
    nginx: [
      'keepalive_requests 99999; proxy_http_version 1.1; proxy_set_header Connection "";',
      `upstream pool {\n${settings}`,
      ...each((address, weight) => `server ${address} weight=${weight};`),
      'keepalive 32;\n}',
    ],
    HAProxy: [
      'defaults\n mode http\n timeout connect 30s\n timeout server 30s\n retries 0',
      `backend pool\n balance uri\n ${settings}`,
      ...each((address, weight, i) => ` server s${i} ${address} weight ${weight} check inter 500`),
    ],
    twemproxy: [
      'pool:\n  listen: 127.0.0.1:22121\n  auto_eject_hosts: true\n  timeout: 60000',
      `  server_failure_limit: 1\n  server_retry_timeout: 600000\n  ${settings}\n  servers:`,
      ...each((address, weight) => `  - ${address}:${weight}`),
    ],
  };
  return `${lines[program].join('\n')}\n`;
}

const HTTP = {
  request: httpRequest('', 'uri'),
  requestEnd: '\r\n\r\n',
  reply: (value: string) => `HTTP/1.1 200 OK\r\ncontent-length: ${value.length}\r\n\r\n${value}`,
};
const MEMCACHED = {
  request: (key: Uint8Array) => Buffer.from(`get ${Buffer.from(key).toString()}\r\n`),
  requestEnd: '\r\n',
  reply: (value: string) => `VALUE k 0 ${value.length}\r\n${value}\r\nEND\r\n`,
};

/** Starts a backend that answers every request with its index. */
const listen = (server: number, { requestEnd, reply }: typeof HTTP) =>
  createServer({ noDelay: true }, (socket) => {
    let rest = '';
    socket.on('error', () => {});
    socket.on('data', (data) => {
      const requests = (rest + String(data)).split(requestEnd);
      rest = requests.pop() ?? '';
      socket.write(reply(`@${server};`).repeat(requests.length));
    });
  }).listen(PORT, hostOf(server));

/** Returns each server's real share of the keys while the one with the index `dead` doesn't listen. */
async function measureShares(pool: Pool, dead?: number): Promise<number[]> {
  const proxy = PROXIES[pool.program];
  if (!proxy) throw new Error(`No proxy is named ${pool.program}`);

  const protocol = pool.program === 'twemproxy' ? MEMCACHED : HTTP;
  const backends = pool.weights.flatMap((_, i) => (i === dead ? [] : listen(i, protocol)));
  let owners: string[] = [];
  try {
    await Promise.all(backends.map((backend) => once(backend, 'listening')));
    await withProxy(proxy, write(pool), async (path) => {
      // A failed request has an empty owner.
      const route = (keys: Buffer[]) =>
        pipeline({ path }, keys, protocol.request, /@(\d+);|SERVER_ERROR|HTTP\/1\.. 5/g);
      // Requests fail until the proxy has noticed the dead server.
      await expect.poll(() => route(KEYS.slice(0, 300)), { timeout: 30_000 }).not.toContain('');
      owners = await route(KEYS);
    });
  } finally {
    await Promise.all(backends.map((backend) => once(backend.close(), 'close')));
  }

  expect(owners).not.toContain('');
  return pool.weights.map((_, i) => owners.filter((it) => it === String(i)).length / KEYS.length);
}

/** Returns each server's highest real request rate, with all up or with any one dead. */
async function measurePeaks(pool: Pool, requests: number): Promise<number[]> {
  const runs = [await measureShares(pool)];
  for (const dead of pool.weights.keys()) runs.push(await measureShares(pool, dead));
  return pool.weights.map((_, i) => requests * Math.max(...runs.map((shares) => shares[i] ?? NaN)));
}

/** Changes a pool as advised. The new servers' weight comes from the text that the user reads. */
function followRemedy(pool: Pool, { setting, serversToAdd, lines }: Headroom): Pool {
  const newWeight = Number(/(?:with|need) weight (\d+)\./.exec(lines.join())?.[1]);
  return {
    ...pool,
    settings: setting?.scope === 'pool' ? `${pool.settings}\n  ${setting.line}` : pool.settings,
    weights: [
      ...pool.weights.map((weight) => weight * (setting?.factor ?? 1)),
      ...Array<number>(serversToAdd).fill(newWeight),
    ],
  };
}

it.each([
  ['nginx', 'hash $request_uri consistent;', [2, 2, 1, 1], 2_400],
  ['nginx', 'hash $request_uri consistent;', [10, 10, 10, 1], 1_200],
  ['nginx', 'hash $request_uri;', [3, 4, 4], 1_800],
  ['HAProxy', 'hash-type consistent', [1, 2, 1], 1_800],
  ['HAProxy', 'hash-type consistent', [75, 50, 50, 0], 1_500],
  ['HAProxy', 'hash-type consistent', [2, 2, 2, 2, 2, 2, 1, 1], 4_200],
  ['HAProxy', 'hash-type map-based', [5, 3, 2], 1_500],
  ['twemproxy', 'distribution: ketama', [1, 1, 1, 2], 2_000],
  ['twemproxy', 'distribution: ketama', [8, 8, 16, 32], 5_000],
  ['twemproxy', 'distribution: modula', [2, 1, 1], 1_500],
] as const)(
  '%s with %s and the weights %j has our worst failure, and the remedy is enough',
  { timeout: 180_000 },
  async (program, settings, weights, requests) => {
    const pool = { program, settings, weights };
    const files = { pool: write(pool), keys: KEYS.join('\n') };
    const flags = [`--requests=${requests}`, `--capacity=${CAPACITY}`, '--json'];
    const { stdout } = await zkw('shares', files, ...flags);
    const { headroom } = JSON.parse(stdout) as { headroom: Headroom };

    const peaks = await measurePeaks(pool, requests);
    const worst = Math.max(...peaks) / CAPACITY;
    expect(Math.abs(headroom.worstFailure.utilization - worst)).toBeLessThanOrEqual(0.01);
    expect(headroom.verdict === 'enough').toBe(worst <= GOAL);
    for (const [i, peak] of peaks.entries()) {
      const need = headroom.needs.find(({ weight }) => weight === weights[i])?.capacity ?? 0;
      expect(need).toBeGreaterThanOrEqual(Math.floor(peak / GOAL));
    }

    const cured = await measurePeaks(followRemedy(pool, headroom), requests);
    expect(Math.max(...cured) / CAPACITY).toBeLessThanOrEqual(GOAL);
  },
);
