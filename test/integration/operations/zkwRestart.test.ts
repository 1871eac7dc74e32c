import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest';
import { progress } from '../../../src/cli/shared/progress';
import { RolloutObserver } from '../../../src/services/operations/rollout/observer';
import { saveConnections } from '../../tools/zkw/savedConnections';
import { startEnsemble } from '../../tools/zookeeper/server.mjs';
import type { ZkEnsemble } from '../../tools/zookeeper/zkEnsemble.mjs';
import { startRunCommand, startWorkload } from '../rolloutSupport';
import { zkw, zkwInProcess } from '../zkwProcess';

let ensemble: ZkEnsemble;

beforeAll(async () => {
  // ZooKeeper's default whitelist, apart from the word that the test tools need.
  const extraConfig = {
    syncLimit: 40,
    reconfigEnabled: false,
    '4lw.commands.whitelist': 'srvr,ruok',
  };
  ensemble = await startEnsemble(3, { extraConfig });
});
afterAll(() => ensemble.stop());
afterEach(() => void vi.restoreAllMocks());

test('lists the members without asking again for what the whitelist refuses', async () => {
  const look = vi.spyOn(RolloutObserver.prototype, 'look');
  const { stdout } = await zkwInProcess(['members', ensemble.connectString]);
  expect(stdout.match(/in sync|leader/g)?.sort()).toEqual(['in sync', 'in sync', 'leader']);
  // A look with new sessions takes about a dozen round trips.
  expect(look.mock.calls).toEqual([[true], [false]]);
});

test.each(['members', 'restart'])('zkw %s shows progress from the start', async (name) => {
  const start = vi.spyOn(progress, 'start');
  await zkwInProcess([name, ensemble.connectString]);
  expect(start.mock.calls).toEqual([['Connecting'], ['Checking the servers']]);
});

test('previews on protected connections, but acts on none without its flag', async () => {
  const { connectString } = ensemble;
  const act = ['restart', 'prod', '--apply', '--run', 'false {id}'];
  saveConnections([{ id: 'prod', connectString, readOnly: true }]);
  const gate = await zkw(['restart', 'prod', '2', '--json']);
  expect([gate.code, JSON.parse(gate.stdout)]).toMatchObject([
    0,
    { verdict: 'safe', explanation: [], steps: [{ action: 'restart', id: 2 }] },
  ]);
  expect((await zkw(act)).stderr).toContain('prod is read-only');
  saveConnections([{ id: 'prod', connectString, readOnly: false, production: true }]);
  expect((await zkw(act)).stderr).toContain('add --confirm prod');
});

test('restarts three servers under load, through the address of the first', async ({
  onTestFinished,
  annotate,
}) => {
  const { servers } = ensemble;
  const leader = await ensemble.leader();
  const followers = servers.filter((server) => server !== leader);
  const workload = await startWorkload(ensemble.connectString);
  const command = await startRunCommand(async ({ id }) => servers[id - 1]?.restart('listening'));
  onTestFinished(() => workload.stop());
  onTestFinished(() => command.close());

  const address = followers[0]?.connectString ?? '';
  const { code, stdout, stderr } = await zkw([
    'restart',
    address,
    '--apply',
    '--run',
    command.run,
    '--stable-for',
    '1s',
  ]);

  expect(code, stdout + stderr).toBe(0);
  expect(stdout).toContain('Done. Steps taken: 3.');
  // These servers don't list their clients, so rebalancing couldn't work.
  expect(stdout).not.toContain('zkw rebalance');
  expect(command.requests.map(({ id }) => id)).toEqual([...followers, leader].map(({ id }) => id));
  const { stdout: system } = await zkw(['ls', ensemble.connectString, '/zookeeper']);
  expect([system.includes('quota'), system.includes('zkw')]).toEqual([true, false]);
  const report = await workload.verify();
  expect(report.leaderChanges).toBe(1);
  await annotate(JSON.stringify(report));
}, 120_000);
