import { describe, expect, it } from 'vitest';
import type { Finding, HealthClaim } from '../../../../../../src/domain/findings/finding';
import { toSteps, type RuleFinding } from '../../../../../../src/domain/findings/rule';
import { roleOf } from '../../../../../../src/domain/health/monitoring/ensembleSample';
import { describeAffected } from '../../../../../../src/domain/health/monitoring/serverNames';
import { absorb, foldCauses } from '../../../../../../src/domain/health/rules/claims/causes';
import { judgeClaims } from '../../../../../../src/domain/health/rules/claims/claims';
import { checkServers } from '../../../../../../src/domain/health/rules/serverRules';
import { electing, listOf } from '../../monitoring/samples';
import {
  all,
  type Change,
  check,
  down,
  failed,
  OBSERVED,
  observe,
  only,
  rejected,
  type Script,
  type Setup,
  silent,
  standalone,
  ZXID,
} from './ensembles';

function findingOf(id: HealthClaim['id'], script: Script, setup?: Setup) {
  const [outcome] = judgeClaims({ samples: observe(script, setup) })[id].outcomes;
  const finding = outcome && 'severity' in outcome ? outcome : expect.unreachable();
  return { ...finding, steps: toSteps(finding.remedy).map(({ text }) => text) };
}

/** Matches texts that begin with these words. */
const starting = (...texts: string[]): unknown[] =>
  texts.map((text): unknown => expect.stringMatching(`^${text}`));

describe('the finding about a split', () => {
  it.each<[Script, string]>([
    [only(3, { role: 'leader' }), 's1 is a leader. s3 is a leader.'],
    [
      only(3, standalone),
      's3 is standalone. The members on s1, s2 are [1, 2, 3]. The members on s3 are []. One more failure stops the ensemble, so don’t restart a working voter.',
    ],
    [
      all({ ...standalone, address: { isShared: true } }),
      's1 leads to several servers, and at least one is standalone. s2 leads to several servers, and at least one is standalone. s3 leads to several servers, and at least one is standalone.',
    ],
    [
      only(3, { session: { sessionId: (2n << 56n) + (1n << 30n) } }),
      's2 has the ID 2. s3 has the ID 2.',
    ],
    [
      only(3, { sample: { zxid: (7n << 32n) | 3n } }),
      'The epoch is 2 on s1, s2. The epoch is 7 on s3.',
    ],
  ])('names each side (%#)', (script, evidence) => {
    expect(findingOf('one-ensemble', script)).toMatchObject({
      severity: 'error',
      evidence,
      steps: starting('Compare', 'Back up'),
    });
  });

  it('is a warning if only the lists differ', () => {
    expect(findingOf('one-ensemble', only(3, { session: { list: OBSERVED } }))).toMatchObject({
      severity: 'warning',
      evidence:
        'A change of members may be unfinished. The members on s1, s2 are [1, 2, 3]. The members on s3 are [1, 2, 3, 4 (observer)].',
      steps: starting('If a change .* correct the server.N lines'),
      servers: ['s3'],
    });
  });

  it('blames the files if the leader is known to run with another list', () => {
    expect(findingOf('one-ensemble', only(1, { session: { list: OBSERVED } })).steps).toEqual(
      starting('If a change .* correct the server.N lines'),
    );
  });
});

it.each<[string, Script, string | undefined]>([
  ['a standalone server', only(3, standalone), 'Affected: server 3.'],
  [
    'a lost quorum',
    (id) => (id > 1 ? down(id) : { member: electing('s1') }),
    'Affected: servers 2, 3.',
  ],
  ['a title that has the name', only(2, { sample: { zxid: ZXID - 1n } }), undefined],
  ['all servers', all(standalone), undefined],
])('names the servers of a folded row: %s', (_, script, expected) => {
  const samples = observe(script);
  const { title, servers = [] } = check(samples).findings[0] ?? expect.unreachable();
  expect(describeAffected(title, servers, samples[0]?.members ?? [])).toBe(expected);
});

