import fc from 'fast-check';
import { expect, test } from 'vitest';
import { PLAN_FIELD } from '../../../../../src/domain/capacity/inputs/inputFields';
import { POOL_USES } from '../../../../../src/domain/capacity/inputs/scenarioFields';
import { PROFILES } from '../../../../../src/domain/capacity/load/profiles/profiles';
import { evaluate } from '../../../../../src/domain/capacity/plan/evaluate';
import type { NumberField } from '../../../../../src/domain/common/fields/fields';
import { isProblems } from '../../../../../src/domain/common/problem';
import { effort } from '../../../../tools/vitest/long';
import { inputOf, SAMPLES } from './planSupport';

type Answers = Record<string, number>;
/** The answers for each application or workload, and for `ownLoad`. */
type Loads = Record<string, Answers>;

/**
 * These inputs add no load. Most spread it, which can really take less: the same inserts leave
 * shorter lists of parts in more tables, and each of more brokers has fewer topics to hand over.
 */
const NOT_LOAD = new Set([
  'clickhouse.tables',
  'clickhouse.shards',
  'dubbo.interfaces',
  'dubbo.provided',
  'dubbo.largestService',
  'dubbo.majorVersion',
  'pulsar.brokers',
  'pulsar.namespaces',
  'spring.services',
]);
/**
 * A `multi` request of a given size takes less heap if it has fewer, larger operations. So these
 * inputs add load only to a plan without one.
 */
const OPERATION_SIZES = new Set([
  'ownLoad.pathBytes',
  'ownLoad.writeBytes',
  'ownLoad.largestDataBytes',
]);
const WORKLOAD_INPUTS = {
  cache: ['getsPerSecond', 'setsPerSecond', 'items', 'itemBytes'],
  metadata: ['files', 'directories', 'concurrentClients', 'locksPerSecond'],
  queue: ['messagesPerSecond', 'messageBytes', 'topics', 'partitions', 'consumerGroups'],
  database: ['readsPerSecond', 'writesPerSecond', 'recordBytes', 'datasetBytes'],
};
const { averageWritesPerSecond: _, ...OWN_FIELDS } = PLAN_FIELD.fields.ownLoad.fields;

interface Source {
  readonly name: string;
  readonly fields: readonly (readonly [string, NumberField])[];
  /** Inputs that are also raised together. */
  readonly grows?: readonly string[];
}

const APPLICATIONS: Source[] = [
  { name: 'ownLoad', fields: Object.entries(OWN_FIELDS) },
  ...Object.entries(PROFILES).map(([name, { asks, grows }]) => ({
    name,
    fields: Object.entries<NumberField>(asks),
    grows,
  })),
];
const WORKLOADS = SAMPLES.map((name): Source => ({
  name,
  fields: Object.entries(POOL_USES[name].fields).filter(([key]) =>
    WORKLOAD_INPUTS[name].includes(key),
  ) as [string, NumberField][],
}));

const clamp = ({ minimum, maximum }: NumberField, value: number): number =>
  Math.min(maximum, Math.max(minimum, Math.ceil(value)));

/** Never generates 0, which would let one input default to a value that is derived from others. */
function anyLoad({ name, fields }: Source): fc.Arbitrary<Loads> {
  const answers = fields.map(([key, field]) => {
    const usual = [field.example, field.default, field.typical?.[0]].find(Boolean) ?? 10;
    const factors = fc.constantFrom(1, 0.1, 3, 30);
    return [key, factors.map((factor) => clamp(field, factor * usual))] as const;
  });
  return fc.record({ [name]: fc.record(Object.fromEntries(answers)) });
}

const anyEnsemble = fc.record(
  {
    voters: fc.constant(5),
    tls: fc.boolean(),
    dedicatedLogDevice: fc.boolean(),
    restartGoalSeconds: fc.constant(60),
  },
  { requiredKeys: [] },
);

