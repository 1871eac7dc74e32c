import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { withDaemon } from './daemon';
import type { OracleCase, Placements } from './oracle';
import { httpRequest, inParallel, pipeline } from './pipeline';
import { type Replay, replay, type Visit } from './replay';
import { withDirectory } from './temporary';

/**
 * Returns the server that a real HAProxy picks for each key. A case's settings are the `balance`
 * arguments as one string, followed by the `hash-type` arguments. HAProxy hashes only ids and
 * weights, so every server can point to a single mock, which HAProxy also serves.
 * @param keys must not contain control characters, whitespace or commas (which split a header
 *   value). A key that is an IP address also becomes the client's address.
 */
export async function placeWithHaproxy(
  keys: readonly Uint8Array[],
  cases: readonly OracleCase[],
): Promise<Placements> {
  const requests = cases.map(({ settings }) =>
    /^(?:uri|hash (?:url|path))/.test(settings[0] ?? '') ? 'uri' : 'header',
  );
  const names = await askHaproxy(keys, requests, (mock) =>
    cases.flatMap(backend.bind(undefined, mock)),
  );
  return names.map((owners) => owners.map((name) => Number(name.slice(1))));
}

/**
 * Runs HAProxy with the backends returned by `write`, and returns each key's server name per
 * backend. Backend `i` must be named `gi`, and all servers must use the address `mock`.
 */
export function askHaproxy(
  keys: readonly Uint8Array[],
  requests: readonly ('header' | 'uri')[],
  write: (mock: string) => readonly string[],
): Promise<string[][]> {
  return withDirectory(async (directory) => {
    const file = join(directory, 'haproxy.cfg');
    const front = { path: join(directory, 'front') };
    const mock = join(directory, 'mock');
    await writeFile(
      file,
      [...frontends(front.path, mock), ...write(`unix@${mock}`), ''].join('\n'),
    );
    return withDaemon(['haproxy', '-db', '-f', file], directory, front, () =>
      inParallel(8, requests, (kind, group) =>
        pipeline(front, keys, httpRequest(`g${group}`, kind), /x-server: ([^\r]*)\r/g),
      ),
    );
  });
}

/**
 * Replays visits through these backends, whose servers' addresses are replaced with a mock's.
 * @param format the option that sets the log format, such as `httplog`
 */
export function replayInHaproxy(
  backends: string,
  visits: readonly Visit[],
  format: string,
): Promise<Replay> {
  return withDirectory(async (directory) => {
    const file = join(directory, 'haproxy.cfg');
    const path = join(directory, 'front');
    const mock = join(directory, 'mock');
    const lines = [
      // Threads drop log lines when they compete for stdout.
      'global\n  nbthread 1',
      ...frontends(path, mock),
      `  log stdout local0\n  option ${format}`,
      backends.replace(/\S+:80\b/g, `unix@${mock}`),
    ];
    await writeFile(file, `${lines.join('\n')}\n`);
    return withDaemon(['haproxy', '-db', '-f', file], directory, { path }, () =>
      replay(visits, path, join(directory, 'daemon.log')),
    );
  });
}

const frontends = (front: string, mock: string): string[] => [
  'global',
  '  maxconn 4000',
  'defaults',
  '  mode http',
  '  http-reuse always',
  ...['connect', 'client', 'server'].map((what) => `  timeout ${what} 30s`),
  'frontend mock',
  `  bind ${mock}`,
  '  http-request return status 200',
  'frontend front',
  `  bind ${front}`,
  '  http-response set-header x-server %s',
  '  http-request set-src req.hdr_ip(x-key)',
  '  use_backend %[req.hdr(x-group)]',
];

function backend(mock: string, { settings, servers }: OracleCase, index: number): string[] {
  const [balance, ...hashType] = settings;
  return [
    `backend g${index}`,
    `  balance ${balance}`,
    ...(hashType.length > 0 ? [`  hash-type ${hashType.join(' ')}`] : []),
    ...servers.map(({ id, weight, down }, i) =>
      [
        `  server s${i} ${mock}`,
        ...(id === undefined ? [] : [`id ${id}`]),
        ...(weight === undefined ? [] : [`weight ${weight}`]),
        ...(down ? ['disabled'] : []),
      ].join(' '),
    ),
  ];
}
