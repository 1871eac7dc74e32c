import * as l10n from '@vscode/l10n';
import type { RolloutPreview } from '../../../domain/operations/rollout/progress';
import { describeHung, describeRisks } from '../../../domain/operations/rollout/rolloutText';
import { mixedListsWarning } from '../../../domain/rollout/stages';
import { listSteps } from '../../../domain/rollout/steps';
import type { RolloutDriver } from './driver';
import { RolloutLock } from './lock';
import type { RolloutOptions } from './options';
import { describeBusy, findLast, isProcessAlive, RolloutRecords } from './record';
import { RolloutTracker } from './tracker';

const WORST_FIRST = ['unsafe', 'unknown', 'done', 'consent'] as const;

/**
 * Returns the remaining steps and judges the first, without touching anything.
 * @throws UserError if the target names an unknown server
 */
export async function previewRollout(
  options: RolloutOptions,
  driver?: RolloutDriver,
): Promise<RolloutPreview> {
  const { target } = options;
  const tracker = new RolloutTracker(options, driver);
  const { observer } = tracker;
  const records = new RolloutRecords(options.recordFolder);
  await tracker.start();
  for (const id of target.unconfirmed ?? []) observer.withhold(id);
  const others = await records.readOthers(observer.names);
  const last = findLast(others);
  if (last && !tracker.adopt(last)) tracker.startOver();
  const decision = await tracker.awaitDecision();
  const { state, goal, restarted } = tracker;
  const remaining = listSteps(state, goal);
  const pid = others.map(({ child }) => child).find(isProcessAlive);
  const lock = await new RolloutLock(options, observer, records, 0).inspect();
  const from = state.find(({ status }) => status === 'leading')?.list ?? goal.membership;
  const obstacles = [
    lock?.text ?? (pid === undefined ? [] : describeBusy(pid)),
    'reasons' in decision ? decision.reasons : [],
  ].flat();
  const warnings = [
    describeHung(state, goal),
    describeRisks(remaining),
    mixedListsWarning(from, goal) ?? [],
    restarted.length > 0
      ? l10n.t(
          'Servers that an unfinished rollout has restarted: {0}.',
          restarted.map((id) => observer.labelOf(id)).join(', '),
        )
      : [],
  ].flat();
  // A plain restart doesn't recover a quorum.
  const verdicts = {
    none: 'safe',
    outage: 'consent',
    recovery: target.goal ? 'safe' : 'unsafe',
  } as const;
  const judged =
    decision.kind === 'step' ? verdicts[decision.step.consent ?? 'none'] : decision.kind;
  const found = [pid !== undefined && 'unsafe', lock?.verdict, judged];
  const verdict = WORST_FIRST.find((one) => found.includes(one)) ?? judged;
  const explanation = [...obstacles, ...warnings];
  return { ...tracker.toProgress(remaining), finished: 0, state, explanation, warnings, verdict };
}
