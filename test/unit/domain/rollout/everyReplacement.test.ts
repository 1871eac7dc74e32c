// Like everyState.test.ts, for a dead server whose ID passes to an empty host.

import { describe, expect, it } from 'vitest';
import { nextStep } from '../../../../src/domain/rollout/nextStep';
import type { RolloutGoal, RolloutState, RolloutStep } from '../../../../src/domain/rollout/state';
import { effort } from '../../../tools/vitest/long';
import {
  change,
  type Ensemble,
  ensembleOf,
  findHazard,
  type List,
  observe,
  seesQuorum,
  settle,
  toList,
  toMembership,
} from './ensembleSupport';

interface Run {
  readonly ensemble: Ensemble;
  /** The servers that still list the dead host. */
  readonly outdated: readonly number[];
  readonly hasFailed: boolean;
  /** The elections that the steps have caused, as long as nothing has failed. */
  readonly elections: number;
}

const DOWN = { isUp: false, isAttached: false };

const see = ({ ensemble, outdated }: Run, replaced: number): RolloutState =>
  observe(ensemble).map((server) => ({
    ...server,
    list: server.list?.map((member) =>
      member.id === replaced && outdated.includes(server.id)
        ? { ...member, hasOldAddress: true }
        : member,
    ),
  }));

/** Like `settle`, but a server that lists the dead host can vote for the new one, and not follow it. */
const settleAt = (
  ensemble: Ensemble,
  outdated: readonly number[],
  replaced: number | undefined,
): Ensemble[] =>
  settle(ensemble).map(({ servers, leader }) => {
    const winner = servers.find(({ id }) => id === leader && id === replaced);
    if (!winner) return { servers, leader };

    const group = servers.filter(({ id, isAttached }) => isAttached && !outdated.includes(id));
    const leads = seesQuorum(winner, group);
    return {
      leader: leads ? leader : 0,
      servers: servers.map((each) => ({ ...each, isAttached: leads && group.includes(each) })),
    };
  });

/** Returns the states after a step, and checks that it is safe. */
function carryOut(
  run: Run,
  step: RolloutStep,
  list: List,
  { replaced, method }: RolloutGoal,
): Run[] {
  const { ensemble, outdated, hasFailed } = run;
  if (step.action === 'stop') throw new Error('A replacement stops no server.');
  expect([toList(step.list, list.length), step.consent]).toEqual([
    list,
    ensemble.leader ? undefined : 'recovery',
  ]);
  const voters = ensemble.servers.filter(({ id }) => list[id - 1] === 'v' && id !== replaced);
  if (step.id === replaced) expect(voters.every(({ isAttached }) => isAttached)).toBe(true);
  else expect(ensemble.servers.find(({ id }) => id === replaced)?.hasData).toBe(true);
  if (step.action === 'reconfig') return [{ ...run, outdated: [] }];
  // ZooKeeper would hand the new server a list with the dead host as its own address.
  if (method === 'reconfig') expect(outdated).toEqual([]);

  const during = settleAt(change(ensemble, step.id, DOWN), outdated, replaced);
  const rest = outdated.filter((id) => id !== step.id);
  if (ensemble.leader) expect(during.map(({ leader }) => leader)).not.toContain(0);
  return during
    .flatMap((each) => settleAt(change(each, step.id, { isUp: true, list }), rest, replaced))
    .map((each) => ({
      ensemble: each,
      outdated: rest,
      hasFailed,
      elections: hasFailed ? 0 : run.elections + Number(step.id === ensemble.leader),
    }));
}

/** Any one server may crash at any point, and return. */
const surprises = (run: Run, replaced: number): Run[] =>
  run.ensemble.servers
    .filter(({ isUp, list }) => (run.hasFailed ? !isUp && list !== '' : isUp))
    .flatMap(({ id, isUp }) =>
      settleAt(change(run.ensemble, id, isUp ? DOWN : { isUp: true }), run.outdated, replaced),
    )
    .map((ensemble) => ({ ...run, ensemble, hasFailed: true }));

/** Visits every reachable state, and returns the number of those in which the replacement is done. */
function explore(list: List, leader: number, replaced: number, method: RolloutGoal['method']) {
  const goal = { membership: toMembership(list), method, replaced };
  const ensemble = change(ensembleOf(list, leader), replaced, {
    ...DOWN,
    list: '',
    hasData: false,
  });
  const outdated = goal.membership.map(({ id }) => id).filter((id) => id !== replaced);
  const runs = new Set([JSON.stringify({ ensemble, outdated, hasFailed: false, elections: 0 })]);
  let done = 0;
  for (const text of runs) {
    const run = JSON.parse(text) as Run;
    const { servers } = run.ensemble;
    expect([findHazard(run.ensemble), run.elections > 1], text).toEqual([undefined, false]);
    const next = nextStep(see(run, replaced), goal);
    if (next.kind === 'done') {
      expect([run.outdated, servers.every(({ isAttached }) => isAttached)], text).toEqual([
        [],
        true,
      ]);
      done++;
    } else if (next.kind !== 'step') {
      // It may give up only while a survivor is down as well.
      expect(
        servers.filter(({ isUp }) => !isUp),
        text,
      ).toHaveLength(2);
    }

    const after = next.kind === 'step' ? carryOut(run, next.step, list, goal) : [];
    for (const each of [...after, ...surprises(run, replaced)]) runs.add(JSON.stringify(each));
  }

  return done;
}

describe.each(['restarts', 'reconfig'] as const)('by %s, the rollout planner', (method) => {
  it.each(['vvv', 'vvvo', ...effort([], ['vvvv', 'vvvvv'])])(
    'safely replaces any server of %s, with any leader and failure',
    (list) => {
      const members = toMembership(list);
      for (const leader of members.filter(({ isVoter }) => isVoter)) {
        for (const dead of members.filter((member) => member !== leader)) {
          expect(explore(list, leader.id, dead.id, method)).toBeGreaterThan(0);
        }
      }
    },
  );
});
