// Compares our rings with Solr's own routing. With `ZKW_RECORD=1`, it records
// `test/fixtures/solrRouting.json` for the unit tests.

import { writeFile } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { silentLogger } from '../../../src/base/logger';
import { Random } from '../../../src/base/random';
import { isProblems, joinMessages } from '../../../src/domain/common/problem';
import { createPlacement } from '../../../src/domain/rings/placement/createPlacement';
import {
  INITIAL_MEMBERSHIP_STATE,
  type MembershipState,
} from '../../../src/ui/rings/memberWatcher';
import { ZnodeMemberWatcher } from '../../../src/ui/rings/znodeMemberWatcher';
import { createNodeClient } from '../../../src/zk/engine/nodeClient';
import { Sessions } from '../../../src/zk/sessions';
import { SolrNode } from '../../tools/applications/solr';
import { randomSeed } from '../../tools/vitest/long';
import { startStandalone, type ZkServer } from '../../tools/zookeeper/server.mjs';
import { path, text } from '../engineSupport';
import { eventually, SCENARIO_MS } from './diagnosis';

const SEED = randomSeed();
const ID_COUNT = 2_000;
const RECORDING = 'test/fixtures/solrRouting.json';
const RECORDED_IDS = 100;
/** Separators and bit counts where `CompositeIdRouter` has special cases. */
const ODD_IDS =
  `! !! !!! a! a!! !a !!a a!!b a!b! a!b!c!d /2!a a/!b a/0!b a/32!b a/33!b a/x!b a/2/3!b
  a/-1!b a/4294967298!b a/2147483650!b a!b/2 a/16!b/16!c a/20!b/20!c a/0!b/0!c a/x!b/3!c`.split(
    /\s+/,
  );

interface ClusterStatus {
  cluster: { collections: Record<string, { shards: Record<string, ShardStatus> }> };
}

interface ShardStatus {
  state: string;
  range: string;
  replicas: Record<string, { node_name: string; state: string; leader?: string }>;
}

const random = new Random(SEED);
const sessions = new Sessions(createNodeClient, silentLogger, () => false);
const recorded: object[] = [];
let zooKeeper: ZkServer;
let first: SolrNode;
let second: SolrNode;

const callApi = <T>(query: string) => first.call<T>(`admin/collections?${query}`);
const shardCount = (): number => 2 + random.below(5);

function randomId(): string {
  const word = () => `${random.pick(['', 'user', 'é', 'ключ', '日本', '😘'])}${random.below(1e6)}`;
  const prefix = () => `${word()}${random.below(2) ? `/${random.below(18)}` : ''}!`;
  return Array.from({ length: random.below(3) }, prefix).join('') + word();
}

/** Creates a collection, and returns a function that gives the latest state of its live ring. */
async function create(name: string, parameters: string): Promise<() => MembershipState> {
  await callApi(`action=CREATE&name=${name}&collection.configName=_default&${parameters}`);
  let state = INITIAL_MEMBERSHIP_STATE;
  const watcher = new ZnodeMemberWatcher(
    { connection: 'solr', path: `/solr/collections/${name}` },
    { sessions, connections: { find: () => undefined }, log: silentLogger },
    (latest) => (state = latest),
  );
  onTestFinished(() => watcher.dispose());
  return () => state;
}

/** Waits until the ring has the active shards, ranges and leaders that Solr reports. */
function expectShards(name: string, ring: () => MembershipState): Promise<string[]> {
  return eventually(async () => {
    const { cluster } = await callApi<ClusterStatus>(`action=CLUSTERSTATUS&collection=${name}`);
    const shards = Object.entries(cluster.collections[name]?.shards ?? {});
    expect(shards.filter(([, { state }]) => !/^(in)?active$/.test(state))).toEqual([]);
    const active = shards.filter(([, { state }]) => state === 'active');
    const expected = active.map(([shard, { range, replicas }]) => {
      const running = Object.values(replicas).filter(({ state }) => state === 'active');
      const leader = running.find((replica) => replica.leader === 'true')?.node_name;
      expect(leader).toBeDefined();
      return [shard, range, leader?.replace('_solr', ''), running.length];
    });
    const shown = ring().members?.map(({ address, shard }) => [
      address,
      shard?.range,
      shard?.leader,
      shard?.activeReplicas,
    ]);
    expect(shown?.sort()).toEqual(expected.sort());
    return active.map(([shard]) => shard);
  });
}

