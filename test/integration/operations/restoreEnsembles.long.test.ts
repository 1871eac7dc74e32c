// Installs the folders of `zkw restore` on real ensembles, including in the ways that users get wrong.

import { cp } from 'node:fs/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Caches } from '../../tools/applications/curator';
import type { Kazoo } from '../../tools/oracles/kazoo.mjs';
import { copyFolderTo, installFolder } from '../../tools/zookeeper/installFolder';
import { startEnsemble, type ZkServer } from '../../tools/zookeeper/server.mjs';
import { eventually } from '../applications/diagnosis';
import { zkw } from '../zkwProcess';
import { hex, newFolder, restore, withKazoo } from './restoreSupport';

async function startThree(extraConfig = {}) {
  const ensemble = await startEnsemble(3, { extraConfig: { preAllocSize: 64, ...extraConfig } });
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
