import * as l10n from '../../../base/l10n';
import {
  advance,
  firstPhase,
  type RolloutSample,
} from '../../../domain/operations/rollout/advance';
import type { RolloutPreview } from '../../../domain/operations/rollout/progress';
import {
  describeDegraded,
  describeHung,
  describeRisks,
  describeLeftOut,
  listMissing,
} from '../../../domain/operations/rollout/rolloutText';
import { mixedListsWarning } from '../../../domain/rollout/stages';
import { listSteps } from '../../../domain/rollout/steps';
import type { RolloutDriver } from './driver';
import { RolloutLock } from './lock';
import type { RolloutOptions } from './options';
import { RolloutTracker } from './tracker';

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
  const tracker = new RolloutTracker(options, driver);
  await tracker.start();
  const { state, goal, decision } = await sampleUntilDecided(tracker, isResize);
  const remaining = listSteps(state, goal);
  const lock = await new RolloutLock(options, tracker.observer, 0).inspect();
  const from = state.find(({ status }) => status === 'leading')?.list ?? goal.membership;
  const degraded = describeDegraded(goal, remaining);
  const { added, removed } = options.resize?.change ?? {};
  const dead = added?.size
    ? state.find(({ id, status }) => removed?.has(id) && status === 'down')
    : undefined;
  const warnings = [
    degraded,
    remaining.length > 0 && degraded.length === 0 ? describeLeftOut(goal, isResize) : [],
    describeHung(state, goal),
    describeRisks(remaining),
    dead && remaining.some(({ consent }) => consent === 'outage')
      ? l10n.t('Replacing server {0} takes no outage (in zkw, --replace {0}=HOST).', dead.id)
      : [],
    mixedListsWarning(from, goal) ?? [],
  ].flat();
  // A plain restart doesn't recover a quorum.
  const verdicts = {
    none: degraded.length > 0 ? 'consent' : 'safe',
    outage: 'consent',
    recovery: isResize ? 'safe' : 'unsafe',
  } as const;
  const judged =
    decision.kind === 'step' ? verdicts[decision.step.consent ?? 'none'] : decision.kind;
  return {
    ...tracker.toProgress(remaining),
    finished: 0,
    state,
    warnings,
    explanation: [lock?.text ?? [], 'reasons' in decision ? decision.reasons : [], warnings].flat(),
    missing: goal.gone ? listMissing(state, goal).map(({ id }) => id) : [],
    verdict: WORST_FIRST.find((one) => one === lock?.verdict || one === judged) ?? judged,
  };
}

/** Runs the rollout's state machine up to the point where it would act or end. */
async function sampleUntilDecided(
  tracker: RolloutTracker,
  isResize: boolean,
): Promise<RolloutSample> {
  let phase = firstPhase({ isResize, isManual: false, stepTimeoutMs: 0, stableMs: 0 }, Date.now());
  for (let isFresh = true; ;) {
    const sample = await tracker.sample(isFresh);
    const [next, { kind }] = advance(phase, sample, Date.now());
    if (kind !== 'poll' && kind !== 'refresh') return sample;
    [phase, isFresh] = [next, kind === 'refresh'];
  }
}
