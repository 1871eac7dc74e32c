import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Locator } from 'playwright-core';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { isLong } from '../../tools/vitest/long';
import { longIt } from '../../tools/vitest/longIt';
import type { Proxy } from '../../tools/zookeeper/proxy.mjs';
import { LOW_RISK_HINT } from '../support/quickInput';
import { connect, disconnect, disconnectAll, type Scene } from '../support/scene';
import { findPage, TYPING_PLACES, type TypingPlace } from '../support/typingPlaces';
import { until } from '../support/until';
import type { Workbench } from '../support/workbench';

interface HeldCommand {
  readonly name: string;
  /** Starts the command on the test's folder, and holds the server's replies before its last step. */
  readonly start: () => Promise<unknown>;
  /** A part of the quick input's placeholder once the reply has come. */
  readonly placeholder?: string | RegExp;
  /**
   * Without a quick input, the notification that shows that the command has gone as far as it may.
   */
  readonly notice?: RegExp;
  /**
   * The result that appears after Enter in the quick input or, without one, by itself.
   */
  readonly result?: () => Locator;
  /** The value of the folder's child `cfg` afterward, if it changes. False if it is gone. */
  readonly value?: string | false;
  /** Whether `start` ends with the user accepting a write. */
  readonly isAccepted?: boolean;
  readonly cleanUp?: () => Promise<unknown>;
}

