import { describe, expect, it } from 'vitest';
import { nextStep } from '../../../../src/domain/rollout/nextStep';
import type { RolloutGoal, RolloutStep } from '../../../../src/domain/rollout/state';
import { isLong } from '../../../tools/vitest/long';
import {
  change,
  countVoters,
  type Ensemble,
  ensembleOf,
  findHazard,
  type List,
  observe,
  settle,
  toList,
  toMembership,
} from './ensembleSupport';

interface Run {
  readonly ensemble: Ensemble;
  readonly goal: List;
  readonly origin: List;
  readonly hasFailed: boolean;
  /** False once the record of the lists of servers outside a quorum has been lost. */
  readonly hasRecord: boolean;
  /** The list that ZooKeeper hands to every server. Empty without reconfig. */
  readonly committed: List;
  /** A member that is dead from the start, and stays so. */
  readonly dead?: number;
}

function show(run: Run): string {
  const { ensemble, goal, origin, hasFailed, hasRecord, committed } = run;
  const servers = ensemble.servers.map(
    (each) =>
      `${each.list}/${+each.isUp}${+each.isAttached}${+each.isStale}${+each.hasData}${each.isHidden ? '?' : ''}`,
  );
  return `${origin}>${goal} ${committed} leader ${ensemble.leader} failed ${hasFailed} record ${hasRecord}: ${servers.join(' ')}`;
}

const stop = (ensemble: Ensemble, id: number): Ensemble[] =>
  settle(change(ensemble, id, { isUp: false, isAttached: false }));

/** Returns the possible states while a step is under way, and after it. */
function carryOut(run: Run, step: RolloutStep): { during: Run[]; after: Run[] } {
  const { ensemble, goal, committed } = run;
  const runs = (all: Ensemble[]): Run[] => all.map((each) => ({ ...run, ensemble: each }));
  if (step.action === 'stop') return { during: [], after: runs(stop(ensemble, step.id)) };

  const list = toList(step.list, goal.length);
  if (step.action === 'reconfig') {
    const servers = ensemble.servers.map((each) => (each.list ? { ...each, list } : each));
    const after = runs(settle({ ...ensemble, servers }));
    return { during: [], after: after.map((each) => ({ ...each, committed: list })) };
  }

  const during = step.action === 'restart' ? stop(ensemble, step.id) : [ensemble];
  const started = { isUp: true, isStale: false, isHidden: false, list: committed || list };
  return {
    during: step.action === 'restart' ? runs(during) : [],
    after: runs(during.flatMap((each) => settle(change(each, step.id, started)))),
  };
}

/** Returns what can happen to a run: a crash, a server's return, going back, or a lost record. */
function surprises(run: Run, isChange: boolean): Run[] {
  const { ensemble, goal, origin, hasFailed } = run;
  const isThorough = goal.length < (isLong ? 7 : 5);
  const events = ensemble.servers.flatMap(({ id, isUp, list }) => {
    if (id === run.dead) return [];
    if (isUp) return hasFailed ? [] : stop(ensemble, id);

    const canReturn = hasFailed && list !== '' && (goal[id - 1] !== '-' || isListed(ensemble, id));
    return canReturn ? settle(change(ensemble, id, { isUp: true })) : [];
  });
  // A later run knows only the lists that the servers report. A resize restarts one that reports none.
  const servers = ensemble.servers.map((each) =>
    each.list && !each.isAttached
      ? { ...each, isHidden: true, isStale: isChange ? each.isUp : each.isStale }
      : each,
  );
  return [
    ...events.map((each) => ({
      ...run,
      ensemble: each,
      hasFailed: true,
    })),
    ...(origin && isThorough ? [{ ...run, goal: origin, origin: '' }] : []),
    ...(run.hasRecord &&
    (isThorough || goal.length === 5) &&
    servers.some(({ isHidden }) => isHidden)
      ? [{ ...run, ensemble: { ...ensemble, servers }, hasRecord: false }]
      : []),
  ];
}

const isListed = ({ servers }: Ensemble, id: number): boolean =>
  servers.some(({ isUp, list }) => isUp && list[id - 1] === 'v');

