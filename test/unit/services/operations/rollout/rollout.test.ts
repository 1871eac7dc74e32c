import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, type TestContext, it } from 'vitest';
import { createSampler } from '../../../../../src/cli/shared/ensemble';
import { collectLines } from '../../../../../src/domain/operations/apply/members';
import { decideRestart } from '../../../../../src/domain/operations/rollout/decide';
import { describeStep } from '../../../../../src/domain/rollout/steps';
import { ApplyStore } from '../../../../../src/services/operations/rollout/applyStore';
import { ApplyTarget } from '../../../../../src/services/operations/rollout/applyTarget';
import type { RolloutDriver } from '../../../../../src/services/operations/rollout/driver';
import {
  restartTarget,
  type RolloutOptions,
} from '../../../../../src/services/operations/rollout/options';
import { previewRollout } from '../../../../../src/services/operations/rollout/preview';
import { runRollout } from '../../../../../src/services/operations/rollout/rollout';
import { createNodeClient } from '../../../../../src/zk/engine/nodeClient';
import { startTestSandbox } from '../../../../integration/sandbox/sandboxSupport';

type Act = (id: number) => Promise<unknown>;

/** Starts a sandbox. Server 3 leads it. */
async function setUp({ onTestFinished }: TestContext, { isEnsemble = true, alsoAt = '' } = {}) {
  const { ensemble, connectString: own } = await startTestSandbox(50, isEnsemble);
  const connectString = own + alsoAt;
  const client = createNodeClient({ connectString });
  await client.connect();
  const sampler = createSampler({ connectString }, client);
  const recordFolder = await mkdtemp(join(tmpdir(), 'rollouts-'));
  onTestFinished(async () => {
    sampler.dispose();
    await client.close();
    await Promise.all([ensemble.stop(), rm(recordFolder, { recursive: true })]);
  });
  const acted: number[] = [];
  const restart: Act = (id) => ensemble.stopServer(id).then(() => ensemble.startServer(id));
  const options = { sampler, target: restartTarget(), recordFolder, stableMs: 0 };
  const run = (act = restart, more: Partial<RolloutOptions & RolloutDriver> = {}) =>
    runRollout(
      { ...options, ...more },
      {
        async act({ step }) {
          acted.push(step.id);
          await act(step.id);
        },
        ...more,
      },
    );
  const preview = (...only: string[]) =>
    previewRollout({ ...options, target: restartTarget(only) });
  /** Fails right after restarting server `last`, and edits the record. */
  const interrupt = async (change: object = {}, last = 2): Promise<void> => {
    await run((id) => restart(id).then(() => (id === last ? Promise.reject(new Error('no')) : 0)));
    const file = join(recordFolder, (await readdir(recordFolder)).join());
    const record = JSON.parse(await readFile(file, 'utf8')) as object;
    await writeFile(file, JSON.stringify({ ...record, ...change }));
    acted.length = 0;
  };
  return { ensemble, sampler, acted, restart, run, preview, interrupt, options };
}

/** Accepts connections and never answers, as a frozen process does. Returns its port. */
async function listenFrozen({ onTestFinished }: TestContext, port = 0): Promise<number> {
  const server = createServer({ allowHalfOpen: true }, (socket) => socket.on('error', () => {}));
  onTestFinished(() => void server.close());
  await once(server.listen({ port, host: '127.0.0.1' }), 'listening');
  return (server.address() as AddressInfo).port;
}

