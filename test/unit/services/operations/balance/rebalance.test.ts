import { describe, expect, it } from 'vitest';
import { sum, sumOf } from '../../../../../src/domain/common/arithmetic';
import type { EnsembleSample } from '../../../../../src/domain/health/monitoring/ensembleSample';
import {
  describeEnding,
  describeProtected,
} from '../../../../../src/domain/operations/balance/rebalanceText';
import {
  rebalance,
  type RebalanceOptions,
} from '../../../../../src/services/operations/balance/rebalance';
import { effort } from '../../../../tools/vitest/long';
import { answered, electing, unreachable } from '../../../domain/health/monitoring/samples';
import { SimulatedEnsemble } from './simulatedEnsemble';

const run = (ensemble: SimulatedEnsemble, options: Partial<RebalanceOptions> = {}) =>
  rebalance(ensemble, ensemble, { included: [], ...options });

const ids = (count: number): bigint[] => Array.from({ length: count }, (_, id) => BigInt(id));
const owning = (count: number, parent: string) =>
  new Map(ids(count).map((id) => [id, [`${parent}/${id}`]]));

describe('rebalance', () => {
  it.each([[[0, 230, 70]], [[211, 89, 0]], [[0, 69, 75, 70, 86]], [[0, 0, 0, 0, 90, 300, 311]]])(
    'evens out %j, disturbing only the excess',
    async (counts) => {
      const mean = sum(counts) / counts.length;
      for (let seed = 1; seed <= 5; seed++) {
        const ensemble = new SimulatedEnsemble(counts, seed);
        expect((await run(ensemble)).ending).toBe('even');
        for (const count of ensemble.counts) {
          expect(Math.abs(count - mean)).toBeLessThanOrEqual(Math.max(5, 0.05 * mean));
        }

        const excess = sumOf(counts, (count) => Math.max(0, count - mean));
        expect(ensemble.disturbed.size).toBeLessThanOrEqual(1.1 * excess);
        expect(ensemble.batches[0]).toHaveLength(1);
        expect(Math.max(...ensemble.batches.map(({ length }) => length))).toBeLessThanOrEqual(36);
      }
    },
  );

  it('closes nothing within the tolerance', async () => {
    expect(await run(new SimulatedEnsemble([95, 100, 105]))).toMatchObject({
      ending: 'even',
      closed: 0,
    });
  });

  it('moves sessions without ephemeral znodes first', async () => {
    const ensemble = new SimulatedEnsemble([200, 100, 0]);
    ensemble.owned = owning(100, '/services');
    await run(ensemble);
    expect([...ensemble.disturbed].filter((id) => id < 100n)).toEqual([]);
  });

  it('says that it counts protected clients only on the busier servers', async () => {
    const ensemble = new SimulatedEnsemble([60, 10, 10]);
    ensemble.owned = undefined;
    const { plan } = await run(ensemble);
    expect(describeProtected(plan).join()).toMatch(/^On the busier servers, .* 60 clients whose/);
  });

  it('leaves protected clients alone unless they are included', async () => {
    const ensemble = new SimulatedEnsemble([250, 50, 0]);
    ensemble.owned = owning(200, '/locks');
    const { ending, plan } = await run(ensemble, { included: ['leaders'] });
    expect([ending, plan.willBeEven, [...plan.protectedCounts]]).toEqual([
      'limited',
      false,
      [['locks', 200]],
    ]);
    expect([...ensemble.disturbed].filter((id) => id < 200n)).toEqual([]);
    expect((await run(ensemble, { included: ['locks'] })).ending).toBe('even');
  });

  it('protects a session that takes a lock between two batches', async () => {
    const ensemble = new SimulatedEnsemble([300, 0, 0]);
    ensemble.afterBatch = () => (ensemble.owned = owning(300, '/locks'));
    expect(await run(ensemble)).toMatchObject({ ending: 'limited', closed: 1 });
  });

  it('closes nothing if the owners are unknown', async () => {
    const ensemble = new SimulatedEnsemble([300, 0, 0]);
    ensemble.owned = undefined;
    expect(await run(ensemble)).toMatchObject({ ending: 'limited', closed: 0 });
  });

  it('gives up on clients that keep returning', async () => {
    const ensemble = new SimulatedEnsemble([300, 0, 0]);
    for (const id of ids(60)) ensemble.serverLists.set(id, [1]);
    expect((await run(ensemble)).ending).toBe('even');
    const closes = ids(60).map(
      (id) => ensemble.batches.flat().filter((other) => other === id).length,
    );
    expect(Math.max(...closes)).toBe(2);
  });

  it('stops early if no client knows the empty server', async () => {
    const ensemble = new SimulatedEnsemble([150, 150, 0]);
    for (const id of ids(300)) ensemble.serverLists.set(id, [1, 2]);
    expect((await run(ensemble)).ending).toBe('noProgress');
    expect(ensemble.batches.filter(({ length }) => length > 1)).toEqual([]);
  });

  it('follows one client to the empty server, even if that server is last in every list', async () => {
    // A restart leaves each of the server's former clients just past it in its list.
    const ensemble = new SimulatedEnsemble([80, 80, 78, 62, 0]);
    for (const { id, server } of ensemble.clients) {
      const first = Number(server.slice(1));
      const others = [4, 3, 2, 1].filter((other) => other !== first);
      ensemble.serverLists.set(id, [first, ...others, 5]);
    }

    expect((await run(ensemble)).ending).toBe('even');
    expect(new Set(ensemble.batches.slice(0, 4).flat()).size).toBe(1);
  });

  it('moves one client at a time until each empty server has one', async () => {
    for (let seed = 1; seed <= effort(10, 100); seed++) {
      const ensemble = new SimulatedEnsemble([0, 90, 0, 120, 90], seed);
      const reached = new Set<number>();
      ensemble.afterBatch = (batch) => {
        if (reached.size < 5) expect(batch).toHaveLength(1);
        for (const [at, count] of ensemble.counts.entries()) if (count > 0) reached.add(at);
      };

      expect((await run(ensemble)).ending).toBe('even');
    }
  });

  it.each([
    [2_000, 'even'],
    [15_000, 'slow'],
  ])('ends after reconnects of %d ms as %s', async (delayMs, ending) => {
    const ensemble = new SimulatedEnsemble([60, 0, 0]);
    const survey = ensemble.survey.bind(ensemble);
    let backAt = 0;
    ensemble.afterBatch = () => (backAt = ensemble.now() + delayMs);
    ensemble.survey = () => {
      const { clients, batches } = ensemble;
      const away = ensemble.now() < backAt ? (batches.at(-1) ?? []) : [];
      ensemble.clients = clients.filter(({ id }) => !away.includes(id));
      const result = survey();
      ensemble.clients = clients;
      return result;
    };

    const outcome = await run(ensemble);
    expect([outcome.ending, outcome.closed === 1]).toEqual([ending, ending === 'slow']);
  });

  it.each([
    [[1, 7, 0], /uneven, but within 5 connections.* request rates/],
    [[95, 100, 105], /^The load is balanced\.$/],
    [[1, 0, 0], /^The load is balanced\.$/],
  ])('describes %j as %s', async (counts, text) => {
    const { ending, plan } = await run(new SimulatedEnsemble(counts));
    expect(describeEnding(ending, plan)).toMatch(text);
  });

  const replacing =
    (at: number, member: EnsembleSample['members'][number]) => (ensemble: SimulatedEnsemble) => {
      ensemble.changeSample = (sample) => ({ ...sample, members: sample.members.with(at, member) });
    };

  it.each<[string, (ensemble: SimulatedEnsemble) => void]>([
    ['expired', (ensemble) => (ensemble.metrics = { stale_sessions_expired: 1 })],
    ['rejected', (ensemble) => (ensemble.metrics = { connection_rejected: 1 })],
    ['quorum', replacing(1, unreachable('s2'))],
    ['quorum', (ensemble) => (ensemble.metrics = { synced_followers: 1 })],
    ['election', replacing(2, electing('s3'))],
    ['election', replacing(2, answered('s3', 'leader', { sample: { zxid: 2n << 32n } }))],
  ])('stops at once: %s', async (ending, cause) => {
    const ensemble = new SimulatedEnsemble([300, 0, 0]);
    ensemble.afterBatch = () => ensemble.batches.length === 2 && cause(ensemble);
    expect(await run(ensemble)).toMatchObject({ ending, rounds: 2 });
  });

  it('closes nothing while a voter is unchecked', async () => {
    const ensemble = new SimulatedEnsemble([300, 0, 0]);
    replacing(2, { ...unreachable('s3'), isDiscovered: true })(ensemble);
    await expect(run(ensemble)).rejects.toThrow('Server 3 could not be checked.');
    expect(ensemble.batches).toEqual([]);
  });

  it('does not start while the quorum is at risk', async () => {
    const ensemble = new SimulatedEnsemble([300, 0, 0]);
    replacing(1, unreachable('s2'))(ensemble);
    await expect(run(ensemble)).rejects.toThrow('can lose a voter');
    expect(ensemble.batches).toEqual([]);
  });

  it('stops if a session does not come back and expirations are not reported', async () => {
    const ensemble = new SimulatedEnsemble([300, 0, 0]);
    replacing(1, answered('s2', 'follower'))(ensemble);
    ensemble.afterBatch = ([first]) =>
      (ensemble.clients = ensemble.clients.filter(({ id }) => id !== first?.id));
    expect(await run(ensemble)).toMatchObject({ ending: 'lost', closed: 1 });
  });

  it('stops if a session does not come back and is too long to have expired', async () => {
    const ensemble = new SimulatedEnsemble([300, 0, 0]);
    ensemble.clients = ensemble.clients.map((client) => ({ ...client, timeoutMs: 180_000 }));
    ensemble.metrics = { stale_sessions_expired: 0, connection_rejected: 0 };
    ensemble.afterBatch = ([first]) =>
      (ensemble.clients = ensemble.clients.filter(({ id }) => id !== first?.id));
    expect(await run(ensemble)).toMatchObject({ ending: 'slow', closed: 1 });
  });

  it('stops after the current batch when it is canceled', async () => {
    const ensemble = new SimulatedEnsemble([300, 0, 0]);
    const abort = new AbortController();
    ensemble.afterBatch = () => ensemble.batches.length === 2 && abort.abort();
    expect(await run(ensemble, { signal: abort.signal })).toMatchObject({
      ending: 'canceled',
      rounds: 2,
    });
  });

  it('evens out request rates by moving busy sessions', async () => {
    const ensemble = new SimulatedEnsemble([100, 100, 100]);
    for (const id of ids(9)) ensemble.requestsPerSecond.set(id, 100);

    const { ending, disturbed, plan } = await run(ensemble, { measureMs: 10_000 });
    expect([ending, disturbed, plan.servers.map(({ before }) => Math.round(before))]).toEqual([
      'even',
      6,
      [300, 300, 300],
    ]);
  });

  it('does not call the load even if a server stops listing its clients while measuring', async () => {
    const ensemble = new SimulatedEnsemble([100, 100, 100]);
    const survey = ensemble.survey.bind(ensemble);
    ensemble.survey = async () => {
      const all = await survey();
      const refusal = { source: 'cons', reason: 'timed out', remedy: undefined };
      const unlisted = all.servers.slice(2).map(({ member }) => ({ member, refusal }));
      return ensemble.now() === 0 ? all : { ...all, servers: all.servers.slice(0, 2), unlisted };
    };

    await expect(run(ensemble, { measureMs: 10_000 })).rejects.toThrow('cannot be listed');
  });

  it('says that one server is too few, before it asks for a setting', async () => {
    const ensemble = new SimulatedEnsemble([10]);
    const all = await ensemble.survey();
    const refusal = { source: 'cons', reason: 'not in the whitelist', remedy: undefined };
    const unlisted = all.servers.map(({ member }) => ({ member, refusal }));
    ensemble.survey = () => Promise.resolve({ ...all, servers: [], unlisted });
    await expect(run(ensemble)).rejects.toThrow('at least two servers');
  });

  it('does not move one noisy client around', async () => {
    const ensemble = new SimulatedEnsemble([100, 100, 100]);
    ensemble.requestsPerSecond.set(0n, 400);
    expect(await run(ensemble, { measureMs: 10_000 })).toMatchObject({
      ending: 'limited',
      closed: 0,
    });
  });
});
