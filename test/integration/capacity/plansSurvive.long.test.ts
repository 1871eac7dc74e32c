// Runs random plans on real servers, under their own load. `ZKW_SEED` repeats a run.

import { afterEach, expect, test } from 'vitest';
import { memoryFor } from '../../../src/domain/capacity/ensemble/heap';
import { readPlan } from '../../../src/domain/capacity/plan/document';
import { describeAnswer } from '../../../src/domain/capacity/report/answer';
import { evaluatePlanInput, type EvaluatedPlan } from '../../../src/domain/capacity/report/plan';
import { GIB, MIB } from '../../../src/domain/common/numbers';
import { isProblems } from '../../../src/domain/common/problem';
import { DEFAULT_MAX_BUFFER } from '../../../src/domain/znodes/maxBuffer';
import { ZkError } from '../../../src/zk/api/errors';
import { seededRandom } from '../../simulation/random';
import { randomSeed } from '../../tools/vitest/long';
import { NEWEST_RELEASE } from '../../tools/zookeeper/install.mjs';
import { evaluateOrThrow, inputOf } from '../../unit/domain/capacity/plan/planSupport';
import { closeAll, path } from '../engineSupport';
import { fill, measureLiveHeap, pathOf, repeat, rewrite } from './heapSupport';
import { applyLoad, peakMemory, startPlan } from './planServers';

const SEED = randomSeed();
const LONG = { timeout: 600_000 };

type Between = (low: number, high: number) => number;
interface Draft {
  readonly ownLoad: Record<string, number>;
  readonly ensemble: Record<string, number | boolean>;
}

/** What sets each kind apart. `snapCount` is low to get a snapshot sooner. */
const KINDS = {
  'write-heavy': (between) => ({
    ownLoad: {
      writesPerSecond: between(1500, 4000),
      znodes: between(20_000, 50_000),
      dataBytes: between(500, 2500),
    },
    ensemble: { snapCount: 30_000 },
  }),
  'watch-heavy': (between) => ({
    ownLoad: {
      znodes: 60_000,
      watchedPaths: between(2000, 59_000),
      watches: between(100_000, 200_000),
      sessions: between(300, 1000),
    },
  }),
  'large-value': (between) => ({
    ownLoad: {
      writesPerSecond: between(5, 40),
      znodes: between(100, 400),
      dataBytes: between(200_000, 700_000),
    },
    ensemble: { snapCount: 1000 },
  }),
  'large-tree': (between) => ({ ownLoad: { znodes: between(200_000, 400_000) } }),
  'large-transaction': (between) => ({
    ownLoad: { dataBytes: between(2000, 8000), largestTransactionBytes: between(100_000, 600_000) },
  }),
  'many-operation': (between) => ({
    ownLoad: { dataBytes: between(0, 20), largestTransactionBytes: between(15_000, 40_000) },
  }),
  TLS: (between) => ({ ownLoad: { sessions: between(500, 1000) }, ensemble: { tls: true } }),
  'many-ACL': (between) => ({ ownLoad: { znodes: 40_000, distinctAcls: between(20_000, 40_000) } }),
  '256 MiB': (between) => ({
    ownLoad: { znodes: between(60_000, 90_000) },
    ensemble: { memoryBytes: 256 * MIB },
  }),
  '512 MiB TLS': (between) => ({
    ownLoad: { dataBytes: 4000, largestTransactionBytes: between(80_000, 110_000) },
    ensemble: { memoryBytes: 512 * MIB, tls: true },
  }),
} satisfies Record<string, (between: Between) => Partial<Draft>>;
type Kind = keyof typeof KINDS;

function randomDraft(kind: Kind, seed: number): Draft {
  const random = seededRandom(seed);
  const between: Between = (low, high) => Math.round(low + random() * (high - low));
  const nameBytes = between(4, 40);
  const usual = {
    nameBytes,
    pathBytes: nameBytes + between(8, 80),
    dataBytes: between(0, 300),
    sessions: between(5, 200),
    readsPerSecond: 10,
    writesPerSecond: between(100, 500),
    znodes: 2000,
    largestTransactionBytes: 6000,
  };
  const { ownLoad, ensemble }: Partial<Draft> = KINDS[kind](between);
  return { ownLoad: { ...usual, ...ownLoad }, ensemble: { snapCount: 3000, ...ensemble } };
}

function evaluateDraft({ ownLoad, ensemble }: Draft, heapBytes?: number): EvaluatedPlan {
  const clients = { maxClientCnxns: 0, clientsPerAddress: ownLoad['sessions'] };
  const plan = readPlan({
    version: 2,
    ownLoad,
    ensemble: { ...clients, voters: 3, ...ensemble, heapBytes },
  });
  const evaluated = isProblems(plan) ? plan : evaluatePlanInput(plan.input);
  if (isProblems(evaluated)) throw new Error(evaluated[0]?.message);
  return evaluated;
}

