import { expect, it, onTestFinished } from 'vitest';
import { ClickHouseServer } from '../../tools/applications/clickHouse';
import { installFolder } from '../../tools/zookeeper/installFolder';
import { startProxy } from '../../tools/zookeeper/proxy.mjs';
import { startEnsemble, startStandalone } from '../../tools/zookeeper/server.mjs';
import { restore, withKazoo } from '../operations/restoreSupport';
import { eventually, SCENARIO_MS } from './diagnosis';

it(
  'keeps running ClickHouse replicas working after a split',
  { timeout: SCENARIO_MS },
  async () => {
    const [old, ensemble] = await Promise.all([
      startStandalone({ extraConfig: { preAllocSize: 64 } }),
      startEnsemble(),
    ]);
    // The proxy stands for a DNS name that moves to the new ensemble.
    const address = await startProxy(old);
    const replicas = await ClickHouseServer.startCluster(address.port, 2);
    onTestFinished(async () => {
      await Promise.all(replicas.map((replica) => replica.remove()));
      address.stop();
      await Promise.all([old.stop(), ensemble.stop()]);
    });
    const [first, second] = replicas as [ClickHouseServer, ClickHouseServer];
    const expectRows = (ids: string) =>
      eventually(async () => {
        for (const replica of replicas) {
          expect(await replica.query('SELECT arraySort(groupArray(id)) FROM events')).toBe(ids);
        }
      });

    await withKazoo(old, (kazoo) => kazoo.create('/search'));
    for (const replica of replicas) {
      await replica.query(
        "CREATE TABLE events (id UInt32) ENGINE = ReplicatedMergeTree('/clickhouse/tables/events', '{replica}') ORDER BY id",
      );
    }

    for (const id of [1, 2, 3]) await first.query(`INSERT INTO events VALUES (${id})`);
    await expectRows('[1,2,3]');
    // If block numbers started over, this merged part would cover the next inserts.
    await eventually(() => first.query('OPTIMIZE TABLE events FINAL'));

    address.refuse();
    address.cutAll();
    const { folder } = await restore('/clickhouse', '--only', '--data', old.dataDir);
    await old.kill();
    await installFolder(folder, ...ensemble.servers);
    address.forwardTo(await ensemble.leader());
    await address.accept();

    // The tables are read-only until their replicas have new sessions.
    await eventually(() => first.query('INSERT INTO events VALUES (4)'));
    await eventually(() => second.query('INSERT INTO events VALUES (5)'));
    // ClickHouse still recognizes a repeated insert.
    await second.query('INSERT INTO events VALUES (3)');
    await expectRows('[1,2,3,4,5]');
    expect(await withKazoo(ensemble, (kazoo) => kazoo.children('/'))).toEqual([
      'clickhouse',
      'zookeeper',
    ]);
  },
);
