// @ts-check
/**
 * A fake `kubectl` on the PATH. It lists contexts and StatefulSets, prints logs, and forwards a port
 * to a local server until a connection is refused, like the real command.
 */

import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/**
 * @param {{ pods: Record<string, number>, statefulSets: object[] }} cluster `pods` maps pod names
 *   to local ports
 */
export async function installKubectl(cluster) {
  const folder = await mkdtemp(join(tmpdir(), 'zkw-kubectl-'));
  const file = join(folder, 'kubectl');
  await writeFile(
    file,
    `#!/usr/bin/env node\n(${main.toString()})(${JSON.stringify(cluster)}, process.argv.slice(2));\n`,
  );
  await chmod(file, 0o755);
  const path = process.env['PATH'];
  process.env['PATH'] = `${folder}:${path}`;
  return {
    stop: async () => {
      process.env['PATH'] = path;
      await rm(folder, { recursive: true, force: true });
    },
  };
}

/** @param {Parameters<typeof installKubectl>[0]} cluster @param {string[]} args */
function main({ pods, statefulSets }, args) {
  const net = require('node:net');
  const words = args.filter((arg) => !arg.startsWith('--')).join(' ');
  /** @param {string} message */
  const fail = (message) => {
    console.error(message);
    process.exit(1);
  };

  if (words === 'config current-context') return console.log('test@cluster');
  if (words === 'config get-contexts') return console.log('other\ntest@cluster');
  if (!args.includes('--context=test@cluster')) return fail('error: context does not exist');
  if (words === 'get statefulsets') return console.log(JSON.stringify({ items: statefulSets }));
  if (words.startsWith('logs pod/') && pods[words.slice('logs pod/'.length)]) {
    return console.log(args.includes('--previous') ? 'previous' : 'current');
  }

  const [, pod = '', from, to] = /^port-forward pod\/(\S+) (\d*):(\d+)$/.exec(words) ?? [];
  const port = pods[pod];
  if (!port) return fail(`Error from server (NotFound): pods "${pod}" not found`);

  const server = net.createServer((socket) => {
    const upstream = net.connect(port, '127.0.0.1');
    upstream.on('error', () => fail('error: lost connection to pod'));
    socket.on('error', () => upstream.destroy());
    socket.pipe(upstream).pipe(socket);
  });
  // Wrapper scripts and credential plugins print before the port is bound.
  console.log('Refreshing the access token');
  setTimeout(() => {
    server.listen(Number(from), '127.0.0.1', () => {
      const bound = /** @type {import('node:net').AddressInfo} */ (server.address()).port;
      console.log(`Forwarding from 127.0.0.1:${bound} -> ${to}`);
    });
  }, 100);
}
