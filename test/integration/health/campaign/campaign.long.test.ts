/**
 * Breaks, slows or merely uses real ensembles, and compares `zkw check` with an oracle written with
 * kazoo. Each round runs the check in four ways: without the servers' logs, with them, through a
 * load balancer alone, and through one forwarded port.
 *
 * For an intact ensemble, the check must never exit with 1, even after a routine event or during a
 * restart, unless one server started four times. It must never exit with 0 while a voter is out of
 * reach, or if the ensemble is broken or slow for any part of the check. For a fault, the first
 * finding must name a server or a claim that the oracle blames.
 *
 * Run it on Linux with `ZKW_LONG=1 npm test -- integration campaign.long`, and choose the rounds:
 *
 *   ZKW_KINDS=all              each kind once; or routine, slow, passing, faults, or names from faults.ts
 *   ZKW_SEED=1 ZKW_ROUNDS=60   random kinds and setups
 *   ZKW_SEEDS=4,17             only the rounds with these seeds
 *
 * A round takes about a minute, and `ZKW_AT_ONCE` of them run at a time (three by default). The
 * results add up in `test/output/campaign/summary.txt` until you delete that folder. The summary
 * also lists the rounds that can't be scored, and the findings per fault, which should be two at
 * most.
 */

import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { afterAll, describe, test, vi } from 'vitest';
import { runCheck } from '../../../../src/services/health/check/runCheck';
import { seededRandom } from '../../../simulation/random';
import { deliberatePause } from '../../../tools/pause.mjs';
import { randomSeed } from '../../../tools/vitest/long';
import type { ConfigLines } from '../../../tools/zookeeper/config.mjs';
import { keepBusy, openSessions, watch } from '../incidents/scene';
import { type Fault, type FaultName, FAULTS, KINDS, MILD, PASSING, ROUTINE, SLOW } from './faults';
import {
  brokenClaims,
  type Checked,
  isFirewalled,
  isWhole,
  Lab,
  type Listing,
  type Route,
  THREE,
  type Truth,
  type User,
  within,
} from './lab';

const OUTPUT = join(import.meta.dirname, '../../../output/campaign');
const SAVED = join(OUTPUT, 'rounds');

/** The most findings that a single fault should cause. */
const TARGET = 2;

/** The script of an event in mid-check: the whole check, the calm at each end, and a fault's length. */
const MID_CHECK = { checkMs: 50_000, calmMs: 5_000, faultMs: 20_000 };

/** The rounds that the unit tests replay. */
const RECORDED = [4, 5, 16, 19, 28, 43];

