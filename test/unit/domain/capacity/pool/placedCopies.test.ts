// Judges generated orders by placing every copy and partition on the ordered servers.

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { PlanInput } from '../../../../../src/domain/capacity/inputs/inputFields';
import { poolPlacements } from '../../../../../src/domain/capacity/inputs/poolFields';
import type { InstanceType } from '../../../../../src/domain/capacity/pool/sizing';
import { solveMmc } from '../../../../../src/domain/capacity/queueing/openQueues';
import { evaluatePlanInput } from '../../../../../src/domain/capacity/report/plan';
import { sum } from '../../../../../src/domain/common/arithmetic';
import { GIB } from '../../../../../src/domain/common/numbers';
import { isProblems } from '../../../../../src/domain/common/problem';
import { createPlacement } from '../../../../../src/domain/rings/placement/createPlacement';
import {
  type Cluster,
  dealShards,
  drawRing,
  placeManyShards,
  range,
  type Shard,
  Tally,
  walkRing,
} from '../../../../simulation/placer';
import { seededRandom } from '../../../../simulation/random';
import { effort, randomSeed } from '../../../../tools/vitest/long';
import { inputOf, planned, SAMPLES, valueOf } from '../plan/planSupport';
import { describeWorkload, type Measured, measurePool } from './placedPool';

const seed = randomSeed();
const random = seededRandom(seed);

/** Larger pools have too many combinations of failures to try. */
const MAX_SERVERS = 16;
/** Results have six digits. */
const ROUNDING = 1e-5;

const OWN_SERVER = { cores: 4, memoryBytes: 16 * GIB, diskBytes: 2e12 };

/** Each workload, with requests and data that fill about `rate` and `data` of those servers. */
const WORKLOADS = {
  cache: ({ rate, data, writes, copies }: Load) => ({
    getsPerSecond: 7e4 * rate * (1 - writes),
    setsPerSecond: 7e4 * rate * writes,
    items: 1.3e7 * data,
    itemBytes: 1000,
    replicationFactor: copies,
    peakFactor: 1,
  }),
  queue: ({ rate, data, writes, copies }: Load) => ({
    messagesPerSecond: 1e5 * rate,
    messageBytes: 1000,
    retentionHours: (4 * data) / rate,
    consumerGroups: writes > 0.5 ? 1 : 8,
    replicationFactor: copies,
    peakFactor: 1,
  }),
  database: ({ rate, data, writes, copies }: Load) => ({
    readsPerSecond: 2800 * rate * (1 - writes),
    writesPerSecond: 8400 * rate * writes,
    datasetBytes: 1.2e12 * data,
    replicationFactor: copies,
    readQuorum: writes > 0.5 ? 1 : Math.ceil(copies / 2),
    writeQuorum: Math.ceil(copies / 2),
    peakFactor: 1,
  }),
  metadata: ({ rate, data, writes, copies }: Load) => ({
    concurrentClients: Math.ceil(150 * rate),
    writeShare: writes,
    files: 3e7 * data,
    directories: 1000,
    replicas: copies,
  }),
};

const tenths = fc.integer({ min: 2, max: 40 }).map((count) => count / 10);
const loads = fc.record({
  rate: tenths,
  data: fc.constantFrom(0.1, 0.5, 1, 1.5, 2, 3),
  writes: fc.constantFrom(0.05, 0.3, 0.9),
  copies: fc.constantFrom(1, 2, 3, 3, 3, 4),
  zones: fc.constantFrom(1, 2, 3, 3, 3, 4),
  spareServers: fc.constantFrom(0, 1, 1, 1, 2),
  survivesZoneLoss: fc.constantFrom(false, false, true),
  hottestKeyShare: fc.constantFrom(0, 0, 0.02, 0.15),
  hottestKeyCopies: fc.constantFrom(1, 1, 2),
  hasOwnServer: fc.constantFrom(true, true, false),
});
type Load = typeof loads extends fc.Arbitrary<infer T> ? T : never;
type Use = (typeof SAMPLES)[number];