describe.concurrent('a rolling restart', { timeout: 60_000 }, () => {
  it('takes the leader last, and leaves no record that the next would follow', async (t) => {
    const { run, acted, preview } = await setUp(t);
    t.expect(await run()).toMatchObject({ ending: 'done', finished: 3, remaining: [] });
    t.expect(acted).toEqual([1, 2, 3]);
    t.expect((await preview()).remaining.map(({ id }) => id)).toEqual([1, 3, 2]);
  });

  it('refuses while another voter is down, as Health does, but starts it if named', async (t) => {
    const { ensemble, sampler, run, acted, preview } = await setUp(t);
    const askHealth = async () => {
      await sampler.sampleNow();
      await sampler.readSelfReports('all');
      await sampler.sampleNow();
      const samples = sampler.readings.map(({ sample }) => sample);
      return decideRestart(samples, ensemble.servers[0].address).kind;
    };
    t.expect([(await preview('1')).verdict, await askHealth()]).toEqual(['safe', 'step']);
    await ensemble.stopServer(2);
    const [named, outcome] = await Promise.all([preview('1'), run()]);
    t.expect([named.verdict, await askHealth()]).toEqual(['unsafe', 'unsafe']);
    t.expect([outcome.ending, acted]).toEqual(['refused', []]);
    t.expect((await run(undefined, { target: restartTarget(['2']) })).ending).toBe('done');
    t.expect(acted).toEqual([2]);
  });

  it('refuses a connect string with two leaders', async (t) => {
    const other = await setUp(t);
    const { preview } = await setUp(t, { alsoAt: `,${other.ensemble.connectString}` });
    const { verdict, explanation } = await preview();
    t.expect([verdict, explanation[0]]).toEqual([
      'unsafe',
      'The servers disagree about the ensemble.',
    ]);
  });

  it('needs consent for a standalone server', async (t) => {
    const { preview, run, acted } = await setUp(t, { isEnsemble: false });
    t.expect((await preview()).verdict).toBe('consent');
    t.expect([(await run()).ending, acted]).toEqual(['refused', []]);
  });

  it('calls a standalone server by its address, also when it fails', async (t) => {
    const { ensemble, run } = await setUp(t, { isEnsemble: false });
    const [{ address }] = ensemble.servers;
    const { explanation, rows, remaining } = await run(() => ensemble.stop(), {
      askConsent: () => Promise.resolve(true),
      stepTimeoutMs: 1_000,
    });
    const text = [...explanation, ...remaining.map((step) => describeStep(step))].join(' ');
    t.expect(rows).toMatchObject([{ label: address, phase: 'failed' }]);
    t.expect(new Set(text.match(/(?<=server )\d[\d.:]*\d|(?<=server )\d/gi))).toEqual(
      new Set([address]),
    );
  });

  it('does not believe a command that succeeds without restarting anything', async (t) => {
    const { run, acted } = await setUp(t);
    const { ending, explanation } = await run(() => Promise.resolve(), { stepTimeoutMs: 1_000 });
    t.expect([ending, acted]).toEqual(['stopped', [1]]);
    t.expect(explanation[0]).toMatch(/^The command succeeded, but server 1 did not restart /);
  });

  it('suggests that a server that never answers is hung', async (t) => {
    const { ensemble, run } = await setUp(t);
    await ensemble.stopServer(1);
    await listenFrozen(t, Number(ensemble.servers[0].address.split(':')[1]));
    const more = { target: restartTarget(['1']), stepTimeoutMs: 300 };
    const { explanation } = await run(() => Promise.resolve(), more);
    t.expect(explanation.join(' ')).toMatch(/Server 1: no response\..* Server 1 may be hung/);
  });

  it.for([
    ['an abandoned resize has started', false],
    ['a command claims to have stopped', true],
  ] as const)('says to end a frozen server that %s', async ([, isStopped], t) => {
    const { run, interrupt, ensemble } = await setUp(t);
    const first = Number(ensemble.servers[0].address.split(':')[1]);
    const note = (id: number, port: number) => ({ id, target: { host: '127.0.0.1', port } });
    await interrupt({ notes: [note(1, first), { ...note(4, await listenFrozen(t)), isStopped }] });
    const membership = [1, 2, 3].map((id) => ({ id, isVoter: true }));
    const goal = { membership, method: 'restarts' } as const;
    const target = { key: 'back', goal, isStale: () => Promise.resolve(false) };
    const { ending, explanation } = await run(undefined, { target });
    t.expect([ending, explanation.join()]).toEqual([
      'done',
      'Server 4 may be hung. Kill its process, or it may return as a stray.',
    ]);
  });

  it('names the process of a command that hangs', async (t) => {
    const { run } = await setUp(t);
    const { explanation } = await run(undefined, {
      stepTimeoutMs: 300,
      act: ({ onSpawn }) => new Promise(() => onSpawn?.(process.pid)),
    });
    t.expect(explanation[1]).toBe(`The command is still running, in process ${process.pid}.`);
  });

  it('stops when a server does not return, and explains its log', async (t) => {
    const { ensemble, run, acted } = await setUp(t);
    const log =
      '2026-01-01 10:00:00,000 ERROR [main] java.net.BindException: Address already in use\n';
    const { explanation, rows } = await run((id) => ensemble.stopServer(id), {
      stepTimeoutMs: 1_000,
      readLog: () => Promise.resolve(log),
    });
    t.expect(acted).toEqual([1]);
    t.expect(rows.map(({ phase }) => phase)).toEqual(['failed', 'pending', 'pending']);
    t.expect(explanation[1]).toBe('Server 1: down. Server 2: in sync. Server 3: leader.');
    t.expect(explanation[2]).toMatch(/^Log of server 1: .*port/i);
  });

  it('stops when another server fails', async (t) => {
    const { ensemble, run, restart, acted } = await setUp(t);
    const { explanation } = await run((id) => restart(id).then(() => ensemble.stopServer(2)));
    t.expect([explanation[0], acted]).toEqual(['Server 2 went down unexpectedly.', [1]]);
  });

  it('withdraws a step that a person has yet to take when another server fails', async (t) => {
    const { ensemble, run } = await setUp(t);
    const { explanation } = await run(() => ensemble.stopServer(2), { isManual: true });
    t.expect(explanation[0]).toMatch(/^Server 2 went down unexpectedly.* Don’t take it\.$/);
  });

  it('stops at an election that it did not cause', async (t) => {
    const { ensemble, run, restart, acted } = await setUp(t);
    const { explanation } = await run((id) => restart(id).then(() => ensemble.db.startEpoch()));
    t.expect([explanation[0], acted]).toEqual(['An unexpected election took place.', [1]]);
  });

  it.for([
    ['dies', 1, 'Server 1 went down unexpectedly.', [1]],
    ['is restarted by its supervisor', 1, /^Server 1 (restarted|went down|left)/, [1]],
    ['dies', 3, 'Server 1 went down unexpectedly.', [1, 2, 3]],
  ] as const)('stops if a server %s after step %i', async ([fate, steps, reason, expected], t) => {
    const { ensemble, run, restart, acted } = await setUp(t);
    let failure: Promise<unknown> | undefined;
    const { ending, explanation } = await run(undefined, {
      stableMs: 40_000,
      onProgress({ watch, finished }) {
        if (finished < steps) watch?.skip();
        else if (watch) failure ??= fate === 'dies' ? ensemble.stopServer(1) : restart(1);
      },
    });
    await failure;
    t.expect([ending, acted]).toEqual(['stopped', expected]);
    t.expect(explanation[0]).toMatch(reason);
  });

  it('watches the first server, then all of them, and reports what it saw', async (t) => {
    const { run } = await setUp(t);
    const watches = new Map<number, string | undefined>();
    const { evidence } = await run(undefined, {
      stableMs: 1_000,
      onProgress: ({ watch, finished }) => watch && watches.set(finished, watch.label),
    });
    t.expect(Object.fromEntries(watches)).toStrictEqual({ 1: '1', 3: undefined });
    t.expect(evidence.leaderChanges).toBe(1);
    t.expect(evidence.durationMs).toBeGreaterThan(2_000);
  });

  it('watches the changed servers again before it continues', async (t) => {
    const { ensemble, run, acted, interrupt } = await setUp(t);
    await interrupt();
    const { ending } = await run(undefined, {
      stableMs: 40_000,
      onProgress: ({ watch }) => watch && void ensemble.stopServer(1),
    });
    t.expect([ending, acted]).toEqual(['refused', []]);
  });

  it('counts a step that was carried out, although the server does not show it', async (t) => {
    const { run } = await setUp(t);
    const outcome = await run(() => Promise.resolve(), { stepTimeoutMs: 300 });
    t.expect(outcome).toMatchObject({ ending: 'stopped', finished: 0, carriedOut: 1 });
  });

  it('waits for a person beyond the time limit, and refuses a second rollout', async (t) => {
    const { run, restart, acted, preview } = await setUp(t);
    const cancel = new AbortController();
    const more = { isManual: true, stepTimeoutMs: 300, signal: cancel.signal };
    const first = run(() => Promise.resolve(), more);
    await t.expect.poll(() => acted, { timeout: 20_000 }).toEqual([1]);
    t.expect((await run()).explanation[0]).toMatch(/^Another rollout is acting/);
    t.expect((await preview('2')).verdict).toBe('unsafe');
    await restart(1);
    await t.expect.poll(() => acted, { timeout: 20_000 }).toEqual([1, 2]);
    cancel.abort();
    t.expect(await first).toMatchObject({ ending: 'canceled', finished: 1 });
  });

  it.for([
    ['continues an interrupted rollout', {}, {}, [3]],
    ['starts over on request', {}, { startsOver: true }, [1, 2, 3]],
    ['ignores an old record', { savedAt: Date.now() - 3_700_000 }, {}, [1, 2, 3]],
    ['ignores a damaged record', { notes: [null] }, {}, [1, 2, 3]],
    ['ignores the record of another goal', { key: 'other' }, {}, [1, 2, 3]],
    ['ignores the record of an ensemble that was further', { zxid: `${2n ** 60n}` }, {}, [1, 2, 3]],
  ] as const)('%s', async ([, change, more, expected], t) => {
    const { run, acted, interrupt } = await setUp(t);
    await interrupt(change);
    t.expect([(await run(undefined, more)).ending, acted]).toEqual(['done', expected]);
  });

  it('does not take a restart that ended in its last step for the next one', async (t) => {
    const { run, acted, interrupt } = await setUp(t);
    await interrupt({ savedAt: Date.now() - 600_000 }, 3);
    t.expect([(await run()).ending, acted]).toEqual(['done', [1, 3, 2]]);
  });

  it('touches nothing while the command of a killed rollout still runs', async (t) => {
    const { run, acted, interrupt } = await setUp(t);
    const orphan = spawn(process.execPath, ['-e', 'process.stdin.resume()']);
    t.onTestFinished(() => void orphan.kill());
    await interrupt({ child: orphan.pid });
    const { explanation } = await run(undefined, { stepTimeoutMs: 500 });
    t.expect([explanation[0], acted]).toEqual([t.expect.stringContaining(`${orphan.pid}`), []]);
    orphan.kill();
    await once(orphan, 'exit');
    t.expect([(await run()).ending, acted]).toEqual(['done', [3]]);
  });
});

