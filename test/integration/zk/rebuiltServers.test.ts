/** A server that is behind a session refuses it. Only a rebuilt server may make us give the session up. */

import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { ROOT } from '../../../src/domain/znodes/path';
import type { ZkClient } from '../../../src/zk/api/client';
import { sessionIdOf } from '../../../src/zk/api/sessionId';
import { OpCode } from '../../../src/zk/wire/protocol';
import { effort } from '../../tools/vitest/long';
import { longIt } from '../../tools/vitest/longIt';
import { fourLetterWord } from '../../tools/zookeeper/fourLetterWord.mjs';
import { freePorts } from '../../tools/zookeeper/ports.mjs';
import { startProxy } from '../../tools/zookeeper/proxy.mjs';
import { startEnsemble, startStandalone, type ZkServer } from '../../tools/zookeeper/server.mjs';
import { bytes, closeAll, connected, path, until, type Watched } from '../engineSupport';

afterEach(closeAll);

/** By waiting alone, a client would start a new session only after 53 seconds. `until` allows 30. */
const LONG_SESSION = { sessionTimeoutMs: 40_000 };

const countStates = ({ states }: Watched, wanted: string): number =>
  states.filter(({ kind }) => kind === wanted).length;

/** Moves the client's zxid beyond what a new server reaches in a test. */
async function advance(client: ZkClient): Promise<void> {
  await Promise.all(Array.from({ length: 100 }, () => client.setData(ROOT, bytes(''), -1)));
}

async function expectNewSession(watched: Watched): Promise<void> {
  const { client } = watched;
  await until('a new session', () => countStates(watched, 'expired') > 0 && !!sessionIdOf(client));
  expect((await client.getChildren(ROOT)).names).toEqual(['zookeeper']);
}

async function startServer(): Promise<ZkServer> {
  const server = await startStandalone();
  onTestFinished(() => server.stop());
  return server;
}

async function startBalancer(target: ZkServer) {
  const proxy = await startProxy(target);
  onTestFinished(() => proxy.stop());
  return proxy;
}

describe('a client starts a new session long before the old one would expire', () => {
  test('on a rebuilt server', async () => {
    const server = await startServer();
    const watched = await connected(server.connectString, LONG_SESSION);
    await watched.client.create(path('/old'), bytes(''));
    await advance(watched.client);

    await server.wipe();
    await server.start('serving');
    await expectNewSession(watched);
  });

  longIt('on a rebuilt ensemble, also through one follower', async () => {
    const ensemble = await startEnsemble(3);
    onTestFinished(() => ensemble.stop());
    const { servers } = ensemble;
    const addresses = [ensemble, ...servers].map(({ connectString }) => connectString);
    const clients = await Promise.all(addresses.map((at) => connected(at, LONG_SESSION)));
    for (const { client } of clients) await advance(client);

    await Promise.all(servers.map((server) => server.wipe()));
    await Promise.all(servers.map((server) => server.start('serving')));
    await Promise.all(clients.map(expectNewSession));
  });
});

test('the probe of a rebuilt server sends no password, and changes no znode', async () => {
  const server = await startServer();
  const proxy = await startBalancer(server);
  const credentials = [{ scheme: 'digest', auth: Buffer.from('ann:secret') }];
  const watched = await connected(proxy.connectString, { ...LONG_SESSION, credentials });
  const { client } = watched;
  const untouched = await client.exists(ROOT);
  await advance(client);

  await server.wipe();
  await server.start('serving');
  await expectNewSession(watched);

  const probe = proxy.requests.findLast(({ type }) => type === OpCode.multi)?.connection;
  const sent = proxy.requests.filter(({ connection }) => connection === probe);
  expect(sent.map(({ type }) => type)).toEqual(['connect', OpCode.multi, OpCode.closeSession]);
  expect(await client.exists(ROOT)).toEqual(untouched);
});

