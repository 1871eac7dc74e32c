import { expect, it } from 'vitest';
import type { MemberSample } from '../../../../../src/domain/health/monitoring/ensembleSample';
import {
  advance,
  firstPhase,
  type RolloutEvents,
} from '../../../../../src/domain/operations/rollout/advance';
import { decideStep } from '../../../../../src/domain/operations/rollout/decide';
import { readState } from '../../../../../src/domain/operations/rollout/liveState';
import {
  beginAction,
  track,
  type Tracking,
  UNTRACKED,
} from '../../../../../src/domain/operations/rollout/tracking';
import type { RolloutStep } from '../../../../../src/domain/rollout/state';
import { ensembleAt } from '../../health/monitoring/samples';
import { toMembership } from '../../rollout/ensembleSupport';
import { restarted, server, silent, watch, withSession } from './servers';

const list = toMembership('vvv');
const START: Tracking = {
  ...UNTRACKED,
  goal: { membership: list, method: 'restarts' },
  staleIds: [1, 2],
};

/** Observes this server 1 beside two healthy ones. */
function observe(first: MemberSample, knownDownIds: number[] = []) {
  const samples = watch(first, server(2), server(3));
  const lists = new Map(
    readState(samples).flatMap((one) => (one.list ? [[one.id, one.list] as const] : [])),
  );
  return { samples, lists, knownDownIds };
}

function begin(step: RolloutStep): Tracking {
  const before = track(START, observe(server(1)));
  return { ...before, pendingAction: beginAction(before, step, 0) };
}

/** Starts a whole state machine that has begun to restart server 1. Each sample takes a minute. */
function restarting(isManual = false) {
  let now = 0;
  let phase = firstPhase(
    { isResize: false, isManual, stepTimeoutMs: 300_000, stableMs: 0 },
    START,
    now,
  );
  const feed = (first: MemberSample, events: RolloutEvents = {}) => {
    const seen = observe(first);
    const tracked = track(phase, seen);
    const decision = decideStep({ ...seen, ...tracked, startable: [] });
    [phase] = advance(tracked, { ...events, decision, isFresh: true }, (now += 60_000));
    return phase;
  };

  feed(server(1));
  expect(feed(server(1))).toMatchObject({ takenSteps: [{ id: 1 }], isCommandRunning: true });
  return feed;
}

it('keeps a step in progress until its server is back and its command has ended', () => {
  const feed = restarting();
  expect(feed(server(1))).toMatchObject({ pendingAction: { wasDown: false }, restartedIds: [] });
  expect(feed(silent(1, 'closedPort'))).toMatchObject({
    pendingAction: { wasDown: true },
    state: [{ status: 'down', list, isStale: true }, {}, { isStale: false }],
  });
  expect(feed(restarted(1))).toMatchObject({
    pendingAction: undefined,
    restartedIds: [1],
    activity: { kind: 'acting' },
  });
  expect(feed(restarted(1), { hasCommandEnded: true })).toMatchObject({
    isInProgress: true,
    remainingSteps: [{ id: 1 }, { id: 2 }],
  });
  expect(feed(restarted(1))).toMatchObject({ isInProgress: false, remainingSteps: [{ id: 2 }] });
});

it.each<[boolean, RolloutEvents, object]>([
  [false, { hasCommandEnded: true }, { isCarriedOut: true }],
  [false, { hasCommandEnded: true, error: 'Typo.' }, { isCarriedOut: false }],
  [true, { hasCommandEnded: true }, { isCarriedOut: false }],
  [false, { hasProcessEnded: true }, { wasDown: true }],
])('records what the driver reports (manual: %s, %j)', (isManual, events, pendingAction) => {
  expect(restarting(isManual)(server(1), events).pendingAction).toMatchObject(pendingAction);
});

