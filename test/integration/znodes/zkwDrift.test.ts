/** `zkw diff` as a check in CI: it finds drift beside a secret, and it proves a backup. */

import { cp, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { digestId } from '../../../src/zk/api/digestId';
import { startKazoo, type Kazoo } from '../../tools/oracles/kazoo.mjs';
import { startStandalone, type ZkServer } from '../../tools/zookeeper/server.mjs';
import { zkw, zkwInProcess } from '../zkwProcess';

const ONLY_ANN = [{ scheme: 'digest', id: digestId('ann', 'a'), perms: 'cdrwa' }];
let server: ZkServer;
let host: string;
let kazoo: Kazoo;
let folder: string;
let subtrees = 0;

beforeAll(async () => {
  server = await startStandalone({ extraConfig: { preAllocSize: 64 } });
  host = server.connectString;
  kazoo = await startKazoo(host, { auth: [['digest', 'ann:a']] });
  folder = await mkdtemp(join(tmpdir(), 'zkw-drift-'));
});
afterAll(async () => {
  await kazoo.close();
  await server.stop();
  await rm(folder, { recursive: true });
});

/** Creates a subtree with a password that `zkw` can't read, and a token that it can. */
async function createApp(): Promise<string> {
  const top = `/app${subtrees++}`;
  await kazoo.create(`${top}/db/url`, 'db1', { makepath: true });
  await kazoo.create(`${top}/db/password`, 'SECRET', { acl: ONLY_ANN });
  await kazoo.create(`${top}/token/old`, 'SECRET', { makepath: true });
  return top;
}

async function readEveryFile(path: string): Promise<string> {
  if (!path.endsWith('/')) return readFile(path, 'utf8');

  const entries = await readdir(path, { recursive: true, withFileTypes: true });
  const files = entries.filter((it) => it.isFile()).map((it) => join(it.parentPath, it.name));
  return (await Promise.all(files.map((file) => readFile(file, 'utf8')))).join();
}

describe.each(['.yaml', '/'])('an export to NAME%s', (ending) => {
  async function exportApp(): Promise<{ top: string; file: string; excluding: string[] }> {
    const top = await createApp();
    const file = join(folder, top) + ending;
    const excluding = ['--exclude', 'db/password', '--exclude', `${top}/token`];
    const exported = await zkwInProcess(['export', host, top, '-o', file, ...excluding]);
    expect(exported).toMatchObject({ code: 0, stderr: '' });
    return { top, file, excluding };
  }

  it('has no excluded value, and passes the comparison until a value drifts', async () => {
    const { top, file, excluding } = await exportApp();
    const content = await readEveryFile(file);
    expect(content).toContain('db1');
    expect(content).not.toContain('SECRET');

    const diff = () => zkwInProcess(['diff', file, host, top, ...excluding]);
    await kazoo.set(`${top}/token/old`, 'rotated');
    expect(await diff()).toMatchObject({ code: 0, stdout: '', stderr: '' });
    await kazoo.set(`${top}/db/url`, 'db2');
    expect(await diff()).toMatchObject({ code: 1, stdout: '~\t/db/url\n' });
  });

  it('makes the comparison fail for a certain difference beside an unreadable znode', async () => {
    const { top, file } = await exportApp();
    expect((await zkwInProcess(['diff', file, host, top])).code).toBe(3);
    await kazoo.set(`${top}/db/url`, 'db2');
    expect((await zkwInProcess(['diff', file, host, top])).code).toBe(1);
  });

  it('is imported without touching what it excludes, even if the option is forgotten', async () => {
    const { top, file, excluding } = await exportApp();
    const sync = ['import', file, host, top, '--overwrite', '--delete'];
    await kazoo.set(`${top}/db/url`, 'db2');
    expect(await zkwInProcess([...sync, ...excluding])).toMatchObject({
      code: 0,
      stdout: `~\t${top}/db/url\n`,
    });
    expect((await zkwInProcess(sync)).code).toBe(1);
    for (const path of [`${top}/db/password`, `${top}/token/old`]) {
      expect((await kazoo.get(path)).data.toString()).toBe('SECRET');
    }

    const copy = await zkwInProcess(['import', file, host, `${top}-copy`, ...excluding]);
    expect([copy.code, await kazoo.children(`${top}-copy`)]).toEqual([0, ['db']]);
  });
});

it('keeps an excluded znode, and its parent, from an import that deletes', async () => {
  const top = await createApp();
  const file = join(folder, 'before.yaml');
  await zkwInProcess(['export', host, top, '-o', file, '--exclude', '/db/password']);
  await kazoo.create(`${top}/new/key`, 'SECRET', { makepath: true });
  await kazoo.create(`${top}/new/other`);
  await zkwInProcess(['import', file, host, top, '--delete', '--exclude', '/new/key']);
  expect(await kazoo.children(`${top}/new`)).toEqual(['key']);
});

it('takes a relative path as relative, even if it starts with the subtree’s name', async () => {
  const top = `/app${subtrees++}`;
  await kazoo.create(`${top}/key`, 'outer', { makepath: true });
  await kazoo.create(`${top}${top}/key`, 'inner', { makepath: true });
  const { stdout } = await zkwInProcess(['export', host, top, '--exclude', `${top.slice(1)}/key`]);
  expect([stdout.includes('outer'), stdout.includes('inner')]).toEqual([true, false]);
});

it('names a skipped znode that has a password in its name, until its parent is excluded', async () => {
  const top = `/app${subtrees++}`;
  const name = encodeURIComponent('redis://ann:hunter2@db:6379/cache');
  await kazoo.create(`${top}/providers/${name}`, '', { makepath: true, ephemeral: true });
  const exportWith = (...flags: string[]) => zkwInProcess(['export', host, top, ...flags]);
  for (const flags of [[], ['--exclude', `providers/${name}`]]) {
    const { stderr } = await exportWith(...flags);
    expect(stderr).toMatch(/likely secrets: 1 .*exclude its parent/s);
    expect(stderr).not.toContain('hunter2');
  }

  expect(JSON.stringify(await exportWith('--exclude', 'providers'))).not.toMatch(/hunter2|secrets/);
});

it.each(['tokn', '/', ''])('exports nothing with --exclude “%s”', async (path) => {
  const result = await zkwInProcess(['export', host, await createApp(), '--exclude', path]);
  expect(result).toMatchObject({ code: 2, stdout: '' });
});

describe('an --exclude that matches nothing', () => {
  /** The file's key could be `db/password`, but this server keeps it in `db.password`. */
  async function createDottedApp(): Promise<{ top: string; file: string }> {
    const top = `/app${subtrees++}`;
    await kazoo.create(`${top}/db.url`, 'db1', { makepath: true });
    await kazoo.create(`${top}/db.password`, 'SECRET');
    await kazoo.create(`${top}/only-live`);
    const file = join(folder, `${top}.properties`);
    await writeFile(file, 'db.url=db2\ndb.password=dev\nonly-saved=1\n');
    return { top, file };
  }

  it.each([
    ['diff', '--values'],
    ['import', '--overwrite'],
  ])('stops %s before it shows or writes a value', async (command, flag) => {
    const { top, file } = await createDottedApp();
    const result = await zkwInProcess([command, file, host, top, flag, '--exclude', 'db/password']);
    expect(result).toMatchObject({ code: 2, stdout: '' });
    expect(result.stderr).toContain('has no znode /db/password');
    expect(String((await kazoo.get(`${top}/db.password`)).data)).toBe('SECRET');
  });

  it('is not a path that only one side has', async () => {
    const { top, file } = await createDottedApp();
    const flags = ['db.password', 'only-live', 'only-saved'].flatMap((it) => ['--exclude', it]);
    const diff = await zkwInProcess(['diff', file, host, top, ...flags]);
    expect(diff).toMatchObject({ code: 1, stdout: '~\t/db.url\n' });
    const written = await zkwInProcess(['import', file, host, top, '--overwrite', ...flags]);
    expect(written).toMatchObject({ code: 0, stdout: `~\t${top}/db.url\n` });
  });

  it('is refused between two files, and with a data folder', async () => {
    const { top, file } = await createDottedApp();
    for (const sides of [
      [file, file],
      [server.dataDir, host, top],
    ]) {
      const diff = (path: string) => zkw(['diff', ...sides, '--exclude', path]);
      expect((await diff('tokn')).code).toBe(2);
      expect((await diff('db.url')).code).toBe(0);
    }
  });
});

it.each([['-o', 'named.yaml'], ['-o', 'named/'], ['--json'], []])(
  'names the likely secrets and the hidden hashes of an export %s',
  async (...flags) => {
    const top = `/app${subtrees++}`;
    await kazoo.create(`${top}/db/url`, 'jdbc:postgresql://db1:5432/orders', { makepath: true });
    await kazoo.create(`${top}/db/password`, 'hunter2');
    await kazoo.create(`${top}/keys`);
    await kazoo.create(`${top}/long`, `${'timeout=30\n'.repeat(200)}db.password=hunter2\n`);
    await kazoo.create(`${top}/plain`, 'timeout=30\n'.repeat(200));
    await kazoo.create(`${top}/token`, 'hunter2');
    await kazoo.create(`${top}/token2`, 'hunter2', { ephemeral: true });
    const acl = [{ scheme: 'world', id: 'anyone', perms: 'dr' }, ...ONLY_ANN];
    await kazoo.create(`${top}/shared`, '1', { acl });

    const output = flags.map((flag) => (flag.startsWith('-') ? flag : join(folder, flag)));
    const { code, stderr } = await zkwInProcess([
      'export',
      host,
      top,
      '--exclude',
      'token',
      ...output,
    ]);
    expect(stderr).toContain(`likely secrets: 2 (${top}/db/password, ${top}/long).`);
    expect(stderr).toContain(`An import can’t restore the ACL of ${top}/shared.`);
    expect([code, stderr.includes('hunter2')]).toEqual([0, false]);
  },
);

describe('a copy of the data folder', () => {
  async function backUp(): Promise<string> {
    const backup = join(folder, `backup${subtrees++}`);
    await cp(join(server.dataDir, 'version-2'), backup, { recursive: true });
    return backup;
  }

  it('differs after each write that leaves the values and ACLs as they were', async () => {
    for (const name of ['acl', 'counter', 'idle', 'version']) {
      await kazoo.create(`/ids/${name}`, '', { makepath: true });
    }

    const backup = await backUp();
    expect(await zkw(['diff', backup, host, '/ids'])).toMatchObject({ code: 0, stdout: '' });

    await kazoo.setAcl('/ids/acl', [{ scheme: 'world', id: 'anyone', perms: 'cdrwa' }]);
    await kazoo.delete(await kazoo.create('/ids/counter/n-', '', { sequence: true }));
    await kazoo.set('/ids/version', '');
    const { code, stdout, stderr } = await zkw(['diff', backup, host, '/ids']);
    expect([code, stdout]).toEqual([1, '~\t/acl\n~\t/counter\n~\t/version\n']);
    expect(stderr).toContain('only in a version or a sequence counter: 3.');

    // A copy has other znodes, so their versions say nothing.
    await zkwInProcess(['cp', host, '/ids', '/ids-copy', '--counters', 'reset']);
    expect((await zkwInProcess(['diff', host, '/ids', host, '/ids-copy'])).code).toBe(0);
  });
});