describe('the finding about missing members', () => {
  const outside = (id: number): Change => ({ member: electing(`s${id}`) });

  it.each<[string, Script, Setup, object]>([
    [
      'a voter that is down',
      only(2, down(2)),
      {},
      {
        claim: 'all-present',
        shortTitle: 'Server 2 is not serving',
        evidence:
          'Refused. Unless only the client port is affected, one more failure stops the ensemble, so don’t restart a working voter.',
        steps: [
          'Start server 2. If ZooKeeper is running there, check clientPort, clientPortAddress and the network.',
          'Read the log of server 2.',
        ],
      },
    ],
    [
      'one that runs',
      only(2, outside(2)),
      { members: 5 },
      {
        evidence: 's2 is running, but not in the quorum. The quorum survives 1 more failure.',
        steps: starting('Read the log of server 2.', 'Compare the servers’'),
      },
    ],
    [
      'one of each',
      (id) => (id === 2 ? down(2) : id === 3 && outside(3)),
      { members: 5 },
      {
        shortTitle: '2 voters are not serving',
        steps: starting('Start server 2', 'Compare the servers’', 'Read the log of servers 2, 3'),
      },
    ],
    [
      'one that the leader misses',
      only(1, { values: { synced_followers: 1 } }),
      {},
      {
        evidence:
          "The leader has too few followers in sync, and doesn't say which. One more failure stops the ensemble, so don’t restart a working voter.",
        steps: starting('Start the members'),
      },
    ],
    [
      'a voter and an observer',
      (id) => id > 2 && down(id),
      { members: OBSERVED },
      {
        servers: ['s3', 's4'],
        evidence:
          'Refused. Unless only the client port is affected, one more failure stops the ensemble, so don’t restart a working voter. Observer not serving: s4. Refused. Observers do not vote.',
      },
    ],
    [
      'an observer',
      only(4, down(4)),
      { members: OBSERVED },
      { severity: 'warning', steps: starting('Start server 4', 'Read the log') },
    ],
    [
      'a voter that observes',
      only(2, { role: 'observer' }),
      {},
      { steps: starting('If a change', 'If a server without a vote', 'Otherwise, correct') },
    ],
    [
      'an election',
      (id, at) => at === 4 && outside(id),
      {},
      { severity: 'warning', chart: 'elections', steps: starting('Wait') },
    ],
  ])('describes %s', (_, script, setup, expected) => {
    expect(findingOf('all-present', script, setup)).toMatchObject(expected);
  });

  it.each([
    [
      'a voter and an observer',
      { ...OBSERVED, members: OBSERVED.members.filter(({ id }) => id === 1 || id === 4) },
      'Run at least three',
    ],
    [
      'a voter that outweighs two',
      { ...listOf(1, 2, 3), votes: { groups: [[1, 2, 3]], weights: new Map([[1, 5]]) } },
      'Change the groups',
    ],
  ])('warns about %s, but reports no outage', (_, members, step) => {
    expect(findingOf('all-present', all({}), { members })).toMatchObject({
      claim: undefined,
      isOutage: false,
      steps: starting(step),
    });
  });

  it('does not warn about a single server', () => {
    expect(check(observe(all({}), { members: 1 })).findings).toEqual([]);
  });
});

describe('the finding about data', () => {
  it('gives both counts', () => {
    expect(findingOf('same-data', only(2, { sample: { znodesAtZxid: 9 } })).evidence).toBe(
      'Server 2 has 9 znodes at zxid 0x200000064. Server 1 has 500 znodes at zxid 0x200000064.',
    );
  });

  it('treats a lag as an outage, which a cause may explain', () => {
    expect(findingOf('same-data', only(2, { sample: { zxid: ZXID - 1n } }))).toMatchObject({
      isOutage: true,
      steps: ['Check the CPU, disk and network of server 2.'],
    });
  });
});

describe('the finding about service', () => {
  const counting = { values: { synced_followers: 2 } };

  it('passes on the advice of an error, and else asks for the log', () => {
    const advised = { member: { ...silent, advice: 'Open the port.' } };
    const script: Script = (id) => (id === 2 ? advised : counting);
    expect(findingOf('serving', script).steps).toEqual(
      starting('Check the process, clientPort, clientPortAddress', 'Open the port.'),
    );
    expect(
      findingOf('serving', (id, at) => (id === 3 ? { selfReport: failed(2) } : script(id, at))),
    ).toMatchObject({
      evidence: 'Silent. s3 reports its status, but sessions there time out.',
      cause: expect.not.stringContaining('paused') as unknown,
      remedy: [
        { isCaution: true },
        { text: 'Open the port.' },
        { text: 'Read the log of server 3.', asksForLog: true },
      ],
    });
  });

  it('says what to compare after a rejected sign-in', () => {
    expect(findingOf('serving', only(2, { selfReport: rejected })).steps).toEqual(
      starting("Compare the servers' JAAS files"),
    );
  });

  it('describes a stall', () => {
    expect(findingOf('commits', all({ selfReport: failed(2) }), { members: 1 })).toMatchObject({
      evidence: 's1 reports its status, but sessions there time out. The zxid is not advancing.',
      remedy: [{ asksForLog: true }],
      chart: 'writes',
    });
  });

  it.each([
    [[2], [1, 2, 3], 2],
    [[2, 3], [1, 2, 3], 1],
    [[2], [2], 2],
  ])('blames slow commits through %j of %j on server %i', (slow, asked, suspect) => {
    const script: Script = (id) => ({ session: { commitMs: slow.includes(id) ? 900 : 5 } });
    expect(findingOf('commits', script, { asked })).toMatchObject({
      steps: [`Check the CPU, disk and network of server ${suspect}.`],
      chart: 'writeTime',
    });
  });
});