const neededHeap = (draft: Draft): number =>
  evaluateDraft(draft).computed.resources.machine.heap.needed;
const inMiB = (bytes: number): number => Math.round(bytes / MIB);

const casesOf = (kinds: readonly Kind[], round: number) =>
  kinds.map((kind, at) => ({
    kind,
    seed: 100 * SEED + 20 * round + at,
    version: (round + at) % 2 === 0 ? '3.8.6' : NEWEST_RELEASE,
  }));

afterEach(closeAll);

test.for([0, 1].flatMap((round) => casesOf(Object.keys(KINDS) as Kind[], round)))(
  `a $kind plan survives its load on $version (ZKW_SEED=${SEED}, plan $seed)`,
  LONG,
  async ({ kind, seed, version }) => {
    const draft = randomDraft(kind, seed);
    // On these small machines, only an entered heap may take the system's share.
    const fitting =
      'memoryBytes' in draft.ensemble
        ? evaluateDraft(draft).computed.resources.machine.heap.size
        : 0;
    const evaluated = evaluateDraft(draft, Math.max(fitting, neededHeap(draft)));
    const { load, resources } = evaluated.computed;
    expect(evaluated.plan.goals.filter(({ isMet }) => !isMet)).toEqual([]);
    const started = await startPlan(evaluated, version, 3);
    const { servers } = started.ensemble;

    let live = 0;
    const losses = await applyLoad(evaluated, started, async () => {
      live = Math.max(...(await Promise.all(servers.map(measureLiveHeap))));
    });

    expect(servers.map(({ isRunning }) => isRunning)).toEqual([true, true, true]);
    expect(losses).toBe(0);
    const resident = Math.max(...(await Promise.all(servers.map(peakMemory))));
    const { heap, memory } = resources.machine;
    const allowed = memory.isStated
      ? memory.size
      : memoryFor(heap.size, { ...load, tls: evaluated.input.ensemble.tls });
    console.log(
      `${kind} on ${version}: live ${inMiB(live)}, model ${inMiB(resources.heap.live.total)}, ` +
        `-Xmx ${inMiB(heap.size)}, resident ${inMiB(resident)} of ${inMiB(allowed)} MiB`,
    );
    expect(resident).toBeLessThanOrEqual(allowed);
    expect(live).toBeLessThanOrEqual(1.1 * resources.heap.live.total + MIB);
    expect(resources.heap.live.total / live).toBeLessThanOrEqual(1.5);
  },
);

test.for(casesOf(['write-heavy', 'large-tree', 'large-transaction', 'TLS'], 3))(
  `a $kind plan survives on the minimum that its page offers, on $version (ZKW_SEED=${SEED})`,
  LONG,
  async ({ kind, seed, version }) => {
    const draft = randomDraft(kind, seed);
    const memoryBytes = evaluateDraft(draft).computed.resources.machine.memory.minimum;
    const evaluated = evaluateDraft({ ...draft, ensemble: { ...draft.ensemble, memoryBytes } });
    const started = await startPlan(evaluated, version, 1);

    expect(await applyLoad(evaluated, started)).toBe(0);

    const resident = await peakMemory(await started.ensemble.leader());
    console.log(`${kind} on ${version}: resident ${inMiB(resident)} of ${inMiB(memoryBytes)} MiB`);
    // The operating system needs the rest.
    expect(resident).toBeLessThanOrEqual(memoryBytes - 192 * MIB);
  },
);

test.for([
  { version: '3.8.6', dataBytes: 1_040_000 },
  { version: '3.8.6', dataBytes: 4000 },
  { version: NEWEST_RELEASE, dataBytes: 260_000 },
  { version: NEWEST_RELEASE, dataBytes: 1000 },
])(
  'the usual 2 GiB heap survives 1,000 unstated full transactions of $dataBytes-byte values on $version',
  LONG,
  async ({ version, dataBytes }) => {
    const evaluated = evaluateDraft({ ownLoad: { znodes: 1000, sessions: 10 }, ensemble: {} });
    expect(evaluated.computed.resources.machine.heap.size).toBe(2048 * MIB);
    const { ensemble, connect } = await startPlan(evaluated, version, 1);
    const [client] = await connect(1);
    if (!client) throw new Error('no session');

    const group = { count: Math.floor(2e6 / dataBytes), pathBytes: 40, nameBytes: 12, dataBytes };
    await fill(client, group);

    await rewrite(client, group, DEFAULT_MAX_BUFFER - 100, 1000);

    const { heap, memory } = evaluated.computed.resources.machine;
    const resident = await peakMemory(await ensemble.leader());
    console.log(`-Xmx ${inMiB(heap.size)}, resident ${inMiB(resident)} MiB`);
    expect(resident).toBeLessThanOrEqual(memory.size);
  },
);

