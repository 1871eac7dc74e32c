import { describe, expect, it } from 'vitest';
import { computeClientRates } from '../../../../../src/domain/health/monitoring/clientRates';
import type { ClientSession } from '../../../../../src/domain/health/monitoring/observations';
import { clientsUnbalanced } from '../../../../../src/domain/health/rules/server/clientLoad';
import {
  rankPaths,
  readPathCounters,
} from '../../../../../src/domain/operations/balance/pathRates';
import { findSessionStates } from '../../../../../src/domain/operations/balance/protection';
import { planRebalance } from '../../../../../src/domain/operations/balance/rebalancePlan';
import { describePlan } from '../../../../../src/domain/operations/balance/rebalanceText';
import type { Values } from '../../health/monitoring/samples';
import { client, clientsOn, observeClients, sampleFor, surveyFor } from './surveys';

describe('computeClientRates', () => {
  it.each([
    ['leaves out pings', { received: 10, lastXid: 5 }, { received: 63, lastXid: 55 }, 5],
    [
      'ignores xids that other sessions used',
      { received: 10, lastXid: 5 },
      { received: 60, lastXid: 9005 },
      5,
    ],
    ['finds no requests in pings alone', { received: 10 }, { received: 13 }, 0],
    [
      'counts a new connection from its start',
      { address: 'a:1', received: 900 },
      { received: 51, lastXid: 950 },
      5,
    ],
  ])('%s', (_, before, after, expected) => {
    const survey = (at: number, more: Partial<ClientSession>) =>
      surveyFor({ ...sampleFor(3, []), at }, [client(1, 1, more)]);
    expect(computeClientRates(survey(0, before), survey(10_000, after)).get(1n)).toBe(expected);
  });
});

describe('rankPaths', () => {
  it('adds up reads across servers, but not writes', () => {
    const counters = (at: number, metrics: Record<string, string>) =>
      readPathCounters(new Map(Object.entries(metrics)), at) ?? expect.unreachable();
    const interval = [
      counters(0, { cnt_my_app_read_per_namespace: '100', cnt_idle_read_per_namespace: '7' }),
      counters(10_000, {
        cnt_my_app_read_per_namespace: '1100',
        sum_my_app_read_per_namespace: '5000',
        cnt_idle_read_per_namespace: '7',
        'write_per_namespace_count{key="logs"}': '500.0',
      }),
    ] as const;
    expect(rankPaths([interval, interval])).toEqual([
      { path: '/my_app', reads: 200, readBytes: 1000, writes: 0, writeBytes: 0 },
      { path: '/logs', reads: 0, readBytes: 0, writes: 50, writeBytes: 0 },
    ]);
  });
});

describe('clients-unbalanced', () => {
  const check = (counts: number[], values?: Values) => {
    const clients = clientsOn(...counts);
    return clientsUnbalanced(observeClients(counts.length, clients, clients, values));
  };

  it.each([
    [[0, 155, 154, 135, 158], 'No clients on server 1'],
    [[33, 13, 0], 'No clients on server 3'],
    [[25, 0, 0], 'No clients on servers 2, 3'],
    [[0, 9, 12], 'No clients on server 1'],
    [[1, 46, 44], 'Unbalanced clients: too few on server 1'],
    [[0, 296, 305], 'No clients on server 1'],
    [[60, 180, 60], 'Too many clients on server 2'],
  ])('reports %j as information', (counts, title) => {
    expect(check(counts)).toMatchObject({ severity: 'info', title });
  });

  it.each([[[94, 90, 116]], [[1, 7, 0]], [[500]]])('accepts %j', (counts) => {
    expect(check(counts)).toEqual([]);
  });

  it('agrees with rebalancing on even counts of up to 20 clients a server', () => {
    for (let step = 0; step < 11 ** 3; step++) {
      const counts = [1, 11, 121].map((unit) => 2 * (Math.floor(step / unit) % 11));
      const clients = clientsOn(...counts);
      const survey = surveyFor(sampleFor(3, clients), clients);
      const plan = planRebalance({
        survey,
        sessionStates: findSessionStates(survey, new Map()),
        included: [],
      });
      const isAdvised = plan.moves.length > 0 && !describePlan(plan).includes('optional');
      expect('severity' in check(counts), counts.join()).toBe(isAdvised);
    }
  });

  it('warns if the fullest server is near a limit', () => {
    expect(check([0, 50, 250], { max_file_descriptor_count: 400 })).toMatchObject({
      severity: 'warning',
    });
  });
});
