import { existsSync } from 'node:fs';
import { cp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { longIt } from '../../tools/vitest/longIt';
import type { Scene } from '../support/scene';

/** *Write Data Folder…* on a backup of the scene's server. */
export const writeDataFolder = (scene: () => Scene) =>
  describe('Write Data Folder…', { tags: 'backups' }, () => {
    /** Opens a copy of the server's folder as the backup `name`, and runs the command on /billing. */
    async function start(name: string): Promise<string> {
      const { workbench, server, kazoo } = scene();
      const { sideBar: tree, quickInput } = workbench;
      const copy = join(server.dataDir, '..', name);
      const output = `${copy}-new`;
      await cp(server.dataDir, copy, { recursive: true });
      onTestFinished(async () => {
        for (const backup of [`${name}-new (past)`, `${name} (past)`]) {
          await tree.collapseAll();
          await workbench.contextMenu(tree.row(backup), 'Disconnect');
          await tree.row(backup).waitFor({ state: 'detached' });
        }

        await workbench.closeEditors();
        await kazoo.delete('/billing', { recursive: true });
        await Promise.all([copy, output].map((folder) => rm(folder, { recursive: true })));
      });

      await workbench.run('ZooKeeper: Open Backup…');
      await quickInput.pick('Data Folder…');
      await quickInput.chooseFile(copy);
      await tree.row(`${name} (past)`).waitFor();
      await tree.collapseAll();
      await tree.expand(`${name} (past)`);
      const row = await tree.rowByPath(`${name} (past)`, 'billing');
      await workbench.contextMenu(row, 'Write Data Folder…');
      await quickInput.title('Write Data Folder');
      return output;
    }

    async function listChildren(...path: [string, ...string[]]): Promise<string[]> {
      const { sideBar: tree } = scene().workbench;
      await tree.row(path[0]).waitFor();
      await tree.expand(...path);
      return tree.childrenOf(...path);
    }

    it('sets a subtree back after a question, opens the result and shows the steps', async () => {
      const { workbench, kazoo } = scene();
      const { quickInput, notifications } = workbench;
      await kazoo.create('/billing/eu', 'on', { makepath: true });
      const { mzxid } = await kazoo.set('/billing', 'right');
      await kazoo.delete('/billing/eu');
      await kazoo.create('/billing/stray');

      const output = await start('mistake');
      await workbench.screenshot('write-data-folder');
      await quickInput.pick('Set /billing Back to an Earlier Time…');
      await quickInput.option('One Transaction Back').waitFor();
      await quickInput.fill(`0x${mzxid.toString(16)}`);
      await quickInput.accept();
      const dialog = await quickInput.review();
      expect(await dialog.text()).toMatch(/\+ \/billing\/eu\s*- \/billing\/stray/);
      await workbench.screenshot('write-data-folder-loss');
      expect(existsSync(output)).toBe(false);
      await dialog.press('Choose Where to Write…');
      await quickInput.saveFile('restored', output);

      const notice = await notifications.find(/Wrote [\d,]+ znodes/);
      await notice.getByRole('button', { name: 'Show How to Install It' }).click();
      await expect.poll(() => workbench.editorText()).toContain('Stop every server');
      await workbench.screenshot('write-data-folder-steps');
      await workbench.sideBar.collapseAll();
      await expect.poll(() => listChildren('mistake-new (past)', 'billing')).toEqual(['eu']);
    });

    longIt('splits a subtree off without a question', async () => {
      const { workbench, kazoo } = scene();
      await kazoo.create('/billing/eu', 'on', { makepath: true });
      await kazoo.create('/other-team');
      onTestFinished(() => kazoo.delete('/other-team'));

      const output = await start('shared');
      await workbench.quickInput.pick('Only /billing, for a New Ensemble');
      await workbench.quickInput.proceed();
      await workbench.quickInput.saveFile('billing-data', output);
      await workbench.notifications.find(/Wrote 6 znodes/);
      await expect.poll(() => listChildren('shared-new (past)')).toEqual(['billing', 'zookeeper']);
    });
  });
