import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import type { Finding } from '../../../src/domain/findings/finding';
import type { ZkClient } from '../../../src/zk/api/client';
import { ClickHouseServer } from '../../tools/applications/clickHouse';
import { startStandalone, type ZkServer } from '../../tools/zookeeper/server.mjs';
import { closeAll, connected, path } from '../engineSupport';
import { commandOf, Diagnosis, eventually, OVERDUE_MS, SCENARIO_MS, stepOf } from './diagnosis';

/** A name that works only if the remedies quote it. */
const TABLE = 'default.`page-views`';
const TABLE_PATH = '/analytics/views';
const R2 = `${TABLE_PATH}/replicas/r2`;

let zooKeeper: ZkServer;
let client: ZkClient;
let diagnosis: Diagnosis;
let r1: ClickHouseServer;
let r2: ClickHouseServer;

async function createTable(settings = ''): Promise<void> {
  for (const server of [r1, r2]) {
    await server.query(
      `CREATE TABLE ${TABLE} (id UInt32, hits UInt32) ENGINE = ReplicatedMergeTree('${TABLE_PATH}', '{replica}') ORDER BY id ${settings}`,
    );
  }

  await diagnosis.waitUntilHealthy();
}

const insert = (server: ClickHouseServer, id: number) =>
  server.query(`INSERT INTO ${TABLE} (id, hits) VALUES (${id}, 1)`);
const sumHits = async (server: ClickHouseServer) =>
  Number(await server.query(`SELECT sum(hits) FROM ${TABLE}`));

/** Waits until both replicas have the same data and nothing is reported. */
async function waitUntilReplicated(hits: number): Promise<void> {
  await eventually(async () =>
    expect([await sumHits(r1), await sumHits(r2)]).toEqual([hits, hits]),
  );
  await diagnosis.waitUntilHealthy();
}

/** Returns the server that a step of the remedy names. */
function serverIn(finding: Finding, step: RegExp): ClickHouseServer {
  const { text } = stepOf(finding, step);
  const server = [r1, r2].find(({ address }) => text.includes(address));
  if (!server) throw new Error(`This step names no server: ${text}`);
  return server;
}

const apply = (finding: Finding, step: RegExp) =>
  serverIn(finding, step).query(commandOf(finding, step));

beforeAll(async () => {
  zooKeeper = await startStandalone();
  ({ client } = await connected(zooKeeper.connectString));
  diagnosis = new Diagnosis(client, 'clickhouse', OVERDUE_MS);
  [r1, r2] = (await ClickHouseServer.startCluster(zooKeeper.port, 2)) as [
    ClickHouseServer,
    ClickHouseServer,
  ];
}, SCENARIO_MS);
afterEach(async () => {
  for (const server of [r1, r2]) {
    if (!server.isRunning) await server.start();
    await server.query(`DROP TABLE IF EXISTS ${TABLE}`);
  }
});
afterAll(async () => {
  await closeAll();
  await Promise.all([r1.remove(), r2.remove()]);
  await zooKeeper.stop();
});

