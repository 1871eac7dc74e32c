/**
 * From a topic's znodes on a real server to the broker of a key. The znodes follow Kafka's
 * `ZkData.scala`; no broker runs. kafka-python and librdkafka choose the expected partitions.
 */

import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { computeDistribution } from '../../../media/rings/state/distribution';
import { writeHeadline } from '../../../media/rings/state/headline';
import { pickHighlight } from '../../../media/rings/state/highlight';
import { KeyPlacer } from '../../../media/rings/worker/keyPlacer';
import { silentLogger } from '../../../src/base/logger';
import { Random } from '../../../src/base/random';
import { MAX_PARTITIONS } from '../../../src/domain/rings/discovery/kafkaRing';
import { tryMorePartitions } from '../../../src/domain/rings/placement/addedPartitions';
import { EMPTY_WHAT_IF } from '../../../src/domain/rings/placement/whatIf';
import { readRingFile, writeRingFile } from '../../../src/domain/rings/ringFile';
import type { RingKeyList, RingKeys, RingSnapshot, ToRingPage } from '../../../src/protocol/ring';
import { RingController } from '../../../src/ui/rings/controller';
import { ZnodeMemberWatcher } from '../../../src/ui/rings/znodeMemberWatcher';
import { createNodeClient } from '../../../src/zk/engine/nodeClient';
import { Sessions } from '../../../src/zk/sessions';
import { askLibrdkafka, askPython } from '../../tools/placement/libraries';
import { longIt } from '../../tools/vitest/longIt';
import { emptyServer } from '../emptyServer';
import { bytes, closeAll, connected, path } from '../engineSupport';
import { SEED } from './samples';
import { zkw } from './zkwRing';

afterEach(closeAll);

const TOPIC = '/kafka/brokers/topics/orders';
const random = new Random(SEED);
const KEYS = [
  '',
  ...Array.from(
    { length: 400 },
    () => `${random.pick(['', 'order-', 'é', 'ключ', '日本', '😘'])}${random.below(1e6)}`,
  ),
].map((key) => Buffer.from(key));

const eventually = (check: () => void) => vi.waitFor(check, { timeout: 30_000 });
const encode = (value: object) => bytes(JSON.stringify(value));

const registration = (id: number) => ({
  listener_security_protocol_map: { PLAINTEXT: 'PLAINTEXT' },
  endpoints: [`PLAINTEXT://kafka-${id}:9092`],
  jmx_port: -1,
  features: {},
  host: `kafka-${id}`,
  timestamp: '1700000000000',
  port: 9092,
  version: 5,
});

const assignment = (count: number) => ({
  partitions: Object.fromEntries(Array.from({ length: count }, (_, i) => [i, [1, 2, 3]])),
  topic_id: 'q1Sh-9_ISia_zwGINzRvyQ',
  adding_replicas: {},
  removing_replicas: {},
  version: 3,
});

const state = (leader: number) => ({
  controller_epoch: 1,
  leader,
  version: 1,
  leader_epoch: 0,
  isr: [1, 2, 3],
});

/** Writes brokers 1 to 3 and a topic with these leaders, and opens the topic's ring. */
async function openRing(leaders: readonly number[], chroot = '') {
  const { connectString } = await emptyServer();
  const { client } = await connected(connectString);
  const create = (at: string, value?: object) =>
    client.create(path(at), value ? encode(value) : new Uint8Array());
  const addPartition = (leader: number, number: number) =>
    Promise.all([
      create(`${TOPIC}/partitions/${number}`),
      create(`${TOPIC}/partitions/${number}/state`, state(leader)),
    ]);
  for (const folder of ['', '/brokers', '/brokers/ids', '/brokers/topics']) {
    await create(`/kafka${folder}`);
  }

  for (const id of [1, 2, 3]) await create(`/kafka/brokers/ids/${id}`, registration(id));
  await create(TOPIC, assignment(leaders.length));
  await create(`${TOPIC}/partitions`);
  await Promise.all(leaders.map(addPartition));

  const sessions = new Sessions(createNodeClient, silentLogger, () => false);
  await sessions.open('kafka', { connectString: connectString + chroot }, undefined);
  const connections = { find: () => undefined };
  const posted: ToRingPage[] = [];
  const ring = new RingController(
    {
      members: { connection: 'kafka', path: TOPIC.slice(chroot.length) },
      options: {},
      whatIf: EMPTY_WHAT_IF,
    },
    {
      connections,
      watchMembers: (members, onChange) => {
        if (!('path' in members)) throw new Error('The ring is not of a znode');
        return new ZnodeMemberWatcher(
          members,
          { sessions, connections, log: silentLogger },
          onChange,
        );
      },
      keys: { readFile: vi.fn(), readLocalFile: vi.fn(), childrenOf: vi.fn(), watchFile: vi.fn() },
      post: (message) => posted.push(message),
      runAction: vi.fn(),
      notify: vi.fn(),
      now: Date.now,
    },
  );
  onTestFinished(async () => {
    ring.dispose();
    await sessions.close('kafka');
  });
  ring.receive({ type: 'ready' });
  const snapshot = () => posted.findLast((sent): sent is RingSnapshot => sent.type === 'snapshot');
  return {
    ring,
    client,
    connectString,
    addPartition,
    snapshot,
    shares: () => snapshot()?.servers.map(({ label, share }) => [label, share]),
    /** The address of each key's broker, or undefined if it has none. */
    owners: () => {
      const now = ring.result?.before;
      return KEYS.map((key) => now?.explain(key).address);
    },
    trace: (key: string) => {
      ring.receive({ type: 'traceKey', key });
      return posted.findLast((sent): sent is RingKeys => sent.type === 'keys')?.typed;
    },
  };
}

