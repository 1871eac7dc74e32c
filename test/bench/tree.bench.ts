import { afterAll, expect, it } from 'vitest';
import { startProxy, type Proxy } from '../tools/zookeeper/proxy.mjs';
import { createChurnData, repeat, startChurn } from '../ui/support/churn';
import { connect, disconnect, local, openScene } from '../ui/support/scene';
import { inTurns, quantile, record } from './measure';

const ROUNDS = 5;
/** The rows that the tree shows at first. */
const PAGE = 200;
const WRITES = 100;
/** Doesn't divide the intervals between refreshes, so that the writes meet every phase. */
const WRITES_PER_SECOND = 7;

/** Timed inside the page to exclude Playwright's round trips. */
const EXPAND = `async (label) => {
  const rows = () => [...document.querySelectorAll('.sidebar .monaco-list-row')];
  const row = rows().find((item) => item.querySelector('.label-name')?.textContent === label);
  const level = String(Number(row.getAttribute('aria-level')) + 1);
  const start = performance.now();
  row.querySelector('.monaco-tl-twistie').click();
  while (!rows().some((item) => item.getAttribute('aria-level') === level)) {
    await new Promise((drawn) => requestAnimationFrame(drawn));
  }
  return performance.now() - start;
}`;

/** Like `EXPAND`, for a closed connection. It ends when a znode's row is drawn. */
const CONNECT = `async (label) => {
  const rows = () => [...document.querySelectorAll('.sidebar .monaco-list-row')];
  const find = (name) => rows().find((row) => row.querySelector('.label-name')?.textContent === name);
  const start = performance.now();
  find(label).click();
  while (!find('calm')) await new Promise((drawn) => requestAnimationFrame(drawn));
  return performance.now() - start;
}`;

/** Page script that records when the row `value` first shows each number. */
const WATCH_ROW = `(() => {
  const list = document.querySelector('.part.sidebar .monaco-list-rows');
  globalThis.shown = [];
  new MutationObserver(() => {
    const row = [...list.children].find((row) => row.querySelector('.label-name')?.textContent === 'value');
    const value = Number(row?.querySelector('.label-description')?.textContent);
    if (value > (shown.at(-1)?.value ?? 0)) shown.push({ value, at: Date.now() });
  }).observe(list, { childList: true, characterData: true, subtree: true });
})()`;

let link!: Proxy;
const scene = await openScene({
  data: async (kazoo) => {
    await createChurnData(kazoo);
    for (let round = 0; round < ROUNDS; round++) {
      for (const [name, children] of [
        ['narrow', PAGE],
        ['wide', 5_000],
      ] as const) {
        await kazoo.create(`/${name}-${round}`);
        await kazoo.createMany(`/${name}-${round}/item-`, children, 100);
      }
    }
  },
  connections: async (server) => [local((link = await startProxy(server)))],
  viewport: { width: 1280, height: 1000 },
});
afterAll(() => scene.close().finally(() => link.stop()));
const { workbench, kazoo } = scene;
const { page } = workbench;

it('shows the first rows after connecting', async () => {
  const timeAt = (roundTripMs: number) => async () => {
    link.latency(roundTripMs / 2);
    const ms = await page.evaluate<number>(`(${CONNECT})('Local')`);
    link.latency(0);
    await disconnect(workbench);
    return ms;
  };

  const times = await inTurns(ROUNDS, { ours: timeAt(80), theirs: timeAt(0) });
  const what = 'tree: connect at 80 ms, to the first rows';
  record({ ...times, what, unit: 'ms', against: 'the same nearby', target: 2 });
});

it('expands a znode with many children as fast as one with a page of them', async () => {
  await connect(workbench);
  // Each round takes another znode, which nothing has cached.
  const expandNext =
    (name: string, round = 0) =>
    async () => {
      const label = `${name}-${round++}`;
      const ms = await page.evaluate<number>(`(${EXPAND})('${label}')`);
      await workbench.row(label).locator('.monaco-tl-twistie').click();
      await workbench.row('zookeeper').waitFor();
      return ms;
    };

  const times = await inTurns(ROUNDS, { ours: expandNext('wide'), theirs: expandNext('narrow') });
  const what = 'tree: expand 5,000 children';
  record({ ...times, what, unit: 'ms', against: `${PAGE} children`, target: 2 });
});

it('shows a write in its row, while another expanded znode keeps changing', async () => {
  for (const name of ['calm', 'churn']) await workbench.expand('Local', name);
  await page.evaluate(WATCH_ROW);
  link.latency(20);
  const sentAt: number[] = [];
  /** Returns the p95 of the time from a write until the row shows that value or a newer one. */
  const timeWrites = async (): Promise<number> => {
    const first = sentAt.length;
    const write = () => kazoo.set('/calm/value', String(sentAt.push(Date.now())));
    const stop = repeat(WRITES_PER_SECOND, write);
    await expect.poll(() => sentAt.length, { timeout: 60_000 }).toBeGreaterThan(first + WRITES);
    await stop();
    await expect.poll(() => page.evaluate('shown.at(-1)?.value')).toBe(sentAt.length);
    const shown = await page.evaluate<{ value: number; at: number }[]>('shown');
    const delays = sentAt.map((at, i) => (shown.find(({ value }) => value > i)?.at ?? NaN) - at);
    return quantile(delays.slice(first), 0.95);
  };

  const theirs = await timeWrites();
  const stopChurn = await startChurn(scene.server, 200);
  const ours = await timeWrites().finally(stopChurn);
  const what = 'tree: a write shows amid 200 changes/s';
  record({ what, unit: 'ms, p95', ours, against: 'no other changes', theirs, target: 3 });
});
