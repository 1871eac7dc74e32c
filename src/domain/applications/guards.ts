import * as l10n from '../../base/l10n';
import { ROOT, type ZPath } from '../znodes/path';
import type { Application } from './application';
import { APPLICATIONS } from './applications';
import { ChangeIndex, toRelative } from './common/changeIndex';
import type { GuardContext, Hazard, PlannedChange, Risk } from './common/hazard';
import { PlannedTree } from './common/plannedTree';
import { listNames } from './common/text';

const MAX_NAMES = 3;
const MAX_NAME_LENGTH = 80;

/**
 * Finds the effects of a change on the applications that own its znodes: one hazard per application
 * and effect, with data loss first. Time and reads grow linearly with the number of writes that
 * match a known layout. Reads are not capped, because an unchecked write would pass as safe.
 * Rejects if a read from the context rejects.
 * @param changes one entry per znode and kind, so a subtree delete lists all descendants
 */
export async function findHazards(
  changes: readonly PlannedChange[],
  context: GuardContext,
): Promise<Hazard[]> {
  const index = new ChangeIndex(changes, context);
  // The guards run side by side, so that their reads share round trips.
  const hazards = (
    await Promise.all(APPLICATIONS.map((application) => runGuard(application, index, context)))
  ).flat();
  return [
    ...hazards.filter(({ severity }) => severity === 'dataLoss'),
    ...hazards.filter(({ severity }) => severity === 'warning'),
  ];
}

async function runGuard(
  application: Application,
  index: ChangeIndex,
  context: GuardContext,
): Promise<Hazard[]> {
  const reports = new Map<Risk, { path: string; names: Set<string>; explains: Set<string> }>();
  await application.guard?.(
    new PlannedTree(index, context),
    (reported, path, name = path || '/', write) => {
      const risk = context.keepsCounters ? (reported.withCounters ?? reported) : reported;
      const merged = reports.get(risk) ?? { path, names: new Set(), explains: new Set() };
      reports.set(risk, merged);
      merged.names.add(name);
      if (write !== undefined) merged.explains.add(write);
    },
  );
  const losses = [...reports.keys()].filter(({ severity }) => severity === 'dataLoss');
  const isOutranked = ({ severity, isMinor }: Risk): boolean =>
    isMinor === true && losses.some((loss) => severity === 'warning' || !loss.isMinor);
  return [...reports]
    .filter(([risk]) => !isOutranked(risk))
    .map(([risk, { path, names, explains }]) => ({
      application: application.name,
      severity: risk.severity,
      path: (toRelative(context.chroot, path) ?? ROOT) as ZPath,
      // Leftovers and backups look just like the znodes of an application that is only stopped.
      effect: l10n.t(
        'If {0} still uses these znodes or will use them: {1}',
        application.name,
        risk.effect(listNames(names, MAX_NAMES, MAX_NAME_LENGTH), application.name),
      ),
      remedy: risk.remedy?.(application.name) ?? '',
      explains,
    }));
}
