import { beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { longIt } from '../../tools/vitest/longIt';
import { runBuildTask } from '../support/buildTask';
import { connect, type Scene } from '../support/scene';
import type { Workbench } from '../support/workbench';

/** Runs in a window with chat, the stub agent and the build task. *Prod* is a production connection. */
export const drafts = (connection: 'Local' | 'Prod', scene: () => Scene) =>
  describe(`a draft on ${connection}`, () => {
    let workbench: Workbench;
    let count = 0;
    let name: string;

    beforeAll(async () => {
      ({ workbench } = scene());
      await workbench.openContainer();
      await workbench.sideBar.collapseAll();
      await connect(workbench, connection);
    });

    beforeEach(async () => {
      name = `${connection}-${++count}`;
      await workbench.closeEditors();
      await scene().kazoo.create(`/${name}`, '40');
      await workbench.sideBar.doubleClick(connection, name);
      await expect.poll(() => workbench.editorText()).toBe('40');
    });

    const press = (key: string) => workbench.page.keyboard.press(key);
    const chat = () => workbench.page.locator('.part.auxiliarybar');
    const dirtyTab = () => workbench.tab(name).and(workbench.page.locator('.dirty'));
    const stored = async () => {
      const { data, stat } = await scene().kazoo.get(`/${name}`);
      return { text: String(data), version: stat.version };
    };

    async function send(message: string): Promise<void> {
      await chat().locator('.interactive-input-editor .view-lines').click();
      // Restoring a checkpoint puts its message back in the box.
      await press('Control+A');
      await workbench.page.keyboard.insertText(message);
      await press('Enter');
    }

    async function pressEnterAtQuestion(): Promise<void> {
      await expect.poll(() => workbench.quickInput.placeholder()).toBe('Escape cancels.');
      expect(await workbench.quickInput.confirm()).toMatch(/^Keep as Draft.*wants to save/);
    }

    async function expectKept(): Promise<void> {
      const hasText = `/${name}' (Your draft is kept. To write it, press Ctrl+S`;
      await workbench.page.locator('.notification-toast', { hasText }).waitFor();
      await dirtyTab().waitFor();
      expect(await stored()).toEqual({ text: '40', version: 0 });
    }

    /** Presses Ctrl+S in the znode's editor. That must be the znode's first write. */
    async function expectSaveToWrite(text: string): Promise<void> {
      await workbench.tab(name).click();
      await workbench.page
        .locator('.editor-group-container.active .monaco-editor.focused')
        .waitFor();
      await press('Control+S');
      if (connection === 'Prod') {
        expect(await workbench.quickInput.confirm()).toContain('Save to Prod (production)?');
      }

      await expect.poll(stored).toEqual({ text, version: 1 });
      await dirtyTab().waitFor({ state: 'detached' });
    }

    it('isn’t written by a chat message and a second Enter', async () => {
      await workbench.type('0', 'Control+End');
      await send(`Is ${name} safe?`);
      await pressEnterAtQuestion();
      await chat().getByText(`You said: Is ${name} safe?`).waitFor();
      await expectKept();
      await expectSaveToWrite('400');
    });

    it('isn’t written by an agent’s edit, or by Keep', async () => {
      await send(`set ${name}`);
      await chat().getByText(`You said: set ${name}`).waitFor();
      await expectKept();
      await workbench.notifications.clear();
      await chat().getByRole('button', { name: /^Keep/ }).first().click();
      await pressEnterAtQuestion();
      // VS Code shows no error for this save.
      await chat().getByRole('button', { name: /^Keep/ }).first().waitFor({ state: 'hidden' });
      await dirtyTab().waitFor();
      expect(await stored()).toEqual({ text: '40', version: 0 });
      await expectSaveToWrite(name);
    });

    /** Saves an agent's edit, lets someone else change it, and goes back to before that edit. */
    async function expectRestoreToAsk(beforeRestore?: () => Promise<void>): Promise<void> {
      // The first message of a chat has no checkpoint.
      await send(`What is ${name}?`);
      await chat().getByText(`You said: What is ${name}?`).waitFor();
      await send(`set ${name}`);
      await expectKept();
      await workbench.notifications.clear();
      await expectSaveToWrite(name);
      await scene().kazoo.set(`/${name}`, 'theirs');
      // Chat shows the line that it replaced above the text.
      await expect.poll(() => workbench.editorText()).toMatch(/theirs$/);
      await beforeRestore?.();

      const request = chat().locator('.interactive-request', { hasText: `set ${name}` });
      await request.hover();
      await request.getByText('Restore Checkpoint').click();
      await workbench.modal.getByRole('button', { name: 'Yes' }).click();
      await expect.poll(() => workbench.editorText()).toMatch(/40$/);
      await workbench.page.locator('.notification-toast', { hasText: 'draft is kept' }).waitFor();
      await workbench.notifications.clear();
      await workbench.tab(name).click();
      await press('Control+S');
      expect(await workbench.quickInput.confirm()).toContain('has changed on the server');
      expect(await stored()).toEqual({ text: 'theirs', version: 2 });

      await workbench.page.locator('.notification-toast', { hasText: 'has changed' }).waitFor();
      await workbench.notifications.clear();
      await workbench.run('File: Revert File');
      await dirtyTab().waitFor({ state: 'detached' });
      await chat().getByRole('button', { name: /^Keep/ }).first().click();
    }

    it('doesn’t replace someone else’s change after Restore Checkpoint', () =>
      expectRestoreToAsk());

    longIt('doesn’t replace it either if the checkpoint is from before a window reload', () =>
      expectRestoreToAsk(async () => {
        // A browser stores the chat and its checkpoints every few seconds, but not on a reload.
        for (const [part, text] of [
          ['chatSessions', `You said: set ${name}`],
          ['chatEditingSessions', `/${name}`],
        ] as const) {
          await expect
            .poll(() => workbench.readUserFiles('workspaceStorage', part))
            .toContainEqual(expect.stringContaining(text));
        }

        await workbench.reload();
        await workbench.page.locator('.codelens-decoration a', { hasText: 'Connect' }).click();
        await workbench.page.locator('.codelens-decoration', { hasText: 'Version 2' }).waitFor();
      }),
    );

    it('isn’t written by a task', async () => {
      await workbench.type('1', 'Control+End');
      await runBuildTask(workbench, pressEnterAtQuestion);
      await expectKept();
      await expectSaveToWrite('401');
    });

    it('stays open after Save and Enter in a closing tab', async () => {
      await workbench.type('2', 'Control+End');
      await workbench.tab(name).click({ button: 'middle' });
      await workbench.modal.getByRole('button', { name: 'Save', exact: true }).click();
      await pressEnterAtQuestion();
      await expectKept();
      await expectSaveToWrite('402');
    });

    // A browser keeps a backup instead of asking. The desktop's question is in the release check.
    longIt('comes back after a refusal, when its folder is closed and opened again', async () => {
      const { page } = workbench;
      const folderUrl = page.url();
      await workbench.type(name, 'Control+A');
      await workbench.run('File: Save without Formatting');
      await expectKept();
      await expect
        .poll(() => workbench.backups())
        .toContainEqual(expect.stringMatching(`\n${name}$`));
      await workbench.run('Workspaces: Close Workspace');
      await page.waitForURL(/ew=true/);
      await page.goto(folderUrl);
      await workbench.ready();
      await dirtyTab().waitFor();
      await page.locator('.codelens-decoration a', { hasText: 'Connect' }).click();
      await page.locator('.codelens-decoration', { hasText: 'Version 0' }).waitFor();
      await expectSaveToWrite(name);
    });
  });
