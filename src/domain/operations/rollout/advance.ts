// A rollout's state machine. Times are in milliseconds, on the caller's clock.
//
//   watching ◀──▶ deciding ──▶ authorizing ──▶ acting ──▶ deciding …
//
// Any failure ends a rollout, but it may first go through `repairing`, which then takes the place of
// `deciding`. That state waits for an election to finish. In a resize, it also restores a lost quorum,
// or stops a new server whose data differs from the ensemble's.

import * as l10n from '../../../base/l10n';
import { sentences } from '../../common/joinText';
import { hasLeader, isServerUp } from '../../rollout/election';
import { hasMember } from '../../rollout/stages';
import type { RolloutServer, RolloutStep } from '../../rollout/state';
import { listSteps } from '../../rollout/steps';
import { isReady, isRecovery, type RolloutDecision } from './decide';
import { findDisturbance, findStray, type RolloutBaseline } from './disturbance';
import { isServing } from './liveState';
import type { SlowStep } from './progress';
import { beginAction, type Tracking } from './tracking';

/** One bad sample may be a blip, so we wait this long before refusing to start, or recovering a quorum. */
const PATIENCE_MS = 2_000;
/** Some health claims need several samples, so on a slow network, waiting alone is not enough. */
const MIN_SAMPLES = 4;
/** How long an election may take, or an action may take to have an effect. */
const SETTLE_MS = 10_000;
/** After a failure, the server of the last step gets this long to start, which may restore the quorum. */
const START_MS = 30_000;
/** A leader that is restarted to hand over may win the election again. */
const MAX_HANDOVERS = 3;

export interface RolloutRules {
  readonly isResize: boolean;
  /** Whether a person carries out the steps. */
  readonly isManual: boolean;
  readonly stepTimeoutMs: number;
  readonly stableMs: number;
}

/** The input of one transition: the decision on the latest sample, and the events since the last. */
export interface RolloutSample extends RolloutEvents {
  readonly decision: RolloutDecision;
  /** Whether every serving server was just tested with a new session. Only such a sample allows a step. */
  readonly isFresh: boolean;
  /** The message to show if the lock has been lost. */
  readonly lockLoss?: string | undefined;
}

/** The results of effects, and the user's requests, that arrived between two samples. */
export interface RolloutEvents {
  /** Why the latest `authorize` or `act` has failed. */
  readonly error?: string | undefined;
  readonly request?: 'stop' | 'skipWatch' | undefined;
  readonly hasCommandEnded?: boolean;
  /** Set if the driver has proof that the server's old process has ended. */
  readonly hasProcessEnded?: boolean;
}

type Activity =
  /**
   * Waiting for the servers to allow a step. Until `deadline`, a server that is starting or syncing
   * doesn't count as a refusal.
   */
  | {
      readonly kind: 'deciding';
      readonly since: number;
      readonly sampleCount: number;
      readonly deadline: number;
    }
  /** Waiting for the user's consent and the lock. */
  | { readonly kind: 'authorizing'; readonly step: RolloutStep }
  /** Waiting for a step to take effect. `safeAt` is when a manual step was last known to be safe. */
  | {
      readonly kind: 'acting';
      readonly step: RolloutStep;
      readonly deadline: number;
      readonly safeAt: number;
    }
  /**
   * Checking that the servers stay healthy. This happens after the first server has changed, which
   * `label` names, and after the last step, without a label.
   */
  | { readonly kind: 'watching'; readonly label: string | undefined; readonly until: number }
  /** Limiting the harm of a failure. Until `deadline`, it first waits for a step under way. */
  | { readonly kind: 'repairing'; readonly since: number; readonly deadline: number };

