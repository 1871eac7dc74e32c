import { describe, expect, it } from 'vitest';
import {
  advance,
  findSlowStep,
  firstPhase,
  type RolloutRules,
  type RolloutSample,
  type RolloutPhase,
} from '../../../../../src/domain/operations/rollout/advance';
import { UNTRACKED } from '../../../../../src/domain/operations/rollout/tracking';
import type { RolloutStep } from '../../../../../src/domain/rollout/state';
import { parseState, toMembership } from '../../rollout/ensembleSupport';
import { modelOf, server, silent } from './servers';

const list = toMembership('vvv');
const restart = (id: number): RolloutStep => ({ action: 'restart', id, label: `${id}`, list });
const next = (step: RolloutStep) => ({ decision: { kind: 'step', step } as const });
/** A sample, and the parts of the phase that the servers and the command decide. */
type Moment = RolloutSample &
  Pick<RolloutPhase, 'state' | 'model' | 'goal' | 'pendingAction' | 'isCommandRunning'>;
const WELL: Moment = {
  pendingAction: undefined,
  isCommandRunning: false,
  state: parseState('synced vvv, synced vvv, leading vvv'),
  model: modelOf(server(1), server(2), server(3)),
  goal: { membership: list, method: 'restarts' },
  isFresh: true,
  ...next(restart(1)),
};
const pendingAction = { step: restart(1), at: 0, sessionId: 1n, epoch: 1 };
const RUNNING = { pendingAction, isCommandRunning: true };
const SECOND_DOWN = { state: parseState('synced vvv, down vvv, leading vvv') };
const UNSAFE = { decision: { kind: 'unsafe', reasons: ['No.'] } } as const;
const SYNCING = { decision: { ...UNSAFE.decision, isWaiting: true } };
const STOP = { request: 'stop' } as const;
const NO_QUORUM = {
  state: parseState('outside vvv, outside vvv, down vvv'),
  model: modelOf(silent(1), silent(2), silent(3)),
  ...next({ ...restart(2), consent: 'recovery' }),
};

/** Starts a machine whose clock moves by one second per sample. */
function start(rules: Partial<RolloutRules> = {}) {
  let now = 0;
  let phase = firstPhase(
    { isResize: false, isManual: false, stepTimeoutMs: 300_000, stableMs: 60_000, ...rules },
    UNTRACKED,
    now,
  );
  const feed = (...changes: Partial<Moment>[]): string => {
    const moment = Object.assign({}, WELL, ...changes) as Moment;
    const [after, effect] = advance({ ...phase, ...moment }, moment, (now += 1_000));
    phase = after;
    if ('step' in effect) return `${effect.kind} ${effect.step.action} ${effect.step.id}`;
    return effect.kind === 'end' ? [effect.ending, ...effect.reasons].join(' ') : effect.kind;
  };

  /** Repeats a sample for up to an hour. Returns the seconds until something happens, and what. */
  const hold = (...changes: Partial<Moment>[]): [number, string] => {
    for (let seconds = 1; seconds < 3_600; seconds++) {
      const effect = feed(...changes);
      if (effect !== 'poll' && effect !== 'refresh') return [seconds, effect];
    }

    return [Infinity, ''];
  };

  return { feed, hold, findSlow: () => findSlowStep(phase, now) };
}

/** Starts a machine that has just begun a step, by default the restart of server 1. */
function acting(rules?: Partial<RolloutRules>, step = restart(1)) {
  const machine = start(rules);
  const name = `${step.action} ${step.id}`;
  expect([machine.feed(next(step)), machine.feed(next(step))]).toEqual([
    `authorize ${name}`,
    `act ${name}`,
  ]);
  return machine;
}

it.each([
  ['a command', false, { label: '1', minutesLeft: 4 }],
  ['a person who has not begun', true, undefined],
])('says how much longer it waits for %s', (_, isManual, slowStep) => {
  const { feed, findSlow } = acting({ isManual });
  const wait = (seconds: number) => {
    for (let i = 0; i < seconds; i++) feed(RUNNING, { isCommandRunning: !isManual });
    return findSlow();
  };

  expect([wait(20), wait(50)]).toEqual([undefined, slowStep]);
});

