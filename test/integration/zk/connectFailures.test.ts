import { createServer, type AddressInfo, type Server } from 'node:net';
import { afterEach, describe, expect, test } from 'vitest';
import { sendFourLetterWord } from '../../../src/zk/admin/fourLetterWords';
import type { ClientOptions } from '../../../src/zk/api/clientOptions';
import type { ConnectFailure } from '../../../src/zk/api/connectFailure';
import { describeFailure } from '../../../src/zk/api/failureText';
import { closeAll, errorOf, newClient } from '../engineSupport';

const servers: Server[] = [];
afterEach(async () => {
  await closeAll();
  for (const server of servers.splice(0)) server.close();
});

/** Attempts to connect and returns the failure that the client reports. */
async function getConnectFailure(
  connectString: string,
  options: Partial<ClientOptions> = {},
): Promise<ConnectFailure | undefined> {
  const { client, states } = newClient(connectString, options);
  await errorOf(client.connect());
  const state = states.at(-1);
  return state?.kind === 'connecting' ? state.failure : undefined;
}

/**
 * Starts a server that closes every client connection, but replies to `srvr` with the given text.
 */
async function startClosingServer(answer: string): Promise<string> {
  const server = createServer((socket) => {
    socket.on('error', () => undefined);
    socket.once('data', (data) => socket.end(data.toString() === 'srvr' ? answer : ''));
  });
  servers.push(server);
  await new Promise<void>((done) => server.listen(0, '127.0.0.1', done));
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

describe('connection failure diagnosis', () => {
  test.each<[ConnectFailure['kind'], string]>([
    ['notServing', 'This ZooKeeper instance is not currently serving requests\n'],
    ['tooMany', ''],
    ['hungUp', 'Zookeeper version: 3.8.4\nMode: follower\n'],
  ])('probes a server that closes the connection and reports %s', async (kind, answer) => {
    const server = await startClosingServer(answer);
    expect(await getConnectFailure(server)).toMatchObject({ kind, server });
  });

  test('distinguishes an unknown host from a refused connection', async () => {
    const server = 'zk1.invalid:2181';
    expect(await getConnectFailure(server)).toMatchObject({ kind: 'unknownHost', server });
    expect(await getConnectFailure('127.0.0.1:1')).toMatchObject({ kind: 'refused' });
  });
});

test('names the closed port of a tunnel, and not only the server behind it', async () => {
  const addressMap = { 'zk1.invalid:2181': '127.0.0.1:1' };
  const failure = await getConnectFailure('zk1.invalid:2181', { addressMap });
  expect(failure && describeFailure(failure).reason).toBe(
    'Nothing is listening at 127.0.0.1:1 (for zk1.invalid:2181).',
  );
});

test('suggests an addressMap entry when a four-letter word targets an unresolvable host', async () => {
  const error = await errorOf(sendFourLetterWord('zk2.invalid', 2181, 'srvr'));
  expect(String(error)).toMatch(/add "zk2\.invalid:2181": "127\.0\.0\.1:<port>" to .*"addressMap"/);
});
