// Each release must load the folders of `zkw restore`, both alone and as an ensemble.

import { readFile } from 'node:fs/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { digestId } from '../../../src/zk/api/digestId';
import { RELEASES } from '../../tools/zookeeper/install.mjs';
import { installFolder } from '../../tools/zookeeper/installFolder';
import { startEnsemble, startStandalone } from '../../tools/zookeeper/server.mjs';
import {
  counterOf,
  describeKept,
  dump,
  hex,
  restore,
  withKazoo,
} from '../operations/restoreSupport';

const ANN = { auth: [['digest', 'ann:secret']] } as const;
const ACL = [{ scheme: 'digest', id: digestId('ann', 'secret'), perms: 'cdrwa' }];

describe.each(RELEASES)('ZooKeeper %s', { timeout: 600_000 }, (release) => {
  it('starts on a restored folder and on a split one, both from its own files', async () => {
    const options = { release, extraConfig: { preAllocSize: 64 } };
    const server = await startStandalone(options);
    onTestFinished(() => server.stop());
    const good = await withKazoo(server, async (kazoo) => {
      await kazoo.create('/billing/queue/job-', 'one', { sequence: true, makepath: true });
      await kazoo.create('/billing/密钥', 'key', { acl: ACL });
      await kazoo.call('create', ['/billing/null', null]);
      const { mzxid } = await kazoo.set('/billing', 'right');
      await kazoo.set('/billing', 'wrong');
      await kazoo.delete('/billing/queue', { recursive: true });
      await kazoo.create('/search', 'current');
      return mzxid;
    });

    await server.kill();
    const flags = ['--at', hex(good), '--allow-data-loss', '--data', server.dataDir];
    await installFolder((await restore('/billing', ...flags)).folder, server);
    const restored = await withKazoo(server, dump, ANN);
    const rows = [...restored].map(([path, { value, stat }]) => [
      path,
      [value, stat.version, counterOf(stat)],
    ]);
    expect(Object.fromEntries(rows)).toEqual({
      '/billing': ['right', 3, 4],
      '/billing/queue': ['', 0, 1],
      '/billing/queue/job-0000000000': ['one', 0, 0],
      '/billing/密钥': ['key', 0, 0],
      '/billing/null': [null, 0, 0],
      '/search': ['current', 0, 0],
    });
    expect(JSON.parse(restored.get('/billing/密钥')?.acl ?? '')).toEqual(ACL);

    await server.kill();
    const { folder } = await restore('/billing', '--only', '--data', server.dataDir);
    const ensemble = await startEnsemble(3, options);
    onTestFinished(() => ensemble.stop());
    await installFolder(folder, ...ensemble.servers);
    restored.delete('/search');
    for (const member of ensemble.servers) {
      const found = await withKazoo(member, dump, ANN);
      expect([...found.keys()]).toEqual([...restored.keys()]);
      expect([...found.values()].map(describeKept)).toEqual(
        [...restored.values()].map(describeKept),
      );
    }

    const next = await withKazoo(ensemble, (kazoo) =>
      kazoo.create('/billing/queue/job-', '', { sequence: true }),
    );
    expect(next).toBe('/billing/queue/job-0000000001');
    for (const { logFile } of [server, ...ensemble.servers]) {
      expect(await readFile(logFile, 'utf8')).not.toMatch(
        /digests are not matching|digest mismatch/i,
      );
    }
  });
});
