import { describe, expect, it } from 'vitest';
import {
  describeRisks,
  findWayOut,
} from '../../../../../src/domain/operations/rollout/rolloutText';
import type { RolloutGoal, RolloutServer } from '../../../../../src/domain/rollout/state';
import { ensembleOf, observe, toMembership, parseState } from '../../rollout/ensembleSupport';

const GROW = { membership: toMembership('vvvvv'), method: 'restarts' } as const;
const DEAD = { status: 'down', list: undefined } as const;

function advise(
  list: string,
  changes: Record<number, Partial<RolloutServer>>,
  goal: RolloutGoal = { membership: toMembership(list), method: 'restarts' },
) {
  const state = observe(ensembleOf(list, 1)).map((one) => ({ ...one, ...changes[one.id] }));
  return findWayOut(state, goal, goal === GROW).advice.join('\n');
}

it('reports an outage before a leader has noticed that its followers are down', () => {
  expect(advise('vvv', { 2: DEAD, 3: DEAD })).toMatch(/^No server .* has a leader.\nFirst start/);
  expect(advise('vvv', { 2: DEAD, 3: { status: 'unknown' } })).toMatch(/^First repair/);
});

it('reports no outage if the followers serve, and only their leader turns us away', () => {
  expect(advise('vvv', { 1: { status: 'unknown' } })).toMatch(
    /^Server 1 doesn’t answer.*maxClientCnxns/,
  );
});

it('reports no outage if every server is out of reach', () => {
  const lost = { status: 'unknown' } as const;
  expect(advise('vvv', { 1: DEAD, 2: lost, 3: lost })).toMatch(/^No server responds.*tunnel/);
});

it('does not ask about a server that was removed', () => {
  const goal = { ...GROW, membership: toMembership('vvv') };
  const ask = (state: string) => findWayOut(parseState(state), goal, true).advice.join();
  expect(ask('leading vvvv, synced vvv, synced vvv, outside vvvv')).toContain('why server 4');
  expect(ask('leading vvv, synced vvv, synced vvv, outside vvvvv, down vvvvv')).toBe('');
});

it('names every outage, also after a recovery', () => {
  const steps = (['recovery', 'outage', undefined, 'outage'] as const).map((consent, id) => ({
    action: 'restart' as const,
    id,
    label: `${id}`,
    list: GROW.membership,
    ...(consent && { consent }),
  }));
  expect(describeRisks(steps).join('\n')).toMatch(/^Expect 2 outages.* 1, 3\./);
});

describe('the advice at a stop', () => {
  it('is empty if no member is missing', () => {
    expect(advise('vvv--', {}, GROW)).toBe('');
  });

  it('offers both ways past a member that is down, but not past one that has yet to join', () => {
    expect(advise('vvv--', { 3: DEAD }, GROW)).toMatch(
      /^First repair and start server 3\.[^]*lines of voters 1, 2 and/,
    );
  });

  it('does not offer to drop a member in a plain restart', () => {
    expect(advise('vvv', { 3: DEAD })).toMatch(/start server 3\.$/);
  });

  it('puts a lost quorum first', () => {
    const changes = { 1: { status: 'outside' }, 2: DEAD, 3: DEAD } as const;
    expect(advise('vvv--', changes, GROW)).toMatch(/^No server that responds has a leader.*\(1\)/);
  });

  it('says to stop a server that has other data', () => {
    expect(advise('vvv', { 2: { status: 'diverged' } })).toMatch(/^First stop server 2/);
  });

  it('names a server that runs but does not join', () => {
    expect(advise('vvv', { 2: { status: 'outside' } })).toContain('why server 2 is not in sync');
  });

  it('keeps a voter that is still catching up after the election', () => {
    expect(advise('vvvv-', { 2: { status: 'lagging' }, 3: DEAD }, GROW)).toContain(
      'voters 1, 2, 4 and',
    );
  });

  it('never says to stop a voter that the quorum needs', () => {
    expect(advise('vvvvv', { 2: { status: 'diverged' }, 4: DEAD, 5: DEAD })).toContain(
      'the quorum needs it. Leave it running',
    );
  });

  it.each([
    ['down vvvvv', 'First repair and start server 1.', false],
    ['unknown vvvvv', 'First repair and start server 1.', true],
    ['synced vvv', 'Correct the server.N lines of server 1, and restart it by hand.', true],
  ])('says whether a restart can go on after server 1 is %s', (first, advice, isByHand) => {
    const state = parseState(`${first}, leading vvvvv${', synced vvvvv'.repeat(3)}`);
    expect(findWayOut(state, GROW, false)).toEqual({ advice: [advice], isByHand });
  });

  it('says to set aside the data of a server that ran alone', () => {
    const state = parseState(`standalone v, leading vvvvv${', synced vvvvv'.repeat(3)}`);
    const { advice, isByHand } = findWayOut(state, GROW, false);
    expect(advice.join(' ')).toMatch(/^Keep server 1 stopped until .* move its version-2 folders/);
    expect(isByHand).toBe(true);
  });
});