it.each([
  ['without a break', [200, 200, 200], []],
  ['with a break only before its last old session', [5_000, 200, 200], []],
  ['with a break that could hide a restart', [200, 200, 5_000], [1]],
])('tells a rejoin from a restart if it has watched %s', (_, pauses, restartedIds) => {
  let tracking = begin({ action: 'restart', id: 1, label: '1', list });
  const seen = observe(server(1));
  const samples = [ensembleAt(0, server(1), server(2), server(3))];
  for (const [index, pause] of pauses.entries()) {
    const at = (samples.at(-1)?.at ?? 0) + pause;
    const first = withSession(index < 2 ? server(1) : restarted(1), { at });
    samples.push(ensembleAt(at, first, server(2), server(3)));
    tracking = track(tracking, { ...seen, samples });
  }

  expect(tracking.restartedIds).toEqual(restartedIds);
});

it('takes the list that a server was started with, until it reports one', () => {
  const sent = toMembership('vvvv');
  const down = track(
    begin({ action: 'restart', id: 1, label: '1', list: sent }),
    observe(silent(1, 'closedPort')),
  );
  const outside = track(down, observe({ ...silent(1), kind: 'notServing', reason: '' }));
  const back = track(outside, observe(restarted(1)));
  expect([down, outside, back].map(({ state }) => state[0]?.list)).toEqual([list, sent, list]);
});

it('counts a server that it stopped as down, but only until it answers again', () => {
  const stopped = track(begin({ action: 'stop', id: 1, label: '1' }), observe(silent(1), [1]));
  expect(stopped.state[0]?.mayBeHung).toBeUndefined();
  expect(track(stopped, observe(silent(1))).state[0]).toMatchObject({
    status: 'down',
    mayBeHung: true,
  });
  const back = track(stopped, observe(server(1)));
  expect(track(back, observe(silent(1))).state[0]?.status).toBe('unknown');
});

it('counts a server as restarted once it was started, but not once it was stopped', () => {
  const down = observe(silent(1, 'closedPort'));
  const stopped = track(begin({ action: 'stop', id: 1, label: '1' }), down);
  expect(stopped).toMatchObject({ pendingAction: undefined, restartedIds: [] });

  const starting = track(begin({ action: 'start', id: 1, label: '1', list }), down);
  const started = track(starting, observe(restarted(1)));
  expect(started).toMatchObject({ pendingAction: undefined, restartedIds: [1] });
});

it('completes a reconfig only once the leader has its list', () => {
  const two = toMembership('-vv');
  const before = begin({ action: 'reconfig', id: 1, label: '1', list: two });
  const after = (id: number) =>
    track(before, { ...observe(server(1)), lists: new Map([[id, two]]) }).pendingAction;
  expect([after(2)?.step, after(3)]).toEqual([before.pendingAction?.step, undefined]);
});

it('stops leaving out a server that has returned, and keeps its first version', () => {
  const down = track({ ...START, goal: { ...START.goal, skipped: [1] } }, observe(silent(1)));
  const back = track(down, observe(server(1, { version: '3.8.0' })));
  expect([down.goal.skipped, back.goal.skipped]).toEqual([[1], []]);
  expect(track(back, observe(server(1, { version: '3.9.6' }))).state[0]?.firstVersion).toBe(
    '3.8.0',
  );
});

it.each([
  [1, { wasDown: true, elects: false }],
  [2, { wasDown: false, elects: false }],
  [3, { wasDown: false, elects: true }],
])('begins a step with what it knows of that server: %i', (id, known) => {
  const before = track(START, observe(silent(1), [1]));
  const step = { action: 'restart', id, label: `${id}`, list } as const;
  expect(beginAction(before, step, 0)).toMatchObject(known);
  expect(beginAction(before, { ...step, consent: 'recovery' }, 0).elects).toBe(true);
});

it('remembers each server separately, including those that it has never seen', () => {
  const samples = watch(...[1, 2, 3].map((id) => server(id, { version: `3.9.${id}` })));
  const first = track({ ...START, namedIds: [5, 4] }, { ...observe(server(1)), samples });
  expect(track(first, observe(server(1))).state).toMatchObject([
    ...[1, 2, 3].map((id) => ({ id, firstVersion: `3.9.${id}`, list })),
    ...[4, 5].map((id) => ({ id, firstVersion: undefined, list: undefined, status: 'unknown' })),
  ]);
});
