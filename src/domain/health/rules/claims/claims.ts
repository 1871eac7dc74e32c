import * as l10n from '../../../../base/l10n';
import { sentences } from '../../../common/joinText';
import type { HealthClaim } from '../../../findings/finding';
import type { RuleOutcome } from '../../../findings/rule';
import { modelEnsemble, narrowModel } from '../../monitoring/ensembleModel';
import { hasContact } from '../../monitoring/ensembleSample';
import type { ServerObservations } from '../../monitoring/observations';
import { recentSamples } from '../server/history';
import { explainFailures } from './access';
import { judgeAllPresent } from './allPresent';
import { absorb } from './causes';
import { type ClaimInput, type Judgment, unsettled } from './judgment';
import { judgeOneEnsemble } from './oneEnsemble';
import { judgeSameData } from './sameData';
import { judgeCommits, judgeServing } from './service';

/** A claim, and what it adds to the report's findings and gaps. */
export interface JudgedClaim {
  readonly claim: HealthClaim;
  readonly outcomes: readonly RuleOutcome[];
}

/**
 * Judges the five claims that must all be confirmed before an ensemble counts as healthy. Each is
 * confirmed, violated or left unknown by the `EnsembleModel`, which combines the samples with each
 * server's self-report. Rollouts, rebalancing and the plan's rules use the same model.
 * @param addresses asks only about these servers, whatever their member lists say
 */
export function judgeClaims(
  observations: Pick<ServerObservations, 'samples'>,
  addresses?: readonly string[],
): Record<HealthClaim['id'], JudgedClaim> {
  const samples = recentSamples(observations);
  const sample = samples.at(-1);
  const whole = sample && modelEnsemble(sample);
  const model = whole && addresses ? narrowModel(whole, addresses) : whole;
  const judge = (id: HealthClaim['id'], title: string, by: (input: ClaimInput) => Judgment) => {
    if (!sample || !model) return toJudgedClaim({ id, title }, unsettled());

    // Without contact, errors about addresses that the user never typed would only distract.
    const given = sample.members.filter(({ isDiscovered }) => !isDiscovered);
    const judgment = hasContact(sample)
      ? by({ samples, model, now: sample.at })
      : explainFailures(given.length > 0 ? given : sample.members, model);
    return toJudgedClaim({ id, title }, judgment);
  };

  return {
    'one-ensemble': judge('one-ensemble', l10n.t('One ensemble'), judgeOneEnsemble),
    'all-present': judge('all-present', l10n.t('All members present'), judgeAllPresent),
    'same-data': judge('same-data', l10n.t('Servers are in sync'), judgeSameData),
    serving: judge('serving', l10n.t('Serving clients'), judgeServing),
    commits: judge('commits', l10n.t('Writes succeed'), judgeCommits),
  };
}

function toJudgedClaim(name: Pick<HealthClaim, 'id' | 'title'>, judgment: Judgment): JudgedClaim {
  const { findings: [first, ...others] = [], ...result } = judgment;
  const claim = { ...name, ...result };
  const gap = { subject: name.title, isEssential: true, isClaim: true };
  const gaps =
    result.status === 'unknown'
      ? [{ ...gap, reason: sentences(result.evidence, !result.asksForLog && result.nextStep) }]
      : [];
  if (!first) return { claim, outcomes: gaps };

  const finding = {
    ...absorb(first, others),
    evidence: sentences(
      first.evidence,
      ...others.flatMap((other) => [l10n.t('{0}.', other.title), other.evidence]),
    ),
    claim: claim.status === 'confirmed' ? undefined : name.id,
  };
  return { claim, outcomes: [finding, ...gaps] };
}
