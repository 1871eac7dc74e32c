import { afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { startKazoo, type Kazoo } from '../tools/oracles/kazoo.mjs';
import { startProxy, type Proxy } from '../tools/zookeeper/proxy.mjs';
import { startEnsemble, type ZkServer } from '../tools/zookeeper/server.mjs';
import { cleanUpAfterFailures } from './support/failures';
import { connect, local, openScene, type Scene } from './support/scene';
import type { Workbench } from './support/workbench';

/** Page script that records each description that the row `blank` shows. */
const WATCH_ROW = `(() => {
  const list = document.querySelector('.part.sidebar .monaco-list-rows');
  globalThis.shown = new Set();
  new MutationObserver(() => {
    const row = [...list.children].find((row) => row.querySelector('.label-name')?.textContent === 'blank');
    const text = row?.querySelector('.label-description')?.textContent;
    if (text) shown.add(text);
  }).observe(list, { childList: true, characterData: true, subtree: true });
})()`;

describe('a window whose server is frozen or far away', { tags: 'frozen' }, () => {
  let ensemble: Awaited<ReturnType<typeof startEnsemble>>;
  let scene: Scene;
  let workbench: Workbench;
  let link: Proxy;

  /** Its session is short-lived, so that the freezes don't disturb it. */
  async function withKazoo<T>(task: (kazoo: Kazoo) => Promise<T>): Promise<T> {
    const kazoo = await startKazoo((await ensemble.leader()).connectString);
    return task(kazoo).finally(() => kazoo.close());
  }

  beforeAll(async () => {
    ensemble = await startEnsemble();
    return () => ensemble.stop();
  });
  beforeAll(async () => {
    await withKazoo(async (kazoo) => {
      for (const at of ['/folder/child', '/opened', '/saved']) {
        await kazoo.create(at, `value of ${at}`, { makepath: true });
      }
    });
    scene = await openScene({
      data: (kazoo) => kazoo.create('/blank'),
      connections: async (server) => [
        local(ensemble),
        { ...local((link = await startProxy(server))), id: 'far', name: 'Far' },
      ],
      painted: false,
    });
    ({ workbench } = scene);
    await connect(workbench);
    return () => scene.close().finally(() => link.stop());
  });
  afterEach(() => ensemble.servers.forEach((server) => server.resume()));
  cleanUpAfterFailures(() => workbench);

  /** Finds the server that the connection's row names. */
  async function findConnectedServer(): Promise<ZkServer | undefined> {
    const description = await workbench.sideBar.description('Local');
    return ensemble.servers.find(({ connectString }) => description?.startsWith(connectString));
  }

  /** Freezes the connected server, runs the task, and checks that the connection has left. */
  async function afterFreeze(task: () => Promise<void>): Promise<void> {
    await ensemble.waitUntilWhole();
    let frozen: ZkServer | undefined;
    await expect.poll(async () => (frozen = await findConnectedServer())).toBeDefined();
    frozen?.freeze();
    await task();
    await expect.poll(async () => ((await findConnectedServer()) ?? frozen) !== frozen).toBe(true);
  }

  it('expands a row', async () => {
    const { sideBar } = workbench;
    await expect.poll(() => sideBar.description('Local', 'folder')).toContain('(1)');
    await afterFreeze(async () => {
      await sideBar.clickArrow('Local', 'folder');
      // An error would heal after the next reconnection, so the first answer is the one that counts.
      let rows: string[] = [];
      const readRows = async () => (rows = await sideBar.childrenOf('Local', 'folder')).join();
      await expect.poll(readRows).not.toMatch(/^(Loading…)?$/);
      expect(rows).toEqual(['child']);
    });
  });

  it('opens a znode', async () => {
    const { sideBar } = workbench;
    await afterFreeze(async () => {
      await sideBar.click('Local', 'opened');
      // An error would appear as the editor's text, and heal later too.
      let text = '';
      await expect.poll(async () => (text = await workbench.editorText())).not.toBe('');
      expect(text).toBe('value of /opened');
    });
  });

  it('saves a znode, once', async () => {
    const { page, sideBar, notifications } = workbench;
    await sideBar.doubleClick('Local', 'saved');
    await expect.poll(() => workbench.editorText()).toBe('value of /saved');
    await workbench.type('changed', 'Control+A');
    await page.locator('.tab.dirty').waitFor();
    await afterFreeze(async () => {
      await page.keyboard.press('Control+S');
      await page.locator('.tab.dirty').waitFor({ state: 'detached' });
    });
    const { data, stat } = await withKazoo((kazoo) => kazoo.get('/saved'));
    expect([String(data), stat.version]).toEqual(['changed', 1]);
    expect(await notifications.all()).toEqual([]);
  });

  it('draws a changed row only once its value has arrived', async () => {
    const { page, sideBar } = workbench;
    await connect(workbench, 'Far', 'blank');
    await page.evaluate(WATCH_ROW);
    link.latency(200);
    onTestFinished(() => link.latency(0));
    await scene.kazoo.set('/blank', 'new');
    await expect.poll(() => sideBar.description('Far', 'blank')).toBe('new');
    // A row that is drawn before its value has arrived shows the size instead.
    expect(await page.evaluate('[...shown]')).toEqual(['new']);
  });
});
