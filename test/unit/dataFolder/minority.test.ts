import { cpSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { findAssumedVoters, findMinority } from '../../../src/dataFolder/restore/minority';
import { DataTree } from '../../../src/memoryServer/tree';
import { moveLogs, unpackDataFolder } from '../../tools/recordings/dataFolders';

const LAST_ZXID = 0x6_0000_0010n;

let root: string;

beforeAll(() => {
  root = unpackDataFolder('rejoined-3.9');
  const copy = (from: string, to: string): void =>
    cpSync(join(root, from), join(root, to), { recursive: true });
  copy('server-2', 'unnamed');
  for (const id of [1, 2, 3]) {
    writeFileSync(join(root, `server-${id}/myid`), `${id}\n`);
    copy(`server-${id}`, `split-${id}`);
    moveLogs(join(root, `split-${id}`));
  }

  copy('server-1', 'older-1');
});
afterAll(() => rmSync(root, { recursive: true }));

const member = (id: number, role = 'participant'): string =>
  `server.${id}=zk${id}:2888:3888:${role};0.0.0.0:2181`;
const THREE = [1, 2, 3].map((id) => member(id));

/** @param restoredAt the zxid of the restored folder that the servers started on, if any */
function find(names: readonly string[], config = THREE, lastZxid = LAST_ZXID, restoredAt = 0n) {
  const tree = new DataTree();
  const edit = (path: string, fields: object) =>
    tree.place(path, { ...(tree.get(path) ?? expect.fail()), ...fields });
  edit('/zookeeper/config', { data: Buffer.from(config.join('\n')) });
  edit('/zookeeper', { czxid: restoredAt });
  const folders = names.map((name) => join(root, name));
  return findMinority(folders, { tree, lastZxid, position: { zxid: lastZxid, time: undefined } });
}

it.each([
  ['one server', ['server-1']],
  ['two backups of one server', ['server-1', 'older-1']],
  ['two dataDirs, but only one dataLogDir', ['split-1', 'split-1/logs', 'split-2']],
  ['one dataLogDir that is named twice', ['split-1', 'split-2', 'split-1/logs', 'split-1/logs/']],
  ['one server, with and without a dataLogDir', ['server-1', 'split-1', 'split-1/logs']],
])('finds too few logs in %s', async (_, names) => {
  expect(await find(names)).toEqual({ found: 1, needed: 2, lacksId: false });
});

it.each([
  ['two servers', ['server-1', 'server-3']],
  ['their version-2 folders', ['server-1/version-2', 'server-3/version-2']],
  ['two dataDirs and their dataLogDirs', ['split-1', 'split-2', 'split-1/logs', 'split-2/logs']],
])('finds enough logs in %s', async (_, names) => {
  expect(await find(names)).toBeUndefined();
});

it('counts the servers that joined after the snapshot, by their sessions', async () => {
  const findWith = (version: string) => {
    const tree = new DataTree();
    const config = tree.get('/zookeeper/config') ?? expect.fail();
    tree.place('/zookeeper/config', {
      ...config,
      data: Buffer.from([...THREE, version].join('\n')),
    });
    tree.place('/worker', { ...config, owner: (4n << 56n) + 7n });
    const folders = ['server-1', 'server-2'].map((name) => join(root, name));
    const position = { zxid: LAST_ZXID, time: undefined };
    return findMinority(folders, { tree, lastZxid: LAST_ZXID, position });
  };

  expect(await findWith('version=0')).toEqual({ found: 2, needed: 3, lacksId: false });
  // After `reconfig`, that session is from a server that was removed.
  expect(await findWith('version=200000001')).toBeUndefined();
});

it('says how many voters it assumes, unless it has all their folders', async () => {
  const assume = (...ids: number[]) =>
    findAssumedVoters(
      ids.map((id) => join(root, `server-${id}`)),
      { tree: new DataTree(), lastZxid: LAST_ZXID },
    );
  expect([await assume(1, 2), await assume(1, 2, 3)]).toEqual([3, undefined]);
});

it('does not count a folder without myid, which may be the same server’s', async () => {
  expect(await find(['server-2', 'unnamed'])).toEqual({ found: 1, needed: 2, lacksId: true });
});

it('does not count a server that has started over since the latest write', async () => {
  const folders = ['server-1', 'server-3'].map((name) => join(root, name));
  const findAt = (time: number) =>
    findMinority(folders, {
      tree: new DataTree(),
      lastZxid: LAST_ZXID,
      position: { zxid: LAST_ZXID, time },
    });
  expect(await findAt(Date.now())).toBeUndefined();
  expect(await findAt(0)).toMatchObject({ found: 1, needed: 2 });
});

it('needs one server of every possible quorum', async () => {
  const two = ['server-1', 'server-3'];
  expect(await find(two, [...THREE, member(4)])).toBeUndefined();
  expect(await find(two, [...THREE, member(4), member(5)])).toMatchObject({ found: 2, needed: 3 });
  const weights = ['group.1=1:2:3', 'weight.1=1', 'weight.2=5', 'weight.3=1'];
  expect(await find(two, [...THREE, ...weights])).toMatchObject({ found: 2, needed: 3 });
  const withObserver = [member(1), member(2), member(3, 'observer'), member(4)];
  expect(await find(two, withObserver)).toMatchObject({ found: 1, needed: 2 });
  expect(await find(['server-1'], [member(1)])).toBeUndefined();
});

it('assumes three voters if the files list none', async () => {
  expect(await find(['server-1'], [])).toMatchObject({ found: 1, needed: 2 });
});

it('needs only one folder of a standalone server, even of one that was restored', async () => {
  const restoredAt = 0x3e8_0000_0020n;
  expect(await find(['unnamed'], [], 0x20n)).toBeUndefined();
  expect(await find(['unnamed'], [], restoredAt + 5n, restoredAt)).toBeUndefined();
  expect(await find(['unnamed'], [], 0x3e9_0000_0001n, restoredAt)).toBeDefined();
});
