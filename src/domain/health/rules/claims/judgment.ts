import * as l10n from '../../../../base/l10n';
import { sentences } from '../../../common/joinText';
import type { RuleFinding } from '../../../findings/rule';
import { askForOwnAddresses } from '../../monitoring/coverage';
import type { EnsembleModel } from '../../monitoring/ensembleModel';
import type { EnsembleSample } from '../../monitoring/ensembleSample';

/** What the claims are judged from. At least one server responded in the latest sample. */
export interface ClaimInput {
  /** The recent samples, oldest first. */
  readonly samples: readonly EnsembleSample[];
  /** The model of the last of them. */
  readonly model: EnsembleModel;
  readonly now: number;
}

/** The result for one claim. A violation has no findings if another rule reports the same fault. */
export type Judgment = { readonly evidence: string } & (
  | { readonly status: 'confirmed' | 'violated'; readonly findings: readonly RuleFinding[] }
  | {
      readonly status: 'unknown';
      readonly nextStep: string;
      /** The faults that leave it unknown. */
      readonly findings?: readonly RuleFinding[];
      readonly isPending?: boolean;
      readonly asksForLog?: boolean;
    }
);

/** @param findings warnings that the claim holds, but poorly. They don't stop a rollout */
export const confirmed = (evidence: string, ...findings: readonly RuleFinding[]): Judgment => ({
  status: 'confirmed',
  evidence,
  findings,
});

/** @param faults findings, or the evidence of a fault that another rule reports */
export const violated = (...faults: readonly (RuleFinding | string)[]): Judgment => ({
  status: 'violated',
  evidence: sentences(
    faults.map((fault) => (typeof fault === 'string' ? fault : l10n.t('{0}.', fault.title))),
  ),
  findings: faults.filter((fault) => typeof fault !== 'string'),
});

/** The judgment for a claim that the evidence neither confirms nor refutes. */
export const unproven = (evidence: string, nextStep: string): Judgment => ({
  status: 'unknown',
  evidence,
  nextStep,
});

/** An unknown result that the next few samples should settle. */
export const unsettled = (
  evidence = l10n.t('The servers haven’t been monitored for long enough.'),
): Judgment => ({
  status: 'unknown',
  evidence,
  nextStep: l10n.t('Check again in a few seconds.'),
  isPending: true,
});

/** An unknown result because some servers can't be reached. */
export const inaccessible = (evidence: string): Judgment =>
  unproven(evidence, askForOwnAddresses());