/** Everything that changes during a rollout. Only `track` and `advance` produce the next one. */
export interface RolloutPhase extends Tracking {
  readonly rules: RolloutRules;
  readonly activity: Activity;
  readonly takenSteps: readonly RolloutStep[];
  /** The steps that remain if nothing else changes, starting with one in progress. */
  readonly remainingSteps: readonly RolloutStep[];
  /** A step is in progress until the servers allow the next. */
  readonly isInProgress?: boolean;
  readonly isCommandRunning?: boolean;
  /** The ensemble before the latest step or watch. Any other change to it is a failure. */
  readonly baseline?: RolloutBaseline;
  /** How many steps had been taken when the latest watch began. */
  readonly stepsBeforeWatch?: number;
  /** Why the rollout will end. Any steps after the first `stepsBefore` are repairs. */
  readonly failure?: { readonly reason: string; readonly stepsBefore: number };
}

export type RolloutEffect =
  /** Take the next sample after a pause, or a fresh one at once. */
  | { readonly kind: 'poll' | 'refresh' }
  /** Get the consents and confirm the lock, then take a fresh sample if both are there. */
  | { readonly kind: 'authorize'; readonly step: RolloutStep }
  /** Start the step's command, and poll. */
  | { readonly kind: 'act'; readonly step: RolloutStep }
  | {
      readonly kind: 'end';
      readonly ending: 'done' | 'canceled' | 'failed';
      readonly reasons: readonly string[];
    };

type Transition = readonly [RolloutPhase, RolloutEffect];
type Handler<Kind> = (
  phase: RolloutPhase,
  activity: Extract<Activity, { kind: Kind }>,
  sample: RolloutSample,
  now: number,
) => Transition;

const POLL = { kind: 'poll' } as const;
const CANCELED = { kind: 'end', ending: 'canceled', reasons: [] } as const;

export const firstPhase = (rules: RolloutRules, tracking: Tracking, now: number): RolloutPhase => ({
  ...tracking,
  rules,
  activity: { kind: 'deciding', since: now, sampleCount: 0, deadline: 0 },
  takenSteps: [],
  remainingSteps: [],
});

/** Returns the next phase, and the one effect that the caller must carry out before the next call. */
export function advance(before: RolloutPhase, sample: RolloutSample, now: number): Transition {
  const phase = recordSample(before, sample);
  if (sample.error !== undefined) return fail(phase, now, sample.error);

  const { activity } = phase;
  switch (activity.kind) {
    case 'deciding':
      return whileDeciding(phase, activity, sample, now);
    case 'authorizing':
      return whileAuthorizing(phase, activity, sample, now);
    case 'acting':
      return whileActing(phase, activity, sample, now);
    case 'watching':
      return whileWatching(phase, activity, sample, now);
    case 'repairing':
      return whileRepairing(phase, activity, sample, now);
  }
}

/** Records the command's result, and plans the remaining steps anew if the servers allow one. */
function recordSample(phase: RolloutPhase, sample: RolloutSample): RolloutPhase {
  const { pendingAction, rules, activity, state, goal } = phase;
  const { hasCommandEnded, hasProcessEnded, error, decision } = sample;
  const isAutomatic = !rules.isManual || pendingAction?.step.action === 'reconfig';
  const isSettled = activity.kind !== 'acting' && (isReady(decision) || !phase.baseline);

  return {
    ...phase,
    pendingAction: pendingAction && {
      ...pendingAction,
      ...(hasProcessEnded && { wasDown: true }),
      ...(hasCommandEnded && { isCarriedOut: isAutomatic && error === undefined }),
    },
    ...(hasCommandEnded && { isCommandRunning: false }),
    ...(isSettled && { remainingSteps: listSteps(state, goal), isInProgress: false }),
  };
}

const whileDeciding: Handler<'deciding'> = (phase, activity, sample, now) => {
  const { decision, request } = sample;
  const trouble = findTrouble(phase, sample);
  if (trouble !== undefined) return fail(phase, now, trouble);

  // A request to stop waits for the last step to finish, which is when the servers would allow another.
  if (request === 'stop' && (phase.takenSteps.length === 0 || isReady(decision))) {
    return [phase, CANCELED];
  }

  if (!isReady(decision)) return waitOrGiveUp(phase, activity, sample, now);
  if (!sample.isFresh) return [phase, { kind: 'refresh' }];

  if (decision.kind !== 'step') {
    return phase.takenSteps.length > (phase.stepsBeforeWatch ?? 0)
      ? beginWatch(phase, now, undefined)
      : [phase, { kind: 'end', ending: 'done', reasons: [] }];
  }

  const server = findServerToWatch(phase, decision.step);
  return server ? beginWatch(phase, now, server.label) : authorize(phase, decision.step);
};

