import { expect, it } from 'vitest';
import {
  areProbesDue,
  judgeProbe,
  seemsSlow,
} from '../../../../../src/domain/health/monitoring/probeRules';
import type { SelfReport } from '../../../../../src/domain/health/monitoring/selfReport';
import { failed } from '../rules/claims/ensembles';
import { answered, listOf } from './samples';

const opened = (id: bigint, list = listOf(1, 2, 3)): SelfReport => ({
  kind: 'opened',
  at: 0,
  sessionId: id << 56n,
  list,
  hasCommitted: true,
});

it.each([
  [9, [false, false, false]],
  [10, [false, false, true]],
  [61, [true, false, true]],
  [601, [true, true, true]],
])('chooses whom to probe after %i seconds', (seconds, expected) => {
  const probes = [opened(1n), opened(2n), failed(0)].map((selfReport) => ({ at: 0, selfReport }));
  expect(areProbesDue(probes, 1000 * seconds, 0)).toEqual(expected);
});

it.each([
  ['requests wait, right after a probe', 9, 5, { at: 9_000, isCurrent: true }, false],
  ['requests start to wait', 10, 5, { at: 10_000, isCurrent: true }, true],
  ['requests still wait', 10, 700, { at: 10_000, isCurrent: true }, false],
  ['requests no longer wait', 10, 700, { at: 8_000, isCurrent: false }, true],
  ['only our own commits waited', 10, 700, { at: -1, isCurrent: false }, false],
])('decides whether to time commits again: %s', (_, seconds, commitMs, waiting, isDue) => {
  const probes = [{ ...opened(1n), commitMs }, opened(2n)].map((selfReport) => ({
    at: 0,
    selfReport,
  }));
  expect(areProbesDue(probes, 1000 * seconds, 0, waiting)).toEqual([isDue, isDue]);
});

it.each([
  ['one slow writer', 1, 1, 8, true],
  ['a stall', 1, 1, 0, true],
  ['an idle server', 0, 0, 0, false],
  ['a request that just arrived', 0, 1, 1, false],
  ['a full but fast pipeline', 500, 500, 40_000, false],
  ['a restart', 1, 1, -50, false],
])('judges whether requests wait: %s', (_, first, second, replies, expected) => {
  const server = (at: number, queued: number, sent: number) =>
    answered('s1', 'follower', {
      values: { outstanding_requests: queued, packets_sent: sent },
      sample: { at },
    });
  expect(seemsSlow(server(0, first, 100), server(2_000, second, 100 + replies))).toBe(expected);
});

it('detects a load balancer, and reports the server from another ensemble behind it', () => {
  const stranger = opened(7n, listOf(7));
  const known = new Map([['s1', opened(1n)]]);
  expect(judgeProbe('lb', [opened(1n), stranger, opened(2n)], known)).toEqual({
    selfReport: stranger,
    isShared: true,
  });
});

it('counts timeouts in a row', () => {
  expect(judgeProbe('s1', [failed(1)], new Map([['s1', failed(2)]])).selfReport).toEqual(failed(3));
});
