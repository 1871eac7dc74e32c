/**
 * Breaks, slows or merely uses real ensembles, and compares `zkw check`, without and with the
 * servers' logs, with an independent oracle. `test/README.md` says how to choose the rounds. Each
 * is saved in `test/output/campaign/rounds/`, so batches add up to one summary.
 */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { afterAll, describe, test, vi } from 'vitest';
import { runCheck } from '../../../../src/services/health/check/runCheck';
import { seededRandom } from '../../../simulation/random';
import { seedFrom } from '../../../tools/long';
import type { ConfigLines } from '../../../tools/zookeeper/config.mjs';
import { keepBusy, openSessions, watch } from '../incidents/scene';
import { type FaultName, FAULTS, KINDS, MILD, ROUTINE, SLOW } from './faults';
import { brokenClaims, type Checked, isWhole, Lab, type Listing, type Truth } from './lab';

const OUTPUT = join(import.meta.dirname, '../../../output/campaign');
const SAVED = join(OUTPUT, 'rounds');

/** The most findings that a single fault should cause. */
const TARGET = 2;

/** The rounds that the unit tests replay. */
const RECORDED = [4, 5, 16, 19, 28, 43];

const VARIANTS: readonly ConfigLines[] = [
  ...[{}, {}, {}, { 'digest.enabled': false }, { leaderServes: 'no' }],
  { localSessionsEnabled: true, localSessionsUpgradingEnabled: true },
];

/** The claim that a rule reports on. */
const CLAIM_OF: Readonly<Record<string, string>> = {
  'ensemble-split': 'one-ensemble',
  'quorum-at-risk': 'all-present',
  'data-differs': 'same-data',
  'digest-mismatch': 'same-data',
  'not-serving': 'serving',
  'not-committing': 'commits',
  'quorum-lost': 'all-present',
};

const namesOf = (table: object) => Object.keys(table) as FaultName[];

function planRound(seed: number) {
  const random = seededRandom(seed);
  const pick = <T>(items: readonly T[]): T => items[Math.floor(random() * items.length)] as T;
  // The last digit decides, so that any ten seeds in a row have the same mix.
  const single = seed % 10 < 3 ? ROUTINE : seed % 10 === 7 ? SLOW : undefined;
  const names = namesOf(single ?? FAULTS);
  const pool = !single && random() < 0.25 ? MILD : names;
  const chosen = [pick(pool), !single && random() < 0.4 && pick(pool)];
  return {
    title: `seed ${seed}`,
    seed,
    // Role 0 is the first leader.
    faults: names
      .filter((name) => chosen.includes(name))
      .map((name) => ({ name, role: pick([0, 1, 2]) })),
    words: pick(['srvr', '*']),
    access: pick(['all', 'all', 'one', 'haproxy'] as const),
    entry: pick([1, 2, 3]),
    listing: pick<Listing>(['plain', 'plain', 'with client ports', 'hidden']),
    variant: pick(VARIANTS),
    isBusy: random() < 0.4,
  };
}

type Plan = ReturnType<typeof planRound>;

/** Plans one kind alone, where a check can see everything. The seed picks the server and the load. */
function planKind(name: FaultName, seed: number): Plan {
  if (!(name in KINDS)) throw new Error(`"${name}" is none of ${namesOf(KINDS).join(', ')}`);
  const plan = planRound(seed + namesOf(KINDS).indexOf(name));
  const faults = [{ name, role: plan.entry - 1 }];
  const setup = { words: '*', access: 'all', listing: 'plain', variant: {} } as const;
  return { ...plan, ...setup, title: name, seed, faults };
}

function planRounds(): Plan[] {
  const { ZKW_KINDS, ZKW_SEEDS, ZKW_ROUNDS = 60 } = process.env;
  const first = seedFrom('ZKW_SEED');
  const groups: Record<string, object> = {
    all: KINDS,
    faults: FAULTS,
    slow: SLOW,
    routine: ROUTINE,
  };
  const kinds = ZKW_KINDS?.split(',').flatMap((word) => namesOf(groups[word] ?? { [word]: true }));
  const seeds =
    ZKW_SEEDS?.split(',').map(Number) ??
    Array.from({ length: Number(ZKW_ROUNDS) }, (_, i) => first + i);
  return kinds?.map((name) => planKind(name, first)) ?? seeds.map(planRound);
}

/** Returns the findings that fail a check. */
const alarmsOf = ({ findings }: Checked) =>
  findings.filter(({ severity, isAdvice }) => severity !== 'info' && !isAdvice);

