import { expect, it } from 'vitest';
import type { RolloutOutcome } from '../../../../../src/domain/operations/rollout/progress';
import {
  describeVersions,
  findFollowUp,
  listEvidence,
} from '../../../../../src/services/operations/rollout/ending';

const outcome = (change: object = {}) =>
  ({
    ending: 'done',
    carriedOut: 3,
    rows: [{}, {}, {}],
    evidence: { durationMs: 131_200, leaderChanges: 1, longestLeaderlessMs: 1_234 },
    ...change,
  }) as unknown as RolloutOutcome;

/** The sampler can't list clients, so their balance is unknown. */
const sampler = { route: { connectString: 'zk1:2181/solr' }, servers: [] } as never;

it('gives the new connect string, with its chroot, only after a complete resize', async () => {
  const resize = { clientAddresses: ['zk1', 'zk4'].map((host) => ({ host, port: 2181 })) } as never;
  expect(await findFollowUp({ sampler, resize }, outcome())).toMatchObject({
    connectString: 'zk1:2181,zk4:2181/solr',
  });
  expect(await findFollowUp({ sampler, resize }, outcome({ ending: 'stopped' }))).toBeUndefined();
});

it('does not offer to rebalance clients that can’t be listed', async () => {
  expect(await findFollowUp({ sampler }, outcome())).toBeUndefined();
});

it('names the versions after an upgrade, including a server that it missed', () => {
  const describe = (...all: string[]) => [
    ...describeVersions({
      versions: all.map((after, id) => ({ id, label: '', before: '3.8.0', after })),
    }).values(),
  ];
  expect(describe('3.9.3', '3.8.0')).toEqual(['3.8.0 → 3.9.3', '3.8.0 (unchanged)']);
  expect(describe('3.8.0', '3.8.0')).toEqual([]);
});

it('rounds the time without a leader up, and never reports it as zero', () => {
  const values = (result: RolloutOutcome) => listEvidence(result).map(({ value }) => value);
  expect(values(outcome())).toEqual(['2.2 min', '1', '≤ 1.3 s']);
  const evidence = { durationMs: 9_000, leaderChanges: 0, longestLeaderlessMs: 0 };
  expect(values(outcome({ evidence }))).toEqual(['9 s', '0', 'none observed']);
});