it('contacts a new server from zoo.cfg only after the preview', { timeout: 60_000 }, async (t) => {
  const { sampler, options, run, acted } = await setUp(t);
  let contacts = 0;
  const stranger = createServer((socket) => {
    contacts++;
    socket.on('error', () => {}).resume();
    socket.end('This ZooKeeper instance is not currently serving requests\n');
  }).listen(0, '127.0.0.1');
  t.onTestFinished(() => void stranger.close());
  await once(stranger, 'listening');
  const { port } = stranger.address() as AddressInfo;
  const lines = [1, 2, 3, 4].map((id): [string, string] => [
    `server.${id}`,
    `127.0.0.1:288${id}:388${id};${port}`,
  ]);
  const settings = { tickTime: 2000, clientPort: -1, secureClientPort: -1, wildcards: {} };
  const target = new ApplyTarget({
    sampler,
    writer: undefined,
    store: new ApplyStore(options.recordFolder, 'key'),
    running: { ...settings, lines: lines.slice(0, 3), version: '0' },
    members: collectLines(lines),
    method: 'restarts',
    local: undefined,
  });
  const { verdict, remaining } = await previewRollout({ ...options, target });
  t.expect([contacts, verdict]).toEqual([0, 'safe']);
  t.expect(remaining).toContainEqual(t.expect.objectContaining({ id: 4, action: 'start' }));
  const { ending, explanation } = await run(undefined, { target });
  t.expect([ending, acted]).toEqual(['refused', []]);
  t.expect(explanation.join()).toContain('To make it server 4, first stop it');
});
