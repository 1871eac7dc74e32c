import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  chooseNextStep,
  describeVerdict,
  problemsOfReport,
} from '../../../../../src/domain/findings/answer';
import { verdictOf } from '../../../../../src/domain/findings/report';
import { formatSummary } from '../../../../../src/domain/findings/reportText';
import { checkServers } from '../../../../../src/domain/health/rules/serverRules';
import { effort } from '../../../../tools/vitest/long';
import { electing, failingWith } from '../monitoring/samples';
import { type Change, check, failed, observe, ZXID } from './claims/ensembles';
import { findingsOf, observeThree } from './observations';

const STATES: Record<string, (address: string, at: number) => Change> = {
  x: (address) => ({ member: failingWith(address, 'closedPort') }),
  h: (address) => ({ member: failingWith(address, 'hangUp') }),
  t: (address) => ({ member: failingWith(address, 'timeout') }),
  c: (address) => ({ member: failingWith(address, 'connectTimeout') }),
  e: (address) => ({ member: electing(address) }),
  n: () => ({ sample: { zxid: ZXID + (1n << 32n) } }),
  q: () => ({ values: { outstanding_requests: 900, packets_sent: 1 } }),
  s: (_, at) => ({ selfReport: failed(2, at) }),
};

/**
 * Checks after every sample, and returns the last report. Each word is a sample, with one of
 * `STATES` per server, or a dot if it works. A number before it is a sleep of that many seconds.
 */
function watch(
  timeline: string,
  { isForwardable = true, isAllLocal = false, keepSince = Infinity } = {},
) {
  const words = timeline.trim().split(/ +/);
  let clock = 0;
  const seconds = words.map((word) => (clock += Number.parseInt(word, 10) || 2));
  const samples = observe(
    (id, index) => {
      const at = 1_000 * (seconds[index] ?? 0);
      return { session: { at }, ...STATES[words[index]?.at(id - 4) ?? '']?.(`s${id}`, at) };
    },
    { seconds },
  );
  const rest = { details: new Map(), isForwardable, isAllLocal };
  return samples.reduce(
    ({ episodes }, _, index) =>
      checkServers({ ...rest, samples: samples.slice(0, index + 1) }, { episodes, keepSince }),
    check([]),
  );
}

const CALM = ' ... ... ... ... ';
const OVERLOAD = 'qqq '.repeat(6);
const PAUSE = '.t. '.repeat(3);

describe('a generated timeline', () => {
  const lasting = (min: number, max: number, ...words: string[]) =>
    fc
      .tuple(fc.constantFrom(...words), fc.integer({ min, max }))
      .map(([word, count]) => `${word} `.repeat(count));
  const routine = fc.oneof(
    lasting(1, 4, 'eee'),
    lasting(1, 9, 'xxx', 'hhh', 'ttt', 'ccc'),
    lasting(1, 9, 'ttt').map((hang) => `.t. ${hang} ..t`),
    fc.constantFrom('60ttt', '3600ccc ccc', 'eee 60eee'),
  );
  const restart = lasting(1, 9, '..x').map((down) => `${down} ..e ... .x. .e. ... xhh xee e..`);
  const labeled = (rule: string | undefined, texts: fc.Arbitrary<string>) =>
    texts.map((text) => ({ rule, text }));
  const harmful = fc.oneof(
    labeled('overloaded', lasting(4, 9, 'qqq', '.q.')),
    labeled('not-committing', lasting(1, 9, 'sss')),
    labeled('quorum-lost', lasting(5, 9, 'eee', 'ecc')),
    labeled('server-paused', lasting(2, 5, '.t.')),
  );
  // A third restart would be a crash loop.
  const timelines = fc
    .tuple(
      ...[labeled(undefined, routine), labeled(undefined, restart), harmful].map((kind) =>
        fc.array(kind, { maxLength: 2 }),
      ),
    )
    .chain((kinds) => fc.shuffledSubarray(kinds.flat(), { minLength: kinds.flat().length }));
  const play = (events: readonly { text: string }[], end = '') =>
    watch(CALM + events.map(({ text }) => text + CALM).join('') + end, { keepSince: 0 });

  it('ends with exactly the harm in it, and with every claim that a rollout needs', () => {
    fc.assert(
      fc.property(timelines, (events) => {
        const report = play(events);
        const harms = new Set(events.flatMap(({ rule }) => rule ?? []));
        expect(
          problemsOfReport(report)
            .map(({ rule }) => rule)
            .sort(),
        ).toEqual([...harms].sort());
        expect(verdictOf(report)).toBe(harms.size > 0 ? 'warning' : 'healthy');
        expect(report.claims?.filter(({ status }) => status !== 'confirmed')).toEqual([]);
        expect(chooseNextStep(report)).toBeUndefined();
      }),
      { numRuns: effort(8, 100) },
    );
  });

  it('changes neither the answer, the cause nor the next step of a later fault', () => {
    fc.assert(
      fc.property(timelines, lasting(5, 5, '.c.', 'ecc', 'ttt', 'ccc', 'qqq'), (events, fault) => {
        const [after, alone] = [play(events, fault), play([], fault)].map((report) => [
          describeVerdict(report),
          chooseNextStep(report),
          problemsOfReport(report).flatMap(({ isOver, cause }) => (isOver ? [] : [cause])),
        ]);
        expect(after).toEqual(alone);
      }),
      { numRuns: effort(8, 100) },
    );
  });
});

