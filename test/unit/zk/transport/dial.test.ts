import { once } from 'node:events';
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { codeOf } from '../../../../src/base/assert';
import { sendFourLetterWord } from '../../../../src/zk/admin/fourLetterWords';
import { dial } from '../../../../src/zk/transport/dial';
import { getTunnel } from '../../../../src/zk/transport/tunnel';

/** A server that accepts connections but never replies. */
const sockets: Socket[] = [];
const server = createServer((socket) => {
  socket.on('error', () => {});
  sockets.push(socket);
});

/** Makes `proxy` stand in for the SOCKS listener of the tunnel to `host`. */
const fakeTunnel = (host: string, proxy: Server) =>
  getTunnel({
    name: `SSH to ${host}`,
    prepare: () => ({
      command: [process.execPath, '-e', 'setTimeout(() => {}, 60_000)'],
      waitForEndpoint: async () => {
        await once(proxy.listen(0, '127.0.0.1'), 'listening');
        return { host: '127.0.0.1', port: (proxy.address() as AddressInfo).port };
      },
    }),
  });

/** On Windows, only a connection that allows a shared port uses a SOCKS listener. */
const through = (host: string) => ({ addressMap: { '*': host }, allowSharedPort: true });

beforeEach(async () => {
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
});
afterEach(() => {
  for (const socket of sockets) socket.destroy();
  server.close();
});

test('leaves no connection open when aborted while loading TLS files', async () => {
  const stop = new AbortController();
  const host = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  const tls = {
    get passphrase() {
      stop.abort(new Error('given up'));
      return 'unused';
    },
  };
  const dialled = dial(host, { timeoutMs: 60_000, signal: stop.signal, tls });
  await expect(dialled).rejects.toThrow('given up');
  await expect.poll(() => sockets.every((socket) => socket.destroyed)).toBe(true);
});

test('times out on an unreachable server behind an SSH host', async () => {
  // Stands in for ssh, which sends no reply until the server accepts the connection.
  const ssh = createServer((socket) => void server.emit('connection', socket));
  const tunnel = fakeTunnel('ssh://bastion', ssh);
  const { signal } = new AbortController();
  const options = { timeoutMs: 100, signal, ...through('ssh://bastion') };
  const dialled = dial({ host: 'zk1', port: 2181 }, options);
  await expect(dialled).rejects.toMatchObject({ code: 'ETIMEDOUT' });
  tunnel.end();
  ssh.close();
});

/** Stands in for ssh, and connects every request to the silent server. */
const createSocksProxy = () =>
  createServer((socket) => {
    server.emit('connection', socket);
    socket.once('data', () => {
      socket.write(Buffer.from([5, 0]));
      socket.once('data', () => socket.write(Buffer.from([5, 0, 0, 1, 0, 0, 0, 0, 0, 0])));
    });
  });

test('gives a TLS handshake the whole timeout of a query, with or without a tunnel', async () => {
  const ssh = createSocksProxy();
  const tunnel = fakeTunnel('ssh://slow', ssh);
  const { port } = server.address() as AddressInfo;
  const queries = [{}, through('ssh://slow')].map((route) =>
    sendFourLetterWord('127.0.0.1', port, 'srvr', { tls: {}, ...route }).catch(codeOf),
  );
  const codes = await Promise.all(queries);
  tunnel.end();
  ssh.close();
  expect(codes).toEqual(['Timeout', 'Timeout']);
});

test('closes the tunneled connection when a TLS file cannot be read', async () => {
  const ssh = createSocksProxy();
  const tunnel = fakeTunnel('ssh://gate', ssh);
  const { signal } = new AbortController();
  const tls = { caFile: '/nowhere/ca.pem' };
  const options = { timeoutMs: 60_000, signal, tls, ...through('ssh://gate') };
  const dialled = dial({ host: 'zk1', port: 2181 }, options);
  await expect(dialled).rejects.toThrow('/nowhere/ca.pem cannot be read');
  await expect.poll(() => sockets.every((socket) => socket.destroyed)).toBe(true);
  tunnel.end();
  ssh.close();
});
