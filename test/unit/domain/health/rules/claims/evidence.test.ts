import { describe, expect, it } from 'vitest';
import { formatTime } from '../../../../../../src/domain/common/time';
import type { HealthClaim } from '../../../../../../src/domain/findings/finding';
import type { MemberSample } from '../../../../../../src/domain/health/monitoring/ensembleSample';
import type { MemberList } from '../../../../../../src/domain/health/monitoring/selfReport';
import { judgeClaims } from '../../../../../../src/domain/health/rules/claims/claims';
import { connected, electing, listOf, notAsked } from '../../monitoring/samples';
import {
  all,
  down,
  OBSERVED,
  only,
  standalone,
  type Change,
  failed,
  keeper,
  observe,
  rejected,
  type Script,
  type Setup,
  silent,
  untrusted,
  ZXID,
} from './ensembles';

/** A situation, and what a claim says about it. */
type Case = [name: string, script: Script, expected: string, setup?: Setup];

/** Tests a claim's status, evidence and next step. An unknown one that time will settle is `pending`. */
function judges(id: HealthClaim['id'], cases: readonly Case[]): void {
  it.each(cases)('judges %s', (...[, script, expected, setup]) => {
    const { claim } = judgeClaims({ samples: observe(script, setup) })[id];
    const status = claim.isPending ? 'pending' : claim.status;
    const nextStep = claim.isPending ? [] : (claim.nextStep ?? []);
    expect([`${status}:`, claim.evidence, nextStep].flat().join(' ')).toBe(expected);
  });
}

const whole: Script = () => false;
const leaderless: Script = (id) => ({ member: electing(`s${id}`) });
const counting = (followers: number): Change => ({ values: { synced_followers: followers } });
const ALONE = { members: listOf(), asked: [1] };

const TOO_SOON = 'pending: The servers haven’t been monitored for long enough.';
const NO_LEADER = 'violated: No server that responds has a leader.';
const USE_ADDRESSES = "List only each server's own address in the connect string.";
const NO_LIST =
  'unknown: The member list could not be read. Reading it needs ZooKeeper 3.5 or later, and read access to /zookeeper/config.';
const WITHHELD =
  'unknown: Credentials were not sent to s2: passwords go only to addresses in the connect string. List every server in the connect string.';

describe('"One ensemble"', () => {
  const agreed = 'confirmed: The member lists agree, and the only leader is server 1.';
  const split = 'violated: These servers are not one ensemble.';
  const otherEpoch = { sample: { zxid: (7n << 32n) | 3n } };
  const withheld = { list: undefined, isWithheld: true };
  judges('one-ensemble', [
    ['a whole ensemble', whole, agreed],
    [
      'a leader whose list can’t be confirmed',
      only(1, { session: { isListVerified: false } }),
      `${agreed} This assumes that the leader has the same server.N lines as the others. Only conf or the AdminServer would confirm that.`,
    ],
    ['no response', down, 'unknown: Refused. Refused. Refused. Read the log of servers 1, 2, 3.'],
    ['no leader', leaderless, NO_LEADER],
    [
      'leaderServes=no',
      only(1, { member: electing('s1') }),
      'confirmed: The member lists agree. The only voter that serves no clients, server 1, must lead.',
    ],
    ['lists that differ in two samples', only(3, { list: [1, 3] }, 3), TOO_SOON],
    [
      'lists that differ in three',
      only(3, { list: [1, 3] }, 2),
      'violated: The servers have different member lists.',
    ],
    ['two leaders for four seconds', only(3, { role: 'leader' }, 2), TOO_SOON],
    ['two leaders for five', only(3, { role: 'leader' }), split, { seconds: [0, 2, 5] }],
    ['two epochs for four seconds', only(3, otherEpoch, 2), TOO_SOON],
    ['two epochs for six', only(3, otherEpoch, 1), split],
    [
      'a second leader just now, after lists that differ',
      (id, at) => id === 3 && (at < 4 ? { list: [1, 3] } : { role: 'leader' }),
      TOO_SOON,
    ],
    ['an epoch without a commit', all({ sample: { zxid: 3n << 32n } }), TOO_SOON],
    ['Keeper, which has no epochs', all({ sample: { ...keeper.sample, zxid: 0n } }), agreed],
    [
      'a standalone server',
      all(standalone),
      'confirmed: This is a single standalone server.',
      ALONE,
    ],
    [
      'a standalone Keeper at two addresses',
      all({ ...standalone, ...keeper, address: { id: undefined } }),
      'unknown: Several addresses lead to a standalone server. Check one address at a time.',
      { ...ALONE, asked: [1, 2] },
    ],
    [
      'a leader that is out of reach',
      only(1, down(1)),
      'unknown: Refused. Read the log of server 1.',
    ],
    [
      'a leader without an address',
      whole,
      `unknown: Server 1 could not be checked. ${USE_ADDRESSES}`,
      { asked: [2, 3] },
    ],
    [
      'followers alone',
      all({ role: 'follower' }),
      `unknown: The leader is not among the servers that respond. ${USE_ADDRESSES}`,
    ],
    ['a server without a session yet', only(2, { selfReport: undefined }), TOO_SOON],
    ['a session that timed out once', only(2, { selfReport: failed(1) }), 'pending: No session.'],
    [
      'a session that timed out twice',
      (id) => id > 1 && { selfReport: failed(id - 1) },
      'unknown: No session. No session. Read the log of servers 2, 3.',
    ],
    [
      'an error with advice',
      (id) => id > 1 && { selfReport: { ...failed(0), advice: id === 2 ? 'Sign in.' : undefined } },
      'unknown: No session. No session. Sign in.',
    ],
    [
      'one rejected sign-in',
      only(2, { selfReport: rejected }),
      'unknown: No session. Fix that problem first, and then check again.',
    ],
    [
      'a sign-in without our passwords',
      only(2, { selfReport: { ...rejected, isWithheld: true } }),
      WITHHELD,
    ],
    [
      'another failure without our passwords',
      only(2, { selfReport: { ...failed(0), isWithheld: true }, address: { isDiscovered: true } }),
      'unknown: No session. Read the log of server 2.',
    ],
    ['an unreadable list', only(2, { session: { list: undefined } }), NO_LIST],
    ['empty lists', all({ list: [] }), NO_LIST],
    ['a list that needs our passwords', only(2, { session: withheld }), WITHHELD],
    [
      'a list that is unreadable with them too',
      (id) => id > 1 && { session: { ...withheld, isWithheld: id === 2 } },
      NO_LIST,
    ],
  ]);
});

