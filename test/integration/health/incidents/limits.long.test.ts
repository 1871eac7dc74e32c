import { describe, expect, onTestFinished, test } from 'vitest';
import type { ReportJson } from '../../../../src/domain/findings/reportText';
import { runCheck } from '../../../../src/services/health/check/runCheck';
import { RateLimiter } from '../../../../src/zk/api/rateLimiter';
import { createNodeClient } from '../../../../src/zk/engine/nodeClient';
import { alarmsOf } from '../../../tools/recordings/recordedIncidents';
import { startStandalone } from '../../../tools/zookeeper/server.mjs';
import { bytes, path, until } from '../../engineSupport';
import { zkw } from '../../zkwProcess';
import { forgeCreations } from '../forgeCreations';
import { keepBusy, openSessions, PRODUCTION, type Server, startServers, watch } from './scene';

async function startServer(extraConfig = {}): Promise<Server> {
  const server = await startStandalone({ extraConfig });
  onTestFinished(() => server.stop());
  return server;
}

describe('maxClientCnxns', () => {
  test('warns before a failure, and names the server that then rejects clients', async () => {
    const { ensemble, leader, follower, other } = await startServers({
      extraConfig: { ...PRODUCTION, maxClientCnxns: 20, 'admin.enableServer': true },
    });
    await openSessions(follower.connectString, 15);
    await openSessions(other.connectString, 15);
    const withAdmin = await watch(leader.connectString, { adminPort: follower.adminPort });
    const without = await watch(leader.connectString);
    await without.samples(3);
    expect(without.find('connection-limit', 'warning')).toBeUndefined();
    without.record('connection-excess');

    await openSessions(leader.connectString, 10);
    const crowded = await watch(other.connectString);
    const warning = await crowded.waitFor('connection-limit', 'warning');
    expect(warning.title).toBe('The connections from 127.0.0.1 won’t fit if a server stops');

    for (let count = 0; count < 8; count++) {
      const client = createNodeClient({ connectString: follower.connectString });
      onTestFinished(() => client.close());
      void client.connect().catch(() => {});
    }

    for (const [name, health] of Object.entries({ rejected: withAdmin, 'hang-up': without })) {
      await health.waitFor('connection-limit', 'error');
      await health.samples(3);
      health.record(`connection-${name}`);
      expect(health.find('connection-limit', 'error')?.servers).toEqual([follower.connectString]);
      expect(health.find('quorum-at-risk')).toBeUndefined();
    }

    expect(await ensemble.leader()).toBe(leader);
  });
});

describe('a long child list', () => {
  test('shows in the size of the replies, until a scan finds the znode', async () => {
    const server = await startServer();
    const health = await watch(server.connectString);
    const { client, sampler } = health;
    for (const parent of ['/app', '/app/queue']) await client.create(path(parent), bytes(''));
    for (let start = 0; start < 23_000; start += 1_000) {
      const names = Array.from({ length: 1_000 }, (_, index) =>
        `${start + index}`.padStart(40, 'n'),
      );
      await client.transaction(
        names.map((name) => ({
          type: 'create',
          path: path(`/app/queue/${name}`),
          data: bytes(''),
        })),
      );
    }

    await client.getChildren(path('/app/queue'));
    const { title } = await health.waitFor('large-child-list', 'info');
    expect(title).toBe('A very large value or child list under /app was read earlier');
    health.record('long-child-list');
    const tree = {
      client,
      now: Date.now(),
      rateLimiter: new RateLimiter({ perSecond: undefined }),
    };
    const { findings } = await runCheck({ sampler, durationMs: 0, tree });
    expect(findings.filter(({ rule }) => rule.startsWith('large-'))).toMatchObject([
      {
        evidence: expect.stringContaining('97% of jute.maxbuffer') as string,
        paths: ['/app/queue'],
      },
    ]);
  });
});

describe('the zxid', () => {
  test('is announced as information before it rolls over', async () => {
    const initialZxid = `-Dzookeeper.testingonly.initialZxid=${2 ** 32 - 100_000}`;
    const { ensemble, leader } = await startServers({
      extraConfig: PRODUCTION,
      jvmFlags: [initialZxid],
    });
    keepBusy(await openSessions(ensemble.connectString, 1), 100);
    const health = await watch(ensemble.connectString);
    expect((await health.waitFor('zxid-rollover', 'info')).servers).toEqual([leader.connectString]);
    health.record('zxid-rollover');
  });
});

describe('sequence numbers', () => {
  test('are reported before they run out, on the server and in its data folder', async () => {
    const server = await startServer();
    const [creator] = await openSessions(server.connectString, 1);
    await creator?.create(path('/locks'), bytes(''));
    await creator?.close();
    // A standalone server saves a snapshot when it starts.
    await server.restart();
    await server.kill();
    await forgeCreations(server.dataDir, '/locks', 2_147_483_644);
    await server.restart();
    const { client } = await watch(server.connectString);
    const lock = () =>
      client.create(path('/locks/l-'), bytes(''), { mode: 'persistentSequential' });
    expect(await lock()).toBe('/locks/l-2147483644');
    const report = await runCheck({ tree: { client, now: Date.now() } });
    expect(alarmsOf(report)).toEqual(['error sequence-overflow']);
    expect(report.findings[0]?.evidence).toMatch(/^Sequence numbers left: 2\./);

    const { stdout } = await zkw(['check', '--data', server.dataDir, '--json']);
    expect((JSON.parse(stdout) as ReportJson).findings).toMatchObject([
      { rule: 'sequence-overflow', severity: 'error', paths: ['/locks'] },
    ]);

    for (const number of [645, 646, 647]) expect(await lock()).toBe(`/locks/l-2147483${number}`);

    const { stderr } = await zkw(['create', '-s', server.connectString, '/locks/l-']);
    expect(stderr).toContain('the sequence counter of /locks is used up');
  });
});

describe('an AdminServer on loopback with an open root', () => {
  test('is not checked, and passes once the root is closed', async () => {
    const server = await startServer({ 'admin.enableServer': true });
    const { client, live } = await watch(server.connectString, {
      adminPort: server.adminPort,
    });
    const outcome = () => live.report.notChecked.find(({ rule }) => rule === 'admin-server-open');
    await until('the AdminServer answers', async () => {
      await live.refreshDetails();
      return outcome()?.reason.includes('loopback') === true;
    });
    await client.setAcl(path('/'), [{ scheme: 'world', id: 'anyone', permissions: 1 }], -1);
    await live.refreshDetails();
    expect(live.report.passed).toContainEqual({ system: 'zookeeper', rule: 'admin-server-open' });
  });
});
