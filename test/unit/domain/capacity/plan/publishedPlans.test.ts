// Plans for deployments whose sizes or failures are public, and plans that once got a wrong answer.

import { expect, test } from 'vitest';
import { findNearestPlan } from '../../../../../src/domain/capacity/plan/nearest';
import { GIB, MIB } from '../../../../../src/domain/common/numbers';
import { evaluateOrThrow, inputOf } from './planSupport';

function answer(document: object) {
  const { goals, design, resources } = evaluateOrThrow(inputOf(document)).computed;
  const missed = goals.filter(({ isMet }) => !isMet);
  return {
    ...resources.machine,
    ...design.topology,
    resources,
    restartSeconds: design.burstSeconds,
    missed,
  };
}

const fixes = (document: object) =>
  findNearestPlan(inputOf(document)).changes.map(({ input, to }) => [input, to]);

type Range = readonly [min: number, max: number];

test.each<[source: string, document: object, cores: Range, memoryGiB: Range, diskGiB: Range]>([
  [
    'Kafka’s 200,000 partitions (Confluent: at least 4 GB)',
    {
      uses: {
        kafka: { brokers: 50, topics: 4000, partitions: 200_000, largestTopic: 50, replicas: 3 },
      },
    },
    [2, 4],
    [4, 8],
    [20, 64],
  ],
  [
    'HBase with 1,000 clients (Cloudera: a heap from 1 GB, 4 cores)',
    { uses: { hbase: { regionServers: 100, tables: 200, clients: 1000, peers: 0 } } },
    [2, 4],
    [2, 4],
    [20, 50],
  ],
  [
    'a small ClickHouse (Altinity: 8 GB, disks of 25 to 128 GB)',
    {
      uses: {
        clickhouse: { tables: 50, shards: 2, replicas: 2, insertsPerSecond: 5, partitions: 24 },
      },
    },
    [2, 4],
    [4, 8],
    [20, 128],
  ],
  [
    '300 tables in 20 shards (ClickHouse#6267: 13 million znodes)',
    {
      uses: {
        clickhouse: {
          tables: 300,
          shards: 20,
          replicas: 2,
          insertsPerSecond: 100,
          partitions: 365,
        },
      },
    },
    [2, 8],
    [8, 32],
    [50, 500],
  ],
  [
    '35 million znodes (ClickHouse#51267: 64 GB, 12 cores)',
    {
      ownLoad: {
        sessions: 72,
        znodes: 35e6,
        pathBytes: 90,
        nameBytes: 46,
        dataBytes: 50,
        writesPerSecond: 2000,
      },
    },
    [8, 16],
    [48, 64],
    [100, 500],
  ],
  [
    '300,000 topics (pulsar#10891: a 32 GB disk filled up)',
    {
      uses: {
        pulsar: {
          brokers: 3,
          bookies: 3,
          topics: 300_000,
          subscriptions: 1,
          messagesPerSecond: 10_000,
          namespaces: 100,
        },
      },
    },
    [2, 8],
    [4, 16],
    [20, 200],
  ],
  [
    'SolrCloud with 1,000 collections',
    { uses: { solr: { nodes: 100, collections: 1000, shards: 2, replicas: 3 } } },
    [2, 4],
    [4, 8],
    [20, 50],
  ],
  [
    'etcd’s benchmark of 1 kB creates, all day',
    {
      ownLoad: {
        sessions: 700,
        znodes: 1e6,
        pathBytes: 256,
        nameBytes: 255,
        dataBytes: 1024,
        writesPerSecond: 9000,
      },
    },
    [4, 16],
    [4, 16],
    [500, 2048],
  ],
])('three ordinary servers run %s', (_, document, ...ranges) => {
  const { voters, observers, missed, cores, memory, disk } = answer(document);
  expect({ voters, observers, missed }).toEqual({ voters: 3, observers: 0, missed: [] });
  [cores.size, memory.size / GIB, disk.size / GIB].forEach((size, at) => {
    const [min = NaN, max = NaN] = ranges[at] ?? [];
    expect(size).toBeGreaterThanOrEqual(min);
    expect(size).toBeLessThanOrEqual(max);
  });
});

