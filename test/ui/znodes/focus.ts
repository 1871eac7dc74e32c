import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { Commands } from '../../../src/ui/shared/host/contributions';
import { longIt } from '../../tools/longIt';
import type { Proxy } from '../../tools/zookeeper/proxy.mjs';
import { Dialog } from '../support/dialog';
import { connect, disconnect, disconnectAll, type Scene } from '../support/scene';
import { unfold } from '../support/sections';
import type { Workbench } from '../support/workbench';

interface HeldCommand {
  /** Also names the test's folder, which has the child `cfg`. */
  readonly name: string;
  readonly isQuick?: boolean;
  /** Starts the command, and holds the server's replies before its last step. */
  readonly start: (name: string) => Promise<void>;
  /** The notification that shows that the command has gone as far as it may. */
  readonly notice?: RegExp;
  /** Waits for what follows the notification, or for the end of a command without one. */
  readonly settled?: () => Promise<unknown>;
  /** The value of `cfg` afterward, if it changes. */
  readonly value?: string;
  /** Checks that the user can still get to the result, and cleans up. */
  readonly resume?: () => Promise<unknown>;
}

/**
 * Holds the window's messages until `deliverTogether()`, which sends them in one chunk. That is how
 * a busy extension host receives them.
 */
const HOLD_MESSAGES = `{
  const { send } = WebSocket.prototype;
  const held = new Map();
  window.heldText = '';
  WebSocket.prototype.send = function (data) {
    held.set(this, [...(held.get(this) ?? []), data]);
    window.heldText += new TextDecoder().decode(data);
  };
  window.deliverTogether = () => {
    WebSocket.prototype.send = send;
    for (const [socket, chunks] of held) socket.send(new Blob(chunks));
    held.clear();
  };
  undefined;
}`;

