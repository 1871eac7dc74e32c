/**
 * Undoes changes on a real server: what is restored, what can't be, and what must not be touched.
 */

import { afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { applyChanges } from '../../../src/services/znodes/changes/changeSet';
import { describeRefusals } from '../../../src/services/znodes/changes/changeText';
import { planDelete } from '../../../src/services/znodes/changes/plans/deletePlan';
import { planSetAcl, planSetData } from '../../../src/services/znodes/changes/plans/updatePlan';
import { describeUndo } from '../../../src/services/znodes/changes/reviewText';
import { digestId } from '../../../src/zk/api/digestId';
import { readPresence } from '../../../src/zk/api/presence';
import { startKazoo } from '../../tools/oracles/kazoo.mjs';
import { startProxy } from '../../tools/zookeeper/proxy.mjs';
import type { ZkServer } from '../../tools/zookeeper/server.mjs';
import { emptyServer } from '../emptyServer';
import { bytes, closeAll, connected, errorOf, path } from '../engineSupport';
import { planAndRun } from './editCopySupport';
import { Editing } from './editSupport';

const MULTI = 14;
const SET_DATA = 5;
const BOB = { credentials: [{ scheme: 'digest', auth: bytes('bob:secret') }] };
const EVE = { credentials: [{ scheme: 'digest', auth: bytes('eve:secret') }] };
const CREATOR = { scheme: 'auth', id: '', permissions: 31 };
const OPEN = { scheme: 'world', id: 'anyone', permissions: 31 };

let server: ZkServer;
let editing: Editing;
let other: Editing;
let count = 0;
let root: string;

beforeAll(async () => {
  server = await emptyServer();
});
beforeEach(async () => {
  root = `/case${count++}`;
  editing = new Editing((await connected(server.connectString)).client);
  other = new Editing((await connected(server.connectString)).client);
});
afterEach(async () => {
  editing.dispose();
  other.dispose();
  await closeAll();
});

const deleteAll = async (): Promise<void> => {
  expect((await editing.delete(await editing.scan(root))).stop).toBeUndefined();
};

describe('undoing a deletion', () => {
  test('restores data, structure and ACLs', async () => {
    const { client } = await connected(server.connectString, BOB);
    const bob = new Editing(client);
    const binary = Uint8Array.of(0, 1, 254, 255);
    await bob.create(root, `${root}/a=x`);
    await client.create(path(`${root}/a/secret`), binary, { acl: [CREATOR] });
    const { acl } = await client.getAcl(path(`${root}/a/secret`));
    await bob.delete(await bob.scan(root));
    expect(await client.exists(path(root))).toBeUndefined();
    const plan = await bob.plan();
    expect(plan.creates.map(({ path: at, aclFrom }) => [at, aclFrom])).toEqual([
      [root, 'source'],
      [`${root}/a`, 'source'],
      [`${root}/a/secret`, 'source'],
    ]);
    expect([...(await bob.review(plan)).warnings]).toEqual([]);
    expect((await bob.restore(plan)).stop).toBeUndefined();
    const back = await client.getData(path(`${root}/a/secret`));
    expect([...back.data]).toEqual([...binary]);
    expect((await client.getAcl(path(`${root}/a/secret`))).acl).toEqual(acl);
    bob.dispose();
  });

  test('restricts a masked ACL to the user and its visible entries', async () => {
    const { client: bob } = await connected(server.connectString, BOB);
    await editing.create(root);
    const acl = [CREATOR, { ...OPEN, permissions: 15 }];
    await bob.create(path(`${root}/masked`), bytes('m'), { acl });
    expect((await editing.client.getAcl(path(`${root}/masked`))).acl).toContainEqual(
      expect.objectContaining({ id: 'bob:x' }),
    );
    await deleteAll();
    const eve = new Editing((await connected(server.connectString, EVE)).client);
    const plan = await eve.plan(await editing.lastChange());
    expect(plan.creates.map(({ aclFrom }) => aclFrom)).toEqual(['source', 'restricted']);
    await eve.restore(plan);
    expect((await eve.client.getAcl(path(`${root}/masked`))).acl).toEqual([
      { ...OPEN, permissions: 15 },
      { scheme: 'digest', id: digestId('eve', 'secret'), permissions: 31 },
    ]);
    eve.dispose();
  });

  test('warns about a masked ACL that cannot be restored, and lists it separately from other refusals', async () => {
    const { client: bob } = await connected(server.connectString, BOB);
    const acl = [CREATOR, { ...OPEN, permissions: 15 }];
    await bob.create(path(root), bytes(''), { acl });
    const masked = path(`${root}/masked`);
    await bob.create(masked, bytes('m'), { acl });
    const ephemerals = Array.from({ length: 7 }, (_, index) => path(`${root}/e${index}`));
    for (const at of ephemerals) await bob.create(at, bytes(''), { mode: 'ephemeral' });

    const found = await editing.scan(...ephemerals, masked);
    const hidden = `Undo cannot restore ${masked}: part of the ACL is hidden, and you are not signed in.`;
    expect(describeUndo(await editing.review(planDelete(found)))).toContain(hidden);
    await editing.delete(found);
    const { refused } = await editing.plan();
    expect(describeRefusals(refused).sort()).toEqual([
      `${root}/e0 and 6 more: ephemeral znodes belong to their sessions.`,
      expect.stringContaining(`${masked}: part of its ACL is hidden`),
    ]);
  });

  test('reports an unreadable znode both before the deletion and on undo', async () => {
    const acl = [{ scheme: 'ip', id: '192.168.1.2', permissions: 4 }];
    await editing.client.create(path(root), bytes('x'), { acl });
    // Since 3.8.4 and 3.9.2, even the stat is hidden, so the scan fails.
    const isHidden = (await readPresence(editing.client, path(root))) === 'hidden';
    if (isHidden) {
      return expect(editing.scan(root)).rejects.toMatchObject({ code: 'NoAuth' });
    }

    const found = await editing.scan(root);
    expect(describeUndo(await editing.review(planDelete(found)))).toEqual([
      'Undo cannot restore this znode: the value is unreadable.',
      'You can’t undo this.',
    ]);
    expect(await editing.delete(found)).toMatchObject({ deleted: 1, unjournaled: 1 });
    expect((await editing.plan()).refused).toEqual([{ path: root, why: 'unjournaled' }]);
  });

  test('re-creates this session’s ephemeral znodes but not those of other sessions', async () => {
    await editing.create(root);
    await editing.client.create(path(`${root}/ours`), bytes('o'), { mode: 'ephemeral' });
    await other.client.create(path(`${root}/theirs`), bytes('t'), { mode: 'ephemeral' });
    await deleteAll();
    const plan = await editing.plan();
    expect(plan.refused).toEqual([{ path: `${root}/theirs`, why: 'ephemeral' }]);
    await editing.restore(plan);
    expect(await editing.tree(root)).toEqual([`${root}=`, `${root}/ours=o`]);
    const stat = await editing.client.exists(path(`${root}/ours`));
    expect(stat?.ephemeralOwner).not.toBe(0n);
  });

  test('re-creates container and TTL znodes if their mode is known', async () => {
    await editing.create(root);
    const undo = await editing.begin('delete', [path(root)]);
    for (const name of ['container', 'ttl']) {
      const at = path(`${root}/${name}`);
      const mode = name === 'ttl' ? 'persistentTtl' : 'container';
      await editing.client.create(at, bytes(name), { mode, ...(name === 'ttl' && { ttlMs: 1e9 }) });
      const seen = await editing.client.getData(at);
      const known =
        name === 'ttl' ? { kind: 'ttl' as const, ttlMs: 1e9 } : { kind: 'container' as const };
      await undo.recordBefore({ path: at, ...seen, acl: [OPEN], mode: known });
      await editing.client.delete(at, -1);
    }

    await undo.commit();
    expect((await editing.restore(await editing.plan())).created).toBe(2);
    // The server deletes a container once its last child is deleted.
    await editing.create(`${root}/container/x`);
    await editing.client.delete(path(`${root}/container/x`), -1);
    await expect
      .poll(() => editing.client.exists(path(`${root}/container`)), { timeout: 30_000 })
      .toBeUndefined();
    expect(await editing.tree(root)).toEqual([`${root}=`, `${root}/ttl=ttl`]);
  });

  test('skips znodes that another client created or whose parent is gone', async () => {
    await editing.create(root, `${root}/a=1`, `${root}/b=2`, `${root}/b/c=3`);
    await deleteAll();
    await other.create(`${root}=theirs`);
    const plan = await editing.plan();
    expect(plan.refused).toEqual([{ path: root, why: 'exists' }]);
    await editing.restore(plan);
    expect(await editing.tree(root)).toEqual([
      `${root}=theirs`,
      `${root}/a=1`,
      `${root}/b=2`,
      `${root}/b/c=3`,
    ]);

    const inner = await editing.scan(`${root}/b/c`);
    await editing.delete(inner);
    await other.client.delete(path(`${root}/b`), -1);
    expect((await editing.plan()).refused).toEqual([{ path: `${root}/b/c`, why: 'noParent' }]);
  });

  test('skips an unreadable znode that another client created, and restores the rest', async () => {
    const { client: bob } = await connected(server.connectString, BOB);
    await editing.create(root, `${root}/a=1`, `${root}/b=2`);
    await editing.delete(await editing.scan(`${root}/a`, `${root}/b`));
    await bob.create(path(`${root}/a`), bytes('theirs'), { acl: [CREATOR] });
    const plan = await editing.plan();
    expect(plan.refused).toEqual([{ path: `${root}/a`, why: 'exists' }]);
    expect(await editing.restore(plan)).toMatchObject({ created: 1, stop: undefined });
  });

  test('continues past an unreadable parent and an unreadable restored znode', async () => {
    const bob = new Editing((await connected(server.connectString, BOB)).client);
    await bob.create(root, `${root}/b=2`, `${root}/b/c=3`);
    await bob.client.create(path(`${root}/a`), bytes('1'), { acl: [CREATOR] });
    await bob.delete(await bob.scan(`${root}/a`, `${root}/b`));
    await bob.client.setAcl(path(root), [{ ...OPEN, permissions: 30 }], -1);
    const plan = await editing.plan(await bob.lastChange());
    expect(await editing.restore(plan)).toMatchObject({ created: 3, stop: undefined });
    bob.dispose();
  });

  test('stops at a quota, and resumes once the quota is removed', async () => {
    const leaves = Array.from({ length: 9 }, (_, index) => `${root}/q/${index}=${index}`);
    await editing.create(root, `${root}/q`, ...leaves, `${root}/q/0/deep=d`);
    const before = await editing.tree(root);
    await editing.delete(await editing.scan(`${root}/q`));
    const record = await editing.lastChange();
    await editing.client.setQuota(path(root), { countHardLimit: 4 });
    const first = await editing.restore(await editing.plan(record));
    // Servers check each operation of a transaction against the count from before the transaction.
    expect(first).toMatchObject({ created: 10, remaining: 1, stop: { reason: 'quota' } });
    await editing.client.setQuota(path(root), undefined);
    const second = await editing.plan(record);
    expect(second.settled).toBe(10);
    expect(await editing.restore(second)).toMatchObject({ created: 1, stop: undefined });
    expect(await editing.tree(root)).toEqual(before);
  });

  test('resumes after a connection loss, and can itself be undone', async () => {
    const leaves = Array.from({ length: 700 }, (_, index) => `${root}/leaf${index}=${index}`);
    await editing.create(root, ...leaves);
    const before = await editing.tree(root);
    await deleteAll();
    const record = await editing.lastChange();
    const proxy = await startProxy(server);
    const proxied = new Editing((await connected(proxy.connectString)).client);
    let transactions = 0;
    proxy.onRequest = ({ type }) => {
      if (type === MULTI && ++transactions === 2) proxy.cutAll();
    };

    const partial = await proxied.restore(await proxied.plan(record));
    expect(partial.stop?.reason).toBe('connection');
    expect(partial.remaining).toBeGreaterThan(0);
    expect(await editing.tree(root)).toHaveLength(partial.created);
    const rollback = await proxied.plan(await proxied.lastChange());
    expect(rollback.deletes).toHaveLength(partial.created);
    expect((await proxied.restore(rollback)).stop).toBeUndefined();
    expect(await editing.tree(root)).toEqual([]);
    await editing.restore(await editing.plan(record));
    expect(await editing.tree(root)).toEqual(before);
    proxied.dispose();
    proxy.stop();
  });
});

test('preserves null and empty data in copies, moves and undos', async () => {
  const kazoo = await startKazoo(server.connectString);
  const dataOf = async (at: string): Promise<unknown> => {
    const data = (await kazoo.get(at)).data as Buffer | null;
    return data?.toString() ?? null;
  };

  await editing.create(root, `${root}/from`, `${root}/from/empty`);
  await kazoo.call('create', [`${root}/from/null`, null]);
  const expectBoth = async (at: string): Promise<void> => {
    expect([await dataOf(`${at}/null`), await dataOf(`${at}/empty`)]).toEqual([null, '']);
  };

  await planAndRun(editing, 'copy', `${root}/from`, `${root}/copy`);
  await expectBoth(`${root}/copy`);
  await planAndRun(editing, 'move', `${root}/from`, `${root}/to`);
  await expectBoth(`${root}/to`);
  await planAndRun(editing, 'copy', `${root}/to/null`, `${root}/leaf`);
  expect(await dataOf(`${root}/leaf`)).toBeNull();
  await deleteAll();
  await editing.restore(await editing.plan());
  await expectBoth(`${root}/to`);
  const at = path(`${root}/leaf`);
  await editing.apply(await planSetData(editing.client, at, bytes('text'), 0));
  await editing.restore(await editing.plan());
  expect(await dataOf(at)).toBeNull();
  await kazoo.close();
});

describe('undo', () => {
  const overwrite = async (by: Editing, data: string): Promise<void> => {
    const { stop } = await by.apply(
      await planSetData(by.client, path(root), bytes(data), undefined),
    );
    if (stop) throw stop.error;
  };

  test('reverts an overwrite unless another client has written since', async () => {
    await editing.create(`${root}=first`);
    await overwrite(editing, 'second');
    expect(await editing.restore(await editing.plan())).toMatchObject({ updated: 1 });
    expect(await editing.tree(root)).toEqual([`${root}=first`]);

    await overwrite(editing, 'third');
    await other.client.setData(path(root), bytes('theirs'), -1);
    const plan = await editing.plan();
    expect(plan).toMatchObject({ updates: [], refused: [{ path: root, why: 'changed' }] });
    await other.client.delete(path(root), -1);
    expect((await editing.plan()).refused).toEqual([{ path: root, why: 'gone' }]);
  });

  test('reverts consecutive overwrites in reverse order', async () => {
    await editing.create(`${root}=first`);
    await overwrite(editing, 'second');
    const first = await editing.lastChange();
    await overwrite(editing, 'third');
    for (const record of [await editing.lastChange(), first]) {
      expect(await editing.restore(await editing.plan(record))).toMatchObject({ updated: 1 });
    }

    expect(await editing.tree(root)).toEqual([`${root}=first`]);
  });

  test('does not revert if another client writes between planning and restoring', async () => {
    await editing.create(`${root}=first`);
    await overwrite(editing, 'second');
    const plan = await editing.plan();
    await other.client.setData(path(root), bytes('theirs'), -1);
    expect(await editing.restore(plan)).toMatchObject({
      updated: 0,
      refused: [{ path: root, why: 'changed' }],
    });
    expect(await editing.tree(root)).toEqual([`${root}=theirs`]);
  });

  test('detects that an overwrite without a reply never took effect', async () => {
    await editing.create(`${root}=first`);
    const proxy = await startProxy(server);
    const proxied = new Editing((await connected(proxy.connectString)).client);
    proxy.onRequest = ({ type }) => {
      if (type === SET_DATA) proxy.cutAll();
    };

    expect(await errorOf(overwrite(proxied, 'second'))).toMatchObject({ code: 'ConnectionLoss' });
    expect(await editing.tree(root)).toEqual([`${root}=first`]);
    expect(await proxied.plan()).toMatchObject({ settled: 1, refused: [] });
    proxied.dispose();
    proxy.stop();
  });

  test('reverts an overwrite that took effect but got no reply', async () => {
    await editing.create(`${root}=first`);
    const proxy = await startProxy(server);
    const proxied = new Editing((await connected(proxy.connectString)).client);
    // The server receives the request, but the reply is lost.
    proxy.onRequest = ({ type }) => {
      if (type === SET_DATA) proxy.cutAfter('client', 0);
    };

    expect(await errorOf(overwrite(proxied, 'second'))).toMatchObject({ code: 'ConnectionLoss' });
    expect(await editing.tree(root)).toEqual([`${root}=second`]);
    const plan = await proxied.plan();
    expect(plan).toMatchObject({ settled: 0, refused: [] });
    expect(await editing.restore(plan)).toMatchObject({ updated: 1 });
    expect(await editing.tree(root)).toEqual([`${root}=first`]);
    proxied.dispose();
    proxy.stop();
  });

  test('has nothing to revert after a refused write', async () => {
    await editing.create(`${root}=first`);
    editing.isWritable = false;
    expect(await errorOf(overwrite(editing, 'second'))).toMatchObject({ code: 'NotReadOnly' });
    expect(await editing.undo.list()).toEqual([]);
  });

  test.each([
    ['that got a reply', false],
    ['that was canceled in flight', true],
  ])('reverts an ACL change %s without touching the data', async (_, isAborted) => {
    await editing.create(`${root}=data`);
    const at = path(root);
    const { acl } = await editing.client.getAcl(at);
    const abort = new AbortController();
    if (isAborted) editing.writer.onDidWrite(() => abort.abort());

    const plan = await planSetAcl(editing.client, at, [{ ...OPEN, permissions: 17 }], undefined);
    await editing.apply(plan, { signal: abort.signal });
    expect(await editing.restore(await editing.plan())).toMatchObject({ updated: 1 });
    expect((await editing.client.getAcl(at)).acl).toEqual(acl);
    expect((await editing.client.getData(at)).stat.version).toBe(0);
  });

  test('reverts the data of an update whose ACL change was denied', async () => {
    await editing.create(`${root}=first`);
    const at = path(root);
    await editing.client.setAcl(at, [{ ...OPEN, permissions: 15 }], -1);
    const { stat: expected } = await editing.client.getData(at);
    const updates = [
      { path: at, expected, data: bytes('second'), acl: [OPEN], journaledBytes: 11 },
    ];
    const drafts = { creates: [], updates, deletes: [], refused: [] };
    expect(
      await editing.apply({ ...drafts, kind: 'sync', paths: [at], apply: applyChanges }),
    ).toMatchObject({ updated: 1, refused: [{ path: at, why: 'noPermission' }], remaining: 0 });
    await editing.restore(await editing.plan());
    expect(await editing.tree(root)).toEqual([`${root}=first`]);
  });

  test('deletes created znodes, except those that have since gained children', async () => {
    const afterImages = [];
    for (const at of [root, `${root}/a`, `${root}/b`]) {
      await editing.create(at);
      const stat = await editing.client.exists(path(at));
      afterImages.push({
        path: path(at),
        czxid: stat?.czxid ?? 0n,
        ctime: stat?.ctime ?? 0,
        version: 0,
      });
    }

    const undo = await editing.begin('create', [path(root)]);
    await Promise.all(afterImages.map((znode) => undo.recordAfter(znode)));
    await undo.commit();
    await other.create(`${root}/b/new=theirs`);
    const record = await editing.lastChange();
    const plan = await editing.plan(record);
    expect(plan.deletes.map((znode) => znode.path)).toEqual([`${root}/a`]);
    expect(plan.refused.map((znode) => znode.path)).toEqual([`${root}/b`, root]);
    expect(await editing.restore(plan)).toMatchObject({ deleted: 1, stop: undefined });
    await other.client.delete(path(`${root}/b/new`), -1);
    expect(await editing.restore(await editing.plan(record))).toMatchObject({ deleted: 2 });
    expect(await editing.tree(root)).toEqual([]);
  });
});
