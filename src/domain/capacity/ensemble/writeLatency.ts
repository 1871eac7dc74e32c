import * as l10n from '../../../base/l10n';
import { formatNumber } from '../../common/numbers';
import { isProblems, problem, type Result } from '../../common/problem';

/** The stages that a write passes through. Times are in seconds, and rates are per second. */
export interface WritePath {
  /** One voter's log; all voters see the same rate. */
  readonly log: GroupCommitInput;
  /** Round-trip time between the leader and the voters needed for a quorum. */
  readonly quorumTrip: number;
  /** Round-trip time between the client and the leader, usually through another server. */
  readonly network: number;
  /** The CPU time of a write that shares no batch, and the ensemble's utilization (below 1). */
  readonly pipeline: { readonly cost: number; readonly utilization: number };
}

/** Write latency in seconds. The stages are means, and add up to `total`. */
export interface WriteLatency {
  readonly median: number;
  readonly p99: number;
  /** The mean. */
  readonly total: number;
  readonly network: number;
  readonly pipeline: number;
  /** Log response time plus the round trip to the slowest voter in the quorum. */
  readonly commit: number;
  readonly log: GroupCommit;
}

/**
 * Computes the latency of a write, in seconds: round trips, the log, and the threads that pass it
 * along. All voters see the same arrivals and flush in step, so a quorum takes one log write plus
 * the round trip to its slowest voter. Returns a problem if the log is saturated. The measured
 * errors are in media/docs/capacity/models/commit-latency.md.
 */
export function computeWriteLatency(path: WritePath): Result<WriteLatency> {
  const log = solveGroupCommit(path.log);
  if (isProblems(log)) return log;

  const { network } = path;
  const commit = log.response + path.quorumTrip;
  const pipeline = solvePipeline(path);
  const total = network + commit + pipeline.mean;
  return {
    median: network + path.quorumTrip + log.median + pipeline.median,
    // Independent stages are rarely slow at once, so their tails add like standard deviations.
    p99: total + Math.hypot(log.p99 - log.response, pipeline.p99 - pipeline.mean),
    total,
    network,
    pipeline: pipeline.mean,
    commit,
    log,
  };
}

/** The 99th percentile of the standard normal distribution. */
const Z_99 = 2.326;

/**
 * Models the servers' threads as a polling system with gated service (Takagi, Analysis of Polling
 * Systems, 1986). Each thread wakes up, handles whatever is waiting and passes it on. Waking up is
 * most of the cost of a lone write and is paid once per cycle, so a cycle takes cost / (1 − ρ). A
 * write takes one cycle, after the rest of the current one unless the threads were idle. Cycles are
 * taken to be exponential, which makes the sum close to a gamma distribution of shape 1 to 2.
 */
function solvePipeline({ pipeline: { cost, utilization }, log: { rate } }: WritePath) {
  const cycle = cost / (1 - utilization);
  const arrivals = rate * cost;
  const idle = (1 - utilization) / (1 + arrivals * (1 + arrivals));
  const cycles = 2 - idle;
  const mean = cycles * cycle;
  // Wilson and Hilferty's approximation of a gamma quantile, within 2% for these shapes.
  const quantile = (z: number): number =>
    mean * (1 - 1 / (9 * cycles) + z / (3 * Math.sqrt(cycles))) ** 3;
  return { mean, median: quantile(0), p99: quantile(Z_99) };
}

/** Parameters of one server's transaction log. Rates are per second, and times are in seconds. */
export interface GroupCommitInput {
  /** Transactions per second that reach the log. */
  readonly rate: number;
  /** CPU time to append one transaction. */
  readonly append: number;
  /** Duration of an fsync, taken to be constant. */
  readonly fsync: number;
}

interface GroupCommit {
  /** Mean time from a transaction's arrival until it is acknowledged after the fsync. */
  readonly response: number;
  readonly median: number;
  readonly p99: number;
  /** Transactions per fsync, as `sync_processor_batch_size` reports it. */
  readonly batch: number;
}

/**
 * Models the transaction log as a queue: SyncRequestProcessor appends pending transactions and
 * flushes when its queue is empty. This is M/G/1 with exhaustive service and a single vacation, the
 * fsync (Takagi 1991). The means are exact for Poisson arrivals if `maxBatchSize` is never reached
 * and `flushDelay` is 0. For the percentiles, a transaction that finds the log busy waits a
 * uniformly distributed time. Returns a problem if the queue is unstable (rate · append ≥ 1).
 */
export function solveGroupCommit(input: GroupCommitInput): Result<GroupCommit> {
  const { rate, append, fsync } = input;
  const load = rate * append;
  if (load >= 1) {
    const message = l10n.t(
      'The log cannot append {0} transactions per second that take {1} s each. Stay below {2}/s, or split the data across several ensembles. See “Move, split or restore an ensemble” in the manual.',
      formatNumber(rate, 6),
      formatNumber(append, 6),
      formatNumber(1 / append, 6),
    );
    return [problem('unstable', 'ownLoad.writesPerSecond', message)];
  }

  const noArrival = Math.exp(-rate * fsync);
  const perCycle = noArrival + rate * fsync;
  const wait = (rate * append ** 2) / (2 * (1 - load)) + (rate * fsync ** 2) / (2 * perCycle);
  const response = (wait + append) / (1 - load) + fsync;
  const batch = perCycle / (1 - load);
  const busy = 1 - noArrival / batch;
  const fastest = append + fsync;
  const quantile = (p: number): number =>
    busy > 1 - p ? fastest + ((2 * (response - fastest)) / busy) * (1 - (1 - p) / busy) : fastest;
  return { response, median: quantile(0.5), p99: quantile(0.99), batch };
}
