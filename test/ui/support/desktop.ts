/**
 * A private X11 desktop with real windows and keys. Playwright's own browser gives every window the
 * focus at once, so it can't show which of two windows a key acts on.
 */

import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { chromium, type Page } from 'playwright-core';
import { guard, killGroup } from '../../tools/guard.mjs';
import { CHROMIUM_FLAGS } from '../../tools/vscode/chromium.mjs';
import { until } from './until';

const hasFocus = (page: Page): Promise<boolean> => page.evaluate('document.hasFocus()');

export class Desktop {
  private readonly env = { ...process.env };
  private readonly stops: (() => Promise<unknown>)[] = [];
  private readonly windowIds = new Map<Page, string>();

  /** Starts the display, a window manager and a browser. Call `close` even if this fails. */
  readonly openWindow = async (): Promise<{ page: Page; close: () => Promise<void> }> => {
    const profile = await mkdtemp(join(tmpdir(), 'zkw-desktop-'));
    this.stops.push(() => rm(profile, { recursive: true, force: true, maxRetries: 5 }));

    // Xvfb prints the number of a free display once it is ready.
    const display = this.start(
      'Xvfb',
      '-displayfd 1 -nolisten tcp -screen 0 1400x900x24'.split(' '),
    );
    this.env['DISPLAY'] = `:${await readOutput(display)}`;
    await readOutput(this.start('openbox', ['--startup', 'echo ready']));
    this.start('chromium', [
      ...CHROMIUM_FLAGS,
      ...(process.getuid?.() === 0 ? ['--no-sandbox', '--test-type'] : []),
      '--ozone-platform=x11',
      '--disable-popup-blocking',
      '--disable-backgrounding-occluded-windows',
      '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1',
      '--remote-debugging-port=0',
      `--user-data-dir=${profile}`,
      '--start-maximized',
      // Unlike a tab, an app's window passes keys such as Ctrl+W on to VS Code.
      '--app=data:text/html,',
    ]);

    const readPort = async () =>
      parseInt(await readFile(join(profile, 'DevToolsActivePort'), 'utf8'), 10);
    await until('the browser', async () => (await readPort()) > 0);
    // Without its defaults, Playwright leaves the focus to the window manager.
    const browser = await chromium.connectOverCDP(`http://127.0.0.1:${await readPort()}`, {
      noDefaults: true,
    });
    this.stops.push(() => browser.close());
    const [context] = browser.contexts();
    if (!context) throw new Error('The browser has no profile.');

    const page = context.pages()[0] ?? (await context.waitForEvent('page'));
    await this.register(page);
    return { page, close: () => this.close() };
  };

  /** Learns which X11 window shows a page. The window must have just opened. */
  async register(page: Page): Promise<void> {
    await until('a new window to take the focus', async () => {
      const id = await this.xdotool('getactivewindow');
      if ([...this.windowIds.values()].includes(id)) return false;
      this.windowIds.set(page, id);
      return true;
    });
  }

  /** Switches windows as Alt+Tab does, without a click. */
  async switchTo(page: Page): Promise<void> {
    await this.xdotool('windowactivate', '--sync', this.windowIds.get(page) ?? '');
    for (const other of this.windowIds.keys()) {
      await until('the focus to move', async () => (await hasFocus(other)) === (other === page));
    }
  }

  /** Presses a key, such as `ctrl+s`, in whichever window has the focus. */
  async press(key: string): Promise<void> {
    await this.xdotool('key', key);
  }

  async type(text: string): Promise<void> {
    await this.xdotool('type', text);
  }

  async close(): Promise<void> {
    for (const stop of this.stops.splice(0).reverse()) await stop();
  }

  private async xdotool(...args: string[]): Promise<string> {
    const options = { env: this.env, timeout: 30_000 };
    return (await promisify(execFile)('xdotool', args, options)).stdout.trim();
  }

  private start(program: string, args: readonly string[]) {
    const child = spawn(program, args, {
      env: this.env,
      detached: true,
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    const exited = once(child, 'exit');
    const release = guard({ group: child.pid });
    this.stops.push(() => {
      release();
      killGroup(child);
      return exited;
    });
    return child;
  }
}

/** Waits for the first thing that a program prints. */
function readOutput(child: ChildProcess): Promise<string> {
  return new Promise((resolve, reject) => {
    child.stdout?.once('data', (data: Buffer) => resolve(data.toString().trim()));
    child.once('exit', () => reject(new Error(`${child.spawnfile} ended before it was ready.`)));
  });
}
