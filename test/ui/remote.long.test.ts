import { beforeAll, describe, expect, it } from 'vitest';
import { PLAIN_EDITORS } from '../tools/vscode/settings.mjs';
import { cleanUpAfterFailures } from './support/failures';
import { delayExtensionHost } from './support/remoteDelay';
import { connect, local, openScene, type Scene } from './support/scene';
import { editing } from './znodes/editing';
import { typingWhileSaving } from './znodes/typingWhileSaving';

describe('with 160 ms between the window and the extension host', { tags: 'editing' }, () => {
  let scene: Scene;

  beforeAll(async () => {
    scene = await openScene({
      connections: (server) => [{ ...local(server), id: 'twin', name: 'Twin' }],
      settings: PLAIN_EDITORS,
      painted: false,
      viewport: { width: 1400, height: 1000 },
    });
    await delayExtensionHost(scene.workbench.page, 160);
    return () => scene.close();
  });
  cleanUpAfterFailures(() => scene.workbench);

  typingWhileSaving(() => scene);
  editing(() => scene);

  it('does not store a value whose first keys went to the box before it', async () => {
    const { workbench, kazoo } = scene;
    const { page, quickInput } = workbench;
    await connect(workbench, 'Twin');
    await workbench.contextMenu(await workbench.rowByPath('Twin'), 'New Znode…');
    await quickInput.title('New Znode in /');
    await page.keyboard.type('hasty\n1');
    await quickInput.title('(2/2)');
    await page.keyboard.type('23\n');
    const readOutcome = async (): Promise<string> =>
      (await kazoo.children('/')).includes('hasty')
        ? String((await kazoo.get('/hasty')).data)
        : quickInput.message();
    // If the key reaches the extension host in time, it is passed on instead.
    await expect.poll(readOutcome).toMatch(/^123$|before this box opened is missing/);
    if (await quickInput.widget.isVisible()) await quickInput.escape();
  });

  it('does not take the focus back after a delete during a long refresh', async () => {
    const { workbench, kazoo } = scene;
    const { page, quickInput, sideBar } = workbench;
    // A refresh takes one round trip for each open level.
    const levels = ['a', 'b', 'c', 'd', 'e', 'f', 'g'];
    for (const name of ['first', 'second', 'third']) {
      await kazoo.create(`/${levels.join('/')}/${name}`, '', { makepath: true });
    }

    await connect(workbench, 'Twin', 'a');
    for (const at of levels.keys()) await sideBar.expand('Twin', ...levels.slice(0, at + 1));
    await sideBar.click('Twin', ...levels, 'first');
    await workbench.editor('first').waitFor();
    await page.keyboard.press('Delete');
    await quickInput.question();
    await kazoo.create('/a/new');
    await page.keyboard.press('Enter');
    await quickInput.closed();
    await page.keyboard.press('F1');
    await expect.poll(() => quickInput.value()).toBe('>');
    await workbench.row('second').and(page.locator('.selected')).waitFor();
    await workbench.row('first').waitFor({ state: 'detached' });
    await page.keyboard.type('abc');
    expect(await quickInput.value()).toBe('>abc');

    await quickInput.cancel();
    await page.keyboard.press('Delete');
    expect(await quickInput.question()).toContain('/g/second?');
  });
});
