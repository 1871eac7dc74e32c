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
      connections: (server) => [
        { ...local(server), id: 'twin', name: 'Twin' },
        // The editing journey expects this row, but never connects it.
        { ...local(server), id: 'prod', name: 'Prod' },
      ],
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
  });
});