describe('a session and its ephemeral znode survive', () => {
  test('while one of two addresses leads to an empty server', async () => {
    const [server, empty] = await Promise.all([startServer(), startServer()]);
    const first = await startBalancer(server);
    const second = await startBalancer(server);
    const watched = await connected(`${first.connectString},${second.connectString}`, LONG_SESSION);
    await watched.client.create(path('/mine'), bytes(''), { mode: 'ephemeral' });
    await advance(watched.client);

    second.stop();
    first.forwardTo(empty);
    await expectToResume(watched, () => second.accept());
  });

  test.each(effort([true], [true, false]))(
    'a lagging follower and a partitioned leader behind one address (local sessions: %s)',
    async (hasLocalSessions) => {
      const { ensemble, links, unreachable } = await startSplittableEnsemble(hasLocalSessions);
      const leader = await ensemble.leader();
      const [follower, other] = ensemble.servers.filter((server) => server !== leader);
      if (!follower || !other) throw new Error('no followers');

      const balancer = await startBalancer(other);
      const watched = await connected(balancer.connectString, LONG_SESSION);
      const { client } = watched;
      await client.create(path('/mine'), bytes(''), { mode: 'ephemeral' });

      const lagging = links.filter(({ from }) => from === follower.id);
      for (const { upstream } of lagging) upstream.pause();
      await advance(client);
      await expectBehind(follower, 'follower', client);
      balancer.forwardTo(follower);
      await expectToResume(watched, () => balancer.forwardTo(other));
      for (const { upstream } of lagging) upstream.resume();
      await until(
        'it has caught up',
        async () => (await readStatus(follower)).zxid >= client.lastZxid,
      );

      // The followers notice at once, but the leader's ends of the connections stay open.
      const connections = countStates(watched, 'connected');
      unreachable.add(leader.id);
      for (const { upstream, downstream } of links.splice(0)) {
        downstream.unpipe(upstream).destroy();
        upstream.unpipe(downstream).resume();
      }

      await until('the new leader', () => countStates(watched, 'connected') > connections);
      await advance(client);
      await expectBehind(leader, 'leader', client);
      balancer.forwardTo(leader);
      await expectToResume(watched, () => balancer.forwardTo(other));
    },
    120_000,
  );
});

/** Lets the client be refused twice, repairs its route, and expects the same session back. */
async function expectToResume(watched: Watched, repair: () => unknown): Promise<void> {
  const { client } = watched;
  const sessionId = sessionIdOf(client);
  const before = countStates(watched, 'suspended');
  // The first report is the loss of the connection, and every other attempt may go elsewhere.
  await until(
    'it is refused',
    () => countStates(watched, 'suspended') >= before + 3 || countStates(watched, 'expired') > 0,
  );
  await repair();
  await until('it is connected', () => sessionIdOf(client) !== undefined);
  expect(sessionIdOf(client)).toBe(sessionId);
  expect(await client.exists(path('/mine'))).toMatchObject({ ephemeralOwner: sessionId });
}

async function readStatus({ host, port }: ZkServer): Promise<{ text: string; zxid: bigint }> {
  const text = await fourLetterWord(host, port, 'srvr');
  return { text, zxid: BigInt(/^Zxid: (\S+)/m.exec(text)?.[1] ?? 'missing') };
}

/** To `srvr`, this server looks like one that was rebuilt. */
async function expectBehind(server: ZkServer, mode: string, client: ZkClient): Promise<void> {
  const { text, zxid } = await readStatus(server);
  expect(text).toContain(`Mode: ${mode}`);
  expect(zxid).toBeLessThan(client.lastZxid);
}

/** A follower's connection to its leader, in two halves. */
interface QuorumLink {
  readonly from: number;
  readonly downstream: Socket;
  readonly upstream: Socket;
}

/** An elected leader takes a moment to listen. A follower tries again meanwhile, so its relay must too. */
async function connectToLeader(host: string, port: number): Promise<Socket> {
  const attempt = async (): Promise<Socket> => {
    const socket = connect(port, host);
    await once(socket, 'connect');
    return socket;
  };

  return vi.waitFor(attempt, { timeout: 5000 });
}

/** Starts three servers whose followers reach the leader through this process, and wait long for it. */
async function startSplittableEnsemble(hasLocalSessions: boolean) {
  const links: QuorumLink[] = [];
  const unreachable = new Set<number>();
  const relay = async (from: number, to: number, line: string): Promise<string> => {
    const [host = '', quorumPort = ''] = line.split(':');
    const [port = 0] = await freePorts(1);
    const listener = createServer((downstream) => {
      const close = (): void => void downstream.destroy();
      downstream.on('error', close);
      if (unreachable.has(to)) return close();
      connectToLeader(host, Number(quorumPort)).then((upstream) => {
        downstream.pipe(upstream.on('error', close)).pipe(downstream);
        links.push({ from, downstream, upstream });
      }, close);
    });
    await once(listener.listen(port, host), 'listening');
    onTestFinished(() => void listener.close());
    return line.replace(`:${quorumPort}:`, `:${port}:`);
  };

  const ensemble = await startEnsemble(3, {
    extraConfig: async (id, lines) => {
      const routes: Record<string, string> = {};
      for (const to of [1, 2, 3].filter((other) => other !== id)) {
        routes[`server.${to}`] = await relay(id, to, String(lines[`server.${to}`]));
      }

      return {
        ...routes,
        reconfigEnabled: false,
        // An election whose follower fails to sync is repeated only after this many ticks.
        initLimit: 10,
        syncLimit: 240,
        localSessionsEnabled: hasLocalSessions,
        localSessionsUpgradingEnabled: hasLocalSessions,
      };
    },
  });
  onTestFinished(() => ensemble.stop());
  return { ensemble, links, unreachable };
}
