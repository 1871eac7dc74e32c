import { describe, expect, it, vi } from 'vitest';
import { CHARTS } from '../../../../src/domain/health/charts/charts';
import { Rows } from '../../../../src/domain/health/charts/rows';
import { assessLimits } from '../../../../src/domain/health/limits/assessLimits';
import {
  needsOwnAddresses,
  describeUnchecked,
} from '../../../../src/domain/health/monitoring/coverage';
import { ensembleWindow } from '../../../../src/domain/health/monitoring/ensembleWindow';
import { checkPlan } from '../../../../src/domain/health/rules/planRules';
import { checkServers } from '../../../../src/domain/health/rules/serverRules';
import { recordUsage } from '../../../../src/services/health/limits/recordUsage';
import { UsageStore } from '../../../../src/services/health/limits/usageStore';
import { listMembers } from '../../../../src/ui/health/servers';
import { buildTiles } from '../../../../src/ui/health/tiles';
import { type Change, check, down, observe } from '../../domain/health/rules/claims/ensembles';
import { planFor } from '../../domain/health/rules/plan/live';

const read: Change = {
  values: { znode_count: 1e8, num_alive_connections: 28 },
  session: { commitMs: 9 },
};
const hidden = (id: number): Change => ({ ...down(id), address: { isDiscovered: true } });

describe.each([
  ['every server', observe(() => read), undefined],
  ['a voter that is down', observe((id) => (id === 3 ? down(id) : read)), undefined],
  [
    'one forwarded port',
    observe((id) => (id === 1 ? read : hidden(id))),
    'Servers 2, 3 could not be checked.',
  ],
  [
    'two of three addresses',
    observe(() => read, { asked: [1, 2] }),
    'Server 3 could not be checked.',
  ],
  [
    'a load balancer',
    observe(() => ({ ...read, address: { isShared: true } }), { asked: [1] }),
    'Servers 1, 2, 3 could not be checked through a shared address.',
  ],
])('with %s', (_, samples, names) => {
  const isWhole = names === undefined;
  const observations = { samples, details: new Map() };
  const readings = samples.map((sample, at) => ({
    sample,
    window: ensembleWindow(samples[at - 1] ?? sample, sample),
  }));

  it('names the unchecked voters, and how to reach them', () => {
    expect(describeUnchecked(samples.at(-1))).toBe(
      names && `${names} List only each server's own address in the connect string.`,
    );
    expect(needsOwnAddresses(samples.at(-1))).toBe(!isWhole);
  });

  it('has totals only for the whole ensemble', async () => {
    const store = new UsageStore('unused', { connectString: 's1' });
    const addSample = vi.spyOn(store, 'addSample').mockResolvedValue();
    await recordUsage(store, observations, undefined, console);
    const rows = new Rows();
    for (const reading of readings) rows.add(reading);

    const has = {
      record: addSample.mock.calls.length > 0,
      limits: assessLimits({ observations }, 0).length > 0,
      chart: rows.last?.values.slice(0, CHARTS.length).some(Number.isFinite),
      clients: buildTiles(readings, []).some(({ id, value }) => id === 'clients' && value !== '–'),
      balance: checkServers(observations).passed.some(({ rule }) => rule === 'clients-unbalanced'),
      plan: checkPlan(planFor({}), observations).findings.some(
        ({ rule }) => rule === 'plan-exceeded',
      ),
    };
    expect(Object.entries(has).filter(([, isShown]) => isShown !== isWhole)).toEqual([]);
  });

  it('keeps the time of our own commit', () => {
    expect(buildTiles(readings, [])[1]?.value).toMatch(/^9\sms$/);
  });
});

it('takes a load balancer neither for the leader nor for a slow server', () => {
  const samples = observe(() => ({ address: { isShared: true }, session: { commitMs: 900 } }), {
    asked: [1],
  });
  const { claims, findings } = check(samples);
  expect.soft(claims?.[0]?.evidence).toBe('A leader answers behind the shared address s1.');
  expect.soft(findings[0]?.remedy[0]?.text).toBe('Check the CPU, disk and network of each server.');
  expect(listMembers({ sample: samples[0] ?? expect.fail(), window: undefined })).toMatchObject([
    { name: ['s1', ''], role: 'shared by several servers', transaction: ['', ''], version: '' },
  ]);
});
