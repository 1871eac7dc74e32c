import { describe, expect, it } from 'vitest';
import type { MemberSample } from '../../../../../src/domain/health/monitoring/ensembleSample';
import {
  type DecisionInput,
  decideStep,
  isRecovery,
} from '../../../../../src/domain/operations/rollout/decide';
import { readMembership, readStatus } from '../../../../../src/domain/operations/rollout/liveState';
import { electing, ensembleAt, listOf } from '../../health/monitoring/samples';
import { parseState, toMembership } from '../../rollout/ensembleSupport';
import { decideRestart } from './decideRestart';
import { modelOf, server, silent, THREE, watch, withSession, ZXID } from './servers';

const FOUR = listOf(1, 2, 3, 4);

/** Decides on the next step toward a list. By default, the state is what the servers show. */
function decideOn(members: MemberSample[], goal: string, more: Partial<DecisionInput> = {}) {
  const samples = watch(...members);
  const state = members.map(({ id = 0 }) => ({
    id,
    label: `${id}`,
    status: readStatus(samples, id, false),
    list: readMembership(modelOf(...members), id),
    isStale: false,
  }));
  const membership = toMembership(goal);
  return decideStep({
    samples,
    state,
    goal: { membership, method: 'restarts' },
    startable: undefined,
    ...more,
  });
}

