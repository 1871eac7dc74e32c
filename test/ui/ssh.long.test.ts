import { beforeAll, describe, expect, it } from 'vitest';
import { SSH_SECRET, startSshServers } from '../tools/ssh.mjs';
import { cleanUpAfterFailures } from './support/failures';
import { local, openScene, type Scene } from './support/scene';

// This needs its own window, because the test's `ssh` must be on the PATH when VS Code starts.
describe('an SSH key with a passphrase', { tags: 'ssh' }, () => {
  let scene: Scene;
  let ssh: Awaited<ReturnType<typeof startSshServers>>;
  beforeAll(async () => {
    ssh = await startSshServers();
    return () => ssh.stop();
  });
  beforeAll(async () => {
    const route = { addressMap: { '*': 'ssh://locked' } };
    scene = await openScene({
      connections: (server) => [{ ...local(server), ...route }],
      painted: false,
    });
    return () => scene.close();
  });
  cleanUpAfterFailures(() => scene.workbench);

  it('is asked for in an input box, and only after a click', async () => {
    const { workbench } = scene;
    const { quickInput, sideBar, notifications } = workbench;
    const box = quickInput.widget.locator('input[type=password]');
    const connectFrom = async (text: string): Promise<void> => {
      const notice = await notifications.find(text);
      await notice.getByRole('button', { name: 'Connect', exact: true }).click();
      // The progress box comes first, and shares the input with the question.
      await quickInput.widget.getByText('Enter passphrase for key').waitFor();
      await box.fill(SSH_SECRET);
      await box.press('Enter');
      await expect.poll(() => sideBar.description('Local')).toMatch(/^connected to/);
    };
    await sideBar.click('Local');
    await box.waitFor();
    expect(await quickInput.message()).toContain('Enter passphrase for key');
    await quickInput.cancel();
    await connectFrom('was canceled');

    await ssh.bastion.kill();
    await ssh.bastion.start();
    await expect.poll(() => sideBar.description('Local')).toContain('Permission denied');
    expect(await box.isVisible()).toBe(false);
    await connectFrom('Permission denied');
    expect((await workbench.log()) + (await workbench.userSettings())).not.toContain('w0rd');
  });
});
