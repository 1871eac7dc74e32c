import * as l10n from '../../../base/l10n';
import { bytes, formatLongTime, short } from '../../common/numbers';
import { BYTES, BYTES_PER_SECOND, formatQuantity } from '../../common/quantity';
import { TYPICAL_DISK_BANDWIDTH } from '../inputs/costs';
import type { PlanInput } from '../inputs/inputFields';
import { isUnproven } from '../plan/calibration';
import { NETWORKS, VOTERS_TO_SURVIVE } from '../plan/ensembleShape';
import { countWatchersPerWrite, type Evaluation } from '../plan/evaluate';
import type { PlanFacts } from './plan';
import { describeHeadroom, isTight } from './runsOut';
import { describeCores, describeNetwork } from './tiles';
import type { ReportAnswer } from './types';

/**
 * Says what to build and how much more load it holds.
 * @param now the time in ms since the epoch. Without it, growth gives a duration instead of a date.
 */
export function describeAnswer(facts: PlanFacts, now?: number): ReportAnswer {
  const { input, computed } = facts;
  const { headroom, cautions } = facts.plan;
  const tight = headroom?.resources.filter(isTight) ?? [];
  const isAtRisk =
    cautions.some(({ isRisk }) => isRisk) || tight.some(({ basis }) => !isUnproven(basis));
  const tone = !headroom || isAtRisk ? 'warning' : tight.length > 0 ? 'unknown' : 'healthy';
  const verdict = findVerdict(facts, tone);
  const carries = headroom ? describeHeadroom(headroom, input.ensemble.growthPerYear, now) : '';
  return {
    tone,
    headline: verdict ?? describeWhatToBuild(input, computed),
    detail: verdict
      ? l10n.t('{0}. {1}', describeServers(input, computed), carries).trim()
      : carries,
    cautions,
    needsLoadTest: tight.some(({ basis }) => isUnproven(basis)),
  };
}

/** Returns the headline, unless that is simply what to build. */
function findVerdict(
  { computed, plan }: PlanFacts,
  tone: ReportAnswer['tone'],
): string | undefined {
  const { cores, memory, heap, disk, network } = computed.sizing.machine;
  const sizes = [cores, memory, heap, disk, network];
  if (plan.headroom === undefined) {
    return sizes.some(({ size, needed }) => size < needed)
      ? l10n.t('These machines are too small')
      : l10n.t('This plan needs a change');
  }
  if (tone === 'unknown') return l10n.t('Confirm this size with a load test');
  if ([cores, memory, disk].some(({ isStated }) => isStated)) {
    return plan.headroom.resources.some(isTight)
      ? l10n.t('These machines are barely enough')
      : l10n.t('These machines are enough');
  }
  const { voters, observers } = computed.shape.shape;
  const isSmallest =
    voters === VOTERS_TO_SURVIVE.oneFailure &&
    observers === 0 &&
    !sizes.some(({ isRaised, isStated }) => isRaised || isStated);
  return isSmallest && tone === 'healthy' && !computed.pool
    ? l10n.t('The smallest ensemble that we recommend is enough')
    : undefined;
}

/** Says what to build, without a final period. */
export const describeWhatToBuild = (input: PlanInput, computed: Evaluation): string =>
  l10n.t('Run {0}', describeServers(input, computed));

function describeServers(
  { ensemble: { runsOn } }: PlanInput,
  { shape, sizing, pool }: Evaluation,
): string {
  const { cores, memory, network } = sizing.machine;
  const count = shape.shape.voters + shape.shape.observers;
  const machine = l10n.t('{0} and {1}', describeCores(cores.size), bytes(memory.size));
  const several = {
    machines: l10n.t('{0} servers with {1} each', count, machine),
    compose: l10n.t('{0} containers, on a machine with {1} for each', count, machine),
    kubernetes: l10n.t('{0} pods, on nodes with {1} each', count, machine),
  };
  const each = count === 1 ? l10n.t('1 server with {0}', machine) : several[runsOn];
  const ensemble =
    network.size > NETWORKS[0]
      ? l10n.t('{0}, on a {1} network', each, describeNetwork(network.size))
      : each;
  if (!pool) return ensemble;
  return pool.size.servers === 1
    ? l10n.t('1 pool server, and for ZooKeeper {0}', ensemble)
    : l10n.t('{0} pool servers, and for ZooKeeper {1}', pool.size.servers, ensemble);
}

/** Lists what the plan assumes, although it could be measured. */
export function listAssumptions({ input, computed: { shape, pool } }: PlanFacts): string[] {
  const { ensemble, ownLoad, loadTest } = input;
  const watchers = countWatchersPerWrite(ownLoad);
  return [
    pool !== undefined &&
      input.pool.instanceTypes.length === 0 &&
      l10n.t(
        'A pool server handles {0} requests/s, with {1} of memory and {2} of disk.',
        short(pool.type.requestsPerSecond),
        formatQuantity(pool.type.memoryBytes, BYTES),
        formatQuantity(pool.type.diskBytes, BYTES),
      ),
    shape.basis === 'assumed' &&
      (loadTest
        ? l10n.t('Throughput is a guess from a load test of other requests. Measure it again.')
        : l10n.t('Throughput is that of a typical server, until a load test measures it.')),
    ensemble.fsyncMs === 0 && l10n.t('An fsync takes {0} ms.', short(1000 * shape.fsync)),
    ensemble.diskBytesPerSecond === 0 &&
      l10n.t('A disk writes {0}.', formatQuantity(TYPICAL_DISK_BANDWIDTH, BYTES_PER_SECOND)),
    ownLoad.watchersPerWrite === 0 &&
      watchers * ownLoad.writesPerSecond > 0 &&
      l10n.t(
        'Watchers notified per write: {0}, as many as the average znode has.',
        short(watchers, 2),
      ),
  ].filter((part) => part !== false);
}

/** Estimates the time per year without a quorum or a leader. */
export function describeAvailability({ computed: { shape, sizing } }: PlanFacts): string {
  const seconds = 60 * shape.layout.minutesAYear + sizing.elections.secondsAYear;
  return l10n.t('about {0} per year, estimated', formatLongTime(seconds, 1));
}
