import { expect, it, onTestFinished } from 'vitest';
import type { RingSettings } from '../../src/domain/rings/settings';
import { inTurns, median, record } from './measure';
import { openRingPage } from './ringPage';

const createSettings = (servers: number): RingSettings => ({
  members: {
    servers: Array.from({ length: servers }, (_, i) => ({
      address: `10.0.${i >> 8}.${i & 255}:11211`,
    })),
  },
  preset: 'twemproxy-ketama',
  options: { hash: 'md5' },
  keys: { pattern: 'user:{1..100000}' },
  whatIf: { removed: [], added: [] },
});

/** Times script, style and layout, excluding the wait for the next frame. */
const DRAW = `(async () => {
  const start = performance.now();
  receive(globalThis.shown);
  await null;
  document.body.offsetHeight;
  return performance.now() - start;
})()`;

/** Returns the mean time of a pointer move. */
const HOVER = `(async () => {
  const stage = document.querySelector('#stage');
  const { left, top, width } = stage.getBoundingClientRect();
  // Hover in the middle of the ring's band.
  const radius = 0.97 * (width / 2 - 26);
  const times = [];
  for (let i = 0; i < 200; i++) {
    const angle = i * 0.7;
    const clientX = left + width / 2 + radius * Math.sin(angle);
    const clientY = top + width / 2 - radius * Math.cos(angle);
    const start = performance.now();
    stage.dispatchEvent(new PointerEvent('pointermove', { clientX, clientY, bubbles: true }));
    // Preact renders in a microtask.
    await null;
    document.body.offsetHeight;
    times.push(performance.now() - start);
  }
  return times.reduce((sum, time) => sum + time) / times.length;
})()`;

/** Times a keystroke in the key field until the page is idle again. */
const TYPE = `(async () => {
  const start = performance.now();
  const field = document.querySelector('#key');
  field.value += 'a';
  field.dispatchEvent(new InputEvent('input', { bubbles: true }));
  await new Promise((resolve) => setTimeout(resolve));
  document.body.offsetHeight;
  return performance.now() - start;
})()`;

async function openRing(servers: number, settings: Partial<RingSettings> = {}) {
  const ring = await openRingPage({ ...createSettings(servers), ...settings });
  onTestFinished(ring.close);
  await expect.poll(() => ring.last('snapshot')).toBeDefined();
  await ring.put('shown', ring.last('snapshot'));
  await ring.put('keyList', ring.last('keyList'));
  await ring.page.evaluate('receive(shown); receive(keyList)');
  await ring.page.locator('.dot').first().waitFor();
  return ring.page;
}

it('draws 160,000 virtual nodes nearly as fast as 1,600', async () => {
  const small = await openRing(10);
  const large = await openRing(1_000);
  for (const [action, script, rounds] of [
    ['redraw', DRAW, 15],
    ['hover over', HOVER, 3],
  ] as const) {
    const times = await inTurns(rounds, {
      ours: () => large.evaluate<number>(script),
      theirs: () => small.evaluate<number>(script),
    });
    const what = `ring page: ${action} 1,000 servers with 100,000 keys`;
    record({ ...times, what, unit: 'ms', against: '10 servers', target: 10 });
  }
});

it('takes input while it searches for the number of servers to add', async () => {
  const page = await openRing(1_000, { rates: { requests: 350_000, capacity: 500 } });
  const answer = page.locator('.headroom');
  const during: number[] = [];
  while ((await answer.getAttribute('aria-busy')) === 'true') {
    during.push(await page.evaluate<number>(TYPE));
  }

  expect(await answer.textContent()).toContain('Preview Fix');
  // A search that blocked the page would let one keystroke through, at its end.
  expect(during.length).toBeGreaterThan(1);
  const { theirs } = await inTurns(15, { theirs: () => page.evaluate<number>(TYPE) });
  const what = 'ring page: a keystroke during the search for headroom';
  record({ what, unit: 'ms', ours: median(during), against: 'after it', theirs, target: 2 });
});
