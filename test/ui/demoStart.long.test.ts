import { expect, it, onTestFinished } from 'vitest';
import { openSample } from './support/sample';

/** Imitates a busy machine, whose browser has no idle time until the first tab opens. */
const WITHHOLD_IDLE_TIME = `{
  const waiting = new Map();
  let lastId = 0;
  const run = (id) => {
    const callback = waiting.get(id);
    const end = Date.now() + 15;
    if (waiting.delete(id)) callback({ didTimeout: true, timeRemaining: () => Math.max(0, end - Date.now()) });
  };
  self.requestIdleCallback = (callback, options) => {
    waiting.set(++lastId, callback);
    if (options?.timeout) setTimeout(run, options.timeout, lastId);
    return lastId;
  };
  self.cancelIdleCallback = (id) => waiting.delete(id);
  setInterval(() => document.querySelector('.tab') && [...waiting.keys()].forEach(run), 100);
}`;

/** Collects placeholders, Markdown source and pop-ups, however briefly they show. */
const COLLECT_FLASHES = `{
  const unwanted = '.sidebar .message:not(.hide), .sidebar .welcome-view-content, .view-line, .notification-toast';
  self.flashes = new Set();
  new MutationObserver(() => {
    for (const { textContent } of document.querySelectorAll(unwanted)) if (textContent) flashes.add(textContent);
  }).observe(document, { subtree: true, childList: true });
}`;

it(
  'the demo shows only its page and its tree, even on a busy machine',
  { tags: 'demo' },
  async () => {
    const initScript = `if (self === top) { ${WITHHOLD_IDLE_TIME} ${COLLECT_FLASHES} }`;
    const sample = await openSample({ churn: false, painted: false, initScript });
    onTestFinished(() => sample.close());
    expect(await sample.workbench.page.evaluate('[...flashes]')).toEqual([]);
  },
);
