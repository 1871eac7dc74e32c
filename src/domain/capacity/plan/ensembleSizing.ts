import * as l10n from '../../../base/l10n';
import { GIB, formatNumber } from '../../common/numbers';
import { problem, type Problem, type Result } from '../../common/problem';
import {
  describeFiles,
  type DiskEstimate,
  estimateDisk,
  hasLogDisk,
  slowQuorumProbability,
} from '../ensemble/disk';
import { estimateElections } from '../ensemble/elections';
import { estimateHeap, MAX_HEAP } from '../ensemble/heap';
import {
  checkPlanLimits,
  chooseOutstandingLimit,
  countConnectionsPerAddress,
} from '../ensemble/limitChecks';
import type { ServerLoad } from '../ensemble/serverLoad';
import { deriveTimeouts, type Timeouts } from '../ensemble/timeouts';
import type { Goal } from '../goal';
import { servingServers } from '../inputs/costs';
import type { EnsembleInput } from '../inputs/inputFields';
import { znodeCount, type ZooKeeperLoad } from '../load/zooKeeperLoad';
import type { EnsembleDesign } from './ensembleDesign';
import { chooseMachine, type Machine } from './machine';

/** Resource needs, limits and timeouts for each server in the ensemble. */
export interface EnsembleSizing extends ServerLoad {
  /** The servers that share the clients while one is down. */
  readonly serving: number;
  /** The stated `globalOutstandingLimit`, or one that is enough. */
  readonly outstandingLimit: number;
  /** The connections from the busiest address. */
  readonly connectionsPerAddress: number;
  readonly machine: Machine;
  readonly heap: ReturnType<typeof estimateHeap>;
  readonly disk: DiskEstimate;
  readonly timeouts: Timeouts;
  readonly limits: readonly Goal[];
  /** Fraction of the time that snapshots slow down every possible quorum. */
  readonly slowQuorum: number;
  readonly elections: ReturnType<typeof estimateElections>;
}

/**
 * Sizes each server for the requests that it gets while another is down, and for the connections
 * and watches of all clients. Clients never move back, so a rolling restart can gather them on one
 * server: 491 of 600 in one measurement with three servers.
 */
export function sizeEnsemble(
  input: EnsembleInput,
  load: ZooKeeperLoad,
  design: EnsembleDesign,
): Result<EnsembleSizing> {
  const { topology, burst, available } = design;
  const { voters } = topology;
  const serving = Math.max(1, servingServers(topology) - (voters > 1 ? 1 : 0));
  const files = describeFiles(input, load);
  const { write } = burst;
  const writeShare = burst.writes > 0 ? burst.writes / (burst.reads + burst.writes) : 0;
  const server: ServerLoad = {
    znodes: znodeCount(load.znodes),
    ...files,
    connections: load.sessions,
    rate: (burst.reads + burst.writes) / serving,
    writes: burst.writes,
    // A read is assumed to wait for one commit, as it does behind a write of its session.
    response: write.commit + writeShare * (write.total - write.commit),
  };
  const times = deriveTimeouts(
    { ...input, networkBytesPerSecond: available.network, diskBytesPerSecond: available.disk },
    load,
    server,
  );
  const outstandingLimit = input.globalOutstandingLimit || chooseOutstandingLimit(server, voters);
  const queued = (seconds: number): number => Math.min(outstandingLimit, server.writes * seconds);
  const heap = estimateHeap(load, {
    tls: input.tls,
    queuedWrites: queued(write.total),
    stalledWrites: queued(write.total + (input.gcPauseMs + input.worstFsyncMs) / 1000),
  });
  // A stated heap is checked by a goal instead.
  if (heap.needed > MAX_HEAP && input.heapBytes === 0) return [explainLargeHeap(heap)];

  const disk = estimateDisk(input, load, server);
  const snapshotSeconds = files.snapshotBytes / available.disk;
  const snapshots = { voters, rate: load.writes, snapCount: server.snapCount, snapshotSeconds };
  return {
    ...server,
    serving,
    outstandingLimit,
    connectionsPerAddress: countConnectionsPerAddress(input, load),
    machine: chooseMachine(input, load, design, { heap, disk }),
    heap,
    timeouts: times,
    disk,
    limits: checkPlanLimits(input, load, server, voters),
    slowQuorum: hasLogDisk(input) ? 0 : slowQuorumProbability(snapshots),
    elections: estimateElections(input, times, load.averageWrites),
  };
}

/** Says what to do about a load that needs more than the largest heap that we plan. */
export function explainLargeHeap({ needed, live }: EnsembleSizing['heap']): Problem {
  const size = formatNumber(Math.ceil(needed / GIB), 6);
  const message =
    live.watches > needed / 3
      ? l10n.t(
          'Each server would need a heap of {0} GiB, most of it for watches; the limit is 31 GiB. Set fewer watches, use several ensembles, or try watchManagerName=org.apache.zookeeper.server.watch.WatchManagerOptimized, which this plan does not model. See “Move, split or restore an ensemble” in the manual.',
          size,
        )
      : l10n.t(
          'Each server would need a heap of {0} GiB, most of it for data and recent transactions; the limit is 31 GiB. Store less data, or use several ensembles. See “Move, split or restore an ensemble” in the manual.',
          size,
        );
  return problem('heapTooLarge', 'ensemble.memoryBytes', message);
}
