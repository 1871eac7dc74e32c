// Runs a real consumer group, of the size that a plan advises, under that plan's load.

import { mean } from 'd3';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { KafkaHost } from '../../tools/applications/kafka';
import { startStandalone, type ZkServer } from '../../tools/zookeeper/server.mjs';
import { inputOf, planned, valueOf } from '../../unit/domain/capacity/plan/planSupport';
import { SCENARIO_MS } from './diagnosis';
import { SMALL_LOG } from './recorder';

/** Each partition keeps a consumer busy for two thirds of its time. Processing is a steady sleep. */
const QUEUE = {
  messagesPerSecond: 40,
  messageBytes: 10,
  peakFactor: 1,
  partitions: 6,
  processingMs: 100,
  processingVariation: 0,
  lagGoalMs: 2000,
};
const SECONDS = 60;

let kafka: KafkaHost;
let server: ZkServer;

beforeAll(async () => {
  [kafka, server] = await Promise.all([KafkaHost.start(), startStandalone(SMALL_LOG)]);
  await kafka.configure(
    1,
    `zookeeper.connect=${server.connectString}`,
    'offsets.topic.replication.factor=1',
    'offsets.topic.num.partitions=1',
  );
  await kafka.startServers(1);
}, SCENARIO_MS);
afterAll(async () => {
  await kafka.remove();
  await server.stop();
}, SCENARIO_MS);

/** Returns the longest wait (ms) of the messages that were sent in each second. */
async function measureWaits(consumers: number, queue: typeof QUEUE): Promise<number[]> {
  const topic = `orders-${consumers}`;
  await kafka.run(`create ${topic} ${new Array(queue.partitions).fill(1).join()}`);
  const load = [consumers, queue.processingMs, queue.messagesPerSecond, SECONDS];
  return JSON.parse(await kafka.run(`runGroup ${topic} ${load.join(' ')}`)) as number[];
}

describe('a Kafka consumer group', { timeout: SCENARIO_MS }, () => {
  test('keeps up if it has the advised size', async () => {
    const advised = valueOf(
      planned(inputOf({ uses: { queue: QUEUE } })),
      'queue.consumersPerGroup',
    );
    const waits = await measureWaits(advised, QUEUE);
    expect(Math.max(...waits.slice(SECONDS / 2)), waits.join()).toBeLessThan(QUEUE.lagGoalMs);
  });

  test('falls ever further behind if it is sized as though it shared one queue', async () => {
    const busy = (QUEUE.messagesPerSecond * QUEUE.processingMs) / 1000;
    const waits = await measureWaits(Math.ceil(busy / 0.8), QUEUE);
    // A consumer with two partitions takes a batch from each in turn, so the waits rise as a
    // sawtooth, and two single seconds can hide the trend.
    const third = SECONDS / 3;
    const meanFrom = (second: number) => mean(waits.slice(second, second + third)) ?? NaN;
    console.log(`The longest wait in each second (ms): ${waits.join()}`);
    expect(meanFrom(third) - meanFrom(0)).toBeGreaterThan(QUEUE.lagGoalMs);
    expect(meanFrom(2 * third) - meanFrom(third)).toBeGreaterThan(QUEUE.lagGoalMs);
  });
});
