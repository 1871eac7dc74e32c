/** Tests the packaged `zkw` in the terminal of the newest VS Code, in an untrusted workspace. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, expect, it, vi } from 'vitest';
import { packProject } from '../../../scripts/release/pack.mjs';
import { cleanUpAfterFailures } from '../../ui/support/failures';
import { local, openScene, type Scene } from '../../ui/support/scene';
import { IntegratedTerminal } from '../../ui/support/terminal';

let scene: Scene;
let shell: IntegratedTerminal;

beforeAll(async () => {
  const folder = await mkdtemp(join(tmpdir(), 'zkw package '));
  const { vsix } = await packProject(folder);
  // VS Code's data and extensions then have spaces in their paths.
  vi.stubEnv('TMPDIR', folder);
  scene = await openScene({
    version: 'newest',
    vsix,
    trusted: false,
    data: (kazoo) => kazoo.create('/app/config', 'blue', { makepath: true }),
    connections: (server) => [
      { ...local(server), id: 'prod', name: 'Prod', production: true },
      { ...local(server), id: 'secure', name: 'Secure', auth: 'digest' },
    ],
    settings: {
      'terminal.integrated.gpuAcceleration': 'off',
      'terminal.integrated.allowInUntrustedWorkspace': true,
      // As on macOS. Debian's /etc/profile then resets PATH.
      'terminal.integrated.profiles.linux': { login: { path: 'bash', args: ['-l'] } },
      'terminal.integrated.defaultProfile.linux': 'login',
    },
  }).finally(() => vi.unstubAllEnvs());
  const preset = { id: 'preset', connectString: scene.server.connectString };
  await scene.workbench.updateSettings({ 'zookeeperWorkbench.connections': [preset] });
  shell = await IntegratedTerminal.open(scene.workbench);
  return async () => {
    await shell.close();
    await scene.close();
    await rm(folder, { recursive: true });
  };
}, 600_000);
cleanUpAfterFailures(() => scene.workbench);

const screen = (): Promise<string> => scene.workbench.page.locator('.xterm-rows').innerText();

it('lists znodes by connection name without Node.js on the PATH, and protects production', async () => {
  const alone = 'PATH="$(dirname "$(command -v zkw)")"';
  expect(await shell.run(`${alone} zkw ls prod /app`)).toBe('config\nexit 0\n');
  const set = `zkw set ${scene.server.connectString} /app/config green`;
  expect(await shell.run(set)).toMatch(/add --confirm prod.*\nexit 2\n/);
  expect(await shell.run(`${set} --confirm prod`)).toMatch(/exit 0\n/);
  expect((await scene.kazoo.get('/app/config')).data.toString()).toBe('green');
});

it('asks for a password without showing it', async () => {
  await shell.enter('clear; zkw connections; zkw ls secure /app');
  await expect.poll(screen).toContain('ZooKeeper username for');
  await shell.enter('ann');
  await expect.poll(screen).toContain('Password for ann');
  await shell.enter('hunter2');
  await expect.poll(screen).toContain('config');
  expect(await screen()).not.toContain('hunter2');
  await scene.workbench.screenshot('terminal');
});

it("offers the workspace's connections only once it is trusted", async () => {
  const { workbench } = scene;
  expect(await shell.run('zkw connections')).not.toContain('preset');
  await workbench.run('Workspaces: Manage Workspace Trust');
  await workbench.page.getByRole('button', { name: 'Trust', exact: true }).click();
  await workbench.row('preset').waitFor();
  await workbench.closeEditors();
  await expect.poll(() => shell.run('zkw connections')).toMatch(/preset .*workspace/);
});

it('is removed by its setting', async () => {
  await scene.workbench.updateUserSettings({ 'zookeeperWorkbench.terminal.zkw': false });
  await expect.poll(() => shell.run('zkw connections')).toContain('exit 127');
  await shell.close();
  shell = await IntegratedTerminal.open(scene.workbench);
  expect(await shell.run('echo "$PATH"')).not.toContain('zkw/bin');
});
