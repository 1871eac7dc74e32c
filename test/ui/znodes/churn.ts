import { beforeAll, describe, expect, it, onTestFailed, onTestFinished } from 'vitest';
import type { Kazoo } from '../../tools/oracles/kazoo.mjs';
import { effort, isLong } from '../../tools/vitest/long';
import { longIt } from '../../tools/vitest/longIt';
import type { Proxy } from '../../tools/zookeeper/proxy.mjs';
import { createChurnData, FOLDERS, repeat, startChurn } from '../support/churn';
import type { Pane } from '../support/pane';
import { connect, disconnect, type Scene } from '../support/scene';
import type { Workbench } from '../support/workbench';

/** Round trips in milliseconds, and changes per second. */
const CASES = isLong
  ? [0, 40, 150].flatMap((ms) => [2, 10, 200].map((rate) => ({ ms, rate })))
  : [{ ms: 40, rate: 10 }];
const CLICKED = FOLDERS.slice(0, effort(4, FOLDERS.length));

/** Page script that records each moment without the row `leaf`, or without its selection. */
const WATCH_LEAF = `(() => {
  const list = document.querySelector('.part.sidebar .monaco-list-rows');
  const faults = new Set();
  const observer = new MutationObserver(() => {
    const row = [...list.children].find((row) => row.querySelector('.label-name')?.textContent === 'leaf');
    if (!row) faults.add('blank');
    else if (!row.classList.contains('selected')) faults.add('deselected');
  });
  observer.observe(list, { childList: true, subtree: true, attributeFilter: ['class'] });
  globalThis.stopWatchingLeaf = () => (observer.disconnect(), [...faults]);
})()`;

/** Runs in a shared window whose connection *Local* goes through `link`. */
export const churn = (scene: () => Scene, link: () => Proxy) =>
  describe('views of data that keeps changing', { tags: 'churn' }, () => {
    let workbench: Workbench;
    let tree: Pane;
    let kazoo: Kazoo;

    beforeAll(async () => {
      ({ workbench, kazoo } = scene());
      tree = workbench.sideBar;
      await workbench.closeEditors();
      await workbench.page.setViewportSize({ width: 1280, height: 1400 });
      await workbench.openContainer();
      await tree.collapseAll();
      await disconnect(workbench);
      await createChurnData(kazoo);
      await connect(workbench, 'Local', 'churn');
      await tree.expand('Local', 'calm');
      await tree.expand('Local', 'churn');
      return async () => {
        link().latency(0);
        await workbench.closeEditors();
        for (const path of ['/calm', '/churn']) await kazoo.delete(path, { recursive: true });
      };
    });

    it.each(CASES)('keeps the tree live at $ms ms and $rate changes/s', async ({ ms, rate }) => {
      // After a failure, the next case's clicks would close the folders that this one left open.
      onTestFailed(async () => {
        for (const name of CLICKED) await tree.collapse('Local', 'churn', name);
      });
      link().latency(ms / 2);
      await tree.click('Local', 'churn', 'leaf');
      await workbench.editor('leaf').waitFor();
      await workbench.page.evaluate(WATCH_LEAF);
      const stop = await startChurn(scene().server, rate);
      onTestFinished(() => stop().then(() => undefined));
      const newest = async () => (await tree.childrenOf('Local', 'churn')).at(-1);
      await expect.poll(newest).toMatch(/^z-/);

      for (const name of CLICKED) {
        const children = () => tree.childrenOf('Local', 'churn', name);
        await tree.clickArrow('Local', 'churn', name);
        await expect.poll(children, { message: `expanding ${name}` }).toEqual(['child']);
        const value = `${ms} ${rate} ${name}`;
        await kazoo.set('/calm/value', value);
        await expect.poll(() => tree.description('Local', 'calm', 'value')).toBe(value);
      }

      for (const name of CLICKED) {
        const children = () => tree.childrenOf('Local', 'churn', name);
        expect(await children()).toEqual(['child']);
        await tree.clickArrow('Local', 'churn', name);
        await expect.poll(children, { message: `collapsing ${name}` }).toEqual([]);
      }

      await expect.poll(newest).not.toBe(await newest());
      expect(await workbench.page.evaluate('globalThis.stopWatchingLeaf()')).toEqual([]);
    });

    longIt('keeps a document, its stat line and its row live', async () => {
      link().latency(20);
      await tree.click('Local', 'calm', 'value');
      await workbench.editor('value').waitFor();
      const stop = repeat(20, (count) => kazoo.set('/calm/value', `count ${count}`));
      onTestFinished(() => stop().then(() => undefined));
      const version = async () =>
        /version[^·|]*/i.exec(
          (await workbench.page.locator('.codelens-decoration').allInnerTexts()).join(),
        )?.[0];
      const row = () => tree.description('Local', 'calm', 'value');
      await expect.poll(() => workbench.editorText()).toMatch(/^count/);
      await expect.poll(version).toBeDefined();
      for (const read of [() => workbench.editorText(), version, row]) {
        await expect.poll(read).not.toBe(await read());
      }
    });
  });