/** The address of the leader of the partition that a real client chooses for each key. */
async function judge(client: 'kafka' | 'consistent', leaders: readonly number[]) {
  const ask = client === 'kafka' ? askPython : askLibrdkafka;
  const [partitions = []] = await ask(KEYS, [
    { settings: [client, String(leaders.length)], servers: [] },
  ]);
  return partitions.map((partition) => {
    const leader = leaders[Number(partition)] ?? -1;
    return leader < 0 ? undefined : `kafka-${leader}:9092`;
  });
}

test.each([[[1, 1, 1]], [[1, 2, 3, 1, 2, 3, 1]]])(
  'names each key’s partition and the fullest one, with the leaders %j',
  async (leaders) => {
    const { connectString, snapshot, owners } = await openRing(leaders);
    const brokers = await judge('kafka', leaders);
    await eventually(() => expect(owners()).toEqual(brokers));
    const keys = KEYS.slice(1);
    const requests = Float64Array.from(keys, () => 1 + random.below(9));
    const [real = []] = await askPython(keys, [
      { settings: ['kafka', String(leaders.length)], servers: [] },
    ]);
    const partitions = real.map(Number);
    const records = partitions.flatMap((at, i) => Array<number>(requests[i] ?? 0).fill(at));
    const sizes = leaders.map((_, at) => records.filter((one) => one === at).length);
    const partition = sizes.indexOf(Math.max(...sizes));
    const share = Math.max(...sizes) / records.length;
    const lead = `Partition ${partition} is the fullest, with `;
    const excess = `of the requests. That is ${(share * leaders.length).toFixed(2)}× its fair share.`;

    const shown = await vi.waitUntil(snapshot);
    const placer = new KeyPlacer();
    placer.setKeys({ keys: { lines: bytes(keys.join('\n')) }, requests } as RingKeyList);
    const summary = placer.place({
      placement: shown.placement,
      after: undefined,
      servers: shown.servers.length,
      replicas: 1,
      distinctZones: false,
    });
    const { rows } = placer.rows({ from: 0, count: keys.length, text: '', movedOnly: false });
    expect(rows.toSorted((a, b) => a.index - b.index).map((row) => row.partition)).toEqual(
      partitions,
    );
    expect(summary.fullestPartition?.sample).toBe(
      rows.find((row) => row.partition === partition)?.text,
    );
    const highlight = pickHighlight('load', shown, computeDistribution(shown, summary), undefined);

    const run = async (
      command: string,
      lines: readonly (string | Buffer)[],
      ...flags: string[]
    ) => {
      const files = { keys: lines.join('\n') };
      return (await zkw(command, files, '--znode', connectString + TOPIC, ...flags)).stdout.trim();
    };

    expect((await run('place', keys)).split('\n')).toEqual(
      partitions.map((at, i) => `${String(keys[i])}\tbroker ${leaders[at]}\tpartition ${at}`),
    );
    const objects = (await run('place', keys, '--json')).split('\n');
    expect(objects.map((line): unknown => JSON.parse(line))).toMatchObject(
      partitions.map((at) => ({ partition: at })),
    );
    const counted = keys.map((key, i) => `${requests[i]} ${String(key)}`);
    expect(JSON.parse(await run('shares', counted, '--json'))).toMatchObject({
      fullestPartition: { partition, share },
    });
    for (const text of [writeHeadline(shown, highlight).join('. '), await run('shares', counted)]) {
      expect(text).toContain(lead);
      expect(text).toContain(excess);
    }
  },
);

test('names the partition of a key without a leader', async () => {
  const files = { keys: 'abc', assignment: JSON.stringify({ partitions: ['a:1', null] }) };
  const { stdout } = await zkw('place', files, '--preset', 'kafka-murmur2');
  expect(stdout).toBe('abc\t(no leader)\tpartition 1\n');
});