/** Returns the servers that a title names, by ID or by address. */
const serversIn = (title: string): number[] =>
  [
    ...title.matchAll(/\bservers? (\d(?:, \d)*)\b(?!\.\d)|\b(?:127\.\d+\.\d+\.|zk)(\d)\b/gi),
  ].flatMap(([, ids, host]) => (ids ?? host ?? '').split(', ').map(Number));

/** Returns `right`, or why the check is `wrong` or `unscored`. */
function score(plan: Plan, truth: Truth, checked: Checked): string {
  const { code, claims } = checked;
  const having = (status: string) => claims.filter((c) => c.status === status).map(({ id }) => id);
  const alarms = alarmsOf(checked);
  const broken = brokenClaims(truth);
  if (broken.length === 0) {
    // From outside, a leader with `leaderServes=no` looks like a server without a quorum.
    if (plan.access === 'one' && truth.servers[plan.entry - 1]?.mode === 'not serving')
      return code === 0 ? 'wrong: passed although no client can connect' : 'right';
    if (code === 1 || having('violated').length > 0) {
      const isAboutPace = alarms.every(({ rule }) => CLAIM_OF[rule] === 'commits');
      if (truth.pace === 'unclear' && isAboutPace && having('violated').length === 0)
        return 'unscored: writes were neither fast nor slow';
      const said = new Set([...alarms.map(({ rule }) => rule), ...having('violated')]);
      return `wrong: a whole ensemble got ${[...said].join()}`;
    }
    const isProven = having('confirmed').length === 5 && code === 0;
    return isProven || plan.access !== 'all' ? 'right' : 'wrong: not proven with every address';
  }
  // An isolated server can't show whether the other servers commit.
  if (
    !broken.includes('commits') &&
    having('violated').includes('commits') &&
    plan.access !== 'one'
  )
    return 'wrong: a total outage was reported while the ensemble commits';
  const [first] = alarms;
  const claim = first && CLAIM_OF[first.rule];
  const isBlamed =
    (claim !== undefined && truth.claims[claim] !== null && broken.includes(claim)) ||
    serversIn(first?.title ?? '').some((n) => truth.blamed.includes(n)) ||
    (first !== undefined && plan.faults.some(({ name }) => KINDS[name].rule === first.rule));
  // An unrelated warning, such as one about the restart, must not pass for a detection.
  const isDetected = code !== 0 && (having('confirmed').length < 5 || truth.pace === 'slow');
  if (isDetected) {
    if (first) return isBlamed ? 'right' : `wrong: the oracle doesn't share ${first.rule}`;
    // Without conf, a leader's wrong list can't be told from its snapshot's.
    if (claims.some(({ evidence }) => String(evidence).includes('from its snapshot')))
      return 'right';
    return plan.access === 'all' ? 'wrong: no finding with every address' : 'right';
  }
  // A standalone server names no others. It may pass if it takes writes, but not as an ensemble.
  const entry = truth.servers[plan.entry - 1];
  if (plan.access === 'one' && entry?.mode === 'standalone' && entry.writeMs !== null) {
    const { evidence } = claims.find(({ id }) => id === 'all-present') ?? {};
    return String(evidence).includes('standalone')
      ? 'right'
      : 'wrong: a standalone server passed as an ensemble';
  }
  const counts = new Set(truth.servers.map(({ count }) => count).filter((n) => n !== null));
  const hasDigests = plan.words === '*' && plan.variant['digest.enabled'] !== false;
  if (broken.join() === 'same-data' && counts.size === 1 && !hasDigests) {
    return 'unscored: only the values differ, and no digest is available';
  }
  return `wrong: passed in spite of ${truth.pace === 'slow' ? 'slow writes' : broken.join()}`;
}

interface Round {
  readonly plan: Plan;
  readonly seconds: number;
  readonly truth: Truth;
  readonly checks: readonly (Checked & { readonly logs: string; readonly result: string })[];
}

vi.setConfig({ maxConcurrency: Number(process.env['ZKW_AT_ONCE'] ?? 3) });

