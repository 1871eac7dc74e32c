/** No timeout can fire in these tests, so one that waits for the silent server never ends. */

import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { withFollowerReader } from '../../../../src/services/znodes/subtree/followers';
import type { ZkReader } from '../../../../src/zk/api/client';
import type { ClientOptions } from '../../../../src/zk/api/clientOptions';
import { createNodeClient } from '../../../../src/zk/engine/nodeClient';
import { startTestSandbox } from '../../../integration/sandbox/sandboxSupport';
import { zkwInProcess } from '../../../integration/zkwProcess';

const HOUR_MS = 3_600_000;

/** Starts a server that accepts connections, but never answers. */
async function startSilentServer(): Promise<string> {
  const server = createServer((socket) => socket.on('error', () => {}).resume());
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function setUp() {
  const { ensemble } = await startTestSandbox(50, true);
  onTestFinished(() => ensemble.stop());
  const servers = ensemble.servers.map(({ address }) => address);
  const silent = [await startSilentServer(), await startSilentServer()];
  return { ensemble, servers, silent, connectString: [...silent, ...servers].join() };
}

function createClient(connectString: string, first?: string, options?: Partial<ClientOptions>) {
  const firstServer = first ? { host: '127.0.0.1', port: Number(first.split(':')[1]) } : undefined;
  const client = createNodeClient({ connectString, firstServer, ...options });
  onTestFinished(() => client.close());
  return client;
}

function stopTimers(): void {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
}

const serverOf = ({ state }: ZkReader): string => (state.kind === 'connected' ? state.server : '');

test('a client leaves a silent server for one that answers, and reports no failure', async () => {
  const { connectString, servers, silent } = await setUp();
  const client = createClient(connectString, silent[0], { connectTimeoutMs: HOUR_MS });
  const states: string[] = [];
  client.onDidChangeState(({ kind }) => states.push(kind));
  await client.connect();
  expect(servers).toContain(serverOf(client));
  expect(states).toEqual(['connected']);
});

test('a session resumes on a server that answers, although a silent one is next', async () => {
  const { ensemble, servers, silent } = await setUp();
  const connectString = [servers[0], ...silent, servers[1]].join();
  // Keeps the servers in this order.
  const random = vi.spyOn(Math, 'random').mockReturnValue(0.999);
  const client = createClient(connectString, undefined, { connectTimeoutMs: HOUR_MS });
  random.mockRestore();
  await client.connect();
  const moved = new Promise((done) => {
    client.onDidChangeState((state) => state.kind === 'connected' && done(state));
  });
  const before = client.state;
  await ensemble.stopServer(1);
  expect(await moved).toMatchObject({ ...before, server: servers[1] });
});

test('zkw does not wait for a silent server', async () => {
  const { connectString } = await setUp();
  stopTimers();
  expect(await zkwInProcess(['ls', '-R', connectString, '/zookeeper'])).toMatchObject({ code: 0 });
});

test('a bulk read moves from the leader to a follower, past a silent server', async () => {
  const { connectString, servers } = await setUp();
  stopTimers();
  const moves = [];
  for (const server of servers) {
    const client = createClient(connectString, server);
    await client.connect();
    const session = { client, options: { connectString }, createExtraClient: createClient };
    moves.push(await withFollowerReader(session, (reader) => Promise.resolve(reader !== client)));
  }
  expect(moves.filter(Boolean)).toHaveLength(1);
});
