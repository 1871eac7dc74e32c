// Installs the folders of `zkw restore` on real ensembles, including in the ways that users get wrong.

import { execSync } from 'node:child_process';
import { cp, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Caches } from '../../tools/applications/curator';
import type { Kazoo } from '../../tools/oracles/kazoo.mjs';
import { ensureZooKeeper } from '../../tools/zookeeper/install.mjs';
import { copyFolderTo, installFolder } from '../../tools/zookeeper/installFolder';
import { type ConfigLines, startEnsemble, type ZkServer } from '../../tools/zookeeper/server.mjs';
import { eventually } from '../applications/diagnosis';
import { zkw } from '../zkwProcess';
import { hex, newFolder, restore, tryRestore, withKazoo } from './restoreSupport';

async function startThree(config: ConfigLines | ((id: number) => ConfigLines) = {}) {
  const ensemble = await startEnsemble(3, {
    extraConfig: (id) => ({
      preAllocSize: 64,
      ...(typeof config === 'function' ? config(id) : config),
    }),
  });
  onTestFinished(() => ensemble.stop());
  return { ensemble, servers: ensemble.servers as [ZkServer, ZkServer, ZkServer] };
}

const dataOf = (servers: readonly ZkServer[]): string[] =>
  servers.flatMap(({ dataDir }) => ['--data', dataDir]);
const readValue = (server: ZkServer, path: string): Promise<string> =>
  withKazoo(server, async (kazoo) => String((await kazoo.get(path)).data));
const stopAll = (servers: readonly ZkServer[]) => Promise.all(servers.map((it) => it.kill()));
const startAll = (servers: readonly ZkServer[]) =>
  Promise.all(servers.map((server) => server.start('serving')));

/** Follows the first step of the printed installation, with ZooKeeper's own tool. */
async function findLaterWrites(steps: string, logDirs: readonly string[]): Promise<boolean[]> {
  const [, command = '', limit = ''] =
    /1\. Stop every server.*?“(.+?)”.* must print (0x\w+)/.exec(steps) ?? expect.fail(steps);
  const { classPathJars } = await ensureZooKeeper();
  // Debian's package and Maven's artifacts lack the script, which only starts this class.
  const tool = `java -cp '${classPathJars.join(':')}' org.apache.zookeeper.server.persistence.TxnLogToolkit`;
  return logDirs.map((logDir) => {
    const line = command.replace('zkTxnLogToolkit.sh LOG', `${tool} "$(ls -t log.* | head -n 1)"`);
    const printed = execSync(line, { cwd: join(logDir, 'version-2'), stdio: 'pipe' }).toString();
    const [, zxid = ''] = /^ ?zxid (0x\w+)\nEOF reached\n$/.exec(printed) ?? expect.fail(printed);
    return BigInt(zxid) > BigInt(limit);
  });
}

