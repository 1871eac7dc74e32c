/**
 * Breaks real ensembles at random, and compares `zkw check` with an independent oracle. A seed
 * decides a round. `ZKW_SEED` is the first seed and `ZKW_ROUNDS` the number of rounds; or list seeds
 * in `ZKW_SEEDS`. Each round is saved in `test/output/campaign/`, so batches add up to one summary.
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
import { type Fault, type FaultName, FAULTS, MILD } from './faults';
import { type Checked, isWhole, Lab, type Listing, type Truth } from './lab';

const OUTPUT = join(import.meta.dirname, '../../../output/campaign');
const first = seedFrom('ZKW_SEED');
const SEEDS =
  process.env['ZKW_SEEDS']?.split(',').map(Number) ??
  Array.from({ length: Number(process.env['ZKW_ROUNDS'] ?? 60) }, (_, i) => first + i);

/** The rounds that the unit tests replay. */
const RECORDED = [4, 5, 16, 19, 28, 43];

const VARIANTS: readonly ConfigLines[] = [
  ...[{}, {}, {}, { 'digest.enabled': false }, { leaderServes: 'no' }],
  { localSessionsEnabled: true, localSessionsUpgradingEnabled: true },
];

function planRound(seed: number) {
  const random = seededRandom(seed);
  const pick = <T>(items: readonly T[]): T => items[Math.floor(random() * items.length)] as T;
  const names = Object.keys(FAULTS) as FaultName[];
  const pool = random() < 0.25 ? MILD : names;
  const chosen = [pick(pool), random() < 0.4 && pick(pool)];
  return {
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

/** Returns `right`, or why the round is `wrong` or `unscored`. */
function score(plan: Plan, truth: Truth, { code, claims, findings }: Checked): string {
  const having = (status: string) => claims.filter((c) => c.status === status).map(({ id }) => id);
  if (isWhole(truth)) {
    // From outside, a leader with `leaderServes=no` looks like a server without a quorum.
    if (plan.access === 'one' && truth.servers[plan.entry - 1]?.mode === 'not serving')
      return code === 0 ? 'wrong: passed although no client can connect' : 'right';
    const errors = findings.filter(({ severity }) => severity === 'error').map(({ rule }) => rule);
    const alarms = [...errors, ...having('violated')];
    if (alarms.length > 0) return `wrong: a whole ensemble got ${alarms.join()}`;
    const isProven = having('confirmed').length === 5 && code !== 3;
    return isProven || plan.access !== 'all' ? 'right' : 'wrong: not proven with every address';
  }
  // An isolated server can't show whether the other servers commit.
  if (truth.claims['commits'] && having('violated').includes('commits') && plan.access !== 'one') {
    return 'wrong: a total outage was reported while the ensemble commits';
  }
  // An unrelated warning, such as one about the restart, must not pass for a detection.
  if (code !== 0 && having('confirmed').length < 5) return 'right';
  const broken = Object.keys(truth.claims).filter((id) => !truth.claims[id]);
  const counts = new Set(truth.servers.map(({ count }) => count).filter((n) => n !== null));
  const hasDigests = plan.words === '*' && plan.variant['digest.enabled'] !== false;
  if (broken.join() === 'same-data' && counts.size === 1 && !hasDigests) {
    return 'unscored: only the values differ, and no digest is available';
  }
  return `wrong: passed in spite of ${broken.join()}`;
}

vi.setConfig({ maxConcurrency: Number(process.env['ZKW_AT_ONCE'] ?? 3) });

describe.concurrent('the fault campaign', () => {
  test.for(SEEDS)(
    'seed %i',
    { timeout: 600_000 },
    async (seed, { expect, onTestFinished: defer }) => {
      const plan = planRound(seed);
      const settings = { '4lw.commands.whitelist': plan.words, ...plan.variant };
      for (const { name } of plan.faults) Object.assign(settings, (FAULTS[name] as Fault).settings);
      const lab = await Lab.create(settings, plan.listing);
      defer(() => lab.stop());
      await lab.startThree();
      expect(await lab.write(20)).toBe(true);
      const address =
        plan.access === 'haproxy'
          ? await lab.balance()
          : lab.addresses(plan.access === 'one' ? [plan.entry] : undefined);
      const roles = await lab.byRole();
      for (const { name, role } of plan.faults) {
        const fault: Fault = FAULTS[name];
        await fault.apply(lab, roles[role] ?? 0, roles[(role + 1) % 3] ?? 0);
        await lab.settle();
      }
      // Without a quorum, there can be no load.
      if (plan.isBusy)
        keepBusy(await openSessions(lab.addresses(), 1, 30_000, defer).catch(() => []), 50, defer);

      // The oracle's writes would hide that idle servers disagree after an election.
      const isMild = plan.faults.every(({ name }) => MILD.includes(name));
      let before = isMild ? undefined : await lab.truth();
      for (let tries = 1; ; tries++) {
        const checked = await lab.check(address, '--for', '2s');
        const truth = await lab.truth();
        const isSettled = before ? isDeepStrictEqual(before.claims, truth.claims) : isWhole(truth);
        before = truth;
        if (!isSettled && tries < 3) continue;
        const result = isSettled ? score(plan, truth, checked) : 'unscored: it never settled';
        mkdirSync(OUTPUT, { recursive: true });
        const round = JSON.stringify({ seed, result, plan, truth, checked }, undefined, 1);
        writeFileSync(join(OUTPUT, `${seed}.json`), round);
        expect(result, round).not.toMatch(/^wrong/);
        if (process.env['ZKW_RECORD'] && RECORDED.includes(seed)) {
          const { sampler, record } = await watch(address, { defer });
          await runCheck({ sampler, durationMs: 2_000 });
          record(`campaign-${seed}`);
        }
        return;
      }
    },
  );
});

afterAll(() => {
  const groups = new Map<string, string[]>();
  for (const file of readdirSync(OUTPUT).filter((name) => name.endsWith('.json'))) {
    const { seed, result, plan, truth, checked } = JSON.parse(
      readFileSync(join(OUTPUT, file), 'utf8'),
    ) as { seed: number; result: string; plan: Plan; truth: Truth; checked: Checked };
    const key = `${isWhole(truth) ? 'whole' : 'broken'}, exit code ${checked.code}, ${result}`;
    const faults =
      result === 'right' ? '' : ` (${plan.faults.map(({ name }) => name).join(' + ')})`;
    groups.set(key, [...(groups.get(key) ?? []), `${seed}${faults}`]);
  }
  const lines = [...groups].map(
    ([key, seeds]) => `${key}: ${seeds.length}; seeds ${seeds.join(', ')}\n`,
  );
  writeFileSync(join(OUTPUT, 'summary.txt'), lines.sort().join(''));
  process.stdout.write(lines.join(''));
});
