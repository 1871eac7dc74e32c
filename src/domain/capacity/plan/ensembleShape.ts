// Chooses the voters and observers, and works out what the load takes from them at two operating
// points: the normal peak, and a full restart of the clients. A restart is a fixed amount of work,
// which lasts as long as its scarcest resource needs.

import * as l10n from '@vscode/l10n';
import { capitalize } from '../../common/language';
import { percent, short } from '../../common/numbers';
import { isProblems, type Problem, problem, type Result } from '../../common/problem';
import { estimateCores, unbatchedWriteSeconds } from '../ensemble/cpu';
import { describeFiles, diskBytesPerWrite } from '../ensemble/disk';
import { type LayoutOutcome, planLayout } from '../ensemble/layouts';
import { estimateLeaderEgress } from '../ensemble/network';
import { computeWriteLatency, type WriteLatency, type WritePath } from '../ensemble/writeLatency';
import {
  calibrateCosts,
  type Costs,
  DEFAULT_COSTS,
  DISKS,
  mixedThroughput,
  readThroughput,
  servingServers,
  type Topology,
  writeThroughput,
} from '../inputs/costs';
import type { EnsembleInput } from '../inputs/inputFields';
import type { ZooKeeperLoad } from '../load/zooKeeperLoad';

/**
 * An amount of each resource of the busiest server: seconds of ZooKeeper's request pipeline, CPU
 * seconds, bytes sent and bytes written to disk. As a rate, it is per second.
 */
export type Resources = Readonly<Record<Resource, number>>;
export const RESOURCES = ['requests', 'cpu', 'network', 'disk'] as const;
export type Resource = (typeof RESOURCES)[number];

/** An ensemble's utilization and latency at a given load. Rates are per second. */
export interface OperatingPoint {
  /** Includes pings, which servers count as reads. */
  readonly reads: number;
  readonly writes: number;
  readonly usage: Resources;
  /** Maximum operations per second for this mix, as the busiest resource allows. */
  readonly capacity: number;
  /** Of the busiest resource. Above 1, the load can't be served. */
  readonly utilization: number;
  readonly write: WriteLatency;
}

/** The ensemble's voters and observers, and its performance at the normal peak. */
export interface EnsembleShape extends OperatingPoint {
  readonly layout: LayoutOutcome;
  readonly shape: Topology;
  readonly costs: Costs;
  /** Whether a load test measured the throughput. */
  readonly isMeasured: boolean;
  readonly pings: number;
  readonly fsync: number;
  /** What each server has per second. The cores are unlimited unless the plan states them. */
  readonly available: Resources;
  /** The operating point during a full restart. Equals the normal peak if there is none. */
  readonly burst: OperatingPoint;
  /** Infinite if the normal peak leaves no room for a restart. */
  readonly burstSeconds: number;
  /** The resource that a restart needs for the longest time. */
  readonly burstLimit: Resource;
  /** The least that each server needs, per second, to meet the goals at both operating points. */
  readonly needed: Resources;
}

const MAX_OBSERVERS = 100;
/** Clients take about this long to start, however fast the servers are. */
const MIN_RESTART_SECONDS = 60;
/** The network speeds that can be ordered: 1, 10, 25 and 100 Gbit/s. */
export const NETWORKS = [125e6, 1250e6, 3125e6, 12_500e6] as const;
/** An overloaded plan gets the latency at this utilization, so that it can say what it misses. */
const MAX_UTILIZATION = 0.95;

/** The utilization goal leaves room for a restart, which may take half of that room. */
export const restartUtilization = ({ utilizationGoal }: EnsembleInput): number =>
  (1 + utilizationGoal) / 2;

const usageOf = (amountOf: (resource: Resource) => number): Resources =>
  Object.fromEntries(RESOURCES.map((resource) => [resource, amountOf(resource)])) as Resources;

/** Parts of an ensemble that are already decided. Without observers, the load decides them. */
export interface KnownShape {
  readonly layout?: LayoutOutcome;
  readonly observers?: number;
}

/**
 * Chooses the fewest voters that meet the availability goal, the observers that the requests need,
 * and the network, unless the plan states it. Returns a problem if no ensemble can serve the peak.
 */