it.each([OVERLOAD, PAUSE])('forgets "%s" after 15 minutes, unless a check still runs', (harm) => {
  const after = (seconds: number, keepSince = Infinity) =>
    verdictOf(watch(`${CALM}${harm}${CALM}${seconds}...${CALM}`, { keepSince }));
  expect([after(860), after(900), after(9_000, 0)]).toEqual(['warning', 'healthy', 'warning']);
});

it.each(['exx ', 'xxx ', 'ttt '])(
  'dates an outage (%s), and no longer says to start servers',
  (word) => {
    const report = watch(CALM + word.repeat(11) + CALM, { isForwardable: false });
    expect(describeVerdict(report)).toMatch(/^Working now\. Earlier \([\d:]+:10–[\d:]+:30\): /);
    expect(report.findings[0]?.remedy).toEqual([
      { text: "Look up that time in the servers' logs." },
    ]);
  },
);

it('keeps separate outages apart, and gives the times and text of the longest', () => {
  const outages = fc.uniqueArray(
    fc.record({ word: fc.constantFrom('eee ', 'ecc '), count: fc.integer({ min: 6, max: 12 }) }),
    { minLength: 2, maxLength: 3, selector: ({ count }) => count },
  );
  fc.assert(
    fc.property(outages, (all) => {
      const longest = all.reduce((a, b) => (b.count > a.count ? b : a));
      const play = (shown: typeof all) =>
        watch(
          CALM +
            all
              .map((one) => (shown.includes(one) ? one.word : '... ').repeat(one.count) + CALM)
              .join(''),
        );
      const [alone] = problemsOfReport(play([longest]));
      const title = alone?.title.replace(')', `, the worst of ${all.length} incidents)`);
      const report = play(all);
      const summary = formatSummary('zk', report);
      expect(describeVerdict(report)).toBe(`Working now. ${title}`);
      expect(summary).toContain(title);
      expect(summary.includes('Latest')).toBe(longest !== all.at(-1));
    }),
    { numRuns: effort(8, 100) },
  );
});

it.each([
  [2, []],
  [8, ['quorum-lost']],
])('after %i samples without a leader behind a load balancer, remembers %j', (count, rules) => {
  const samples = observe(
    (_, index) => ({
      address: { isShared: true },
      ...(index > 1 && index <= 1 + count && { member: electing('s1') }),
    }),
    { asked: [1], seconds: Array.from({ length: 14 }, (_, index) => 2 * index) },
  );
  const report = samples.reduce(
    (memory, _, index) =>
      checkServers({ details: new Map(), samples: samples.slice(0, index + 1) }, memory),
    check([]),
  );
  expect(problemsOfReport(report).map(({ rule }) => rule)).toEqual(rules);
});

it.each(['xxx ', 'hhh '])(
  'remembers long silence at local ports (%s) only if the epoch changed',
  (word) => {
    const after = (count: number, end: string) =>
      verdictOf(watch(CALM + word.repeat(count) + end.repeat(4), { isAllLocal: true }));
    expect([after(9, 'nnn '), after(9, '... '), after(3, 'nnn ')]).toEqual([
      'warning',
      'healthy',
      'healthy',
    ]);
  },
);

it('prints the past below a present that is unknown', () => {
  expect(
    formatSummary('zk', watch(`${CALM}${OVERLOAD}${CALM}ccc`, { isForwardable: false })),
  ).toMatch(/^zk: health unknown.*\nWarning: Earlier .*Requests queue up/s);
});

it.each([
  [false, 1],
  [true, 0],
])(
  'takes a lone server’s silence for a pause, except through a tunnel (%s)',
  (isForwardable, count) => {
    const seen = observeThree(6, (index) =>
      index === 2 || index === 3
        ? failingWith('s1', 'timeout')
        : { role: 'standalone', values: { cnt_jvm_pause_time_ms: 0 } },
    );
    const samples = seen.samples.map(({ at, members }) => ({ at, members: members.slice(0, 1) }));
    expect(findingsOf('server-paused', { ...seen, samples, isForwardable })).toHaveLength(count);
  },
);

it('does not blame a death on rejections that had stopped', () => {
  const seen = observeThree(14, (index, id) =>
    id === 1 && index > 9
      ? failingWith('s1', 'closedPort')
      : { values: { connection_rejected: Math.min(index, 1) } },
  );
  expect(
    problemsOfReport(checkServers(seen)).map(({ severity, rule }) => `${severity} ${rule}`),
  ).toEqual(['warning quorum-at-risk', 'warning connection-limit']);
});
