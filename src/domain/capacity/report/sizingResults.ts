import * as l10n from '@vscode/l10n';
import { bytes, ms, short } from '../../common/numbers';
import type { EnsembleInput } from '../inputs/inputFields';
import type { ZooKeeperLoad } from '../load/zooKeeperLoad';
import type { EnsembleSizing } from '../plan/ensembleSizing';
import type { PlanReportBuilder } from '../result';

/** Adds each server's memory, disk, network, limits and timeouts to the report. */
export function reportSizing(
  input: EnsembleInput,
  load: ZooKeeperLoad,
  size: EnsembleSizing,
  report: PlanReportBuilder,
): void {
  const { heap, disk, timeouts: times } = size;
  report.add('ensemble.znodes', size.znodes, '1', {
    label: l10n.t('Znodes'),
    model: 'heap',
    because: l10n.t('from “uses” and “ownLoad”'),
  });
  report.add('ensemble.connections', size.connections, '1', {
    label: l10n.t('Connections per server'),
    model: 'limits',
    because: l10n.t('all clients, which a rolling restart can move to one server'),
  });
  report.add('ensemble.heap', heap.needed, 'B', {
    label: l10n.t('Heap needed'),
    model: 'heap',
    because: l10n.t(
      'for {0} in use (znodes {1}, watches {2}, connections {3}), a commit log of transactions of {4}, and garbage collection',
      bytes(heap.live.total),
      bytes(heap.live.znodes),
      bytes(heap.live.watches),
      bytes(heap.live.connections),
      bytes(load.largestTransactionBytes),
    ),
  });
  report.add('ensemble.snapshot', size.snapshotBytes, 'B', {
    label: l10n.t('Snapshot'),
    model: 'disk',
    because: l10n.t('one file, uncompressed'),
  });
  report.add('ensemble.logPerDay', disk.logBytesPerDay, 'B', {
    label: l10n.t('Log per day'),
    model: 'disk',
    because: l10n.t(
      '{0} records/s of {1}, on average',
      short(load.averageWrites),
      bytes(size.recordBytes),
    ),
  });
  report.add('ensemble.disk', disk.needed, 'B', {
    label: l10n.t('Disk space needed'),
    model: 'disk',
    because: l10n.t(
      '{0} snapshots with their logs, the writes between two purges, and a full restart',
      input.snapshotsKept,
    ),
  });
  report.add('ensemble.tickTime', times.tickTime / 1000, 's', {
    label: 'tickTime',
    model: 'timeouts',
    because: l10n.t('half of the shortest session timeout, at most 2 s'),
  });
  report.add('ensemble.initLimit', times.initLimit, '1', {
    label: 'initLimit',
    model: 'timeouts',
    because: l10n.t(
      'in ticks; a follower needs {0} to load and write its snapshot',
      ms(times.followerStartMs / 1000),
    ),
  });
  report.add('ensemble.syncLimit', times.syncLimit, '1', {
    label: 'syncLimit',
    model: 'timeouts',
    because: l10n.t('in ticks; a follower that is silent longer is dropped'),
  });
  report.add('ensemble.neededSession', times.neededSessionMs / 1000, 's', {
    label: l10n.t('Shortest safe session timeout'),
    model: 'timeouts',
    because: l10n.t('three times the longest silence'),
  });
  report.add('ensemble.electionsPerYear', size.elections.perYear, '1', {
    label: l10n.t('Elections per year'),
    model: 'elections',
    because: l10n.t('leader failures, and {0} zxid rollovers', short(size.elections.rollovers, 2)),
  });
  report.add('ensemble.electionOutage', size.elections.secondsAYear, 's/year', {
    label: l10n.t('Write downtime per year from elections'),
    model: 'elections',
    because: l10n.t(
      'time without writes; a silent failure takes {0} to detect',
      ms(size.elections.silentDetectionMs / 1000),
    ),
  });
}