/** Polls for a while if the servers allow no ordinary step, and then recovers the quorum or fails. */
const waitOrGiveUp: Handler<'deciding'> = (phase, activity, { decision }, now) => {
  const { takenSteps, rules } = phase;
  const isSyncing = 'reasons' in decision && decision.isWaiting && now < activity.deadline;
  const since = isSyncing ? now : activity.since;
  const sampleCount = activity.sampleCount + 1;
  const patienceMs = takenSteps.length === 0 || isRecovery(decision) ? PATIENCE_MS : SETTLE_MS;
  const isFinal = 'culprit' in decision;
  if (!isFinal && (sampleCount < MIN_SAMPLES || now - since <= patienceMs)) {
    return [{ ...phase, activity: { ...activity, since, sampleCount } }, POLL];
  }

  // A resize recovers the quorum and continues only if the user consented to the step that lost it.
  const isLossExpected = rules.isResize && takenSteps.at(-1)?.consent;
  if (isRecovery(decision) && isLossExpected) return authorize(phase, decision.step);

  const reason =
    'reasons' in decision ? sentences(decision.reasons) : l10n.t('The ensemble lost its quorum.');
  return fail(phase, now, reason);
};

/**
 * Returns the first changed server if it must be watched before the next step touches another. It
 * is watched only once it serves. With two voters, it can't until the other one has restarted too.
 */
function findServerToWatch(phase: RolloutPhase, nextStep: RolloutStep): RolloutServer | undefined {
  const changedServers = phase.state.filter(
    ({ id }) => wasStarted(phase, id) && hasMember(phase.goal.membership, id),
  );
  const isWatchDue =
    phase.stepsBeforeWatch === undefined &&
    countTries(phase, nextStep) === 0 &&
    changedServers.every(({ status }) => isServing(status));
  return isWatchDue ? changedServers[0] : undefined;
}

const beginWatch = (phase: RolloutPhase, now: number, label: string | undefined): Transition => [
  {
    ...phase,
    activity: { kind: 'watching', label, until: now + phase.rules.stableMs },
    baseline: toBaseline(phase, undefined),
    stepsBeforeWatch: phase.takenSteps.length,
  },
  POLL,
];

/** Waiting for the user or the lock can take a long time, so this checks that the step is still right. */
const whileAuthorizing: Handler<'authorizing'> = (phase, { step }, sample, now) => {
  const { takenSteps, failure, rules } = phase;
  const isHeldBack = sample.request === 'stop' || findTrouble(phase, sample) !== undefined;
  const isRepair = step.consent === 'recovery' || failure !== undefined;
  if (!sample.isFresh || !isDue(phase, sample, step) || (isHeldBack && !isRepair)) {
    return [resume(phase, now, takenSteps.length > 0 ? now + rules.stepTimeoutMs : 0), POLL];
  }

  const { status, isStale } = phase.state.find(({ id }) => id === step.id) ?? {};
  const maxTries = status === 'leading' && !isStale ? MAX_HANDOVERS : 1;
  if (countTries(phase, step) >= maxTries) {
    const reason = l10n.t(
      'Server {0} did not end up with the planned members. Check its server.N lines.',
      step.label,
    );
    return fail(phase, now, reason);
  }

  return [
    {
      ...phase,
      activity: { kind: 'acting', step, deadline: now + rules.stepTimeoutMs, safeAt: now },
      takenSteps: [...takenSteps, step],
      remainingSteps: [step, ...phase.remainingSteps.slice(1)],
      pendingAction: beginAction(phase, step, now),
      isInProgress: true,
      isCommandRunning: true,
      // A repair keeps the old baseline, so that the final report describes the original failure.
      ...(!failure && { baseline: toBaseline(phase, step) }),
    },
    { kind: 'act', step },
  ];
};