/** Checks the planner's answer in one state. Returns the states that its step leads to. */
function check(run: Run, isChange: boolean): { during: Run[]; after: Run[] } {
  const { ensemble, goal, committed, hasFailed, hasRecord } = run;
  const method = committed ? 'reconfig' : 'restarts';
  const target = {
    membership: toMembership(goal),
    method,
    skipped: run.dead ? [run.dead] : [],
  } as const;
  const next = nextStep(observe(ensemble), target);
  const fail = (what: string): never => {
    throw new Error(`${what}: ${JSON.stringify(next)}\n${show(run)}`);
  };

  const isReached = ensemble.servers.every(({ id, isUp, isAttached, isStale, isHidden, list }) => {
    // A run leaves out an observer that it has never seen, and says so.
    if (goal[id - 1] === 'o' && isHidden && !isUp && !isStale) return true;
    if (goal[id - 1] === '-' || id === run.dead) return !isUp;
    return (isAttached || (!isUp && goal[id - 1] === 'o')) && !isStale && list === goal;
  });
  if (next.kind === 'done' && !isReached) fail('Done too early');
  if (next.kind !== 'step') {
    // After a failure and going back, a removed server can return with a third list.
    const lists = new Set(ensemble.servers.flatMap(({ list }) => list || []));
    const isTangled = hasFailed && !run.origin && lists.size > 2 && ensemble.leader === 0;
    const asksToStart = next.kind === 'blocked' && next.reason.includes('Start it first');
    const mayStop =
      isTangled || (!hasRecord && (hasFailed || !isChange || ensemble.leader === 0 || asksToStart));
    if (next.kind !== 'done' && !mayStop) fail('Stuck');

    const kept = next.kind === 'blocked' && /lines of voters ([\d, ]+) and/.exec(next.reason)?.[1];
    if (kept) {
      // The user follows the manual steps, and every other server may come back with its old list.
      const ids = kept.split(', ').map(Number);
      const list = toList(
        ids.map((id) => ({ id, isVoter: true })),
        goal.length,
      );
      const hazard = findHazard(ids.reduce((all, id) => change(all, id, { list }), ensemble));
      if (hazard) fail(`The manual steps allow ${hazard}`);
    }

    return { during: [], after: [] };
  }

  const { step } = next;
  const { isUp, isHidden, isStale } = ensemble.servers[step.id - 1] ?? {};
  const isCountedOn = ensemble.servers.some(
    (each) => each.isAttached && each.list[step.id - 1] === 'v',
  );
  if (isChange && step.action === 'start' && isHidden && !isStale && isCountedOn) {
    fail('Starts a voter that this run has never seen');
  }

  if (step.id === run.dead) fail('Acts on the dead member');
  if (step.action !== 'reconfig' && (step.action === 'start') === isUp) fail('Wrong action');
  if ((step.consent === 'recovery') !== (ensemble.leader === 0)) fail('Wrong consent');

  const leaderList = ensemble.servers[ensemble.leader - 1]?.list ?? '';
  const voters = ensemble.servers.filter(({ id }) => id !== step.id && leaderList[id - 1] === 'v');
  if (
    step.action === 'stop' &&
    voters.some((each) => each.isUp && each.list[step.id - 1] === 'v')
  ) {
    fail('Stops a server that others still count on');
  }

  const result = carryOut(run, step);
  const losesQuorum = [...result.during, ...result.after].some((each) => !each.ensemble.leader);
  if (losesQuorum && !step.consent) fail('Loses the quorum without consent');

  const isSmall = ensemble.servers.some(({ list }) => list !== '' && countVoters(list) < 3);
  if (step.consent === 'outage' && !isSmall && !hasFailed && hasRecord) fail('An avoidable outage');
  return result;
}

/** Visits every state that the runs can reach. Throws at the first fault, with the path to it. */
function explore(starts: readonly Run[], isChange: boolean): number {
  const finished = new Set<string>();
  const safeLists = new Set<string>();
  const path = new Set<string>();
  const pending = [...starts];
  const visit = (run: Run): void => {
    const key = show(run);
    if (finished.has(key)) return;
    if (path.has(key)) throw new Error(`Never finishes:\n${[...path].join('\n')}`);

    const lists = run.ensemble.servers.map(({ list, hasData }) => `${list}${+hasData}`).join();
    const hazard = safeLists.has(lists) ? undefined : findHazard(run.ensemble);
    safeLists.add(lists);
    if (hazard) throw new Error(`Allows ${hazard}:\n${[...path, key].join('\n')}`);
    path.add(key);
    const { during, after } = check(run, isChange);
    after.forEach(visit);
    path.delete(key);
    finished.add(key);
    pending.push(...during, ...surprises(run, isChange));
  };

  for (let run = pending.pop(); run; run = pending.pop()) visit(run);
  return finished.size;
}

