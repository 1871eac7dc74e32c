import { expect, it } from 'vitest';
import type { EnsembleModel } from '../../../../../src/domain/health/monitoring/ensembleModel';
import {
  findDisturbance,
  findStray,
  listFailed,
} from '../../../../../src/domain/operations/rollout/disturbance';
import type { RolloutStep } from '../../../../../src/domain/rollout/state';
import { electing } from '../../health/monitoring/samples';
import { parseState, toMembership } from '../../rollout/ensembleSupport';
import { modelOf, restarted, server, THREE, ZXID } from './servers';

const WHOLE = 'synced vvv, synced vvv, leading vvv';
const model = modelOf(server(1), server(2), server(3));
const stepOf = (id: number, action: RolloutStep['action'] = 'restart'): RolloutStep => ({
  action,
  id,
  label: `${id}`,
  list: THREE.members,
});
const baseline = (step: RolloutStep | undefined, state = WHOLE, goal = 'vvv') => ({
  step,
  model,
  state: parseState(state),
  goal: { membership: toMembership(goal), method: 'restarts' } as const,
});

const elected = modelOf(server(1), server(2), server(3, { zxid: ZXID + (1n << 32n) }));
const leaderless = modelOf(electing('s1'), electing('s2'), electing('s3'));
const renumbered = modelOf(server(1), restarted(2), server(3));
const ELECTION = 'An unexpected election took place.';

it.each<[string, RolloutStep | undefined, string, EnsembleModel, string?]>([
  ['nothing', undefined, WHOLE, model],
  ['a server that catches up', undefined, 'lagging, synced, leading', model],
  ['a silent server', undefined, 'unknown, synced, leading', model],
  ['a crash', undefined, 'down, synced, leading', model, 'Server 1 went down unexpectedly.'],
  ['the server of the step going down', stepOf(1), 'down, synced, leading', model],
  [
    'a crash while the leader restarts',
    stepOf(3),
    'down, outside, down',
    leaderless,
    'Server 1 went down unexpectedly.',
  ],
  ['a new epoch', stepOf(1), WHOLE, elected, ELECTION],
  ['a new epoch after the leader’s restart', stepOf(3), WHOLE, elected],
  ['a new epoch after an agreed outage', { ...stepOf(1), consent: 'outage' }, WHOLE, elected],
  ['a leader that steps down', undefined, 'unknown, unknown, outside', leaderless, ELECTION],
  [
    'a silent leader',
    undefined,
    'unknown, outside, unknown',
    leaderless,
    'Server 3 stopped responding.',
  ],
  ['a leader with leaderServes=no', stepOf(1), 'down, synced, outside', model],
  [
    'a server that rejoins between two samples',
    undefined,
    WHOLE,
    renumbered,
    'Server 2 restarted or rejoined unexpectedly.',
  ],
  ['that server in its own step', stepOf(2), WHOLE, renumbered],
])('judges whether %s disturbs a rollout', (...[, step, now, later, expected]) => {
  expect(findDisturbance(baseline(step), parseState(now), later, false)).toBe(expected);
});

it('lets a restarted server take time to join, but not go down again', () => {
  const after = (now: string) => findDisturbance(baseline(stepOf(1)), parseState(now), model, true);
  expect(after('outside, synced, leading')).toBeUndefined();
  expect(after('down, synced, leading')).toBe('Server 1 went down unexpectedly.');
});

it.each<[string, RolloutStep | undefined, string, string, boolean]>([
  ['was started', stepOf(1, 'start'), 'down, leading -v', 'vv', true],
  ['was stopped', stepOf(1, 'stop'), 'synced, leading vv', '-v', false],
  ['was down before', undefined, 'down, leading vv', 'vv', false],
  ['has yet to leave', undefined, 'synced -v, leading vv', '-v', true],
  ['has yet to be added', undefined, 'synced, leading -v', 'vv', true],
  ['has been removed', undefined, 'synced vv, leading -v', '-v', false],
])('judges whether a server that %s has failed if it is down', (_, step, then, goal, expected) => {
  const failed = listFailed(baseline(step, then, goal), parseState('down, leading'));
  expect(failed.map(({ id }) => id)).toEqual(expected ? [1] : []);
});

it('does not count a server that catches up as failed', () => {
  expect(listFailed(baseline(undefined), parseState('lagging, synced, leading'))).toEqual([]);
});

it.each([
  ['leading v-, diverged vv, down', 2],
  ['leading v-, synced vv', undefined],
  ['leading vv, diverged vv', undefined],
])('finds a server with other data that nobody counts on in %s: %s', (state, id) => {
  expect(findStray(parseState(state))?.id).toBe(id);
});

it.each([
  ['leaves', 'down, synced, leading, outside vvvo', server(4)],
  ['has rejoined', 'down, synced, leading, synced vvvo', restarted(4)],
])('expects that an observer %s while a voter restarts, but not in a pause', (_, now, observer) => {
  const voters = [server(1), server(2), server(3)];
  const findIn = (step: RolloutStep | undefined, state: string) => {
    const start = baseline(step, 'synced, synced, leading vvvo, synced vvvo', 'vvvo');
    const then = modelOf(...voters, server(4));
    const later = modelOf(...voters, observer);
    return findDisturbance({ ...start, model: then }, parseState(state), later, false);
  };

  expect(findIn(stepOf(1), now)).toBeUndefined();
  expect(findIn(undefined, now.replace('down', 'synced'))).toMatch(/^Server 4 .*unexpectedly/);
  expect(findIn(stepOf(1), 'down, synced, leading, down')).toBe('Server 4 went down unexpectedly.');
});

it.each([
  ['an observer', 'vvvo', undefined],
  ['a voter', 'vvvv', 'Server 4 left the quorum unexpectedly.'],
])('judges %s that is being added by its own list', (_, list, expected) => {
  const start = baseline(
    stepOf(1),
    `synced vvv-, synced ${list}, leading vvv-, synced ${list}`,
    list,
  );
  const model = modelOf(server(1), server(2), server(3), server(4));
  const now = parseState(`down, synced ${list}, leading vvv-, outside ${list}`);
  expect(findDisturbance({ ...start, model }, now, model, false)).toBe(expected);
});
