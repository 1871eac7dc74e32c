import { execFileSync } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { startKazoo } from '../tools/oracles/kazoo.mjs';
import { startStandalone } from '../tools/zookeeper/server.mjs';
import { planActions } from './capacity/planActions';
import { defineBuildTask } from './support/buildTask';
import { cleanUpAfterFailures } from './support/failures';
import { connect, local, openScene, type Scene } from './support/scene';
import { drafts } from './znodes/drafts';

const provider = (host: string): string =>
  `/providers/${encodeURIComponent(`dubbo://${host}:20880/Orders?loadbalance=consistenthash`)}`;

describe('VS Code with its default settings, in a Git repository', { tags: 'defaults' }, () => {
  let scene: Scene;
  /** The same window with the server of *Prod*. */
  let production: Scene;

  beforeAll(async () => {
    const folder = await mkdtemp(join(tmpdir(), 'zkw-defaults-'));
    const workspace = join(folder, 'shop');
    await defineBuildTask(workspace);
    execFileSync('git', ['init', '--quiet', '--initial-branch=trunk', workspace]);
    const server = await startStandalone();
    const kazoo = await startKazoo(server.connectString, { timeoutSeconds: 40 });
    // An empty server could not be told from the other one.
    await kazoo.create('/established');
    scene = await openScene({
      usesDefaults: true,
      version: 'newest',
      otherExtensions: [resolve('test/fakes/agent')],
      // Chat and the terminal would read and write the developer's own files.
      env: { HOME: folder },
      workspace,
      connections: (other) => [
        local(other),
        { ...local(server), id: 'prod', name: 'Prod', production: true },
      ],
      data: async (client) => {
        await client.create('/pool', '{"size":40}');
        for (const i of [1, 2]) {
          await client.create(provider(`10.0.0.${i}`), '', { makepath: true });
        }
      },
      painted: false,
      viewport: { width: 1366, height: 768 },
    });
    production = { ...scene, server, kazoo };
    return async () => {
      await scene.close();
      await kazoo.close();
      await server.stop();
      await rm(folder, { recursive: true, force: true, maxRetries: 5 });
    };
  });
  cleanUpAfterFailures(() => scene.workbench);

  async function editZnode({ workbench, kazoo }: Scene): Promise<void> {
    const { keyboard } = workbench.page;
    await connect(workbench);
    await workbench.sideBar.click('Local', 'pool');
    await expect.poll(() => workbench.editorText()).toContain('"size": 40');
    await kazoo.set('/pool', '{"size":41}');
    await expect.poll(() => workbench.editorText()).toContain('"size": 41');
    await workbench.editor('pool').locator('.view-line', { hasText: 'size' }).click();
    await keyboard.press('End');
    await keyboard.type(',\n"name": "orders"');
    await keyboard.press('Control+S');
    await expect
      .poll(async () => String((await kazoo.get('/pool')).data))
      .toBe('{"size":41,"name":"orders"}');
  }

  async function placeKey({ workbench, kazoo }: Scene): Promise<void> {
    await workbench.contextMenu(await workbench.rowByPath('Local', 'providers'), 'Show Hash Ring');
    const headline = () => workbench.webview().locator('h1').innerText();
    await workbench.webview().locator('#key').fill('order-7');
    await expect.poll(headline).toMatch(/order-7\slands on\s10\.0\.0\.[12]/);
    await kazoo.create(provider('10.0.0.3'));
    await expect.poll(headline).toContain('10.0.0.3 joined');
  }

  async function writePlan({ workbench }: Scene): Promise<void> {
    const { page, quickInput } = workbench;
    await workbench.run('ZooKeeper: Plan Capacity (Sizing Wizard)…');
    for (const [step, choice] of [
      'HBase',
      'Kubernetes',
      'One failure',
      'and its config files',
    ].entries()) {
      await quickInput.title(`Plan Capacity (${step + 1}/4)`);
      await page.keyboard.insertText(choice);
      await expect.poll(() => quickInput.active()).toContain(choice);
      await page.keyboard.press('Enter');
    }

    for (const step of [1, 2]) {
      await quickInput.title(`Write Config Files (${step}/2)`);
      await page.keyboard.press('Enter');
    }

    await page.locator('.tab', { hasText: 'PLAN.md' }).waitFor();
    const manifest = join(workbench.workspace, 'hbase.zkconfig/kubernetes.yml');
    expect(await readFile(manifest, 'utf8')).toContain('kind: StatefulSet');
    const countTitles = () =>
      Promise.all(page.frames().map((frame) => frame.locator('.markdown-body h1').first().count()));
    await expect.poll(countTitles).toContain(1);
  }

  it('edits a znode, places a key, and writes a plan’s files', async () => {
    const { workbench } = scene;
    await workbench.statusItem('trunk').waitFor();
    await editZnode(scene);
    await placeKey(scene);
    await writePlan(scene);
    expect(await workbench.notifications.all()).toEqual([]);
    await workbench.notifications.hide();
  });

  drafts('Local', () => scene);
  drafts('Prod', () => production);
  planActions(
    () => scene,
    () => production,
  );
});