describe('ClickHouse', { timeout: SCENARIO_MS }, () => {
  describe('with default settings', () => {
    beforeEach(() => createTable());

    test('starting a stopped server catches up on its log, its schema and its DDL tasks', async () => {
      await r2.stop();
      await insert(r1, 1);
      await expect(r1.query(`ALTER TABLE ${TABLE} ADD COLUMN note String`)).rejects.toThrow(
        'will be done asynchronously',
      );
      await r1.query('CREATE DATABASE reports ON CLUSTER all', {
        distributed_ddl_task_timeout: '0',
      });
      // The replica counts as active until its session has expired.
      await diagnosis.waitFor('replica-inactive');
      const rules = ['replica-inactive', 'replica-lagging', 'metadata-behind', 'ddl-waiting'];
      const findings = await Promise.all(rules.map((rule) => diagnosis.waitFor(rule)));
      const task = await diagnosis.waitFor('ddl-waiting');
      const named = new Set(findings.map((finding) => serverIn(finding, /^Start ClickHouse/)));
      expect([...named].map(({ address }) => address)).toEqual([r2.address]);
      // The other rules wait for their thresholds.
      expect((await diagnosis.check(0)).findings).toMatchObject([{ rule: 'replica-inactive' }]);

      await r2.start();
      await waitUntilReplicated(1);
      expect(await r2.query(`SELECT id, note FROM ${TABLE}`)).toBe('1');
      expect(await r2.query(commandOf(task, /finds itself/))).toContain(
        `all\t${r2.address.replace(':', '\t')}`,
      );
    });

    test('restarting a replica reactivates it on a running server', async () => {
      await client.delete(path(`${R2}/is_active`), -1);
      const finding = await diagnosis.waitFor('replica-inactive', { paths: [R2] });

      await serverIn(finding, /^Start ClickHouse/).query(
        commandOf(finding, /reconnect its tables/),
      );
      await insert(r2, 1);
      await waitUntilReplicated(1);
    });

    test.each(['FETCHES', 'REPLICATION QUEUES'])(
      'resuming replication clears the queue after STOP %s',
      async (stopped) => {
        await r2.query(`SYSTEM STOP ${stopped} ${TABLE}`);
        await insert(r1, 1);
        const finding = await diagnosis.waitFor('queue-stuck', { paths: [R2] });
        expect(await apply(finding, /^See why/)).toContain('GET_PART');
        expect(await sumHits(r2)).toBe(0);

        await apply(finding, /resume it there/);
        await waitUntilReplicated(1);
      },
    );

    test('starting the only server that has a part clears the queue', async () => {
      await r2.query(`SYSTEM STOP FETCHES ${TABLE}`);
      await insert(r1, 1);
      await r1.stop();
      await r2.query(`SYSTEM START FETCHES ${TABLE}`);
      const finding = await diagnosis.waitFor('queue-stuck', {
        cause: expect.stringContaining('They are on r1') as string,
      });

      await serverIn(finding, /^Start ClickHouse/).start();
      await waitUntilReplicated(1);
    });

    test.each(['MERGES', 'REPLICATION QUEUES'])(
      'resuming merges finishes a mutation after STOP %s',
      async (stopped) => {
        await insert(r1, 1);
        await waitUntilReplicated(1);
        await r2.query(`SYSTEM STOP ${stopped} ${TABLE}`);
        await r1.query(`ALTER TABLE ${TABLE} UPDATE hits = 5 WHERE id = 1`);
        const finding = await diagnosis.waitFor('mutation-stuck', {
          evidence: 'These mutations are unfinished on r2: 0000000000.',
        });
        expect(await apply(finding, /^Check its progress/)).toContain('UPDATE hits = 5');
        expect(await sumHits(r2)).toBe(1);

        await apply(finding, /resume them there/);
        await waitUntilReplicated(5);
      },
    );

    test('reports deleted znodes, which this version has no statement to restore', async () => {
      await insert(r1, 1);
      await waitUntilReplicated(1);
      for (const name of ['host', 'log_pointer']) await client.delete(path(`${R2}/${name}`), -1);

      const finding = await diagnosis.waitFor('replica-missing', { paths: [R2] });

      expect(stepOf(finding, /#restore-replica$/).command).toBeUndefined();
    });
  });

  test('starting a lost replica clones its peer', async () => {
    await createTable(
      'SETTINGS min_replicated_logs_to_keep = 1, max_replicated_logs_to_keep = 2, cleanup_delay_period = 1, cleanup_delay_period_random_add = 1',
    );
    await r2.stop();
    for (let id = 1; id <= 6; id++) await insert(r1, id);

    const finding = await diagnosis.waitFor('replica-lost', { paths: [R2] });

    await serverIn(finding, /^Start ClickHouse/).start();
    await waitUntilReplicated(6);
  });
});
