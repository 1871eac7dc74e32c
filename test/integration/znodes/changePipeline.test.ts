/** Details of the change pipeline. `changeRules.test.ts` has the rules that every writer must follow. */

import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { deflateSync } from 'node:zlib';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest';
import { type AfterImage, PENDING_ZNODE } from '../../../src/services/znodes/undo/journal';
import { UndoFileWriter } from '../../../src/services/znodes/undo/undoFiles';
import { Canceled } from '../../../src/ui/shared/prompts/prompter';
import { createChild } from '../../../src/ui/znodes/edit/create';
import { OpCode } from '../../../src/zk/wire/protocol';
import { type Answer, ScriptedUser } from '../../fakes/scriptedUser';
import { undoNewest } from '../../fakes/undoNewest';
import { solrState, solrTree } from '../../fixtures/applications';
import { startProxy } from '../../tools/zookeeper/proxy.mjs';
import type { ZkServer } from '../../tools/zookeeper/server.mjs';
import { kafkaValues } from '../../unit/domain/applications/recordedKafka';
import { emptyServer } from '../emptyServer';
import { bytes, closeAll, path } from '../engineSupport';
import { zkwUndo } from '../zkwProcess';
import { ANN, BOB, connectWitnesses, Scene, type Witnesses } from './changeScene';
import { compare, createWindow, zkwAs } from './changeWriters';

const PRIVATE = `${ANN}:cdrwa`;

let server: ZkServer;
let witnesses: Witnesses;
let scene: Scene;

beforeAll(async () => {
  server = await emptyServer();
  witnesses = await connectWitnesses(server.connectString);
});
afterAll(closeAll);
beforeEach(() => {
  scene = new Scene(server.connectString, witnesses);
});
afterEach(() => {
  vi.restoreAllMocks();
  scene.dispose();
});

function importText(content: string, ...flags: string[]) {
  const file = join(scene.folder, 'import.yaml');
  writeFileSync(file, content);
  return zkwAs(
    scene,
    'import',
    file,
    scene.address,
    scene.target,
    '--confirm',
    scene.address,
    ...flags,
  );
}

describe('in the extension', () => {
  test.each([
    ['can still write', PRIVATE],
    ['may only read', `${ANN}:ra`],
  ])('writes a secret only after setting its ACL, under which the user %s', async (_, acl) => {
    await scene.build(scene.source, { '': ['hunter2', acl] });
    await scene.build(scene.target, { '': 'public' });
    const { writer } = await scene.connect('prod');
    const setData = writer.setData.bind(writer);
    let exposed: string | undefined = 'never written';
    writer.setData = async (...args) => {
      const stat = await setData(...args);
      exposed = await scene.readAnonymously(scene.target);
      return stat;
    };

    const window = createWindow(scene);
    await compare(scene, window);
    expect([exposed, await scene.read()]).toEqual([undefined, { '': ['hunter2', acl] }]);
    await undoNewest(window.ports);
    expect(await scene.read()).toEqual({ '': 'public' });
  });

  test('promotes values from an open subtree without opening the target', async () => {
    await scene.build(scene.source, { '': 'new', '/a': 'a', '/a/b': 'b' });
    await scene.build(scene.target, { '': ['old', PRIVATE] });
    await compare(scene, createWindow(scene));
    expect(await scene.read()).toEqual({
      '': ['new', PRIVATE],
      '/a': ['a', PRIVATE],
      '/a/b': ['b', PRIVATE],
    });
  });

  test('undo deletes znodes whose creation was never confirmed, as after a crash', async () => {
    await scene.build(scene.source, { '': '', '/a': 'a', '/a/b': 'b' });
    await scene.build(scene.target, { '': '' });
    // oxlint-disable-next-line typescript/unbound-method -- called with `this` below
    const { recordAfter } = UndoFileWriter.prototype;
    vi.spyOn(UndoFileWriter.prototype, 'recordAfter').mockImplementation(function (
      this: UndoFileWriter,
      znode: AfterImage,
    ) {
      return znode.czxid === PENDING_ZNODE.czxid
        ? recordAfter.call(this, znode)
        : Promise.resolve(true);
    });
    const window = createWindow(scene);
    await compare(scene, window);
    expect(await scene.read()).toHaveProperty(['/a/b']);
    await undoNewest(window.ports);
    expect(await scene.read()).toEqual({ '': '' });
  });

  test('undo restores a container that this window created and a comparison deleted', async () => {
    await scene.build(scene.source, { '': '' });
    await scene.build(scene.target, { '': '', '/box': '' });
    const window = createWindow(scene);
    const box = path(`${scene.target}/box`);
    const stat = async () => (await witnesses.admin.getData(box)).stat;
    window.ports.createdModes.remember('prod', box, await stat(), { kind: 'container' });
    await compare(scene, window);
    await undoNewest(window.ports);
    expect(window.ports.createdModes.get('prod', box, await stat())).toEqual({ kind: 'container' });
  });
});

