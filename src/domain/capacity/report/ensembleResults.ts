import * as l10n from '@vscode/l10n';
import { bytes, ms, short } from '../../common/numbers';
import { reviewLayout } from '../ensemble/layoutNotes';
import { servingServers } from '../inputs/hardware/throughput';
import type { EnsembleInput } from '../inputs/inputFields';
import { hasBurst, type ZooKeeperLoad } from '../load/zooKeeperLoad';
import { type EnsembleShape, failureRates } from '../plan/ensembleShape';
import { about, type PlanReportBuilder } from '../result';

/** Adds the ensemble's size, performance and availability to the report. */
export function reportShape(
  input: EnsembleInput,
  load: ZooKeeperLoad,
  found: EnsembleShape,
  report: PlanReportBuilder,
): void {
  const { layout, shape, write, isMeasured, costs } = found;
  const throughput = about(isMeasured ? 10 : 30);
  const zones = layout.layout.join(', ');
  report
    .add('ensemble.voters', layout.voters, '1', {
      label: l10n.t('Voters'),
      model: 'layout',
      because:
        input.voters > 0
          ? l10n.t('from “voters”; {0} by zone; {1} may be down', zones, layout.tolerated)
          : l10n.t(
              'the fewest that stay below {0} minutes of downtime per year; {1} by zone; {2} may be down',
              short(input.outageGoalMinutesPerYear),
              zones,
              layout.tolerated,
            ),
    })
    .add('ensemble.observers', shape.observers, '1', {
      label: l10n.t('Observers'),
      because:
        shape.observers === 0
          ? l10n.t('voters serve all reads')
          : shape.observers === input.observers
            ? l10n.t('from “observers”')
            : l10n.t('voters alone would be too busy with reads'),
    })
    .add('ensemble.pings', found.pings, '1/s', {
      label: l10n.t('Pings'),
      model: 'timeouts',
      because: l10n.t(
        '{0} sessions ping after a third of {1} ms; servers count pings as reads',
        short(load.sessions),
        short(load.shortestSessionMs),
      ),
    })
    .add('ensemble.capacity', found.capacity, '1/s', {
      label: l10n.t('Capacity at the peak'),
      accuracy: throughput,
      because: isMeasured
        ? l10n.t(
            'weighted harmonic mean of reads ({0}/s per server) and writes for this mix, as measured',
            short(costs.readsPerServer),
          )
        : l10n.t(
            'weighted harmonic mean of reads ({0}/s per server) and writes for this mix, assumed',
            short(costs.readsPerServer),
          ),
    })
    .add('ensemble.utilization', found.utilization, '%', {
      label: l10n.t('Utilization at the peak'),
      accuracy: throughput,
      because: l10n.t(
        '{0} reads/s, including pings, and {1} writes/s',
        short(found.reads),
        short(load.writes),
      ),
    })
    .add('ensemble.logResponse', write.log.response, 's', {
      label: l10n.t('Log write time on one server'),
      model: 'group-commit',
      because: l10n.t(
        'append and fsync of {0}, {1} transactions per flush',
        ms(found.fsync),
        short(write.log.batch),
      ),
    })
    .add('ensemble.writeLatency', write.total, 's', {
      label: l10n.t('Mean write time'),
      model: 'quorum',
      accuracy: { kind: 'estimated' },
      because: l10n.t(
        'network {0}, pipeline {1}, commit by a majority {2}',
        ms(write.network),
        ms(write.pipeline),
        ms(write.commit),
      ),
    })
    .add('ensemble.outage', layout.minutesAYear * 60, 's/year', {
      label: l10n.t('Downtime per year'),
      model: 'availability',
      because: l10n.t('time without a quorum because of failed servers and zones'),
    });
  if (hasBurst(load)) {
    const { burst } = found;
    const rates = l10n.t(
      '{0} reads/s and {1} writes/s while everything restarts within {2} s',
      short(burst.reads),
      short(burst.writes),
      short(found.burstSeconds),
    );
    report.add('ensemble.burstDuration', found.burstSeconds, 's', {
      label: l10n.t('Time for all clients to restart'),
      accuracy: throughput,
      because: rates,
    });
  }
  if (load.stormReads > 0) {
    const seconds =
      Math.max(load.stormReads / costs.readsPerServer, load.stormBytes / found.available.network) /
      servingServers(shape);
    report.add('ensemble.stormDuration', seconds, 's', {
      label: l10n.t('Time until all clients have read a change'),
      accuracy: throughput,
      because: l10n.t(
        '{0} clients reread the list, {1} in total',
        short(load.stormReads),
        bytes(load.stormBytes),
      ),
    });
  }
  report.notes.push(
    ...reviewLayout(layout.layout, failureRates(input), input.outageGoalMinutesPerYear),
  );
}
