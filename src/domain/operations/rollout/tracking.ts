// Turns each sample of the servers into the planner's state, and remembers what a single sample
// can't show, such as which servers this run has already restarted.

import { type EnsembleModel, presenceOf } from '../../health/monitoring/ensembleModel';
import {
  type EnsembleSample,
  type MemberSample,
  sampleOf,
  selfReportOf,
} from '../../health/monitoring/ensembleSample';
import { haveSameCreator } from '../../health/monitoring/selfReport';
import { isNewProcess } from '../../health/monitoring/serverWindow';
import { hasMember, isSameList } from '../../rollout/stages';
import type {
  RolloutGoal,
  RolloutMembership,
  RolloutServer,
  RolloutState,
  RolloutStep,
} from '../../rollout/state';
import {
  hasHappened,
  isServing,
  type PendingAction,
  readEpoch,
  readSilence,
  readStatus,
  labelServer,
  serverWithId,
  modelLatest,
} from './liveState';

/** A restart keeps the client port closed for longer than this, because a JVM has to start. */
const FASTEST_RESTART_MS = 300;

/** The part of a rollout's phase that comes from observing the servers. */
export interface Tracking {
  readonly goal: RolloutGoal;
  /** The servers that the user named. They are tracked even if no list has them. */
  readonly namedIds: readonly number[];
  /** The servers that need a restart even if their lists don't change. */
  readonly staleIds: readonly number[];
  readonly state: RolloutState;
  readonly model: EnsembleModel;
  /** The latest action, until the servers show that it has happened. */
  readonly pendingAction?: PendingAction | undefined;
  /** The servers that this run has started or restarted. */
  readonly restartedIds: readonly number[];
  /** The servers that this run has stopped, and that have been silent since. */
  readonly stoppedIds: readonly number[];
}

/** The latest reports from the servers and the driver. */
export interface Observation {
  /** Oldest first. */
  readonly samples: readonly EnsembleSample[];
  /** The list that each serving server runs with, by its ID. */
  readonly lists: ReadonlyMap<number, RolloutMembership>;
  /** The silent servers that the driver confirms are not running. */
  readonly knownDownIds: readonly number[];
}

/** The tracking before the first observation. */
export const UNTRACKED: Tracking = {
  goal: { membership: [], method: 'restarts' },
  namedIds: [],
  staleIds: [],
  state: [],
  model: modelLatest([]),
  restartedIds: [],
  stoppedIds: [],
};

/** Derives the planner's state from an observation, and clears the pending action once it's done. */
export function track<Phase extends Tracking>(before: Phase, observation: Observation): Phase {
  const { samples, lists, knownDownIds } = observation;
  const { goal, namedIds, staleIds } = before;
  const model = modelLatest(samples);
  const presence = (id: number) => presenceOf(serverWithId(model, id), model);

  const stoppedIds = before.stoppedIds.filter((id) => presence(id).hasFailed);
  // A silent server also counts as down if we stopped it, although nothing confirms that it exited.
  const isDown = (id: number): boolean => knownDownIds.includes(id) || stoppedIds.includes(id);
  const statusOf = (id: number) => readStatus(samples, id, isDown(id));

  const action =
    before.pendingAction &&
    addEvidence(before.pendingAction, samples, model, isDown(before.pendingAction.step.id));
  const finishedStep =
    action && isFinished(action, lists, model, statusOf(action.step.id)) ? action.step : undefined;
  if (finishedStep?.action === 'stop') stoppedIds.push(finishedStep.id);

  const startStep =
    finishedStep?.action === 'start' || finishedStep?.action === 'restart'
      ? finishedStep
      : undefined;
  const restartedIds = startStep
    ? [...new Set([...before.restartedIds, startStep.id])]
    : before.restartedIds;

  const listedIds = [goal.membership, ...lists.values()].flat().map(({ id }) => id);
  const trackedIds = [...new Set([...listedIds, ...namedIds])].sort((a, b) => a - b);
  const state = trackedIds.map((id): RolloutServer => {
    const previous = before.state.find((server) => server.id === id);
    const server = serverWithId(model, id);
    return {
      id,
      label: labelServer(model, id),
      status: statusOf(id),
      // A stop command that succeeds may have only frozen the process.
      ...(presence(id).sign === 'timeout' && !knownDownIds.includes(id) && { mayBeHung: true }),
      list: lists.get(id) ?? (id === startStep?.id ? startStep : previous)?.list,
      firstVersion: previous?.firstVersion ?? sampleOf(server)?.version,
      isStale:
        staleIds.includes(id) && hasMember(goal.membership, id) && !restartedIds.includes(id),
    };
  });

  // A server that has returned counts again, so losing it once more stops the rollout.
  const skipped = goal.skipped?.filter((id) => !isServing(statusOf(id)));
  const pendingAction = finishedStep ? undefined : action;
  return {
    ...before,
    goal: { ...goal, skipped },
    state,
    model,
    pendingAction,
    restartedIds,
    stoppedIds,
  };
}

/** Notes in the action whether its server is down or paused, which later samples can't show. */
function addEvidence(
  action: PendingAction,
  samples: readonly EnsembleSample[],
  model: EnsembleModel,
  isDown: boolean,
): PendingAction {
  const server = serverWithId(model, action.step.id);
  const silence = isDown ? { wasDown: true } : readSilence(samples, server?.address ?? '');
  const unseenUntil = samples.findLast(
    ({ at }, index) => at > action.at && at - (samples[index - 1]?.at ?? at) > FASTEST_RESTART_MS,
  )?.at;
  const seen = { ...action, ...silence, unseenUntil: unseenUntil ?? action.unseenUntil };
  return followProcess(seen, server);
}

/**
 * Moves an action on to the server's latest session, if the old process must have opened it. A
 * server that has rejoined has new session IDs too, which must not pass for a restart.
 */
function followProcess(action: PendingAction, server: MemberSample | undefined): PendingAction {
  const { at, sessionId, totals, wasDown, unseenUntil } = action;
  const report = selfReportOf(server);
  if (!report || report.at <= at || sessionId === undefined || wasDown) return action;

  const isOldProcess =
    unseenUntil === undefined
      ? isNewProcess(totals, sampleOf(server)?.totals) !== true
      : report.at >= unseenUntil && haveSameCreator({ ...report, at, sessionId }, report);
  return isOldProcess
    ? { ...action, at: report.at, sessionId: report.sessionId, unseenUntil: undefined }
    : action;
}

/** Whether the action has taken effect: in the leader's list for `reconfig`, or else on its server. */
function isFinished(
  action: PendingAction,
  lists: Observation['lists'],
  model: EnsembleModel,
  status: RolloutServer['status'],
): boolean {
  return action.step.action === 'reconfig'
    ? isSameList(lists.get(model.leader?.id ?? NaN), action.step.list)
    : hasHappened(action, model, status);
}

/**
 * Records a server's state just before its step, so that later samples can show the step's effect.
 * @param at when the step begins, in milliseconds since the Unix epoch
 */
export function beginAction(
  { state, model }: Tracking,
  step: RolloutStep,
  at: number,
): PendingAction {
  const { status } = state.find(({ id }) => id === step.id) ?? {};
  const server = serverWithId(model, step.id);
  return {
    step,
    at,
    sessionId: selfReportOf(server)?.sessionId,
    epoch: readEpoch(model),
    totals: sampleOf(server)?.totals,
    elects: status === 'leading' || step.consent !== undefined,
    wasDown: status === 'down',
  };
}
