import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { codeOf, messageOf } from '../../base/assert';
import * as l10n from '../../base/l10n';
import { UserError } from '../../base/userError';
import { killGroup } from '../../services/health/check/serverCommand';
import { prepareCommand, isCommandMissing } from '../../zk/transport/findProgram';

const STDERR = 2;

/** The user's program under a drill. It runs without a shell, and writes only to our standard error. */
export class DrilledProgram {
  private child: ChildProcess | undefined;

  constructor(private readonly words: readonly string[]) {}

  /** How it has ended, or undefined while it runs. */
  get status(): string | undefined {
    const { exitCode = null, signalCode } = this.child ?? {};
    return exitCode === null ? (signalCode ?? undefined) : l10n.t('exit code {0}', exitCode);
  }

  /** @throws UserError if it can't be started */
  async start(): Promise<void> {
    const [name = ''] = this.words;
    await this.stop();
    try {
      // A process group of its own lets us also end what it has started.
      const detached = process.platform !== 'win32';
      const { program, args, options } = await prepareCommand(this.words);
      this.child = spawn(program, args, {
        ...options,
        detached,
        windowsHide: true,
        stdio: ['ignore', STDERR, STDERR],
      });
      await once(this.child, 'spawn');
    } catch (cause) {
      const reason = explainFailure(cause);
      throw new UserError(l10n.t('{0} can’t be started: {1}', name, reason), { cause });
    }
  }

  /** Kills it, along with what it has left running. */
  async stop(): Promise<void> {
    const { child } = this;
    if (child?.pid === undefined) return;

    const exited = this.status === undefined ? once(child, 'exit') : undefined;
    this.child = undefined;
    await killGroup(child);
    await exited;
  }
}

function explainFailure(cause: unknown): string {
  if (codeOf(cause) === 'EACCES') return l10n.t('it is not executable');
  if (!isCommandMissing(cause)) return messageOf(cause);
  return l10n.t(
    'it was not found. No shell runs, so pass each word apart, and set variables with env',
  );
}