/** A preset, and its number of shards or partitions. 0 means many. */
type Way = readonly [preset: string, shards: number];
const SHARD_COUNTS = [3, 7, 12, 30].map((shards): Way => ['even-shards', shards]);
const ALL_WAYS = [...poolPlacements.map(({ id }): Way => [id, 0]), ...SHARD_COUNTS];

function planOf(use: Use, [preset, shards]: Way, load: Load): PlanInput {
  const { zones, spareServers, survivesZoneLoss, hottestKeyShare, hottestKeyCopies } = load;
  const isQueue = use === 'queue';
  return inputOf({
    uses: { [use]: { ...WORKLOADS[use](load), ...(isQueue && { partitions: shards }) } },
    pool: {
      preset,
      presetOptions: shards > 0 && !isQueue ? { shards } : {},
      instanceTypes: load.hasOwnServer || use === 'metadata' ? [OWN_SERVER] : [],
      zones,
      spareServers,
      survivesZoneLoss,
      hottestKeyShare,
      hottestKeyCopies,
    },
  });
}

/** Returns the points that the real program gives each of `servers`, or 0 if it has no ring. */
function countPoints(preset: string, servers: number): number {
  if (preset === 'even-shards') return 0;

  const addresses = range(servers).map((at) => ({ address: `10.0.0.${at + 1}:7000` }));
  const placement = createPlacement(preset, addresses, {});
  if (isProblems(placement)) throw new Error(placement[0]?.message);
  return placement.counts[0] ?? 0;
}

/** Returns a placer. It keeps a ring's points when it is asked again without some servers. */
function createPlacer([preset, shards]: Way): (cluster: Cluster) => Shard[] {
  let ring: ReturnType<typeof drawRing> | undefined;
  return (cluster) => {
    if (shards > 0) return dealShards(cluster, shards, random);

    ring ??= drawRing(cluster.servers, countPoints(preset, cluster.servers.length), random);
    return ring.length > 0 ? walkRing(cluster, ring) : placeManyShards(cluster);
  };
}

/** Returns the largest share ÷ the mean in 300 rings, whose arcs are exponentially distributed. */
function drawWorstImbalance(servers: number, points: number): number {
  const imbalances = range(300).map(() => {
    const shares = range(servers).map(() => sum(range(points).map(() => -Math.log(random()))));
    return (servers * Math.max(...shares)) / sum(shares);
  });
  return Math.max(...imbalances);
}

/**
 * Returns how far a measurement after failures may be from the plan, as the manual states: 5% in the
 * layouts that the formula only approximates, and one shard that is not ideally placed.
 */
function findLeeway(input: PlanInput, type: InstanceType, [, shards]: Way) {
  const { zones, spareServers, survivesZoneLoss } = input.pool;
  const workload = describeWorkload(input, type);
  const { copies } = workload;
  const takesOver = !input.uses.cache && copies > 1 && (spareServers > 0 || survivesZoneLoss);
  const isApproximate = zones > 1 && (copies > zones || spareServers > 1);
  const lost = Math.max(spareServers, survivesZoneLoss ? Math.ceil(copies / zones) : 0);
  const live = Math.max(1, copies - lost);
  const oneShard = takesOver && shards > 0 ? 1 / shards : 0;
  return {
    // Maglev's cells differ by one in thousands.
    factor: takesOver && isApproximate ? 1.05 : 1.001,
    requests: oneShard * (workload.requests(live) - workload.requests(copies)),
    traffic: oneShard * (workload.traffic(live, true) - workload.traffic(copies, false)),
  };
}