test('a small Kafka passes on 512 MiB, as a real server with a 128 MiB heap did', () => {
  const kafka = { brokers: 3, topics: 50, partitions: 300, largestTopic: 12, replicas: 3 };
  const { missed, heap } = answer({
    uses: { kafka },
    ensemble: { memoryBytes: 512 * MIB },
  });
  expect(missed).toEqual([]);
  expect(heap.needed).toBeLessThan(128 * MIB);
});

test('100 million watches take the largest heap, and minutes to restart', () => {
  const ownLoad = { sessions: 5000, znodes: 200_000, watches: 1e8, watchedPaths: 200_000 };
  const { missed, heap, observers, restartSeconds } = answer({
    ownLoad,
    ensemble: { memoryBytes: 64 * GIB },
  });
  expect(missed).toEqual([]);
  expect(heap.needed).toBeGreaterThan(15 * GIB);
  expect(observers).toBe(0);
  expect(restartSeconds).toBeGreaterThan(300);
});

test('5,000 Dubbo 2 instances cannot restart in time on 1 Gbit/s', () => {
  const uses = {
    dubbo: {
      instances: 5000,
      interfaces: 100,
      provided: 5,
      consumed: 10,
      largestService: 250,
      majorVersion: 2,
    },
  };
  const slow = { uses, ensemble: { networkBytesPerSecond: 125e6, restartGoalSeconds: 600 } };
  expect(answer(slow).missed).toMatchObject([
    { name: 'ensemble.restart', advice: 'Use a faster network.' },
  ]);
  expect(fixes(slow)).toEqual([['ensemble.networkBytesPerSecond', 1250e6]]);
  expect(answer({ uses })).toMatchObject({ missed: [], observers: 0, network: { size: 1250e6 } });
});

test('transactions of 200 znodes fail on the 1 GiB heap that they exhausted', () => {
  const ownLoad = {
    sessions: 20,
    writesPerSecond: 500,
    znodes: 10_000,
    dataBytes: 4000,
    largestTransactionBytes: 810_000,
  };
  const ensemble = { memoryBytes: 2 * GIB, heapBytes: GIB, sessionTimeoutMs: 60_000 };
  expect(answer({ ownLoad, ensemble }).missed.map(({ name }) => name)).toContain('ensemble.heap');
  expect(answer({ ownLoad }).missed).toEqual([]);
});

test('1,000 sessions need more heap and memory with TLS', () => {
  const ownLoad = { sessions: 1000, writesPerSecond: 50, znodes: 5000 };
  const [plain, tls] = [false, true].map((on) => answer({ ownLoad, ensemble: { tls: on } }));
  expect(tls?.memory.needed).toBeGreaterThan(200 * MIB);
  expect(tls?.heap.needed).toBeGreaterThan(1.5 * (plain?.heap.needed ?? NaN));
});

test.each([
  ['a mean value of 1.5 MB', { znodes: 100, dataBytes: 1.5e6 }, 2 * MIB],
  [
    'Pinot’s ideal state of 3 MB',
    { sessions: 100, znodes: 200_000, dataBytes: 600, largestDataBytes: 3e6, writesPerSecond: 20 },
    4 * MIB,
  ],
])('%s fails until jute.maxbuffer is raised', (_, ownLoad, buffer) => {
  expect(answer({ ownLoad }).missed).toMatchObject([
    { name: 'limit.data', advice: expect.stringContaining('ensemble.maxBufferBytes') as string },
  ]);
  expect(fixes({ ownLoad })).toEqual([['ensemble.maxBufferBytes', buffer]]);
});

test('a heap that is too large for 500 MiB is lowered, and the memory stays', () => {
  const ensemble = { memoryBytes: 500 * MIB, heapBytes: 400 * MIB };
  expect(fixes({ ensemble })).toEqual([['ensemble.heapBytes', 0]]);
});
