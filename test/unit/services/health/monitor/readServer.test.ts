import { createServer as createHttpServer } from 'node:http';
import { createServer, type AddressInfo, type Server } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import { AdminAccess } from '../../../../../src/services/health/monitor/adminAccess';
import { readServer } from '../../../../../src/services/health/monitor/readServer';

const SRVR = 'Zookeeper version: 3.8.0-1\nConnections: 3\nZxid: 0x5\nMode: follower\n';
const MNTR = 'zk_version\t3.8.0\nzk_server_state\tfollower\nzk_num_alive_connections\t3\n';
const NOT_SERVING = 'This ZooKeeper instance is not currently serving requests\n';

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});

async function portOf(server: Server): Promise<number> {
  servers.push(server);
  await new Promise<void>((done) => server.listen(0, '127.0.0.1', done));
  return (server.address() as AddressInfo).port;
}

/**
 * Starts a fake client port that answers four-letter words. `asked.max` is the peak number of
 * concurrent connections.
 */
async function clientPort(answers: Readonly<Record<string, string>>) {
  const asked = { max: 0, now: 0 };
  const server = createServer((socket) => {
    asked.max = Math.max(asked.max, ++asked.now);
    socket.on('close', () => asked.now--).on('error', () => {});
    socket.on('data', (word) => socket.end(answers[word.toString()] ?? ''));
  });
  return { port: await portOf(server), asked };
}

const adminPort = (clientPort: number): Promise<number> =>
  portOf(
    createHttpServer(({ url }, response) => {
      const command = url?.split('/').at(-1);
      const more = { server_state: 'leader', num_alive_connections: 2, client_port: clientPort };
      response.setHeader('connection', 'close');
      response.end(JSON.stringify({ command, error: null, ...more }));
    }),
  );

const read = (port: number, adminAt: number, timeoutMs = 2_000) =>
  readServer(
    {
      address: `127.0.0.1:${port}`,
      target: { host: '127.0.0.1', port },
      id: undefined,
      isVoter: undefined,
      ownPort: undefined,
    },
    new AdminAccess(() => adminAt),
    { timeoutMs, now: () => performance.now(), isAllowed: () => true },
  );

describe('readServer', () => {
  it.each([
    ['is known to be shared', true, 1, 9],
    ['also has our session', false, 1, 9],
    ['is no known member', false, undefined, 2],
  ])('looks for a serving server at an address that %s', async (_, isShared, id, misses) => {
    let turn = 0;
    const balancer = createServer((socket) => {
      const isServing = turn++ % (misses + 1) === misses;
      socket.on('data', (word) =>
        socket.end(!isServing ? NOT_SERVING : word.includes('srvr') ? SRVR : MNTR),
      );
    });
    const port = await portOf(balancer);
    const address = `127.0.0.1:${port}`;
    const target = { host: '127.0.0.1', port };
    const server = {
      address,
      target,
      id,
      isVoter: undefined,
      ownPort: undefined,
      isShared,
    };
    const options = { timeoutMs: 2_000, now: () => 0, isAllowed: () => true };
    const connectedTo = isShared || id === undefined ? undefined : address;
    expect(
      await readServer(server, new AdminAccess(() => 1), { ...options, connectedTo }),
    ).toMatchObject({
      kind: 'answered',
      sample: { role: 'follower' },
    });
  });

  it('reports a server with a dead client port as unreachable, even if an AdminServer responds', async () => {
    const dead = createServer();
    const port = await portOf(dead);
    await new Promise((done) => dead.close(done));
    expect(await read(port, await adminPort(port))).toMatchObject({
      kind: 'unreachable',
      reason: `Nothing is listening at 127.0.0.1:${port}.`,
    });
  });

  it("uses the AdminServer for a leader that doesn't serve clients", async () => {
    const { port } = await clientPort({ srvr: NOT_SERVING, mntr: NOT_SERVING });
    expect(await read(port, await adminPort(port))).toMatchObject({
      kind: 'answered',
      source: 'AdminServer',
      sample: { role: 'leader' },
    });
    expect(await read(port, 1)).toMatchObject({ kind: 'notServing' });
  });

  it("sends one request at a time and doesn't count its own connection", async () => {
    const { port, asked } = await clientPort({ srvr: SRVR, mntr: MNTR });
    const connections = (at: number) =>
      read(port, at).then((member) => member.kind === 'answered' && member.sample.gauges);
    expect(await connections(1)).toMatchObject({ connections: 2 });
    expect(asked.max).toBe(1);
    expect(await connections(await adminPort(port))).toMatchObject({ connections: 2 });
    const refusing = await clientPort({
      srvr: SRVR,
      mntr: 'mntr is not executed because it is not in the whitelist.',
    });
    expect(await read(refusing.port, 1)).toMatchObject({
      source: 'srvr',
      sample: { gauges: { connections: 2 } },
    });
  });

  it('timestamps a sample by the request that returned the metrics, not by an earlier timeout', async () => {
    const { port } = await clientPort({ srvr: SRVR, mntr: MNTR });
    const silent = await portOf(createServer((socket) => socket.on('error', () => {})));
    const timeoutMs = 1_000;
    const start = performance.now();
    const member = await read(port, silent, timeoutMs);
    expect(member).toMatchObject({ source: 'mntr' });
    expect((member.kind === 'answered' && member.sample.at) || 0).toBeGreaterThan(
      start + timeoutMs - 1,
    );
  });
});
