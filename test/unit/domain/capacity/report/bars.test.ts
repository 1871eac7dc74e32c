// Checks the plan page as a doubtful reader would: by typing its figures back in, and multiplying them.

import { sample } from 'fast-check';
import { describe, expect, it } from 'vitest';
import { describeAnswer } from '../../../../../src/domain/capacity/report/answer';
import type { EvaluatedPlan } from '../../../../../src/domain/capacity/report/plan';
import {
  describePool,
  draftServer,
  summarizePool,
} from '../../../../../src/domain/capacity/report/poolChoice';
import {
  describeAllLimits,
  describeRunsOut,
} from '../../../../../src/domain/capacity/report/runsOut';
import { GIB } from '../../../../../src/domain/common/numbers';
import { isProblems } from '../../../../../src/domain/common/problem';
import { effort, randomSeed } from '../../../../tools/vitest/long';
import { anyPlan, type Draft, evaluateDraft, multiply, set, withExamples } from '../plan/drafts';

const seed = randomSeed();

function evaluate(draft: Draft): EvaluatedPlan {
  const evaluated = evaluateDraft(draft);
  if (isProblems(evaluated)) throw new Error(evaluated[0]?.message);
  return evaluated;
}

/** Enters a multiple of the load, on the machines and with the limits that the page shows. */
function typeIn(draft: Draft, { input, computed }: EvaluatedPlan, factor: number): Draft {
  const { cores, memory, disk, network } = computed.resources.machine;
  const { clientsPerAddress, maxClientCnxns, openFiles } = input.ensemble;
  const stated = draft['ensemble'] as object;
  const grown = set(
    multiply(draft, () => factor),
    ['ensemble'],
    {
      ...stated,
      ...('clientsPerAddress' in stated && {
        clientsPerAddress: Math.round(factor * clientsPerAddress),
      }),
      growthPerYear: 0,
      cores: cores.size,
      memoryBytes: memory.size,
      diskBytes: disk.size,
      networkBytesPerSecond: network.size,
      maxClientCnxns,
      openFiles,
    },
  );
  const clients = Math.floor(factor * input.coordination.clients);
  const { order } = computed;
  if (!order) return grown;

  const withClients = set(grown, ['coordination', 'clients'], clients);
  return order.chosen
    ? set(withClients, ['pool', 'instanceTypes'], [draftServer(order)])
    : withClients;
}

/** Returns today's share of each bar with this label. */
const sharesOf = (evaluated: EvaluatedPlan, label: string): number[] =>
  describeAllLimits(evaluated).rows.flatMap((row) =>
    row.label === label ? (row.shares[0] ?? NaN) : [],
  );

/** Compares each projected bar with the page for that load, and returns how many it compared. */
function checkProjection(draft: Draft, evaluated: EvaluatedPlan): number {
  const { columns, rows } = describeAllLimits(evaluated);
  const factor = Number(/[\d.]+/.exec(columns[1] ?? '')?.[0] ?? 1);
  if (factor === 1) return 0;

  const typedDraft = typeIn(draft, evaluated, factor);
  const typed = evaluate(typedDraft);
  const { resources, pool, demand } = evaluated.computed;
  const withSetting = (key: string, value: number) =>
    evaluate(set(typedDraft, ['ensemble', key], value));
  const findTyped = (label: string, detail: string): number[] => {
    // These two bars are about a setting in today's files, so that has to be entered too.
    if (label.includes('snapCount=')) {
      return sharesOf(
        withSetting('snapCount', resources.snapCount),
        detail.replace(/: Needs.*/, ''),
      );
    }

    return sharesOf(
      label.endsWith('Heap per server')
        ? withSetting('heapBytes', resources.machine.heap.size)
        : typed,
      label,
    );
  };

  // A pool's number of servers can't be entered. If it changes, the pool's bars are about another pool.
  const isSamePool = typed.computed.pool?.size.servers === pool?.size.servers;
  const comparable = rows.filter(
    ({ label }) => isSamePool || !label.startsWith(`${demand?.title}:`),
  );
  for (const { label, detail, shares } of comparable) {
    const where = `${label} at ${factor}× in ${JSON.stringify(draft)}`;
    // Only whole clients can be typed, so that bar can be off by half a client.
    const rounding = label.includes('maxClientCnxns')
      ? 0.5 / typed.input.ensemble.maxClientCnxns
      : 0;
    const errors = findTyped(label, detail).map((share) => Math.abs(share - (shares[1] ?? NaN)));
    expect(Math.min(...errors), where).toBeLessThan(0.005 + rounding);
  }

  return comparable.length;
}

it('measures throughput against the same limit once a plan misses its latency goal', () => {
  const ownLoad = { readsPerSecond: 27_000, writesPerSecond: 2_700 };
  const [met, missed] = [100, 1].map((writeGoalMs) =>
    evaluate({ ownLoad, ensemble: { writeGoalMs } }),
  );
  expect([met, missed].map((it) => it?.plan.headroom !== undefined)).toEqual([true, false]);
  const [expected = NaN] = met ? sharesOf(met, 'Request throughput') : [];
  expect(missed && sharesOf(missed, 'Request throughput')).toEqual([expect.closeTo(expected, 2)]);
});