describe.concurrent('the fault campaign', () => {
  test.for(planRounds().map((plan) => [plan.title, plan] as const))(
    '%s',
    { timeout: 600_000 },
    async ([title, plan], { expect, onTestFinished: defer }) => {
      const began = Date.now();
      const faults = plan.faults.map(({ name }) => ({ name, ...KINDS[name] }));
      const settings = { '4lw.commands.whitelist': plan.words, ...plan.variant };
      for (const fault of faults) Object.assign(settings, fault.settings);
      const lab = await Lab.create(settings, faults[0]?.listing ?? plan.listing);
      defer(() => lab.stop());
      await (faults[0]?.start?.(lab) ?? lab.startThree());
      expect(await lab.write(20)).toBe(true);
      const address =
        plan.access === 'haproxy'
          ? await lab.balance()
          : lab.addresses(plan.access === 'one' ? [plan.entry] : undefined);
      const roles = await lab.byRole();
      for (const { name, role } of plan.faults) {
        await KINDS[name].apply(lab, roles[role] ?? 0, roles[(role + 1) % 3] ?? 0);
        await lab.settle();
      }
      // Without a quorum, there can be no load.
      if (plan.isBusy && !faults[0]?.isIdle)
        keepBusy(await openSessions(lab.addresses(), 1, 30_000, defer).catch(() => []), 50, defer);

      const isRoutine = faults.every(({ name }) => name in ROUTINE);
      const isSlow = faults.every(({ name }) => name in SLOW);
      // Slowness and false alarms take time to show, so those rounds get the default duration.
      const duration = isRoutine || isSlow ? [] : ['--for', '2s'];
      // The oracle's writes would hide that idle servers disagree after an election.
      const isMild = isRoutine || faults.every(({ name }) => MILD.includes(name));
      let before = isMild ? undefined : await lab.truth();
      for (let tries = 1; ; tries++) {
        const { bare, withLogs } = await lab.checkBoth(address, ...duration);
        const truth = await lab.truth();
        const isSettled = before
          ? isDeepStrictEqual(brokenClaims(before), brokenClaims(truth))
          : isWhole(truth);
        before = truth;
        if (!isSettled && tries < 3) continue;
        const checks = Object.entries({ without: bare, with: withLogs }).map(([logs, checked]) => {
          const result = isSettled ? score(plan, truth, checked) : 'unscored: it never settled';
          return { logs, result, ...checked };
        });
        const seconds = Math.round((Date.now() - began) / 1000);
        const file = join(SAVED, `${title.replaceAll(' ', '-')}.json`);
        const round: Round = { plan, seconds, truth, checks };
        mkdirSync(SAVED, { recursive: true });
        writeFileSync(file, JSON.stringify(round, undefined, 1));
        if (isRoutine) expect(brokenClaims(truth), `the event did harm: ${file}`).toEqual([]);
        if (isSlow) expect(truth.pace, `the fault had no effect: ${file}`).toBe('slow');
        const wrong = checks.filter(({ result }) => result.startsWith('wrong'));
        const said = wrong.map(({ logs, result }) => `${logs} logs, ${result}`);
        expect(said, `${said.join('; ')}: ${file}`).toEqual([]);
        if (process.env['ZKW_RECORD'] && RECORDED.some((seed) => title === `seed ${seed}`)) {
          const { sampler, record } = await watch(address, { defer });
          await runCheck({ sampler, durationMs: 2_000 });
          record(`campaign-${plan.seed}`);
        }
        return;
      }
    },
  );
});

afterAll(() => {
  mkdirSync(SAVED, { recursive: true });
  const groups = new Map<string, string[]>();
  const add = (key: string, round: string) => groups.set(key, [...(groups.get(key) ?? []), round]);
  for (const file of readdirSync(SAVED)) {
    const { plan, truth, checks } = JSON.parse(readFileSync(join(SAVED, file), 'utf8')) as Round;
    const kinds = plan.faults.map(({ name }) => name).join(' + ');
    const described = kinds === plan.title ? kinds : `${plan.title} (${kinds})`;
    for (const check of checks) {
      const { logs, code, result } = check;
      const key = `${isWhole(truth) ? 'whole' : 'broken'}, ${logs} logs, exit code ${code}, ${result}`;
      add(key, result === 'right' ? plan.title : described);
      if (isWhole(truth) || plan.faults.length > 1) continue;
      const count = alarmsOf(check).length;
      const miss = count > TARGET ? `, over the target of ${TARGET}` : '';
      add(
        `findings per single fault, ${logs} logs = ${count}${miss}`,
        miss ? described : plan.title,
      );
    }
  }
  const lines = [...groups]
    .map(([key, all]) => `${key}: ${all.length}; ${all.join(', ')}\n`)
    .sort();
  writeFileSync(join(OUTPUT, 'summary.txt'), lines.join(''));
  process.stdout.write(lines.join(''));
});
