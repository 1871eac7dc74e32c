import { beforeAll, describe, expect, it } from 'vitest';
import { startKazoo, type Kazoo } from '../../tools/oracles/kazoo.mjs';
import { startProxy, type Proxy } from '../../tools/zookeeper/proxy.mjs';
import { startStandalone, type ZkServer } from '../../tools/zookeeper/server.mjs';
import { connect, disconnectAll, local, type Scene } from '../support/scene';
import type { Workbench } from '../support/workbench';

const PASSWORD = 'hunter2';

/** Creates `/orders` with these children, in order, so that every empty server gives them the same zxids. */
async function seed(kazoo: Kazoo, values: Readonly<Record<string, string>>): Promise<void> {
  for (const [name, value] of Object.entries(values)) {
    await kazoo.create(`/orders/${name}`, value, { makepath: true });
  }
}

/** Runs last in a shared window that has the connection *Prod*. It adds *Dev*, and reloads the window. */
export const environments = (prod: () => Scene) =>
  describe('two environments', { tags: 'environments' }, () => {
    let workbench: Workbench;
    let server: ZkServer;
    let link: Proxy;
    let dev: Kazoo;

    const seedDev = async (timeout: string, retries: string): Promise<void> => {
      dev = await startKazoo(server.connectString, { timeoutSeconds: 40 });
      await seed(dev, { timeout, retries, 'db.password': PASSWORD, pin: 'x', vault: 'open' });
    };

    const valueOn = async (kazoo: Kazoo, name: string) =>
      String((await kazoo.get(`/orders/${name}`)).data);

    beforeAll(async () => {
      ({ workbench } = prod());
      server = await startStandalone();
      link = await startProxy(server);
      await seedDev('45', '3');
      const { kazoo } = prod();
      await seed(kazoo, { timeout: '6', retries: '5', 'db.password': `${PASSWORD}0`, flag: 'on' });
      await seed(kazoo, { pin: 'x', vault: `${PASSWORD}1` });
      // The window can read this value, but not everyone can.
      await kazoo.setAcl('/orders/vault', [{ scheme: 'ip', id: '127.0.0.1', perms: 'cdrwa' }]);

      await workbench.closeEditors();
      await workbench.openContainer();
      await disconnectAll(workbench);
      await workbench.setExtraConnections([{ ...local(link), id: 'dev', name: 'Dev' }]);
      await connect(workbench, 'Dev', 'orders');
      await workbench.sideBar.expand('Dev', 'orders');
      await connect(workbench, 'Prod', 'orders');
      return async () => {
        link.stop();
        await dev.kill();
        await server.stop();
      };
    });

    /** Runs *Undo Last Change*, and returns its question. */
    const undo = async (): Promise<string> => {
      await workbench.run('ZooKeeper: Undo Last Change');
      return workbench.quickInput.confirm();
    };

    it('promotes one value, deletes another and undoes both, naming each znode', async () => {
      const { quickInput, notifications, page } = workbench;
      const { kazoo } = prod();
      const changes = workbench.pane('Changes');
      const rows = async () =>
        (await changes.rows()).flatMap(({ level, label, description }) =>
          level === 2 ? `${label} ${description}` : [],
        );
      const write = async (path: string): Promise<string> => {
        await workbench.inlineAction(changes.row(path), 'Write This Change to Target');
        return quickInput.confirm();
      };

      const expectResult = async (text: string): Promise<void> => {
        await notifications.find(text);
        expect(await page.locator('body').innerText()).not.toContain(PASSWORD);
        await notifications.clear();
      };

      await workbench.contextMenu(await workbench.rowByPath('Dev', 'orders'), 'Compare With…');
      await expect.poll(() => quickInput.active()).toContain('Subtree on Prod');
      await quickInput.accept();
      await expect
        .poll(rows)
        .toEqual([
          '/orders/db.password value differs',
          '/orders/retries 5 → 3',
          '/orders/timeout 6 → 45',
          '/orders/vault value differs, ACL',
          '/orders/flag on',
        ]);

      expect(await write('/orders/timeout')).toMatch(
        /Write \/orders\/timeout to Prod\?.*\/orders\/timeout: 6 → 45/,
      );
      await changes.row('/orders/timeout').waitFor({ state: 'detached' });
      await expectResult('Wrote /orders/timeout to Prod.');
      expect(await valueOn(kazoo, 'timeout')).toBe('45');

      // Prod's folder is collapsed, so no watch reports this undo.
      await undo();
      await expectResult('Restored /orders/timeout.');
      await changes.root.getByText('Compare again.').waitFor();
      await changes.titleAction('Compare Again');
      await write('/orders/timeout');
      await changes.row('/orders/timeout').waitFor({ state: 'detached' });
      await expectResult('Wrote /orders/timeout to Prod.');

      expect(await write('/orders/flag')).toContain('Delete /orders/flag from Prod?');
      await changes.row('/orders/flag').waitFor({ state: 'detached' });
      await expectResult('Deleted /orders/flag from Prod.');

      const outdated = changes.root.getByText('Compare again.');
      await outdated.waitFor({ state: 'hidden' });
      expect(await undo()).toContain('/orders/flag will be re-created.');
      await expectResult('Restored /orders/flag.');
      await outdated.waitFor();
      expect(await undo()).toContain('/orders/timeout will be reverted.');
      await expectResult('Restored /orders/timeout.');
      expect([await valueOn(kazoo, 'timeout'), await valueOn(kazoo, 'flag')]).toEqual(['6', 'on']);
    });

    it('skips a row whose source has changed since the comparison', async () => {
      await dev.set('/orders/retries', '8');
      const row = workbench.pane('Changes').row('/orders/retries');
      await workbench.inlineAction(row, 'Write This Change to Target');
      await workbench.notifications.find('/orders/retries: has since been changed.');
      await workbench.notifications.clear();
      expect(await valueOn(prod().kazoo, 'retries')).toBe('5');
    });

    it('updates a value that is pasted onto its namesake, and reveals a new copy', async () => {
      const { quickInput, sideBar } = workbench;
      await sideBar.expand('Prod', 'orders');
      await workbench.contextMenu(await workbench.rowByPath('Prod', 'orders', 'timeout'), 'Copy');
      await workbench.statusItem('copy /orders/timeout').waitFor();

      await workbench.contextMenu(await workbench.rowByPath('Dev', 'orders', 'timeout'), 'Paste');
      expect(await quickInput.question()).toContain(
        'replaces the value of /orders/timeout (45 → 6).',
      );
      await quickInput.pick('Overwrite');
      await expect.poll(() => valueOn(dev, 'timeout')).toBe('6');
      expect(await dev.children('/orders/timeout')).toEqual([]);

      await sideBar.settled();
      await workbench.contextMenu(await workbench.rowByPath('Dev', 'orders', 'pin'), 'Paste');
      const copy = await workbench.rowByPath('Dev', 'orders', 'pin', 'timeout');
      expect(await copy.getAttribute('aria-selected')).toBe('false');
    });

    /** Replaces Dev with an empty server and seeds that, before the window can reach it. */
    const rebuild = async (timeout: string, retries: string): Promise<void> => {
      link.stop();
      await dev.kill();
      await server.wipe();
      await server.start('serving');
      await seedDev(timeout, retries);
      await link.accept();
    };

    const expectSaveToAsk = async (answer: 'Overwrite' | 'Escape'): Promise<void> => {
      await workbench.page.keyboard.press('Control+S');
      expect(await workbench.quickInput.question()).toContain('or this is another server');
      if (answer === 'Escape') await workbench.quickInput.cancel();
      else await workbench.quickInput.pick(answer);
    };

    const waitForRow = (name: string, value: string) =>
      expect
        .poll(() => workbench.sideBar.description('Dev', 'orders', name), { timeout: 30_000 })
        .toBe(value);

    it('shows the values of a rebuilt server, and asks before a save replaces one', async () => {
      const { sideBar } = workbench;
      // The tests above have written to Dev, which a rebuild doesn't repeat.
      await rebuild('50', '3');
      await waitForRow('timeout', '50');
      await sideBar.doubleClick('Dev', 'orders', 'retries');
      await workbench.editor('retries').getByText('3').waitFor();
      await workbench.type('4', 'Control+A');
      await sideBar.doubleClick('Dev', 'orders', 'timeout');
      await workbench.editor('timeout').getByText('50').waitFor();

      const { czxid, mzxid, version } = (await dev.exists('/orders/timeout')) ?? {};
      await rebuild('99', '7');
      expect(await dev.exists('/orders/timeout')).toMatchObject({ czxid, mzxid, version });
      await waitForRow('timeout', '99');
      await waitForRow('retries', '7');
      await expect.poll(() => workbench.editorText()).toBe('99');

      await workbench.tab('retries').click();
      await expect.poll(() => workbench.editorText()).toBe('4');
      await expectSaveToAsk('Escape');
      expect(await valueOn(dev, 'retries')).toBe('7');
    });

    it('still asks about that unsaved text after a reload', async () => {
      await expect
        .poll(() => workbench.backups())
        .toContainEqual(expect.stringMatching(/\/retries\b.*\n4$/));
      await workbench.reload();
      await workbench.page.locator('.codelens-decoration a', { hasText: 'Connect' }).click();
      await waitForRow('retries', '7');

      await workbench.page.locator('.editor-group-container.active .view-lines').click();
      await expectSaveToAsk('Overwrite');
      await expect.poll(() => valueOn(dev, 'retries')).toBe('4');
    });

    it('compares with a connection that the reload has closed', async () => {
      const { quickInput } = workbench;
      await workbench.contextMenu(await workbench.rowByPath('Dev', 'orders'), 'Compare With…');
      await quickInput.pick('Subtree on Prod');
      await quickInput.pick('Open Changes');
      await workbench.pane('Changes').row('/orders/timeout').getByText('6 → 99').waitFor();
      await workbench
        .pane('Changes')
        .root.getByText(/Prod \/orders \(\d\d:\d\d:\d\d\)$/)
        .waitFor();
    });
  });
