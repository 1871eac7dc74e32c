/**
 * A mock API server for the real kubectl, whose pods are local ports. It forwards as the kubelet does
 * (`portforward/httpstream.go`), and reports errors in containerd's words.
 */

import { once } from 'node:events';
import { mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { createServer as createPlainServer, type IncomingMessage } from 'node:http';
import { createServer } from 'node:https';
import { type AddressInfo, connect, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { basename, delimiter, join } from 'node:path';
import type { Duplex } from 'node:stream';
import { constants, deflateRawSync } from 'node:zlib';
import { vi } from 'vitest';
import { makeTlsFiles } from '../../integration/tlsFiles';
import { ensureKubectl } from './realKubectl.mjs';

/**
 * The ways to reach the cluster, each a context of its own: `direct`, through an HTTP proxy, with a
 * credential plugin that fails, and with one that waits for the user.
 */
export type ContextKind = 'direct' | 'proxied' | 'expired' | 'waiting';

const FIN = 1;
const SYN_STREAM = 0x8003_0001;
const SYN_REPLY = 0x8003_0002;
const POD_PATH = /^\/api\/v1\/namespaces\/data\/pods\/([^/?]+)(\/portforward)?/;
const REFUSED =
  'error forwarding port 2181 to pod 5f3a, uid : failed to connect to localhost:2181 inside namespace "5f3a", IPv4: dial tcp4 127.0.0.1:2181: connect: connection refused';

const DISCOVERY: Readonly<Record<string, object>> = {
  '/api': { kind: 'APIVersions', versions: ['v1'] },
  '/apis': { kind: 'APIGroupList', groups: [] },
  '/api/v1': {
    kind: 'APIResourceList',
    groupVersion: 'v1',
    resources: [
      { name: 'pods', singularName: 'pod', namespaced: true, kind: 'Pod', verbs: ['get'] },
    ],
  },
};

/** The scripts of the credential plugins. The second one ends with the kubectl that has started it. */
const PLUGINS = {
  expired: 'echo >> "$0"; echo "Token has expired" >&2; exit 255',
  waiting: 'echo "Enter the code ABCD-1234" >&2; while kill -0 $PPID 2>&-; do sleep 1; done',
};

/**
 * Starts the cluster, and puts kubectl, also as `kubectl.exe`, and its config into the environment.
 * @param pods the local port of each pod in the namespace `data`. The node fails for any other pod
 */
export async function startMockCluster(pods: Readonly<Record<string, number>>) {
  const folder = await mkdtemp(join(tmpdir(), 'zkw-cluster-'));
  const tls = await makeTlsFiles();
  const [key, cert] = await Promise.all(
    ['server.key', 'server.crt'].map((name) => readFile(tls.file(name))),
  );
  const api = createServer({ key, cert }, ({ url = '' }, response) => {
    const [, name] = POD_PATH.exec(url) ?? [];
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name, namespace: 'data' } };
    const body = name
      ? { ...pod, status: { phase: 'Running' } }
      : DISCOVERY[url.split('?')[0] ?? ''];
    response.writeHead(body ? 200 : 404, { 'content-type': 'application/json' });
    response.end(JSON.stringify(body ?? {}));
  });
  api.on('upgrade', (request: IncomingMessage, socket: Duplex) => forward(pods, request, socket));

  const proxy = createPlainServer().on('connect', (_, socket: Socket) => {
    socket.on('error', () => socket.destroy()).write('HTTP/1.1 200 OK\r\n\r\n');
    api.emit('connection', socket);
  });
  const [apiPort, proxyPort] = await Promise.all([listen(api), listen(proxy)]);

  const contextOf = (kind: ContextKind): string => `${basename(folder)}-${kind}`;
  const cluster = { server: `https://127.0.0.1:${apiPort}`, 'insecure-skip-tls-verify': true };
  const runs = join(folder, 'runs');
  const pluginUser = (script: string) => ({
    exec: {
      apiVersion: 'client.authentication.k8s.io/v1',
      interactiveMode: 'Never',
      command: '/bin/sh',
      args: ['-c', script, runs],
    },
  });
  const kinds = ['direct', 'proxied', 'expired', 'waiting'] as const;
  const config = {
    clusters: [
      { name: 'direct', cluster },
      { name: 'proxied', cluster: { ...cluster, 'proxy-url': `http://127.0.0.1:${proxyPort}` } },
    ],
    users: kinds.map((name) => ({
      name,
      user: name === 'expired' || name === 'waiting' ? pluginUser(PLUGINS[name]) : { token: 'any' },
    })),
    contexts: kinds.map((kind) => ({
      name: contextOf(kind),
      context: { cluster: kind === 'proxied' ? kind : 'direct', user: kind },
    })),
  };
  await writeFile(join(folder, 'config'), JSON.stringify(config));
  await writeFile(runs, '');
  for (const name of ['kubectl', 'kubectl.exe']) {
    await symlink(await ensureKubectl(), join(folder, name));
  }

  vi.stubEnv('PATH', folder + delimiter + process.env['PATH']);
  vi.stubEnv('KUBECONFIG', join(folder, 'config'));
  vi.stubEnv('KUBECACHEDIR', join(folder, 'cache'));
  return {
    /** The command lines of the kubectl processes that use this cluster contain this text. */
    mark: basename(folder),
    routeTo: (kind: ContextKind) => ({
      addressMap: { '*': `kubernetes://${contextOf(kind)}/data` },
    }),
    /** Counts the runs of the credential plugin that fails. */
    countSignIns: async () => (await readFile(runs)).length,
    async stop() {
      vi.unstubAllEnvs();
      api.close();
      proxy.close();
      await Promise.all([tls.remove(), rm(folder, { recursive: true })]);
    },
  };
}

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