const VARIANTS: readonly ConfigLines[] = [
  {},
  {},
  {},
  { 'digest.enabled': false },
  { leaderServes: 'no' },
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
  const single = seed % 10 < 3 ? ROUTINE : seed % 10 === 7 ? { ...SLOW, ...PASSING } : undefined;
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

/** Plans one kind alone, where a direct check sees everything. The seed picks the servers and the load. */
function planKind(name: FaultName, seed: number): Plan {
  if (!(name in KINDS)) throw new Error(`"${name}" is none of ${namesOf(KINDS).join(', ')}`);

  const plan = planRound(seed + namesOf(KINDS).indexOf(name));
  const faults = [{ name, role: plan.faults[0]?.role ?? 0 }];
  const setup = { words: '*', access: 'all', listing: 'plain', variant: {} } as const;
  return { ...plan, ...setup, title: name, seed, faults };
}

function planRounds(): Plan[] {
  const { ZKW_KINDS, ZKW_SEEDS, ZKW_ROUNDS = 60 } = process.env;
  const first = randomSeed();
  const groups: Record<string, object> = {
    all: KINDS,
    faults: FAULTS,
    slow: SLOW,
    passing: PASSING,
    routine: ROUTINE,
  };
  const kinds = ZKW_KINDS?.split(',').flatMap((word) => namesOf(groups[word] ?? { [word]: true }));
  const seeds =
    ZKW_SEEDS?.split(',').map(Number) ??
    Array.from({ length: Number(ZKW_ROUNDS) }, (_, i) => first + i);
  return kinds?.map((name) => planKind(name, first)) ?? seeds.map(planRound);
}

const listingOf = ({ faults: [first], listing }: Plan): Listing =>
  (first && KINDS[first.name].listing) ?? listing;

/** Returns the findings that fail a check. */
const alarmsOf = ({ findings }: Checked) =>
  findings.filter(({ severity, isAdvice }) => severity !== 'info' && !isAdvice);

/** Returns the servers that a title names, by ID or by address. */
const serversIn = (title: string): number[] =>
  [
    ...title.matchAll(/\bservers? (\d(?:, \d)*)\b(?!\.\d)|\b(?:127\.\d+\.\d+\.|zk)(\d)\b/gi),
  ].flatMap(([, ids, host]) => (ids ?? host ?? '').split(', ').map(Number));

/** Returns `right`, or why the check is `wrong` or `unscored`. */
function score(lab: Lab, plan: Plan, route: Route, truth: Truth, checked: Checked): string {
  const { code, claims } = checked;
  const having = (status: string) => claims.filter((c) => c.status === status).map(({ id }) => id);
  const alarms = alarmsOf(checked);
  const broken = brokenClaims(truth);
  const entry = route === 'one' || route === 'tunnel' ? truth.servers[plan.entry - 1] : undefined;
  const isPartial = isFirewalled(route) || (route !== 'all' && listingOf(plan) === 'hidden');
  const hasEnded = plan.faults.some(({ name }) => name in PASSING);
  if (code === 0 && isPartial && entry?.mode !== 'standalone') {
    return 'wrong: passed although a voter was out of reach';
  }

  // Every address here is local, so silence means a dead tunnel or a dead server.
  if (code !== 1 && !hasEnded && (entry?.mode === 'down' || entry?.mode === 'silent')) {
    return 'wrong: no failure although the only address gives no answer';
  }

  if (broken.length === 0) {
    // From outside, a leader with `leaderServes=no` looks like a server without a quorum.
    if (entry?.mode === 'not serving') {
      return code === 0 ? 'wrong: passed although no client can connect' : 'right';
    }

    if (code === 1 || having('violated').length > 0) {
      const isAboutPace = alarms.every(({ rule }) => CLAIM_OF[rule] === 'commits');
      if (truth.pace === 'unclear' && isAboutPace && having('violated').length === 0) {
        return 'unscored: writes were neither fast nor slow';
      }

      // Two faults together can restart one server so often that this warning is true.
      const isTrueLoop = ({ rule, title }: (typeof alarms)[number]): boolean =>
        rule === 'crash-loop' && serversIn(title).some((n) => lab.countStarts(n) >= 4);
      const isOnlyLoop = alarms.length > 0 && alarms.every(isTrueLoop);
      if (isOnlyLoop && having('violated').length === 0) return 'right';

      // A load balancer sends clients to that leader too, and its log may end on turning one away.
      const hasQuietLeader = !entry && route !== 'all' && plan.variant['leaderServes'] === 'no';
      const isOnlyRefusal =
        alarms.length > 0 &&
        alarms.every(({ system, rule }) => system === 'log' && rule === 'quorum-lost');
      if (hasQuietLeader && isOnlyRefusal && having('violated').length === 0) return 'right';

      const said = new Set([...alarms.map(({ rule }) => rule), ...having('violated')]);
      return `wrong: a whole ensemble got ${[...said].join()}`;
    }

    const isProven = having('confirmed').length === 5 && code === 0;
    return isProven || route !== 'all' ? 'right' : 'wrong: not proven with every address';
  }

  // An isolated server can't show whether the other servers commit.
  if (!broken.includes('commits') && having('violated').includes('commits') && !entry) {
    return 'wrong: a total outage was reported while the ensemble commits';
  }

  const [first] = alarms;
  const claim = first && CLAIM_OF[first.rule];
  const isBlamed =
    (claim !== undefined && truth.claims[claim] !== null && broken.includes(claim)) ||
    serversIn(first?.title ?? '').some((n) => truth.blamed.includes(n)) ||
    (first !== undefined &&
      plan.faults.some(({ name }) => [KINDS[name].rule].flat().includes(first.rule)));
  // An unrelated warning, such as one about the restart, must not pass for a detection.
  const isDetected =
    code !== 0 && (having('confirmed').length < 5 || truth.pace === 'slow' || hasEnded);
  if (isDetected) {
    if (first) return isBlamed ? 'right' : `wrong: the oracle doesn't share ${first.rule}`;
    // Without conf, a leader's wrong list can't be told from its snapshot's.
    if (claims.some(({ evidence }) => String(evidence).includes('from its snapshot'))) {
      return 'right';
    }

    return route === 'all' ? 'wrong: no finding with every address' : 'right';
  }

  // A standalone server names no others. It may pass if it takes writes, but not as an ensemble.
  if (entry?.mode === 'standalone' && entry.writeMs !== null) {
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

/** What the checks said, and what the oracle saw. */
interface Watched {
  readonly truth: Truth;
  readonly checks: readonly (User & Checked)[];
  /** Why the two can't be compared. */
  readonly doubt: string | undefined;
}

const checkAll = (lab: Lab, users: readonly User[], ...args: string[]) =>
  Promise.all(users.map(async (user) => ({ ...user, ...(await lab.checkAs(user, ...args)) })));

/** Checks a lasting state, which the oracle must find the same before and after. */
async function watchState(lab: Lab, users: readonly User[], { faults }: Plan): Promise<Watched> {
  // Slowness and false alarms take time to show, so those rounds get the default duration.
  const duration = faults.some(({ name }) => name in FAULTS) ? ['--for', '2s'] : [];
  // The oracle's writes would hide that idle servers disagree after an election.
  const isMild = faults.every(({ name }) => name in ROUTINE || MILD.includes(name));
  let before = isMild ? undefined : await lab.truth();
  for (let tries = 1; ; tries++) {
    const checks = await checkAll(lab, users, ...duration);
    const truth = await lab.truth();
    const isSettled = before
      ? isDeepStrictEqual(brokenClaims(before), brokenClaims(truth))
      : isWhole(truth);
    if (isSettled || tries === 3) {
      return { truth, checks, doubt: isSettled ? undefined : 'it never settled' };
    }

    before = truth;
  }
}

/** Lets an event happen in a part of the checks. For a fault, the truth is from while it lasted. */
async function watchEvent(
  lab: Lab,
  users: readonly User[],
  event: Fault,
  servers: readonly [number, number],
  entry: number,
): Promise<Watched> {
  const { checkMs, calmMs } = MID_CHECK;
  const { during, lastsMs = MID_CHECK.faultMs } = event;
  // A leader with `leaderServes=no` takes no client, so a check that has only its address can't connect.
  const isServing = (await lab.mode(entry)) !== undefined;
  const connecting = users.filter(
    ({ route }) => isServing || (route !== 'one' && route !== 'tunnel'),
  );
  const expected = (await lab.countConnections()) + connecting.length;
  if (during === 'start') await event.apply(lab, ...servers);

  const checking = checkAll(lab, users, '--for', `${checkMs / 1000}s`);
  const play = async () => {
    if (!(await within(60_000, async () => (await lab.countConnections()) >= expected))) {
      throw new Error('The checks did not connect');
    }

    const deadline = during === 'end' ? Infinity : Date.now() + checkMs - calmMs;
    if (during !== 'start') {
      await deliberatePause('timing', during === 'end' ? checkMs - lastsMs : calmMs);
      await event.apply(lab, ...servers);
    }

    const [truth] = event.repair
      ? await Promise.all([
          lab.truth(),
          during === 'end' ? checking : deliberatePause('fault', lastsMs),
        ])
      : [];
    await event.repair?.(lab, ...servers);
    await lab.settle(60_000);
    return { truth, doubt: Date.now() > deadline ? 'it ended too late' : undefined };
  };

  const [checks, { truth, doubt }] = await Promise.all([checking, play()]);
  const after = await lab.truth();
  return { truth: truth ?? after, checks, doubt: isWhole(after) ? doubt : 'it never recovered' };
}

/** Checks the logs without a connection, together and one by one, and lists the checks that fail. */
async function listLogAlarms(lab: Lab): Promise<string[]> {
  const alarms: string[] = [];
  for (const ns of [THREE, [1], [2], [3]]) {
    const checked = await lab.check(...ns.flatMap((n) => ['--log', lab.log(n)]));
    const findings = alarmsOf(checked).map(({ title, detail }) => `${title}: ${detail}`);
    if (checked.code === 1) alarms.push(`logs of ${ns.join()}: ${findings.join('; ')}`);
  }

  return alarms;
}

interface Round {
  readonly plan: Plan;
  readonly seconds: number;
  readonly truth: Truth;
  readonly checks: readonly (User & Checked & { readonly result: string })[];
}

vi.setConfig({ maxConcurrency: Number(process.env['ZKW_AT_ONCE'] ?? 3) });

describe.concurrent('the fault campaign', () => {
  test.for(planRounds().map((plan) => [plan.title, plan] as const))(
    '%s',
    { timeout: 600_000 },
    async ([title, plan], { expect, onTestFinished: defer }) => {
      const began = Date.now();
      const faults = plan.faults.map((fault) => ({ ...fault, ...KINDS[fault.name] }));
      const settings = { '4lw.commands.whitelist': plan.words, ...plan.variant };
      for (const fault of faults) Object.assign(settings, fault.settings);

      const lab = await Lab.create(settings, listingOf(plan));
      defer(() => lab.stop());
      await (faults[0]?.start?.(lab) ?? lab.startThree());
      expect(await lab.write(20)).toBe(true);
      const address = await lab.open(plan.access, plan.entry);
      const users: User[] = [
        { route: plan.access, address, logs: 'without' },
        { route: plan.access, address, logs: 'with' },
      ];
      for (const route of ['balancer', 'tunnel'] as const) {
        users.push({ route, address: await lab.open(route, plan.entry), logs: 'without' });
      }

      const roles = await lab.byRole();
      const serversAt = (role: number) => [roles[role] ?? 0, roles[(role + 1) % 3] ?? 0] as const;
      const isIn = (table: object) => faults.every(({ name }) => name in table);
      const startLoad = async () => {
        if (!(faults[0]?.isBusy ?? plan.isBusy)) return;
        // Without a quorum, there can be no load.
        keepBusy(await openSessions(lab.addresses(), 1, 30_000, defer).catch(() => []), 50, defer);
      };

      // A failover logs the most if it interrupts writes.
      if (isIn(ROUTINE)) await startLoad();
      for (const fault of faults.filter(({ during }) => !during)) {
        await fault.apply(lab, ...serversAt(fault.role));
        await lab.settle();
      }

      if (!isIn(ROUTINE)) await startLoad();

      const event = faults.find(({ during }) => during);
      const watched = await (event
        ? watchEvent(lab, users, event, serversAt(event.role), plan.entry)
        : watchState(lab, users, plan));
      const { truth, doubt } = watched;
      const checks = watched.checks.map((check) => ({
        result: doubt ? `unscored: ${doubt}` : score(lab, plan, check.route, truth, check),
        ...check,
      }));
      const seconds = Math.round((Date.now() - began) / 1000);
      const file = join(SAVED, `${title.replaceAll(' ', '-')}.json`);
      const round: Round = { plan, seconds, truth, checks };
      mkdirSync(SAVED, { recursive: true });
      writeFileSync(file, JSON.stringify(round, undefined, 1));
      if (isIn(ROUTINE)) expect(brokenClaims(truth), `the event did harm: ${file}`).toEqual([]);
      if (isIn(PASSING)) expect(isWhole(truth), `the fault had no effect: ${file}`).toBe(false);
      if (isIn(SLOW)) expect(truth.pace, `the fault had no effect: ${file}`).toBe('slow');

      const wrong = checks.filter(({ result }) => result.startsWith('wrong'));
      const said = wrong.map(({ route, logs, result }) => `${route}, ${logs} logs, ${result}`);
      expect(said, `${said.join('; ')}: ${file}`).toEqual([]);
      if (isIn(ROUTINE)) expect(await listLogAlarms(lab)).toEqual([]);
      if (process.env['ZKW_RECORD'] && RECORDED.some((seed) => title === `seed ${seed}`)) {
        const { sampler, record } = await watch(address, { defer });
        await runCheck({ sampler, durationMs: 2_000 });
        record(`campaign-${plan.seed}`);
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
      const { route, logs, code, result } = check;
      const key = `${isWhole(truth) ? 'whole' : 'broken'}, ${route}, ${logs} logs, exit code ${code}, ${result}`;
      add(key, result === 'right' ? plan.title : described);
      if (isWhole(truth) || plan.faults.length > 1) continue;

      const count = alarmsOf(check).length;
      const miss = count > TARGET ? `, over the target of ${TARGET}` : '';
      add(
        `findings per single fault, ${route}, ${logs} logs = ${count}${miss}`,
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