/** Whether a pool that measures like this misses a goal or a margin. */
function fallsShort(
  input: PlanInput,
  type: InstanceType,
  measured: Omit<Measured, `${string}Quorum`>,
) {
  const { utilizationGoal, percentile, responseGoalMs } = input.pool;
  const queue = { lambda: measured.requests, mu: type.requestsPerCore, servers: type.cores };
  return (
    measured.bytes > describeWorkload(input, type).usable ||
    measured.traffic > utilizationGoal * type.networkBytesPerSecond ||
    measured.requests > utilizationGoal * type.cores * type.requestsPerCore ||
    solveMmc(queue).responseQuantile(percentile) > responseGoalMs / 1000
  );
}

/** Whether the pool still holds with one server fewer in each zone, or else one replica set fewer. */
function holdsWithFewer(input: PlanInput, type: InstanceType, way: Way, ordered: number): boolean {
  const { zones, spareServers, survivesZoneLoss } = input.pool;
  const workload = describeWorkload(input, type);
  const { copies } = workload;
  const isCache = input.uses.cache !== undefined;
  const count = ordered - (isCache ? copies : copies > 1 && ordered > zones ? zones : 1);
  if (count < copies || count <= Math.max(spareServers, survivesZoneLoss ? 1 : 0)) return false;

  // A ring's margin is that nearly every ring must do, so an unlucky one is what counts.
  const owners = isCache ? count / copies : count;
  const points = countPoints(way[0], owners);
  const imbalance = points > 0 ? drawWorstImbalance(owners, points) : 1;
  const place = points > 0 ? placeManyShards : createPlacer(way);
  const { bytes, requests, traffic } = measurePool(input, workload, count, place);
  const leeway = findLeeway(input, type, way);
  // A ring's margin also allows for its worst failure, which moves whole arcs.
  const factor =
    imbalance * leeway.factor * (points > 0 ? 1 + (1 + spareServers) / 2 / Math.sqrt(points) : 1);
  return !fallsShort(input, type, {
    bytes: imbalance * bytes * 1.001,
    requests: factor * requests + leeway.requests,
    traffic: factor * traffic + leeway.traffic,
  });
}

/** Checks one plan. Returns whether its pool held, or undefined if it has none that can be placed. */
function judge(input: PlanInput, way: Way): boolean | undefined {
  const evaluated = evaluatePlanInput(input);
  const pool = isProblems(evaluated) ? undefined : evaluated.computed.pool;
  if (isProblems(evaluated) || !pool || pool.size.servers > MAX_SERVERS) return undefined;

  const { plan } = evaluated;
  const { type, size } = pool;
  const about = JSON.stringify({ seed, servers: size.servers, uses: input.uses, pool: input.pool });
  const measured = measurePool(
    input,
    describeWorkload(input, type),
    size.servers,
    createPlacer(way),
  );
  expect(measured.zoneTakesQuorum, about).toBe(false);
  const warns = plan.cautions.some(
    ({ message, isRisk }) => isRisk && message.includes('unavailable'),
  );
  expect(warns, about).toBe(measured.sparesTakeQuorum);
  expect(holdsWithFewer(input, type, way, size.servers), about).toBe(false);

  const shown = {
    bytes: valueOf(plan, 'pool.dataPerServer') * (1 + ROUNDING),
    requests: valueOf(plan, 'pool.hottestPerSecond'),
    traffic: valueOf(plan, 'pool.traffic'),
  };
  const lowered = {
    bytes: shown.bytes / 1.001,
    requests: shown.requests / 1.001,
    traffic: shown.traffic / 1.001,
  };
  expect(fallsShort(input, type, lowered), about).toBe(false);

  const leeway = findLeeway(input, type, way);
  const excess = Math.max(
    measured.bytes / shown.bytes,
    measured.requests / (leeway.factor * shown.requests + leeway.requests),
    measured.traffic / (leeway.factor * shown.traffic + leeway.traffic),
  );
  // The plan promises only 95 of 100 rings, so those are counted.
  expect(excess, about).toBeLessThanOrEqual(countPoints(way[0], 2) > 0 ? 1.4 : 1);
  return excess <= 1;
}