export function shapeEnsemble(
  input: EnsembleInput,
  load: ZooKeeperLoad,
  known: KnownShape = {},
): Result<EnsembleShape> {
  const layout = known.layout ?? findLayout(input);
  if (isProblems(layout)) return layout;
  const { costs, isMeasured } = resolveCosts(input);
  const shape =
    known.observers === undefined
      ? chooseObservers(input, load, layout, costs)
      : { voters: layout.voters, observers: known.observers, leaderServes: true };
  if (isProblems(shape)) return shape;
  const { peak, restart, needed } = measureWork(input, load, shape, costs);
  const available: Resources = {
    requests: 1,
    cpu: input.cores || Infinity,
    network:
      input.networkBytesPerSecond ||
      (NETWORKS.find((speed) => speed >= needed.network) ?? Math.max(...NETWORKS)),
    disk: input.diskBytesPerSecond,
  };
  const secondsFor = usageOf((resource) => {
    const room = restartUtilization(input) * available[resource] - peak[resource];
    return room > 0 ? restart[resource] / room : Infinity;
  });
  const burstLimit = RESOURCES.reduce((a, b) => (secondsFor[b] > secondsFor[a] ? b : a));
  const burstSeconds = Math.max(
    Math.min(MIN_RESTART_SECONDS, input.restartGoalSeconds),
    secondsFor[burstLimit],
  );
  const pings = countPings(load);
  const fsync = resolveFsync(input);
  /** Spreads a restart over `seconds`, on top of the peak. */
  const pointAt = (seconds: number): Result<OperatingPoint> => {
    const reads = load.reads + pings + load.burstReads / seconds;
    const writes = load.writes + load.burstWrites / seconds;
    const usage = usageOf((resource) => peak[resource] + restart[resource] / seconds);
    const utilization = Math.max(...RESOURCES.map((name) => usage[name] / available[name]));
    const capacity =
      utilization > 0 ? (reads + writes) / utilization : mixedThroughput(costs, shape, 1);
    const served = Math.min(1, MAX_UTILIZATION / utilization);
    const rates = { writes: served * writes };
    const path = buildWritePath(input, rates, shape, fsync, served * utilization);
    const write = computeWriteLatency(path);
    return isProblems(write) ? write : { reads, writes, usage, capacity, utilization, write };
  };
  const [day, burst] = [pointAt(Infinity), pointAt(burstSeconds)];
  if (isProblems(day)) return day;
  if (isProblems(burst)) return burst;
  const restarting = { burst, burstSeconds, burstLimit };
  return {
    ...day,
    ...restarting,
    layout,
    shape,
    costs,
    isMeasured,
    pings,
    fsync,
    available,
    needed,
  };
}

/** An idle client pings after a third of its session timeout. */
const countPings = ({ sessions, shortestSessionMs }: ZooKeeperLoad): number =>
  sessions / (shortestSessionMs / 3000);

/** Returns the usage per second at the peak, the total for a restart, and the rates they need. */
function measureWork(input: EnsembleInput, load: ZooKeeperLoad, shape: Topology, costs: Costs) {
  const workOf = (reads: number, writes: number, replyBytes: number, pings = 0): Resources => {
    const sentBytes = estimateLeaderEgress(shape, load, { reads, writes, replyBytes });
    return {
      requests:
        (reads + pings) / readThroughput(costs, shape) + writes / writeThroughput(costs, shape),
      cpu: estimateCores({ reads: reads + pings, writes, sentBytes }, shape),
      network: sentBytes,
      disk: writes * diskBytesPerWrite(describeFiles(input, load)),
    };
  };
  const peak = workOf(load.reads, load.writes, load.replyBytes, countPings(load));
  const restart = workOf(load.burstReads, load.burstWrites, load.burstReplyBytes);
  const needed = usageOf((resource) =>
    Math.max(
      peak[resource] / input.utilizationGoal,
      (peak[resource] + restart[resource] / input.restartGoalSeconds) / restartUtilization(input),
    ),
  );
  return { peak, restart, needed };
}

/**
 * Finds the fewest observers that serve the requests at both operating points, or else at the peak
 * alone, in which case the plan misses its restart goal. The other resources add no servers: a
 * larger machine is cheaper, and a stated one is only checked.
 */
function chooseObservers(
  input: EnsembleInput,
  load: ZooKeeperLoad,
  { voters }: LayoutOutcome,
  costs: Costs,
): Result<Topology> {
  const { utilizationGoal } = input;
  const shapes = Array.from({ length: MAX_OBSERVERS + 1 - input.observers }, (_, more) => ({
    voters,
    observers: input.observers + more,
    leaderServes: true,
  }));
  const workOn = (shape: Topology) => measureWork(input, load, shape, costs);
  const fit =
    shapes.find((shape) => workOn(shape).needed.requests <= 1) ??
    shapes.find((shape) => workOn(shape).peak.requests <= utilizationGoal);
  const reads = load.reads + countPings(load);
  return fit ?? [explainSaturation({ reads, writes: load.writes, costs, utilizationGoal }, shapes)];
}

/** Finds the smallest layout that meets the availability goal. */
export const findLayout = (input: EnsembleInput): Result<LayoutOutcome> =>
  planLayout(
    {
      zones: input.zones,
      survivesAnyZone: input.survivesZoneLoss && input.zones > 1,
      minutesAYear: input.outageGoalMinutesPerYear,
      ...(input.voters === 0 ? {} : { voters: input.voters }),
    },
    failureRates(input),
  );

/**
 * Derives failure probabilities from the inputs. A server is down MTTR / (MTBF + MTTR) of the time.
 * With a single zone, zone failures are ignored because the clients go down too.
 */