const idsOf = (list: List, role = /[vo]/): number[] =>
  list.split('').flatMap((each, at) => (role.test(each) ? at + 1 : []));

const runsOf = (from: List, to: List, method: RolloutGoal['method'], stale: number[]): Run[] =>
  idsOf(from, /v/).map((leader) => ({
    hasRecord: true,
    ensemble: ensembleOf(from, leader, stale),
    goal: to,
    origin: from === to ? '' : from,
    hasFailed: false,
    committed: method === 'reconfig' ? from : '',
  }));

const withDead = (runs: Run[], dead: number): Run[] =>
  runs
    .filter(({ ensemble }) => ensemble.leader !== dead)
    .map((run) => ({
      ...run,
      dead,
      ensemble: change(run.ensemble, dead, { isUp: false, isAttached: false, isHidden: true }),
    }));

const RESTARTS = ['v', 'vv', 'vvv', 'vvvv', 'vvvvv', 'vvvvvv', 'vvvvvvv', 'vo', 'vvo', 'ovvvo'];

/** Changes of up to four servers also run backward, since a run may go back after its last step. */
const CHANGES: [List, List][] = [
  ['v--', 'vvv'],
  ['vvv--', 'vvvvv'],
  ['vvvvv', 'vvv--'],
  ['vvvvvv-', 'vvvvvvv'],
  ['vvvvvvv', 'vvvvvv-'],
  ['vvvvv-', 'vvvvvv'],
  ['vvvvvv', 'vvvvv-'],
  ['v-', '-v'],
  ['vvv-', 'vvvo'],
  ['v-', 'vo'],
  ['vvo', 'vvv'],
];
const LONG_CHANGES: [List, List][] = [
  ['-vvv', 'vvvv'],
  ['vvv-', 'vv-v'],
  ['vvvo', 'ovvv'],
  ['v------', 'vvvvvvv'],
  ['vvv--', '--vvv'],
  ['vvvvvvv', 'v------'],
  ['vvvvv-', 'v-vvvv'],
  ['vvvo--', 'vvvvvo'],
  ['vvv--', 'vvvoo'],
];

describe('with every leader, interruption, failure and reversal, the rollout planner', () => {
  it.each(RESTARTS)('safely restarts any servers of %s', (list) => {
    const all = idsOf(list);
    const subsets = all.reduce<number[][]>(
      (sets, id) => sets.flatMap((set) => [set, [...set, id]]),
      [[]],
    );
    const chosen = all.length < (isLong ? 6 : 5) ? subsets : [all];
    const runs = chosen.flatMap((stale) => runsOf(list, list, 'restarts', stale));
    expect(explore(runs, false)).toBeGreaterThan(runs.length);
  });

  it.each(['ovvv', 'ovvvvv', 'vvvvv', 'vvvvvo'])(
    'safely restarts %s while server 1 is dead',
    (list) => {
      const runs = withDead(runsOf(list, list, 'restarts', idsOf(list)), 1);
      expect(explore(runs, false)).toBeGreaterThan(runs.length);
    },
  );

  it.each(['vvv', 'vvvv', 'vvvo'])('refuses to restart %s while server 1 is dead', (list) => {
    const goal = { membership: toMembership(list), method: 'restarts', skipped: [1] } as const;
    for (const { ensemble } of withDead(runsOf(list, list, 'restarts', idsOf(list)), 1)) {
      expect(nextStep(observe(ensemble), goal)).toEqual({
        kind: 'blocked',
        reason: 'Server 1 is down. Start it first.',
      });
    }
  });

  describe.each(['restarts', 'reconfig'] as const)('by %s', (method) => {
    it.each([
      ['ovvv-', 'ovvvv'],
      ['ovvvv', 'ovvv-'],
    ])('safely changes %s to %s while the observer is dead', (from, to) => {
      const runs = withDead(runsOf(from, to, method, []), 1);
      expect(explore(runs, true)).toBeGreaterThan(runs.length);
    });

    it.each([...CHANGES, ...(isLong ? LONG_CHANGES : [])])(
      'safely changes %s to %s',
      // The largest changes have over a million states.
      { timeout: isLong ? 1_200_000 : 180_000 },
      (from, to) => {
        const runs = [[], ...(from.length < 5 ? [idsOf(from)] : [])].flatMap((stale) =>
          runsOf(from, to, method, stale),
        );
        expect(explore(runs, true)).toBeGreaterThan(runs.length);
      },
    );
  });
});
