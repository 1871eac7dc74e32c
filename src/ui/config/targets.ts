import * as l10n from '@vscode/l10n';
import { type ConfigTarget, TARGETS } from '../../domain/config/file';
import type { PickItem } from '../userInput';

/** What may be written, as it is chosen. */
export function targetItems(): PickItem<ConfigTarget>[] {
  const texts: Record<ConfigTarget, readonly [label: string, description: string]> = {
    zoo: ['zoo.cfg', l10n.t('Configuration of each server')],
    dynamic: ['zoo.cfg.dynamic', l10n.t('The server list in a separate file')],
    myid: ['myid', l10n.t('Each server’s ID')],
    java: ['java.env', l10n.t('Java heap size and options')],
    metrics: [
      l10n.t('Metrics for Prometheus in zoo.cfg'),
      l10n.t('Needs a build with the provider; Debian’s 3.8 does not start with it'),
    ],
    compose: ['docker-compose.yml', l10n.t('The ensemble in containers on this machine')],
    kubernetes: ['kubernetes.yml', l10n.t('StatefulSet, Services, NetworkPolicy')],
    systemd: [l10n.t('systemd unit'), l10n.t('Runs an unpacked ZooKeeper')],
    keeper: ['ClickHouse Keeper', l10n.t('In place of ZooKeeper, as ClickHouse recommends')],
    prometheus: [
      l10n.t('Prometheus alert rules'),
      l10n.t('Alerts when the ensemble deviates from the plan; requires Metrics'),
    ],
    grafana: [
      l10n.t('Grafana dashboard'),
      l10n.t('Shows the plan’s limits as lines; requires Metrics'),
    ],
    pool: [l10n.t('Pool of servers'), l10n.t('Proxies that spread requests as planned')],
    summary: [
      'PLAN.md',
      l10n.t('Installation steps, rationale, and a runbook for adding or removing servers'),
    ],
    local: [
      l10n.t('Local ensemble'),
      l10n.t('The same ensemble on loopback, to try out on this machine'),
    ],
  };
  return TARGETS.map((value) => {
    const [label, description] = texts[value];
    return { value, label, description };
  });
}