/** Runs in a shared window whose connection *Local* goes through `link`. */
export const keyboardFocus = (scene: () => Scene, link: () => Proxy) =>
  describe('the keyboard during slow commands', { tags: 'focus' }, () => {
    let workbench: Workbench;

    beforeAll(async () => {
      ({ workbench } = scene());
      await scene().kazoo.create('/_keys');
      await workbench.closeEditors();
      await disconnectAll(workbench);
      await connect(workbench, 'Local', '_keys');
      await workbench.page.evaluate(`{
        const alerts = document.querySelector('.monaco-aria-container');
        new MutationObserver((changes) => {
          for (const { addedNodes } of changes)
            for (const node of addedNodes) window.announced += node.textContent;
        }).observe(alerts, { childList: true, subtree: true });
      }`);
    });

    const hold = () => link().freeze();
    const read = async (path: string) => (await scene().kazoo.get(path)).data.toString();
    /** Opening the notification center would take the focus, so this listens like a screen reader. */
    const announced = () => workbench.page.evaluate<string>('window.announced');
    const menu = async (name: string, ...items: string[]) =>
      workbench.contextMenu(await workbench.rowByPath('Local', '_keys', name), ...items);
    const enterPath = async (path: string): Promise<void> => {
      await workbench.page.keyboard.press('Shift+Alt+Z');
      await workbench.quickInput.title('Go to Znode');
      await workbench.quickInput.fill(path);
      await expect.poll(() => workbench.quickInput.active()).toContain(path.split('/').at(-1));
    };
    const open = async (path: string): Promise<void> => {
      await enterPath(path);
      await workbench.quickInput.accept();
      await workbench.page.locator(`.monaco-editor.focused[data-uri$="${path}"]`).waitFor();
    };
    const confirm = async (label: string): Promise<void> => {
      const dialog = await Dialog.find(workbench.page);
      hold();
      await dialog.press(label);
    };
    const answer = async (title: string, text: string): Promise<void> => {
      await workbench.quickInput.title(title);
      await workbench.quickInput.fill(text);
      await workbench.quickInput.accept();
    };
    /** Runs a command on the open znode, which is also the selected one. */
    const runHeld = (title: string) => async (): Promise<void> => {
      hold();
      await workbench.run(`ZooKeeper: ${title}`);
    };
    const menuHeld =
      (...items: string[]) =>
      async (name: string): Promise<void> => {
        const row = await workbench.rowByPath('Local', '_keys', name);
        await workbench.sideBar.settled();
        hold();
        await workbench.contextMenu(row, ...items);
      };
    /** Returns the path of a workspace file that is removed after the test. */
    const tempFile = (name: string): string => {
      const path = join(workbench.workspace, name);
      onTestFinished(() => rm(path, { force: true }));
      return path;
    };
    const chooseFileHeld = async (path: string): Promise<void> => {
      await workbench.quickInput.option('..').waitFor();
      hold();
      await workbench.quickInput.chooseFile(path);
    };
    const switchTo = async (tab: string): Promise<void> => {
      await workbench.tab(tab).click();
      await workbench.editor(tab).waitFor();
    };
    const tabMovedTo = (folder: string) =>
      workbench.page.waitForFunction(
        `document.querySelector('.tab[data-resource-name="cfg"] [aria-label*="${folder}"]')`,
      );
    const button = (name: string) => workbench.webview().getByRole('button', { name, exact: true });
    const openFind = async (name: string) => {
      await menu(name, 'Find and Replace…');
      await workbench.webview().getByText(`/_keys/${name} and below`).waitFor();
      return workbench.webview().getByRole('textbox', { name: 'Search' });
    };
    const panel = () => workbench.page.locator('.part.panel');
    /** A progress box is a command's first response, and takes the keyboard before any reply. */
    const progressShown = () =>
      workbench.quickInput.widget
        .getByText('Press Escape')
        .filter({ visible: true })
        .first()
        .waitFor();
    const found = () => workbench.webview().getByText('1 result.').waitFor();
    const closePanel = async (): Promise<void> => {
      await workbench.page.keyboard.press('Control+J');
      await panel().waitFor({ state: 'hidden' });
    };
    const pressOnHealth =
      (label: string) =>
      async (name: string): Promise<void> => {
        await workbench.inlineAction(workbench.row('Local'), 'Show Health');
        await unfold(workbench, 'limits', 'gaps');
        await button(label).waitFor();
        hold();
        await button(label).click();
        await switchTo(`notes-${name}`);
      };
    const WAITING = /Waiting for your answer/;
    const READY = /is ready/;
    const follow = async (notice: RegExp, name: string): Promise<void> =>
      (await workbench.notifications.find(notice))
        .getByRole('button', { name, exact: true })
        .click();
    const cancelQuestion = async (): Promise<void> => {
      await follow(WAITING, 'Answer…');
      await (await Dialog.find(workbench.page)).press('Cancel');
    };
    const showChanges = async (): Promise<void> => {
      await follow(READY, 'Show');
      await workbench.notifications.hide();
      await workbench.pane('Changes').titleAction('Close Comparison');
      await panel().waitFor({ state: 'hidden' });
    };

    const commands: HeldCommand[] = [
      {
        name: 'rename',
        isQuick: true,
        start: async (name) => {
          await menu(name, 'Rename or Move…');
          await answer('Rename or Move', 'moved');
          await confirm('Rename');
        },
        notice: /Renamed/,
        settled: () => tabMovedTo('moved'),
        resume: () => expect.poll(() => workbench.tab('cfg').count()).toBe(1),
      },
      {
        name: 'delete',
        isQuick: true,
        start: async (name) => {
          await menu(name, 'Delete…');
          await confirm('Delete');
        },
        notice: /Deleted/,
      },
      {
        name: 'delete-question',
        start: () => runHeld('Delete…')().then(progressShown),
        notice: WAITING,
        resume: cancelQuestion,
      },
      { name: 'create', start: runHeld('New Znode…'), notice: WAITING },
      { name: 'copy', start: runHeld('Duplicate or Copy To…'), notice: WAITING },
      { name: 'acl', start: runHeld('Edit ACL…'), notice: WAITING },
      { name: 'quota', start: menuHeld('Stat, Sizes and Quota', 'Quota…'), notice: WAITING },
      {
        name: 'restart',
        start: () => runHeld('Rolling Restart…')().then(progressShown),
        notice: WAITING,
      },
      {
        name: 'admin',
        start: async () => {
          await workbench.contextMenu(
            workbench.row('Local'),
            'Manage Servers',
            'Run Admin Command…',
          );
          hold();
          await answer('Run Admin Command', 'srvr');
        },
        notice: READY,
      },
      {
        name: 'go-to',
        start: async (name) => {
          await enterPath(`/_keys/${name}/cfg`);
          hold();
          await workbench.quickInput.accept();
        },
        notice: READY,
      },
      {
        name: 'pasted-path',
        start: async (name) => {
          await workbench.page.keyboard.press('Shift+Alt+Z');
          await workbench.quickInput.title('Go to Znode');
          // Enter has to wait for the suggestions, and the prompt stays open meanwhile.
          hold();
          await workbench.quickInput.fill(`/_keys/${name}/cfg`);
          await workbench.quickInput.accept();
        },
        notice: READY,
      },
      { name: 'stat', start: runHeld('Show Stat'), notice: READY },
      {
        name: 'import',
        start: async (name) => {
          const file = tempFile('held.properties');
          await writeFile(file, 'retries=3\n');
          await menu(name, 'Import and Export', 'Import…');
          await chooseFileHeld(file);
        },
        notice: READY,
        resume: showChanges,
      },
      {
        name: 'export',
        start: async (name) => {
          await menu(name, 'Import and Export', 'Export…');
          await workbench.quickInput.pick('YAML File');
          hold();
          await workbench.quickInput.saveFile('export.znodes.yaml', tempFile('export.znodes.yaml'));
        },
        notice: /Exported/,
      },
      {
        name: 'compare',
        start: async (name) => {
          await menu(name, 'Compare With…');
          await workbench.quickInput.pick('Another Subtree…');
          await workbench.quickInput.pick('Local');
          hold();
          await answer('and Below', '/_keys/other');
        },
        notice: READY,
        resume: showChanges,
      },
      {
        name: 'find',
        start: async (name) => {
          const search = await openFind(name);
          hold();
          await search.fill('timeout');
          await search.press('Enter');
        },
        settled: found,
        resume: closePanel,
      },
      {
        name: 'delete-matches',
        start: async (name) => {
          const search = await openFind(name);
          await search.fill('timeout');
          await search.press('Enter');
          await found();
          hold();
          await button('Delete Znodes…').click();
          await progressShown();
        },
        notice: WAITING,
        resume: () => cancelQuestion().then(closePanel),
      },
      {
        name: 'delete-filtered',
        start: async (name) => {
          await menu(name, 'Filter Children…');
          await answer('Filter Children', 'c*');
          await expect
            .poll(() => workbench.sideBar.description('Local', '_keys', name))
            .toContain('c*');
          await menuHeld('Delete Matching Children…')(name);
        },
        notice: WAITING,
      },
      {
        name: 'undo',
        start: async (name) => {
          await menu(name, 'Rename or Move…');
          await answer('Rename or Move', 'away');
          await (await Dialog.find(workbench.page)).press('Rename');
          await tabMovedTo('away');
          await expect.poll(() => workbench.tab('cfg').count()).toBe(1);
          await runHeld('Undo Last Change')();
          await progressShown();
        },
        notice: /Undid/,
        settled: () => tabMovedTo('undo'),
      },
      {
        name: 'conflict',
        start: async (name) => {
          await switchTo('cfg');
          await workbench.type('5', 'Control+End');
          await workbench.page.locator('.tab.active.dirty').waitFor();
          hold();
          await scene().kazoo.set(`/_keys/${name}/cfg`, 'theirs');
          await workbench.page.keyboard.press('Control+S');
          await switchTo(`notes-${name}`);
        },
        notice: WAITING,
        value: 'theirs',
        resume: async () => {
          await follow(WAITING, 'Answer…');
          await (await Dialog.find(workbench.page)).press('Overwrite');
          await expect.poll(() => read('/_keys/conflict/cfg')).toBe('timeout=305');
        },
      },
      {
        // The view opens at once, and its rows arrive later.
        name: 'history',
        start: async (name) => {
          await menuHeld('Show History')(name);
          await panel().locator('.monaco-list-row').first().waitFor();
          await scene().kazoo.set(`/_keys/${name}/cfg`, 'theirs');
        },
        settled: () => panel().locator('.monaco-list-row', { hasText: 'cfg' }).first().waitFor(),
        value: 'theirs',
        resume: closePanel,
      },
      {
        name: 'load-value',
        start: async (name) => {
          const file = tempFile('held.txt');
          await writeFile(file, 'loaded');
          await workbench.expand('Local', '_keys', name);
          const row = await workbench.rowByPath('Local', '_keys', name, 'cfg');
          await workbench.contextMenu(row, 'Import and Export', 'Load Value from File…');
          await chooseFileHeld(file);
        },
        notice: /Loaded/,
        value: 'loaded',
      },
      {
        name: 'rebalance',
        start: () => runHeld('Rebalance Clients…')().then(progressShown),
        // This window has only a standalone server.
        notice: /needs at least two/,
      },
      { name: 'ring', start: menuHeld('Show Hash Ring'), notice: READY },
      {
        // The page opens at once, but connecting expands the tree later.
        name: 'health',
        start: async (name) => {
          await disconnect(workbench);
          hold();
          await workbench.contextMenu(workbench.row('Local'), 'Show Health');
          await workbench.tab('Local Health').waitFor();
          await switchTo(`notes-${name}`);
        },
        settled: () => workbench.row('_keys').waitFor(),
      },
      { name: 'load-test', start: pressOnHealth('Load Test…'), notice: WAITING },
      {
        name: 'plan',
        start: async (name) => {
          tempFile('local.zkplan.json');
          await pressOnHealth('Save as Plan')(name);
        },
        notice: READY,
      },
      {
        name: 'fork',
        start: menuHeld('Import and Export', 'Fork into Sandbox'),
        notice: /Waiting for your answer: Copy/,
        resume: async () => {
          await cancelQuestion();
          await workbench.sideBar.collapseAll();
          await workbench.contextMenu(workbench.row('Sandbox'), 'Stop Sandbox');
          await workbench.row('Sandbox').waitFor({ state: 'detached' });
        },
      },
    ];

    for (const {
      name,
      isQuick,
      start,
      notice,
      settled,
      value = 'timeout=30',
      resume,
    } of commands) {
      (isQuick ? it : longIt)(`stays in the editor through a held ${name}`, async () => {
        const { kazoo } = scene();
        const { page, notifications } = workbench;
        const notes = `/_keys/notes-${name}`;
        onTestFinished(() => link().resume());
        await kazoo.create(`/_keys/${name}/cfg`, 'timeout=30', { makepath: true });
        await kazoo.create(notes, 'notes');
        await open(`/_keys/${name}/cfg`);
        await page.locator('.tab.active').dblclick();
        await open(notes);
        await start(name);
        await workbench.type(' before', 'Control+End');
        await page.locator('.tab.active.dirty').waitFor();
        await page.evaluate(`window.announced = ''`);
        link().resume();
        if (notice) await expect.poll(announced).toMatch(notice);
        await settled?.();
        await page.keyboard.type(' and after.\n', { delay: 50 });
        await page.keyboard.press('Control+S');
        await expect.poll(() => read(notes)).toBe('notes before and after.\n');
        const folder = `/_keys/${name === 'rename' ? 'moved' : name}`;
        if (name !== 'delete') expect(await read(`${folder}/cfg`)).toBe(value);
        await resume?.();
        await notifications.clear();
        await workbench.closeEditors();
        // The tree renders only the rows in view.
        await kazoo.delete(notes);
        if (name !== 'delete')
          for (const path of [`${folder}/cfg`, folder]) await kazoo.delete(path);
      });
    }

    it('asks at once if a command arrives together with the answer to the last dialog', async () => {
      const { page, modal } = workbench;
      const deliver = () => page.evaluate<undefined>('window.deliverTogether?.()');
      onTestFinished(deliver);
      await scene().kazoo.create('/_keys/twice/cfg', 'timeout=30', { makepath: true });
      await open('/_keys/twice/cfg');
      await menu('twice', 'Delete…');
      const first = await Dialog.find(page);
      await page.evaluate(HOLD_MESSAGES);
      await first.press('Cancel');
      await menu('twice', 'Delete…');
      await expect.poll(() => page.evaluate('window.heldText')).toContain(Commands.znodeDelete);
      await page.evaluate(`window.announced = ''`);
      await deliver();
      await expect.poll(async () => (await modal.isVisible()) || announced()).toBe(true);
      await (await Dialog.find(page)).press('Cancel');
    });

    it('moves the cursor of the tree along with its highlight', async () => {
      for (const name of ['a-clicked', 'a-wanted'])
        await scene().kazoo.create(`/_keys/${name}`, name);
      await open('/_keys/a-clicked');
      await workbench.sideBar.click('Local', '_keys', 'a-clicked');
      await open('/_keys/a-wanted');
      await workbench.row('a-wanted').and(workbench.page.locator('.selected.focused')).waitFor();
      await workbench.closeEditors();
      await workbench.sideBar.collapse('Local', '_keys');
    });
  });