test('previews more partitions as a real producer would use them', async () => {
  const { ring, snapshot, shares, trace } = await openRing([1, 2, 3, 1], '');
  await eventually(() => expect(shares()).toHaveLength(3));
  const keys = Array.from({ length: 2000 }, (_, i) => Buffer.from(`order:${i}`));
  const counts = [5, 6, 8];
  const topics = [4, ...counts].map((count) => ({
    settings: ['kafka', String(count)],
    servers: [],
  }));
  const [before = [], ...later] = await askPython(keys, topics);
  for (const [i, after] of later.entries()) {
    const whatIf = { ...EMPTY_WHAT_IF, options: { partitions: counts[i] ?? 0 } };
    ring.receive({ type: 'whatIf', whatIf });
    expect(keys.map((key) => String(trace(String(key))?.partitionAfter))).toEqual(after);
    const moved = after.filter((partition, key) => partition !== before[key]).length / keys.length;
    expect(tryMorePartitions(snapshot()?.placement?.assignment, whatIf)?.moved).toBeCloseTo(
      moved,
      1,
    );
  }
});

test.each(['', '/kafka'])(
  `follows the leaders of a topic, with the chroot "%s" (ZKW_SEED=${SEED})`,
  async (chroot) => {
    const { ring, client, addPartition, snapshot, shares, owners, trace } = await openRing(
      [1, 2, 3, 1],
      chroot,
    );
    const expectOwners = async (leaders: readonly number[]): Promise<void> => {
      const expected = await judge('kafka', leaders);
      await eventually(() => expect(owners()).toEqual(expected));
    };

    await expectOwners([1, 2, 3, 1]);
    expect(shares()).toEqual([
      ['broker 1', 0.5],
      ['broker 2', 0.25],
      ['broker 3', 0.25],
    ]);
    expect(snapshot()).toMatchObject({ isAssigned: true, state: { kind: 'hypothetical' } });

    await client.setData(path(`${TOPIC}/partitions/3/state`), encode(state(2)), -1);
    await expectOwners([1, 2, 3, 2]);
    expect(snapshot()?.events).toMatchObject([
      { text: 'Leader changed for partition 3', moved: 0.25 },
    ]);

    // Kafka changes the assignment first, and the controller then creates the partition.
    await client.setData(path(TOPIC), encode(assignment(5)), -1);
    await expectOwners([1, 2, 3, 2, -1]);
    await addPartition(3, 4);
    await expectOwners([1, 2, 3, 2, 3]);

    await client.delete(path('/kafka/brokers/ids/1'), -1);
    const leaders = [-1, 2, 3, 2, 3];
    await expectOwners(leaders);

    const [partitions = []] = await askPython(KEYS, [{ settings: ['kafka', '5'], servers: [] }]);
    const traceIn = (partition: string) => trace(String(KEYS[partitions.lastIndexOf(partition)]));
    expect(traceIn('4')).toMatchObject({ partition: 4 });
    ring.receive({ type: 'dismissChange' });
    expect(traceIn('2')).toMatchObject({ answer: 'broker 3', partition: 2, others: [] });
    expect(traceIn('0')).toMatchObject({ answer: 'no leader', partition: 0, owner: -1 });

    expect(snapshot()?.presets.map(({ id }) => id)).toEqual([
      'kafka-murmur2',
      'librdkafka-consistent',
    ]);
    ring.receive({ type: 'preset', id: 'librdkafka-consistent' });
    // librdkafka's default is `consistent`, except that it places the empty key at random.
    const [, ...expected] = await judge('consistent', leaders);
    expect(owners()).toEqual([undefined, ...expected]);
    // The partition without a leader belongs to nobody.
    expect(snapshot()?.servers.reduce((sum, { share }) => sum + share, 0)).toBeCloseTo(0.8);

    const saved = writeRingFile(ring.settings) ?? '';
    ring.receive({ type: 'preset', id: 'kafka-murmur2' });
    await expectOwners(leaders);
    ring.applyFile(readRingFile(saved));
    expect(owners()).toEqual([undefined, ...expected]);

    // Kafka, not a ring, would decide who takes over.
    ring.receive({ type: 'whatIf', whatIf: { ...EMPTY_WHAT_IF, removed: ['broker 2'] } });
    expect(snapshot()).toMatchObject({ message: '', after: undefined });
  },
);

longIt(
  'reads the largest topic that it accepts, and says so once it grows',
  async () => {
    const leaders = Array.from({ length: MAX_PARTITIONS }, () => 1 + random.below(3));
    const { client, snapshot, owners } = await openRing(leaders);
    const expected = await judge('kafka', leaders);
    await eventually(() => expect(owners()).toEqual(expected));

    await client.setData(path(TOPIC), encode(assignment(MAX_PARTITIONS + 1)), -1);
    await eventually(() => expect(snapshot()?.message).toContain('has 4,001 partitions'));
    expect(snapshot()?.servers).toEqual([]);
  },
  90_000,
);