test('warns that a copy stays open below a protected parent', async () => {
  await scene.build(scene.source, { '': 'pw' });
  await scene.build(scene.target, { '': ['', PRIVATE] });
  const { address, source, target } = scene;
  const { stderr } = await zkwAs(
    scene,
    'cp',
    address,
    source,
    address,
    `${target}/pw`,
    '--dry-run',
  );
  expect(stderr).toContain(`Anyone will have access to ${target}/pw`);
});

describe('a single create', () => {
  async function create(name: string, ...more: Answer[]): Promise<ScriptedUser> {
    const ui = new ScriptedUser({ type: name }, 'accept', ...more);
    const sources = {
      readFile: () => Promise.reject(new Error('unused')),
      readClipboard: () => Promise.resolve(''),
      activeEditor: () => undefined,
    };
    const ports = { ...createWindow(scene).ports, ui, sources, show: () => Promise.resolve() };
    const parent = {
      session: await scene.connect('prod'),
      path: scene.target,
      target: { name: 'Prod' },
    };
    await createChild(parent, ports);
    ui.finish();
    return ui;
  }

  test('defaults to the ACL of the nearest parent', async () => {
    await scene.build(scene.target, { '': '', '/private': ['', 'ip:127.0.0.1:cdrwa'] });
    await create('private/key', 'yes');
    expect(await scene.read()).toMatchObject({ '/private/key': ['', 'ip:127.0.0.1:cdrwa'] });
  });

  test('is restricted below a parent whose ACL is masked', async () => {
    await scene.build(scene.target, { '': ['', `${BOB}:cdrwa`, `${ANN}:cr`] });
    await create('key', 'yes');
    expect(await scene.read()).toMatchObject({ '/key': ['', PRIVATE] });
  });

  test('needs a typed confirmation if it makes Kafka delete a topic', async () => {
    await scene.build(scene.target, { '': '', ...Object.fromEntries(kafkaValues('')) });
    const marker = 'admin/delete_topics/orders';
    await expect(create(marker, 'yes', 'cancel')).rejects.toBeInstanceOf(Canceled);
    expect(await scene.read()).not.toHaveProperty([`/${marker}`]);
    const user = await create(marker, 'yes', { type: 'Prod' });
    expect(user.asked.join()).toMatch(/If Kafka still uses[^]*values, but not versions/);
    expect(await scene.read()).toHaveProperty([`/${marker}`]);
  });
});

const undo = (...flags: string[]) =>
  zkwUndo([scene.address, ...flags], (args) => zkwAs(scene, ...args));