describe('zkw restore', { timeout: 300_000 }, () => {
  it('corrects the caches of a running Curator program, and no ID repeats', async () => {
    const { ensemble, servers } = await startThree();
    const issueIds = async (kazoo: Kazoo) => {
      const { version, mzxid } = await kazoo.set('/billing/ids', '');
      const job = await kazoo.create('/billing/ids/job-', '', { sequence: true });
      return { version, fencingToken: mzxid, sequence: Number(job.slice(-10)) };
    };

    const good = await withKazoo(ensemble, async (kazoo) => {
      await kazoo.create('/billing/config/rate', 'right', { makepath: true });
      await kazoo.create('/billing/config/eu', 'on');
      await kazoo.create('/billing/ids');
      return (await issueIds(kazoo)).fencingToken;
    });
    const caches = await Caches.start(ensemble.connectString);
    onTestFinished(() => caches.remove());
    const expectCaches = (text: string) =>
      eventually(async () => expect(await caches.read()).toBe(text));
    const right = '{eu=on, rate=right} {eu=on, rate=right} right';
    await expectCaches(right);

    const last = await withKazoo(ensemble, async (kazoo) => {
      await kazoo.set('/billing/config/rate', 'wrong');
      await kazoo.delete('/billing/config/eu');
      await kazoo.create('/search', 'current');
      await issueIds(kazoo);
      return issueIds(kazoo);
    });
    await expectCaches('{rate=wrong} {rate=wrong} wrong');

    await stopAll(servers);
    const flags = ['--at', hex(good), '--allow-data-loss', ...dataOf(servers)];
    await installFolder((await restore('/billing', ...flags)).folder, ...servers);
    await expectCaches(right);
    expect(await readValue(servers[0], '/search')).toBe('current');
    const next = await withKazoo(ensemble, issueIds);
    for (const field of ['version', 'fencingToken', 'sequence'] as const) {
      expect(next[field], field).toBeGreaterThan(last[field]);
    }

    // The restored servers' own files are a source for the next restore.
    const again = ['--at', hex(next.fencingToken), '--allow-data-loss', ...dataOf(servers)];
    expect((await restore('/billing', ...again)).stdout).toMatch(/^-\t\/billing\/ids\/job-\d+\n$/);
    const { stdout } = await zkw(['check', ensemble.connectString, '--for', '2s', '--json']);
    expect(stdout).not.toMatch(/"severity": ?"error"/);
  });

  it('refuses the logs of a server that stopped early, and its first step finds the later writes', async () => {
    const logDirs = [1, 2, 3].map(() => newFolder());
    const { servers } = await startThree((id: number) => ({ dataLogDir: logDirs[id - 1] ?? '' }));
    const [early, ...others] = servers;
    const foldersOf = (chosen: readonly ZkServer[]): string[] => [
      ...dataOf(chosen),
      ...chosen.flatMap((server) => ['--data', logDirs[servers.indexOf(server)] ?? '']),
    ];
    await withKazoo(early, (kazoo) => kazoo.create('/billing'));
    await Promise.all(others.map((server) => server.kill()));
    await early.kill();
    await startAll(others);
    await withKazoo(others[0], (kazoo) => kazoo.create('/search', 'kept'));
    await stopAll(others);

    const refused = await tryRestore('/', ...foldersOf([early]), '--allow-data-loss');
    expect(refused.stderr).toMatch(/too few servers: 1 of the 2[^]*--allow-minority/);
    expect(refused.code).toBe(2);
    const stale = await restore('/', ...foldersOf([early]), '--allow-minority');
    expect(await findLaterWrites(stale.stderr, logDirs)).toEqual([false, true, true]);

    const { folder, stderr } = await restore('/', ...foldersOf(servers));
    expect(await findLaterWrites(stderr, logDirs)).toEqual([false, false, false]);
    for (const logDir of logDirs) await rename(join(logDir, 'version-2'), join(logDir, 'old'));
    await installFolder(folder, ...servers);
    expect(await readValue(early, '/search')).toBe('kept');
  });

  it('passes the health check on servers that allow only srvr', async () => {
    const { ensemble, servers } = await startThree({ '4lw.commands.whitelist': 'srvr' });
    await withKazoo(ensemble, (kazoo) => kazoo.create('/billing', '100'));
    await stopAll(servers);
    await installFolder((await restore('/', ...dataOf(servers))).folder, ...servers);
    const { code, stdout } = await zkw(['check', ensemble.connectString]);
    expect(code, stdout).toBe(0);
  });

  it('repairs a server that returns with its folder from before the restore', async () => {
    const { ensemble, servers } = await startThree();
    const { mzxid } = await withKazoo(ensemble, async (kazoo) => {
      await kazoo.create('/rate');
      const right = await kazoo.set('/rate', 'right');
      await kazoo.set('/rate', 'wrong');
      return right;
    });
    await stopAll(servers);
    const flags = ['--at', hex(mzxid), '--allow-data-loss', ...dataOf(servers)];
    await installFolder((await restore('/', ...flags)).folder, servers[0], servers[1]);
    await servers[2].start('serving');
    expect(await readValue(servers[2], '/rate')).toBe('right');
  });

  it('loses no other application if a split folder lands on an old server', async () => {
    const { ensemble, servers } = await startThree();
    const [first, second, mistaken] = servers;
    await withKazoo(ensemble, async (kazoo) => {
      await kazoo.create('/billing', '100');
      await kazoo.create('/search', 'kept');
    });
    const { folder } = await restore('/billing', '--only', ...dataOf(servers));
    await withKazoo(ensemble, (kazoo) => kazoo.set('/billing', '100'));

    // With only two servers up, the one with the highest ID wins unless its data is older.
    await stopAll(servers);
    await copyFolderTo(folder, mistaken);
    await startAll([first, mistaken]);
    await second.start('serving');
    for (const server of [first, second]) expect(await readValue(server, '/search')).toBe('kept');
  });

  it('converges on the newest state if each server got a folder of its own', async () => {
    const { ensemble: old, servers: oldServers } = await startThree({ reconfigEnabled: true });
    const stale = newFolder();
    await withKazoo(old, (kazoo) => kazoo.create('/billing', '100'));
    await withKazoo(oldServers[0], () => cp(oldServers[0].dataDir, stale, { recursive: true }));
    await withKazoo(old, (kazoo) => kazoo.set('/billing', '250'));
    const older = await restore('/billing', '--only', '--data', stale);
    const newer = await restore('/billing', '--only', ...dataOf(oldServers));
    await stopAll(oldServers);

    const { ensemble, servers } = await startThree({ reconfigEnabled: true });
    await stopAll(servers);
    await copyFolderTo(newer.folder, servers[0], servers[1]);
    await copyFolderTo(older.folder, servers[2]);
    await startAll(servers);
    await ensemble.waitUntilWhole();
    for (const server of servers) expect(await readValue(server, '/billing')).toBe('250');

    // Curator would follow the member list back to the old servers.
    const members = await readValue(servers[0], '/zookeeper/config');
    expect(members).toContain(`:${servers[0].port}`);
    for (const { port } of oldServers) expect(members).not.toContain(`:${port}`);
  });
});
