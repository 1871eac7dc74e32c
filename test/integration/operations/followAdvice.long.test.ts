// Does what `zkw` says, on real servers behind HAProxy, while clients write through it.

import { rm, writeFile } from 'node:fs/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { createNodeClient } from '../../../src/zk/engine/nodeClient';
import type { ConfigLines } from '../../tools/zookeeper/config.mjs';
import { findAdvisedCommands } from '../advisedCommands';
import { path } from '../engineSupport';
import { Lab, type Setup, THREE } from '../health/campaign/lab';
import { startRunCommand, startWorkload } from '../rolloutSupport';
import { zkw } from '../zkwProcess';

vi.setConfig({ testTimeout: 600_000 });

/** A common health check. It takes a server out as soon as that refuses `stat`, or has no quorum. */
const STAT_CHECK = [
  'option tcp-check',
  'tcp-check send stat',
  'tcp-check expect string Mode:',
  'default-server inter 500ms fall 1 rise 1',
  'timeout check 10s',
];

async function createLab(settings: ConfigLines = {}): Promise<Lab> {
  const lab = await Lab.create({ syncLimit: 40, initLimit: 60, ...settings });
  onTestFinished(() => lab.stop());
  return lab;
}

async function startBalanced(settings: ConfigLines = {}) {
  const lab = await createLab(settings);
  await lab.startThree();
  const balancer = await lab.balance(THREE, STAT_CHECK);
  const workload = await startWorkload(balancer);
  onTestFinished(() => workload.stop());
  return { lab, balancer, workload };
}

/** Returns the exit code, and all output as one line. */
async function run(...args: string[]) {
  const { code, stdout, stderr } = await zkw(args);
  return { code, output: `${stdout} ${stderr}`.replace(/\s+/g, ' ') };
}

/** Runs `zkw restart --apply`, and also returns the servers that it restarted. */
async function restart(lab: Lab, args: readonly string[], change: Setup = {}) {
  const command = await startRunCommand(({ id }) => lab.start(id, change));
  onTestFinished(() => command.close());
  const result = await run(
    'restart',
    ...args,
    '--apply',
    '--run',
    command.run,
    '--stable-for',
    '2s',
  );
  return { ...result, restarted: command.requests.map(({ id }) => id) };
}

async function writeAsNewClient(connectString: string): Promise<void> {
  const client = createNodeClient({ connectString });
  onTestFinished(() => client.close());
  await client.connect();
  await client.create(path('/newcomer'), new Uint8Array());
}

test('allowing the advised commands leaves the load balancer’s health check working', async () => {
  const allowed = 'stat,ruok,mntr';
  const { lab, balancer, workload } = await startBalanced({ '4lw.commands.whitelist': allowed });
  const { output } = await run('rebalance', lab.addresses());
  // Pasted into zoo.cfg, a whole line would replace the one above it.
  expect(output).not.toContain('whitelist=');

  const commands = findAdvisedCommands(output) ?? expect.unreachable(output);
  const settings = { '4lw.commands.whitelist': `${allowed},${commands}` };
  const rollout = await restart(lab, [lab.addresses()], { settings });
  expect([rollout.code, rollout.restarted.length], rollout.output).toEqual([0, 3]);

  await workload.nextWrite();
  await writeAsNewClient(balancer);
  await workload.verify();
  expect(await run('rebalance', lab.addresses())).toMatchObject({ code: 0 });
});

test('the advice for a server that is cut off restarts none of those that serve', async () => {
  const { lab, balancer, workload } = await startBalanced();
  const [, cutOff, follower] = await lab.byRole();
  await lab.block(cutOff, THREE);
  await expect.poll(() => lab.mode(cutOff), { timeout: 60_000 }).toBeUndefined();

  const address = lab.addresses([cutOff]);
  const advice = 'If the connect string lacks a member, add it and check again before you restart';
  for (const args of [
    ['restart', address, `${follower}`],
    ['members', address],
    ['check', address, '--for', '2s'],
  ]) {
    const { output } = await run(...args);
    expect(output.split('(1)')[0]).toContain(advice);
    expect(output).not.toContain('The ensemble has no leader');
  }

  const rollout = await restart(lab, [lab.addresses(), `${follower}`]);
  expect([rollout.code, rollout.restarted], rollout.output).toEqual([1, []]);
  expect(rollout.output).toContain(`Server ${cutOff}`);
  expect(rollout.output).not.toContain('Restart them either way');

  await workload.nextWrite();
  await writeAsNewClient(balancer);
  expect((await workload.verify()).leaderChanges).toBe(0);
});

