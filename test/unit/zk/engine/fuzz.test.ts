import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { ZkError } from '../../../../src/zk/api/errors';
import { ClosedByServer, Connection } from '../../../../src/zk/engine/connection';
import { NO_SESSION } from '../../../../src/zk/engine/handshake';
import { Request } from '../../../../src/zk/engine/request';
import { settle } from '../../../../src/zk/engine/session';
import { Watches } from '../../../../src/zk/engine/watches';
import { effort } from '../../../tools/vitest/long';
import { body, frame, replyHeader, type Sample, samples } from './traffic';

/** The number of corrupted streams to try. */
const RUNS = effort(1_000, 100_000);
const FRAME_LIMIT = 1 << 20;
/** The allowed memory growth during the run. Without a leak, memory barely grows. */
const GROWTH_BYTES = 60e6;

/** The minimal socket interface that a connection needs, with no network. */
class FakeSocket extends EventEmitter {
  readonly writableNeedDrain = false;
  setNoDelay(): void {}
  write(): boolean {
    return true;
  }
  destroy(): void {}
  pause(): void {}
  resume(): void {}
  isPaused(): boolean {
    return false;
  }
}

interface Outcome {
  readonly settled: number[];
  readonly errors: unknown[];
  readonly closed: Error[];
}

/** Feeds a stream to a connection that has these requests in flight, then ends the stream. */
function feed(pending: readonly Sample[], stream: Buffer, cut: number): Outcome {
  const socket = new FakeSocket();
  const watches = new Watches();
  const outcome: Outcome = { settled: pending.map(() => 0), errors: [], closed: [] };
  const connection = new Connection(
    socket as unknown as Socket,
    {
      onConnectReply() {},
      onReply: (request, code, reader) => settle(request, code, reader, watches),
      onEvent: (type, path) => void watches.consumeEvent(type, path),
      onDrain() {},
      onClosed(cause) {
        outcome.closed.push(cause);
        for (const request of connection.unanswered()) request.failWith('ConnectionLoss', 'lost');
      },
    },
    { frameBytes: FRAME_LIMIT, requestBytes: FRAME_LIMIT },
    { session: NO_SESSION, lastZxid: 0n, timeoutMs: 1, readOnly: false },
    '',
  );
  pending.forEach(({ operation, args }, index) => {
    const callback = (error?: Error): void => {
      outcome.settled[index] = (outcome.settled[index] ?? 0) + 1;
      if (error) outcome.errors.push(error);
    };

    connection.send(new Request(operation, args, callback, Infinity));
  });
  socket.emit('data', stream.subarray(0, cut));
  socket.emit('data', stream.subarray(cut));
  socket.emit('close');
  return outcome;
}

/** Builds the server's byte stream for these requests, including one watch event. */
function buildReplyStream(pending: readonly Sample[]): Buffer {
  const replies = pending.map(({ reply }, index) => frame(replyHeader(index + 1), reply));
  const event = frame(replyHeader(-1), body('event'));
  return Buffer.concat([frame(body('greeting')), event, ...replies]);
}

type Damage = { readonly at: number; readonly kind: number; readonly value: number };

function corrupt(stream: Buffer, damages: readonly Damage[]): Buffer {
  let bytes = Buffer.from(stream);
  for (const { at, kind, value } of damages) {
    const position = Math.floor(at * bytes.length);
    if (bytes.length < 8) break;
    if (kind === 0) bytes[position] = value & 0xff;
    else if (kind === 1) bytes.writeInt32BE(value, Math.min(position, bytes.length - 4));
    else if (kind === 2) bytes = bytes.subarray(0, position);
    else if (kind === 3) {
      bytes = Buffer.concat([bytes.subarray(0, position), bytes.subarray(position + (value & 7))]);
    } else bytes = Buffer.concat([bytes.subarray(0, position), bytes.subarray(position >> 1)]);
  }

  return bytes;
}

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

/**
 * Measures memory after a garbage collection, so garbage from other tests in this process is not
 * counted.
 */
function bytesInUse(): number {
  collectGarbage();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

test('every request succeeds on an uncorrupted stream', () => {
  const outcome = feed(samples, buildReplyStream(samples), 10);
  expect(outcome.errors).toEqual([]);
  expect(outcome.settled).toEqual(samples.map(() => 1));
});

test(`handles ${RUNS} corrupted streams with typed errors, one outcome per request and bounded memory`, async () => {
  const interesting = fc.constantFrom(-1, -2, 0, 1, 0x7fffffff, -(2 ** 31), 0x100000, 65_536, 255);
  const damage = fc.record({
    at: fc.double({ min: 0, max: 0.999, noNaN: true }),
    kind: fc.nat({ max: 4 }),
    value: fc.oneof(interesting, fc.integer({ min: -(2 ** 31), max: 2 ** 31 - 1 })),
  });
  const pending = fc.array(fc.constantFrom(...samples), { minLength: 1, maxLength: 4 });
  const cut = fc.nat({ max: 400 });
  const before = bytesInUse();
  let largest = 0;
  let tried = 0;
  await fc.assert(
    fc.asyncProperty(
      pending,
      fc.array(damage, { minLength: 1, maxLength: 3 }),
      cut,
      async (requests, damages, at) => {
        if (++tried % 1_000 === 0) {
          await nextTurn(); // run the connections' pending callbacks so they don't pile up
          if (tried % (RUNS / 5) === 0) largest = Math.max(largest, bytesInUse());
        }

        const outcome = feed(requests, corrupt(buildReplyStream(requests), damages), at);
        if (outcome.settled.some((times) => times !== 1)) throw new Error('not settled once');
        if (outcome.closed.length !== 1) throw new Error('not closed once');
        for (const error of outcome.errors) if (!(error instanceof ZkError)) throw error as Error;

        const [cause] = outcome.closed;
        if (cause instanceof ZkError || cause instanceof ClosedByServer) return;
        throw new Error('closed for another reason', { cause });
      },
    ),
    { numRuns: RUNS },
  );
  expect(tried).toBeGreaterThanOrEqual(RUNS);
  expect(largest - before).toBeLessThan(GROWTH_BYTES);
}, 240_000);
