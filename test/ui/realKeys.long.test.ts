/**
 * Checks which document a key or a command acts on while VS Code has two windows. kazoo and the disk
 * are the judges. What VS Code reports as active depends on all that happened before, so each test
 * starts its own.
 */

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import type { Kazoo } from '../tools/oracles/kazoo.mjs';
import { OUTPUT, startWorkbench } from '../tools/vscode/server.mjs';
import { PLAIN_EDITORS } from '../tools/vscode/settings.mjs';
import { Desktop } from './support/desktop';
import { holdLink } from './support/remoteDelay';
import { openScene } from './support/scene';
import type { Workbench } from './support/workbench';

const FILE = 'app.txt';
const UNCHANGED = { file: 'old', pool: 'size=1', timeout: 'timeout=30' };

/** Starts VS Code with the manual's binding for other keymaps on F6, and the sample plan on F7. */
const startWithKeymap: typeof startWorkbench = async (options) => {
  const manual = await readFile('media/docs/znodes/edit.md', 'utf8');
  const [, command, when] = /In Vim[^`]+`(.+?)`[^`]+`(.+?)`/.exec(manual) ?? [];
  const bindings = [
    { key: 'f6', command: 'workbench.action.files.save' },
    { key: 'f6', command, when },
    { key: 'f7', command: 'zookeeperWorkbench.plan.new', args: 'sample' },
  ];
  const server = await startWorkbench(options);
  await writeFile(join(server.userDataDir, 'data/User/keybindings.json'), JSON.stringify(bindings));
  return server;
};

