import { describe, expect, it } from 'vitest';
import {
  describeRisks,
  describeWayOut,
  listMissing,
} from '../../../../../src/domain/operations/rollout/rolloutText';
import type { RolloutGoal, RolloutServer } from '../../../../../src/domain/rollout/state';
import { ensembleOf, observe, toMembership } from '../../rollout/ensembleSupport';

const GROW = { membership: toMembership('vvvvv'), method: 'restarts', gone: [] } as const;
const DEAD = { status: 'down', list: undefined } as const;

function advise(
  list: string,
  changes: Record<number, Partial<RolloutServer>>,
  goal: RolloutGoal = { membership: toMembership(list), method: 'restarts' },
) {
  const state = observe(ensembleOf(list, 1)).map((one) => ({ ...one, ...changes[one.id] }));
  return describeWayOut(state, goal).join('\n');
}

it('reports an outage before a leader has noticed that its followers are down', () => {
  expect(advise('vvv', { 2: DEAD, 3: DEAD })).toMatch(/^No clients are served/);
  expect(advise('vvv', { 2: DEAD, 3: { status: 'unknown' } })).toMatch(/^First repair/);
});

it('reports no outage if every server is out of reach', () => {
  const lost = { status: 'unknown' } as const;
  expect(advise('vvv', { 1: DEAD, 2: lost, 3: lost })).toMatch(/^No server responds.*tunnel/);
});

it('does not ask why a server that was removed is out of sync', () => {
  const three = toMembership('vvv');
  const goal = { ...GROW, membership: three };
  const outside = { 4: { status: 'outside' } } as const;
  expect(advise('vvvv', outside, goal)).toContain('why server 4 is not in sync');
  expect(advise('vvvv', { ...outside, 1: { list: three } }, goal)).toBe('');
});

it('names every outage, also after a recovery', () => {
  const steps = (['recovery', 'outage', undefined, 'outage'] as const).map((consent, id) => ({
    action: 'restart' as const,
    id,
    label: `${id}`,
    list: GROW.membership,
    ...(consent && { consent }),
  }));
  expect(describeRisks(steps).join('\n')).toMatch(/server 0 should.*\nExpect 2 outages.* 1, 3\./);
});

describe('the advice at a stop', () => {
  it('is empty if no member is missing', () => {
    expect(advise('vvv--', {}, GROW)).toBe('');
  });

  it('offers both ways past a member that is down, but not past one that has yet to join', () => {
    expect(advise('vvv--', { 3: DEAD }, GROW)).toMatch(
      /^First repair and start server 3\.[^]*--gone 3\)/,
    );
  });

  it('does not offer to drop a member in a plain restart', () => {
    expect(advise('vvv', { 3: DEAD })).toMatch(/start server 3\.$/);
  });

  it('puts a lost quorum first', () => {
    const changes = { 1: { status: 'outside' }, 2: DEAD, 3: DEAD } as const;
    expect(advise('vvv--', changes, GROW)).toMatch(/^No clients are served[^]*--gone 2,3/);
  });

  it('says to stop a server that has other data', () => {
    expect(advise('vvv', { 2: { status: 'diverged' } })).toMatch(/^First stop server 2/);
  });

  it('names a server that runs but does not join', () => {
    expect(advise('vvv', { 2: { status: 'outside' } })).toContain('why server 2 is not in sync');
  });

  it('is the manual steps alone if a gone server can’t be dropped safely', () => {
    const goal = { ...GROW, membership: toMembership('vv-vv'), gone: [3] };
    expect(advise('vvvv-', { 3: DEAD }, goal)).toMatch(
      /^[^\n]*by hand[^\n]*voters 1, 2, 4 [^\n]*$/,
    );
  });
});

it('does not miss a retired server that only a returning stray lists', () => {
  const voters = (...ids: number[]) => ids.map((id) => ({ id, isVoter: true }));
  const missing = (...leaders: number[]) =>
    listMissing(
      [
        { id: 1, label: '1', status: 'leading', list: voters(...leaders), isStale: false },
        { id: 2, label: '2', status: 'outside', list: voters(1, 2, 3), isStale: false },
        { id: 3, label: '3', ...DEAD, isStale: false },
      ],
      GROW,
    ).map(({ id }) => id);
  expect([missing(1), missing(1, 2)]).toEqual([[], [3]]);
});
