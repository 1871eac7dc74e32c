// Damages each field and each kind of znode of a running ClickHouse, and then checks its data.

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { ZkClient } from '../../../src/zk/api/client';
import { ClickHouseServer } from '../../tools/applications/clickHouse';
import { startStandalone, type ZkServer } from '../../tools/zookeeper/server.mjs';
import { closeAll, connected, path, text, until } from '../engineSupport';
import { zkwInProcess } from '../zkwProcess';
import { eventually, SCENARIO_MS } from './diagnosis';
import { readSubtree, revert, tamper } from './tampering';

const TASKS = '/clickhouse/task_queue/ddl';

let zooKeeper: ZkServer;
let client: ZkClient;
let servers: ClickHouseServer[];
let r1: ClickHouseServer;
let r2: ClickHouseServer;
/** Each write gets a new table, so that one can't hide the effects of another. */
let tables = 0;
/** The rows whose inserts succeeded. */
let ids: number[];

const table = (): string => `default.t${tables}`;
const tablePath = (): string => `/analytics/t${tables}`;

async function insert(server: ClickHouseServer, id: number): Promise<void> {
  await server.query(`INSERT INTO ${table()} VALUES (${id}, 'row ${id}')`);
  ids.push(id);
}

const readRows = (server: ClickHouseServer) => server.query(`SELECT * FROM ${table()} ORDER BY id`);
const expectRows = () =>
  eventually(async () => {
    const rows = ids.map((id) => `${id}\trow ${id}`).join('\n');
    expect(await Promise.all(servers.map(readRows))).toEqual([rows, rows]);
  });

/**
 * Finishes a task that would drop the rows if it ran again. The servers take turns, because
 * ClickHouse 18 checks whether a task was executed before it takes the task's lock. A server that
 * is slow in between repeats the task, fails to record that, and never runs another.
 */
async function finishDropTask(): Promise<void> {
  const leads = async (server: ClickHouseServer) =>
    (await server.query(`SELECT is_leader FROM system.replicas WHERE table = 't${tables}'`)) ===
    '1';
  await until('a replica leads', async () => (await leads(r1)) || leads(r2));
  const [leader, follower] = (await leads(r1)) ? [r1, r2] : [r2, r1];
  follower.signal('SIGSTOP');
  try {
    await leader.query(`ALTER TABLE ${table()} ON CLUSTER all DROP PARTITION ID 'all'`, {
      distributed_ddl_task_timeout: '0',
    });
    await expectNewestTaskDoneBy(1);
  } finally {
    follower.signal('SIGCONT');
  }

  await expectNewestTaskDoneBy(2);
}

async function expectNewestTaskDoneBy(count: number): Promise<void> {
  const { names } = await client.getChildren(path(TASKS));
  const task = names.toSorted().findLast((name) => name.startsWith('query-'));
  const readCodes = async () =>
    (await readSubtree(client, `${TASKS}/${task}/finished`)).slice(1).map(({ data }) => text(data));
  await eventually(async () => expect(await readCodes()).toEqual(Array(count).fill('0\n')));
}

/** Creates a table with a finished task and mutation, and a part that `r2` has yet to fetch. */
async function createTable(): Promise<void> {
  tables++;
  ids = [];
  await r1.query(
    `CREATE TABLE ${table()} ON CLUSTER all (id UInt32, note String) ENGINE = ReplicatedMergeTree('${tablePath()}', '{replica}') ORDER BY id`,
  );
  await eventually(async () =>
    expect(
      await r1.query(`SELECT active_replicas FROM system.replicas WHERE table = 't${tables}'`),
    ).toBe('2'),
  );
  await finishDropTask();
  await insert(r1, 1);
  await r1.query(`INSERT INTO ${table()} VALUES (2, 'draft')`);
  ids.push(2);
  await r1.query(`ALTER TABLE ${table()} UPDATE note = 'row 2' WHERE id = 2`);
  await expectRows();
  await r2.query(`SYSTEM STOP FETCHES ${table()}`);
  await insert(r1, 3);
  await eventually(async () =>
    expect(await readSubtree(client, `${tablePath()}/replicas/r2/queue`)).not.toHaveLength(1),
  );
}

/** Makes both replicas read their znodes again, and catch up. */
async function restartReplicas(): Promise<void> {
  for (const server of servers) {
    await server.query(`SYSTEM RESTART REPLICA ${table()};\nSYSTEM START FETCHES ${table()}`);
  }
}

/** A server reads the whole task queue only when it starts. A new task finishes after the others. */
async function restartServers(): Promise<void> {
  await Promise.all(servers.map((server) => server.stop().then(() => server.start())));
  await r1.query('CREATE DATABASE IF NOT EXISTS barrier ON CLUSTER all');
}

async function tamperWith(top: () => string, restart: () => Promise<void>) {
  const result = await tamper(
    zooKeeper.connectString,
    () => readSubtree(client, top()),
    async (attempt, subtree) => {
      // ClickHouse may refuse an insert, but must keep one that it accepts.
      for (const [i, server] of servers.entries()) await insert(server, 4 + i).catch(() => {});
      if (attempt.command === 'acl') await revert(client, attempt, subtree);
      await restart();
      await expectRows();
      for (const server of servers) await server.query(`DROP TABLE ${table()}`);
      await createTable();
    },
  );
  console.info(`${result.refused.length} refused, ${result.written.length} harmless`);
  return result;
}

beforeAll(async () => {
  zooKeeper = await startStandalone();
  ({ client } = await connected(zooKeeper.connectString));
  servers = await ClickHouseServer.startCluster(zooKeeper.port, 2);
  [r1, r2] = servers as [ClickHouseServer, ClickHouseServer];
  await createTable();
}, SCENARIO_MS);
afterAll(async () => {
  await closeAll();
  await Promise.all(servers.map((server) => server.remove()));
  await zooKeeper.stop();
});

describe('the ClickHouse guard', { timeout: 4 * SCENARIO_MS }, () => {
  test('refuses every change to a table that loses rows', async () => {
    const { refused, written } = await tamperWith(tablePath, restartReplicas);
    expect(refused).toContain('rm /analytics/tN/replicas/rN/queue/queueN');
    expect(written).toContain('rm /analytics/tN/replicas/rN/is_active');
  });

  test('refuses every change to the task queue that loses rows', async () => {
    const { refused, written } = await tamperWith(() => TASKS, restartServers);
    expect(refused).toContain(`rm ${TASKS}/queryN/finished`);
    expect(written).toContain(`rm ${TASKS}/queryN`);
  });

  test('refuses to delete a queued fetch below a chroot, which would lose a row', async () => {
    const chroot = `${tablePath()}/replicas/r2/queue`;
    const entries = (await readSubtree(client, chroot)).slice(1);
    for (const entry of entries) {
      const args = [
        'rm',
        zooKeeper.connectString + chroot,
        entry.path.slice(chroot.length),
        '--force',
      ];
      expect(await zkwInProcess(args)).toMatchObject({ code: 2 });
      expect(await zkwInProcess([...args, '--allow-data-loss'])).toMatchObject({ code: 0 });
    }

    await restartReplicas();
    await r2.query(`SYSTEM SYNC REPLICA ${table()}`);
    expect(await readRows(r2)).toBe('1\trow 1\n2\trow 2');
  });
});