/** Indexes random documents, and compares the shards that store them with the ring. */
async function expectRouting(
  name: string,
  ring: () => MembershipState,
  field = 'id',
): Promise<void> {
  const shards = await expectShards(name, ring);
  const keys = [...new Set([...ODD_IDS, ...Array.from({ length: ID_COUNT }, randomId)])];
  const documents = keys.map((key, index) => ({ id: String(index), [field]: key }));
  await first.call(`${name}/update?commit=true`, documents);
  const stored = new Map<string | undefined, string>();
  for (const shard of shards) {
    const { response } = await first.call<{ response: { docs: Record<string, string>[] } }>(
      `${name}/select?q=*:*&rows=${keys.length}&fl=${field}&shards=${shard}`,
    );
    for (const document of response.docs) stored.set(document[field], shard);
  }

  const { members = [], program } = ring();
  const { preset = '', options, assignment } = program ?? {};
  const placement = createPlacement(preset, members, options, assignment);
  if (isProblems(placement)) throw new Error(joinMessages(placement));
  expect(keys.filter((key) => placement.answerOf(Buffer.from(key)) !== stored.get(key))).toEqual(
    [],
  );
  const client = sessions.get('solr')?.client;
  const state = await client?.getData(path(`/solr/collections/${name}/state.json`));
  recorded.push({
    name,
    state: state && JSON.stringify(JSON.parse(text(state.data))),
    shards: Object.fromEntries(keys.slice(0, RECORDED_IDS).map((key) => [key, stored.get(key)])),
  });
}

beforeAll(async () => {
  zooKeeper = await startStandalone();
  await sessions.open('solr', { connectString: zooKeeper.connectString }, undefined);
  first = await SolrNode.create(`${zooKeeper.connectString}/solr`);
  second = await SolrNode.create(`${zooKeeper.connectString}/solr`);
  await first.start();
  await second.start();
}, SCENARIO_MS);
afterAll(async () => {
  if (process.env['ZKW_RECORD']) await writeFile(RECORDING, `${JSON.stringify(recorded)}\n`);
  await sessions.close('solr');
  await Promise.all([first.remove(), second.remove()]);
  await zooKeeper.stop();
});

describe(`the ring of a Solr collection (ZKW_SEED=${SEED})`, { timeout: SCENARIO_MS }, () => {
  test('routes plain and composite ids', async () => {
    await expectRouting('even', await create('even', `numShards=${shardCount()}`));
  });

  test('follows an even and an uneven split', async () => {
    const ring = await create('split', 'numShards=2');
    await expectShards('split', ring);
    await callApi(`action=SPLITSHARD&collection=split&shard=shard1&numSubShards=3`);
    const end = 0x10000000 + random.below(0x60000000);
    const ranges = `0-${end.toString(16)},${(end + 1).toString(16)}-7fffffff`;
    await callApi(`action=SPLITSHARD&collection=split&shard=shard2&ranges=${ranges}`);
    await expectRouting('split', ring);
    expect(ring().members).toHaveLength(5);
    expect(ring().caveats).toEqual([
      'Inactive after a split, and not on the ring: shard1, shard2.',
    ]);
  });

  test('routes by router.field', async () => {
    const ring = await create('field', `numShards=${shardCount()}&router.field=tenant_s`);
    await expectRouting('field', ring, 'tenant_s');
    expect(ring().keyPrompt).toContain('tenant_s');
  });

  test('routes by the whole id with the plain router', async () => {
    const parameters = `numShards=${shardCount()}&router.name=plain&router.field=tenant_s`;
    const ring = await create('plain', parameters);
    await expectRouting('plain', ring);
    expect(ring().keyPrompt).toContain('document id');
  });

  test('explains the implicit router', async () => {
    const ring = await create('named', 'router.name=implicit&shards=a,b');
    await eventually(() => Promise.resolve(expect(ring().message).toContain('implicit router')));
    expect(ring().members).toEqual([]);
  });

  // Last, because it stops a node.
  test('follows per-replica states and a change of leader', async () => {
    const ring = await create('states', 'numShards=4&replicationFactor=2&perReplicaState=true');
    await expectRouting('states', ring);
    const replicas = () => ring().members?.map(({ shard }) => shard?.activeReplicas);
    expect(replicas()).toEqual([2, 2, 2, 2]);
    const isLeader = ({ name }: SolrNode) => name === `${ring().members?.[0]?.shard?.leader}_solr`;
    if (isLeader(first)) [first, second] = [second, first];
    await second.stop();
    await eventually(() => Promise.resolve(expect(replicas()).toEqual([1, 1, 1, 1])));
    await expectShards('states', ring);
    expect(isLeader(first)).toBe(true);
  });
});
