import { describe, expect, it } from 'vitest';
import type { Hazard } from '../../../../src/domain/applications/common/hazard';
import {
  bookKeeperTree,
  clickHouseTree,
  mount,
  patroniTree,
  solrState,
  solrTree,
  type FixtureTree,
} from '../../../fixtures/applications';
import { hbaseValues } from './hadoopTrees';
import { kafkaValues } from './recordedKafka';
import { check, create, remove, set, summarize, type Step } from './scenario';

/** Per application: a znode whose deletion destroys data, relative to the root, and the effect. */
const APPLICATIONS = [
  ['Solr', solrTree, 'collections/products/state.json', 'erase the indexes'],
  ['ClickHouse', clickHouseTree, 'block_numbers/all', 'discard inserts'],
  ['ClickHouse', clickHouseTree, 'replicas/r1/parts/all_0_0_0', 'lose track of their parts'],
  ['BookKeeper', bookKeeperTree, '00/0000/L0001', 'erase the entries'],
  ['Kafka', kafkaValues, 'brokers/topics/orders', 'lose track'],
  ['HBase', hbaseValues, 'replication/peers/dr', 'peers: dr'],
] as const;

const listKinds = (hazards: readonly Hazard[]): string[] => [
  ...new Set(hazards.map((h) => `${h.application} ${h.severity}`)),
];

describe.each(APPLICATIONS)('%s', (application, build, subpath, effect) => {
  const expected = new RegExp(`^${application} dataLoss: .*${effect}`, 'm');

  it.each(['', '/x', '/a/log/collections/configs/L1/rs'])(
    `guards ${subpath} below "%s" with every chroot`,
    async (root) => {
      const tree = build(root);
      const segments = `${root}/${subpath}`.split('/');
      for (let depth = 1; depth < segments.length; depth++) {
        const chroot = segments.slice(0, depth).join('/');
        const steps = remove(tree, `${root}/${subpath}`);
        expect(await summarize(tree, steps, { chroot }), chroot).toMatch(expected);
      }
    },
  );

  it('guards the deletion of an ancestor, even if no value is readable', async () => {
    const tree = build('/prod/eu/app');
    for (const isUnreadable of [() => false, () => true]) {
      const hazards = await check(tree, remove(tree, '/prod'), { isUnreadable });
      expect(listKinds(hazards)).toEqual([`${application} dataLoss`]);
    }
  });

  it('is found behind hundreds of lookalikes', async () => {
    const tree: FixtureTree = new Map();
    for (let i = 0; i < 300; i++) {
      for (const path of lookalikes(`/all/${i}`).keys()) tree.set(path, '{}');
    }

    for (const [path, value] of build('/all/real')) tree.set(path, value);

    const hazards = await check(tree, remove(tree, '/all'));
    expect(listKinds(hazards)).toEqual([`${application} dataLoss`]);
    expect(hazards[0]?.path).toMatch(/^\/all\/real/);
  });

  it.each(['', 'null', '[]', '{"a":{"shards":{"s":null}},"partitions":{"0":[{}]},"config":7}'])(
    'survives when every value is %j',
    async (junk) => {
      const tree = new Map([...build('/x').keys()].map((path) => [path, junk]));
      for (const path of tree.keys()) {
        await expect(check(tree, set(path, junk))).resolves.toBeInstanceOf(Array);
        await expect(check(tree, remove(tree, path))).resolves.toBeInstanceOf(Array);
      }
    },
  );
});

describe.each([
  ['Solr', solrTree, 'collections/products/state.json'],
  ['ClickHouse', clickHouseTree, 'replicas/r1/host'],
  ['Kafka', kafkaValues, 'brokers/topics/orders'],
  ['HBase', hbaseValues, 'master'],
  ['Patroni', patroniTree, 'leader'],
] as const)('the state of %s', (application, build, subpath) => {
  const tree = build('/x');
  const path = `/x/${subpath}`;

  it('is guarded against ACL changes', async () => {
    expect(await summarize(tree, [{ kind: 'setAcl', path }])).toMatch(
      new RegExp(`^${application} warning: .*ACL locks it out of ${path}`),
    );
  });

  it('is guarded if it is unreadable', async () => {
    expect(
      await summarize(tree, set(path, 'x'), { isUnreadable: (read) => read === path }),
    ).toContain(application);
  });
});

function lookalikes(root: string): FixtureTree {
  return mount(root, {
    'ledgers/2024/L1': '{"balance":3}',
    'ledgers/available': 'true',
    'collections/summer/state.json': '{"published":true}',
    'collections/summer/terms': 'net 30',
    'configs/web/settings.xml': '<a/>',
    'hbase/master': 'hbase-1:16000',
    'hbase/table/users': 'cf',
    'hbase/replication/peers/dr': 'dr.example.com',
    'brokers/topics/news': '{"qos":1}',
    'brokers/ids/1': 'mqtt-1',
    'admin/delete_topics_log': '',
    controller: 'web',
    'clickhouse/tables/events': 'events',
    'db/metadata': '{}',
    'db/columns': 'a,b',
    'db/log/log-0000000001': 'started',
    'db/replicas/r1/host': 'db-1',
    'team/members/ann': '{}',
    'team/leader': 'ann',
    'team/config': '{"ttl":30}',
    'jobs/query-0000000001': 'SELECT 1',
  });
}