describe.for(['newest', 'oldest'] as const)(
  'real windows of the %s VS Code',
  { tags: 'real-keys' },
  (version) => {
    let desktop: Desktop;
    let main: Workbench;
    let kazoo: Kazoo;

    beforeEach(async ({ onTestFinished, task }) => {
      desktop = new Desktop();
      onTestFinished(() => desktop.close());
      const scene = await openScene({
        version,
        start: startWithKeymap,
        openWindow: desktop.openWindow,
        settings: {
          ...PLAIN_EDITORS,
          'workbench.editor.enablePreview': false,
          'diffEditor.useInlineViewWhenSpaceIsLimited': false,
        },
        data: async (client) => {
          await client.create('/pool', UNCHANGED.pool);
          await client.create('/timeout', UNCHANGED.timeout);
        },
      });
      ({ workbench: main, kazoo } = scene);
      onTestFinished(async () => {
        const pages = task.result?.state === 'fail' ? main.page.context().pages() : [];
        await Promise.allSettled(
          pages.map((page, at) =>
            page.screenshot({ path: join(OUTPUT, version, `${task.name} ${at}.png`) }),
          ),
        );
        await scene.close();
      });
      await writeFile(join(main.workspace, FILE), UNCHANGED.file);
      await main.row('Local').click();
      await main.row('zookeeper').waitFor();
    });

    const readZnode = async (path: string) => (await kazoo.get(path)).data.toString();
    const readStored = async () => ({
      file: await readFile(join(main.workspace, FILE), 'utf8'),
      pool: await readZnode('/pool'),
      timeout: await readZnode('/timeout'),
    });
    const expectStored = (changed: Partial<typeof UNCHANGED>) =>
      expect.poll(readStored).toEqual({ ...UNCHANGED, ...changed });
    const unsavedTab = (window: Workbench, name: string) =>
      window.tab(name).and(window.page.locator('.dirty'));

    async function openZnode(name: string): Promise<void> {
      await desktop.switchTo(main.page);
      await main.row(name).click();
      await main.editor(name).waitFor();
    }

    async function float(): Promise<Workbench> {
      const floating = await main.floatEditor();
      await desktop.register(floating.page);
      return floating;
    }

    /** Switches to a window, clicks in its editor, and replaces the text. */
    async function typeIn(
      { page }: Workbench,
      text: string,
      editor = '.part.editor',
    ): Promise<void> {
      await desktop.switchTo(page);
      const lines = page.locator(`${editor} .lines-content > .view-lines`);
      await lines.click();
      await desktop.press('ctrl+a');
      await desktop.type(text);
      await expect.poll(() => lines.innerText()).toBe(text);
    }

    /**
     * Leaves an unsaved file in the main window, with the focus in the Explorer. VS Code still reports
     * the draft in the returned floating window as the active text editor.
     */
    async function returnFromFloatingDraft(): Promise<Workbench> {
      await main.openFile(FILE);
      await openZnode('timeout');
      const floating = await float();
      await typeIn(main, 'new');
      await desktop.press('ctrl+shift+e');
      await main.page.locator('.explorer-folders-view:focus-within').waitFor();
      await typeIn(floating, 'timeout=');
      await desktop.switchTo(main.page);
      return floating;
    }

    async function compareWith(choice: string): Promise<void> {
      await main.page
        .locator('.editor-actions')
        .getByRole('button', { name: 'Compare With…' })
        .click();
      await main.quickInput.pick(choice);
    }

    /** Saves a finished draft. The znode's version then shows whether anything wrote it earlier. */
    async function expectFirstWrite(window: Workbench, key = 'ctrl+s'): Promise<void> {
      await typeIn(window, 'timeout=45');
      await desktop.press(key);
      await expect.poll(() => readZnode('/timeout')).toBe('timeout=45');
      expect((await kazoo.get('/timeout')).stat.version).toBe(1);
    }

    /** Presses a command's key, and moves on before the extension host has heard of it. */
    async function pressAndMoveOn(key: string, command: string, moveOn: () => Promise<void>) {
      const link = await holdLink(main.page);
      await desktop.press(key);
      await link.waitFor(command);
      await moveOn();
      await link.release();
    }

    it.for(['a new window', 'a reloaded window'])(
      'writes the draft that the first Ctrl+S of %s was pressed in',
      async (kind) => {
        const group = (at: number) => `.editor-group-container >> nth=${at} >>`;
        await openZnode('timeout');
        await openZnode('pool');
        await main.run('View: Move Editor into Next Group');
        await main.page
          .locator(`${group(1)} .view-lines`)
          .getByText(UNCHANGED.pool)
          .waitFor();
        if (kind === 'a reloaded window') {
          // Now the restored editors activate the extension, while the window is still starting.
          await main.reload();
          await main.row('Local').filter({ hasText: 'not connected' }).click();
        }

        for (const [at, text] of [UNCHANGED.timeout, UNCHANGED.pool].entries()) {
          await main.page
            .locator(`${group(at)} .view-lines`)
            .getByText(text)
            .waitFor();
        }

        await typeIn(main, 'timeout=', group(0));
        await typeIn(main, 'size=2', group(1));
        await pressAndMoveOn('ctrl+s', 'znode.save', async () => {
          await desktop.press('ctrl+1');
          await main.editor('timeout').waitFor();
        });
        await expectStored({ pool: 'size=2' });
        await unsavedTab(main, 'pool').waitFor({ state: 'detached' });
        expect(await unsavedTab(main, 'timeout').count()).toBe(1);
      },
    );

    it('acts on the rows that a window’s first Cut and Paste were pressed on', async () => {
      const focused = (name: string) => main.row(name).and(main.page.locator('.focused')).waitFor();
      const goDownTo = (name: string) => () => desktop.press('Down').then(() => focused(name));
      // Unlike the desktop, a browser asks before a page may read the clipboard.
      await main.page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
      await openZnode('pool');
      await main.sideBar.settled();
      await pressAndMoveOn('ctrl+x', 'clipboard.cut', goDownTo('timeout'));
      expect(await main.statusItem('Paste on a znode').innerText()).toContain('move /pool');
      await pressAndMoveOn('ctrl+v', 'clipboard.paste', goDownTo('zookeeper'));
      await expect.poll(() => kazoo.children('/timeout')).toEqual(['pool']);
    });

    it('saves a floating file, and not the main window’s draft', async () => {
      await openZnode('timeout');
      await main.openFile(FILE);
      const floating = await float();
      await typeIn(main, 'timeout=');
      await typeIn(floating, 'new');
      await desktop.press('ctrl+s');
      await expectStored({ file: 'new' });
      await expectFirstWrite(main);
    });

    it('saves a floating file while the main window only shows a znode', async () => {
      await main.openFile(FILE);
      const floating = await float();
      await openZnode('timeout');
      await typeIn(floating, 'new');
      await desktop.press('ctrl+s');
      await expectStored({ file: 'new' });
    });

    it('saves a floating znode without a question while the main window is empty', async () => {
      await openZnode('timeout');
      await expectFirstWrite(await float());
    });

    it.for(['ctrl+s', 'F6'])(
      'saves the file beside the Explorer on %s, and not a floating draft',
      async (key) => {
        const floating = await returnFromFloatingDraft();
        await desktop.press(key);
        await expectStored({ file: 'new' });
        await expectFirstWrite(floating, key);
      },
    );

    it('does not write a floating draft that the user goes to after Ctrl+S in a side bar', async () => {
      const floating = await returnFromFloatingDraft();
      const link = await holdLink(main.page);
      await desktop.press('ctrl+s');
      await desktop.switchTo(floating.page);
      await floating.editor('timeout').click();
      await link.release();
      await expectStored({ file: 'new' });
      await expectFirstWrite(floating);
    });

    it('saves each of two drafts only from its own window', async () => {
      await openZnode('timeout');
      await openZnode('pool');
      const floating = await float();
      await typeIn(main, 'timeout=');
      await typeIn(floating, 'size=2');
      await desktop.press('ctrl+s');
      await expectStored({ pool: 'size=2' });
      await unsavedTab(floating, 'pool').waitFor({ state: 'detached' });

      await typeIn(floating, 'size=');
      await expectFirstWrite(main);
      await expectStored({ pool: 'size=2', timeout: 'timeout=45' });
    });

    it('saves both sides of a comparison with a file', async () => {
      await openZnode('timeout');
      await compareWith('Value in a File…');
      await main.quickInput.chooseFile(join(main.workspace, FILE));
      await typeIn(main, 'timeout=45', '.editor.modified');
      await typeIn(main, 'new', '.editor.original');
      await desktop.press('ctrl+s');
      await main.quickInput.pick('Save to Local');
      await expectStored({ file: 'new', timeout: 'timeout=45' });
    });

    it('restores the version that the floating comparison shows', async () => {
      const restoreButton = ({ page }: Workbench) =>
        page.getByRole('button', { name: 'Restore Contents' });
      const compareWithEarlier = async (value: string) => {
        await compareWith('Earlier Value…');
        await main.quickInput.pick(value);
        await restoreButton(main).waitFor();
      };

      await openZnode('pool');
      for (const value of ['size=2', 'size=3']) {
        await kazoo.set('/pool', value);
        await expect.poll(() => main.editorText()).toBe(value);
      }

      await compareWithEarlier('size=2');
      const floating = await float();
      await desktop.switchTo(main.page);
      await main.editor('pool').click();
      // Each window has the button only if it shows a comparison itself.
      await restoreButton(floating).waitFor();
      expect(await restoreButton(main).count()).toBe(0);

      await compareWithEarlier('size=1');
      await desktop.switchTo(floating.page);
      await restoreButton(floating).click();
      await expectStored({ pool: 'size=2' });
    });

    it('keeps a floating file’s changes when Write Config Files saves the sample plan', async () => {
      await main.openFile(FILE);
      const floating = await float();
      await desktop.switchTo(main.page);
      await desktop.press('F7');
      await main.webview().locator('h1').click();
      await typeIn(floating, 'new');
      await floating.run('ZooKeeper: Write Config Files…');
      await floating.quickInput.saveFile('.zkplan.json', join(main.workspace, 'saved.zkplan.json'));
      await floating.tab('saved.zkplan.json').waitFor();
      await main.page.locator('.tab').waitFor({ state: 'detached' });
      await floating.quickInput.title('Write Config Files');
      await desktop.press('Escape');

      await unsavedTab(floating, FILE).click();
      await floating.editor(FILE).click();
      await desktop.press('ctrl+s');
      await expectStored({ file: 'new' });
    });

    it('discards a floating draft at a conflict, and not the main window’s file', async () => {
      const floating = await returnFromFloatingDraft();
      await kazoo.set('/timeout', 'timeout=60');
      await main.openContainer();
      await main.row('timeout').getByText('timeout=60').waitFor();
      await main.run('ZooKeeper: Save Znode');
      await main.quickInput.pick('Discard My Changes');
      await expect.poll(() => floating.editorText()).toBe('timeout=60');

      await unsavedTab(main, FILE).click();
      await desktop.press('ctrl+s');
      await expectStored({ file: 'new', timeout: 'timeout=60' });
    });

    it('merges in a floating window, without a pop-up about the conflict', async () => {
      await kazoo.set('/timeout', 'timeout=30\nretries=3');
      await openZnode('timeout');
      const floating = await float();
      await typeIn(floating, 'timeout=45');
      await kazoo.set('/timeout', 'timeout=60');
      await floating.page.getByText('Changed on the server').waitFor();
      await desktop.press('ctrl+s');
      await floating.quickInput.pick('Merge');
      await floating.page.getByText('Keep Yours').click();
      await expect.poll(() => floating.editorText()).toBe('timeout=45');
      await desktop.press('ctrl+s');
      await expectStored({ timeout: 'timeout=45' });
      expect((await main.notifications.all()).join()).not.toContain('conflicts');
    });

    it('moves a floating draft to a renamed znode, and keeps the main window’s file', async () => {
      const floating = await returnFromFloatingDraft();
      await main.openContainer();
      await main.contextMenu(main.row('timeout'), 'Rename or Move…');
      await main.quickInput.title('Rename or Move /timeout');
      await main.quickInput.fill('renamed');
      await main.quickInput.accept();
      const offer = await main.notifications.find('are still at its old path');
      await offer.getByRole('button', { name: 'Move Changes' }).click();
      await unsavedTab(floating, 'renamed').waitFor();

      await desktop.switchTo(floating.page);
      await floating.tab('renamed').click();
      await desktop.press('ctrl+s');
      await expect.poll(() => readZnode('/renamed')).toBe('timeout=');
      expect(await unsavedTab(main, FILE).count()).toBe(1);
    });
  },
);