describe('zkw import', () => {
  test('keeps a znode whose value a zkui export hides', async () => {
    const tree = { '': '', '/db': '', '/db/password': 'hunter2', '/db/user': 'app' };
    await scene.build(scene.target, { ...tree, '/db/old': '' });
    const zkui = '/db=user=app\n/db=password=SOPA/PIPA BLACKLISTED VALUE\n';
    await importText(zkui, '--delete', '--overwrite', '--force');
    expect(await scene.read()).toEqual(tree);
  });

  test('reports a znode that it cannot read for comparison', async () => {
    await scene.build(scene.target, { '': '', '/a': ['old', `${BOB}:cdrwa`] });
    const { code, stderr } = await importText('/a: new\n', '--overwrite');
    expect([code, stderr]).toEqual([1, expect.stringMatching(/\/a: you don’t have permission/)]);
  });

  test('warns about a value that no longer parses', async () => {
    await scene.build(scene.target, { '': '', '/config': '{"ttl":30}' });
    const { stderr } = await importText(`/config: '{"ttl":30'\n`, '--overwrite', '--dry-run');
    expect(stderr).toContain(
      `The JSON, XML, YAML or PHP data in ${scene.target}/config will no longer be valid.`,
    );
  });

  test('warns about sequential names that the parent’s counter has yet to reach', async () => {
    await scene.build(scene.target, { '': '', '/old': '' });
    const names = '/new/log-0000000005: a\n/ok/log-0000000000: a\n';
    expect((await importText(names, '--dry-run')).stderr).toContain(
      `not preserved under ${scene.target}/new.`,
    );
    const existing = await importText('/old/log-0000000001: a\n', '--dry-run');
    expect(existing.stderr).toContain(`not preserved under ${scene.target}/old.`);
  });

  test('reports an unknown outcome after a connection loss', async () => {
    await scene.build(scene.target, { '': '', '/a': 'old' });
    const proxy = await startProxy(server);
    scene.address = proxy.connectString;
    proxy.onRequest = ({ type }) => {
      if (type === OpCode.setData) proxy.cutAfter('client', 1);
    };

    const { code, stderr } = await importText('/a: new\n', '--overwrite');
    proxy.stop();
    expect(await scene.read()).toMatchObject({ '/a': 'new' });
    expect([code, stderr]).toEqual([3, expect.stringContaining('Some writes got no reply')]);
  });

  test('deletes what was removed from a folder export, but refuses an empty folder', async () => {
    const tree = { '': 'top', '/a': 'a', '/b': 'b' };
    await scene.build(scene.target, tree);
    const folder = join(scene.folder, 'app/');
    await zkwAs(scene, 'export', scene.address, scene.target, '--output', folder);
    const sync = (...flags: string[]) =>
      zkwAs(scene, 'import', folder, scene.address, scene.target, '--delete', ...flags);
    rmSync(join(folder, 'b'));
    expect(await sync()).toMatchObject({ code: 0 });
    for (const file of ['a', '_znode']) rmSync(join(folder, file));
    expect((await sync('--force')).stderr).toContain('contains no znodes');
    expect(await scene.read()).toEqual({ '': 'top', '/a': 'a' });
  });

  test('applies the Solr guard to a compressed state.json', async () => {
    await scene.build(scene.target, { '': '', ...Object.fromEntries(solrTree('')) });
    const state = '/collections/products/state.json';
    await witnesses.admin.setData(path(scene.target + state), deflateSync(solrState()), -1);
    const file = `${state}: '${solrState('products', ['core_node1'])}'\n`;
    expect((await importText(file, '--overwrite')).stderr).toContain('add --allow-data-loss');
  });

  test('orders a parent’s ACL change so that its children can be written and the import undone', async () => {
    const before = {
      '': '',
      '/opened': ['', 'world:anyone:ra'],
      '/closed': '',
      '/closed/old': '',
    } as const;
    await scene.build(scene.target, before);
    const file = `/opened: {data: '', acl: ['world:anyone:cdrwa']}\n/opened/new: n\n/closed: {data: '', acl: ['world:anyone:ra']}\n`;
    const { code, stderr } = await importText(file, '--overwrite', '--delete', '--force');
    expect([code, stderr]).toEqual([0, expect.not.stringMatching(/Undo cannot|have permission/)]);
    expect(await scene.read()).toEqual({
      '': '',
      '/opened': '',
      '/opened/new': 'n',
      '/closed': ['', 'world:anyone:ra'],
    });
    await undo();
    expect(await scene.read()).toEqual(before);
  });

  test('warns in advance about denied deletes and changes that cannot be undone', async () => {
    await scene.build(scene.target, { '': ['', 'world:anyone:cr'], '/a': 'old', '/b': '' });
    const { stderr } = await importText(
      `/a: {data: new, acl: ['world:anyone:wa']}\n`,
      '--overwrite',
      '--delete',
      '--dry-run',
    );
    expect(stderr).toContain(`permission to delete children of ${scene.target}.`);
    expect(stderr).toContain(`Undo cannot revert ${scene.target}/a`);
  });

  test('requires --no-undo if the journal cannot be written', async () => {
    await scene.build(scene.target, { '': '' });
    scene.stateFolder = join(scene.folder, 'import.yaml', 'below a file');
    const refused = await importText('/a: new\n');
    expect([refused.code, refused.stderr]).toEqual([1, expect.stringContaining('add --no-undo')]);
    expect(await scene.read()).toEqual({ '': '' });
    expect(await importText('/a: new\n', '--no-undo')).toMatchObject({ code: 0 });
    expect(await scene.read()).toEqual({ '': '', '/a': 'new' });
  });
});

