import { onTestFinished, vi } from 'vitest';
import type { Hazard } from '../../src/domain/applications/common/hazard';
import type { ZPath } from '../../src/domain/znodes/path';
import type { ApplyOutcome, ChangePlan } from '../../src/services/znodes/changes/changePlan';
import * as pipeline from '../../src/services/znodes/changes/pipeline';

export const CANNED_PATH = '/a' as ZPath;

/** How a change differs from an uneventful save of /a. */
export interface CannedChange extends Partial<Omit<pipeline.Review, 'plan' | 'changes'>> {
  readonly plan?: Partial<ChangePlan>;
  readonly changes?: Partial<
    Record<'creates' | 'updates' | 'deletes' | 'refused' | 'counters', object[]>
  >;
  readonly outcome?: Partial<ApplyOutcome>;
  readonly result?: Partial<pipeline.ChangeResult<ApplyOutcome>>;
}

/** A hazard that is described as `effect`. */
export const cannedHazard = (effect: string): Hazard => ({
  application: '',
  severity: 'warning',
  path: CANNED_PATH,
  effect,
  remedy: '',
});

/**
 * Dictates what the change pipeline finds and writes until the test ends. A real change seldom has
 * just one risk, so it can't show that a front end reacts to each.
 */
export function cannedPipeline({ plan, changes, outcome, result, ...found }: CannedChange) {
  const review = {
    plan: { kind: 'setData', paths: [CANNED_PATH], ...plan },
    changes: {
      creates: [],
      updates: found.count === 0 ? [] : [{ path: CANNED_PATH }],
      deletes: [],
      refused: [],
      counters: [],
      ...changes,
    },
    count: 1,
    hazards: [],
    warnings: new Map(),
    accessChanges: [],
    lockouts: [],
    consents: [],
    undo: 'full',
    undoLimits: new Map(),
    ...found,
  } as unknown as pipeline.Review<ApplyOutcome>;
  const counts = { created: 0, updated: 1, deleted: 0, remaining: 0 };
  const written: pipeline.ChangeResult<ApplyOutcome> = {
    kind: review.plan.kind,
    outcome: { ...counts, refused: [], isUnknown: false, stop: undefined, ...outcome },
    journalId: undefined,
    canUndo: false,
    recreated: [],
    races: [],
    ...result,
  };
  const check = vi.spyOn(pipeline, 'reviewChange').mockClear().mockResolvedValue(review);
  const commit = vi.spyOn(pipeline, 'commitChange').mockClear().mockResolvedValue(written);
  onTestFinished(() => {
    check.mockRestore();
    commit.mockRestore();
  });
  return { review, written, check, commit };
}