describe('the decision', () => {
  it('allows a restart only while the claims are confirmed', () => {
    const decide = (second: MemberSample) =>
      decideRestart(watch(server(1), second, server(3)), 's1');
    expect(decide(server(2)).kind).toBe('step');
    expect(decide(server(2, { znodesAtZxid: 40 }))).toMatchObject({
      kind: 'unsafe',
      reasons: ['The data on server 2 differs from server 3.'],
    });
  });

  it('does not wait for a server that refuses our sign-in', () => {
    const selfReport = {
      kind: 'failed',
      at: 0,
      reason: 'No.',
      isRejected: true,
      timeouts: 0,
    } as const;
    const samples = watch({ ...server(1), selfReport }, server(2), server(3));
    expect(readStatus(samples, 1, false)).toBe('refusing');
    expect(decideRestart(samples)).toMatchObject({ kind: 'unknown', isWaiting: false });
  });

  it('does not speak of an election if the leader is merely out of reach', () => {
    const decision = decideRestart(watch(server(1)));
    expect(decision.kind).toBe('unknown');
    expect(JSON.stringify(decision)).not.toContain('electing');
  });

  it('excuses the lists that a resize has changed, but nothing else', () => {
    const decide = (second: MemberSample) =>
      decideOn([server(1, {}, {}, FOUR), second, server(3), server(4, {}, {}, FOUR)], 'vvvv');
    expect(decide(server(2))).toMatchObject({ kind: 'step', step: { id: 2 } });
    expect(decide(server(2, { znodesAtZxid: 40 })).kind).toBe('unsafe');
    expect(decide(server(2, { znodesAtZxid: undefined })).kind).toBe('unknown');
  });

  it('goes back by stopping a new server, although its data differs', () => {
    const fourth = server(4, { znodesAtZxid: 40 }, { digest_mismatches_count: 3 }, FOUR);
    const members = [server(1), server(2), server(3), fourth];
    expect(decideOn(members, 'vvvv')).toMatchObject({
      reasons: [
        'The data on server 4 differs from server 3.',
        'Server 4 serves other data, so it must be stopped first.',
      ],
    });
    expect(decideOn(members, 'vvv')).toMatchObject({ step: { action: 'stop', id: 4 } });
  });

  it.each([
    ['are over', 0, 5n, 'step'],
    ['continue', 5, 5n, 'unsafe'],
    ['no later transaction has tested', 0, 0n, 'unknown'],
  ])('judges digest mismatches that %s', (_, more, writes, kind) => {
    const samples = [0, 1, 2, 3].map((at) => {
      const zxid = { zxid: ZXID + BigInt(at) * writes };
      const second = server(2, zxid, { digest_mismatches_count: 3 + at * more });
      return ensembleAt(1_000 * at, server(1, zxid), second, server(3, zxid));
    });
    expect(decideRestart(samples, 's1').kind).toBe(kind);
  });

  const votes = { groups: [[1, 2, 3]], weights: new Map() };
  const failed = { kind: 'failed', at: 0, reason: 'No session.', timeouts: 0 } as const;
  const disagree = 'The servers disagree about the ensemble.';
  const containing = (text: string): unknown => expect.stringContaining(text);

  it.each<[string, MemberSample, string, unknown[], boolean?]>([
    ['is a Keeper', server(1, { isKeeper: true }), 'unknown', [containing('ClickHouse Keeper')]],
    ['has groups', server(1, {}, {}, { ...THREE, votes }), 'unknown', [containing('Hierarchical')]],
    [
      'has unreadable groups',
      server(1, {}, {}, { ...THREE, votes: 'unreadable' }),
      'unknown',
      ['The member list could not be read.'],
    ],
    [
      'has another list',
      server(1, {}, {}, FOUR),
      'unsafe',
      [containing('may be unfinished'), containing('correct the server.N lines')],
    ],
    ['has just begun to lead too', server(1, { role: 'leader' }), 'unsafe', [disagree]],
    ['is down', silent(1, 'refused'), 'unsafe', ['Server 1 is down. Start it first.'], false],
    ['is joining', electing('s1'), 'unsafe', ['Server 1 is not serving. Bring it back first.']],
    [
      'lags',
      server(1, { zxid: ZXID - 1n }),
      'unsafe',
      ['Server 1 has not caught up with the leader.'],
      true,
    ],
    ['is silent', silent(1), 'unknown', ['The state of server 1 is unknown.', 'refused'], true],
    [
      'hides its list',
      withSession(server(1), { list: undefined }),
      'unknown',
      [containing('has not reported'), containing('could not be read. Reading it needs')],
      true,
    ],
    [
      'turns down our session',
      { ...server(1), selfReport: failed },
      'unknown',
      [containing('not caught up'), 'No session. Read the log of server 1.'],
      true,
    ],
    [
      'has no znode count yet',
      server(1, { znodesAtZxid: undefined }),
      'unknown',
      [containing('been monitored for long enough. Check again')],
      true,
    ],
  ])('refuses a rolling restart if server 1 %s', (...[, first, kind, reasons, isWaiting]) => {
    expect(decideRestart(watch(first, server(2), server(3)))).toEqual({ kind, reasons, isWaiting });
  });

  it('restarts the server that was named, or else the first follower', () => {
    const samples = watch(server(1), server(2), server(3));
    expect(decideRestart(samples, 's3')).toMatchObject({ step: { id: 3, label: '3' } });
    expect(decideRestart(samples)).toMatchObject({ step: { id: 1 } });
    expect(decideRestart(samples, 's9')).toEqual({ kind: 'done' });
  });

  it('does not wait for a server that is down', () => {
    expect(decideRestart(watch(silent(1, 'refused'), server(2), server(3)), 's2')).toEqual({
      kind: 'unsafe',
      reasons: ['Server 1 is down. Start it first.'],
      isWaiting: false,
    });
  });

  it('does not count on a voter that only observes', () => {
    expect(
      decideRestart(watch(server(1, { role: 'observer' }), server(2), server(3)), 's2'),
    ).toMatchObject({
      kind: 'unsafe',
      reasons: ['Server 1 is running but has not joined the quorum.'],
    });
  });

  it('needs all members present, even if the planner misses none', () => {
    const leader = server(3, {}, { synced_followers: 3, synced_non_voting_followers: 1 });
    expect(decideRestart(watch(server(1), server(2), leader))).toMatchObject({
      reasons: [expect.stringMatching(/may be unfinished.*not a member.*repeat it/)],
    });
  });

  it('goes by the latest sample', () => {
    const earlier = watch(server(1, { isKeeper: true }), server(2), server(3)).slice(0, 2);
    expect(
      decideRestart([...earlier, ...watch(server(1), server(2), server(3)).slice(2)]).kind,
    ).toBe('step');
  });

  it('says why it knows no members', () => {
    expect(decideRestart([])).toMatchObject({ kind: 'unknown', isWaiting: true });
    expect(decideRestart(watch(electing('s1'), electing('s2')))).toEqual({
      kind: 'unsafe',
      reasons: ['No server that responds has a leader.'],
      isWaiting: false,
    });
    expect(decideOn([server(1), server(2), server(3)], '')).toEqual({
      kind: 'unknown',
      reasons: ['The member list could not be read.'],
    });
  });

  it('refuses a resize beside a second leader', () => {
    expect(decideOn([server(1, { role: 'leader' }), server(2), server(3)], 'vv')).toEqual({
      kind: 'unsafe',
      reasons: [disagree],
    });
  });

  it('starts a server only if the restart may', () => {
    const decide = (startable: number[]) =>
      decideOn([silent(1, 'refused'), server(2), server(3)], 'vvv', {
        state: parseState('down vvv, synced vvv, leading vvv'),
        startable,
      });
    expect([decide([1]).kind, decide([2]).kind]).toEqual(['step', 'unsafe']);
    expect(isRecovery(decide([1]))).toBe(false);
    expect(isRecovery(decide([2]))).toBe(false);
  });

  it('restores a quorum although no claim is confirmed', () => {
    const members = [silent(1, 'refused'), silent(2, 'refused'), electing('s3')];
    const state = parseState('down vvv, down vvv, outside vvv');
    expect(isRecovery(decideOn(members, 'vvv', { state }))).toBe(true);
  });
});

