import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { ReportJson } from '../../../src/domain/findings/reportText';
import { ContentLoader } from '../../../src/sandbox/contents';
import { sendFourLetterWord } from '../../../src/zk/admin/fourLetterWords';
import { parseSrvr } from '../../../src/zk/admin/metrics';
import { longIt } from '../../tools/vitest/longIt';
import { closeAll, connected, path, until } from '../engineSupport';
import { zkwInProcess } from '../zkwProcess';
import { startTestSandbox, type TestSandbox } from './sandboxSupport';

let sandbox: TestSandbox;
beforeEach(async () => {
  sandbox = await startTestSandbox(50, true);
  await new ContentLoader(sandbox.ensemble).fill('sample');
});
afterEach(async () => {
  await closeAll();
  await sandbox.stop();
  expect(sandbox.problems).toEqual([]);
});

const zkw = (command: string, ...flags: string[]) =>
  zkwInProcess([command, sandbox.connectString, ...flags]);

async function check(duration: string) {
  const { stdout } = await zkw('check', '--for', duration, '--json');
  const { findings, claims, notChecked } = JSON.parse(stdout) as ReportJson;
  expect(claims.map(({ status }) => status)).toEqual(Array(5).fill('confirmed'));
  return { rules: findings.map(({ rule }) => rule), notChecked };
}

/** Returns each server's role, epoch and number of clients, or undefined if it doesn't serve. */
const describeServers = () =>
  Promise.all(
    sandbox.ensemble.servers.map(async ({ port }) => {
      const text = await sendFourLetterWord('127.0.0.1', port, 'srvr').catch(() => '');
      const { mode, zxid = 0n, connections = 0 } = parseSrvr(text) ?? {};
      return mode && { mode, epoch: Number(zxid >> 32n), clients: connections - 1 };
    }),
  );

it('names only --apply as the way to restart the sandbox', async () => {
  expect((await zkw('restart')).stderr).toMatch(/to make the change, add --apply\n/);
});

longIt(
  'restarts each server of the sandbox for zkw restart --apply, with one election',
  async () => {
    const [before] = await describeServers();
    const { code, stdout } = await zkw('restart', '--apply');
    expect([code, stdout]).toEqual([0, expect.stringContaining('Done. Steps taken: 3.')]);
    expect(stdout).toMatch(/\nDuration: \d+ s\nLeader changes: 1\nLongest time without a leader: /);
    expect(stdout).toMatch(/\nServer 3 \(.+\): 3\..+, restarted\n(server\.\d=.+\n){3}/);
    expect(stdout).toContain(`zkw rebalance ${sandbox.connectString}`);
    const epoch = (before?.epoch ?? NaN) + 1;
    expect(await describeServers()).toMatchObject([{ epoch }, { epoch }, { epoch }]);
  },
);

describe('the simulated ensemble', () => {
  it('shows its three problems, and loses one by rebalancing', async () => {
    const { rules, notChecked } = await check('1s');
    // The imbalance is a warning too: the leak uses 28 of the first server's 30 connections.
    expect(rules).toEqual(['shard-without-leader', 'clients-unbalanced', 'limit-approaching']);
    // Only the sample's protected znode and the short check may keep a rule from running.
    expect(notChecked.filter((gap) => !/payroll|long enough/.test(JSON.stringify(gap)))).toEqual(
      [],
    );
    const { code, stdout } = await zkw('rebalance', '--apply');
    expect([code, stdout]).toEqual([0, expect.stringContaining('The load is balanced.')]);
    expect((await check('0')).rules).toEqual(['shard-without-leader', 'limit-approaching']);
  });

  it('attributes its reads to clients and paths', async () => {
    const { stdout } = await zkw('top', '--for', '1s');
    expect(stdout).toMatch(/^10\.0\.5\.1 +[1-9][\d.]* +42$/m);
    expect(stdout).toMatch(/^\/config +[1-9]/m);
  });

  it('moves clients and the leadership when servers stop', async () => {
    const { ensemble } = sandbox;
    expect(await describeServers()).toEqual([
      { mode: 'follower', epoch: 1, clients: 71 },
      { mode: 'follower', epoch: 1, clients: 41 },
      { mode: 'leader', epoch: 1, clients: 11 },
    ]);
    await ensemble.stopServer(1);
    await ensemble.startServer(1);
    const [first, second, third] = await describeServers();
    expect(first).toEqual({ mode: 'follower', epoch: 1, clients: 0 });
    expect((second?.clients ?? 0) + (third?.clients ?? 0)).toBe(123);

    const { client } = await connected(sandbox.connectString);
    const own = await client.create(path('/mine'), new Uint8Array(0), { mode: 'ephemeral' });
    const states: string[] = [];
    client.onDidChangeState(({ kind }) => states.push(kind));
    await ensemble.stopServer(3);
    await until('the client has moved', () => states.includes('connected'));
    expect(await client.exists(own)).toBeDefined();
    expect(await describeServers()).toMatchObject([
      { mode: 'follower', epoch: 2 },
      { mode: 'leader', epoch: 2 },
      undefined,
    ]);

    await closeAll();
    await ensemble.stopServer(2);
    expect(await describeServers()).toEqual([undefined, undefined, undefined]);
    await ensemble.startServer(3);
    expect((await describeServers())[2]).toMatchObject({ mode: 'leader', epoch: 3 });
  });
});
