// Runs HBase's daemons from Maven. With `ZKW_RECORD=1`, it records their trees and stack traces.

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { hbase } from '../../../src/domain/capacity/load/profiles/hbase';
import type { Service } from '../../tools/applications/service';
import { path } from '../engineSupport';
import { eventually, SCENARIO_MS } from './diagnosis';
import { HadoopScene } from './hadoopScene';
import { expectProfileCounts, readCounts } from './profileCounts';

const META = '/hbase/meta-region-server';

let scene: HadoopScene;
let before: Awaited<ReturnType<typeof readCounts>>;
let master: Service;
let backup: Service;
let regionServer: Service;

const count = () => scene.cluster.ask('count');
const waitForRows = () => scene.waitForReply('count', '100');

async function expectCounts(regionServers: number, tables: number, clients: number): Promise<void> {
  await scene.waitForReply('servers', String(regionServers));
  const load = hbase.load({ regionServers, tables, clients, peers: 0 });
  await expectProfileCounts(scene.server, load, before);
}

beforeAll(async () => {
  scene = await HadoopScene.start('HBase');
  const { cluster } = scene;
  before = await readCounts(scene.server);
  [master] = await Promise.all([cluster.start('master'), cluster.startClient()]);
  [backup, regionServer] = await Promise.all([
    cluster.start('master'),
    cluster.start('regionServer'),
  ]);
  await scene.waitForReply('list');
  await scene.run('fill');
}, SCENARIO_MS);
afterAll(() => scene.stop(), SCENARIO_MS);

// Each test continues with the cluster that the one before left.
describe('HBase', { timeout: SCENARIO_MS }, () => {
  test('a small cluster matches its profile, and passes the check', async () => {
    await scene.run('add-client');
    await expectCounts(1, 1, 1);
    await scene.expectScopedVerdict();
    expect((await scene.zkw('get', '/hbase/master', '--decode')).stdout).toContain(
      'host_name: "localhost"',
    );
    await scene.label('Two masters and a region server.');
  });

  test('the verdict claims only the znodes while a region is offline', async () => {
    await scene.run('unassign');
    expect(await count()).toContain('Exception');
    await scene.expectScopedVerdict();
    await scene.run('assign');
    await waitForRows();
  });

  test('undo brings the rows back after the meta location is deleted', async () => {
    await scene.changeAndUndo(`rm ${META}`, async () => {
      expect(await count()).toContain('Exception');
      await scene.diagnosis.waitFor('regions-offline', { title: 'hbase:meta is not online' });
      await scene.label('The meta location was deleted.', 'regions-offline', '/hbase');
    });
    expect(await count()).toBe('100');
  });

  test('undo brings the rows back after the meta location is overwritten', async () => {
    await scene.changeAndUndo(`set ${META} x`, async () =>
      expect(await count()).toContain('Exception'),
    );
    expect(await count()).toBe('100');
  });

  test('starting a region server ends the outage after the last one crashed', async () => {
    await regionServer.stop('SIGKILL');
    await scene.expectNoBlame('hbase-region-server', await count());
    await scene.diagnosis.waitFor('regions-offline', { title: 'HBase has no region server' });
    await scene.label('The only region server was killed.', 'regions-offline', '/hbase');
    await scene.run('add-server');
    await waitForRows();
    await scene.diagnosis.waitUntilHealthy();
  });

  test('a larger cluster matches its profile', async () => {
    for (const [step, times] of Object.entries({
      'add-server': 4,
      'add-table': 7,
      'add-client': 19,
    })) {
      for (let n = 0; n < times; n++) await scene.run(step);
    }

    await expectCounts(5, 8, 20);
  });

  test('a completed failover raises no alarm', async () => {
    await master.stop('SIGKILL');
    await scene.waitForReply('list');
    await scene.expectScopedVerdict();
    await scene.run('add-peer');
    await scene.label('The backup master took over, and got a replication peer.');
  });

  test.each([
    ['rm /hbase -r', /hbase:meta/],
    ['rm /hbase/replication/peers/dr -r', /peers: dr/],
    ['rm /hbase/replication/rs -r', /peers: dr/],
    ['rm /hbase/running', /HBase/],
    ['rm /hbase/master', /HBase/],
    ['set /hbase/hbaseid x', /HBase/],
  ])('refuses %s', (line, effect) => scene.expectRefusal(line, effect));

  test('starting a master ends the outage after the last one crashed', async () => {
    await backup.stop('SIGKILL');
    await scene.expectNoBlame('hbase-master', await scene.cluster.ask('list'));
    await scene.diagnosis.waitFor('no-master', { severity: 'error' });
    await scene.label('Both masters were killed.', 'no-master', '/hbase');
    expect(await count()).toBe('100');
    master = await scene.cluster.start('master');
    await scene.waitForReply('list');
    // A master lists the tables while it is still starting, but creates one only once it is ready.
    await scene.run('add-table');
    await scene.diagnosis.waitUntilHealthy();
  });

  test('undo does not restart the servers that stopped without the running znode', async () => {
    await scene.changeAndUndo('rm /hbase/running', () =>
      eventually(async () => expect(await count()).toContain('Exception')),
    );
    expect(await count()).toContain('Exception');
  });

  test('a stopped cluster starts with all its rows after its root is deleted and restored', async () => {
    const { cluster } = scene;
    await cluster.kill();
    await eventually(async () => {
      expect(await scene.client.exists(path('/hbase/master'))).toBeUndefined();
      expect((await scene.client.getChildren(path('/hbase/rs'))).names).toEqual([]);
    });
    await scene.changeAndUndo('rm /hbase -r');
    await Promise.all([
      cluster.start('master'),
      cluster.start('regionServer'),
      cluster.startClient(),
    ]);
    await waitForRows();
  });
});
