import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { canCheckPasswords, startSshServers } from '../tools/access/ssh.mjs';
import { type Kazoo, startKazoo } from '../tools/oracles/kazoo.mjs';
import { onlyIf } from '../tools/vitest/onlyIf';
import { startWithSasl } from '../tools/zookeeper/saslServer';
import { Dialog } from './support/dialog';
import { cleanUpAfterFailures } from './support/failures';
import { openWorkbench } from './support/openWorkbench';
import { connect, local } from './support/scene';
import { IntegratedTerminal } from './support/terminal';
import type { Workbench } from './support/workbench';

const hasPasswords = canCheckPasswords();
const WITH_PASSWORDS = onlyIf(hasPasswords, 'only root’s sshd can check passwords');

// This needs its own window, because the test's `ssh` must be on the PATH when VS Code starts.
describe('signing in', { tags: 'ssh' }, () => {
  let workbench: Workbench;
  let kazoo: Kazoo;
  let connectString: string;
  let ssh: Awaited<ReturnType<typeof startSshServers>>;
  beforeAll(async () => {
    ssh = await startSshServers({ hasPasswords });
    return () => ssh.stop();
  });
  beforeAll(async () => {
    const server = await startWithSasl();
    ({ connectString } = server);
    kazoo = await startKazoo(connectString, { timeoutSeconds: 40 });
    return () => kazoo.close().finally(() => server.stop());
  });
  beforeAll(async () => {
    const owner = (id: string) => ({ scheme: 'sasl', id, perms: 'cdrwa' });
    for (const name of ['hidden', 'guarded']) await kazoo.create(`/${name}`, name);
    await kazoo.setAcl('/hidden', [owner('kafka')]);
    await kazoo.setAcl('/guarded', [owner('solr'), { scheme: 'world', id: 'anyone', perms: 'r' }]);
    const through = (id: string) => ({ id, connectString, addressMap: { '*': `ssh://${id}` } });
    const connections = [local({ connectString }), through('renamed'), through('asking')];
    workbench = await openWorkbench({
      settings: { 'zookeeperWorkbench.connections': connections },
    });
    await workbench.openContainer();
    await workbench.row('Local').waitFor();
    return () => workbench.close();
  });
  cleanUpAfterFailures(() => workbench);

  async function enter(title: string, ...texts: string[]): Promise<void> {
    for (const [step, text] of texts.entries()) {
      await workbench.quickInput.title(`${title} (${step + 1}/2)`);
      await workbench.quickInput.fill(text);
      await workbench.quickInput.accept();
    }
  }

  it('opens a znode with a SASL login, and retries a save with another', async () => {
    const { page, sideBar } = workbench;
    await connect(workbench);
    await sideBar.click('Local', 'hidden');
    // The link moves when the ones before it have loaded.
    await page.getByRole('button', { name: 'ACL: restricted' }).waitFor();
    await page.getByRole('button', { name: 'Sign In…' }).click();
    await enter('Sign In to Local', 'kafka', 'wrong');
    expect(await workbench.quickInput.confirm()).toMatch(/^Try Again/);
    await enter('Sign In to Local', 'kafka', 'kafka-secret');
    await expect.poll(() => workbench.editorText()).toBe('hidden');
    await expect.poll(() => workbench.userSettings()).toContain('"auth": "sasl"');

    // The editor's Undo brings the error message back, which must not become the value.
    await page.locator('.editor-group-container.active .view-lines').click();
    await page.keyboard.press('Control+Z');
    await expect.poll(() => workbench.editorText()).not.toBe('hidden');
    await page.keyboard.press('Control+S');
    await page.locator('.notification-toast', { hasText: 'earlier error message' }).waitFor();
    expect((await kazoo.exists('/hidden'))?.version).toBe(0);
    await page.getByRole('button', { name: 'Revert', exact: true }).click();
    await expect.poll(() => workbench.editorText()).toBe('hidden');

    await sideBar.click('Local', 'guarded');
    await expect.poll(() => workbench.editorText()).toBe('guarded');
    await workbench.type('new', 'Control+A');
    await page.keyboard.press('Control+S');
    await page.getByRole('button', { name: 'Retry' }).click();
    await workbench.quickInput.pick('Save to Local');
    await (await Dialog.find(page)).press('Sign In…');
    await enter('Sign In to Local (signed in as sasl:kafka)', 'solr', 'solr-secret');
    await expect.poll(async () => String((await kazoo.get('/guarded')).data)).toBe('new');
    await page.locator('.tab.dirty').waitFor({ state: 'detached' });
  });

  it('gives that saved password to neither a terminal, zkw nor another process', async () => {
    const shell = await IntegratedTerminal.open(workbench);
    try {
      const connections = '"$(dirname "$(command -v zkw)")/../connections.json"';
      const texts = await shell.run(`(env; ps -ewwo args; cat ${connections})`);
      expect(texts).toMatch(/^PATH=.*extensionHost.*"sasl"/ms);
      expect(texts).not.toContain('solr-secret');
    } finally {
      await shell.close();
    }
  });

  it('shows a new host key in a dialog', async () => {
    await workbench.sideBar.click('renamed');
    const dialog = await workbench.quickInput.review();
    expect(await dialog.text()).toMatch(/amazonaws.*SHA256:.*other names.*connecting\?/s);
    await workbench.screenshot('ssh-host-key');
    await dialog.press('Connect');
    await expect.poll(() => workbench.sideBar.description('renamed')).toMatch(/(^|· )\S+:\d+/);
  });

  it('shows all of a server’s question, after its mark', WITH_PASSWORDS, async () => {
    const { quickInput, sideBar } = workbench;
    await writeFile(join(ssh.folder, 'question'), `${'Please read this.\n'.repeat(25)}Code: `);
    await sideBar.click('asking');
    await quickInput.widget.getByText(/^\(guest@127\.0\.0\.1\) Please.*Code:/).waitFor();
    await workbench.screenshot('ssh-server-question');
    await quickInput.cancel();
  });
});
