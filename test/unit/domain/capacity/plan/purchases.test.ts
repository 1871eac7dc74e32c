import { constantFrom, integer, record, sample } from 'fast-check';
import { describe, expect, it } from 'vitest';
import { poolFiles } from '../../../../../src/domain/capacity/config/targets/poolFiles';
import { poolPurchase } from '../../../../../src/domain/capacity/config/targets/poolPurchase';
import { planPurchases } from '../../../../../src/domain/capacity/plan/purchases';
import { describeAnswer } from '../../../../../src/domain/capacity/report/answer';
import { formatPlan } from '../../../../../src/domain/capacity/report/planText';
import { describeSchedule } from '../../../../../src/domain/capacity/report/poolSchedule';
import { describeRunsOut } from '../../../../../src/domain/capacity/report/runsOut';
import { GIB } from '../../../../../src/domain/common/numbers';
import { isProblems } from '../../../../../src/domain/common/problem';
import { effort } from '../../../../tools/vitest/long';
import { type Draft, evaluateDraft, multiply, set, withExamples } from './drafts';
import { evaluateOrThrow, inputOf, SAMPLES } from './planSupport';

const CACHE = { getsPerSecond: 60_000, setsPerSecond: 6000, items: 120e6, itemBytes: 1200 };
const SERVER = { cores: 8, memoryBytes: 32 * GIB, pricePerMonth: 250 };

/** A cache that needs 7 of these servers today, and 18 after three years of growth. */
function cacheWith(count: number, pool: object = {}, growthPerYear = 0.4) {
  const evaluated = evaluateOrThrow(
    inputOf({
      uses: { cache: CACHE },
      pool: { instanceTypes: [{ ...SERVER, count }], ...pool },
      ensemble: { growthPerYear },
    }),
  );
  const schedule = describeSchedule(evaluated);
  return { evaluated, schedule, ...describeAnswer(evaluated), text: formatPlan('', evaluated) };
}

describe('the servers that a user has', () => {
  it.each([
    [1, 0.4, 'Your server isn’t enough. Today’s load needs 7', 'warning'],
    [4, 0.4, 'Your 4 servers are too few. Today’s load needs 7', 'warning'],
    [4, 0, 'Your 4 servers are too few. Today’s load needs 7', 'warning'],
    [7, 0.6, 'Your 7 servers last about 2 months', 'warning'],
    [8, 0.4, 'Your 8 servers last about 7 months', 'healthy'],
    [60, 0.4, 'Your 60 servers are enough for 3 years', 'healthy'],
    [7, 0, 'Your 7 servers are enough for today’s load', 'healthy'],
  ])('lead the headline: %i at a growth of %f', (count, growth, headline, tone) => {
    const answer = cacheWith(count, {}, growth);
    expect(answer).toMatchObject({ headline: `Cache: ${headline}`, tone });
    expect(answer.text).not.toMatch(/addresses|nearby|NaN|Infinity|∞/);
  });

  it('are the ones whose limits are shown', () => {
    const { title, columns, rows } = describeRunsOut(cacheWith(4).evaluated);
    expect([title, columns]).toEqual(['Nearest limits, with your 4 servers', ['today']]);
    expect(rows[0]).toMatchObject({ label: 'Cache: Memory', texts: ['160%'], isTight: true });
    expect(describeRunsOut(cacheWith(0).evaluated).title).toContain('with all 18 servers');
  });

  const QUEUE = {
    messagesPerSecond: 12_000,
    messageBytes: 1000,
    partitions: 400,
    retentionHours: 72,
  };
  const answerForBrokers = (server: object, pool: object = {}) => {
    const instanceTypes = [{ cores: 8, count: 5, ...server }];
    const plan = { uses: { queue: QUEUE }, pool: { instanceTypes, ...pool } };
    return describeAnswer(evaluateOrThrow(inputOf(plan)));
  };

  it('are in racks only if the user says so', () => {
    const plain = answerForBrokers({ diskBytes: 4e12 });
    expect(plain.headline).toContain('Your 5 servers are enough');
    expect(plain.detail).toContain('This is for one zone.');

    const inRacks = answerForBrokers({ diskBytes: 4e12 }, { zones: 3 });
    expect(inRacks.headline).toContain('too few');
    expect(inRacks.detail).toContain('Each of the 3 zones');
  });

  it('get no invented size', () => {
    expect(() => answerForBrokers({})).toThrow('Enter the disk space');
  });

  it.each([
    [2, /^\d+ more now/],
    [8, /^\d+ more to be running by month \d+/],
    [60, /^none/],
  ])('aren’t ordered again: with %i, order %s', (count, order) => {
    const text = poolPurchase(cacheWith(count).evaluated).join('\n');
    expect(text.split(`You have ${count} of these servers, so order `)[1]).toMatch(order);
    expect(text).not.toContain('| Order |');
  });

  it('can be listed by address', () => {
    const serverAddresses = Array.from({ length: 8 }, (_, at) => `cache${at}:11211`);
    expect(cacheWith(0, { serverAddresses }).headline).toBe(cacheWith(8).headline);

    const instanceTypes = [SERVER, { ...SERVER, memoryBytes: 64 * GIB }];
    const { schedule } = cacheWith(0, { serverAddresses, instanceTypes });
    expect(schedule?.purchases).toMatchObject({ ownedServers: 0, uncountedServers: 8 });
  });

  it('don’t count in a plan for another size', () => {
    const { headline, schedule } = cacheWith(8, { cores: 8 });
    expect(headline).not.toContain('Your');
    expect(schedule?.summary).toContain('The purchases start from zero');
    expect(schedule?.rows[0]?.[0]).toBe('Now');
  });

  it('don’t hide that ZooKeeper’s machines are too small', () => {
    const input = inputOf({
      uses: { cache: CACHE },
      ownLoad: { znodes: 2e7 },
      pool: { instanceTypes: [{ ...SERVER, count: 8 }] },
      ensemble: { memoryBytes: GIB },
    });
    expect(describeAnswer(evaluateOrThrow(input)).headline).toBe(
      'Cache: Your 8 servers are enough for today’s load. ZooKeeper: These machines are too small',
    );
  });
});