describe('ordinary trees', () => {
  it.each(['', '/app'])('raise no alarm below "%s", and cost a handful of reads', async (root) => {
    const tree = lookalikes(root);
    for (const path of tree.keys()) {
      for (const steps of [remove(tree, path), set(path, 'x'), create(`${path}/new`)]) {
        const reads: string[] = [];
        expect(await summarize(tree, steps, { reads }), path).toBe('');
        expect(reads.length, path).toBeLessThanOrEqual(30);
      }
    }
  });

  it('raise no alarm below any chroot', async () => {
    const tree = lookalikes('/app');
    for (const path of tree.keys()) {
      for (const chroot of [path, path.slice(0, path.lastIndexOf('/'))]) {
        for (const steps of [remove(tree, path), set(path, 'x'), create(`${path}/new`)]) {
          expect(await summarize(tree, steps, { chroot }), `${path} below ${chroot}`).toBe('');
        }
      }
    }
  });

  it('cost the same few reads for many znodes with unremarkable names, and let the event loop run', async () => {
    const steps = Array.from({ length: 100_000 }, (_, i): Step => ({
      kind: 'delete',
      path: `/app/users/${i}`,
    }));
    const reads: string[] = [];
    let pauses = 0;
    expect(await check(new Map(), steps, { reads, onPause: () => pauses++ })).toEqual([]);
    expect(pauses).toBeGreaterThanOrEqual(10);
    expect(reads).toHaveLength(8);
  });

  it('cost a few reads each when many names look familiar', async () => {
    const paths = Array.from({ length: 5000 }, (_, i) => `/users/${i}/metadata`);
    const reads: string[] = [];
    const tree = new Map(paths.map((path) => [path, '{}']));
    expect(
      await check(
        tree,
        paths.flatMap((path) => set(path, '{}')),
        { reads },
      ),
    ).toEqual([]);
    expect(reads.length).toBeLessThanOrEqual(6 * paths.length + 100);
  });
});

describe('hazards', () => {
  it('are found in the last of many writes, and not invented for the others', async () => {
    const names = Array.from({ length: 150 }, (_, i) => `c${i}`);
    const steps = names.flatMap((name) =>
      set(
        `/solr/collections/${name}/state.json`,
        solrState(name, name === 'c149' ? ['core_node1'] : undefined),
      ),
    );
    for (const chroot of ['', '/solr/collections']) {
      const [hazard] = await check(solrTree('/solr', names), steps, { chroot });
      expect(hazard?.effect).toMatch(/state: c149\/shard1\/core_node2\.$/);
    }
  });

  it.each([
    'kafka-acl/Topic/orders',
    'kafka-acl-extended/prefixed/Topic/o',
    'config/users/ann',
    'delegation_token/tokens/t',
  ])('include Kafka’s access control in %s', async (subpath) => {
    const tree = new Map([...kafkaValues(), ...mount('/kafka', { [subpath]: '{}' })]);
    const steps = remove(tree, `/kafka/${subpath}`);
    expect(await check(tree, steps)).toMatchObject([{ severity: 'warning' }]);
    expect(await check(mount('/kafka', { [subpath]: '{}' }), steps)).toEqual([]);
  });

  it('are found if a chroot hides the root and an ACL hides the value', async () => {
    const chroot = '/kafka/brokers/topics/orders';
    const tree = mount('/kafka', { 'brokers/topics/orders': '{"partitions":{"0":[1]}}' });
    const hazards = await check(tree, set(chroot, '{}'), { chroot, isUnreadable: () => true });
    expect(listKinds(hazards)).toEqual(['Kafka dataLoss']);
  });

  it('include a shorter retention for all Kafka brokers', async () => {
    const steps = create('/kafka/config/brokers/<default>', '{"config":{"log.retention.ms":"1"}}');
    expect(await check(kafkaValues(), steps)).toMatchObject([{ severity: 'dataLoss' }]);
  });

  it('are merged, name the first few objects and escape them', async () => {
    const names = ['a\u202eb', ...Array.from({ length: 999 }, (_, i) => `c${i}`)];
    const tree = solrTree('/solr', names);
    const steps = remove(tree, '/solr/collections').reverse();
    expect(await check(tree, steps, { chroot: '/solr' })).toMatchObject([
      {
        application: 'Solr',
        severity: 'dataLoss',
        path: '/collections/a\u202eb',
        effect:
          'If Solr still uses these znodes or will use them: Solr will erase the indexes of these collections from disk: a\\u{202e}b, c0, c1 and 997 more.',
        remedy: '',
      },
    ]);
  });

  it('list data loss first', async () => {
    const tree = new Map([...solrTree('/s'), ...patroniTree('/p')]);
    const hazards = await check(tree, [...remove(tree, '/s/configs/shop'), ...remove(tree, '/p')]);
    expect(hazards.map((h) => `${h.application} ${h.severity}`)).toEqual([
      'Patroni dataLoss',
      'Solr warning',
    ]);
  });
});
