import * as l10n from '@vscode/l10n';
import { bytes, percent, short } from '../../common/numbers';
import { formatDate } from '../../common/time';
import type { PlanInput } from '../inputs/inputFields';
import { NETWORKS } from '../plan/ensembleShape';
import type { Evaluation } from '../plan/evaluate';
import { type Headroom, MAX_HEADROOM } from '../plan/headroom';
import type { PlanFacts } from './plan';
import type { ReportAnswer } from './types';

/**
 * Says what to build and how much more load it holds.
 * @param now the time in ms since the epoch. Without it, growth gives a duration instead of a date.
 */
export function describeAnswer(facts: PlanFacts, now?: number): ReportAnswer {
  const { goals, headroom, machine } = facts.plan;
  const missed = goals.filter(({ isMet }) => !isMet);
  return {
    headline: describeHeadline(facts),
    headroom: headroom
      ? describeHeadroom(headroom, facts.input.ensemble.growthPerYear, now)
      : l10n.t('Misses {0} of {1} goals.', missed.length, goals.length),
    caution: headroom ? machine.caution : '',
  };
}

function describeHeadline({ input, computed, plan }: PlanFacts): string {
  const { cores, memory, heap, disk, network } = computed.sizing.machine;
  const stated = [cores, memory, heap, disk, network].filter(({ isStated }) => isStated);
  const servers = describeServers(input, computed);
  if (plan.headroom === undefined) {
    return stated.some(({ size, needed }) => size < needed)
      ? l10n.t('These machines are too small: {0}', servers)
      : l10n.t('Not all goals are met by {0}', servers);
  }
  return [cores, memory, disk].some(({ isStated }) => isStated)
    ? l10n.t('These machines are enough: {0}', servers)
    : describeWhatToBuild(input, computed);
}

/** Says what to build, without a final period. */
export const describeWhatToBuild = (input: PlanInput, computed: Evaluation): string =>
  l10n.t('Run {0}', describeServers(input, computed));

function describeServers(input: PlanInput, { shape, sizing, pool }: Evaluation): string {
  const { cores, memory, disk, network } = sizing.machine;
  const count = shape.shape.voters + shape.shape.observers;
  const device = describeDisk(input, disk.size);
  const machine = l10n.t(
    '{0}, {1} and {2}',
    describeCores(cores.size),
    bytes(memory.size),
    /^(8|1[18]\b)/.test(device) ? l10n.t('an {0}', device) : l10n.t('a {0}', device),
  );
  const each =
    count === 1
      ? l10n.t('1 server with {0}', machine)
      : l10n.t('{0} servers with {1} each', count, machine);
  const ensemble =
    network.size > NETWORKS[0]
      ? l10n.t('{0}, on a {1} network', each, describeNetwork(network.size))
      : each;
  return pool
    ? l10n.t('a pool of {0}, and for ZooKeeper {1}', pool.size.servers, ensemble)
    : ensemble;
}

export const describeCores = (cores: number): string =>
  cores === 1 ? l10n.t('1 core') : l10n.t('{0} cores', short(cores));

/** Formats a disk's size in bytes with the plan's kind of device: `20 GiB SSD`. */
export function describeDisk({ ensemble: { logDevice } }: PlanInput, size: number): string {
  return `${bytes(size)} ${{ hdd: 'HDD', ssd: 'SSD', nvme: 'NVMe' }[logDevice]}`;
}

/** Formats bytes per second in the unit in which networks are sold. */
export const describeNetwork = (speed: number): string => `${short((8 * speed) / 1e9)} Gbit/s`;

/** Formats a headroom factor. Rounds down, so that it never promises more than was calculated. */
export const formatFactor = (factor: number): string =>
  short(factor < 10 ? Math.floor(10 * factor) / 10 : Math.floor(factor));

/** Growth is not extrapolated further than this. */
const MAX_MONTHS = 120;

function describeHeadroom(
  { factor, bottleneck, months }: Headroom,
  growth: number,
  now?: number,
): string {
  if (factor >= MAX_HEADROOM) return l10n.t('Holds over {0} times this load.', MAX_HEADROOM);
  const holds =
    factor < 1.1
      ? l10n.t('Holds just this load; {0}.', bottleneck)
      : l10n.t('Holds {0} times this load; {1}.', formatFactor(factor), bottleneck);
  if (months === undefined) return holds;
  return l10n.t(
    '{0} At {1} growth per year, it lasts {2}.',
    holds,
    percent(growth),
    describeDuration(months, now),
  );
}

function describeDuration(months: number, now?: number): string {
  if (months > MAX_MONTHS) return l10n.t('over {0} years', MAX_MONTHS / 12);
  if (months < 2) return l10n.t('less than 2 months');
  if (now === undefined) {
    return months < 24
      ? l10n.t('about {0} months', months)
      : l10n.t('about {0} years', Math.floor(months / 12));
  }
  const today = new Date(now);
  const end = new Date(today.getFullYear(), today.getMonth() + months);
  return l10n.t('until {0}', formatDate(end.getTime()).slice(0, 'YYYY-MM'.length));
}

/** Lists the hardware figures that come from defaults, although they could be measured. */
export function listAssumptions({ input: { ensemble }, computed: { shape } }: PlanFacts): string[] {
  return [
    !shape.isMeasured &&
      l10n.t('Throughput is that of a typical server, until a load test measures it.'),
    ensemble.fsyncMs === 0 && l10n.t('An fsync takes {0} ms.', short(1000 * shape.fsync)),
  ].filter((part) => part !== false);
}