describe('before a step, a rollout', () => {
  it('needs a fresh sample', () => {
    expect(start().feed({ isFresh: false })).toBe('refresh');
  });

  it('ends at once without the lock, or with a server that needs repair', () => {
    expect(start().feed({ lockLoss: 'Lost.' })).toBe('failed Lost.');
    expect(start().feed({ decision: { ...UNSAFE.decision, culprit: 1 } })).toBe('failed No.');
  });

  it('stops at once, even if no step is safe', () => {
    expect(start().feed(UNSAFE, STOP)).toBe('canceled');
  });

  it('believes a refusal only once it has lasted', () => {
    expect(start().hold(SYNCING)).toEqual([4, 'failed No.']);
  });

  it.each<[string, Partial<Moment>, string]>([
    ['another step is due', next(restart(2)), 'poll'],
    ['the lock is unconfirmed', { isFresh: false }, 'poll'],
    ['the lock is lost', { lockLoss: 'Lost.' }, 'poll'],
    ['the user stops', STOP, 'poll'],
    ['the user declines', { error: 'Declined.' }, 'failed Declined.'],
  ])('does not act if %s after the questions', (_, change, effect) => {
    const { feed } = start();
    expect([feed(), feed(change)]).toEqual(['authorize restart 1', effect]);
  });
});

describe('during a step, a rollout', () => {
  it('stops only once the command has ended and the server has synced', () => {
    const { feed } = acting();
    const samples = [
      RUNNING,
      { pendingAction },
      { isCommandRunning: true },
      SYNCING,
      SYNCING,
      next(restart(2)),
    ];
    expect(samples.map((sample) => feed(sample, STOP))).toEqual([
      'poll',
      'poll',
      'poll',
      'refresh',
      'poll',
      'canceled',
    ]);
  });

  it('ends at once if the command fails', () => {
    expect(acting().feed({ pendingAction, error: 'Typo.' })).toBe('failed Typo.');
  });

  it('lets the command finish when another server fails', () => {
    const { feed } = acting();
    expect([feed(RUNNING, SECOND_DOWN), feed(SECOND_DOWN)]).toEqual([
      'poll',
      'failed Server 2 went down unexpectedly.',
    ]);
  });

  it.each<[Partial<Moment>, number, string]>([
    [RUNNING, 301, 'Server 1 did not finish its step within 300 s.'],
    [
      { pendingAction: { ...pendingAction, isCarriedOut: true } },
      301,
      'The command succeeded, but server 1 did not restart within 300 s.',
    ],
    [{ isCommandRunning: true }, 301, 'Server 1 did not finish its step within 300 s.'],
    [SYNCING, 310, 'No.'],
    [UNSAFE, 12, 'No.'],
  ])('gives up in time (%#)', (sample, seconds, reason) => {
    expect(acting().hold(sample)).toEqual([seconds, `failed ${reason}`]);
  });

  it('waits for a person without limit, until the step is unsafe or they stop', () => {
    const guided = () => acting({ isManual: true });
    expect(guided().hold({ pendingAction })[0]).toBe(Infinity);
    expect(guided().hold({ pendingAction: { ...pendingAction, wasDown: true } }, STOP)[0]).toBe(
      301,
    );
    expect(guided().hold({ pendingAction }, UNSAFE)).toEqual([
      11,
      expect.stringContaining('Don’t take it.'),
    ]);
    expect(guided().feed({ pendingAction }, SECOND_DOWN)).toMatch(
      /Server 2 went down.*Don’t take it/,
    );
    expect(guided().feed({ pendingAction }, STOP)).toBe('canceled');
  });
});

describe.each(['start', 'restart', 'stop', 'reconfig'] as const)('a step to %s', (action) => {
  const step = { action, id: 2, label: '2', list } as RolloutStep;
  const due = (evidence = {}) => ({
    ...next(step),
    pendingAction: { ...pendingAction, step, ...evidence },
  });
  const guided = () => acting({ isManual: true }, step);

  it('waits for a person without limit, unless the rollout carries it out itself', () => {
    expect(guided().hold(due())[0]).toBe(action === 'reconfig' ? 301 : Infinity);
  });

  it('is withdrawn when it becomes unsafe, if it would take a server down', () => {
    const seconds = { start: Infinity, restart: 11, stop: 11, reconfig: 301 }[action];
    expect(guided().hold(due(), UNSAFE)[0]).toBe(seconds);
  });

  it('is timed from when it visibly begins', () => {
    const { feed, hold } = guided();
    feed(due());
    const seconds = { start: Infinity, restart: 301, stop: 301, reconfig: 300 }[action];
    expect(hold(due({ wasDown: true }))[0]).toBe(seconds);
  });

  it('blames a command without effect only for a restart', () => {
    const [, ending] = acting({}, step).hold(due({ isCarriedOut: true }));
    expect(ending).toContain(action === 'restart' ? 'did not restart' : 'did not finish');
  });

  it('is followed by a watch if it started a server', () => {
    const seconds = action === 'start' || action === 'restart' ? 63 : 2;
    expect(acting({}, step).hold()).toEqual([seconds, 'authorize restart 1']);
  });
});

