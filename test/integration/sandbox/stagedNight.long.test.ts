// Stages five events on a real ensemble, amid ten minutes of Curator's traffic. `ZKW_RECORD=1`
// records `test/fixtures/dataFolders/night.*` for the unit tests.

import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { expect, it, onTestFinished, vi } from 'vitest';
import { MINUTE_MS } from '../../../src/domain/common/time';
import { Workload } from '../../tools/applications/curator';
import { type Kazoo, startKazoo } from '../../tools/oracles/kazoo.mjs';
import { expectStagedNight } from '../../tools/recordings/stagedNight';
import { startEnsemble } from '../../tools/zookeeper/server.mjs';
import { zkwInProcess } from '../zkwProcess';

const RECORDING = join(import.meta.dirname, '../../fixtures/dataFolders/night');
const PATIENCE = { timeout: 2 * MINUTE_MS, interval: 1_000 };

it('summarizes what was staged on a busy ensemble', { timeout: 20 * MINUTE_MS }, async () => {
  const extraConfig = { tickTime: 2_000, maxSessionTimeout: 40_000, preAllocSize: 64 };
  const ensemble = await startEnsemble(3, { extraConfig });
  onTestFinished(() => ensemble.stop());
  /** Each step has a session of its own, as an operator's tool does. */
  const asOperator = async (step: (kazoo: Kazoo) => Promise<unknown>): Promise<void> => {
    const kazoo = await startKazoo(ensemble.connectString, { timeoutSeconds: 40 });
    await step(kazoo).finally(() => kazoo.close());
  };

  const waitForInstances = (count: number): Promise<void> =>
    asOperator((kazoo) =>
      vi.waitFor(async () => {
        // Curator's parents are containers, which the server deletes once they are empty.
        expect((await kazoo.exists('/services/checkout'))?.numChildren ?? 0).toBe(count);
      }, PATIENCE),
    );

  await asOperator(async (kazoo) => {
    await kazoo.create('/config/db', '{"host":"db1","pool":20}', { makepath: true });
    await kazoo.create('/config/flags', 'on');
    for (const name of ['acme/limits', 'acme/users/ann', 'acme/users/bob', 'globex/limits']) {
      await kazoo.create(`/tenants/${name}`, 'x', { makepath: true });
    }
  });
  const workers = await Workload.start(ensemble.connectString, 'work');
  onTestFinished(() => workers.remove());
  const instances = await Workload.start(ensemble.connectString, 'register');
  onTestFinished(() => instances.remove());

  // The passing time is the input here: it lets the routine build up between the events.
  const start = Date.now();
  const atMinute = (minute: number) => sleep(Math.max(0, start + minute * MINUTE_MS - Date.now()));
  await atMinute(5);
  const since = new Date().toISOString();
  await atMinute(5.3);
  await asOperator((kazoo) => kazoo.set('/config/db', '{"host":"db1","pool":2}'));
  await atMinute(6);
  const leader = await ensemble.leader();
  await leader.kill();
  await atMinute(7);
  instances.signal('SIGSTOP');
  await waitForInstances(0);
  instances.signal('SIGCONT');
  await waitForInstances(3);
  await atMinute(8.5);
  await asOperator((kazoo) => kazoo.delete('/tenants/acme', { recursive: true }));
  await atMinute(9.2);
  await asOperator((kazoo) => kazoo.setAcl('/config/flags', 'read'));
  await atMinute(10);
  await Promise.all(ensemble.servers.map((server) => server.kill()));

  const { dataDir } = ensemble.servers.find((server) => server !== leader) ?? expect.fail();
  if (process.env['ZKW_RECORD']) {
    const options = ['--format=ustar', '--owner=0', '--group=0', '-C', dataDir];
    await promisify(execFile)('tar', ['-czf', `${RECORDING}.tar.gz`, ...options, 'version-2']);
    writeFileSync(`${RECORDING}.json`, `${JSON.stringify({ since })}\n`);
  }

  const { stdout } = await zkwInProcess(['history', dataDir, '/', '--since', since, '--summary']);
  expectStagedNight(stdout);
});
