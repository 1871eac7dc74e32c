import { mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { OPEN_ACL } from '../../../src/domain/znodes/acl';
import type { ZkClient } from '../../../src/zk/api/client';
import { NULL_DATA } from '../../../src/zk/wire/nullData';
import { bookKeeperTree } from '../../fixtures/applications';
import { startKazoo, type Kazoo } from '../../tools/oracles/kazoo.mjs';
import type { ZkServer } from '../../tools/zookeeper/server.mjs';
import { emptyServer } from '../emptyServer';
import { closeAll, connected, path } from '../engineSupport';
import { startTestSandbox } from '../sandbox/sandboxSupport';
import { disguise, zkwInProcess as zkw, zkwInShell } from '../zkwProcess';

const ANN = { scheme: 'digest', id: 'ann:bHmvZ0nfbwBGOkLDbEg3Lv+2xlE=', permissions: 1 };

let server: ZkServer;
let kazoo: Kazoo;
let client: ZkClient;
let folder: string;
let address: string;

beforeAll(async () => {
  server = await emptyServer();
  address = server.connectString;
  kazoo = await startKazoo(address);
  ({ client } = await connected(address));
  folder = await mkdtemp(join(tmpdir(), 'zkw-subtrees-'));
});
afterAll(async () => {
  await closeAll();
  await kazoo.close();
  await rm(folder, { recursive: true, force: true });
});
beforeEach(async () => {
  for (const name of (await client.getChildren(path('/'))).names) {
    if (name !== 'zookeeper') await kazoo.delete(`/${name}`, { recursive: true });
  }
});

const run = async (...args: string[]): Promise<string> => {
  const { code, stdout, stderr } = await zkw(args);
  expect([code, stderr]).toEqual([0, '']);
  return stdout;
};

const file = async (name: string, content: string | Uint8Array): Promise<string> => {
  await writeFile(join(folder, name), content);
  return join(folder, name);
};

describe('zkw find and sizes', () => {
  it('searches by name, text and regex, using decoded values', async () => {
    await kazoo.create('/kafka/topics/payments', '{"partitions":{}}', { makepath: true });
    await kazoo.create('/app');
    await kazoo.create('/app/routes', 'a: 1\r\nb: payments\nc: Payments and payments\n');
    await kazoo.create('/app/zipped', gzipSync('x\npayments\n'));
    for (const name of ['*ments', '[!a-o]ayments']) {
      expect(await run('find', address, '/', '--name', name)).toBe('/kafka/topics/payments\t0\t\n');
    }

    expect(await run('find', address, '/app', '--text', 'payments')).toBe(
      '/app/routes\t2\tb: payments\n/app/routes\t3\tc: Payments and payments\n/app/zipped\t2\tpayments\n',
    );
    expect(await run('find', address, '/', '--regex', '^c: PAY', '--ignore-case')).toBe(
      '/app/routes\t3\tc: Payments and payments\n',
    );
    expect(await zkw(['find', address, '/', '--regex', '('])).toMatchObject({ code: 1 });
    expect(await zkw(['find', address, '/'])).toMatchObject({ code: 2 });
  });

  it('stops a regular expression that takes too long, and says why', async () => {
    await kazoo.create('/pool', 'connection_pool_maximum_size_per_remote_host_name');
    const { code, stderr } = await zkw(['find', address, '/', '--regex', '(\\w+_?)+=']);
    expect([code, stderr]).toEqual([1, expect.stringContaining('expression takes too long')]);
  });

  it('sums subtree sizes and prints the largest first', async () => {
    await kazoo.create('/s');
    for (const [name, count, size] of [
      ['a', 30, 0],
      ['b', 2, 500],
      ['c', 10, 10],
    ] as const) {
      await kazoo.create(`/s/${name}`);
      for (let i = 0; i < count; i++) await kazoo.create(`/s/${name}/${i}`, 'x'.repeat(size));
    }

    expect(await run('sizes', address, '/s')).toBe(
      '46\t1100\t/s\n3\t1000\t/s/b\n11\t100\t/s/c\n31\t0\t/s/a\n',
    );
    expect(await run('sizes', address, '/s', '--depth', '2', '--limit', '3')).toBe(
      '46\t1100\t/s\n3\t1000\t/s/b\n1\t500\t/s/b/0\n',
    );
  });
});

describe('zkw export, diff and import', () => {
  const make = async (): Promise<void> => {
    await client.create(path('/app'), NULL_DATA);
    await kazoo.create('/app/text', 'a=1\nb=2\n');
    await kazoo.create('/app/bytes', Buffer.from([0, 1, 254, 255]));
    await kazoo.create('/app/empty', '');
    await kazoo.create('/app/secret', 's');
    await client.setAcl(path('/app/secret'), [...OPEN_ACL, ANN], 0);
    await kazoo.create('/app/live', 'host', { ephemeral: true });
    await kazoo.create('/app/own/_znode', 'odd', { makepath: true });
  };

  it.each(['tree.yaml', 'tree/'])('round-trips a subtree through %s', async (name) => {
    await make();
    const source = join(folder, name);
    const left = await zkw(['export', address, '/app', '--digest-ids', '--output', source]);
    expect(left.code).toBe(0);
    expect(await run('diff', source, address, '/app')).toBe('');
    if (name === 'tree.yaml') {
      const text = await readFile(source, 'utf8');
      expect(text).toMatch(
        /^# Znodes of \S+ \/app\n# .* zxid 0x[0-9a-f]+; .* not a snapshot\. Encoding check: ✓\.\n\/:\n/,
      );
      expect(text).toContain('# ephemeral: /live\n');
      expect(text).toContain('/text: |\n  a=1\n  b=2\n');
    }

    await kazoo.delete('/app', { recursive: true });
    const { stdout: plan } = await zkw(['import', source, address, '/app', '--dry-run']);
    expect(plan.split('\n')).toContain('+\t/app/text');
    expect(await client.exists(path('/app'))).toBeFalsy();
    const applied = await zkw(['import', source, address, '/app', '--confirm', address]);
    expect(applied.code).toBe(0);
    expect(applied.stderr).toMatch(/^zkw: created 7, changed 0, deleted 0; change \w{8}\n$/);
    expect(await run('diff', source, address, '/app')).toBe('');
    expect((await kazoo.get('/app')).data).toBeNull();
    expect((await kazoo.get('/app/bytes')).data).toEqual(Buffer.from([0, 1, 254, 255]));
    expect(await client.exists(path('/app/live'))).toBeFalsy();
  });

  it('prints differences, and overwrites or deletes znodes only with the matching flag', async () => {
    await make();
    const source = join(folder, 'before.yaml');
    expect((await zkw(['export', address, '/app', '--output', source])).code).toBe(0);
    await kazoo.set('/app/text', 'a=2\n');
    await kazoo.delete('/app/empty');
    await kazoo.create('/app/new/deep', 'n', { makepath: true });
    await kazoo.create('/app/new/live', '', { ephemeral: true });
    expect(await zkw(['diff', source, address, '/app'])).toEqual({
      code: 1,
      stdout: '-\t/empty\n+\t/new\n+\t/new/deep\n~\t/text\n',
      stderr: '',
    });
    expect(await zkw(['import', source, address, '/app', '--dry-run'])).toEqual({
      code: 1,
      stdout: '+\t/app/empty\n',
      stderr: expect.stringMatching(
        /^zkw: Existing znodes that differ: 1. Add --overwrite/,
      ) as string,
    });
    expect(
      await zkw(['import', source, address, '/app', '--keep-existing', '--dry-run', '--json']),
    ).toEqual({
      code: 0,
      stdout: '{"change":"create","path":"/app/empty"}\n',
      stderr:
        'zkw: this was only a preview, so nothing was changed; to make the change, leave out --dry-run\n',
    });
    const all = ['import', source, address, '/app', '--overwrite', '--delete'];
    const planned = await zkw([...all, '--dry-run']);
    expect(planned.stdout).toBe('+\t/app/empty\n-\t/app/new/deep\n~\t/app/text\n');
    expect(planned.stderr).toContain('Skipped /app/new: has children that are not being deleted.');
    await zkw([...all, '--confirm', address]);
    expect(String((await kazoo.get('/app/text')).data)).toBe('a=1\nb=2\n');
    expect((await client.getChildren(path('/app/new'))).names).toEqual(['live']);
  });

  it('deletes BookKeeper ledgers only with --allow-data-loss, under any path or chroot', async () => {
    for (const [at, value] of bookKeeperTree('/bk')) await kazoo.create(at, value);

    const source = await file('before.yaml', '/x: 1\n');
    const flags = ['--delete', '--force', '--confirm', address];
    for (const target of [address, `${address}/bk`]) {
      const { code, stderr } = await zkw(['import', source, target, '/', ...flags]);
      expect(code).toBe(2);
      expect(stderr).toContain('The bookies will erase');
      expect(stderr).toContain('add --allow-data-loss');
    }

    expect(await client.exists(path('/bk/00/0000/L0001'))).toBeTruthy();
    expect(await client.exists(path('/x'))).toBeFalsy();
    const allowed = await zkw(['import', source, address, '/', ...flags, '--allow-data-loss']);
    expect(allowed.code).toBe(0);
    expect(await client.exists(path('/bk'))).toBeFalsy();
  });

  it('reports znodes skipped on export and hidden ACLs on import', async () => {
    await make();
    const closed = OPEN_ACL.map((entry) => ({ ...entry, permissions: 30 }));
    await client.setAcl(path('/app/own'), closed, 0);
    const source = join(folder, 'part.yaml');
    const exported = await zkw(['export', address, '/app', '--output', source]);
    expect(exported).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(
        'zkw: Skipped (unreadable): 1. Pass credentials in ZKW_AUTH or ZKW_SASL, or add --kerberos.\n',
      ) as string,
    });

    // An export that reads nothing keeps the earlier one.
    const backup = await readFile(source, 'utf8');
    await kazoo.create('/app/passing', '', { ephemeral: true });
    for (const [top, reason] of Object.entries({ own: 'ZKW_AUTH', passing: 'is ephemeral' })) {
      const empty = await zkw(['export', address, `/app/${top}`, '--output', source]);
      expect(empty.code).toBe(1);
      expect(empty.stderr).toContain(reason);
      expect(await readFile(source, 'utf8')).toBe(backup);
    }

    await kazoo.delete('/app/passing');
    await client.setAcl(path('/app/own'), OPEN_ACL, 1);
    await kazoo.delete('/app/secret');
    const { stdout, stderr } = await zkw(['import', source, address, '/app', '--dry-run']);
    expect(stdout).toBe('+\t/app/secret\n');
    expect(stderr).toContain('zkw: The ACL for /app/secret is partly hidden.');
  });

  it('requires --confirm for an ensemble that it cannot verify as local', async () => {
    const source = await file('one.yaml', '/x: 1\n');
    const sandbox = await startTestSandbox();
    const { client: other } = await connected(sandbox.connectString);
    const remote = disguise(sandbox.connectString);
    const apply = ['import', source, remote, '/'];
    const asked = await zkw(apply);
    expect(asked.code).toBe(2);
    expect(asked.stderr).toContain(`add --confirm ${remote}`);
    expect((await zkw([...apply, '--confirm', 'other:2181'])).code).toBe(2);
    expect(await other.exists(path('/x'))).toBeFalsy();
    expect((await zkw([...apply, '--confirm', remote])).code).toBe(0);
    expect(await other.exists(path('/x'))).toBeTruthy();
    // These servers report that they run on this machine, so no confirmation is needed.
    expect((await zkw(['rm', sandbox.connectString, '/x'])).code).toBe(0);
    await sandbox.stop();
    expect((await zkw(['import', source, address, '/'])).code).toBe(0);
  });

  it.each([
    ['find', () => [address, '/app', '--text', 'nothing']],
    ['sizes', () => [address, '/app']],
    ['diff', () => [address, '/app', address, '/app']],
  ])('%s reports unreadable znodes and does not exit with 0', async (name, more) => {
    await make();
    const closed = OPEN_ACL.map((entry) => ({ ...entry, permissions: 30 }));
    await client.setAcl(path('/app/own'), closed, 0);
    const { code, stderr } = await zkw([name, ...more()]);
    await client.setAcl(path('/app/own'), OPEN_ACL, 1);
    expect(code).toBe(name === 'diff' ? 3 : 1);
    expect(stderr).toContain('zkw: /app/own: not allowed to list its children (NoAuth)\n');
  });

  it('does not call a subtree equal to an export that could not read all of it', async () => {
    await kazoo.create('/app/secret', 'old', { makepath: true });
    await kazoo.setAcl('/app/secret', [{ scheme: 'world', id: 'anyone', perms: 'a' }]);
    const source = await file('partial.yaml', (await zkw(['export', address, '/app'])).stdout);
    await kazoo.setAcl('/app/secret', 'open');
    expect(await zkw(['diff', source, address, '/app'])).toMatchObject({
      code: 3,
      stderr: 'zkw: Unreadable, so not compared: /secret.\n',
    });
    const apply = ['--overwrite', '--confirm', address];
    const { code, stderr } = await zkw(['import', source, address, '/app', ...apply]);
    expect(stderr).toContain('/app/secret: the source skipped it or could not read it.');
    expect(code).toBe(1);
    expect(
      (await zkw(['import', source, address, '/app', '--keep-existing', '--dry-run'])).code,
    ).toBe(0);
  });

  it('completes the import even if stdout is closed', async () => {
    const source = await file('unread.yaml', '/x: 1\n');
    const apply = ['import', source, address, '/', '--confirm', address];
    await zkwInShell(`"$0" "$@" | true`, apply);
    expect(await client.exists(path('/x'))).toBeTruthy();
  });

  it('reports the line and the problem in an invalid file', async () => {
    const source = await file('broken.yaml', '/a: 1\nb: 2\n');
    const { code, stderr } = await zkw(['import', source, address, '/', '--dry-run']);
    expect([code, stderr]).toEqual([
      1,
      `zkw: ${source}: line 2: “b” is not a valid path. A path must start with /.\n`,
    ]);
  });

  it('reports a write that the server rejected', async () => {
    const source = await file('odd.yaml', '/x:\n  data: 1\n  acl: [odd:ann:r]\n');
    const apply = ['import', source, address, '/', '--confirm', address];
    const { code, stderr } = await zkw(apply);
    expect(code).toBe(1);
    expect(stderr).toMatch(/Stopped: the server rejected the ACL.*Not applied: 1\.$/m);
  });

  it('deletes with a handwritten file only with --force, and keeps the parents that it omits', async () => {
    await kazoo.create('/app/db/old', '1', { makepath: true });
    const source = await file('leaves.yaml', '/db/new: 2\n');
    const all = ['import', source, address, '/app', '--delete', '--confirm', address];
    const refused = await zkw(all);
    expect([refused.code, refused.stderr]).toEqual([2, expect.stringContaining('add --force')]);
    expect(await client.exists(path('/app/db/old'))).toBeTruthy();
    const { code, stdout, stderr } = await zkw([...all, '--force']);
    expect([code, stdout]).toEqual([0, '+\t/app/db/new\n-\t/app/db/old\n']);
    expect(stderr).toContain('zkw: created 1, changed 0, deleted 1;');
  });
});

