import * as l10n from '@vscode/l10n';
import { isPlannedStandalone } from '../../capacity/config/common/facts';
import type { PlanFacts } from '../../capacity/report/plan';
import { isVoteKey } from '../../common/quorum';
import { readServerEntry } from '../../common/serverLine';
import { modelEnsemble } from '../../health/monitoring/ensembleModel';
import { type EnsembleSample, isSimulated } from '../../health/monitoring/ensembleSample';
import { describeHierarchical, findUnsupported } from '../rollout/decide';

/** Returns why no plan can be applied to these servers, whatever their settings. */
export function refuseServers(sample: EnsembleSample): string | undefined {
  if (isSimulated(sample))
    return l10n.t('The sandbox has no config files. To rehearse, use Start Local Ensemble.');
  return findUnsupported(modelEnsemble(sample));
}

/**
 * Returns why a rollout can't lead from the running list to the planned one.
 * @param entries those of the running servers and of the wanted list
 * @param size the number of servers in the running list, which is 0 for a standalone server
 */
export function refuseShape(
  facts: PlanFacts,
  entries: readonly (readonly [string, string])[],
  size: number,
): string | undefined {
  if (entries.some(([key]) => isVoteKey(key))) return describeHierarchical();
  const [unreadable] = entries.find((entry) => readServerEntry(...entry) === 'unreadable') ?? [];
  if (unreadable !== undefined) return l10n.t('{0} is not a valid server line.', unreadable);
  return (isPlannedStandalone(facts) ? size > 0 : size < 2)
    ? l10n.t(
        'A rollout can’t turn a single server into an ensemble, or the reverse: empty servers could discard the data. Follow the steps in PLAN.md.',
      )
    : undefined;
}
