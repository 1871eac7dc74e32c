import { expect, it, onTestFinished } from 'vitest';
import { checkApplications } from '../../../src/services/health/check/checkApplications';
import { readTree } from '../../../src/services/znodes/subtree/readTree';
import { RateLimiter } from '../../../src/zk/api/rateLimiter';
import { closeAll, connected, path } from '../../integration/engineSupport';
import { startStandalone } from '../../tools/zookeeper/server.mjs';
import { createZnodes, type Znode } from '../createZnodes';
import { inTurns, record, wallMs } from '../measure';

const TABLES = 100;
const PARTS_PER_REPLICA = 500;

/** Tables with two replicas. The server of the second is stopped. */
function* clickHouseZnodes(): Generator<Znode> {
  const metadata = 'metadata format version: 1\n';
  yield ['/clickhouse'];
  for (let i = 0; i < TABLES; i++) {
    const table = `/clickhouse/t${i}`;
    for (const child of ['', '/columns', '/log', '/mutations', '/replicas']) yield [table + child];
    yield [`${table}/metadata`, metadata];
    for (let entry = 0; entry < 10; entry++) yield [`${table}/log/log-000000000${entry}`];
    for (const name of ['r1', 'r2']) {
      const replica = `${table}/replicas/${name}`;
      for (const child of ['', '/columns', '/metadata', '/queue', '/parts']) {
        yield [replica + child];
      }

      yield [`${replica}/host`, `host: ${name}\ntcp_port: 9000\ndatabase: d\ntable: t${i}\n`];
      yield* [
        [`${replica}/is_lost`, '0'],
        [`${replica}/metadata_version`, '0'],
        [`${replica}/log_pointer`, '10'],
      ] as const;
      if (name === 'r1') yield [`${replica}/is_active`];
      for (let part = 0; part < PARTS_PER_REPLICA; part++) {
        yield [`${replica}/parts/all_${part}_${part}_0`];
      }
    }
  }
}

/** A diagnosis must read a few znodes per table, and not its parts. */
it('diagnoses ClickHouse faster than it could list its znodes', async () => {
  const server = await startStandalone({ heap: '1g', tickTime: 2000 });
  onTestFinished(() => closeAll().finally(() => server.stop()));
  const { client } = await connected(server.connectString);
  await createZnodes(client, clickHouseZnodes());
  const root = path('/clickhouse');
  const rateLimiter = new RateLimiter({ perSecond: undefined });
  // Two minutes later, so that no replica counts as being created.
  const now = Date.now() + 120_000;
  const limits = { rateLimiter, maxZnodes: 50_000, maxMs: Infinity };
  const diagnose = async () =>
    expect(
      await checkApplications({ client, chroot: '', path: root, now, ...limits }),
    ).toMatchObject({
      findings: [{ rule: 'replica-inactive', paths: { length: TABLES } }],
      notChecked: [],
    });
  const list = async () => {
    let znodes = 0;
    for await (const { stat } of readTree(client, root, { rateLimiter })) if (stat) znodes++;
    expect(znodes).toBeGreaterThan(2 * TABLES * PARTS_PER_REPLICA);
  };

  const times = await inTurns(3, { ours: () => wallMs(diagnose), theirs: () => wallMs(list) });
  const what = `diagnose ${TABLES} ClickHouse tables`;
  record({ ...times, what, unit: 'ms', against: 'listing their znodes', target: 1 });
});
