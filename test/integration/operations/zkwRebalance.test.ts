import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Crowd, startCrowd } from '../../tools/crowd/crowd';
import { startSsStandIn } from '../../tools/crowd/ssStandIn';
import { startEnsemble } from '../../tools/zookeeper/server.mjs';
import type { ZkEnsemble } from '../../tools/zookeeper/zkEnsemble.mjs';
import { program, zkwInProcess as zkw } from '../zkwProcess';
import {
  countSessions,
  disturbedBetween,
  type RebalanceJson,
  STEADY_SERVERS,
  type TopJson,
  waitForClients,
  zkwJson,
} from './balanceSupport';

let ensemble: ZkEnsemble;
let crowd: Crowd;
let ss: Awaited<ReturnType<typeof startSsStandIn>>;

// One follower is down while 48 clients connect, so it starts without any.
beforeAll(async () => {
  ensemble = await startEnsemble(3, STEADY_SERVERS);
  const leader = await ensemble.leader();
  const follower = ensemble.servers.find((server) => server !== leader);
  await follower?.kill();
  crowd = await startCrowd('kazoo', ensemble.connectString, 48);
  ss = await startSsStandIn(crowd);
  for (const index of [0, 1, 2, 3, 4, 5]) await crowd.send(`lock ${index} /jobs/${index}`);
  await crowd.send('watch 0 /missing 30');
  await follower?.restart();
});
afterAll(async () => {
  await ss.stop();
  await Promise.all([crowd.stop(), ensemble.stop()]);
});

describe('zkw top', () => {
  it('lists the sessions of an address with their znodes and, on request, their watches', async () => {
    const args = ['top', ensemble.connectString, '--for', '1s', '--watches'];
    const { clients } = await zkwJson<TopJson>(...args);
    expect(clients.map(({ address, sessions }) => [address, sessions.length])).toEqual([
      ['127.0.0.1', 48],
    ]);
    expect(clients[0]?.sessions.filter(({ watches }) => watches === 30)).toMatchObject([
      {
        id: `0x${(await crowd.sessions())[0]?.id.toString(16)}`,
        requestsPerSecond: 0,
        ephemerals: [expect.stringMatching(/^\/jobs\/0\/\w+__lock__0{10}$/)],
      },
    ]);
  });
});

describe('zkw rebalance', () => {
  it('only shows the plan without --apply', async () => {
    const { code, stdout } = await zkw(['rebalance', ensemble.connectString, '--run', ss.prefix]);
    expect(code).toBe(0);
    expect(stdout).toMatch(/^\d {2}127\.0\.0\.1:\d+ +0 +11 to 21$/m);
    expect(stdout).toMatch(/ [1-6] clients? holding or waiting for a lock\n/);
    expect(ss.commands).toEqual([]);
  });

  it.each([
    ['true', 'no connection was closed'],
    ['sh -c "echo Permission denied >&2; exit 255"', 'failed: Permission denied'],
  ])('stops and says why with the prefix %s', async (via, reason) => {
    const outcome = await zkw(['rebalance', ensemble.connectString, '--apply', '--run', via]);
    expect(outcome.code).toBe(1);
    expect(outcome.stdout + outcome.stderr).toContain(reason);
  });

  it('runs the prefix only for hosts and ports that the user has named', async () => {
    const [first = '', second = '', third = ''] = ensemble.connectString.split(',');
    const args = ['rebalance', first, '--apply', '--run', ss.prefix, '--on', second];
    const { code, stderr } = await zkw(args);
    expect(stderr).toContain(`for ${third} too? If so, add --on ${second},${third} `);
    expect([code, ss.commands]).toEqual([2, []]);
  });

  it('prints commands for the operator, verifies them, and stops at the end of input', async () => {
    const args = [program, 'rebalance', ensemble.connectString, '--manual', '--batch', '1'];
    const child = spawn(process.execPath, args, { stdio: ['pipe', 'pipe', 'ignore'] });
    const closed = once(child, 'close');
    const lines: string[] = [];
    for await (const line of createInterface(child.stdout)) {
      lines.push(line);
      if (!line.startsWith('ss ') || child.stdin.writableEnded) continue;
      await ss.cut(line);
      child.stdin.end('\n');
    }

    expect(await closed).toEqual([1, null]);
    expect(lines).toContain('# On 127.0.0.1, as root:');
    expect(lines.join('\n')).toMatch(
      /canceled\.\nClients: .*\nRounds: \d\. Connections closed: 1\./,
    );
  });

  it('evens out the servers without touching lock holders or expiring a session', async () => {
    await waitForClients(ensemble, [crowd]);
    const before = await crowd.sessions();
    const args = ['rebalance', ensemble.connectString, '--apply', '--run', ss.prefix];
    const { result } = await zkwJson<RebalanceJson>(...args);
    await waitForClients(ensemble, [crowd]);
    for (const count of await countSessions(ensemble)) {
      expect(Math.abs(count - 16)).toBeLessThanOrEqual(5);
    }

    const disturbed = disturbedBetween(before, await crowd.sessions());
    expect(disturbed).toHaveLength(result.disturbed);
    expect(before.slice(0, 6).filter(({ id }) => disturbed.includes(id))).toEqual([]);
    for (const command of ss.commands) {
      expect(command).toMatch(/^127\.0\.0\.1 ss -K -t src :\d+ dst 127\.0\.0\.1:\d+$/);
    }
  });
});