describe(`the bars of random plans (ZKW_SEED=${seed})`, () => {
  const plans = sample(anyPlan, { seed, numRuns: effort(30, 1000) }).flatMap((draft) => {
    const evaluated = evaluateDraft(draft);
    return isProblems(evaluated) || !evaluated.plan.headroom ? [] : { draft, evaluated };
  });

  it('give the limit that runs out first the longest bar', () => {
    expect(plans.length).toBeGreaterThan(10);
    for (const { draft, evaluated } of plans) {
      const { rows } = describeRunsOut(evaluated);
      const lengths = describeAllLimits(evaluated).rows.map(({ shares }) => shares.at(-1) ?? 0);
      expect(lengths[0], JSON.stringify(draft)).toBe(Math.max(...lengths));

      const named = /first bottleneck is .*/.exec(describeAnswer(evaluated).detail)?.[0];
      if (named) expect(named.toLowerCase()).toContain(rows[0]?.label.toLowerCase());
    }
  });

  it('project what typing in that load gives', { timeout: effort(60_000, 900_000) }, () => {
    const compared = plans.map(({ draft, evaluated }) => checkProjection(draft, evaluated));
    expect(compared.filter((count) => count > 0).length).toBeGreaterThan(plans.length / 2);
  });

  it('state a throughput whose two figures give the bar', () => {
    const rows = plans.flatMap(({ evaluated }) => describeAllLimits(evaluated).rows);
    const parse = (text = ''): number => Number.parseFloat(text) * (text.endsWith('k') ? 1000 : 1);
    const errors = rows.flatMap(({ detail, shares: [share = NaN] }) => {
      const [, needed, limit] = /^Needs (\S+) of at least (\S+) requests/.exec(detail) ?? [];
      return needed === undefined || share === 0
        ? []
        : Math.abs(parse(needed) / parse(limit) / share - 1);
    });
    expect(errors.length).toBeGreaterThan(10);
    // Both figures have two digits.
    expect(Math.max(...errors)).toBeLessThan(0.1);
  });
});

it.each([
  [
    'snapCount',
    {
      uses: {
        clickhouse: { tables: 500, shards: 2, replicas: 2, insertsPerSecond: 50, partitions: 24 },
      },
      ensemble: { diskBytes: 20 * GIB },
    },
  ],
  [
    'Heap per server',
    { ownLoad: { sessions: 100, znodes: 2e6 }, ensemble: { memoryBytes: 128 * GIB } },
  ],
])('names %s if today’s value runs out before the machine', (label, draft) => {
  const evaluated = evaluate(draft);
  expect(describeAnswer(evaluated).detail).toContain(`The first bottleneck is a setting: ${label}`);
  expect(checkProjection(draft, evaluated)).toBeGreaterThan(5);
});

it('shows the first load that doesn’t fit, if a limit that hardly rises is fuller before that', () => {
  const ownLoad = { sessions: 100, znodes: 1000 };
  const needed = evaluate({ ownLoad }).computed.resources.timeouts.neededSessionMs;
  const ensemble = {
    sessionTimeoutMs: Math.ceil(1.01 * needed),
    clientsPerAddress: 43,
    maxClientCnxns: 60,
  };
  const { columns, rows } = describeRunsOut(evaluate({ ownLoad, ensemble }));
  expect(columns).toEqual(['today', 'at 1.4×']);
  expect(rows.slice(0, 2).map(({ label, texts }) => [label, texts[1]])).toEqual([
    ['maxClientCnxns', '101%'],
    ['Session timeout', '99%'],
  ]);
});

it.each(['queue', 'database', 'cache'] as const)(
  'never says that a %s needs more than its order',
  (use) => {
    const UNITS: Readonly<Record<string, number>> = {
      MB: 1e6,
      GB: 1e9,
      TB: 1e12,
      PB: 1e15,
      MiB: 2 ** 20,
      GiB: GIB,
      TiB: 2 ** 40,
    };
    const parse = (amount = '', unit = ''): number =>
      Number(amount.replaceAll(',', '')) * (UNITS[unit] ?? NaN);
    for (let step = 0; step < effort(12, 100); step++) {
      const { input, computed } = evaluate(multiply(withExamples([use]), () => 1 + 0.37 * step));
      if (!computed.order) throw new Error('no pool');

      const { totals } = describePool(input, computed.order);
      const order = summarizePool(computed.order);
      const [, amount, unit] = /needs (\S+) (\w+)/.exec(totals) ?? [];
      const [, size, sizeUnit] = /(\S+) (\wi?B)/.exec(order) ?? [];
      const ordered = Number.parseInt(order, 10) * parse(size, sizeUnit);
      expect(parse(amount, unit), `${totals} ${order}`).toBeLessThanOrEqual(ordered * (1 + 1e-9));
    }
  },
);
