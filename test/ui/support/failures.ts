import { beforeEach } from 'vitest';
import type { Workbench } from './workbench';

/** Closing a dialog or a prompt may open the next one. */
const MAX_OVERLAYS = 10;

/**
 * After each failed test of a suite, saves a screenshot to test/output and cleans up the window, so
 * that later tests can use it.
 */
export function cleanUpAfterFailures(workbench: () => Workbench): void {
  // An `afterEach` would be skipped if an inner one failed, as closing an unsaved editor does.
  beforeEach(({ onTestFailed }) => {
    onTestFailed(async ({ task }) => {
      const [error] = task.result?.errors ?? [];
      if (error) {
        error.stack = `${await describeWindow(workbench())}\n${error.stack ?? error.message}`;
      }

      await workbench().screenshot(`failed-${task.name}`);
      await cleanUp(workbench());
    });
  });
}

/** Summarizes what the window shows, for CI logs that come without the screenshot. */
async function describeWindow(workbench: Workbench): Promise<string> {
  const parts = {
    tab: workbench.page.locator('.tab.active'),
    dialog: workbench.modal.or(workbench.quickInput.widget).filter({ visible: true }),
    announced: workbench.page.locator('.monaco-alert'),
    page: workbench.webview().locator('body'),
  };
  const texts = Object.entries(parts).map(async ([name, locator]) => {
    const text = await locator.allInnerTexts().catch(() => ['unreadable']);
    return `${name} ${JSON.stringify(text.join(' | ').replace(/\s+/g, ' ').slice(0, 250))}`;
  });
  return `On screen: ${(await Promise.all(texts)).join(', ')}`;
}

/** Cancels all dialogs, menus and quick inputs, and discards unsaved edits. */
async function cleanUp(workbench: Workbench): Promise<void> {
  const { page, modal, quickInput } = workbench;
  const menu = page.locator('.monaco-menu').last();
  for (let closed = 0; closed < MAX_OVERLAYS; closed++) {
    if (await modal.or(menu).first().isVisible()) await page.keyboard.press('Escape');
    else if (await quickInput.widget.isVisible()) await quickInput.escape();
    else break;
  }

  await workbench.notifications.hide();
  const dirty = page.locator('.tab.dirty');
  for (let left = await dirty.count(); left > 0; left--) {
    await dirty.first().click();
    await workbench.run('View: Revert and Close Editor');
    await dirty.nth(left - 1).waitFor({ state: 'detached' });
  }
}
