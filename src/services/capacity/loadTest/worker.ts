import { parentPort, workerData } from 'node:worker_threads';
import { messageOf } from '../../../base/assert';
import { setLanguage } from '../../../domain/common/language';
import { createNodeClient } from '../../../zk/engine/nodeClient';
import { measureThroughput } from './runLoad';
import type { LoadTestInput, LoadTestMessage, LoadTestResult } from './start';

/**
 * The load test's worker thread, which keeps the load generator and the main thread from slowing
 * each other down.
 */
const input = workerData as LoadTestInput;
const stop = new AbortController();
const post = (message: LoadTestMessage): void => parentPort?.postMessage(message);

/** Half of the default `maxClientCnxns`, which leaves room for other clients on this machine. */
const LOAD = { sessions: 30, znodes: 100, watches: 0, ephemerals: 0, maxLogBytes: 1e9 };

async function run({ link, seconds, sizeBytes }: LoadTestInput): Promise<LoadTestResult> {
  const client = createNodeClient(link);
  const errors: string[] = [];
  try {
    await client.connect();
    const throughput = await measureThroughput(client, link, {
      ...LOAD,
      seconds,
      sizeBytes,
      signal: stop.signal,
      onPhase: ({ reads }) => post({ type: 'step', step: reads > 0 ? 'reads' : 'writes' }),
      onSecond: () => undefined,
      onError: (message) => errors.push(message),
    });
    return { throughput, errors };
  } finally {
    await client.close();
  }
}

setLanguage(input.texts);
parentPort?.once('message', () => stop.abort());
run(input)
  .then((result) => post({ type: 'done', result }))
  .catch((error: unknown) => post({ type: 'failed', message: messageOf(error) }))
  .finally(() => parentPort?.close());
