import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { silentLogger } from '../../../src/base/logger';
import { EnsembleSampler } from '../../../src/services/health/monitor/sampler';
import { readAllReported } from '../../../src/services/operations/rollout/reportedSettings';
import { startStandalone } from '../../tools/zookeeper/server.mjs';
import { emptyServer } from '../emptyServer';
import { closeAll, connected } from '../engineSupport';
import { zkwInProcess } from '../zkwProcess';

const ALONE = { voters: 1, zones: 1, survivesZoneLoss: false, outageGoalMinutesPerYear: 1e4 };

/** Runs `zkw apply` on a standalone server. */
async function apply(ensemble: object, ...flags: string[]) {
  const { connectString } = await emptyServer();
  const folder = await mkdtemp(join(tmpdir(), 'zkw-apply-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const plan = join(folder, 'zk.zkplan.json');
  await writeFile(plan, JSON.stringify({ version: 2, ensemble }));
  return zkwInProcess(['apply', plan, connectString, ...flags]);
}

it('lists a server’s other settings, and leaves them to the user', async () => {
  const { code, stdout } = await apply(ALONE, '--apply', '--run', 'false {id} {servers}');
  expect(stdout).toMatch(/stay as they are[^]*heap: 2\d\d → 2816 MiB/);
  expect(stdout).toContain('tickTime stays 500');
  expect(stdout).not.toMatch(/server 0|Restart/);
  expect(code).toBe(0);
});

it.each([
  ['a single server into an ensemble', 1, []],
  ['--config requires --kubectl', 2, ['--config', '.']],
  ['no-such-file', 2, ['--members', 'no-such-file']],
])('refuses with “%s”', async (reason, expected, flags) => {
  const { code, stdout, stderr } = await apply({ voters: 3 }, ...flags);
  expect(stdout + stderr).toContain(reason);
  expect(code).toBe(expected);
});

it('does not blame the whitelist for a server that stops right after a sample', async () => {
  const server = await startStandalone();
  onTestFinished(() => server.stop());
  onTestFinished(closeAll);
  const { connectString } = server;
  const sampler = new EnsembleSampler({
    connectionId: 'stopping',
    client: (await connected(connectString)).client,
    logger: silentLogger,
    route: { connectString },
    adminPort: () => 0,
    intervalMs: () => 60_000,
  });
  onTestFinished(() => sampler.dispose());
  const reading = await sampler.sampleNow();
  await server.kill();
  vi.spyOn(sampler, 'sampleNow').mockResolvedValueOnce(reading);
  expect((await readAllReported(sampler)).silent).toEqual([]);
});
