import { describe, expect, it } from 'vitest';
import { parsePlan } from '../../../../src/domain/capacity/plan/document';
import { describeLoadSource } from '../../../../src/domain/capacity/report/loadSource';
import { isProblems } from '../../../../src/domain/common/problem';
import { DAY_MS } from '../../../../src/domain/common/time';
import { adoptPlan } from '../../../../src/domain/health/adoption/adoptPlan';
import { assessLimits } from '../../../../src/domain/health/limits/assessLimits';
import { estimateThroughput, findPeakLoad } from '../../../../src/domain/health/limits/peakLoad';
import { measureUsage, type UsageHistory } from '../../../../src/domain/health/limits/usage';
import type { ServerObservations } from '../../../../src/domain/health/monitoring/observations';
import { checkPlan } from '../../../../src/domain/health/rules/planRules';
import { answered, unreachable, type Values } from './monitoring/samples';
import { detailsWith, INTERVAL_MS, observeThree } from './rules/observations';
import { planFor } from './rules/plan/live';

/** A server with only the numbers of `srvr`, whose clients send 600 reads and 100 writes a second. */
function terse(index: number, id: number, more: Values = {}) {
  const at = index * INTERVAL_MS;
  return answered(`s${id}`, id === 3 ? 'leader' : 'follower', {
    values: {
      packets_received: (700 * at) / 1000,
      znode_count: 1000,
      num_alive_connections: 10,
      ...more,
    },
    sample: { at, zxid: BigInt((300 * at) / 1000) },
  });
}

const TERSE = observeThree(6, terse);

function adopt(observations: ServerObservations, history?: UsageHistory) {
  const sample = observations.samples.at(-1);
  const peak = findPeakLoad(observations, history);
  const running = { name: 'prod', observations, members: '', applications: [], peak };
  const plan = sample && parsePlan(adoptPlan(running, sample));
  if (!plan || isProblems(plan)) throw new Error(JSON.stringify(plan));
  return {
    ...plan.input.ownLoad,
    ensemble: plan.input.ensemble,
    measured: plan.measured,
    source: describeLoadSource(plan.measured),
  };
}

describe('reads that servers do not count', () => {
  it('are the packets that were not writes', () => {
    expect(adopt(TERSE)).toMatchObject({ readsPerSecond: 1800, writesPerSecond: 300 });
    expect(
      checkPlan(planFor({ readsPerSecond: 100, writesPerSecond: 300, znodes: 1000 }), TERSE)
        .findings,
    ).toMatchObject([{ planFix: { field: 'ownLoad.readsPerSecond', value: 1800 } }]);
  });

  it('are added to those that another server counts', () => {
    const counts = (index: number) => ({
      cnt_readlatency: 1200 * index,
      sum_readlatency: 0,
      cnt_updatelatency: 200 * index,
      sum_updatelatency: 0,
    });
    const mixed = observeThree(6, (index, id) => terse(index, id, id === 1 ? counts(index) : {}));
    expect(measureUsage(mixed).reads).toBe(1800);
  });

  it('include a server that missed the first sample', () => {
    const late = observeThree(6, (index, id) =>
      index === 0 && id === 1 ? unreachable('s1') : terse(index, id),
    );
    expect(measureUsage(late).reads).toBe(1800);
  });

  it('peak with the packets in Prometheus, which say nothing about writes', () => {
    const plan = adopt(TERSE, { source: 'prometheus', points: [{ at: -DAY_MS, packets: 9300 }] });
    expect(plan.readsPerSecond).toBe(9000);
    expect(plan.source).toContain('watched for only 10 s');
    const test = { at: 0, reads: 9000, writes: 900, servers: 3 };
    expect(estimateThroughput(test, { packets: 9300 }, 2)).toBeUndefined();
  });
});

describe('other numbers that servers do not report', () => {
  it('are named in a saved plan', () => {
    expect(adopt(TERSE).source).toMatch(/higher; watches and sizes are unknown/);
    const two = observeThree(6, (index, id) => (id === 1 ? unreachable('s1') : terse(index, id)));
    const { source } = adopt(two, { source: 'daily', points: [{ at: -20 * DAY_MS, writes: 1 }] });
    expect(source).toMatch(/not all servers answered.*so enter them\.$/);
  });

  it('are not saved as measured', () => {
    const refusal = { source: 'cons', reason: '', remedy: undefined };
    const details = detailsWith({}, { clients: { kind: 'refused', refusal } });
    const { ensemble, measured } = adopt(observeThree(6, terse, () => details));
    expect(measured['ensemble.clientsPerAddress']).toMatch(/^assumed/);
    expect(ensemble).toMatchObject({ clientsPerAddress: 20, maxClientCnxns: 60 });
  });

  it('pass no rule of a plan', () => {
    const report = checkPlan(planFor({ readsPerSecond: 1800, writesPerSecond: 300 }), TERSE);
    expect(report.passed).toEqual([]);
    expect(report.notChecked.map(({ subject }) => subject).sort()).toEqual([
      'Mean write time',
      'Paths and data',
      'Sessions',
      'Watches',
      'fsync',
    ]);
  });

  it('do not look like growth once they are reported', () => {
    const observations = observeThree(6, (index, id) =>
      terse(index, id, { watch_count: 1e5, approximate_data_size: 1e8 }),
    );
    const history = { source: 'daily', points: [{ at: -DAY_MS, ...measureUsage(TERSE) }] } as const;
    const heap = assessLimits({ observations, history }, 0).find(({ name }) => name === 'heap');
    expect(heap?.history).toEqual([{ at: -DAY_MS, value: heap?.used?.value }]);
  });

  it('leave the largest child list unknown if a scan could list nothing', () => {
    const tree = { survey: { childLists: [], values: [] }, sawEverything: false };
    expect(measureUsage(TERSE, tree).childListBytes).toBeUndefined();
  });
});