describe('"All members present"', () => {
  const three = 'confirmed: 3 of 3 voters are present. The quorum survives 1 failure.';
  const reduced = 'violated: Reduced quorum: 2 of 3 voters';
  const out = 'violated: s2 is out: 2 of 3 voters remain.';
  const unseen = 'unknown: No answer from s2, but 2 of 3 voters are serving';
  const observed =
    'confirmed: 3 of 3 voters are present, and so is every observer. The quorum survives 1 failure.';
  const votes = (rule: MemberList['votes']) => ({ members: { ...listOf(1, 2, 3), votes: rule } });
  judges('all-present', [
    ['a whole ensemble', whole, three],
    ['no leader', leaderless, NO_LEADER],
    ['an election', (id, at) => at === 4 && leaderless(id, at), 'violated: Electing a leader.'],
    [
      'a standalone server',
      all(standalone),
      'confirmed: This is a single standalone server.',
      ALONE,
    ],
    [
      'a voter that is silent',
      only(2, down(2)),
      `${unseen}. Fix that problem first, and then check again.`,
    ],
    ['a voter that is down', (id) => (id === 2 ? down(2) : counting(1)), out],
    ['a voter outside the quorum', only(2, { member: electing('s2') }), out],
    [
      'a dead address that is no member',
      only(4, { member: { ...silent, address: 's4', id: undefined, isVoter: undefined } }),
      three,
      { asked: [1, 2, 3, 4] },
    ],
    [
      'a dead address that may be the missing voter',
      only(2, { member: { ...silent, id: undefined, isVoter: undefined } }),
      `${unseen}. Fix that problem first, and then check again.`,
    ],
    [
      'a voter that the leader still counts',
      (id) => (id === 2 ? { member: { ...silent, hasAnswered: true } } : counting(2)),
      'violated: No answer from s2, but 2 of 3 voters are serving.',
    ],
    ['a count that is short once', only(1, counting(1), 4), TOO_SOON],
    [
      'a count that is short once, for a voter that we can’t see',
      only(1, counting(1), 4),
      TOO_SOON,
      { asked: [1, 2] },
    ],
    ['a count that is short twice', only(1, counting(1), 3), `${reduced}.`],
    ['a voter that the leader counts for us', only(1, counting(2)), three, { asked: [1, 2] }],
    [
      'a voter that nobody counts',
      whole,
      `unknown: Server 3 could not be checked. ${USE_ADDRESSES}`,
      { asked: [1, 2] },
    ],
    ['a voter without a role', only(2, { sample: { role: undefined } }), TOO_SOON],
    [
      'a voter that observes',
      only(2, { role: 'observer' }),
      'violated: Servers without a vote: server 2.',
    ],
    [
      'an unnamed follower without a vote',
      only(1, { values: { synced_followers: 3, synced_non_voting_followers: 1 } }),
      'violated: Servers without a vote: 1 in all.',
    ],
    [
      'lists that differ',
      only(3, { list: [1, 3] }),
      'unknown: The servers disagree about the ensemble. Fix that problem first, and then check again.',
    ],
    ['no list', all({ list: [] }), NO_LIST, { members: listOf(), asked: [1, 2, 3] }],
    [
      'no list and no session',
      all({ selfReport: undefined }),
      TOO_SOON,
      { members: listOf(), asked: [1, 2, 3] },
    ],
    ['an observer', whole, observed, { members: OBSERVED }],
    [
      'an observer that is down',
      only(4, down(4)),
      'violated: Observer not serving: s4.',
      { members: OBSERVED },
    ],
    [
      'an observer without an address',
      only(1, counting(2)),
      `unknown: Only 3 of 4 servers have a known address. ${USE_ADDRESSES}`,
      { members: OBSERVED, asked: [1, 2, 3] },
    ],
    [
      'an observer without a role',
      only(4, { sample: { role: undefined } }),
      TOO_SOON,
      { members: OBSERVED },
    ],
    ['groups with a spare voter', whole, three, votes({ groups: [[1, 2, 3]], weights: new Map() })],
    [
      'two observers, which add no tolerance',
      whole,
      observed,
      { members: { ...OBSERVED, members: [...OBSERVED.members, { id: 5, isVoter: false }] } },
    ],
    [
      'a voter that outweighs the rest',
      whole,
      'confirmed: 3 of 3 voters are present. The quorum survives no failure.',
      votes({ groups: [[1, 2, 3]], weights: new Map([[1, 5]]) }),
    ],
    [
      'unreadable groups',
      whole,
      'confirmed: 3 of 3 voters are present. The ensemble’s fault tolerance is unknown.',
      votes('unreadable'),
    ],
  ]);
});

