import * as l10n from '../../../base/l10n';
import type { NotChecked, Report } from '../../findings/finding';
import { type Rule, runRules } from '../../findings/rule';
import { judgeQuota, type QuotaUse } from './tree/quotas';
import {
  sequenceOverflow,
  staleSequential,
  largeChildList,
  largeSession,
  largeValue,
} from './tree/sizes';
import { type TreeSurvey, TreeSurveyor } from './tree/survey';

/** Everything that the tree rules know about a tree. */
export interface TreeObservations extends TreeSurvey {
  /** The time that ages count from, in milliseconds since the Unix epoch. */
  readonly now: number;
  /** The parts of the tree that were not read. Every tree rule reports them. */
  readonly skipped: readonly Pick<NotChecked, 'reason' | 'paths' | 'isEssential'>[];
  /** The servers' `jute.maxbuffer` in bytes, as the connection states it. */
  readonly maxBuffer?: number | undefined;
  readonly quotas?: readonly QuotaUse[];
  /** Why some quotas could not be read. */
  readonly quotaProblem?: string;
}

/** A rule doesn't pass if znodes were skipped. But it did check the rest, so the gap isn't named after it. */
const treeRule =
  (subject: () => string, rule: Rule<TreeObservations>): Rule<TreeObservations> =>
  (tree) => {
    const gaps = tree.skipped.map((gap) => ({
      subject: gap.paths && !gap.isEssential ? l10n.t('Some znodes') : subject(),
      ...gap,
    }));
    return [rule(tree), gaps].flat();
  };

const quotaReached: Rule<TreeObservations> = ({ quotas = [], quotaProblem }) => [
  ...quotas.flatMap(judgeQuota),
  ...(quotaProblem === undefined ? [] : [{ subject: l10n.t('Quotas'), reason: quotaProblem }]),
];

const TREE_RULES = {
  'quota-reached': treeRule(() => l10n.t('Quotas'), quotaReached),
  'large-session': treeRule(() => l10n.t('Session sizes'), largeSession),
  'large-child-list': treeRule(() => l10n.t('Child lists'), largeChildList),
  'large-value': treeRule(() => l10n.t('Value sizes'), largeValue),
  'sequence-overflow': treeRule(() => l10n.t('Sequence numbers'), sequenceOverflow),
  'stale-sequential': treeRule(() => l10n.t('Old sequential znodes'), staleSequential),
};

/** Runs the rules that need a scan of the znodes. */
export function checkSurvey(tree: TreeObservations): Report {
  return runRules('zookeeper', TREE_RULES, tree);
}

/** Lists every tree rule as not checked, for a report without a scan. */
export function skipTreeRules(): Report {
  const skipped = [{ reason: l10n.t('The znodes were not scanned.') }];
  return checkSurvey({ ...new TreeSurveyor().survey, now: 0, skipped });
}
