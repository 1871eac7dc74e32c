import * as l10n from '@vscode/l10n';
import { bytes, percent, short } from '../../common/numbers';
import { formatDate } from '../../common/time';
import type { PlanInput } from '../inputs/inputFields';
import { NETWORKS } from '../plan/ensembleShape';
import type { Evaluation } from '../plan/evaluate';
import { type Headroom, MAX_HEADROOM } from '../plan/headroom';
import type { Size } from '../plan/machine';
import type { PoolChoice } from '../pool/sizing';
import type { PlanFacts } from './plan';
import type { ReportAnswer, ReportTile } from './types';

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
      : l10n.t('Holds {0}× this load without margins; {1}.', formatFactor(factor), bottleneck);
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
      : l10n.t('about {0} years', Math.floor(months / 6) / 2);
  }
  const today = new Date(now);
  const end = new Date(today.getFullYear(), today.getMonth() + months);
  return l10n.t('until {0}', formatDate(end.getTime()).slice(0, 'YYYY-MM'.length));
}

/** Lists what the plan assumes about the hardware. */
export function listAssumptions({ input: { ensemble }, computed: { shape } }: PlanFacts): string[] {
  return [
    !shape.isMeasured &&
      l10n.t('Throughput is that of a typical server, until a load test measures it.'),
    ensemble.fsyncMs === 0 && l10n.t('An fsync takes {0} ms.', short(1000 * shape.fsync)),
    ensemble.dedicatedLogDevice &&
      l10n.t('The disk space is split over two devices, one of them only for the transaction log.'),
  ].filter((part) => part !== false);
}

/** Lists a plan's decisions with their reasons. An ordinary network that is enough is left out. */
export function describeTiles(facts: PlanFacts): ReportTile[] {
  const {
    input,
    computed: { pool, sizing },
  } = facts;
  const { cores, memory, heap, disk, network } = sizing.machine;
  const tiles: (ReportTile | undefined)[] = [
    pool && describePool(facts, pool),
    describeVoters(facts),
    {
      ...describeSize(memory, 'ensemble.memoryBytes'),
      id: 'memory',
      title: l10n.t('Memory'),
      value: bytes(memory.size),
      reserved: heap.size / memory.size,
      ...(heap.isStated && heap.needed > heap.size && { used: heap.needed / heap.size }),
    },
    {
      ...describeSize(cores, 'ensemble.cores'),
      id: 'cpu',
      title: l10n.t('CPU'),
      value: describeCores(cores.size),
      ...(cores.needed <= cores.size && { used: cores.busy / cores.size }),
    },
    {
      ...describeSize(disk, 'ensemble.diskBytes'),
      id: 'disk',
      title: l10n.t('Disk'),
      value: describeDisk(input, disk.size),
      ...(input.ensemble.dedicatedLogDevice && {
        reason: l10n.t('{0}. The log needs its own device', disk.reason),
      }),
      reserved: sizing.disk.recommended / disk.size,
    },
    network.size > NETWORKS[0] || network.needed > network.size
      ? {
          ...describeSize(network, 'ensemble.networkBytesPerSecond'),
          id: 'network',
          title: l10n.t('Network'),
          value: describeNetwork(network.size),
        }
      : undefined,
  ];
  return tiles.filter((tile) => tile !== undefined);
}

const describeSize = ({ size, needed, reason, isStated }: Size, path: string) => ({
  reason,
  used: needed / size,
  input: { path, value: size, isSet: isStated },
});

function describePool({ input }: PlanFacts, { size, type }: PoolChoice): ReportTile {
  const { servers, survivors, binding } = size;
  const { instanceTypes } = input.pool;
  const reason = l10n.t(
    '{0} for {1}, and {2} for failures',
    survivors,
    binding.name,
    servers - survivors,
  );
  return {
    id: 'pool',
    title: l10n.t('Pool'),
    value: servers === 1 ? l10n.t('1 server') : l10n.t('{0} servers', servers),
    reason: instanceTypes.length > 1 ? l10n.t('{0}: {1}', type.name, reason) : reason,
    used: survivors / servers,
    reserved: 1,
    input: { path: 'pool.instanceTypes', isSet: instanceTypes.length > 0 },
  };
}

function describeVoters(facts: PlanFacts): ReportTile {
  const { shape, layout } = facts.computed.shape;
  const { voters, observers } = shape;
  const voting = voters === 1 ? l10n.t('1 voter') : l10n.t('{0} voters', voters);
  return {
    id: 'servers',
    title: facts.computed.pool ? 'ZooKeeper' : l10n.t('Servers'),
    value: observers === 0 ? voting : `${voting} + ${observers}`,
    reason: explainVoters(facts),
    zones: layout.layout.filter((count) => count > 0),
    input: { path: 'ensemble.voters', value: voters, isSet: facts.input.ensemble.voters > 0 },
  };
}

function explainVoters({ input: { ensemble }, computed: { shape } }: PlanFacts): string {
  const { layout, voters, tolerated, survivesAnyZone } = shape.layout;
  const { observers } = shape.shape;
  if (observers > ensemble.observers) {
    return l10n.t('Observers serve the reads that the voters can’t');
  }
  const survives =
    tolerated === 0
      ? l10n.t('Survives no failure')
      : ensemble.voters === 0 && voters > 3
        ? l10n.t(
            'The fewest with under {0} minutes of downtime per year',
            short(ensemble.outageGoalMinutesPerYear),
          )
        : survivesAnyZone
          ? l10n.t('Survives the loss of one of {0} zones', layout.length)
          : l10n.t('Survives the loss of {0} of {1} voters, but not of a zone', tolerated, voters);
  return observers === 0 ? survives : l10n.t('{0}; the others are observers', survives);
}
