import type { Page } from 'playwright-core';
import { until } from './until';

/** Adds `ms` to every round trip between the window and the extension host, as Remote-SSH does. */
export async function delayExtensionHost(page: Page, ms: number): Promise<void> {
  await page.evaluate(`{
    const send = WebSocket.prototype.send;
    globalThis.delayedLink = { queued: 0, sentAt: 0 };
    WebSocket.prototype.send = function (data) {
      const copy = data.slice(0);
      delayedLink.queued++;
      setTimeout(() => {
        delayedLink.queued--;
        delayedLink.sentAt = performance.now();
        send.call(this, copy);
      }, ${ms});
    };
    undefined;
  }`);
}

/** Waits until the delayed link falls silent. VS Code shows no sign of a save that is queued. */
export async function untilLinkIsIdle(page: Page): Promise<void> {
  await until('an idle link', () =>
    page.evaluate<boolean>('!delayedLink.queued && performance.now() - delayedLink.sentAt > 300'),
  );
}
