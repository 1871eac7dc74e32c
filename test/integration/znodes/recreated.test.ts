/**
 * A znode that another client re-creates between our last read and our write may have the same
 * version. The server then accepts the write, so we must detect and report it afterward.
 */

import { afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { Random } from '../../../src/base/random';
import { OPEN_ACL } from '../../../src/domain/znodes/acl';
import type { ZPath } from '../../../src/domain/znodes/path';
import { versionOf, type ZnodeStat } from '../../../src/domain/znodes/stat';
import { applyChanges } from '../../../src/services/znodes/changes/changeSet';
import { CreatedModes } from '../../../src/services/znodes/undo/journal';
import { saveZnode, type SaveContext } from '../../../src/ui/znodes/documents/save';
import type { TransactionStep, ZkClient } from '../../../src/zk/api/client';
import type { Session } from '../../../src/zk/sessions';
import { ScriptedUser } from '../../fakes/scriptedUser';
import { effort, randomSeed } from '../../tools/vitest/long';
import type { ZkServer } from '../../tools/zookeeper/server.mjs';
import { emptyServer } from '../emptyServer';
import { bytes, closeAll, connected, path, text } from '../engineSupport';
import { planOrThrow, run } from './editCopySupport';
import { Editing } from './editSupport';

let server: ZkServer;
let other: ZkClient;
let editing: Editing;
/** A hook that runs right before our next write. */
let before: (at: ZPath) => Promise<void>;
let warnings: string[];
let context: SaveContext;

beforeAll(async () => {
  server = await emptyServer();
});
beforeEach(async () => {
  ({ client: other } = await connected(server.connectString));
  const { client } = await connected(server.connectString);
  before = () => Promise.resolve();
  const late =
    <A extends unknown[], R>(send: (...args: A) => Promise<R>, at: (args: A) => ZPath) =>
    async (...args: A): Promise<R> => {
      const act = before;
      await act(at(args));
      return send(...args);
    };

  editing = new Editing(
    Object.create(client, {
      setData: { value: late(client.setData.bind(client), ([at]) => at) },
      setAcl: { value: late(client.setAcl.bind(client), ([at]) => at) },
      transaction: {
        value: late(client.transaction.bind(client), ([steps]: [readonly TransactionStep[]]) =>
          path(steps.find(({ type }) => type === 'setData')?.path ?? ''),
        ),
      },
    }) as ZkClient,
  );
  warnings = [];
  const notify = ({ message }: { message: string }) => {
    warnings.push(message);
  };

  const decide = (question: { message: string }) => Promise.resolve(notify(question));
  context = {
    ui: Object.assign(new ScriptedUser('yes'), { notify, decide }),
    nameOf: () => 'Dev',
    undo: editing.undo,
    sessions: { get: () => sessionOf(editing) },
    connections: { find: () => ({ name: 'Dev', keepUndo: true }) },
    createdModes: new CreatedModes(),
    withProgress: (_title, task) => task(new AbortController().signal, () => undefined),
    perSecond: () => undefined,
    agrees: () => Promise.resolve(true),
    lastAcl: () => Promise.resolve(undefined),
    signIn: () => Promise.resolve(false),
  };
});
afterEach(async () => {
  editing.dispose();
  await closeAll();
});

/** Re-creates the znode as another client, once. */
const recreate = async (at: ZPath): Promise<void> => {
  before = () => Promise.resolve();
  await other.delete(at, -1);
  await other.create(at, bytes('theirs'));
};

const sessionOf = ({ client, writer }: Editing): Session =>
  ({ id: 'dev', client, writer, options: server }) as unknown as Session;

const save = async (at: ZPath, data: string) => {
  const { stat } = await editing.client.getData(at);
  return saveZnode(
    { session: sessionOf(editing), path: at },
    () => bytes(data),
    versionOf(stat),
    context,
  );
};

test('a save reports the re-creation, and offers no undo to the old value', async () => {
  await editing.create('/saved=old');
  before = recreate;
  expect(await save(path('/saved'), 'mine')).toMatchObject({ kind: 'written' });
  expect(warnings).toEqual([
    expect.stringContaining('/saved was deleted and re-created just before'),
  ]);
  expect(await editing.undo.list()).toEqual([]);
});

test('a save that re-creates a znode detects that another client re-created it again', async () => {
  await editing.create('/again=old');
  const at = path('/again');
  const { stat } = await editing.client.getData(at);
  await other.delete(at, -1);
  const { client } = editing;
  const create = client.create.bind(client);
  client.create = async (...args) => {
    const created = await create(...args);
    await recreate(at);
    return created;
  };

  const address = { session: sessionOf(editing), path: at };
  const first = await saveZnode(address, () => bytes('mine'), versionOf(stat), context);
  if (!('base' in first)) throw new Error(first.reason);

  const next = await saveZnode(address, () => bytes('mine 2'), first.base, context);
  expect(next.kind).toBe('canceled');
  expect(warnings.at(-1)).toMatch(/has been re-created since you opened it/);
});

test.each(['copy', 'move'] as const)(
  'a %s reports that it overwrote a re-created znode',
  async (kind) => {
    await editing.create(`/${kind}`, `/${kind}/from=new`, `/${kind}/to=old`);
    const plan = await planOrThrow(editing, kind, `/${kind}/from`, `/${kind}/to`);
    before = recreate;
    const { stop } = await run(editing, plan, { conflicts: 'overwrite' });
    expect(stop).toEqual({ reason: 'replaced', path: `/${kind}/to` });
    expect(text((await other.getData(path(`/${kind}/to`))).data)).toBe('new');

    // A move has deleted its source in the same transaction, and the value must stay in one place.
    const source = kind === 'move' ? [{ path: '/move/from' }] : [];
    expect(await editing.plan()).toMatchObject({
      creates: [],
      updates: [],
      refused: [{ path: `/${kind}/to`, why: 'changed' }, ...source],
    });
  },
);

test('an undo reports the re-creation and leaves no journal entry of its own', async () => {
  await editing.create('/undone=old');
  await save(path('/undone'), 'mine');
  const plan = await editing.plan();
  before = async (at) => {
    await recreate(at);
    await other.setData(at, bytes('theirs'), 0);
  };

  const { stop } = await editing.restore(plan);
  expect(stop).toEqual({ reason: 'replaced', path: '/undone' });
  expect((await editing.undo.list()).map(({ kind }) => kind)).toEqual(['setData']);
});

test('an ACL change reports the re-creation and does not journal the old ACL', async () => {
  await editing.create('/acl');
  const at = path('/acl');
  const { stat: expected } = await editing.client.getAcl(at);
  const undo = await editing.begin('setAcl', [at]);
  before = recreate;
  const { client, writer } = editing;
  const options = { client, writer, undo, rateLimiter: editing.rateLimiter() };
  const acl = [...OPEN_ACL, { scheme: 'ip', id: '127.0.0.1', permissions: 1 }];
  const changes = { updates: [{ path: at, expected, acl }] };
  const { stop } = await applyChanges(changes, options);
  expect(stop).toEqual({ reason: 'replaced', path: at });
  await undo.commit();
  expect(await editing.lastChange()).toMatchObject({ beforeImages: [], afterImages: [] });
});

const SAVES = effort(200, 5_000);
const SEED = randomSeed();
const USERS = 4;

test(
  `none of ${SAVES} saves silently overwrites a client that writes and re-creates znodes (ZKW_SEED=${SEED})`,
  { timeout: 180_000 + SAVES * 100 },
  async () => {
    const random = new Random(SEED);
    const paths = Array.from({ length: 5 }, (_, index) => path(`/race${index}`));
    await editing.create(...paths);
    const counts = { written: 0, refused: 0, reported: 0, theirWrites: 0, recreations: 0 };
    const silent: unknown[] = [];
    const written = new Map<Uint8Array, ZnodeStat>();
    const setData = editing.writer.setData.bind(editing.writer);
    editing.writer.setData = async (at, data, version) => {
      const stat = await setData(at, data, version);
      written.set(data, stat);
      return stat;
    };

    let begun = 0;
    let open = USERS;

    const disturb = async (): Promise<void> => {
      while (open > 0) {
        const at = random.pick(paths) ?? path('/');
        if (random.below(2) === 0) await other.setData(at, bytes(`${counts.theirWrites++}`), -1);
        else {
          await recreate(at);
          counts.recreations++;
        }
      }
    };

    const user = async (): Promise<void> => {
      while (begun < SAVES) {
        const at = random.pick(paths) ?? path('/');
        const seen = await editing.client.getData(at).catch(() => undefined);
        if (!seen) continue;

        const data = bytes(`ours ${begun++}`);
        const asked: unknown[] = [];
        const decide = (question: unknown) => {
          asked.push(question);
          return Promise.resolve(undefined);
        };

        const address = { session: sessionOf(editing), path: at };
        const base = versionOf(seen.stat);
        const ui = Object.assign(new ScriptedUser('no'), { decide });
        const outcome = await saveZnode(address, () => data, base, { ...context, ui });
        if (outcome.kind !== 'written') counts.refused++;
        else if (asked.length + ui.notices.length > 0) counts.reported++;
        else {
          counts.written++;
          const after = versionOf(written.get(data) ?? seen.stat);
          const isNext = after.czxid === base.czxid && after.version === base.version + 1;
          if (!isNext) silent.push({ at, base, after });
        }
      }

      open--;
    };

    await Promise.all([disturb(), ...Array.from({ length: USERS }, user)]);
    console.log({ seed: SEED, ...counts });
    expect(silent).toEqual([]);
    for (const { id } of await editing.undo.list()) {
      const { beforeImages, afterImages } = (await editing.undo.read(id)) ?? {};
      const next = beforeImages?.map(({ stat }) => ({
        czxid: stat.czxid,
        ctime: stat.ctime,
        version: stat.version + 1,
      }));
      expect(next).toEqual(afterImages?.map(versionOf));
    }
  },
);
