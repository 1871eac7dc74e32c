import * as l10n from '@vscode/l10n';

/** Every text of the page itself, translated by the host; {0}, {1} are filled by the page. */
export function dashboardStrings() {
  return {
    connect: l10n.t('Connect'),
    pause: l10n.t('Pause'),
    resume: l10n.t('Resume'),
    choosePlan: l10n.t('Compare with Plan…'),
    exportCsv: l10n.t('Export CSV…'),
    help: l10n.t('About These Numbers'),
    span: l10n.t('Show'),
    span5: l10n.t('5 minutes'),
    span15: l10n.t('15 minutes'),
    span60: l10n.t('1 hour'),
    server: l10n.t('Server'),
    role: l10n.t('Role'),
    all: l10n.t('all'),
    hide: l10n.t('Show or hide {0}'),
    planned: l10n.t('planned'),
    limit: l10n.t('limit {0}'),
    probe: l10n.t('{0}: use the arrow keys to move between samples'),
    unknown: l10n.t('unknown'),
    noValues: l10n.t('no values'),
    incomplete: l10n.t('{0} (incomplete)'),
    waiting: l10n.t('Waiting for the second sample…'),
    events: l10n.t('Events'),
    noEvents: l10n.t('Nothing has happened since this was opened.'),
    percentiles: l10n.t('Percentiles'),
    percentilesHint: l10n.t(
      'Reported by the servers since they started or were last reset, not for the last hour.',
    ),
    latest: l10n.t('Latest values'),
    at: l10n.t('At {0}'),
  };
}

export type DashboardStrings = Readonly<ReturnType<typeof dashboardStrings>>;
