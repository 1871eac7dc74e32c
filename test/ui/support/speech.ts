import type { FrameLocator } from 'playwright-core';

/** Page script that records every text that any live region holds. */
const RECORD = `(() => {
  const last = new Map();
  const read = () => [...document.querySelectorAll('[aria-live], [role=status], [role=alert], [role=log]')]
    .filter((region) => last.get(region) !== region.textContent)
    .map((region) => (last.set(region, region.textContent), region.textContent))
    .filter(Boolean);
  globalThis.spoken = read();
  new MutationObserver(() => spoken.push(...read()))
    .observe(document.body, { subtree: true, childList: true, characterData: true });
})()`;

/** Starts to record what a screen reader would say for a page. Returns a function that lists it. */
export async function recordSpeech(page: FrameLocator): Promise<() => Promise<string[]>> {
  const body = page.locator('body');
  await body.evaluate(RECORD);
  return () => body.evaluate('spoken');
}