describe('after a step, a rollout', () => {
  it('watches the first server, and at the end all of them', () => {
    const { feed, hold } = acting();
    expect(hold(next(restart(2)))).toEqual([63, 'authorize restart 2']);
    feed(next(restart(2)));
    expect(hold(next(restart(3)))).toEqual([2, 'authorize restart 3']);
    feed(next(restart(3)));
    expect(hold({ decision: { kind: 'done' } })).toEqual([63, 'done']);
  });

  it.each<[Partial<Moment>, string]>([
    [SECOND_DOWN, 'failed Server 2 went down unexpectedly.'],
    [{ lockLoss: 'Lost.' }, 'failed Lost.'],
    [STOP, 'canceled'],
    [{ request: 'skipWatch' }, 'refresh'],
  ])('ends a watch early (%#)', (sample, effect) => {
    const { feed } = acting();
    expect([feed(), feed(next(restart(2))), feed(sample)]).toEqual(['refresh', 'poll', effect]);
  });

  it.each([
    ['leading vvv', 3],
    ['leading vvv stale', 1],
  ])('restarts a server that stays “%s” at most %i times', (leader, times) => {
    const { feed } = start();
    const same = { state: parseState(`synced vvv, synced vvv, ${leader}`), ...next(restart(3)) };
    const effects = Array.from({ length: 20 }, () => feed(same));
    expect(effects.filter((effect) => effect === 'act restart 3')).toHaveLength(times);
  });

  it('waits for a server that begins to sync while a question is open, but not before any step', () => {
    const later = acting();
    later.hold(next(restart(2)));
    expect(later.hold(SYNCING)).toEqual([311, 'failed No.']);

    const first = start();
    first.feed();
    expect(first.hold(SYNCING)).toEqual([5, 'failed No.']);
  });

  it('does not repeat a step that had no effect', () => {
    const { feed, hold } = acting();
    expect(hold()).toEqual([2, 'authorize restart 1']);
    expect(feed()).toBe(
      'failed Server 1 did not end up with the planned members. Check its server.N lines.',
    );
  });
});

describe('without a quorum', () => {
  const LOSS = 'failed Server 3 went down unexpectedly.';

  it('a restart waits for the election, and touches nothing', () => {
    expect(acting().hold(NO_QUORUM)).toEqual([12, LOSS]);
    const { feed } = acting();
    expect([feed(NO_QUORUM), feed()]).toEqual(['poll', LOSS]);
    expect(start().hold(NO_QUORUM)[1]).toBe('failed The ensemble lost its quorum.');
  });

  it('a resize does not begin with a recovery', () => {
    expect(start({ isResize: true }).hold(NO_QUORUM)[1]).toBe(
      'failed The ensemble lost its quorum.',
    );
  });

  it.each([
    [{}, `${LOSS} The quorum has been restored.`],
    [NO_QUORUM, LOSS],
  ])('a resize tries each recovery once, even if asked to stop, and ends (%#)', (after, ending) => {
    const { feed, hold } = acting({ isResize: true });
    expect(hold(NO_QUORUM, STOP)).toEqual([4, 'authorize restart 2']);
    expect(feed(NO_QUORUM, STOP)).toBe('act restart 2');
    expect(hold(after)[1]).toBe(ending);
  });

  it.each([
    [true, 'done'],
    [false, 'failed The ensemble lost its quorum.'],
  ])('only a resize continues after a loss that the user accepted (%#)', (isResize, ending) => {
    const { feed, hold } = acting({ isResize }, { ...restart(1), consent: 'outage' });
    const lost = { ...NO_QUORUM, state: parseState('outside vvv, outside vvv, outside vvv') };
    expect(hold(lost)[1]).toBe(isResize ? 'authorize restart 2' : ending);
    feed(lost);
    expect(hold({ decision: { kind: 'done' } })[1]).toBe(ending);
  });

  it('a resize first gives the server of its own step time to start', () => {
    const starting = { pendingAction: { ...pendingAction, isCarriedOut: true } };
    expect(acting({ isResize: true }).hold(NO_QUORUM, starting)).toEqual([
      33,
      'authorize restart 2',
    ]);
  });

  it('a resize repairs nothing while a command may still act', () => {
    expect(acting({ isResize: true }).hold(NO_QUORUM, RUNNING)[1]).toMatch(
      /^failed Server 1 did not finish/,
    );
  });
});

it('stops a server that it has started, and that has other data', () => {
  const { feed, hold } = acting({ isResize: true });
  const stray = { state: parseState('diverged vvv, synced -vv, leading -vv'), ...UNSAFE };
  expect([hold(stray)[1], feed(stray)]).toEqual(['authorize stop 1', 'act stop 1']);
  expect(hold()[1]).toMatch(/^failed No\. Server 1 has now been stopped/);
});
