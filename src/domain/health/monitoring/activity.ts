import * as l10n from '@vscode/l10n';
import { sum, sumOf } from '../../common/arithmetic';
import { problem, type Result } from '../../common/problem';
import { type EnsembleSample, type MemberSample, sampleOf } from './ensembleSample';
import { type EnsembleWindow, ensembleWindow, type PingRate } from './ensembleWindow';
import type { ServerWindow } from './serverWindow';

/** An ensemble's activity between two samples, and its state at the end. Rates are per second. */
export interface EnsembleActivity {
  readonly seconds: number;
  /** Ensemble-wide write rate, derived from the zxid. Includes session creation and closing. */
  readonly writes: number;
  readonly writeCount: number;
  /** Number of servers that respond but don't count their reads. `reads` excludes them. */
  readonly silent: number;
  /** Read rate of the reporting servers, excluding pings. Undefined if no server reports it. */
  readonly reads: number | undefined;
  readonly pings: number;
  /** Mean latencies over the window and across all servers, in milliseconds. */
  readonly writeMs: number | undefined;
  readonly fsyncMs: number | undefined;
  readonly sessions: number | undefined;
  readonly znodes: number | undefined;
  readonly dataBytes: number | undefined;
  /** Total across the responding servers. Undefined unless they all report it. */
  readonly watches: number | undefined;
}

/** Counts the servers that responded but did not report their counters. */
function silentServers(
  { members }: EnsembleSample,
  { servers }: Pick<EnsembleWindow, 'servers'>,
): number {
  const isSilent = (member: MemberSample): boolean =>
    sampleOf(member) !== undefined && servers.get(member.address)?.reads === undefined;
  return members.filter(isSilent).length;
}

const MIN_SECONDS = 1;

/**
 * Computes the activity between two samples. Returns problems if a restart, reset or election makes
 * them incomparable.
 */
export function measureActivity(
  before: EnsembleSample,
  after: EnsembleSample,
  pings: PingRate = () => 0,
): Result<EnsembleActivity> {
  const window = ensembleWindow(before, after, pings);
  const { writes, writeCount } = window;
  const seconds = (window.to - window.from) / 1000;
  const problems = [...window.servers].flatMap(([address, { brokenBy }]) => {
    if (brokenBy === undefined || brokenBy === 'elected') return [];
    const message =
      brokenBy === 'restarted'
        ? l10n.t('{0} was restarted in the meantime. Measure again.', address)
        : l10n.t('The counters of {0} were reset (srst). Measure again.', address);
    return [problem('reset', address, message)];
  });
  const isElected = [...window.servers.values()].some(({ brokenBy }) => brokenBy === 'elected');
  if (isElected || window.leaderChanged || window.epochChanged) {
    const message = l10n.t('A new leader was elected meanwhile. Measure again after the election.');
    problems.push(problem('leader', '', message));
  }
  if (problems.length > 0) return problems;
  if (seconds < MIN_SECONDS || writes === undefined || writeCount === undefined) {
    const message = l10n.t(
      'No server reported its zxid both times. Check the quorum, and that servers answer srvr.',
    );
    return [problem('noZxid', '', message)];
  }
  const servers = [...window.servers.values()];
  const samples = after.members.flatMap((member) => sampleOf(member) ?? []);
  const watches = samples.map(({ gauges }) => gauges.watches);
  const flushing = servers.filter(({ flushes = 0 }) => flushes > 0);
  return {
    seconds,
    writes,
    writeCount,
    silent: silentServers(after, window),
    reads: window.reads,
    pings: sumOf(servers, (server) => server.pings),
    writeMs: weightedMean(servers, 'writeMs', 'writeCount'),
    fsyncMs: weightedMean(flushing, 'fsyncMs', 'flushes'),
    sessions: sumKnown([
      max(samples.map(({ gauges }) => gauges.sessions)),
      sumKnown(samples.map(({ gauges }) => gauges.localSessions)),
    ]),
    znodes: max(samples.map(({ gauges }) => gauges.znodes)),
    dataBytes: max(samples.map(({ gauges }) => gauges.dataBytes)),
    watches: watches.includes(undefined) ? undefined : sumKnown(watches),
  };
}

/** Averages a value over the servers that report it, weighted by event count. */
function weightedMean(
  servers: readonly ServerWindow[],
  key: 'writeMs' | 'fsyncMs',
  weight: 'writeCount' | 'flushes',
): number | undefined {
  let [sum, weights] = [0, 0];
  for (const server of servers) {
    const value = server[key];
    const own = server[weight] ?? 0;
    if (value === undefined) continue;
    sum += own * value;
    weights += own;
  }
  return weights > 0 ? sum / weights : undefined;
}

function sumKnown(values: readonly (number | undefined)[]): number | undefined {
  const known = values.filter((value) => value !== undefined);
  return known.length === 0 ? undefined : sum(known);
}

function max(values: readonly (number | undefined)[]): number | undefined {
  const known = values.filter((value) => value !== undefined);
  return known.length === 0 ? undefined : Math.max(...known);
}

/**
 * Estimates the mean fsync time to within 0.5 ms. Servers truncate each fsync to whole milliseconds
 * (`FileTxnLog.commit`), so the true mean is up to 1 ms above the reported mean.
 */
export function estimateFsyncMs({ fsyncMs }: EnsembleActivity): number | undefined {
  return fsyncMs === undefined ? undefined : fsyncMs + 0.5;
}
