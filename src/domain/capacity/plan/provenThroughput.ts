// A plan assumes the throughput of a typical server, but promises only what servers have delivered:
// the slowest in published benchmarks (`publishedRuns.test.ts`), or else the user's own.

import * as l10n from '../../../base/l10n';
import { sumOf } from '../../common/arithmetic';
import { sentences } from '../../common/joinText';
import { wholePercent } from '../../common/numbers';
import { DEFAULT_COSTS } from '../inputs/costs';
import type { PlanInput } from '../inputs/inputFields';
import type { ObservedPeak } from '../inputs/loadTestFields';
import { splitLoad, type ZooKeeperLoad } from '../load/zooKeeperLoad';
import type { Evaluation } from './evaluate';
import {
  countRequests,
  describeRequests,
  formatMegabytes,
  formatRequests,
  type LimitUsage,
} from './limitUsage';

/** Slow servers sustain this share of a typical one's throughput. */
const SLOW_SHARE = 1 / 3;
/** A typical ensemble's 20,000 writes per second are of 1 kB. */
const TYPICAL_WRITTEN_BYTES = 20e6;

/** Whether a limit is an assumed throughput, of which the headline relies on only a part. */
export const isAssumedThroughput = ({ name, basis }: Pick<LimitUsage, 'name' | 'basis'>): boolean =>
  name === 'ensemble.utilization' && basis === 'assumed';

/** Sums the bytes per second that a load writes. */
const countWrittenBytes = (load: ZooKeeperLoad): number =>
  sumOf(splitLoad(load), ({ writes, dataBytes }) => writes * dataBytes);

/** Describes a plan's load as one that its servers were seen to handle. */
export function describeObservedPeak({ load, design }: Evaluation): ObservedPeak {
  return {
    readsPerSecond: Math.ceil(load.reads),
    writesPerSecond: Math.ceil(load.writes),
    writtenBytesPerSecond: Math.ceil(countWrittenBytes(load)),
    notificationsPerSecond: Math.ceil(load.notifications),
    sessions: Math.ceil(load.sessions),
    servers: design.topology.voters + design.topology.observers,
  };
}

/** Restates an assumed throughput, so that the limit is only its proven part. */
export const withProvenThroughput = (
  limits: readonly LimitUsage[],
  input: PlanInput,
  loaded: Evaluation,
): LimitUsage[] =>
  limits.map((limit) => (isAssumedThroughput(limit) ? restate(limit, input, loaded) : limit));

/** A load against the throughput of typical servers, in requests or in written bytes. */
interface Throughput {
  readonly share: number;
  /** The typical servers' limit, with its unit. */
  readonly typical: string;
  /** States the need against the `proven` share of that limit. */
  readonly describe: (proven: number) => string;
}

const atLeast = (amount: string): string => l10n.t('at least {0}', amount);

function measureRequests({ share }: LimitUsage, input: PlanInput, loaded: Evaluation): Throughput {
  const { total, restart } = countRequests(input.ensemble, loaded);
  return {
    share,
    typical: l10n.t('{0} requests/s', formatRequests(total)),
    describe: (proven) =>
      describeRequests(share * total, atLeast(formatRequests(proven * total)), restart),
  };
}

function measureWrittenBytes({ load }: Evaluation, speed: number): Throughput {
  const written = countWrittenBytes(load);
  const total = speed * TYPICAL_WRITTEN_BYTES;
  return {
    share: written / total,
    typical: formatMegabytes(total),
    describe: (proven) =>
      l10n.t(
        'Needs {0} of {1} for writes.',
        formatMegabytes(written),
        atLeast(formatMegabytes(proven * total)),
      ),
  };
}

function restate(limit: LimitUsage, input: PlanInput, loaded: Evaluation): LimitUsage {
  // A load test of other requests may have shown that the servers are slower than typical ones.
  const speed = loaded.design.costs.readsPerServer / DEFAULT_COSTS.readsPerServer;
  const byBytes = measureWrittenBytes(loaded, speed);
  const { share, typical, describe } =
    byBytes.share > limit.share ? byBytes : measureRequests(limit, input, loaded);
  const restated = (proven: number, reason = ''): LimitUsage => ({
    ...limit,
    share: share / proven,
    detail: sentences(describe(proven), reason),
  });
  if (speed <= SLOW_SHARE) return restated(1);

  const slow = SLOW_SHARE / speed;
  // A peak proves nothing about a restart of all clients.
  const ofRestart = loaded.design.restartUsage.requests / slow;
  const ofObserved = Math.max(compareWithObserved(input, loaded), ofRestart);
  if (ofObserved > 0 && ofObserved < share / slow) {
    return restated(
      share / ofObserved,
      l10n.t('That limit is the peak that these servers were seen to handle.'),
    );
  }

  return restated(
    slow,
    speed === 1
      ? l10n.t('Slow hardware may deliver only a third of the typical {0}.', typical)
      : l10n.t(
          'Slow hardware may deliver only {0} of the estimated {1}.',
          wholePercent(slow),
          typical,
        ),
  );
}

/** Returns a load as a share of the highest that the servers were seen to handle, or else Infinity. */
function compareWithObserved({ observedPeak }: PlanInput, { load, design }: Evaluation): number {
  // Each voter and observer slows down writes, and each adds reads.
  const { voters, observers } = design.topology;
  if (observedPeak?.servers !== voters + observers) return Infinity;

  const shareOf = (needed: number, seen: number): number => (needed > 0 ? needed / seen : 0);
  return Math.max(
    shareOf(load.reads, observedPeak.readsPerSecond),
    shareOf(load.writes, observedPeak.writesPerSecond),
    shareOf(countWrittenBytes(load), observedPeak.writtenBytesPerSecond),
    shareOf(load.notifications, observedPeak.notificationsPerSecond),
    shareOf(load.sessions, observedPeak.sessions),
  );
}
