import { expect, onTestFinished, test, vi } from 'vitest';
import { ROOT } from '../../../../src/domain/znodes/path';
import { readTree } from '../../../../src/services/znodes/subtree/readTree';
import { withinByteLimit } from '../../../../src/zk/api/byteLimit';
import { ZkError, type ZkErrorCode } from '../../../../src/zk/api/errors';
import { RateLimiter } from '../../../../src/zk/api/rateLimiter';
import { type BulkReader, createRetryingReader } from '../../../../src/zk/api/retryingReader';

const TIMEOUT_MS = 10_000;

/** Returns a client whose reads fail with these codes in turn, and then succeed. */
function failWith(...codes: ZkErrorCode[]) {
  const errors = codes.map((code) => new ZkError(code, code));
  const exists = vi.fn<() => Promise<string>>(() => Promise.resolve('found'));
  for (const error of errors) exists.mockRejectedValueOnce(error);

  const state = { kind: 'connected' };
  return { client: { exists, state } as unknown as BulkReader, exists, errors, state };
}

test.each<[ZkErrorCode[], string, number]>([
  [['ConnectionLoss'], 'found', 2],
  [['ConnectionLoss', 'ConnectionLoss'], 'ConnectionLoss', 2],
  [['ConnectionLoss', 'NoAuth'], 'NoAuth', 2],
  [['ConnectionLoss', 'OperationTimeout'], 'OperationTimeout', 2],
  [['OperationTimeout'], 'OperationTimeout', 1],
  [['SessionExpired'], 'SessionExpired', 1],
])('after %j, a read ends with %s, even if it is wrapped twice', async (codes, ending, sent) => {
  const { client, exists } = failWith(...codes);
  const reader = createRetryingReader(createRetryingReader(client));
  expect(await reader.exists(ROOT).catch((error: unknown) => (error as ZkError).code)).toBe(ending);
  expect(exists).toHaveBeenCalledTimes(sent);
});

test('repeats a read in a new session only on request', async () => {
  const reader = createRetryingReader(failWith('SessionExpired').client, { acrossSessions: true });
  expect(await reader.exists(ROOT)).toBe('found');
});

test('gives the first error until the client has reconnected', async () => {
  const { client, exists, errors, state } = failWith('ConnectionLoss', 'OperationTimeout');
  const reader = createRetryingReader(client);
  state.kind = 'suspended';
  await expect(reader.exists(ROOT)).rejects.toBe(errors[0]);
  await expect(reader.exists(ROOT)).rejects.toBe(errors[0]);
  expect(exists).toHaveBeenCalledTimes(2);
  state.kind = 'connected';
  expect(await reader.exists(ROOT)).toBe('found');
});

test.each([true, false])('a walk gives up after one timeout (in flight: %s)', async (isSent) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const state = { kind: 'connected' };
  const names = Array.from({ length: 5_000 }, (_, index) => String(index));
  let reads = 0;
  let lostAt = 0;
  const getChildren = async (path: string) => {
    if (++reads === 500) {
      state.kind = 'suspended';
      lostAt = Date.now();
      if (isSent) throw new ZkError('ConnectionLoss', 'lost');
    }

    if (state.kind === 'suspended') {
      await new Promise((resolve) => setTimeout(resolve, TIMEOUT_MS));
      throw new ZkError('OperationTimeout', 'late');
    }

    return { names: path === ROOT ? names : [], stat: { dataLength: 5_000 } };
  };

  const client = { state, getChildren, getDistanceMs: () => 0 } as unknown as BulkReader;
  const walk = async () => {
    const rateLimiter = new RateLimiter({ perSecond: undefined });
    for await (const _ of readTree(client, ROOT, { rateLimiter }));
  };

  const ending = walk().catch((error: unknown) => [(error as ZkError).code, Date.now() - lostAt]);
  await vi.runAllTimersAsync();
  expect(await ending).toEqual(['ConnectionLoss', TIMEOUT_MS]);
});

test('shares the byte limit of its connection', async () => {
  const { client } = failWith();
  const order: string[] = [];
  const transfer = async () => {
    order.push('start');
    await new Promise(setImmediate);
    order.push('end');
  };

  const readers = [client, createRetryingReader(client)];
  await Promise.all(readers.map((reader) => withinByteLimit(reader, 2 ** 21, transfer)));
  expect(order).toEqual(['start', 'end', 'start', 'end']);
});
