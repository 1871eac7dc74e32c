/**
 * Speaks Kubernetes' port forwarding, `portforward.k8s.io`, for one connection. That takes only a
 * small part of SPDY/3: two streams, no flow control, and no need to read any header.
 */

import { Duplex } from 'node:stream';
import { constants, deflateRawSync } from 'node:zlib';
import { PodPortError } from '../api/setupError';

const ERROR_STREAM = 1;
const DATA_STREAM = 3;
const CONTROL = { open: 1, reset: 3, ping: 6 } as const;
/** The control bit and the version. */
const CONTROL_MARK = 0x8003;
const FIN = 1;
const HEAD_BYTES = 8;
const MAX_FRAME_BYTES = 0xff_ffff;
/** All header blocks form one zlib stream, which begins with this. */
const ZLIB_HEAD = Buffer.from([0x78, 0x9c]);
const NOTHING = Buffer.alloc(0);
const MAX_ERROR_CHARS = 1_000;
/** A node ends the data before it reports why. This is how long that report may take. */
const ERROR_WAIT_MS = 1_000;
/** How a node reports that the server has hung up, which is an ordinary end. */
const HANG_UP = /connection reset by peer|broken pipe/i;

/**
 * The bytes to and from one port of a pod. If the node can't connect to that port, the stream fails with
 * a `PodPortError`.
 */
export class PodStream extends Duplex {
  private unread: Buffer = NOTHING;
  /** `silent` lasts until the pod's first byte. If it ends instead, we are `awaitingError`. */
  private phase: 'silent' | 'flowing' | 'awaitingError' | 'ended' = 'silent';
  private errorText = '';
  private isErrorComplete = false;
  private errorTimer: ReturnType<typeof setTimeout> | undefined;

  /** @param socket a connection to the pod's `portforward` resource, upgraded to SPDY */
  constructor(
    private readonly socket: Duplex,
    port: number,
  ) {
    super({ allowHalfOpen: false });
    socket.on('data', (chunk: Buffer) => this.receive(chunk));
    socket.on('error', (error) => this.destroy(error));
    socket.on('close', () => this.finishReading());
    // The node forwards only once both streams are open.
    socket.write(openFrame(ERROR_STREAM, 'error', port));
    socket.write(frame(ERROR_STREAM, FIN, NOTHING));
    socket.write(openFrame(DATA_STREAM, 'data', port));
  }

  override _read(): void {
    this.socket.resume();
  }

  override _write(chunk: Buffer, _: unknown, done: (error?: Error | null) => void): void {
    const frames = [];
    for (let at = 0; at < chunk.length; at += MAX_FRAME_BYTES) {
      frames.push(frame(DATA_STREAM, 0, chunk.subarray(at, at + MAX_FRAME_BYTES)));
    }

    this.socket.write(Buffer.concat(frames), done);
  }

  override _final(done: () => void): void {
    this.socket.write(frame(DATA_STREAM, FIN, NOTHING), () => done());
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    clearTimeout(this.errorTimer);
    this.socket.destroy();
    done(error);
  }

  private receive(chunk: Buffer): void {
    this.unread = this.unread.length > 0 ? Buffer.concat([this.unread, chunk]) : chunk;
    while (this.unread.length >= HEAD_BYTES && !this.destroyed) {
      const end = HEAD_BYTES + this.unread.readUIntBE(5, 3);
      if (this.unread.length < end) return;

      const whole = this.unread.subarray(0, end);
      this.unread = this.unread.subarray(end);
      if (whole.readUInt16BE(0) === CONTROL_MARK) this.onControl(whole);
      else this.onData(whole.readUInt32BE(0), whole.readUInt8(4), whole.subarray(HEAD_BYTES));
    }
  }

  private onControl(whole: Buffer): void {
    const type = whole.readUInt16BE(2);
    if (type === CONTROL.ping) this.socket.write(whole);

    const isReset =
      type === CONTROL.reset && whole.subarray(HEAD_BYTES).indexOf(word(DATA_STREAM)) === 0;
    if (isReset) this.onEndOfData();
  }

  private onData(stream: number, flags: number, data: Buffer): void {
    if (stream === ERROR_STREAM) return this.onErrorData(flags, data);
    if (stream !== DATA_STREAM || this.phase === 'awaitingError' || this.phase === 'ended') return;
    if (data.length > 0) {
      this.phase = 'flowing';
      if (!this.push(data)) this.socket.pause();
    }

    if (flags & FIN) this.onEndOfData();
  }

  private onErrorData(flags: number, data: Buffer): void {
    this.errorText = (this.errorText + data.toString()).slice(0, MAX_ERROR_CHARS);
    this.isErrorComplete ||= (flags & FIN) !== 0;
    if (this.isErrorComplete && this.phase === 'awaitingError') this.finishReading();
  }

  private onEndOfData(): void {
    if (this.phase === 'awaitingError') return;
    if (this.phase !== 'silent' || this.isErrorComplete) return this.finishReading();
    this.phase = 'awaitingError';
    this.errorTimer = setTimeout(() => this.finishReading(), ERROR_WAIT_MS);
  }

  private finishReading(): void {
    const { phase, errorText } = this;
    this.phase = 'ended';
    clearTimeout(this.errorTimer);
    if (phase === 'ended') return;
    if (phase === 'flowing' || errorText === '' || HANG_UP.test(errorText)) this.push(null);
    else this.destroy(new PodPortError(errorText.trim()));
  }
}

function frame(firstWord: number, flags: number, payload: Buffer): Buffer {
  const lengthWord = flags * 2 ** 24 + payload.length;
  return Buffer.concat([word(firstWord), word(lengthWord), payload]);
}

function openFrame(stream: number, type: string, port: number): Buffer {
  const headers = ['streamtype', type, 'port', String(port), 'requestid', '0'];
  const fields = headers.flatMap((text) => [word(text.length), Buffer.from(text)]);
  const block = Buffer.concat([word(headers.length / 2), ...fields]);
  const payload = Buffer.concat([
    word(stream),
    Buffer.alloc(6), // no associated stream, priority or slot
    stream === ERROR_STREAM ? ZLIB_HEAD : NOTHING,
    deflateRawSync(block, { finishFlush: constants.Z_SYNC_FLUSH }),
  ]);
  return frame(CONTROL_MARK * 2 ** 16 + CONTROL.open, 0, payload);
}

function word(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}