/** Runs in a shared window whose connection *Local* goes through `link`. */
export const keyboardFocus = (scene: () => Scene, link: () => Proxy) =>
  describe('the keyboard during slow commands', { tags: 'focus' }, () => {
    let workbench: Workbench;
    let count = 0;

    beforeAll(async () => {
      ({ workbench } = scene());
      await scene().kazoo.create('/_keys/notes', 'notes', { makepath: true });
      await workbench.closeEditors();
      await disconnectAll(workbench);
      await connect(workbench, 'Local', '_keys');
      await workbench.expand('Local', '_keys');
      await workbench.sideBar.doubleClick('Local', '_keys', 'notes');
      await workbench.editor('notes').waitFor();
      await workbench.page.evaluate(`{
        const alerts = document.querySelector('.monaco-aria-container');
        new MutationObserver((changes) => {
          for (const { addedNodes } of changes)
            for (const node of addedNodes) window.announced += node.textContent;
        }).observe(alerts, { childList: true, subtree: true });
      }`);

      return async () => {
        await workbench.closeEditors();
        await workbench.sideBar.collapse('Local', '_keys');
      };
    });

    const folder = () => `/_keys/f${count}`;
    const row = (...below: string[]) =>
      workbench.rowByPath('Local', '_keys', `f${count}`, ...below);
    const hold = async (): Promise<void> => {
      await workbench.page.evaluate(`window.announced = ''`);
      link().freeze();
    };

    const readValue = async (): Promise<string | false> => {
      const { kazoo } = scene();
      const path = `${folder()}/cfg`;
      return !!(await kazoo.exists(path)) && (await kazoo.get(path)).data.toString();
    };

    /** Opening the notification center would take the focus, so this listens like a screen reader. */
    const announced = () => workbench.page.evaluate<string>('window.announced');
    const byPlaceholder = (text: string | RegExp) =>
      workbench.quickInput.widget.getByPlaceholder(text);
    const status = (text: string) => () => workbench.statusItem(text);
    const inEditor = (hasText: string) => () =>
      workbench.page.locator('.view-line', { hasText }).first();
    const toast = (hasText: string) => () =>
      workbench.page.locator('.notification-list-item:visible', { hasText });
    const dialog = () => workbench.modal;
    const tab = (hasText: string) => () => workbench.page.locator('.tab', { hasText });
    const panel = () => workbench.page.locator('.part.panel');
    const panelRow = (hasText: string) => () =>
      panel().locator('.monaco-list-row', { hasText }).first();
    const comparing = () => panel().getByText('Comparing…').waitFor();
    const menu = async (...items: string[]) => workbench.contextMenu(await row(), ...items);
    const menuHeld =
      (...items: string[]) =>
      async (): Promise<void> => {
        const target = await row();
        await workbench.sideBar.settled();
        await hold();
        await workbench.contextMenu(target, ...items);
      };

    const runHeld = (title: string) => () =>
      hold().then(() => workbench.run(`ZooKeeper: ${title}`));
    const answer = async (title: string, text: string, before?: typeof hold): Promise<void> => {
      await workbench.quickInput.title(title);
      await workbench.quickInput.fill(text);
      await before?.();
      await workbench.quickInput.accept();
    };

    const create = async (before?: typeof hold): Promise<void> => {
      await menu('New Znode…');
      await answer('New Znode', 'fresh');
      await answer('(2/2)', '', before);
    };

    const deleteFolder = async (before?: typeof hold): Promise<void> => {
      await menu('Delete Znode…');
      await workbench.quickInput.question();
      await before?.();
      await workbench.page.keyboard.press('Enter');
    };

    const openValue = async (): Promise<void> => {
      await workbench.expand('Local', '_keys', `f${count}`);
      await (await row('cfg')).click();
      await workbench.editor('cfg').getByText('timeout').waitFor();
    };

    const editValue = async (): Promise<void> => {
      await openValue();
      await workbench.type('5', 'Control+End');
      await workbench.tab('cfg').and(workbench.page.locator('.dirty')).waitFor();
    };

    /** Returns the path of a workspace file that is removed after the test. */
    const tempFile = (name: string): string => {
      const path = join(workbench.workspace, name);
      onTestFinished(() => rm(path, { force: true }));
      return path;
    };

    const chooseFileHeld = async (name: string, text: string, command: string): Promise<void> => {
      const path = tempFile(name);
      await writeFile(path, text);
      await menu('Import and Export', command);
      await workbench.quickInput.option('..').waitFor();
      await hold();
      await workbench.quickInput.chooseFile(path);
    };

    const search = async (before?: typeof hold) => {
      await menu('Find and Replace…');
      const form = await findPage(workbench.page, 'find');
      await form.getByText(`${folder()} and below`).waitFor();
      await before?.();
      await form.getByRole('textbox', { name: 'Search' }).fill('timeout');
      await workbench.page.keyboard.press('Enter');
      return form;
    };

    const pressOnHealth = (name: string) => async (): Promise<void> => {
      await workbench.inlineAction(workbench.row('Local'), 'Show Health');
      const health = await findPage(workbench.page, 'health');
      const button = health.getByRole('button', { name, exact: true }).first();
      await until(name, async () => {
        await health.evaluate(
          `for (const part of document.querySelectorAll('details')) part.open = true`,
        );
        return button.isVisible();
      });
      await hold();
      await button.click();
    };

    const CONFIRM = { placeholder: LOW_RISK_HINT };
    const REVIEW = { placeholder: 'Enter shows the details', result: dialog };

    const commands: HeldCommand[] = [
      { name: 'delete', start: menuHeld('Delete Znode…'), ...CONFIRM, result: toast('Deleted') },
      {
        name: 'rename',
        start: async () => {
          await openValue();
          await menu('Rename or Move…');
          await answer('Rename or Move', `moved${count}`, hold);
        },
        result: () => workbench.page.locator(`.tab [aria-label*="moved${count}"]`).first(),
        value: false,
        isAccepted: true,
      },
      {
        name: 'risky delete',
        start: async () => {
          await scene().kazoo.create(`${folder()}/member`, '', { ephemeral: true });
          await menuHeld('Delete Znode…')();
        },
        ...REVIEW,
      },
      {
        name: 'save',
        start: async () => {
          await editValue();
          await hold();
          await workbench.page.keyboard.press('Control+S');
        },
        result: () => workbench.tab('cfg').and(workbench.page.locator(':not(.dirty)')),
        value: 'timeout=305',
        isAccepted: true,
      },
      {
        name: 'conflicting save',
        start: async () => {
          await editValue();
          await hold();
          await scene().kazoo.set(`${folder()}/cfg`, 'theirs');
          await workbench.page.keyboard.press('Control+S');
        },
        notice: /Save again/,
        value: 'theirs',
        isAccepted: true,
        cleanUp: async () => {
          await workbench.tab('cfg').click();
          await workbench.run('View: Revert and Close Editor');
          await workbench.tab('cfg').waitFor({ state: 'detached' });
        },
      },
      {
        name: 'go-to',
        start: async () => {
          await workbench.page.keyboard.press('Shift+Alt+Z');
          await workbench.quickInput.title('Go to Znode');
          await hold();
          await answer('Go to Znode', `${folder()}/cfg`);
          await tab('cfg')().waitFor();
        },
        result: () => workbench.row('cfg').and(workbench.page.locator('.selected')),
      },
      {
        name: 'create',
        start: () => create(hold),
        result: () => workbench.row('fresh'),
        isAccepted: true,
      },
      {
        name: 'rename to a taken name',
        start: async () => {
          await scene().kazoo.create('/_keys/unlisted/taken', '', { makepath: true });
          await menu('Rename or Move…');
          await answer('Rename or Move', '/_keys/unlisted/taken', hold);
        },
        notice: /Not done yet.*already exists/,
        isAccepted: true,
      },
      {
        name: 'confirmed delete',
        start: () => deleteFolder(hold),
        notice: /Deleted/,
        value: false,
        isAccepted: true,
      },
      {
        name: 'quick undo',
        start: async () => {
          await deleteFolder();
          await toast('Deleted')().waitFor();
          await runHeld('Undo Last Change')();
        },
        notice: /Restored/,
        isAccepted: true,
      },
      {
        name: 'paste',
        start: async () => {
          await menu('Copy');
          await workbench.statusItem(`copy ${folder()} into`).waitFor();
          // A refresh of `_keys` makes VS Code drop the rows below it, and Paste would then ask.
          const parent = await workbench.rowByPath('Local', '_keys');
          await hold();
          await workbench.contextMenu(parent, 'Paste');
        },
        result: () => workbench.row(`f${count}-copy`),
        isAccepted: true,
      },
      {
        name: 'drop',
        start: async () => {
          const dragged = await row();
          await workbench.sideBar.settled();
          await hold();
          await dragged.dragTo(workbench.row('notes'), { steps: 5 });
        },
        ...CONFIRM,
        result: status('Moved'),
      },
      {
        name: 'undo',
        start: async () => {
          await create();
          await workbench.row('fresh').waitFor();
          await runHeld('Undo Last Change')();
        },
        ...CONFIRM,
      },
      {
        name: 'copy',
        start: async () => {
          await menuHeld('More', 'Duplicate or Copy To…')();
          await answer('Copy', `copy${count}`);
        },
        result: () => workbench.row(`copy${count}`),
        isAccepted: true,
      },
      { name: 'acl', start: menuHeld('More', 'Edit ACL…'), placeholder: 'Choose an entry' },
      { name: 'quota', start: menuHeld('More', 'Quota…'), placeholder: 'There is no quota' },
      {
        name: 'saved quota',
        start: async () => {
          await menu('More', 'Quota…');
          await workbench.quickInput.pick('Znodes, soft limit');
          await answer('(2/2)', '9');
          await hold();
          await workbench.quickInput.option('Save').click();
        },
        notice: /Set the quota/,
        isAccepted: true,
        cleanUp: () => scene().kazoo.delete('/zookeeper/quota/_keys', { recursive: true }),
      },
      {
        name: 'stat',
        start: menuHeld('More', 'Show Stat'),
        result: tab('stat'),
      },
      {
        name: 'ring',
        start: () =>
          menuHeld('Show Hash Ring')().then(() => workbench.quickInput.waiting.waitFor()),
        result: tab('Ring of'),
      },
      {
        name: 'restart',
        start: () =>
          runHeld('Rolling Restart…')().then(() => workbench.quickInput.waiting.waitFor()),
        result: () => workbench.quickInput.widget.locator('.monaco-list-row').first(),
      },
      {
        name: 'rebalance',
        start: () =>
          runHeld('Rebalance Clients…')().then(() => byPlaceholder('Press Escape').waitFor()),
        // This window has only a standalone server.
        notice: /needs at least two/,
      },
      {
        name: 'admin command',
        start: async () => {
          await workbench.contextMenu(
            workbench.row('Local'),
            'Manage Servers',
            'Run Admin Command…',
          );
          await answer('Run Admin Command', 'srvr', hold);
          await tab('srvr')().waitFor();
        },
        result: inEditor('Zookeeper'),
      },
      {
        name: 'import',
        start: () =>
          chooseFileHeld('held.properties', 'retries=3\n', 'Import Znodes…').then(comparing),
        result: panelRow('retries'),
      },
      {
        name: 'load from a file',
        start: async () => {
          await chooseFileHeld('held.txt', 'loaded', 'Load Value from File…');
          await workbench.quickInput.closed();
        },
        notice: /Loaded/,
        isAccepted: true,
      },
      {
        name: 'export',
        start: async () => {
          await menu('Import and Export', 'Export Znodes…');
          await workbench.quickInput.pick('YAML File');
          await workbench.quickInput.option('..').waitFor();
          await hold();
          await workbench.quickInput.saveFile('.znodes.yaml', tempFile('export.znodes.yaml'));
        },
        notice: /Exported/,
      },
      {
        name: 'compare',
        start: async () => {
          await menu('Compare With…');
          await workbench.quickInput.pick('Another Subtree…');
          await workbench.quickInput.pick('Local');
          await answer('and Below', '/_keys/other', hold);
          await comparing();
        },
        result: panelRow('cfg'),
      },
      { name: 'search', start: () => search(hold), result: panelRow('cfg') },
      {
        name: 'delete of matches',
        start: async () => {
          const form = await search();
          await form.locator('main').getByText('1 result.').waitFor();
          // The form remembers an earlier test's replacement, which would hide the button.
          await form.getByRole('textbox', { name: 'Replace' }).fill('');
          await hold();
          await form.getByRole('button', { name: 'Delete Znodes…' }).click();
        },
        ...CONFIRM,
      },
      {
        name: 'delete of filtered children',
        start: async () => {
          await menu('More', 'Filter Children…');
          await answer('Filter Children', 'c*');
          await row('cfg');
          await menuHeld('More', 'Delete Matching Children…')();
        },
        ...CONFIRM,
      },
      {
        name: 'history',
        start: async () => {
          await menu('Show History');
          await panel().waitFor();
          await hold();
          await scene().kazoo.set(`${folder()}/cfg`, 'theirs');
        },
        result: panelRow('cfg'),
        value: 'theirs',
      },
      { name: 'load test', start: pressOnHealth('Load Test…'), ...REVIEW },
      {
        name: 'plan',
        start: async () => {
          tempFile('local.zkplan.json');
          await pressOnHealth('Save as Plan')();
        },
        notice: /zkplan/,
      },
      {
        // The page opens at once, but connecting expands the tree later.
        name: 'health',
        start: async () => {
          await disconnect(workbench);
          await hold();
          await workbench.contextMenu(workbench.row('Local'), 'Show Health');
          await findPage(workbench.page, 'health');
        },
        result: () => workbench.row('_keys'),
        cleanUp: () => workbench.expand('Local', '_keys'),
      },
      {
        name: 'fork',
        start: menuHeld('Import and Export', 'Fork into Sandbox'),
        ...CONFIRM,
        result: toast('into the sandbox'),
        cleanUp: async () => {
          await workbench.run('ZooKeeper: Stop Sandbox');
          await workbench.row('Sandbox').waitFor({ state: 'detached' });
        },
      },
    ];

    async function removeBelow(path: string): Promise<void> {
      const { kazoo } = scene();
      for (const name of await kazoo.children(path)) {
        await removeBelow(`${path}/${name}`);
        if (name !== 'notes') await kazoo.delete(`${path}/${name}`);
      }
    }

    /** Gives the test its folder, and afterward closes whatever it has opened. */
    async function prepare(cleanUp?: HeldCommand['cleanUp']): Promise<void> {
      const { page, modal, quickInput, notifications } = workbench;
      count++;
      await scene().kazoo.create(`${folder()}/cfg`, 'timeout=30', { makepath: true });
      await workbench.tab('notes').click();
      onTestFinished(async () => {
        link().resume();
        if (await modal.isVisible()) await page.keyboard.press('Escape');
        if (await quickInput.widget.isVisible()) await quickInput.cancel();
        await notifications.clear();
        await cleanUp?.();
        if (await panel().isVisible()) {
          await panel().getByRole('button', { name: 'Hide Panel' }).click();
        }

        const tabs = page.locator('.editor-group-container:not(.locked) .tab', {
          hasNotText: 'notes',
        });
        for (let left = await tabs.count(); left > 0; left--) {
          await tabs.first().click({ button: 'middle' });
          await tabs.nth(left - 1).waitFor({ state: 'detached' });
        }

        await removeBelow('/_keys');
        await workbench.row(`f${count}`).waitFor({ state: 'detached' });
      });
    }

    async function begin({ start, placeholder, isAccepted, cleanUp }: HeldCommand): Promise<void> {
      await prepare(cleanUp);
      await start();
      if (placeholder) await byPlaceholder('Press Escape').waitFor();
      // Accepting closes the quick input, and that step is allowed to move the focus.
      if (isAccepted) await workbench.quickInput.closed();
    }

    /** Releases the reply, and waits until the command has gone as far as it may by itself. */
    async function release({
      placeholder,
      notice,
      result,
    }: Omit<HeldCommand, 'name' | 'start'>): Promise<void> {
      link().resume();
      if (placeholder) return byPlaceholder(placeholder).waitFor();
      if (notice) await expect.poll(announced).toMatch(notice);
      await result?.().waitFor();
    }

    async function typeThrough(command: HeldCommand, place: TypingPlace): Promise<void> {
      await begin(command);
      await place.enter();
      const state = { isOver: false };
      let typed = '';
      const type = async (): Promise<void> => {
        await workbench.page.keyboard.type('a b\n', { delay: 80 });
        typed += 'a b\n';
      };

      const keepTyping = async (): Promise<void> => {
        while (!state.isOver) await type();
        await type();
      };

      await type();
      await Promise.all([keepTyping(), release(command).finally(() => (state.isOver = true))]);
      await expect.poll(() => place.read()).toBe(typed);
      expect(await workbench.modal.count()).toBe(0);
      expect(await readValue()).toBe(command.value ?? 'timeout=30');
    }

    async function waitThrough(command: HeldCommand): Promise<void> {
      await begin(command);
      await release(command);
      if (command.placeholder && command.result) await workbench.page.keyboard.press('Enter');
      await command.result?.().waitFor();
    }

    async function openPaletteThrough(command: HeldCommand): Promise<void> {
      const { page, quickInput } = workbench;
      await begin(command);
      await page.keyboard.press('F1');
      await expect.poll(() => quickInput.value()).toBe('>');
      await release(command);
      expect(await readValue()).toBe(command.value ?? 'timeout=30');
      await page.keyboard.type('abc');
      expect(await quickInput.value()).toBe('>abc');
    }

    function testEverywhere(chosen: readonly HeldCommand[]): void {
      for (const command of chosen) {
        const { name, isAccepted } = command;
        if (isAccepted) {
          it(`finishes a held ${name} behind the palette`, () => openPaletteThrough(command));
        } else it(`needs at most one key after a held ${name}`, () => waitThrough(command));
      }

      for (const kind of isLong
        ? (['terminal', 'editor', 'webview'] as const)
        : (['terminal'] as const)) {
        describe(`in the ${kind}`, () => {
          let place: TypingPlace;
          beforeAll(async () => {
            place = await TYPING_PLACES[kind](workbench);
            return () => place.close();
          });
          for (const command of chosen) {
            it(`keeps typing through a held ${command.name}`, () => typeThrough(command, place));
          }
        });
      }
    }

    testEverywhere(isLong ? commands : commands.slice(0, 2));

    if (isLong) {
      describe('with closeOnFocusLost off', () => {
        beforeAll(async () => {
          const setting = 'workbench.quickOpen.closeOnFocusLost';
          await workbench.updateUserSettings({ [setting]: false });
          return () => workbench.updateUserSettings({ [setting]: undefined });
        });
        testEverywhere(commands.slice(0, 2));
      });
    }

    longIt('announces the question, and ignores Enter after typed text', async () => {
      const { page, quickInput } = workbench;
      await prepare();
      await menuHeld('Delete Znode…')();
      await quickInput.waiting.waitFor();
      await release(CONFIRM);
      // A screen reader reads the active descendant of the focused field whenever that changes.
      const spoken = `document.getElementById(
        document.activeElement.getAttribute('aria-activedescendant'))?.ariaLabel`;
      await expect.poll(() => page.evaluate(spoken)).toContain(`Delete ${folder()} and everything`);
      await workbench.screenshot('question');
      await page.keyboard.type(' git log\n --oneline\n ', { delay: 50 });
      await quickInput.widget.getByText('Clear the text').waitFor();
      expect(await quickInput.value()).toBe(' git log --oneline ');
      expect(await readValue()).toBe('timeout=30');
    });

    it('undoes the delete that is still running, not the one before', async () => {
      await prepare();
      const earlier = folder();
      await deleteFolder();
      await toast(`Deleted ${earlier}`)().waitFor();
      await prepare();
      await deleteFolder(hold);
      await workbench.quickInput.closed();
      await workbench.run('ZooKeeper: Undo Last Change');
      await byPlaceholder('Waiting for the last change').waitFor();
      await release({ notice: new RegExp(`Restored ${folder()}`) });
      expect(await readValue()).toBe('timeout=30');
      expect(await scene().kazoo.exists(earlier)).toBeUndefined();
    });

    longIt('leaves the focus where the user has moved it during a rename', async () => {
      const { page, quickInput } = workbench;
      await prepare();
      await openValue();
      await page.keyboard.press('F2');
      await answer('Rename or Move', 'renamed', hold);
      await quickInput.closed();
      await page.keyboard.press('ArrowDown');
      await release({ result: tab('renamed') });
      await workbench.row('renamed').waitFor();
      await workbench.sideBar.settled();
      await page.keyboard.press('Delete');
      expect(await quickInput.question()).toContain('Delete /_keys/notes?');
    });

    it('selects the row of a znode that it goes to', async () => {
      await prepare();
      await workbench.page.keyboard.press('Shift+Alt+Z');
      await answer('Go to Znode', `${folder()}/cfg`);
      await workbench.row('cfg').and(workbench.page.locator('.selected')).waitFor();
      await workbench.editor('cfg').and(workbench.page.locator('.focused')).waitFor();
    });
  });