const whileActing: Handler<'acting'> = (phase, activity, sample, now) => {
  const { step, deadline } = activity;
  const { pendingAction, isCommandRunning, rules } = phase;
  const hasBegun = !pendingAction || (pendingAction.wasDown && step.action !== 'start');
  if (rules.isManual && step.action !== 'reconfig' && !hasBegun) {
    return waitForPerson(phase, activity, sample, now);
  }

  const trouble = findTroubleAfterCommand(phase, sample);
  if (trouble !== undefined) return fail(phase, now, trouble);
  if (!pendingAction && !isCommandRunning) {
    return [resume(phase, now, deadline), { kind: 'refresh' }];
  }

  return now <= deadline ? [phase, POLL] : fail(phase, now, describeTimeout(phase, step));
};

/** Waits for a person to begin a manual step, and withdraws the step if it stops being safe. */
const waitForPerson: Handler<'acting'> = (phase, activity, sample, now) => {
  const { step } = activity;
  const trouble = findTroubleAfterCommand(phase, sample);
  if (sample.request === 'stop') return [phase, CANCELED];

  const safeAt = step.action === 'start' || isDue(phase, sample, step) ? now : activity.safeAt;
  // A person can take as long as they like to begin, so the deadline keeps moving.
  if (trouble === undefined && now - safeAt <= SETTLE_MS) {
    const deadline = now + phase.rules.stepTimeoutMs;
    return [{ ...phase, activity: { ...activity, safeAt, deadline } }, POLL];
  }

  const withdrawal = l10n.t('This step is no longer known to be safe. Don’t take it.');
  return fail(phase, now, trouble === undefined ? withdrawal : `${trouble} ${withdrawal}`);
};

/** A command is left to finish, because a restart that is cut short leaves the server down. */
const findTroubleAfterCommand = (phase: RolloutPhase, sample: RolloutSample): string | undefined =>
  phase.isCommandRunning ? undefined : findTrouble(phase, sample);

/** Most servers are back by then. One with a large snapshot may take longer. */
const SLOW_STEP_MS = 30_000;

/** Returns the current step if it is slow. A manual one counts from when the user began it. */
export function findSlowStep({ activity, rules }: RolloutPhase, now: number): SlowStep | undefined {
  if (activity.kind !== 'acting') return undefined;

  const leftMs = activity.deadline - now;
  if (rules.stepTimeoutMs - leftMs < SLOW_STEP_MS) return undefined;
  return { label: activity.step.label, minutesLeft: Math.max(1, Math.ceil(leftMs / 60_000)) };
}

function describeTimeout({ pendingAction, rules }: RolloutPhase, step: RolloutStep): string {
  const seconds = Math.round(rules.stepTimeoutMs / 1000);
  return pendingAction?.isCarriedOut && !pendingAction.wasDown && step.action === 'restart'
    ? l10n.t(
        'The command succeeded, but server {0} did not restart within {1} s.',
        step.label,
        seconds,
      )
    : l10n.t('Server {0} did not finish its step within {1} s.', step.label, seconds);
}

const whileWatching: Handler<'watching'> = (phase, { until }, sample, now) => {
  const trouble = findTrouble(phase, sample);
  if (trouble !== undefined) return fail(phase, now, trouble);
  if (sample.request === 'stop') return [phase, CANCELED];
  if (now < until && sample.request !== 'skipWatch') return [phase, POLL];
  return [resume(phase, now, now + phase.rules.stepTimeoutMs), { kind: 'refresh' }];
};

