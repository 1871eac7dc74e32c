import { createServer, type AddressInfo } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import { silentLogger } from '../../../../../src/base/logger';
import { modelEnsemble } from '../../../../../src/domain/health/monitoring/ensembleModel';
import { memberAt, sampleOf } from '../../../../../src/domain/health/monitoring/ensembleSample';
import { runCheck } from '../../../../../src/services/health/check/runCheck';
import { listEphemerals, listSessions } from '../../../../../src/services/health/monitor/clients';
import { EnsembleSampler } from '../../../../../src/services/health/monitor/sampler';
import { parseDynamicConfig } from '../../../../../src/zk/admin/dynamicConfig';
import { parseSrvr } from '../../../../../src/zk/admin/metrics';
import { startClickhouseWords } from '../../../../fakes/clickhouseWords';

const CONFIG = `server.1=keeper1.invalid:9234;participant;1
server.2=127.0.0.1:9234;participant;1
server.3=keeper3.invalid:9234;learner;1`;

const endings: (() => unknown)[] = [];
afterEach(() => {
  for (const end of endings.splice(0)) end();
});

const options = { timeoutMs: 2_000, now: () => performance.now(), isAllowed: () => true };

/** Starts a fake Keeper and samples it as if connected to it. */
async function sampled(allowed?: readonly string[]) {
  const keeper = await startClickhouseWords(allowed);
  let asked = 0;
  const admin = createServer((socket) => void (asked++, socket.destroy()));
  await new Promise<void>((done) => admin.listen(0, '127.0.0.1', done));
  const sampler = new EnsembleSampler({
    connectionId: 'x',
    client: {
      state: {
        kind: 'connected',
        server: keeper.address,
        sessionId: 1n,
        sessionTimeoutMs: 30_000,
        readOnly: false,
      },
      getConfig: () => Promise.resolve({ data: Buffer.from(CONFIG), stat: {} as never }),
    },
    route: { connectString: keeper.address },
    adminPort: () => (admin.address() as AddressInfo).port,
    intervalMs: () => 60_000,
    logger: silentLogger,
  });
  endings.push(
    () => keeper.stop(),
    () => admin.close(),
    () => sampler.dispose(),
  );
  const { sample } = await sampler.sampleNow();
  const server = sampler.servers.find(({ address }) => address === keeper.address);
  if (!server) throw new Error('the Keeper is no member');
  return { sampler, sample, server, admin: sampler.admin, adminAsked: () => asked };
}

describe('ClickHouse Keeper', () => {
  it.each([
    ['34', 34n],
    ['0x1f', 31n],
  ])('parses a zxid printed as %s', (text, zxid) => {
    const report = parseSrvr(`ClickHouse Keeper version: v23.8.1.1-lts\nZxid: ${text}\n`);
    expect(report).toMatchObject({ isKeeper: true, version: '23.8.1.1', zxid });
  });

  it('is checked as far as its metrics allow, without advice meant for ZooKeeper', async () => {
    const { sampler } = await sampled();
    const { findings, notChecked, passed } = await runCheck({ sampler, durationMs: 200 });
    expect(findings).toEqual([]);
    expect(passed.map(({ rule }) => rule)).toEqual(
      expect.arrayContaining(['quorum-lost', 'zxid-rollover']),
    );
    expect(notChecked.find(({ rule }) => rule === 'connection-limit')?.reason).toMatch(
      /^Server 1 could not be checked/,
    );
    const unreported = notChecked.filter(({ reason }) => reason.startsWith('ClickHouse Keeper'));
    expect(unreported.map(({ rule }) => rule).join()).toBe(
      'digest-mismatch,sessions-expired,server-paused,slow-disk,errors-rising,session-storm,recently-started',
    );
    expect(notChecked.flatMap(({ setting }) => setting ?? [])).toEqual([]);
  });

  it("parses Keeper's member list format", () => {
    expect(parseDynamicConfig(CONFIG)).toMatchObject({
      members: [
        { id: 1, isVoter: true, host: 'keeper1.invalid', client: undefined },
        { id: 2, isVoter: true, host: '127.0.0.1' },
        { id: 3, isVoter: false, host: 'keeper3.invalid' },
      ],
      votes: undefined,
    });
  });

  it('uses mntr and conf, and never contacts an AdminServer', async () => {
    const { sample, server, admin, adminAsked } = await sampled();
    expect(sample.members).toMatchObject([
      { id: 1, kind: 'unreachable' },
      { id: 2, address: server.address, kind: 'answered', source: 'mntr', refusals: [] },
      { id: 3, kind: 'unreachable' },
    ]);
    expect(sampleOf(memberAt(sample, server.address))?.gauges).toMatchObject({ connections: 1 });
    expect(modelEnsemble(sample)).toMatchObject({ voters: 2, hasQuorum: true });
    expect(await listSessions(server, admin, options)).toMatchObject({
      value: [{ id: 1n, address: '127.0.0.1:52042' }],
    });
    expect(adminAsked()).toBe(0);
  });

  it("names Keeper's allow list setting when it hangs up on a disabled command", async () => {
    const { sample, server, admin, adminAsked } = await sampled(['srvr']);
    const remedy = (line: string) => ({ line, to: 'four_letter_word_allow_list' });
    expect(memberAt(sample, server.address)).toMatchObject({
      kind: 'answered',
      source: 'srvr',
      refusals: [{ source: 'mntr', remedy: remedy('mntr') }],
    });
    expect(await listEphemerals(server, admin, options)).toMatchObject({
      kind: 'refused',
      refusal: { source: 'dump', remedy: remedy('dump') },
    });
    expect(adminAsked()).toBe(0);
  });

  it('parses dump output that has no colons', async () => {
    const { server, admin } = await sampled(['srvr', 'conf', 'dump']);
    expect(await listEphemerals(server, admin, options)).toEqual({
      kind: 'known',
      value: new Map([[1n, ['/clickhouse/task_queue/ddl']]]),
    });
  });
});
