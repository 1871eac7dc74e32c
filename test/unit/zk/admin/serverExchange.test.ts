import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { queryLocalStatus } from '../../../../src/services/capacity/local/serverStatus';
import { readAdminCommand } from '../../../../src/zk/admin/adminServer';
import { saveSnapshot } from '../../../../src/zk/admin/adminSnapshot';
import { sendFourLetterWord } from '../../../../src/zk/admin/fourLetterWords';
import type { ServerCommandOptions } from '../../../../src/zk/admin/serverExchange';
import { classifyFailure } from '../../../../src/zk/transport/classifyFailure';

const HOST = '127.0.0.1';
const OK = 'HTTP/1.1 200 OK\r\nContent-Type: application/json\r\n\r\n';

const stops: (() => void)[] = [];
afterEach(() => {
  vi.useRealTimers();
  for (const stop of stops.splice(0)) stop();
});

/** Starts a fake server that calls `onAsked` for each request and counts its connections. */
async function fake(onAsked: (socket: Socket) => void) {
  const open = new Set<Socket>();
  const seen = { port: 0, connections: 0, open: () => open.size };
  const listener = createServer((socket) => {
    seen.connections++;
    open.add(socket);
    socket.on('error', () => {}).on('close', () => open.delete(socket));
    socket.once('data', () => onAsked(socket)).resume();
  });
  await new Promise<void>((done) => listener.listen(0, HOST, done));
  seen.port = (listener.address() as AddressInfo).port;
  stops.push(() => {
    listener.close();
    for (const socket of open) socket.destroy();
  });
  return seen;
}

const allClosed = ({ open }: Awaited<ReturnType<typeof fake>>) => expect.poll(open).toBe(0);

describe.each<[string, (port: number, options?: ServerCommandOptions) => Promise<unknown>]>([
  ['four-letter word', (port, options) => sendFourLetterWord(HOST, port, 'mntr', options)],
  ['AdminServer', (port, options) => readAdminCommand({ host: HOST, port }, 'monitor', options)],
])('faults: %s', (way, ask) => {
  const isWord = way === 'four-letter word';
  const body = isWord ? 'zk_a\t1\n' : '{"command":"monitor"}';
  const answer = isWord ? body : OK + body;

  test('times out and closes the connection if the server is silent or trickles data', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    const silent = await fake(() => vi.advanceTimersByTime(5_000));
    await expect(ask(silent.port)).rejects.toMatchObject({ code: 'Timeout' });
    const trickle = await fake((socket) => {
      socket.write(isWord ? '' : OK);
      const timer = setInterval(() => {
        socket.write(' ');
        vi.advanceTimersByTime(1_000);
      }, 5);
      socket.on('close', () => clearInterval(timer));
    });
    await expect(ask(trickle.port)).rejects.toMatchObject({ code: 'Timeout' });
    await allClosed(silent);
    await allClosed(trickle);
  });

  test('cuts off an endless response', async () => {
    const flood = await fake((socket) => {
      if (!isWord) socket.write(OK);

      const more = (): void => {
        while (!socket.destroyed && socket.write(Buffer.alloc(65_536, 'x')));
      };

      socket.on('drain', more);
      more();
    });
    await expect(ask(flood.port)).rejects.toMatchObject({ code: 'TooLarge' });
    await allClosed(flood);
  });

  test('accepts a response body of exactly maxBytes', async () => {
    const fits = await fake((socket) => socket.end(answer));
    await ask(fits.port, { maxBytes: body.length });
    const short = ask(fits.port, { maxBytes: body.length - 1 });
    await expect(short).rejects.toMatchObject({ code: 'TooLarge' });
  });

  test('distinguishes a closed port from a server that hangs up', async () => {
    await expect(ask(1)).rejects.toMatchObject({ code: 'ConnectionFailed' });
    const mute = await fake((socket) => socket.end());
    await expect(ask(mute.port)).rejects.toMatchObject({ code: 'NoAnswer' });
  });

  test('treats a reset in the middle of the response as a failure', async () => {
    let client: Socket | undefined;
    const onClient = (message: unknown) => ({ socket: client } = message as { socket: Socket });
    subscribe('net.client.socket', onClient);
    stops.push(() => unsubscribe('net.client.socket', onClient));
    const reset = await fake((socket) => {
      socket.write(answer.slice(0, -3));
      // Wait for the read: Node.js reports a normal end if the reset arrives together with the
      // data.
      const isRead = expect.poll(() => client?.bytesRead).toBeGreaterThan(0);
      void isRead.then(() => socket.resetAndDestroy());
    });
    await expect(ask(reset.port)).rejects.toMatchObject({ code: 'ConnectionFailed' });
  });

  test('can be aborted before or during the exchange', async () => {
    const reason = new Error('not wanted any more');
    const abort = new AbortController();
    const silent = await fake(() => abort.abort(reason));
    await expect(ask(silent.port, { signal: AbortSignal.abort(reason) })).rejects.toBe(reason);
    expect(silent.connections).toBe(0);
    await expect(ask(silent.port, { signal: abort.signal })).rejects.toBe(reason);
    await allClosed(silent);
  });

  test('connects through the address map', async () => {
    const elsewhere = await fake((socket) => socket.end(answer));
    await ask(1, { addressMap: { [`${HOST}:1`]: `${HOST}:${elsewhere.port}` } });
  });
});