describe('a server that is out', () => {
  const FIVE = listOf(1, 2, 3, 4, 5);
  const among = (list: typeof THREE, ...ids: number[]) => ids.map((id) => server(id, {}, {}, list));
  const observing = { ...THREE, members: toMembership('vvvo') };

  it.each<[string, MemberSample[], string, string, string]>([
    [
      'is about to restart',
      [electing('s1'), server(2), server(3)],
      'outside vvv stale, synced vvv, leading vvv',
      'vvv',
      'step',
    ],
    [
      'is an observer that stays',
      [...among(observing, 1, 2, 3), silent(4, 'refused')],
      'synced vvvo stale, synced vvvo, leading vvvo, down',
      'vvvo',
      'unsafe',
    ],
    [
      'waits for another to start',
      [silent(1, 'refused'), ...among(FIVE, 2, 3, 4), silent(5, 'refused')],
      'down vvvvv, synced vvvvv, leading vvvvv, synced vvvvv, down vvvvv',
      'vvvvv',
      'step',
    ],
    [
      'is being removed',
      [...among(FIVE, 1, 2, 3, 4), silent(5, 'refused')],
      'synced vvvvv, synced vvvvv, leading vvvvv, synced vvvvv, down',
      'vvvv-',
      'step',
    ],
    [
      'has yet to be added',
      [...among(FOUR, 1, 2, 3, 4), silent(5, 'refused')],
      'synced vvv--, synced vvvv-, leading vvvv-, synced vvvv-, down',
      'vvvvv',
      'step',
    ],
    [
      'can’t join with the next list yet',
      [electing('s1'), ...among(FIVE, 2, 3, 4, 5)],
      'outside vv-vv, synced vvvvv, leading vvvvv, synced vvvvv, synced vvvvv',
      'vv-vv',
      'step',
    ],
    [
      'has just left the quorum with another list',
      [electing('s1'), ...among(FIVE, 2, 3, 4, 5)],
      'synced vvvv-, synced vvvvv, leading vvvvv, synced vvvvv, synced vvvvv',
      'vvvv-',
      'unsafe',
    ],
    [
      'has just left the quorum',
      [electing('s1'), server(2), server(3)],
      'synced vvv, synced vvv stale, leading vvv',
      'vvv',
      'unsafe',
    ],
  ])('and %s', (_, members, state, goal, kind) => {
    expect(decideOn(members, goal, { state: parseState(state) }).kind).toBe(kind);
  });
});

it.each([
  ['s1', ['s1'], undefined],
  ['s2', ['s1'], 'The data files of server 1 are gone. Restart it before any other server.'],
  [
    's1',
    ['s1', 's2'],
    'The data files of servers 1, 2 are gone, so a restart can lose data. Export the znodes.',
  ],
])('decides on restarting %s if the files of %j are gone', (address, fileless, reason) => {
  const decision = decideRestart(watch(server(1), server(2), server(3)), address, fileless);
  expect(decision).toMatchObject(reason ? { kind: 'unsafe', reasons: [reason] } : { kind: 'step' });
});

it('starts a server although another has lost its files', () => {
  const state = parseState('down vvv, synced vvv, leading vvv');
  const members = [silent(1, 'refused'), server(2), server(3)];
  expect(decideOn(members, 'vvv', { state, fileless: ['s2'] }).kind).toBe('step');
});

it.each([
  ['its voters', withSession(server(1), { isListVerified: false })],
  ['its metrics', { ...server(1), source: 'srvr' }],
])('takes no step of a resize while a server doesn’t report %s', (_, first) => {
  const samples = watch(first, server(2), server(3));
  const goal = { membership: toMembership('vvvv'), method: 'restarts' } as const;
  const state = parseState('synced vvv, synced vvv, leading vvv, down');
  expect(decideStep({ samples, state, goal, startable: undefined })).toEqual({
    kind: 'unknown',
    reasons: [
      'A change of members needs conf and mntr, or the AdminServer, on server 1.',
      expect.stringContaining('restart a new server by hand'),
    ],
  });
});

describe('the leader’s transaction log', () => {
  /** Each sample has the transactions so far, and the leader's count of flushes. */
  const observe = (...history: (readonly [number, number])[]) =>
    history.map(([transactions, flushes], index) => {
      const sample = { zxid: ZXID + BigInt(transactions) };
      const values = { cnt_sync_processor_batch_size: flushes, sum_sync_processor_batch_size: 0 };
      return ensembleAt(
        1_000 * index,
        server(1, sample),
        server(2, sample),
        server(3, sample, values),
      );
    });

  it('holds up a follower’s restart if it stands still, but not the leader’s own', () => {
    const samples = observe([0, 7], [0, 7], [3, 7], [6, 7]);
    expect(decideRestart(samples, 's1')).toMatchObject({
      kind: 'unsafe',
      isWaiting: true,
      reasons: [expect.stringMatching(/^The leader, server 3, has stopped writing/)],
    });
    expect(decideRestart(samples, 's3').kind).toBe('step');
  });

  it.each([
    ['the ensemble is idle', observe([0, 7], [0, 7], [0, 7], [0, 7])],
    ['it keeps up', observe([0, 7], [3, 8], [6, 9], [9, 10])],
    [
      'a flush came between reading the zxid and the count',
      observe([0, 6], [0, 7], [1, 7], [1, 7]),
    ],
    ['it has resumed', observe([0, 7], [3, 7], [6, 7], [9, 8])],
    ['the server counts no flushes', observe([0, 0], [3, 0], [6, 0], [9, 0])],
  ])('holds up nothing if %s', (_, samples) => {
    expect(decideRestart(samples, 's1').kind).toBe('step');
  });
});