export const failureRates = (input: EnsembleInput) => ({
  serverDown: input.serverMttrHours / (input.serverMtbfHours + input.serverMttrHours),
  zoneDown: input.zones > 1 ? input.zoneDownShare : 0,
  commonCause: input.commonCauseShare,
});

/**
 * Returns the mean fsync time in seconds: the measured value if set, otherwise the device's
 * default.
 */
export function resolveFsync({ fsyncMs, logDevice }: EnsembleInput): number {
  const device = DISKS.find(({ id }) => id === logDevice);
  return fsyncMs > 0 ? fsyncMs / 1000 : (device?.fsync ?? 1e-3);
}

export const APPEND_SECONDS = 20e-6;

function resolveCosts(input: EnsembleInput) {
  const reads = input.measuredReadsPerServerPerSecond;
  const writes = input.measuredWritesPerSecond;
  const costs = calibrateCosts(DEFAULT_COSTS, {
    ...(reads > 0 ? { readsPerServer: reads } : {}),
    ...(writes > 0 ? { writes: { voters: 3, perSecond: writes } } : {}),
  });
  return { costs, isMeasured: reads > 0 && writes > 0 };
}

/** Builds the input of the write latency model for an ensemble at a given utilization. */
export function buildWritePath(
  input: EnsembleInput,
  { writes }: Pick<OperatingPoint, 'writes'>,
  shape: Topology,
  fsync: number,
  utilization: number,
): WritePath {
  const roundTrip = input.serverRoundTripMs / 1000;
  const serving = servingServers(shape);
  return {
    log: { rate: writes, append: APPEND_SECONDS, fsync },
    quorumTrip: shape.voters === 1 ? 0 : roundTrip,
    network: input.clientRoundTripMs / 1000 + (1 - 1 / serving) * roundTrip,
    pipeline: { cost: unbatchedWriteSeconds(shape), utilization },
  };
}

interface Rates {
  readonly reads: number;
  readonly writes: number;
}

/** A load that the ensemble can't handle with any number of observers. Rates are per second. */
interface Saturation {
  /** Includes pings. */
  readonly reads: number;
  readonly writes: number;
  readonly costs: Costs;
  readonly utilizationGoal: number;
}

/**
 * Explains why no shape can handle the load, based on the shape that comes closest. The advice
 * is about the workload; `findNearestPlan` tries the other inputs. `shapes` must not be empty.
 */
function explainSaturation(demand: Saturation, shapes: readonly Topology[]): Problem {
  const { reads, writes, costs, utilizationGoal } = demand;
  const utilizationOf = (shape: Topology): Rates => ({
    reads: reads / readThroughput(costs, shape),
    writes: writes / writeThroughput(costs, shape),
  });
  const [best] = shapes
    .map((shape) => ({ shape, busy: utilizationOf(shape) }))
    .sort((a, b) => sumOf(a.busy) - sumOf(b.busy));
  if (best === undefined) throw new RangeError('No shape was given.');
  const { shape, busy } = best;
  const facts = l10n.t(
    "With {0}, {1} writes/s use {2} of the ensemble's capacity, and {3} reads/s, including pings, use {4}. The goal is at most {5}.",
    serversText(shape),
    short(writes),
    percent(busy.writes),
    short(reads),
    percent(busy.reads),
    percent(utilizationGoal),
  );
  const writeRoom = Math.max(
    ...shapes.map(
      (candidate) =>
        (utilizationGoal - utilizationOf(candidate).reads) * writeThroughput(costs, candidate),
    ),
  );
  const writesBind = busy.writes > busy.reads;
  const remedies = [
    ...(writesBind && writeRoom >= 1
      ? [l10n.t('write at most {0}/s', short(roundDown(writeRoom)))]
      : []),
    ...(!writesBind ? [l10n.t('cache in the clients')] : []),
    writesBind
      ? l10n.t('split the data across several ensembles (more servers do not write faster)')
      : l10n.t('split the data across several ensembles'),
  ];
  return problem(
    'ensembleSaturated',
    'ensemble.utilizationGoal',
    `${facts} ${joinAlternatives(remedies)}`,
  );
}

const sumOf = ({ reads, writes }: Rates): number => reads + writes;

function serversText({ voters, observers }: Topology): string {
  const voting = voters === 1 ? l10n.t('1 voter') : l10n.t('{0} voters', voters);
  if (observers === 0) return voting;
  return l10n.t(
    '{0} and {1}',
    voting,
    observers === 1 ? l10n.t('1 observer') : l10n.t('{0} observers', observers),
  );
}

/** Rounds down to the three significant digits that `short` displays. */
function roundDown(value: number): number {
  const unit = 10 ** (Math.floor(Math.log10(value)) - 2);
  return Math.floor(value / unit) * unit;
}

/** Joins alternative remedies into one sentence. */
function joinAlternatives(remedies: readonly string[]): string {
  const last = remedies.at(-1) ?? '';
  const others = remedies.slice(0, -1);
  const text = others.length === 0 ? last : l10n.t('{0}, or {1}', others.join(', '), last);
  return l10n.t('{0}.', capitalize(text));
}