describe('zkw undo', () => {
  test('previews with --dry-run, and goes one change further back each time', async () => {
    await scene.build(scene.target, { '': '' });
    await importText('/a: one\n');
    await importText('/a: two\n', '--overwrite');
    expect(await undo('--dry-run')).toMatchObject({ code: 0, stdout: `~\t${scene.target}/a\n` });
    expect(await scene.read()).toEqual({ '': '', '/a': 'two' });
    expect(await undo()).toMatchObject({ code: 0 });
    expect(await scene.read()).toEqual({ '': '', '/a': 'one' });
    expect(await undo()).toMatchObject({ code: 0, stdout: `-\t${scene.target}/a\n` });
    const { code, stderr } = await undo();
    expect([code, stderr]).toEqual([1, expect.stringContaining('nothing to undo')]);
  });

  test('undoes several changes to one znode in a row, without reporting conflicts', async () => {
    await scene.build(scene.target, { '': '', '/a': 'one', '/b': 'b' });
    await importText(`/a: {data: one, acl: ['ip:127.0.0.1:cdrwa']}\n`, '--overwrite', '--force');
    await importText('/a: two\n', '--overwrite');
    await importText('/b: b\n', '--delete', '--force');
    for (let i = 0; i < 3; i++) {
      const { code, stderr } = await undo();
      expect(code, stderr).toBe(0);
    }

    expect(await scene.read()).toEqual({ '': '', '/a': 'one', '/b': 'b' });
  });

  test('stops at unjournaled and conflicting changes, and reaches older ones after --discard', async () => {
    await scene.build(scene.target, { '': '' });
    await importText('/a: one\n');
    await importText('/b: one\n');
    await witnesses.admin.setData(path(`${scene.target}/b`), bytes('theirs'), -1);
    await importText('/c: one\n', '--no-undo');
    expect((await undo()).stderr).toContain('the undo journal has no copy');
    expect((await undo()).stderr).toContain('--discard');
    await undo('--discard');
    await undo();
    expect(await scene.read()).toEqual({ '': '', '/b': 'theirs', '/c': 'one' });
  });

  test('ignores a change that was made under another chroot', async () => {
    await scene.build(scene.target, { '': '' });
    await importText('/a: one\n');
    const { stderr } = await zkwAs(scene, 'undo', scene.address + scene.root);
    expect(stderr).toContain('nothing to undo');
  });
});