test.for([
  // Every application fails with the longest diagnostics, and a few reach YARN's limit.
  {
    name: 'hadoop',
    inputs: { nameservices: 1, applicationsPerHour: 200 },
    sizeOf: (at: number) => (at % 50 === 0 ? 1e6 : at % 3 === 0 ? 75_536 : 10_000),
  },
  // One config set after another is copied.
  {
    name: 'solr',
    inputs: { nodes: 6, collections: 20, shards: 2, replicas: 2 },
    sizeOf: (at: number) => (at % 46 === 0 ? 51_000 : 3500),
  },
  // Every part has a wide table's column list.
  {
    name: 'clickhouse',
    inputs: { tables: 50, shards: 2, replicas: 2, insertsPerSecond: 5, partitions: 24 },
    sizeOf: (at: number) => (at % 5 === 0 ? 100_000 : 235),
  },
  // All brokers restart, and fill every batch.
  {
    name: 'pulsar',
    inputs: { brokers: 3, bookies: 3, topics: 1000, subscriptions: 1, messagesPerSecond: 1e4 },
    sizeOf: (at: number) => (at % 500 < 50 ? 131_072 : 200),
  },
])(
  'the needed heap of $name survives its largest writes',
  LONG,
  async ({ name, inputs, sizeOf }) => {
    const uses = { [name]: inputs };
    const heapBytes = evaluateOrThrow(inputOf({ uses })).computed.resources.machine.heap.needed;
    const evaluated = evaluateOrThrow(inputOf({ uses, ensemble: { heapBytes } }));
    const { ensemble, connect } = await startPlan(evaluated, '3.8.6', 3);
    const [client] = await connect(1);
    const group = evaluated.computed.load.znodes.find(({ count }) => count > 100);
    if (!client || !group) throw new Error('The plan has no load.');
    await fill(client, group, 5000);

    await repeat(1500, 4, (at) =>
      client.setData(pathOf(group, at % 10), new Uint8Array(sizeOf(at)), -1),
    );

    expect(ensemble.servers.map(({ isRunning }) => isRunning)).toEqual([true, true, true]);
    const live = await measureLiveHeap(await ensemble.leader());
    console.log(`${name}: live ${inMiB(live)} of ${inMiB(heapBytes)} MiB`);
    expect(heapBytes / live).toBeLessThanOrEqual(3);
  },
);

/** Whether one server carries the load. With a full heap, it exits or stalls in collections. */
async function survives(evaluated: EvaluatedPlan, version: string): Promise<boolean> {
  const started = await startPlan(evaluated, version, 1);
  try {
    return (await applyLoad(evaluated, started)) === 0;
  } catch (error) {
    if (error instanceof ZkError) return false;
    throw error;
  } finally {
    await closeAll();
    await started.ensemble.stop();
  }
}

test('a load that needs more than 2 GiB survives on its recommended heap', LONG, async () => {
  const sizes = { pathBytes: 60, dataBytes: 200, largestTransactionBytes: 1_040_000 };
  const ownLoad = { znodes: 10_000, sessions: 10, writesPerSecond: 100, ...sizes };
  const evaluated = evaluateDraft({ ownLoad, ensemble: { snapCount: 3000 } });
  expect(evaluated.computed.resources.machine.heap.needed).toBeGreaterThan(2048 * MIB);
  expect(await survives(evaluated, NEWEST_RELEASE)).toBe(true);
});

/** The inputs of these drafts that are amounts, and not sizes. */
const AMOUNTS = /^(znodes|sessions|watches|watchedPaths|distinctAcls|\w+PerSecond)$/;

/** Returns the plan that grows into a draft's load in three years, by doubling each year. */
function threeYearsBefore({ ownLoad, ensemble }: Draft): Draft {
  const smaller = Object.entries(ownLoad).map(
    ([name, value]) => [name, AMOUNTS.test(name) ? Math.ceil(value / 8) : value] as const,
  );
  return { ownLoad: Object.fromEntries(smaller), ensemble: { ...ensemble, growthPerYear: 1 } };
}