test('rejects an AdminServer port that speaks another protocol', async () => {
  const ssh = await fake((socket) => socket.write('SSH-2.0-OpenSSH_9.6\r\n'));
  const read = readAdminCommand({ host: HOST, port: ssh.port }, 'monitor');
  await expect(read).rejects.toMatchObject({ code: 'UnexpectedAnswer' });
});

test('falls back to HTTP for a snapshot if the AdminServer has no TLS, but never sends a password that way', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'zkw-snapshot-'));
  stops.push(() => rmSync(folder, { recursive: true }));
  let asked = 0;
  const taken = 'HTTP/1.1 200 OK\r\nlast_zxid: 0x5\r\n\r\nZKSN';
  const refusal = 'HTTP/1.1 400 Bad Request\r\n\r\n';
  const { port } = await fake((socket) => socket.end(++asked === 2 ? taken : refusal));
  const save = (authorization: string): Promise<void> =>
    saveSnapshot({ host: HOST, port }, folder, {
      authorization,
      tls: {},
      onBytes: () => {},
      signal: AbortSignal.timeout(60_000),
    });
  await save('ip');
  expect(readdirSync(folder)).toEqual(['snapshot.5']);
  await expect(save('digest ann:secret')).rejects.toThrow('does not use TLS');
  expect(asked).toBe(3);
});

// Most runtimes report the first for an HTTP reply, but Node.js 22.22.0 reports the second.
test.each(['ERR_SSL_WRONG_VERSION_NUMBER', 'ERR_SSL_PACKET_LENGTH_TOO_LONG'])(
  'takes %s for a port without TLS',
  (code) => {
    expect(classifyFailure('zk1:8080', { code }).kind).toBe('speaksNoTls');
  },
);

test('reports why a TLS handshake for a snapshot failed, instead of blaming the AdminServer setting', async () => {
  const handshakeFailureAlert = Buffer.from([21, 3, 3, 0, 2, 2, 40]);
  const { port } = await fake((socket) => socket.end(handshakeFailureAlert));
  const saved = saveSnapshot({ host: HOST, port }, tmpdir(), {
    authorization: 'ip',
    tls: {},
    onBytes: () => {},
    signal: AbortSignal.timeout(60_000),
  });
  await expect(saved).rejects.toThrow(/^Cannot connect to the AdminServer at .*handshake failure/);
});

test('waits for a slow local server instead of reporting it as absent', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const busy = await fake((socket) => {
    vi.advanceTimersByTime(4_000);
    socket.end('Zookeeper version: 3.8.0\nMode: leader\n');
  });
  const status = await queryLocalStatus(busy.port);
  expect(status).toMatchObject({ mode: 'leader' });
});

test('reports NotServing, not Unsupported, for a snapshot from a server without a quorum', async () => {
  const error = 'This ZooKeeper instance is not currently serving requests';
  const { port } = await fake((socket) => socket.end(OK + JSON.stringify({ error })));
  const saved = saveSnapshot({ host: HOST, port }, tmpdir(), {
    authorization: 'ip',
    onBytes: () => {},
    signal: AbortSignal.timeout(60_000),
  });
  await expect(saved).rejects.toMatchObject({ code: 'NotServing' });
});
