import { abortable } from '../../../base/async';
import * as l10n from '../../../base/l10n';
import { isQuorumHidden } from '../../../domain/health/monitoring/coverage';
import { modelEnsemble } from '../../../domain/health/monitoring/ensembleModel';
import { assumeLeaderList } from '../../../domain/health/rules/claims/access';
import { advance, firstPhase } from '../../../domain/operations/rollout/advance';
import { describeStayingProblems } from '../../../domain/operations/rollout/healthWarnings';
import type { RolloutPreview } from '../../../domain/operations/rollout/progress';
import {
  describeDegraded,
  describeHung,
  describeRisks,
  describeLeftOut,
  describeLists,
} from '../../../domain/operations/rollout/rolloutText';
import { haveMixedLists } from '../../../domain/rollout/election';
import { mixedListsWarning } from '../../../domain/rollout/stages';
import type { RolloutStep } from '../../../domain/rollout/state';
import { DETAILS_INTERVAL_MS, LiveCheck } from '../../health/check/liveCheck';
import type { RolloutDriver } from './driver';
import { RolloutLock } from './lock';
import type { RolloutOptions } from './options';
import { PhaseReader } from './phaseReader';
import { readClientRoom } from './roomCheck';

const WORST_FIRST = ['unsafe', 'unknown', 'done', 'consent'] as const;

/**
 * Returns the remaining steps and judges the first, without touching anything.
 * @throws UserError if the options name an unknown server
 */
export async function previewRollout(
  options: RolloutOptions,
  driver?: RolloutDriver,
): Promise<RolloutPreview> {
  const isResize = options.resize !== undefined;
  const reader = new PhaseReader(options, driver);
  const [phase, decision] = await sampleUntilDecided(reader, isResize);
  const { state, goal } = phase;
  // The planner would make the lists agree, which a restart doesn't do.
  const remaining = !isResize && haveMixedLists(state) ? [] : phase.remainingSteps;
  const lock = await new RolloutLock(options, reader.observer, 0).inspect();

  const from = state.find(({ status }) => status === 'leading')?.list ?? goal.membership;
  const degraded = describeDegraded(goal, remaining);
  const { added, removed } = options.resize?.change ?? {};
  const dead = added?.size
    ? state.find(({ id, status }) => removed?.has(id) && status === 'down')
    : undefined;
  const healthWarnings = await checkHealth(options, remaining, 'reasons' in decision);
  const { lack: lackOfRoom, assumptions } = await readClientRoom(reader.observer, remaining);
  const warnings = [
    degraded,
    remaining.length > 0 && degraded.length === 0 ? describeLeftOut(goal, isResize) : [],
    describeHung(state, goal),
    describeRisks(remaining),
    healthWarnings,
    lackOfRoom,
    dead && remaining.some(({ consent }) => consent === 'outage')
      ? l10n.t('Replacing server {0} takes no outage (in zkw, --replace {0}=HOST).', dead.id)
      : [],
    remaining.length > 0 ? (mixedListsWarning(from, goal) ?? []) : [],
  ].flat();

  const isCrowded = lackOfRoom.length > 0 && !options.acceptsLackOfRoom;
  // A rollout recovers only a quorum that it has lost itself.
  const verdicts = {
    none: degraded.length > 0 || isCrowded ? 'consent' : 'safe',
    outage: 'consent',
    recovery: 'unsafe',
  } as const;
  const judged =
    decision.kind === 'step' ? verdicts[decision.step.consent ?? 'none'] : decision.kind;
  const reasons =
    'reasons' in decision ? [...decision.reasons, ...(isResize ? describeLists(state) : [])] : [];

  const { sharedAddressProblem, model } = reader.observer;
  return {
    ...reader.toProgress({ ...phase, remainingSteps: remaining }),
    state,
    warnings,
    lackOfRoom,
    assumptions:
      'reasons' in decision ? [] : [...assumptions, ...assumeForSteps(reader, remaining)],
    needsAddresses: judged === 'unknown' && (!!sharedAddressProblem || isQuorumHidden(model)),
    explanation: [lock?.text ?? [], reasons, warnings].flat(),
    verdict:
      WORST_FIRST.find((verdict) => verdict === lock?.verdict || verdict === judged) ?? judged,
  };
}

function assumeForSteps({ observer }: PhaseReader, steps: readonly RolloutStep[]): string[] {
  const assumption = assumeLeaderList(observer.model, observer.samples);
  return assumption && steps.length > 0 ? [assumption] : [];
}

/**
 * Returns Health's warnings about the servers that these steps rely on. They come from the
 * connection's sampler, because the rollout's own samples have no history, and don't time commits.
 * @param isBlocked leaves out the broken claims, which the verdict's reasons then cover
 */
async function checkHealth(
  { sampler, signal }: RolloutOptions,
  steps: readonly RolloutStep[],
  isBlocked: boolean,
): Promise<string[]> {
  if (steps.length === 0) return [];

  const live = LiveCheck.of(sampler);
  // A slow server's first session may have timed out, which takes a second one to become a finding.
  const scope = isBlocked ? undefined : 'unsettled';
  await abortable(live.refreshDetails(DETAILS_INTERVAL_MS, scope), signal);
  const { sample } = await abortable(sampler.sampleNow(), signal);
  const findings = live.report.findings.filter(({ claim }) => !isBlocked || claim === undefined);
  return describeStayingProblems(findings, modelEnsemble(sample).servers, steps);
}

/** Runs the rollout's state machine up to the point where it would act or end. */
async function sampleUntilDecided(reader: PhaseReader, isResize: boolean) {
  const rules = { isResize, isManual: false, stepTimeoutMs: 0, stableMs: 0 };
  let phase = firstPhase(rules, await reader.start(), Date.now());
  for (let isFresh = true; ;) {
    const [tracked, decision] = await reader.read(phase, isFresh);
    const [next, { kind }] = advance(tracked, { decision, isFresh }, Date.now());
    if (kind !== 'poll' && kind !== 'refresh') return [next, decision] as const;
    phase = next;
    isFresh = kind === 'refresh';
  }
}