const whileRepairing: Handler<'repairing'> = (phase, { since, deadline }, sample, now) => {
  if (phase.pendingAction?.isCarriedOut && now < deadline) {
    return [resume(phase, now, deadline), POLL];
  }

  const { state, model } = phase;
  const { decision } = sample;
  if (!model.hasQuorum || !hasLeader(state)) {
    // An election may yet restore the quorum by itself.
    const mayRecover = phase.rules.isResize && now - since > PATIENCE_MS;
    if (mayRecover && isRecovery(decision) && countTries(phase, decision.step) === 0) {
      return authorize(phase, decision.step);
    }

    return now - since > SETTLE_MS ? endFailed(phase) : [phase, POLL];
  }

  const lastRepair = phase.takenSteps.slice(phase.failure?.stepsBefore).at(-1);
  if (lastRepair?.action === 'stop') {
    return endFailed(
      phase,
      l10n.t(
        'Server {0} has now been stopped. Move its version-2 folders aside before you continue.',
        lastRepair.label,
      ),
    );
  }

  if (lastRepair) return endFailed(phase, l10n.t('The quorum has been restored.'));

  // A server that this run started with other data is stopped before any member counts on it.
  const stray = findStray(state);
  if (!stray || !wasStarted(phase, stray.id)) return endFailed(phase);
  return authorize(phase, { action: 'stop', id: stray.id, label: stray.label });
};

/** Ends the rollout, or switches to `repairing` if there may be something to wait for or repair. */
function fail(phase: RolloutPhase, now: number, reason: string): Transition {
  const { failure, takenSteps, rules, activity } = phase;
  const isElecting = !hasLeader(phase.state) && phase.state.some(isServerUp);
  if (
    failure ||
    !(rules.isResize || isElecting) ||
    takenSteps.length === 0 ||
    phase.isCommandRunning
  ) {
    return endFailed(phase, reason);
  }

  const deadline = activity.kind === 'acting' ? Math.min(activity.deadline, now + START_MS) : 0;
  return [
    resume({ ...phase, failure: { reason, stepsBefore: takenSteps.length } }, now, deadline),
    POLL,
  ];
}

function endFailed(phase: RolloutPhase, ...laterReasons: string[]): Transition {
  const reasons = [...new Set([phase.failure?.reason ?? [], laterReasons].flat())];
  return [phase, { kind: 'end', ending: 'failed', reasons }];
}

const authorize = (phase: RolloutPhase, step: RolloutStep): Transition => [
  { ...phase, activity: { kind: 'authorizing', step } },
  { kind: 'authorize', step },
];

/** Returns to choosing the next step, or the next repair. */
const resume = (phase: RolloutPhase, since: number, deadline: number): RolloutPhase => ({
  ...phase,
  activity: phase.failure
    ? { kind: 'repairing', since, deadline }
    : { kind: 'deciding', since, sampleCount: 0, deadline },
});

/** Describes a lost lock, or a change that no step explains, unless the rollout has already failed. */
function findTrouble(
  { baseline, failure, state, model, pendingAction }: RolloutPhase,
  { lockLoss }: RolloutSample,
): string | undefined {
  if (failure) return undefined;
  return lockLoss ?? (baseline && findDisturbance(baseline, state, model, !pendingAction));
}

/** Whether the latest sample still calls for this step. */
function isDue(
  { failure, state }: RolloutPhase,
  { decision }: RolloutSample,
  step: RolloutStep,
): boolean {
  if (failure && step.action === 'stop') return findStray(state)?.id === step.id;
  return decision.kind === 'step' && isSameStep(decision.step, step);
}

const toBaseline = ({ state, model, goal }: RolloutPhase, step: RolloutStep | undefined) => ({
  step,
  state,
  model,
  goal,
});

const wasStarted = ({ takenSteps }: RolloutPhase, id: number): boolean =>
  takenSteps.some(
    (step) => step.id === id && (step.action === 'start' || step.action === 'restart'),
  );

const countTries = ({ takenSteps }: RolloutPhase, step: RolloutStep): number =>
  takenSteps.filter((other) => isSameStep(step, other)).length;

const isSameStep = (a: RolloutStep, b: RolloutStep): boolean =>
  JSON.stringify(a) === JSON.stringify(b);