describe('"Servers are in sync"', () => {
  const same = 'confirmed: Zxids and znode counts agree. Contents were not compared.';
  const differs = 'violated: The data on server 2 differs from server 1.';
  const stale = 'violated: Server 2 is behind, and serves old data.';
  const digests = (count: number): Change => ({ values: { digest_mismatches_count: count } });
  /** Under load: server 2 is `writes` ahead of the others, and has `excess` more znodes. */
  const busy =
    (
      excess: number | readonly number[],
      writes: number | readonly number[] = 0,
      growth = 0,
    ): Script =>
    (id, at) => {
      const now = (value: number | readonly number[]) =>
        id !== 2 ? 0 : typeof value === 'number' ? value : (value[at] ?? 0);
      return {
        sample: {
          zxid: ZXID + BigInt(100 * at + now(writes)),
          znodesAtZxid: 500 + growth * at + now(excess),
        },
      };
    };

  const samples = (length: number) => ({ seconds: Array.from({ length }, (_, at) => at) });
  const behind = only(2, { sample: { zxid: ZXID - 1n } });
  judges('same-data', [
    ['a whole ensemble', whole, same],
    ['a single sample', whole, same, samples(1)],
    ...(['standalone', 'leader'] as const).map((role): Case => [
      `a server that rejoined after writes of its own as ${role}`,
      (id, at) => id === 2 && at < 2 && { role, sample: { zxid: ZXID + 300n } },
      same,
      { seconds: [0, 5, 10, 15, 20] },
    ]),
    [
      'digests without a mismatch',
      all(digests(0)),
      'confirmed: Zxids and znode counts agree, and no server reports a digest mismatch.',
    ],
    ['digests on one server alone', only(2, digests(0)), same],
    [
      'one count of digest mismatches, from a server that has just returned',
      (id, at) => id === 2 && (at < 4 ? down(2) : digests(20)),
      'pending: The servers haven’t been monitored for long enough.',
    ],
    [
      'a rising count of digest mismatches',
      (id, at) => ({ ...digests(id === 2 ? at : 0), sample: { zxid: ZXID + BigInt(at) } }),
      'violated: There are digest mismatches on server 2.',
    ],
    [
      'no leader',
      leaderless,
      'unknown: The servers have no common leader. Fix that problem first, and then check again.',
    ],
    [
      'two leaders with different lists',
      only(3, { role: 'leader', list: [3] }),
      'unknown: The servers have no common leader. Fix that problem first, and then check again.',
    ],
    [
      'a standalone server',
      all(standalone),
      'confirmed: This is a single standalone server.',
      ALONE,
    ],
    [
      'a server that is down',
      only(2, down(2)),
      'unknown: Refused. Fix that problem first, and then check again.',
    ],
    [
      'a server that we may not ask',
      only(2, { member: notAsked('s2') }),
      `unknown: Server 2 could not be checked. not asked. ${USE_ADDRESSES}`,
    ],
    [
      'a discovered address that is silent',
      only(2, { member: silent, address: { isDiscovered: true } }),
      `unknown: Server 2 could not be checked. Some servers can’t be reached at their addresses in the member list. Silent. ${USE_ADDRESSES}`,
    ],
    [
      'a server that takes no more connections',
      only(2, { member: connected('s2') }),
      'unknown: s2 closes connections without responding. Read the log of server 2.',
    ],
    [
      'a shared address with another count',
      only(2, { sample: { znodesAtZxid: 9 }, address: { isShared: true } }),
      `unknown: Server 2 could not be checked through a shared address. ${USE_ADDRESSES}`,
    ],
    ['a follower without a count', only(2, { sample: { znodesAtZxid: undefined } }), TOO_SOON],
    ['a leader without a count', only(1, { sample: { znodesAtZxid: undefined } }), TOO_SOON],
    [
      'a follower that restarted since its count differed',
      (id, at) => id === 2 && (at === 3 ? down(2) : { sample: { znodesAtZxid: 9 } }),
      TOO_SOON,
    ],
    ['a leader that was just down', (id, at) => id === 1 && at === 3 && down(1), same],
    [
      'no zxids',
      all({ sample: { zxid: undefined } }),
      'unknown: The client port of servers 2, 3 did not answer srvr. Check whether this machine has reached maxClientCnxns there.',
    ],
    [
      'another count in the only sample',
      only(2, { sample: { znodesAtZxid: 499 } }),
      TOO_SOON,
      samples(1),
    ],
    ['another count twice at one zxid', only(2, { sample: { znodesAtZxid: 499 } }, 3), differs],
    [
      'another count that is over',
      (id, at) => id === 2 && at < 4 && { sample: { znodesAtZxid: 9 } },
      same,
    ],
    [
      'three built-in znodes of another version',
      only(2, { sample: { version: '3.9.3', znodesAtZxid: 503 } }),
      same,
    ],
    [
      'four more znodes in another version',
      only(2, { sample: { version: '3.9.3', znodesAtZxid: 504 } }),
      differs,
    ],
    [
      'built-in znodes and one write',
      (id, at) => ({
        sample: {
          zxid: ZXID + BigInt(100 * at + id),
          ...(id === 2 && { version: '3.9.3', znodesAtZxid: 504 }),
        },
      }),
      same,
    ],
    [
      'a leader that is not listed first',
      only(2, { sample: { znodesAtZxid: 9 } }),
      differs,
      { asked: [3, 2, 1] },
    ],
    ['two servers that differ', only(2, { sample: { znodesAtZxid: 9 } }), differs, { members: 2 }],
    ['two more znodes at three zxids', busy([0, 0, 2, 2, 2]), same],
    ['two more znodes at four zxids', busy([0, 2, 2, 2, 2]), differs],
    ['one more znode at nine zxids', busy(1), TOO_SOON, samples(9)],
    ['one more znode at ten zxids', busy(1), differs, samples(10)],
    ['counts that miss in both directions', busy([0, 2, -2, 2, -2]), same],
    ['a gap that the writes in between explain', busy(9, 9), same],
    ['a gap that they don’t explain', busy(10, 9), TOO_SOON],
    ['an explained gap, then a miss', busy(2, [5, 5, 5, 5, 0]), TOO_SOON],
    ['a miss, then an explained gap', busy(2, [5, 5, 5, 0, 5]), same],
    ['two misses, then an explained gap', busy(2, [5, 5, 0, 0, 5]), TOO_SOON],
    ['a gap of a tenth of the tree', busy(-55, 5), TOO_SOON],
    ['a wider gap', busy(-56, 5), differs],
    ['a wider gap in three samples', busy(56, 5), TOO_SOON, samples(3)],
    ['a wider gap that narrows once', busy([56, 56, 20, 56, 56], 5), TOO_SOON],
    ['a gap within twice the growth', busy(139, 5, 10), TOO_SOON],
    ['a gap beyond that', busy(140, 5, 10), differs],
    ['a follower that is behind in the only sample', behind, TOO_SOON, samples(1)],
    ['a follower that is behind for four seconds', behind, TOO_SOON, samples(5)],
    ['a follower that is behind for five', behind, stale, samples(6)],
    [
      'a follower that was down until just now',
      (id, at) => (at < 3 ? only(2, down(2)) : behind)(id, at),
      TOO_SOON,
    ],
    [
      'a follower that has missed two samples of writes',
      (id, at) => id !== 2 && at > 2 && { sample: { zxid: ZXID + 1n } },
      TOO_SOON,
    ],
    [
      'a follower that has missed one',
      (id, at) => id !== 2 && at > 3 && { sample: { zxid: ZXID + 1n } },
      same,
    ],
    ['a match 90 seconds ago', busy([0, 20], [0, 5]), same, { seconds: [10, 100] }],
    ['a match before that', busy([0, 20], [0, 5]), TOO_SOON, { seconds: [0, 91] }],
  ]);
});

