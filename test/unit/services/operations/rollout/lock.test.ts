import type { Socket } from 'node:net';
import { hostname, userInfo } from 'node:os';
import { describe, it, type TestContext } from 'vitest';
import { createSampler } from '../../../../../src/cli/shared/ensemble';
import { OPEN_ACL, PERMISSIONS } from '../../../../../src/domain/znodes/acl';
import { ROLLOUT_LOCK, ROOT, SYSTEM, type ZPath } from '../../../../../src/domain/znodes/path';
import type { RolloutOptions } from '../../../../../src/services/operations/rollout/options';
import { previewRollout } from '../../../../../src/services/operations/rollout/preview';
import { runRollout } from '../../../../../src/services/operations/rollout/rollout';
import { scanAcls } from '../../../../../src/services/znodes/changes/plans/aclTree';
import { identifyEnsemble } from '../../../../../src/services/znodes/identity/readIdentity';
import { RateLimiter } from '../../../../../src/zk/api/rateLimiter';
import { createNodeClient } from '../../../../../src/zk/engine/nodeClient';
import { startTestSandbox } from '../../../../integration/sandbox/sandboxSupport';
import { longIt } from '../../../../tools/vitest/longIt';

const EMPTY = new Uint8Array();
const LOST = 'This rollout lost its lock, so another one may be acting on the ensemble.';

/** Starts a sandbox that server 3 leads. The rollouts know only server 1, and have a chroot. */
async function setUp({ onTestFinished }: TestContext) {
  const { ensemble } = await startTestSandbox(50, true);
  const cleanUps: (() => unknown)[] = [];
  onTestFinished(async () => {
    for (const cleanUp of cleanUps.toReversed()) await cleanUp();
    await ensemble.stop();
  });
  const connect = async (connectString = ensemble.connectString) => {
    const client = createNodeClient({ connectString });
    cleanUps.push(() => client.close());
    await client.connect();
    return client;
  };

  const admin = await connect();
  await admin.create('/app' as ZPath, EMPTY);
  const connectString = `${ensemble.servers[0].address}/app`;
  const sampler = createSampler({ connectString }, await connect(connectString));
  cleanUps.push(() => sampler.dispose());
  const options = { sampler, stableMs: 0 };
  const acted: number[] = [];
  /** @param whileDown runs between stopping and starting each server */
  const run = (whileDown?: (id: number) => unknown, more: Partial<RolloutOptions> = {}) =>
    runRollout(
      { ...options, ...more },
      {
        async act({ step: { id } }) {
          acted.push(id);
          await ensemble.stopServer(id);
          try {
            await whileDown?.(id);
          } finally {
            await ensemble.startServer(id);
          }
        },
      },
    );
  const owner = () => ensemble.db.tree.get(ROLLOUT_LOCK)?.owner;
  /** The number of znodes that have ever been created next to the lock. */
  const creations = () => ensemble.db.tree.get(SYSTEM)?.creations;
  const holdAs = async (data: string) => {
    const rival = await connect();
    await rival.create(ROLLOUT_LOCK, Buffer.from(data), { mode: 'ephemeral' });
    return rival;
  };

  return { ensemble, admin, connect, options, acted, run, owner, creations, holdAs };
}