test('a leader whose disk hangs has to restart before a follower', async () => {
  const { lab, workload } = await startBalanced();
  const [leader, follower] = await lab.byRole();
  await writeFile(lab.file(leader, 'fsync'), '9999999');
  await workload.nextWrite();

  const refusal = await restart(lab, [lab.addresses(), `${follower}`]);
  expect([refusal.code, refusal.restarted], refusal.output).toEqual([1, []]);
  expect(refusal.output).toContain(`The leader, server ${leader}, has stopped writing`);
  expect(await run('restart', lab.addresses(), `${leader}`)).toMatchObject({ code: 0 });

  await rm(lab.file(leader, 'fsync'));
  expect(await run('restart', lab.addresses(), `${follower}`)).toMatchObject({ code: 0 });
  await workload.verify();
});

test.each(['yes', 'no'])('an idle ensemble restarts with forceSync=%s', async (forceSync) => {
  const lab = await createLab({ forceSync });
  await lab.startThree();
  const { code, output, restarted } = await restart(lab, [lab.addresses()]);
  expect([code, restarted.length], output).toEqual([0, 3]);
});

test('an observer that gets its commits from a follower is added in one run', async () => {
  const lab = await createLab({ observerMasterPort: 2191 });
  await lab.startThree();
  const line = `${lab.host(4)}:2888:3888:observer`;
  const setup = { members: [...THREE, 4], settings: { 'server.4': line } };
  const command = await startRunCommand(({ id }) => lab.start(id, setup));
  onTestFinished(() => command.close());
  const add = ['members', lab.addresses(), '--add', `server.4=${line}`];
  const { code, output } = await run(
    ...add,
    '--apply',
    '--run',
    `${command.run} {servers}`,
    '--stable-for',
    '2s',
  );
  expect([code, command.requests.length], output).toEqual([0, 4]);
  expect(await lab.mode(4)).toBe('observer');
});

test.each([
  ['that serve nothing', undefined],
  ['in read-only mode', 'read-only'],
])('restart says once that the quorum is lost, with servers %s', async (_, mode) => {
  const lab = await createLab();
  const wrapper = ['env', `JAVA_TOOL_OPTIONS=-Dreadonlymode.enabled=${mode === 'read-only'}`];
  await lab.startThree(() => ({ wrapper }));
  await Promise.all([lab.kill(2), lab.kill(3)]);
  await expect.poll(() => lab.mode(1), { timeout: 60_000 }).toBe(mode);

  const { code, output } = await run('restart', lab.addresses(), '1');
  expect(output.match(/has a leader/g), output).toHaveLength(1);
  expect(output).toContain('zkw check');
  expect(output).not.toContain('(1)');
  expect(code).not.toBe(0);

  const check = await run('check', lab.addresses(), '--for', '2s');
  for (const id of [2, 3]) expect(check.output).toContain(lab.host(id));
});

test('a restart that loses the quorum midway says so once', async () => {
  const lab = await createLab();
  await lab.startThree();
  const [, ...followers] = await lab.byRole();
  const command = await startRunCommand(async () => {
    await Promise.all(followers.map((id) => lab.kill(id)));
  });
  onTestFinished(() => command.close());
  const acting = ['--apply', '--run', command.run, '--step-timeout', '20s'];
  const { code, output } = await run('restart', lab.addresses(), ...acting);
  expect(output.match(/has a leader/g), output).toHaveLength(1);
  expect(code).toBe(1);
});

test('an observer may follow its master to another server', async () => {
  const lab = await createLab({ observerMasterPort: 2191 });
  const members = [...THREE, 4];
  const settings = { 'server.4': `${lab.host(4)}:2888:3888:observer` };
  await lab.startThree(() => ({ members, settings }));
  await lab.start(4, { members, settings: { ...settings, peerType: 'observer' } });
  await expect.poll(() => lab.mode(4), { timeout: 60_000 }).toBe('observer');

  // Whichever follower is its master, that one restarts.
  const [, ...followers] = await lab.byRole();
  const { code, output, restarted } = await restart(lab, [
    lab.addresses(members),
    ...followers.map(String),
  ]);
  expect([code, restarted.length], output).toEqual([0, 2]);
});
