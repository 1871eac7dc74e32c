/**
 * Compares the pool model's default rates with one core of a real server. A rate is work per second
 * of the server's own CPU time, so waiting for a busy machine doesn't count. Nor does the kernel's
 * writing to disk, and there is no network card, TLS or replication, so a default should be lower.
 */

import { execFile, spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import {
  CACHE_REQUESTS_PER_CORE,
  QUEUE_BATCH_BYTES,
  QUEUE_BYTES_PER_CORE,
} from '../../../src/domain/capacity/pool/serverSizes';
import { javaWithKafka } from '../../tools/applications/kafka';
import { createDirectory, Service } from '../../tools/applications/service';
import { freePorts, listens } from '../../tools/zookeeper/ports.mjs';
import { QUICK_JVM } from '../../tools/zookeeper/prepare.mjs';
import { startStandalone } from '../../tools/zookeeper/server.mjs';
import { chooseTwoCores, cpuSeconds } from '../cpu';
import { median, record } from '../measure';

const run = promisify(execFile);
const [SERVER_CORE, CLIENT_CORE] = chooseTwoCores();
/** The size of an item or a message. */
const VALUE_BYTES = 1_000;
const ROUNDS = 5;

/** A server on one core, which is removed when the test ends. */
class PinnedServer extends Service {
  static async start(command: readonly string[], port: number): Promise<PinnedServer> {
    const server = new PinnedServer(await createDirectory());
    onTestFinished(() => server.remove());
    await server.launch(['taskset', '-c', SERVER_CORE, ...command], () => listens(port));
    return server;
  }

  /** Returns the median CPU time that a round of work costs the server, after the warm-up rounds. */
  async secondsPerRound(warmUps: number, work: () => Promise<unknown>): Promise<number> {
    const seconds: number[] = [];
    for (let round = 0; round < warmUps + ROUNDS; round++) {
      const before = await cpuSeconds(this.pid);
      await work();
      seconds.push((await cpuSeconds(this.pid)) - before);
    }

    return median(seconds.slice(warmUps));
  }
}

it('assumes no more of a cache than a core of Redis serves', async () => {
  const requests = 50_000;
  const [port = 0] = await freePorts(1);
  const redis = await PinnedServer.start(
    ['redis-server', '--bind', '127.0.0.1', '--port', `${port}`, '--save', ''],
    port,
  );
  // Fifty clients send one request at a time. The writes come first, so the reads find their keys.
  const load = `redis-benchmark -q -p ${port} -c 50 -P 1 -r 25000 -n ${requests} -d ${VALUE_BYTES}`;
  for (const command of ['SET', 'GET']) {
    const seconds = await redis.secondsPerRound(1, () =>
      run('taskset', ['-c', CLIENT_CORE, ...load.split(' '), '-t', command]),
    );
    record({
      what: 'default rate of a cache',
      unit: 'requests/s per core',
      ours: CACHE_REQUESTS_PER_CORE,
      against: `Redis, ${command} of 1 kB`,
      theirs: requests / seconds,
      target: 1,
    });
  }

  const { stdout } = await run('redis-cli', ['-p', `${port}`, 'info', 'stats']);
  const hits = Number(/keyspace_hits:(\d+)/.exec(stdout)?.[1]);
  expect(hits / (requests * (1 + ROUNDS))).toBeCloseTo(1);
});

it('assumes no more of a queue than a core of Kafka writes', async () => {
  const messages = 48_000;
  const java = await javaWithKafka();
  const zooKeeper = await startStandalone({ tickTime: 2000 });
  onTestFinished(() => zooKeeper.stop());
  const [port = 0] = await freePorts(1);
  const address = `127.0.0.1:${port}`;
  const settings = [
    `zookeeper.connect=${zooKeeper.connectString}`,
    `listeners=PLAINTEXT://${address}`,
    'log.dirs=data',
    // The default numbers of threads are meant for many cores.
    'num.network.threads=1',
    'num.io.threads=1',
    // The client deletes each round's 48 MB, and these settings free the disk right away.
    'log.segment.bytes=100000000',
    'log.initial.task.delay.ms=0',
    'log.retention.check.interval.ms=500',
    'log.segment.delete.delay.ms=0',
  ].flatMap((setting) => ['--override', setting]);
  // Kafka's start script chooses G1, which Java wouldn't on one core.
  const broker = await PinnedServer.start(
    [...java, '-Xms1g', '-XX:+UseG1GC', 'kafka.Kafka', '/dev/null', ...settings],
    port,
  );
  const load = [join(import.meta.dirname, 'KafkaLoad.java'), address, `${VALUE_BYTES}`];
  const client = spawn('taskset', ['-c', CLIENT_CORE, ...java, ...QUICK_JVM, ...load], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  onTestFinished(() => void client.kill());
  const lines = createInterface(client.stdout)[Symbol.asyncIterator]();
  const readRequestBytes = async (): Promise<number> => {
    for (let line = await lines.next(); !line.done; line = await lines.next()) {
      if (line.value.startsWith('done ')) return Number(line.value.split(' ')[1]);
    }

    throw new Error('KafkaLoad.java ended early. Its error is printed above.');
  };

  // The rate rises for the first gigabyte, until the JIT compiler is done. With `QUICK_JVM`, it
  // levels off sooner, but at about a quarter of the real rate.
  const seconds = await broker.secondsPerRound(24, async () => {
    client.stdin.write(`${messages}\n`);
    expect((await readRequestBytes()) / QUEUE_BATCH_BYTES).toBeCloseTo(1, 1);
  });
  record({
    what: 'default rate of a queue',
    unit: 'MB/s written per core',
    ours: QUEUE_BYTES_PER_CORE / 1e6,
    against: 'Kafka, 16 kB batches, one consumer',
    theirs: (messages * VALUE_BYTES) / 1e6 / seconds,
    target: 1,
  });
});