describe.concurrent('the lock of a rollout', { timeout: 60_000 }, () => {
  it('names its holder, stays on one session, and leaves nothing behind', async (t) => {
    const { admin, connect, run, owner } = await setUp(t);
    const owners = new Set<bigint | undefined>();
    const before = await identifyEnsemble(admin);
    const { ending } = await run(async (id) => {
      owners.add(owner());
      if (id !== 1) return;

      const client = await connect();
      const { data } = await client.getData(ROLLOUT_LOCK);
      t.expect(JSON.parse(Buffer.from(data).toString())).toMatchObject({
        user: userInfo().username,
        host: hostname(),
        operation: 'restart',
      });
      t.expect((await identifyEnsemble(client)).oldestZnodes).toEqual(before.oldestZnodes);
      const scanOptions = { rateLimiter: new RateLimiter(), who: await client.whoAmI() };
      const { denied } = await scanAcls(client, ROOT, OPEN_ACL, scanOptions);
      t.expect(denied).toEqual(['/zookeeper/config']);
    });
    t.expect([ending, [...owners], owner()]).toEqual(['done', [t.expect.any(BigInt)], undefined]);
    const client = await connect();
    t.expect((await client.getChildren(SYSTEM)).names.sort()).toEqual(['config', 'quota']);
    t.expect((await client.getChildren(ROOT)).names.sort()).toEqual(['app', 'zookeeper']);
  });

  it('is released although its connection drops at the very end', async (t) => {
    const { ensemble, run, owner } = await setUp(t);
    let drop: 'later' | 'due' | 'done' = 'later';
    const accepted = (socket: Socket) =>
      socket.prependListener('data', (request: Buffer) => {
        if (drop !== 'due' || !request.includes(ROLLOUT_LOCK)) return;
        drop = 'done';
        socket.destroy();
      });
    for (const server of ensemble.servers) {
      server.clientListener = { accepted, attached() {}, detached() {} };
    }

    const { ending } = await run((id) => {
      if (id === 3) drop = 'due';
    });
    t.expect([ending, drop, owner()]).toEqual(['done', 'done', undefined]);
  });

  longIt('outlives its timeout while the only named server is down', async (t) => {
    const { ensemble, run, owner } = await setUp(t);
    const { ending } = await run(async (id) => {
      if (id !== 1) return;

      const held = owner();
      // This session was heard from later than the lock's, so it would be the last to expire.
      const { id: clock } = ensemble.db.openSession(16_000);
      await t.expect.poll(() => ensemble.db.sessions.has(clock), { timeout: 30_000 }).toBe(false);
      t.expect(owner()).toBe(held);
    });
    t.expect(ending).toBe('done');
  });

  it('is not written by a preview, or on a read-only connection', async (t) => {
    const { options, run, acted, creations } = await setUp(t);
    const before = creations();
    t.expect((await previewRollout(options)).verdict).toBe('safe');
    const checkWritable = () => {
      throw new Error('read-only');
    };

    const { ending, explanation } = await run(undefined, { checkWritable });
    t.expect([ending, explanation[0], acted]).toEqual(['refused', 'read-only', []]);
    t.expect(creations()).toBe(before);
  });

  it.for([
    ['{"user":"ann","host":"ci-7","operation":"apply"}', 'apply, started by ann@ci-7 at'],
    ['{"user":["x"],"host":"\\u001b[2J","id":"../x"}', '?, started by ?@'],
    ['not JSON', '?, started by ?@? at'],
  ] as const)('refuses a second rollout, and names the holder of %s', async ([data, text], t) => {
    const { options, run, acted, holdAs } = await setUp(t);
    await holdAs(data);
    const preview = await previewRollout(options);
    const outcome = await run();
    t.expect([preview.verdict, outcome.ending, acted]).toEqual(['unsafe', 'refused', []]);
    for (const { explanation } of [preview, outcome]) {
      t.expect(explanation[0]).toContain(text);
      t.expect(explanation[0]).not.toContain('\u001b');
    }
  });

  it.for(['expires', 'passes to another owner'] as const)('stops when it %s', async (how, t) => {
    const { ensemble, admin, run, acted, owner, holdAs } = await setUp(t);
    const { ending, explanation } = await run(async () => {
      if (how === 'expires') return ensemble.db.closeSession(owner() ?? 0n);
      await t.expect
        .poll(() => admin.delete(ROLLOUT_LOCK, -1).then(() => true), { timeout: 20_000 })
        .toBe(true);
      await holdAs('{}');
    });
    t.expect([ending, explanation[0], acted]).toEqual(['stopped', LOST, [1]]);
    t.expect(owner() !== undefined).toBe(how !== 'expires');
  });

  it.for(['an ACL', 'a persistent znode'] as const)(
    'asks once if %s is in the way',
    async (what, t) => {
      const { admin, run, acted } = await setUp(t);
      const readOnly = OPEN_ACL.map((entry) => ({ ...entry, permissions: PERMISSIONS.read }));
      await (what === 'an ACL'
        ? admin.setAcl(SYSTEM, readOnly, -1)
        : admin.create(ROLLOUT_LOCK, EMPTY));
      const { ending, explanation } = await run();
      t.expect([ending, acted]).toEqual(['refused', []]);
      t.expect(explanation[0]).toContain(`The lock ${ROLLOUT_LOCK} can’t be held`);
      const risks: string[] = [];
      const askConsent = (_: string, risk: string) => Promise.resolve(risks.push(risk) > 0);
      t.expect((await run(undefined, { askConsent })).ending).toBe('done');
      t.expect(risks).toEqual([explanation[0]]);
    },
  );

  it('is held until the step has ended, after a request to stop', async (t) => {
    const { run, owner } = await setUp(t);
    const stop = new AbortController();
    let samples = 0;
    const outcome = await run(
      async () => {
        stop.abort();
        const before = samples;
        await t.expect.poll(() => samples).toBeGreaterThan(before + 2);
        t.expect(owner()).toBeDefined();
      },
      { stopSignal: stop.signal, onProgress: () => samples++ },
    );
    t.expect(outcome).toMatchObject({ ending: 'canceled', restarted: [1], rest: [2, 3] });
    t.expect(owner()).toBeUndefined();
  });

  it('lets only one of two rollouts act that start together', async (t) => {
    const { run, acted } = await setUp(t);
    const runs: Promise<{ ending: string }>[] = [];
    // The winner's first step lasts until the other has ended.
    runs.push(...[0, 1].map(() => run(() => Promise.race(runs))));
    const endings = (await Promise.all(runs)).map(({ ending }) => ending);
    t.expect([endings.sort(), acted]).toEqual([
      ['done', 'refused'],
      [1, 2, 3],
    ]);
  });
});
