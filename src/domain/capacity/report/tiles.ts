import * as l10n from '@vscode/l10n';
import { bytes, short } from '../../common/numbers';
import { NETWORKS } from '../plan/ensembleShape';
import type { Size } from '../plan/machine';
import type { PoolChoice } from '../pool/instances';
import { describeCores, describeDisk, describeNetwork } from './answer';
import type { PlanFacts } from './plan';
import type { ReportTile } from './types';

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
    },
    {
      ...describeSize(disk, 'ensemble.diskBytes'),
      id: 'disk',
      title: l10n.t('Disk'),
      value: describeDisk(input, disk.size),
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