describe('"Serving clients"', () => {
  const noAnswer = 'violated: Clients get no answer from s2.';
  /** The leader still counts server 2, which has been silent since the sample with this index. */
  const frozen =
    (from: number): Script =>
    (id, at) =>
      id === 2 ? at >= from && { member: silent } : counting(2);
  const discovered = (member: MemberSample): Change => ({
    member,
    address: { isDiscovered: true },
  });
  judges('serving', [
    ['a whole ensemble', whole, 'confirmed: A test session opened on servers 1, 2, 3.'],
    [
      'leaderServes=no',
      only(1, { member: electing('s1') }),
      'confirmed: A test session opened on servers 2, 3.',
    ],
    ['no leader', leaderless, NO_LEADER],
    ['a voter that is down', only(2, down(2)), 'violated: Refused.'],
    ['an observer that is down', only(4, down(4)), 'violated: Refused.', { members: OBSERVED }],
    [
      'a dead address beside a standalone server',
      (id) => (id === 1 ? standalone : down(2)),
      noAnswer,
      { ...ALONE, asked: [1, 2] },
    ],
    [
      'a dead observer beside the only voter',
      only(2, down(2)),
      'violated: Refused.',
      { members: listOf(1), asked: [1, 2] },
    ],
    ['silence in two samples', frozen(3), TOO_SOON],
    ['silence in three', frozen(2), noAnswer],
    [
      'a server that we may not ask',
      only(2, { member: notAsked('s2') }),
      `unknown: Server 2 could not be checked. not asked. ${USE_ADDRESSES}`,
    ],
    [
      'two faults',
      (id) => (id === 2 ? down(2) : id === 3 && { selfReport: failed(2) }),
      'violated: Refused. Clients get no answer from s3.',
    ],
    ['one timeout', only(2, { selfReport: failed(1) }), 'pending: No session.'],
    ['two timeouts', only(2, { selfReport: failed(2) }), noAnswer],
    [
      'two timeouts everywhere',
      all({ selfReport: failed(2) }),
      'violated: s1 reports its status, but sessions there time out.',
      { members: 1 },
    ],
    [
      'one untrusted certificate',
      only(2, { member: untrusted }),
      'violated: TLS fails on server 2, but works on servers 1, 3.',
    ],
    [
      'a certificate without a discovered name',
      only(2, discovered(untrusted)),
      `unknown: Server 2 could not be checked. Untrusted. ${USE_ADDRESSES}`,
    ],
    [
      'a certificate without a discovered name that another has',
      (id) => (id === 2 ? discovered(untrusted) : { address: { isDiscovered: id === 3 } }),
      'violated: TLS fails on server 2, but works on servers 1, 3.',
    ],
    [
      'one rejected sign-in',
      only(2, { selfReport: rejected }),
      'violated: Sign-in fails on server 2, but works on servers 1, 3.',
    ],
    [
      'a sign-in that no other server has tested',
      (id) => (id === 2 ? { selfReport: rejected } : { session: { isWithheld: true } }),
      'unknown: No session. Read the log of server 2.',
    ],
  ]);
});