describe('purchases', () => {
  it('have a month and a cost', () => {
    expect(cacheWith(8).schedule?.rows[0]).toEqual(['Month 7', '+2', '10', '2,500 USD']);
  });

  it('are in PLAN.md, and get no keys from the proxy before they run', () => {
    const { evaluated, schedule } = cacheWith(12, { preset: 'twemproxy-ketama' });
    expect(poolPurchase(evaluated)).toContain(`| ${schedule?.rows[0]?.join(' | ')} |`);

    const files = JSON.stringify(poolFiles(evaluated, { planFile: 'a.zkplan.json', name: 'a' }));
    expect(files.match(/:11211/g)).toHaveLength(12);
  });

  it('are a single one with modulo hashing', () => {
    const { schedule } = cacheWith(8, { preset: 'twemproxy-modula' });
    expect(schedule?.rows).toHaveLength(1);
    expect(schedule?.summary).toContain('buy only once');
  });

  it('remind a queue’s owner to move partitions', () => {
    const draft = multiply(withExamples(['queue']), () => 5);
    const queue = evaluateOrThrow(inputOf({ ...draft, ensemble: { growthPerYear: 0.8 } }));
    expect(describeSchedule(queue)?.summary).toContain('until you move partitions');
  });
});

const anyPool = record({
  use: constantFrom(...SAMPLES),
  size: constantFrom(1, 2, 3, 5, 10, 20),
  growthPerYear: constantFrom(0, 0.1, 0.3, 0.6, 1),
  horizonYears: constantFrom(1, 3, 5),
  spareServers: integer({ min: 0, max: 2 }),
  copies: integer({ min: 1, max: 3 }),
  // 0 selects the user's own size.
  cores: constantFrom(0, 0, 0, 8, 16),
  server: record({
    count: constantFrom(0, 1, 3, 4, 6, 9, 14, 30, 100),
    cores: constantFrom(4, 8, 16),
    memoryBytes: constantFrom(16 * GIB, 32 * GIB, 128 * GIB),
    diskBytes: constantFrom(1e12, 4e12),
  }),
}).map(({ use, size, growthPerYear, horizonYears, copies, server, ...pool }): Draft => {
  const load = multiply(withExamples([use]), () => size);
  return {
    ...(use === 'metadata' ? load : set(load, ['uses', use, 'replicationFactor'], copies)),
    pool: { ...pool, instanceTypes: [server] },
    ensemble: { growthPerYear, horizonYears },
  };
});

it(
  'buys in time and no more than needed, for generated pools',
  { timeout: effort(60_000, 600_000) },
  () => {
    const kinds = new Set<string>();
    const equal: boolean[] = [];
    for (const draft of sample(anyPool, effort(60, 500))) {
      const evaluated = evaluateDraft(draft);
      if (isProblems(evaluated)) continue;

      const { input, computed } = evaluated;
      const purchases = planPurchases(input, computed);
      if (!purchases || !computed.pool) continue;

      const { growthPerYear, horizonYears } = input.ensemble;
      const pool = {
        ...input.pool,
        cores: 0,
        instanceTypes: [{ ...computed.pool.type, count: 0 }],
      };
      /** What a separate plan without growth orders for that month's load, at the same size. */
      const orderFor = (month: number): number | undefined => {
        const grown = multiply(draft, () => (1 + growthPerYear) ** (month / 12));
        const separate = evaluateDraft({ ...grown, pool, ensemble: {} });
        return isProblems(separate) ? undefined : separate.computed.pool?.size.servers;
      };

      const { ownedServers: owned, steps } = purchases;
      const context = JSON.stringify(draft);
      for (const [at, { month, add, servers }] of steps.entries()) {
        const before = steps[at - 1]?.servers ?? owned;
        expect(before + add, context).toBe(servers);
        if (month > 0) expect(orderFor(month) ?? 0, context).toBeLessThanOrEqual(before);

        const needed = orderFor(steps[at + 1]?.month ?? 12 * horizonYears);
        if (needed === undefined) continue;

        expect(servers, context).toBeGreaterThanOrEqual(needed);
        equal.push(servers === needed);
        kinds.add(Object.keys(draft['uses'] as object).join());
      }

      const isOwnSize = computed.order?.chosen === computed.order?.own;
      expect(owned, context).toBe(isOwnSize ? input.pool.instanceTypes[0]?.count : 0);
      expect(steps.at(-1)?.servers ?? owned).toBeGreaterThanOrEqual(computed.pool.size.servers);

      const [first] = steps;
      const lasts = first?.month ? `lasts? about ${first.month} month` : 'lasts? less than a month';
      const answer = owned < (orderFor(0) ?? 0) ? '(are too few|isn’t enough)' : lasts;
      const start = `^[^:]+: Your (server|${owned} servers) ${first ? answer : '(is|are) enough'}`;
      expect(describeAnswer(evaluated).headline, context).toMatch(
        new RegExp(owned > 0 ? start : '^(?!.*Your)'),
      );
      expect(JSON.stringify(describeRunsOut(evaluated)), context).not.toMatch(/NaN|Infinity|∞/);
    }

    expect([...kinds].sort()).toEqual([...SAMPLES].sort());
    expect(equal.filter(Boolean).length / equal.length).toBeGreaterThanOrEqual(0.95);
  },
);
