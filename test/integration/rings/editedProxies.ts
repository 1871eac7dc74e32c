/** Runs a real proxy with an edited configuration, in front of mocks that name themselves. */

import { once } from 'node:events';
import { rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { load } from 'js-yaml';
import { EMPTY_WHAT_IF, type WhatIf } from '../../../src/domain/rings/placement/whatIf';
import { draftEdit, type PoolEdit } from '../../../src/domain/rings/proxies/edit/editPool';
import { readPools } from '../../../src/domain/rings/proxies/readPools';
import { withDaemon } from '../../tools/placement/daemon';
import { pipeline } from '../../tools/placement/pipeline';
import { listenAsMemcached } from '../../tools/placement/twemproxy';
import { freePorts } from '../../tools/zookeeper/ports.mjs';
import type { EditedConfig } from './editedConfigs';
import { PROXIES } from './proxyPrograms';

const MOCKS = 48;

/** Each mock answers with its own index. */
const mocks = { http: [] as readonly string[], memcached: [] as readonly string[] };

/** Starts the mocks. Returns the function that stops them, as `beforeAll` expects. */
export async function startMocks() {
  const listeners = Array.from({ length: MOCKS }, (_, i) =>
    createServer((_request, response) => response.writeHead(204, { 'x-mock': i }).end()),
  );
  await Promise.all(listeners.map((it) => once(it.listen(0, '127.0.0.1'), 'listening')));
  mocks.http = listeners.map((it) => `127.0.0.1:${(it.address() as AddressInfo).port}`);
  const memcached = await listenAsMemcached(
    (await freePorts(MOCKS)).map((it) => `127.0.0.1:${it}`),
  );
  mocks.memcached = memcached.addresses;
  return () => {
    for (const listener of listeners) listener.close();
    memcached.close();
  };
}

export const mocksOf = ({ program }: Pick<EditedConfig, 'program'>) =>
  program === 'twemproxy' ? mocks.memcached : mocks.http;
const portOf = (address = ''): string => address.replace(/.*:/, '');

/** Fills in a configuration, and returns the functions that edit it and run its program. */
export function prepare(config: EditedConfig, directory: string) {
  const { program, isEmbedded, parameters = '' } = config;
  const addresses = mocksOf(config);
  const front = join(directory, 'front');
  const site = `server { listen unix:${front}; location / { proxy_pass http://web; } }`;
  const nginxFile = [
    `daemon off; master_process off; pid ${directory}/pid; events {} http { access_log off;`,
    'set_real_ip_from unix:; real_ip_header X-Key;',
    ...['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
      (it) => `${it}_temp_path ${directory};`,
    ),
    `${config.text}${site} }\n`,
  ].join('\n');
  const own = (program === 'nginx' ? nginxFile : config.text)
    .replaceAll('@front', front)
    .replace(/@port(\d)/g, (_, n: string) => portOf(addresses[Number(n) - 1]))
    .replace(/@(\d)/g, (_, n: string) => addresses[Number(n) - 1] ?? '');
  const name = program === 'twemproxy' ? 'proxy.yml' : 'proxy.conf';
  const source = isEmbedded
    ? {
        text: `kind: ConfigMap\ndata:\n  ${name}: |\n${own.replace(/^(?=.)/gm, '    ')}  b: c\n`,
        file: 'map.yaml',
      }
    : { text: own, file: name };

  function edit(changes: Partial<WhatIf>): PoolEdit {
    const draft = draftEdit({ ...source, pool: 'web' }, { ...EMPTY_WHAT_IF, ...changes });
    const added = addresses.slice(MOCKS - draft.newServers.count);
    return draft.finish({
      addresses: added,
      names: draft.newServers.suggestNames(),
      parameters: parameters ? added.map((it) => parameters.replace('@new', portOf(it))) : [],
    });
  }

  /** Returns the address that answers each key. A key is also the request's client and cookie. */
  async function ask(text: string, keys: readonly string[]): Promise<(string | undefined)[]> {
    const file = join(directory, name);
    const embedded = isEmbedded ? (load(text) as { data: Record<string, string> }).data : undefined;
    await writeFile(file, embedded?.[name] ?? text);
    const [statsPort] = await freePorts(1);
    const command = PROXIES[program]?.command(file, directory, String(statsPort)) ?? [];
    const toRequest = (key: string): string =>
      program === 'twemproxy'
        ? `get ${key}\r\n`
        : `GET ${key.startsWith('/') ? key : '/'} HTTP/1.1\r\nHost: a\r\nX-Key: ${key}\r\nCookie: SRV=${key}\r\n\r\n`;
    const answer = program === 'twemproxy' ? /^(\d+)\r\nE/gm : /x-mock: (\d+)\r/g;
    const requests = keys.map((key) => Buffer.from(toRequest(key)));
    // A socket's file outlives its program, and nginx won't replace it.
    await rm(front, { force: true });
    const indexes = await withDaemon(command, directory, { path: front }, () =>
      pipeline({ path: front }, requests, (request) => request, answer),
    );
    return indexes.map((index) => addresses[Number(index)]);
  }

  const pool = readPools(source.text, source.file).find((it) => it.name === 'web');
  if (!pool || 'reason' in pool) throw new Error(pool?.reason);
  return { source, pool, edit, ask };
}
