// Runs Hadoop's daemons from Maven. With `ZKW_RECORD=1`, it records their trees and stack traces.

import { cp, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { hadoop } from '../../../src/domain/capacity/load/profiles/hadoop';
import type { Service } from '../../tools/applications/service';
import { path, text } from '../engineSupport';
import { SCENARIO_MS } from './diagnosis';
import { HadoopScene } from './hadoopScene';
import { expectProfileCounts, readCounts } from './profileCounts';

const HDFS = '/hadoop-ha/ns1';
const YARN = '/yarn-leader-election/yarn1';
const LOCK = 'ActiveStandbyElectorLock';
const APPLICATIONS = '/rmstore/ZKRMStateRoot/RMAppRoot';
const RULE = 'no-active-node';

let scene: HadoopScene;
let before: Awaited<ReturnType<typeof readCounts>>;
let fc1: Service, fc2: Service, nn1: Service, nn2: Service, rm1: Service, rm2: Service;

const file = (name: string): string => join(scene.cluster.directory, name);

beforeAll(async () => {
  scene = await HadoopScene.start('Hadoop');
  const { cluster } = scene;
  before = await readCounts(scene.server);
  [rm1] = await Promise.all([
    cluster.start('resourceManager'),
    cluster.start('formatElection'),
    cluster.startClient(),
  ]);
  await scene.run('format');
  await cp(file('nn1'), file('nn2'), { recursive: true });
  [nn1, nn2, fc1] = await Promise.all([
    cluster.start('nameNode'),
    cluster.start('nameNode', 2),
    cluster.start('controller'),
  ]);
  // The first of each pair must win its election.
  await scene.waitForReply('mkdir');
  await scene.waitForReply('count', '0');
  [fc2, rm2] = await Promise.all([
    cluster.start('controller', 2),
    cluster.start('resourceManager', 2),
  ]);
}, SCENARIO_MS);
afterAll(() => scene.stop(), SCENARIO_MS);

// Each test continues with the cluster that the one before left.
describe('Hadoop', { timeout: SCENARIO_MS }, () => {
  test('passes the check, and names both leaders', async () => {
    await scene.expectScopedVerdict();
    const decode = async (at: string) =>
      (await scene.zkw('get', `${at}/${LOCK}`, '--decode')).stdout;
    expect(await decode(HDFS)).toContain('namenodeId: "nn1"');
    expect(await decode(YARN)).toContain('rmId: "rm1"');
    await scene.label('Two NameNodes and two ResourceManagers.');
  });

  test.each([3, 40])('matches its profile with %i applications', async (keptApplications) => {
    for (let n = Number(await scene.cluster.ask('count')); n < keptApplications; n++) {
      await scene.run('submit');
    }

    const load = hadoop.load({ nameservices: 1, applicationsPerHour: 0, keptApplications });
    await expectProfileCounts(scene.server, load, before);
  });

  test.each([
    [`rm ${HDFS}/${LOCK}`, /failover/],
    [`rm ${HDFS}/ActiveBreadCrumb`, /fence/],
    [`set ${YARN}/${LOCK} x`, /failover/],
    [`set ${APPLICATIONS} x`, /YARN recovers/],
  ])('refuses %s', (line, effect) => scene.expectRefusal(line, effect));

  test('the verdict claims only the znodes while HDFS is in safe mode', async () => {
    await scene.run('safe');
    expect(await scene.cluster.ask('mkdir')).toContain('safe mode');
    await scene.expectScopedVerdict();
    await scene.run('unsafe');
  });

  test('every check reports a failover whose fencing fails', async () => {
    await writeFile(file('fencing-fails'), '');
    await nn1.stop('SIGKILL');
    const taken = await vi.waitFor(async () => {
      const { data, stat } = await scene.client.getData(path(`${HDFS}/${LOCK}`));
      expect(text(data)).toContain('nn2');
      return stat.czxid;
    }, 120_000);
    await scene.label('nn2 has the lock, but cannot fence nn1.', RULE, HDFS, taken);
    for (let n = 0; n < 5; n++) {
      expect((await scene.diagnosis.check()).findings).toMatchObject([
        { rule: RULE, paths: [HDFS] },
      ]);
    }

    expect(await scene.cluster.ask('mkdir')).toContain('Exception');
  });

  test('a completed failover raises no alarm, even with the controllers’ logs', async () => {
    await rm(file('fencing-fails'));
    await scene.waitForReply('mkdir');
    await scene.expectScopedVerdict('--log', fc1.logFile, '--log', fc2.logFile);
    await scene.label('nn2 took over.');
    const entries = (await readFile(fc2.logFile, 'utf8')).split(/^(?=\d{4}-)/m);
    const entry = entries.find((one) => /Connection refused.*ClientCnxn\$EventThread/s.test(one));
    await scene.recordLog('hadoop-controller', entry ?? expect.unreachable());
  });

  test('without controllers, it says only that nobody holds the lock', async () => {
    await Promise.all([fc1.stop('SIGKILL'), fc2.stop('SIGKILL')]);
    await scene.diagnosis.waitFor(RULE, { title: 'Nobody holds the lock of Hadoop election ns1' });
    await scene.run('mkdir');
    await scene.label('The controllers were killed, but HDFS accepts writes.', RULE, HDFS);
  });

  test('HDFS starts again after its deleted election is restored', async () => {
    await nn2.stop('SIGKILL');
    await scene.expectNoBlame('hadoop-name-node', await scene.cluster.ask('mkdir'));
    await scene.changeAndUndo('rm /hadoop-ha -r', () => scene.expectScopedVerdict());
    await Promise.all([scene.cluster.start('nameNode', 2), scene.cluster.start('controller', 2)]);
    await scene.waitForReply('mkdir');
    await scene.diagnosis.waitUntilHealthy();
  });

  test('undo ends a YARN failover that an overwritten application holds up', async () => {
    const { names } = await scene.client.getChildren(path(APPLICATIONS));
    const [first, second] = names.filter((name) => name.startsWith('application_'));
    await scene.changeAndUndo(`rm ${APPLICATIONS}/${first} -r`);
    await scene.changeAndUndo(`set ${APPLICATIONS}/${second} x`, async () => {
      await rm1.stop('SIGKILL');
      await scene.diagnosis.waitFor(RULE, { paths: [YARN] });
      expect(await scene.cluster.ask('count')).toContain('Exception');
    });
    await scene.waitForReply('count', '40');
    await scene.expectScopedVerdict();
  });

  test('reports that both ResourceManagers crashed', async () => {
    await rm2.stop('SIGKILL');
    await scene.expectNoBlame('hadoop-resource-manager', await scene.cluster.ask('count'));
    await scene.diagnosis.waitFor(RULE, { severity: 'error', paths: [YARN] });
    await scene.label('Both ResourceManagers were killed.', RULE, YARN);
  });
});
