// Runs real proxies with generated pools.

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { withDaemon } from '../../tools/placement/daemon';
import { withDirectory } from '../../tools/placement/temporary';
import { freePorts } from '../../tools/zookeeper/ports.mjs';

interface Proxy {
  readonly preset: string;
  /** Completes the generated text, as its comments say. */
  configure(pool: string, front: string, directory: string): string;
  command(file: string, directory: string, statsPort: string): string[];
}

export const PROXIES: Record<string, Proxy> = {
  twemproxy: {
    preset: 'twemproxy-ketama',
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
  },
  HAProxy: {
    preset: 'haproxy-consistent',
    configure: (pool, front) =>
      `frontend front\nmode http\ntimeout client 30s\nbind ${front}\ndefault_backend pool\n${pool}`,
    command: (file) => ['haproxy', '-db', '-f', file],
  },
  nginx: {
    preset: 'nginx-consistent',
    configure: (pool, front, directory) =>
      [
        `daemon off; master_process off; pid ${directory}/pid; events { worker_connections 1000; } http { access_log off;`,
        ...['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
          (name) => `${name}_temp_path ${directory}/${name};`,
        ),
        pool,
        `server { listen unix:${front}; location / { proxy_pass http://pool;`,
        /Also set "(.*)"/.exec(pool)?.[1] ?? '',
        '} } }',
      ].join('\n'),
    command: (file, directory) => ['nginx', '-p', directory, '-e', 'stderr', '-c', file],
  },
};

/**
 * Runs a proxy for the duration of `use`, which gets the path of its Unix socket.
 * @param text generated for a pool named `pool`
 */
export function withProxy(
  proxy: Proxy,
  text: string,
  use: (front: string) => Promise<void>,
): Promise<void> {
  return withDirectory(async (directory) => {
    const [statsPort] = await freePorts(1);
    const file = join(directory, 'config');
    const front = join(directory, 'front');
    await writeFile(file, proxy.configure(text, front, directory));
    const command = proxy.command(file, directory, String(statsPort));
    await withDaemon(command, directory, { path: front }, () => use(front));
  });
}
