// Damages each field and each kind of znode of a running Solr, and then checks its data.

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { ZkClient } from '../../../src/zk/api/client';
import { SolrNode } from '../../tools/applications/solr';
import { startStandalone, type ZkServer } from '../../tools/zookeeper/server.mjs';
import { closeAll, connected, path } from '../engineSupport';
import { zkwInProcess } from '../zkwProcess';
import { eventually, SCENARIO_MS } from './diagnosis';
import { readSubtree, revert, tamper } from './tampering';

const ROOT = '/search';
const BOOKS = `${ROOT}/collections/books`;
const DOCUMENTS = [{ id: 'a' }, { id: 'b' }, { id: 'c' }];

let zooKeeper: ZkServer;
let client: ZkClient;
let node: SolrNode;
let cores: string[];

const callApi = <T>(query: string) => node.call<T>(`admin/collections?${query}`);
const listCores = async () =>
  Object.keys((await node.call<{ status: object }>('admin/cores?indexInfo=false')).status);

/** Asks each replica for its own documents. */
async function expectDocuments(): Promise<void> {
  for (const core of cores) {
    expect(await node.call(`${core}/select?q=*:*&fl=id&sort=id+asc&distrib=false`)).toMatchObject({
      response: { docs: DOCUMENTS },
    });
  }
}

/** Waits until all replicas are active, and both shards and the overseer have a leader. */
const waitUntilHealthy = () =>
  eventually(async () => {
    const status = JSON.stringify(await callApi('action=CLUSTERSTATUS'));
    expect(status).not.toMatch(/"state":"(?!active)/);
    const paths = (await readSubtree(client, ROOT)).map((znode) => znode.path);
    expect(paths.filter((at) => at.endsWith('/leader'))).toHaveLength(3);
  });

/** Waits until the node has read the current `state.json`. */
async function waitUntilSeen(): Promise<void> {
  const { stat } = await client.getData(path(`${BOOKS}/state.json`));
  await eventually(async () => {
    const status = await callApi<{ cluster: { collections: { books: { znodeVersion: number } } } }>(
      'action=CLUSTERSTATUS&collection=books&liveNodes=false&aliases=false',
    );
    expect(status.cluster.collections.books.znodeVersion).toBeGreaterThanOrEqual(stat.version);
  });
}

async function restart(): Promise<void> {
  await node.stop();
  await node.start();
  await waitUntilHealthy();
}

beforeAll(async () => {
  zooKeeper = await startStandalone();
  ({ client } = await connected(zooKeeper.connectString));
  node = await SolrNode.create(zooKeeper.connectString + ROOT);
  await node.start();
  const create = 'action=CREATE&numShards=1&collection.configName=_default';
  await callApi(`${create}&name=books&replicationFactor=2`);
  await callApi(`${create}&name=notes&perReplicaState=true`);
  await callApi('action=CREATEALIAS&name=library&collections=books&async=1');
  await waitUntilHealthy();
  for (const name of ['books', 'notes']) await node.call(`${name}/update?commit=true`, DOCUMENTS);
  cores = await listCores();
  expect(cores).toHaveLength(3);
}, SCENARIO_MS);
afterAll(async () => {
  await closeAll();
  await node.remove();
  await zooKeeper.stop();
});

describe('the Solr guard', { timeout: 4 * SCENARIO_MS }, () => {
  test('lets a config set in use be edited without a flag', async () => {
    const file = `${ROOT}/configs/_default/stopwords.txt`;
    expect(await zkwInProcess(['set', zooKeeper.connectString, file, 'the'])).toMatchObject({
      code: 0,
      stderr: '',
    });
  });

  test('refuses every change to the state that loses documents', async () => {
    // Config sets aren't state. Of the second collection, only the per-replica states are a new
    // kind, and all roles look alike.
    const isRepeated = /\/configs(?:\/|$)|\/notes\/(?!state\.json)|\/node_roles\/(?!overseer)/;
    const { refused, written } = await tamper(
      zooKeeper.connectString,
      async () => (await readSubtree(client, ROOT)).filter((znode) => !isRepeated.test(znode.path)),
      async (attempt, subtree) => {
        const { command, target } = attempt;
        if (command === 'set' && target.path === `${BOOKS}/state.json`) await waitUntilSeen();
        // Only a new session brings back ephemeral znodes.
        if (command === 'rm' && subtree.some(({ isEphemeral }) => isEphemeral)) await restart();
        else await revert(client, attempt, subtree);
        await eventually(expectDocuments);
      },
    );
    await restart();
    await expectDocuments();
    console.info(`Solr: ${refused.length} refused, ${written.length} harmless`);
    expect(refused).toContainEqual(expect.stringMatching(/core_nodeN\.node_name altered$/));
    expect(written).toContainEqual(expect.stringMatching(/replicationFactor altered$/));
  });

  // This destroys the cluster, so it comes last.
  test('refuses an import with other host names, which would erase every index', async () => {
    const file = join(node.directory, 'staging.yaml');
    const importInto = async (address: string, top: string, ...flags: string[]) => {
      await zkwInProcess(['export', address, top, '--output', file]);
      await writeFile(file, (await readFile(file, 'utf8')).replaceAll('127.0.0.1:', 'staging:'));
      return zkwInProcess(['import', file, address, top, '--overwrite', ...flags]);
    };

    const { connectString } = zooKeeper;
    for (const chroot of ['', ROOT, BOOKS]) {
      const top = chroot === '' ? ROOT : '/';
      const { code, stderr } = await importInto(connectString + chroot, top, '--force');
      expect([code, stderr]).toEqual([2, expect.stringContaining('--allow-data-loss')]);
    }

    await expectDocuments();

    await importInto(connectString, ROOT, '--force', '--allow-data-loss');
    await eventually(async () => expect(await listCores()).toEqual([]));
  });
});