/** Each forwarded connection is a pair of SPDY streams: first one for errors, then one for data. */
function forward(pods: Readonly<Record<string, number>>, request: IncomingMessage, socket: Duplex) {
  socket.on('error', () => socket.destroy());
  const [, name = ''] = POD_PATH.exec(request.url ?? '') ?? [];
  // kubectl tries WebSockets first, and falls back to SPDY.
  if (request.headers.upgrade !== 'SPDY/3.1') return void socket.end('HTTP/1.1 400 No\r\n\r\n');

  const headers =
    'Connection: Upgrade\r\nUpgrade: SPDY/3.1\r\nX-Stream-Protocol-Version: portforward.k8s.io';
  socket.write(`HTTP/1.1 101 Switching Protocols\r\n${headers}\r\n\r\n`);
  const send = (firstWord: number, flags: number, payload: Buffer = Buffer.alloc(0)): void => {
    const head = Buffer.alloc(8);
    head.writeUInt32BE(firstWord);
    head.writeUInt32BE(flags * 2 ** 24 + payload.length, 4);
    socket.write(Buffer.concat([head, payload]));
  };

  const upstreams = new Map<number, Socket>();
  const open = (stream: number): void => {
    // All header blocks form one zlib stream. Ours have no headers.
    const block = deflateRawSync(Buffer.alloc(4), { finishFlush: constants.Z_SYNC_FLUSH });
    send(
      SYN_REPLY,
      0,
      Buffer.from([0, 0, 0, stream, ...(stream === 1 ? [0x78, 0x9c] : []), ...block]),
    );
    if (stream % 4 !== 3) return;

    const finish = (error: string): void => {
      send(stream, FIN);
      send(stream - 2, FIN, Buffer.from(error));
    };

    const port = pods[name];
    if (port === undefined) return finish('network namespace is closed');

    const upstream = connect(port, '127.0.0.1').on('error', () => {});
    upstream.on('data', (data) => send(stream, 0, data));
    upstream.on('close', (hadError) => finish(hadError && upstream.bytesRead === 0 ? REFUSED : ''));
    socket.on('end', () => upstream.destroy());
    upstreams.set(stream, upstream);
  };

  let unread = Buffer.alloc(0);
  socket.on('data', (chunk: Buffer) => {
    unread = Buffer.concat([unread, chunk]);
    while (unread.length >= 8 && unread.length >= 8 + unread.readUIntBE(5, 3)) {
      const payload = unread.subarray(8, 8 + unread.readUIntBE(5, 3));
      if (unread.readUInt32BE(0) === SYN_STREAM) open(payload.readUInt32BE(0));
      else upstreams.get(unread.readUInt32BE(0))?.write(payload);
      unread = unread.subarray(8 + payload.length);
    }
  });
}
