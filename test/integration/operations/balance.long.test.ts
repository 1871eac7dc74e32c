import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { withClientReader } from '../../../src/cli/operations/clientReader';
import { sum, sumOf } from '../../../src/domain/common/arithmetic';
import { LiveCheck } from '../../../src/services/health/check/liveCheck';
import type { ClientReader } from '../../../src/services/operations/balance/clientReader';
import { prefixCloser } from '../../../src/services/operations/balance/closers';
import { rebalance } from '../../../src/services/operations/balance/rebalance';
import { type Crowd, startCrowd } from '../../tools/crowd/crowd';
import { startKazoo } from '../../tools/oracles/kazoo.mjs';
import { startEnsemble } from '../../tools/zookeeper/server.mjs';
import type { ZkEnsemble } from '../../tools/zookeeper/zkEnsemble.mjs';
import {
  countSessions,
  disturbedBetween,
  type RebalanceJson,
  sessionsOf,
  STEADY_SERVERS,
  type TopJson,
  waitForClients,
  zkwJson,
} from './balanceSupport';

const SESSIONS = 300;
const PROTECTED_PER_LIBRARY = 8;

// These tests run the real `ss -K`, which needs root, on the connections of their own servers.
describe.each([3, 5])(
  '%i servers with 300 Java and kazoo sessions',
  { timeout: 300_000 },
  (size) => {
    let ensemble: ZkEnsemble;
    let java: Crowd;
    let kazoo: Crowd;
    const read = <T>(task: (reader: ClientReader) => Promise<T>): Promise<T> =>
      withClientReader(ensemble.connectString, { rate: 'unlimited' }, task);
    const settle = () => waitForClients(ensemble, [java, kazoo]);
    const apply = (...more: string[]) =>
      zkwJson<RebalanceJson>(
        'rebalance',
        ensemble.connectString,
        '--apply',
        '--run',
        'env',
        ...more,
      );
    const findings = () =>
      read(async (reader) => {
        const check = LiveCheck.of(reader.sampler);
        await reader.sampler.sampleNow();
        await check.refreshDetails();
        return check.report.findings.filter(({ rule }) => rule === 'clients-unbalanced');
      });

    beforeAll(async () => {
      ensemble = await startEnsemble(size, STEADY_SERVERS);
      const admin = await startKazoo(ensemble.connectString);
      for (const path of ['/hot', '/logs', '/report']) await admin.create(path, 'x'.repeat(200));
      await admin.close();
      [java, kazoo] = await Promise.all([
        startCrowd('java', ensemble.connectString, SESSIONS / 2),
        startCrowd('kazoo', ensemble.connectString, SESSIONS / 2),
      ]);
      for (let index = 0; index < PROTECTED_PER_LIBRARY; index++) {
        await kazoo.send(`lock ${index} /jobs/${index}`);
        await java.send(`own ${index} /jobs/${index}/lease-`);
      }
    }, 300_000);
    afterAll(() => Promise.all([java.stop(), kazoo.stop(), ensemble.stop()]));

    it('reports the imbalance that a rolling restart leaves', async () => {
      const leader = await ensemble.leader();
      for (const server of [...ensemble.servers.filter((one) => one !== leader), leader]) {
        await server.kill();
        await settle();
        await server.restart();
      }

      expect(await findings()).toMatchObject([{ rule: 'clients-unbalanced', severity: 'info' }]);
    });

    it('stops after the current batch when it is canceled', async () => {
      const before = await sessionsOf([java, kazoo]);
      const batches: bigint[][] = [];
      const outcome = await read((reader) => {
        const abort = new AbortController();
        // Cancel at the first command after the single trials.
        const closer = prefixCloser(
          reader,
          ['env'],
          ensemble.connectString.split(','),
          () => batches.at(-1)?.length === 3 && abort.abort(),
        );
        const close: typeof closer.close = (batch, ...rest) => {
          batches.push(batch.map(({ id }) => id));
          return closer.close(batch, ...rest);
        };

        return rebalance(reader, { close }, { included: [], batchSize: 3, signal: abort.signal });
      });
      expect(outcome.ending).toBe('canceled');
      expect(batches.filter(({ length }) => length === 3)).toEqual([batches.at(-1)]);
      await settle();
      const disturbed = disturbedBetween(before, await sessionsOf([java, kazoo]));
      expect(disturbed).toHaveLength(new Set(batches.flat()).size);
    });

    it('evens out the connections after the rolling restart, disturbing only the excess', async () => {
      const mean = SESSIONS / size;
      const start = await countSessions(ensemble);
      const excess = sumOf(start, (count) => Math.max(0, count - mean));
      const before = await sessionsOf([java, kazoo]);
      await apply();
      await settle();
      const end = await countSessions(ensemble);
      const after = await sessionsOf([java, kazoo]);
      const disturbed = disturbedBetween(before, after);
      for (const count of end) expect(Math.abs(count - mean)).toBeLessThanOrEqual(5);
      expect(after.filter(({ state }) => state === 'expired')).toEqual([]);
      expect(disturbed.length).toBeLessThanOrEqual(1.1 * excess);
      const holders = before.filter((_, at) => at % (SESSIONS / 2) < PROTECTED_PER_LIBRARY);
      expect(holders.filter(({ id }) => disturbed.includes(id))).toEqual([]);
      expect(await findings()).toEqual([]);
    });

    if (size === 3) {
      it('evens out request rates with a few moves', async () => {
        // A separate process, so that its load ends with this test.
        const busy = await startCrowd('java', ensemble.connectString, 16);
        try {
          const ids = (await busy.sessions()).map(({ id }) => id);
          const { servers: lists } = await read((reader) => reader.survey());
          // One of the three servers has at least six of these sessions.
          const readers =
            lists
              .map(({ clients }) =>
                clients.map(({ id }) => ids.indexOf(id)).filter((index) => index >= 0),
              )
              .find(({ length }) => length >= 6)
              ?.slice(0, 6) ?? [];
          for (const index of readers) await busy.send(`read ${index} /hot 40`);

          const { servers, result } = await apply('--by', 'requests', '--for', '3s');
          expect(sum(servers.map(({ before }) => Number(before > 1)))).toBe(1);
          expect(result.disturbed).toBeLessThanOrEqual(readers.length);
        } finally {
          await busy.stop();
        }
      });
    }

    it('ranks a planted client and a planted path first, with rates within 5%', async () => {
      await java.send('own 20 /report/app-');
      await java.send('read 20 /hot 400');
      await java.send('write 21 /logs 50');
      const { clients, paths } = await zkwJson<TopJson>('top', ensemble.connectString);
      const [first, second] = clients[0]?.sessions ?? [];
      const planted = `0x${(await java.sessions())[20]?.id.toString(16)}`;
      expect(first).toMatchObject({ id: planted, ephemerals: ['/report/app-0000000000'] });
      expect(paths.slice(0, 2).map(({ path }) => path)).toEqual(['/hot', '/logs']);
      const ratios = [
        Number(first?.requestsPerSecond) / 400,
        Number(second?.requestsPerSecond) / 50,
        Number(paths[0]?.['readsPerSecond']) / 400,
        Number(paths[1]?.['writesPerSecond']) / 50,
      ];
      for (const ratio of ratios) expect(Math.abs(ratio - 1), ratios.join()).toBeLessThan(0.05);
    });
  },
);