describe('zkw import of a folder whose files were rearranged', () => {
  let exported: string;
  const at = (name: string): string => join(exported, name);
  const importTo = (top: string, part = '', ...flags: string[]) =>
    zkw(['import', at(part), address, top, '--confirm', address, ...flags]);

  beforeEach(async () => {
    exported = join(await mkdtemp(join(folder, 'rearranged-')), 't');
    const acl = "acl: ['ip:127.0.0.1:cdrwa']";
    const tree = `/db/pw:\n  data: secret\n  ${acl}\n/db/url: a\n/keys:\n  data: ''\n  ${acl}\n/keys/tls:\n  data: key\n  ${acl}\n/motd: b\n`;
    const source = await file('protected.yaml', tree);
    await zkw(['import', source, address, '/t', '--confirm', address]);
    expect((await zkw(['export', address, '/t', '-o', `${exported}/`])).code).toBe(0);
  });

  it.each([
    { from: 'db', to: 'database', part: '', lost: '/db/pw', created: '/t/database/pw' },
    { from: 'db', to: 'database', part: 'database', lost: '/db/pw', created: '/t/pw' },
    { from: 'keys/tls', to: 'tls', part: '', lost: '/keys/tls', created: '/t/tls' },
  ])('needs --force to create $created from $lost', async ({ from, to, part, lost, created }) => {
    await rename(at(from), at(to));
    const { code, stderr } = await importTo('/t', part);
    expect([code, stderr]).toEqual([2, expect.stringContaining('add --force')]);
    expect(stderr).toMatch(new RegExp(`${created}.* ${lost}`));
    expect(await client.exists(path(created))).toBeFalsy();
    expect((await importTo('/t', part, '--force')).code).toBe(0);
  });

  it('needs --force to overwrite an open znode with a renamed file', async () => {
    await kazoo.create('/t/pw', 'old');
    await rename(at('db/pw'), at('pw'));
    expect((await importTo('/t', '', '--overwrite')).code).toBe(2);
  });

  it('needs nothing for new files and deleted open files', async () => {
    await rename(at('motd'), at('banner'));
    expect((await importTo('/copy')).code).toBe(0);
  });

  it('needs nothing if a protected file was only deleted, or stays protected', async () => {
    await rm(at('db/pw'));
    expect((await importTo('/copy')).code).toBe(0);
    await rename(at('keys/tls'), at('keys/ssl'));
    expect((await importTo('/t')).code).toBe(0);
  });
});
