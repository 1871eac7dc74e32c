import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { until } from './engineSupport';

/** A program in a real pseudoterminal, which `script` from util-linux provides. */
export class Terminal {
  /** Everything that the terminal has received, including escape sequences and echoed input. */
  output = '';
  readonly exitCode: Promise<number>;
  private readonly child: ChildProcessWithoutNullStreams;

  /** @param line a command line for `sh` */
  constructor(line: string, options: { cwd?: string; env?: Record<string, string> } = {}) {
    const env = {
      ...process.env,
      SHELL: '/bin/sh',
      TERM: 'xterm',
      ...options.env,
    };
    const args = ['-qfec', `stty cols 200 rows 50; ${line}`, '/dev/null'];
    this.child = spawn('script', args, { ...options, env });
    this.child.stdout.setEncoding('utf8').on('data', (text: string) => (this.output += text));
    this.exitCode = once(this.child, 'close').then(([code]) => code as number);
  }

  /** Types keys, waits until the output that follows them matches, and returns the match. */
  async type(keys: string, expected: RegExp): Promise<RegExpExecArray> {
    const start = keys === '' ? 0 : this.output.length;
    this.child.stdin.write(keys);
    const match = () => expected.exec(this.output.slice(start));
    await until('the output matches', () => match() !== null).catch(() => undefined);
    const found = match();
    if (found) return found;
    throw new Error(`expected ${expected}, but got ${JSON.stringify(this.output.slice(start))}`);
  }

  /** Closes the terminal, which hangs up on the program. */
  async close(): Promise<void> {
    this.child.kill('SIGKILL');
    await this.exitCode;
  }
}
