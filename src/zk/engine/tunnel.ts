import { spawn, type ChildProcess } from 'node:child_process';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import type { Readable } from 'node:stream';
import * as l10n from '@vscode/l10n';
import { codeOf, errorWithCode } from '../../base/assert';
import { within } from '../../base/async';

/** A tunnel that nobody uses ends after so long. */
const IDLE_MS = 30_000;
const START_MS = 30_000;
/** What a program says last is why it ended. */
const MESSAGE_CHARS = 300;
/** What a shell returns for a command that it does not find. */
const NOT_FOUND = 127;

/**
 * Ends a program with us, however we end: its input closes then. Without it a tunnel would outlive an
 * extension host that was killed.
 */
const GUARD =
  'exec 3<&0; "$@" </dev/null & p=$!; (cat <&3 >/dev/null; kill $p 2>/dev/null) & c=$!; wait $p; s=$?; kill $c 2>/dev/null; exit $s';

export interface TunnelProgram {
  /** Names it in messages. */
  readonly name: string;
  /** The command that listens on a port of 127.0.0.1. */
  readonly command: (port: number) => readonly string[];
  /** Resolves once it does, or when the signal says that nobody waits any more. */
  readonly isListening: (port: number, output: Readable, over: AbortSignal) => Promise<unknown>;
}

/**
 * A program of the user's that takes connections elsewhere, with the keys and the configuration that it has.
 * It starts with the first use, and again after it has ended.
 */
class Tunnel {
  private child: ChildProcess | undefined;
  private ready: Promise<number> | undefined;
  private users = 0;
  private idle: ReturnType<typeof setTimeout> | undefined;

  constructor(private readonly program: TunnelProgram) {}

  /** @param open opens a connection by way of a port of 127.0.0.1 */
  async connect(open: (port: number) => Promise<Socket>): Promise<Socket> {
    this.users++;
    clearTimeout(this.idle);
    try {
      const socket = await open(await (this.ready ??= this.begin()));
      socket.once('close', () => {
        // Some go on listening after they have lost the other end (kubectl#686).
        this.release();
        if (socket.bytesRead === 0 && this.users === 0) this.end();
      });
      return socket;
    } catch (error) {
      this.release();
      throw error;
    }
  }

  end(): void {
    this.child?.kill();
  }

  private release(): void {
    if (--this.users > 0) return;
    this.idle = setTimeout(() => this.end(), IDLE_MS);
    this.idle.unref();
  }

  /** What never ran has no end either, after which the next use would start it again. */
  private begin(): Promise<number> {
    this.child = undefined;
    const ready = this.start();
    ready.catch(() => {
      if (this.child?.pid === undefined) this.ready = undefined;
    });
    return ready;
  }

  private async start(): Promise<number> {
    const { name, command, isListening } = this.program;
    const port = await freePort();
    const line = command(port);
    const [program = '', ...args] =
      process.platform === 'win32' ? line : ['sh', '-c', GUARD, 'sh', ...line];
    const child = spawn(program, args, { windowsHide: true });
    this.child = child;
    let said = '';
    child.stderr.on('data', (text: Buffer) => (said = (said + String(text)).slice(-MESSAGE_CHARS)));
    const ended = new Promise<never>((_, fail) => {
      child.once('error', (error) => fail(isMissing(error) ? notFound(line[0]) : error));
      child.once('close', (code) => {
        this.ready = undefined;
        if (code === NOT_FOUND) fail(notFound(line[0]));
        const [last = ''] = said.trim().split('\n').slice(-1);
        fail(new Error(`${name}: ${last.trim() || l10n.t('the process exited')}`));
      });
    });
    ended.catch(() => undefined);
    const over = new AbortController();
    const isReady = isListening(port, child.stdout, over.signal).then(() => true);
    try {
      if (await Promise.race([within(START_MS, isReady), ended])) return port;
    } finally {
      over.abort();
    }
    child.kill();
    throw new Error(l10n.t('{0}: no connection within {1} seconds', name, START_MS / 1000));
  }
}

const tunnels = new Map<string, Tunnel>();
process.once('exit', () => {
  for (const tunnel of tunnels.values()) tunnel.end();
});

/** The one tunnel of a program with this name. */
export function tunnelBy(program: TunnelProgram): Tunnel {
  const tunnel = tunnels.get(program.name) ?? new Tunnel(program);
  tunnels.set(program.name, tunnel);
  return tunnel;
}

async function freePort(): Promise<number> {
  const server = createServer();
  await new Promise<void>((done, fail) => {
    server.once('error', fail).listen(0, '127.0.0.1', done);
  });
  const { port } = server.address() as AddressInfo;
  await new Promise((done) => server.close(done));
  return port;
}

/** Whether a program did not start because there is none. */
export const isMissing = (error: unknown): boolean => codeOf(error) === 'ENOENT';

/** What to do about it, which the system doesn't say. */
export function notFound(command = ''): Error {
  const message = l10n.t(
    'The command {0} was not found. Install it, or add its folder to PATH, then restart VS Code or your terminal.',
    command,
  );
  return errorWithCode('ENOENT', message);
}
