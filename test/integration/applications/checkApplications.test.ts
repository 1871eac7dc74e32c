import { rmSync } from 'node:fs';
import { deflateSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { ReportJson } from '../../../src/domain/findings/reportText';
import { PERMISSIONS } from '../../../src/domain/znodes/acl';
import {
  type ApplicationCheckOptions,
  checkApplications,
} from '../../../src/services/health/check/checkApplications';
import type { ZkClient } from '../../../src/zk/api/client';
import { RateLimiter } from '../../../src/zk/api/rateLimiter';
import { unpackDataFolder } from '../../tools/recordings/dataFolders';
import { longIt } from '../../tools/vitest/longIt';
import { emptyServer } from '../emptyServer';
import { closeAll, connected, path } from '../engineSupport';
import { zkw, zkwInProcess } from '../zkwProcess';

const NO_DATA = new Uint8Array();
const SOLR = '/prod/search';

let server: Awaited<ReturnType<typeof emptyServer>>;
let client: ZkClient;

const stateOf = (name: string): Buffer => {
  const replicas = { core_node1: { node_name: 'dead:8983_solr', state: 'active' } };
  return Buffer.from(JSON.stringify({ [name]: { shards: { shard1: { replicas } } } }));
};

const check = (more: Partial<ApplicationCheckOptions> = {}) =>
  checkApplications({
    client,
    path: path('/'),
    chroot: '',
    now: Date.now(),
    maxZnodes: 1_000,
    maxMs: 60_000,
    rateLimiter: new RateLimiter({ perSecond: undefined }),
    ...more,
  });

beforeAll(async () => {
  server = await emptyServer();
  ({ client } = await connected(server.connectString));
  const folders = [
    '',
    '/live_nodes',
    '/overseer_elect',
    '/collections',
    '/collections/zipped',
    '/collections/closed',
  ];
  for (const folder of ['/prod', ...folders.map((name) => SOLR + name)]) {
    await client.create(path(folder), NO_DATA);
  }

  await client.create(
    path(`${SOLR}/collections/zipped/state.json`),
    deflateSync(stateOf('zipped')),
  );
  const acl = [{ scheme: 'world', id: 'anyone', permissions: PERMISSIONS.admin }];
  await client.create(path(`${SOLR}/collections/closed/state.json`), stateOf('closed'), { acl });
});
afterAll(closeAll);

describe('the application check', () => {
  test('inflates a compressed state, and reports a protected one as unknown', async () => {
    expect(await check()).toMatchObject({
      findings: [{ system: 'solr', title: 'No live Solr replica for zipped/shard1' }],
      notChecked: [
        {
          reason: `${SOLR}/collections/closed/state.json could not be read: its ACL denies access.`,
        },
      ],
      passed: [],
    });
  });

  test('learns nothing from values that the caller may not read', async () => {
    const report = await check({ mayReadValue: () => Promise.resolve(false) });
    expect(report).toMatchObject({ findings: [], passed: [] });
    expect(JSON.stringify(report)).not.toContain('dead');
  });

  test('stops at its deadline while the server is frozen', async () => {
    server.freeze();
    try {
      // The JVM may answer a few more requests before the signal stops all of its threads.
      await expect
        .poll(async () => (await check({ maxMs: 100 })).notChecked)
        .toMatchObject([{ reason: '/ could not be read: the check ran out of time.' }]);
    } finally {
      server.resume();
    }
  });

  test('runs in zkw check, below a chroot and within a subtree', async () => {
    const run = async (subtree: string): Promise<string[]> => {
      const { stdout } = await zkwInProcess([
        'check',
        `${server.connectString}/prod`,
        '--for',
        '0',
        '--json',
        subtree,
      ]);
      const { findings } = JSON.parse(stdout) as ReportJson;
      return findings.filter(({ system }) => system === 'solr').flatMap(({ paths }) => paths);
    };

    expect(await run('/search/collections/zipped')).toEqual([
      '/search/collections/zipped/state.json',
    ]);
    expect(await run('/search/collections/closed')).toEqual([]);
  });

  longIt('runs on a past state, with ages as of that time', async () => {
    const folder = unpackDataFolder('incidents/curator');
    try {
      const early = await zkw(['check', '--data', folder, '--at', '2026-12-25T21:20:00.981Z']);
      const late = await zkw(['check', '--data', folder, '--at', '2026-12-25T21:25:26.345Z']);
      expect([early.code, late.code]).toEqual([0, 1]);
      expect(late.stdout).toContain('A contender for /locks/orders has waited 5 min');
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
});
