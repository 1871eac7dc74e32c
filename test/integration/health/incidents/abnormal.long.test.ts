import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { ReportJson } from '../../../../src/domain/findings/reportText';
import { REJOINS } from '../../../../src/domain/findings/thresholds';
import { ClientReader } from '../../../../src/services/operations/balance/clientReader';
import { measureTop } from '../../../../src/services/operations/balance/top';
import { fourLetterWord } from '../../../tools/zookeeper/fourLetterWord.mjs';
import { bytes, path, until } from '../../engineSupport';
import { zkw } from '../../zkwProcess';
import { startServers, watch } from './scene';

async function check(...args: string[]): Promise<string[]> {
  const { stdout } = await zkw(['check', ...args, '--json']);
  return (JSON.parse(stdout) as ReportJson).findings.map((f) => `${f.severity} ${f.rule}`);
}

test('reports quotas, but not one election', async () => {
  const { ensemble, leader } = await startServers({ extraConfig: { enforceQuota: true } });
  const health = await watch(ensemble.connectString);
  const { client } = health;
  await health.samples(2);
  expect(health.find('recently-started')).toBeUndefined();
  await client.create(path('/full'), bytes(''));
  await client.setQuota(path('/full'), { countHardLimit: 1 });
  await expect(client.create(path('/full/a'), bytes(''))).rejects.toThrow(/quota/i);
  expect(await check(ensemble.connectString, '--for', '0')).toContain('error quota-reached');

  const reader = new ClientReader(health.sampler);
  reader.wait = async () => {
    for (let count = 0; count < 20; count++) await client.getData(path('/full'));
  };

  const { paths } = await measureTop(reader, { durationMs: 0, withOwners: false });
  expect(paths).toEqual([]);

  leader.freeze();
  await health.waitFor('leader-elected', 'info');
  leader.resume();
  await until(
    'the old leader follows',
    () => health.live.report.claims?.every(({ status }) => status === 'confirmed') === true,
    90_000,
  );
  // On 3.8.0, one of a server's threads can really fail as it loses its leader.
  const metrics = await Promise.all(
    ensemble.servers.map(({ port }) => fourLetterWord('127.0.0.1', port, 'mntr')),
  );
  const hasFailedThread = metrics.some((text) => /unrecoverable_error_count\s+[1-9]/.test(text));
  expect(health.find('recently-started')?.title ?? '').toMatch(
    hasFailedThread ? /^A critical thread has failed/ : /^$/,
  );
});

test('reports a follower that keeps rejoining its leader', async () => {
  const { ensemble, leader, follower } = await startServers({});
  const health = await watch(ensemble.connectString);
  const hasFollowers = (count: number) => async (): Promise<boolean> =>
    (await fourLetterWord('127.0.0.1', leader.port, 'mntr')).includes(
      `zk_synced_followers\t${count}`,
    );
  for (let rejoins = 0; rejoins < REJOINS; rejoins++) {
    await health.samples(2);
    follower.freeze();
    await until('the leader has dropped it', hasFollowers(1), 60_000);
    follower.resume();
    await until('it has rejoined', hasFollowers(2), 60_000);
  }

  const { title } = await health.waitFor('recently-started', 'warning');
  expect(title).toBe(`Server ${follower.id} left and rejoined the quorum repeatedly`);
});

test('reports a majority that lost its data, and a broken epoch file', async () => {
  const { ensemble, leader, follower, other } = await startServers({});
  // A second epoch keeps the server that has the data from joining the empty ones.
  await leader.kill();
  await ensemble.leader();
  await leader.start('serving');
  const state = join(leader.dataDir, 'zkw-state');
  onTestFinished(() => rm(state, { recursive: true, force: true }));
  const checkLive = async (): Promise<string> =>
    (await zkw(['check', ensemble.connectString, '--for', '0'], { XDG_STATE_HOME: state })).stdout;
  expect(await checkLive()).toContain('ZooKeeper is working.');
  await Promise.all(ensemble.servers.map((server) => server.kill()));
  for (const { dataDir } of [follower, other]) {
    await rm(join(dataDir, 'version-2'), { recursive: true });
  }

  await Promise.all([follower, other].map((server) => server.start('serving')));
  await leader.start('listening');
  for (const report of [await checkLive(), await checkLive()]) {
    expect(report).toMatch(/Warning: The zxid went back[^]*Back up the data folder of server/);
  }

  await leader.kill();
  expect(await check('--data', leader.dataDir)).toEqual([]);
  await writeFile(join(leader.dataDir, 'version-2', 'currentEpoch'), '');
  expect(await check('--data', leader.dataDir)).toEqual(['error data-folder']);
});
