import { Worker } from 'node:worker_threads';
import * as l10n from '@vscode/l10n';
import { UserError } from '../../../base/userError';
import type { Texts } from '../../../domain/common/language';
import type { ClientOptions } from '../../../zk/api/clientOptions';
import type { ThroughputResult } from './runLoad';

export interface LoadTestInput {
  readonly link: Omit<ClientOptions, 'logger'>;
  readonly sizeBytes: number;
  /** Total duration of the load. */
  readonly seconds: number;
  readonly texts: Texts;
}

export interface LoadTestResult {
  /** Undefined if the test was canceled or a request failed. */
  readonly throughput: ThroughputResult | undefined;
  readonly errors: readonly string[];
}

export type WorkerStep = 'reads' | 'writes';

export type LoadTestMessage =
  | { readonly type: 'step'; readonly step: WorkerStep }
  | { readonly type: 'done'; readonly result: LoadTestResult }
  | { readonly type: 'failed'; readonly message: string };

/**
 * Runs a load test in a worker thread. If the signal aborts, the test stops early.
 */
export async function executeLoadTest(
  workerFile: string,
  input: LoadTestInput,
  signal: AbortSignal,
  onStep: (step: WorkerStep) => void,
): Promise<LoadTestResult> {
  const worker = new Worker(workerFile, { workerData: input });
  const stop = (): void => worker.postMessage('stop');
  signal.addEventListener('abort', stop);
  try {
    return await new Promise<LoadTestResult>((resolve, reject) => {
      worker.once('error', reject);
      worker.once('exit', () => reject(new UserError(l10n.t('the worker thread exited'))));
      worker.on('message', (message: LoadTestMessage) => {
        if (message.type === 'step') onStep(message.step);
        else if (message.type === 'done') resolve(message.result);
        else reject(new UserError(message.message));
      });
    });
  } finally {
    signal.removeEventListener('abort', stop);
  }
}