/** Returns undefined if no plan is possible, or if even the fastest network is too slow. */
function order({ ownLoad = {}, ...uses }: Loads, ensemble: object) {
  const result = evaluate(inputOf({ uses, ownLoad, ensemble }));
  if (isProblems(result)) return undefined;
  if (result.design.needed.network > result.design.available.network) return undefined;
  return { ...result.resources.machine, poolServers: result.pool?.size.servers ?? 0 };
}

type Order = ReturnType<typeof order>;

/** Lists the dimensions that are smaller in the second order. */
function listShrunk(before: Order, after: Order): string[] {
  // A pool may change to fewer, larger servers, which are less load on ZooKeeper.
  if (!before || !after || after.poolServers < before.poolServers) return [];
  return (['cores', 'memory', 'disk', 'network'] as const).filter(
    (name) => after[name].size < before[name].size,
  );
}

test.each([...APPLICATIONS, ...WORKLOADS])(
  'adding or raising $name never orders less',
  (source) => {
    const { name, fields, grows = [] } = source;
    const anyOther = fc.oneof(...APPLICATIONS.filter((other) => other !== source).map(anyLoad));
    const singles = fields.flatMap(([key]) => (NOT_LOAD.has(`${name}.${key}`) ? [] : [[key]]));
    const property = fc.property(
      anyLoad(source),
      fc.array(anyOther, { maxLength: 2 }),
      anyEnsemble,
      fc.constantFrom(2, 3, 10),
      (load, rest, ensemble, factor) => {
        const others = Object.fromEntries(rest.flatMap((other) => Object.entries(other)));
        const base = order({ ...others, ...load }, ensemble);
        fc.pre(base !== undefined);
        expect(listShrunk(order(others, ensemble), base), 'added').toEqual([]);
        for (const keys of [...singles, grows]) {
          const isSize = keys.some((key) => OPERATION_SIZES.has(`${name}.${key}`));
          const start = { ...load[name], ...(isSize && { largestTransactionBytes: 0 }) };
          const raised: Answers = { ...start };
          for (const [key, field] of fields) {
            if (keys.includes(key)) raised[key] = clamp(field, factor * (raised[key] ?? 0));
          }

          const before = isSize ? order({ ...others, [name]: start }, ensemble) : base;
          const after = order({ ...others, [name]: raised }, ensemble);
          expect(listShrunk(before, after), keys.join()).toEqual([]);
        }
      },
    );
    fc.assert(property, { numRuns: effort(5, 200) });
  },
);

const dubbo = { instances: 4000, interfaces: 100, provided: 5, consumed: 10, largestService: 400 };

test.each<[string, Loads, Loads]>([
  ['a fuller network', { dubbo }, { dubbo: { ...dubbo, instances: 8000, largestService: 800 } }],
  [
    'a lower mean write size',
    { solr: { nodes: 100, collections: 300, shards: 64, replicas: 3 } },
    { clickhouse: { tables: 50, shards: 2, replicas: 2, insertsPerSecond: 5, partitions: 24 } },
  ],
  [
    'another application’s longer session timeout',
    { ownLoad: { sessions: 100_000 } },
    { spring: { instances: 2, services: 1 } },
  ],
])('%s does not shrink the order', (_title, loads, more) => {
  const orders = [order(loads, {}), order({ ...loads, ...more }, {})] as const;
  expect(orders).not.toContain(undefined);
  expect(listShrunk(...orders)).toEqual([]);
});

test('a nearly full heap does not take away the network’s margin', () => {
  const cluster = { tables: 1500, shards: 2, replicas: 60, insertsPerSecond: 15 };
  const speeds = [72, 216].map(
    (partitions) =>
      order({ clickhouse: { ...cluster, partitions } }, { voters: 5, restartGoalSeconds: 60 })
        ?.network.size,
  );
  expect(speeds).toEqual([1250e6, 1250e6]);
});