describe('"Writes succeed"', () => {
  const committed = (second: number) =>
    `confirmed: A transaction was committed at ${formatTime(1_000 * second, 0)}.`;
  const stalled = 'violated: Nothing is being committed.';
  const unproven = { session: { hasCommitted: false } };
  /** Every zxid advances once, just before the sample with this index. */
  const advancing =
    (index: number, change: Change = unproven): Script =>
    (_, at) => ({ ...change, sample: { zxid: at < index ? ZXID : ZXID + 1n } });
  const timed = (commitMs: number, at = 0): Change => ({ session: { commitMs, at } });
  /** Requests wait, and the last sample tells of one timeout, of probes that began at second 3. */
  const queued: Script = (_, at) => ({
    values: { outstanding_requests: 1 },
    ...(at === 4 && { selfReport: failed(1, 3_000) }),
  });
  const unexplained = 'pending: No session. No session. No session.';
  judges('commits', [
    ['one timeout while requests wait', queued, stalled],
    ['one timeout while our process paused', queued, unexplained, { seconds: [0, 1, 2, 12, 13] }],
    [
      'one timeout while our link was down',
      (id, at) => (at === 2 ? down(id) : queued(id, at)),
      unexplained,
    ],
    [
      'one timeout in an election',
      (id, at) => (at === 2 ? leaderless : queued)(id, at),
      unexplained,
    ],
    [
      'one timeout while nothing waits',
      (id, at) => ({ ...queued(id, at), values: {} }),
      unexplained,
    ],
    [
      'one timeout after the session was committed',
      (id, at) => advancing(2, queued(id, at) || {})(id, at),
      unexplained,
    ],
    ['no leader', leaderless, NO_LEADER],
    ['a commit of ours 90 seconds ago', whole, committed(0), { seconds: [0, 90] }],
    ['an older one', whole, TOO_SOON, { seconds: [0, 91] }],
    ['sessions that committed nothing', all(unproven), TOO_SOON],
    ['a zxid that advances', advancing(2), committed(2)],
    ['an advance 90 seconds ago', advancing(1), committed(10), { seconds: [10, 20, 100] }],
    ['an older one', advancing(1), TOO_SOON, { seconds: [10, 20, 101] }],
    [
      'an advance before the last election',
      (id, at) => (at === 3 ? leaderless : advancing(1))(id, at),
      TOO_SOON,
    ],
    [
      'a new epoch',
      (_, at) => ({ ...unproven, sample: { zxid: at < 2 ? ZXID : 3n << 32n } }),
      TOO_SOON,
    ],
    [
      'a server that returns with a higher zxid',
      (id, at) => (id !== 2 ? unproven : at < 2 ? down(2) : advancing(0)(id, at)),
      TOO_SOON,
    ],
    [
      'one timeout everywhere',
      all({ selfReport: failed(1) }),
      'pending: No session. No session. No session.',
    ],
    [
      'timeouts everywhere, twice on one server',
      (id) => ({ selfReport: failed(id === 2 ? 2 : 1) }),
      stalled,
    ],
    ['timeouts on one server', only(2, { selfReport: failed(2) }), committed(0)],
    ['timeouts, then an advance', advancing(3, { selfReport: failed(2, 4_000) }), committed(4)],
    ['an advance, then timeouts', advancing(2, { selfReport: failed(2, 4_000) }), stalled],
    [
      'an advance, then one timeout',
      advancing(2, { selfReport: failed(1) }),
      'pending: No session. No session. No session.',
    ],
    [
      'an advance, then sessions that are turned down',
      advancing(2, { selfReport: failed(0) }),
      committed(2),
    ],
    ['the slowest commit', (id) => timed(10 * id), 'confirmed: A commit took 30 ms.'],
    [
      'a distant observer',
      (id) => timed(id === 4 ? 900 : 5),
      'confirmed: A commit took 5 ms.',
      { members: OBSERVED },
    ],
    [
      'only the times of the last 90 seconds',
      (id) => (id === 2 ? timed(900, 9_000) : timed(5, 10_000)),
      'confirmed: A commit took 5 ms.',
      { seconds: [0, 100] },
    ],
  ]);
});

it('judges only the servers that a rollout asks about', () => {
  const samples = observe(only(2, down(2)));
  expect(judgeClaims({ samples }, ['s1', 's3']).serving.claim.status).toBe('confirmed');
  expect(judgeClaims({ samples }, ['s1', 's2']).serving.claim.status).toBe('violated');
});
