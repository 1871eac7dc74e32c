import { beforeAll, describe } from 'vitest';
import { PLAIN_EDITORS } from '../tools/vscode/settings.mjs';
import { cleanUpAfterFailures } from './support/failures';
import { delayExtensionHost } from './support/remoteDelay';
import { local, openScene, type Scene } from './support/scene';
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
});
