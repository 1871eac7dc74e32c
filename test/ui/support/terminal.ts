import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { Workbench } from './workbench';

/** VS Code's integrated terminal, running a POSIX shell. Only the newest test version has one. */
export class IntegratedTerminal {
  private count = 0;

  private constructor(
    private readonly workbench: Workbench,
    private readonly folder: string,
  ) {}

  static async open(workbench: Workbench): Promise<IntegratedTerminal> {
    await workbench.run('Terminal: Create New Terminal');
    await workbench.page
      .locator('.terminal-wrapper.active .xterm-helper-textarea')
      .waitFor({ state: 'attached' });
    return new IntegratedTerminal(workbench, await mkdtemp(join(tmpdir(), 'zkw-terminal-')));
  }

  /** Types a line. The terminal buffers it until the shell is ready. */
  async enter(line: string): Promise<void> {
    const input = this.workbench.page.locator('.terminal-wrapper.active .xterm-helper-textarea');
    // xterm.js ignores inserted text until a key is released, and it misses the release of Ctrl+P.
    await input.press('Shift');
    await this.workbench.page.keyboard.insertText(line);
    await input.press('Enter');
  }

  /** Runs a command and returns its output and exit code, through a file: the screen is a canvas. */
  async run(command: string): Promise<string> {
    const file = join(this.folder, String(this.count++));
    await writeFile(`${file}.sh`, `exec >'${file}' 2>&1; ${command}; echo "exit $?"`);
    await this.enter(`sh '${file}.sh';`);
    const read = (): Promise<string> => readFile(file, 'utf8').catch(() => '');
    await expect.poll(read).toMatch(/exit \d+\n$/);
    return read();
  }

  async close(): Promise<void> {
    await this.workbench.run('Terminal: Kill All Terminals');
    await rm(this.folder, { recursive: true });
  }
}