it('reports each unknown claim as an essential gap', () => {
  const { claims = [], notChecked } = check([]);
  expect(claims.map(({ id }) => id)).toEqual([
    'one-ensemble',
    'all-present',
    'same-data',
    'serving',
    'commits',
  ]);
  const gap = {
    isEssential: true,
    reason: 'The servers haven’t been monitored for long enough. Check again in a few seconds.',
  };
  expect(notChecked.filter(({ isClaim }) => isClaim)).toMatchObject(claims.map(() => gap));
});

describe('causes', () => {
  const base = { system: 'zookeeper', severity: 'warning', evidence: '', paths: [] } as const;
  const outage: Finding = {
    ...base,
    rule: 'not-serving',
    title: 'Out',
    isOutage: true,
    servers: ['s1', 's2'],
    remedy: [{ text: 'Start it.' }],
  };
  const pause: Finding = {
    ...base,
    rule: 'server-paused',
    title: 'Paused',
    isCause: true,
    servers: ['s2'],
    remedy: [{ text: 'Tune it.' }],
  };

  it.each<[string, Partial<Finding>, Partial<Finding>, boolean]>([
    ['on one of its servers', {}, {}, true],
    ['on another server', { servers: ['s3'] }, {}, false],
    ['on no server', { servers: undefined }, {}, false],
    ['on any server, if commits stall', { servers: ['s3'] }, { rule: 'not-committing' }, true],
    ['that are over', { isOver: true }, {}, false],
    ['that are harmless', { severity: 'info' }, {}, false],
    ['beside a finding that is no outage', {}, { isOutage: false }, false],
  ])('%s', (_, cause, effect, isFolded) => {
    const findings = [
      { ...pause, ...cause },
      { ...outage, ...effect },
    ];
    expect(foldCauses(findings)).toHaveLength(isFolded ? 1 : 2);
  });

  it('lend the outage their severity, and the first one’s remedy and actions', () => {
    const first = { ...pause, cause: 'GC.', tile: 'latency', operation: 'restart' } as const;
    const second = {
      ...pause,
      title: 'Slow',
      severity: 'error',
      remedy: [{ text: 'No.' }],
    } as const;
    expect(foldCauses([first, second, outage])).toMatchObject([
      {
        title: 'Out',
        severity: 'error',
        cause: 'Paused. Slow. GC.',
        remedy: [{ text: 'Tune it.' }, { text: 'Start it.' }],
        tile: 'latency',
        operation: 'restart',
      },
    ]);
    expect(
      foldCauses([pause, { ...outage, tile: 'quorum', operation: 'rebalance' }]),
    ).toMatchObject([
      { severity: 'warning', cause: 'Paused.', tile: 'quorum', operation: 'rebalance' },
    ]);
  });

  it('never put a destructive step before a harmless one', () => {
    const wipe = { text: 'Wipe it.', destroys: 'Its data.' };
    const finding: RuleFinding = { ...outage, remedy: [...outage.remedy, wipe] };
    expect(toSteps(absorb(finding, [pause, outage]).remedy).map(({ text }) => text)).toEqual([
      'Start it.',
      'Tune it.',
      'Wipe it.',
    ]);
  });
});

it.each<[string, Change, string[]]>([
  ['a stray standalone server', { ...standalone, sample: { zxid: 5n } }, []],
  ['an earlier epoch', { sample: { zxid: (1n << 32n) | 5n } }, ['New leader at']],
])('names no load balancer as elected after %s', (_, before, titles) => {
  const samples = observe(
    (_id, index) => ({ ...(index < 2 && before), address: { isShared: true } }),
    { asked: [1] },
  );
  const elections = check(samples).findings.filter(({ rule }) => rule === 'leader-elected');
  expect(elections.map(({ title }) => title)).toEqual(starting(...titles));
});

it('asks about an election unless our own rollout stopped the leader', () => {
  const samples = observe((_id, index) => index < 2 && { sample: { zxid: (1n << 32n) | 5n } });
  const { at = 0, members = [] } = samples[1] ?? {};
  const counts = members.map((member) => {
    const plannedStops = [{ id: member.id ?? 0, at }];
    const { findings } = checkServers({ samples, details: new Map(), plannedStops });
    return `${roleOf(member)}: ${findings.find(({ rule }) => rule === 'leader-elected')?.remedy.length}`;
  });
  expect(counts.sort()).toEqual(['follower: 1', 'follower: 1', 'leader: 0']);
});
