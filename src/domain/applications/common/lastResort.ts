import * as l10n from '../../../base/l10n';
import type { RuleStep } from '../../findings/rule';

/** Steps that can lose data, and what must come before them. */
export interface LastResort {
  /** How to confirm the cause, since ZooKeeper shows only the symptom. */
  readonly confirm: string;
  /** How to keep a copy of what is at stake. */
  readonly copy: string;
  readonly steps: readonly { text: string; command?: string | undefined; loss: string }[];
}

/**
 * Builds a remedy that may end in a loss: the harmless steps, the confirmation, the copy, and only
 * then the loss. A test keeps applications from marking a step as destructive anywhere else.
 */
export function withLastResort(
  harmless: readonly [RuleStep, ...RuleStep[]],
  lastResort: LastResort | undefined,
): RuleStep[] {
  if (!lastResort) return [...harmless];
  return [
    ...harmless,
    l10n.t('Before you go further: {0} {1}', lastResort.confirm, lastResort.copy),
    ...lastResort.steps.map(({ loss, ...step }) => ({ ...step, destroys: loss })),
  ];
}

/** The copy to keep before deleting znodes. */
export const exportZnodes = (): string => l10n.t('Export the znodes.');