test.for(casesOf(['large-tree', 'watch-heavy', 'write-heavy', 'TLS'], 4))(
  `a $kind plan survives the load at its horizon on $version (ZKW_SEED=${SEED})`,
  LONG,
  async ({ kind, seed, version }) => {
    const later = randomDraft(kind, seed);
    const today = threeYearsBefore(later);
    // The recommended machine would hold these loads even if growth were ignored.
    const memoryBytes = evaluateDraft(today).computed.resources.machine.memory.minimum;
    const evaluated = evaluateDraft({ ...today, ensemble: { ...today.ensemble, memoryBytes } });
    const { heap } = evaluated.computed.resources.machine;
    expect(describeAnswer(evaluated).tone).toBe('healthy');
    expect(heap.size).toBeGreaterThanOrEqual(neededHeap(later));
    const started = await startPlan(evaluated, version, 3);
    const { servers } = started.ensemble;

    expect(await applyLoad(evaluateDraft(later), started)).toBe(0);

    expect(servers.map(({ isRunning }) => isRunning)).toEqual([true, true, true]);
    const resident = Math.max(...(await Promise.all(servers.map(peakMemory))));
    console.log(
      `${kind} at its horizon: -Xmx ${inMiB(heap.size)}, resident ${inMiB(resident)} of ${inMiB(memoryBytes)} MiB`,
    );
    expect(resident).toBeLessThanOrEqual(memoryBytes - 192 * MIB);
  },
);

test.for([
  { machine: 'a small machine', entered: 512 * MIB, znodes: 60_000, dataBytes: 200, batch: 6000 },
  // Its heap is raised to three quarters of the memory, which is the most that we plan.
  { machine: 'the usual machine', entered: 0, znodes: 100_000, dataBytes: 4000, batch: 100_000 },
])(
  '$machine holds the znodes that its headline promises, and restarts',
  LONG,
  async ({ entered, znodes, dataBytes, batch }) => {
    // `applyLoad` creates the znodes in transactions of this size.
    const sizes = { dataBytes, largestTransactionBytes: batch };
    const ownLoad = { znodes, sessions: 5, writesPerSecond: entered ? 20 : 1, ...sizes };
    const ensemble = {
      memoryBytes: entered,
      snapCount: entered ? 3000 : 20_000,
      diskBytes: 500 * GIB,
    };
    const today = evaluateDraft({ ownLoad, ensemble });
    const { detail } = describeAnswer(today);
    expect(today.plan.headroom?.limits[0]?.name).toBe('ensemble.memory');
    const memoryBytes = today.computed.resources.machine.memory.size;
    const [, thousands = NaN, factor = NaN] =
      /Enough for about (\d+)k znodes \(([\d.]+)× today\)/.exec(detail)?.map(Number) ?? [];
    const promised = {
      ...ownLoad,
      znodes: 1000 * thousands,
      sessions: Math.floor(factor * ownLoad.sessions),
      writesPerSecond: factor * ownLoad.writesPerSecond,
    };
    const started = await startPlan(today, NEWEST_RELEASE, 1);
    const server = await started.ensemble.leader();

    expect(await applyLoad(evaluateDraft({ ownLoad: promised, ensemble }), started)).toBe(0);
    const loaded = await peakMemory(server);
    await closeAll();
    await server.restart();

    const [client] = await started.connect(1);
    expect(await client?.countDescendants(path('/'))).toBeGreaterThan(promised.znodes);
    const resident = Math.max(loaded, await peakMemory(server));
    console.log(`${detail} Resident ${inMiB(resident)} of ${inMiB(memoryBytes)} MiB`);
    // The operating system needs the rest.
    expect(resident).toBeLessThanOrEqual(memoryBytes - 192 * MIB);
  },
);

test.for(casesOf(['many-ACL', 'many-operation', 'large-transaction', 'TLS', '256 MiB'], 2))(
  `a $kind plan needs at most twice the smallest heap on $version (ZKW_SEED=${SEED})`,
  LONG,
  async ({ kind, seed, version }) => {
    const draft = randomDraft(kind, seed);
    const needed = inMiB(neededHeap(draft));
    // The JVM rounds the heap up to an even number of MiB.
    const even = (size: number): number => 2 * Math.floor(size / 2);
    let fails = even(needed / 2);
    let holds = needed;
    expect(await survives(evaluateDraft(draft, fails * MIB), version)).toBe(false);
    for (let step = 0; step < 2; step++) {
      const size = even((fails + holds) / 2);
      if (await survives(evaluateDraft(draft, size * MIB), version)) holds = size;
      else fails = size;
    }

    // Otherwise, the failures above might have another cause.
    if (holds === needed) {
      expect(await survives(evaluateDraft(draft, needed * MIB), version)).toBe(true);
    }

    console.log(`${kind} on ${version}: needs ${needed}, holds ${holds}, fails ${fails} MiB`);
  },
);
