import { existsSync } from 'node:fs';
import { readFile, rm, truncate } from 'node:fs/promises';
import { join } from 'node:path';
import type { Frame, Locator, Page } from 'playwright-core';
import { vi } from 'vitest';
import type { Workbench } from './workbench';

/** Somewhere to type, in a locked editor group on the right, which no command covers. */
export interface TypingPlace {
  /** Empties it and gives it the keyboard. */
  enter(): Promise<void>;
  /** Returns the lines that have arrived since `enter`. */
  read(): Promise<string>;
  close(): Promise<void>;
}

/** Finds one of our pages by its name, also while another webview is visible. */
export function findPage(page: Page, name: string): Promise<Frame> {
  return vi.waitUntil(async () => {
    for (const frame of page.frames()) {
      if (
        await frame
          .locator(`main#${name}`)
          .isVisible()
          .catch(() => false)
      ) {
        return frame;
      }
    }

    return undefined;
  }, 30_000);
}

async function moveAside(workbench: Workbench): Promise<Locator> {
  await workbench.run('View: Move Editor into Next Group');
  const groups = workbench.page.locator('.editor-group-container');
  const locked = groups.and(workbench.page.locator('.locked'));
  await groups.nth(1).locator('.tab').waitFor();
  // A terminal locks its group by itself.
  if ((await locked.count()) === 0) await workbench.run('View: Toggle Editor Group Lock');
  await locked.waitFor();
  return locked;
}

/** Opens each kind of place. Another editor must be open, and *Local* connected. */
export const TYPING_PLACES = {
  async terminal(workbench: Workbench): Promise<TypingPlace> {
    const { page } = workbench;
    const file = join(workbench.workspace, 'typed.txt');
    await workbench.run('Terminal: Create New Terminal in Editor Area');
    await page.locator('.editor-instance .xterm').waitFor();
    const screen = (await moveAside(workbench)).locator('.editor-instance');
    await screen.click();
    await page.keyboard.type('cat >> typed.txt\n');
    await vi.waitUntil(() => existsSync(file), 30_000);
    return {
      enter: () => truncate(file).then(() => screen.click()),
      read: () => readFile(file, 'utf8'),
      close: () => workbench.run('Terminal: Kill All Terminals').then(() => rm(file)),
    };
  },

  async editor(workbench: Workbench): Promise<TypingPlace> {
    await workbench.run('File: New Untitled Text File');
    await workbench.page.locator('.tab.active', { hasText: 'Untitled' }).waitFor();
    const group = await moveAside(workbench);
    return {
      async enter() {
        await group.locator('.editor-instance').click();
        await workbench.page.keyboard.press('Control+A');
      },
      read: () => workbench.editorText(),
      async close() {
        await group.locator('.tab').click();
        await workbench.run('View: Revert and Close Editor');
        await group.waitFor({ state: 'detached' });
      },
    };
  },

  async webview(workbench: Workbench): Promise<TypingPlace> {
    await workbench.contextMenu(workbench.row('zookeeper'), 'More', 'Show Sizes');
    const frame = await findPage(workbench.page, 'sizes');
    const group = await moveAside(workbench);
    // No page of ours has a field that keeps Enter.
    const shown = frame.isDetached() ? await findPage(workbench.page, 'sizes') : frame;
    await shown.evaluate(`document.body.appendChild(document.createElement('textarea'))
      .style.cssText = 'position: fixed; inset: 40% 0'`);
    const field = shown.locator('textarea');
    return {
      enter: () => field.click().then(() => field.clear()),
      read: () => field.inputValue(),
      async close() {
        // After a click on its tab, a page takes the focus a moment later, which closes the palette.
        await group.locator('.tab').click({ button: 'middle' });
        await group.waitFor({ state: 'detached' });
      },
    };
  },
};
