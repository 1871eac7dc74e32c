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

/** The window's messages to the extension host, held back as on a link that has stalled. */
export interface HeldLink {
  /** Waits until the window has tried to send a message that contains `text`. */
  waitFor(text: string): Promise<void>;
  /** Sends the held messages in order, and all later ones at once. */
  release(): Promise<void>;
}

/** Holds the link, so that a test decides what the user does before the extension host can react. */
export async function holdLink(page: Page): Promise<HeldLink> {
  await page.evaluate(`{
    const send = WebSocket.prototype.send;
    const held = [];
    WebSocket.prototype.send = function (data) {
      held.push({ socket: this, data: data.slice(0) });
    };
    globalThis.heldLink = {
      has: (text) => held.some(({ data }) => new TextDecoder().decode(data).includes(text)),
      release() {
        WebSocket.prototype.send = send;
        for (const { socket, data } of held.splice(0)) socket.send(data);
      },
    };
    undefined;
  }`);
  return {
    waitFor: (text) =>
      until(`a message with ${text}`, () =>
        page.evaluate<boolean>(`heldLink.has(${JSON.stringify(text)})`),
      ),
    release: () => page.evaluate('heldLink.release()'),
  };
}
