import * as l10n from '@vscode/l10n';
import { bytes, formatLongTime, short, type Unit } from '../../common/numbers';
import type { PlanInput } from '../inputs/inputFields';
import type { UseLoad } from '../load/profiles/profile';
import { computeProfileLoads, PROFILES } from '../load/profiles/profiles';
import type { ZooKeeperLoad } from '../load/zooKeeperLoad';
import { hasPathForEachWatch } from '../plan/evaluate';
import type { PlanReportBuilder } from '../result';

/** The results reported for each system, in order. */
const listRules = () =>
  [
    ['sessions', '1', l10n.t('Sessions')],
    ['znodes', '1', l10n.t('Znodes')],
    ['watches', '1', l10n.t('Watches')],
    ['readsPerSecond', '1/s', l10n.t('Reads')],
    ['writesPerSecond', '1/s', l10n.t('Writes')],
    ['burstReads', '1', l10n.t('Reads during a full restart')],
    ['burstWrites', '1', l10n.t('Writes during a full restart')],
    ['burstReplyBytes', 'B', l10n.t('Mean reply during a full restart')],
    ['biggestBytes', 'B', l10n.t('Largest znode')],
    ['largestTransactionBytes', 'B', l10n.t('Largest transaction')],
    ['maxChildren', '1', l10n.t('Most children')],
    ['sessionTimeoutMs', 's', l10n.t('Session timeout')],
  ] as const satisfies readonly (readonly [keyof UseLoad, Unit, string])[];

/** The range of session timeouts that a server grants with the default `tickTime`. */
const [SHORTEST_MS, LONGEST_MS] = [4000, 40_000];

/** Adds the ZooKeeper load to the report, per system and in total. */
export function reportLoad(
  { ownLoad, uses }: PlanInput,
  load: ZooKeeperLoad,
  report: PlanReportBuilder,
): void {
  for (const use of computeProfileLoads(uses)) {
    report.startGroup(PROFILES[use.name].title, 'uses');
    for (const [name, unit, label] of listRules()) {
      const derived = use[name];
      if (derived === undefined) continue;
      const { value, because, accuracy } = derived;
      const shown = unit === 's' ? value / 1000 : value;
      report.add(`uses.${use.name}.${name}`, shown, unit, { label, because, accuracy });
    }
    noteTimeout(PROFILES[use.name].title, use.sessionTimeoutMs.value, report);
  }
  const all = l10n.t('from “uses” and “ownLoad”, members and clients');
  const paths =
    load.watchedPaths === 1
      ? l10n.t('on 1 path')
      : l10n.t('on {0} paths', short(load.watchedPaths));
  report
    .startGroup(l10n.t('Load on ZooKeeper'), 'zookeeper-load')
    .add('zooKeeper.sessions', load.sessions, '1', { label: l10n.t('Sessions'), because: all })
    .add('zooKeeper.watches', load.watches, '1', {
      label: l10n.t('Watches'),
      because: hasPathForEachWatch(ownLoad)
        ? l10n.t(
            '{0}: each of the {1} watches in “ownLoad” is assumed to have its own path, the worst case',
            paths,
            short(ownLoad.watches),
          )
        : paths,
    })
    .add('zooKeeper.reads', load.reads, '1/s', { label: l10n.t('Reads'), because: all })
    .add('zooKeeper.writes', load.writes, '1/s', { label: l10n.t('Writes'), because: all })
    .add('zooKeeper.maxChildren', load.maxChildren, '1', {
      label: l10n.t('Most children of a znode'),
      because: l10n.t('below one parent, with names of {0} bytes', short(load.childNameBytes)),
    });
  if (ownLoad.znodes === 0) return;
  if (ownLoad.largestTransactionBytes === 0) {
    report.note(
      'singleWrites',
      l10n.t(
        'The needed heap assumes that no transaction exceeds {0}. For larger znodes or multi requests, enter largestTransactionBytes.',
        bytes(load.largestTransactionBytes),
      ),
    );
  }
  if (ownLoad.maxChildren === 0) {
    report.note(
      'notChecked',
      l10n.t('Not checked: whether the longest child list fits in a reply. Enter maxChildren.'),
    );
  }
}

function noteTimeout(title: string, wanted: number, report: PlanReportBuilder): void {
  const granted = Math.min(LONGEST_MS, Math.max(SHORTEST_MS, wanted));
  if (granted === wanted) return;
  report.note(
    'sessionTimeout',
    l10n.t(
      "{0}: clients request a session timeout of {1}, but by default a server silently gives them {2}. This plan's config files fix that.",
      title,
      formatLongTime(wanted / 1000),
      formatLongTime(granted / 1000),
    ),
  );
}