describe.each(SAMPLES)('the order for a %s', (use) => {
  it(
    'holds when its copies are placed and the planned failures removed, and a smaller one doesn’t',
    { timeout: effort(120_000, 1_800_000) },
    () => {
      const ways = use === 'queue' ? SHARD_COUNTS : ALL_WAYS;
      const ofRings: boolean[] = [];
      for (const [at, way] of ways.entries()) {
        const wanted = (way[0] === 'even-shards' ? 6 : 1) * effort(1, 10);
        const verdicts: boolean[] = [];
        for (const load of fc.sample(loads, { numRuns: 20 * wanted, seed: seed + at })) {
          const held = judge(planOf(use, way, load), way);
          if (held !== undefined && verdicts.push(held) === wanted) break;
        }

        expect(verdicts, way.join()).toHaveLength(wanted);
        if (countPoints(way[0], 2) > 0) ofRings.push(...verdicts);
      }

      // Two more allow for chance in a small sample.
      const missed = ofRings.filter((held) => !held);
      expect(missed.length, `seed ${seed}`).toBeLessThanOrEqual(0.08 * ofRings.length + 2);
    },
  );
});

it('sizes no server for the requests of shards that have lost every copy', () => {
  const way: Way = ['even-shards', 0];
  const pool = { zones: 2, spareServers: 2, survivesZoneLoss: false, hasOwnServer: true } as const;
  const keys = { hottestKeyShare: 0, hottestKeyCopies: 1 } as const;
  const load: Load = { rate: 3.1, data: 1.5, writes: 0.05, copies: 2, ...pool, ...keys };
  expect(judge(planOf('database', way, load), way)).toBe(true);
});

describe('a consumer group', () => {
  const groups = fc.record({
    partitions: fc.integer({ min: 1, max: 200 }),
    /** How busy a consumer is with a single partition. */
    utilization: fc.integer({ min: 1, max: 60 }).map((percent) => percent / 101),
    lagGoalMs: fc.constantFrom(40, 1000),
    catchUpGoalSeconds: fc.constantFrom(1000, 3600),
    hottestKeyShare: fc.constantFrom(0, 0, 0.002),
  });

  it('keeps up on its busiest consumer, and wouldn’t with one consumer fewer', () => {
    const mu = 250;
    fc.assert(
      fc.property(groups, ({ utilization, hottestKeyShare, ...goals }) => {
        const rate = utilization * mu * goals.partitions;
        const measure = (consumers: number) => {
          const rates = new Tally();
          for (const partition of range(goals.partitions)) {
            const hot = partition === 0 ? hottestKeyShare : 0;
            rates.add(
              partition % consumers,
              rate * (hot + (1 - hottestKeyShare) / goals.partitions),
            );
          }

          // The 99th percentile of the wait in an M/M/1 queue, and the backlog of 600 seconds.
          const busy = rates.highest / mu;
          const lag = Math.max(0, Math.log(100 * busy) / (mu - rates.highest));
          const drainTime = (600 * busy) / (1 - busy);
          const keepsUp =
            busy <= 0.8 && lag <= goals.lagGoalMs / 1000 && drainTime <= goals.catchUpGoalSeconds;
          return { lag, drainTime, keepsUp };
        };

        fc.pre(measure(goals.partitions).keepsUp);
        const queue = { messagesPerSecond: rate, messageBytes: 100, peakFactor: 1, ...goals };
        const plan = planned(
          inputOf({
            uses: { queue: { ...queue, processingMs: 1000 / mu } },
            pool: { hottestKeyShare },
          }),
        );
        const advised = valueOf(plan, 'queue.consumersPerGroup');
        const { lag, drainTime, keepsUp } = measure(advised);
        expect(keepsUp).toBe(true);
        expect(valueOf(plan, 'queue.lag.p99')).toBeCloseTo(lag, 5);
        expect(valueOf(plan, 'queue.drainTime')).toBeCloseTo(drainTime, 1);
        if (advised > 1) expect(measure(advised - 1).keepsUp).toBe(false);
      }),
      { numRuns: effort(25, 500) },
    );
  });
});
