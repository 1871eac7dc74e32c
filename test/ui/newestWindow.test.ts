import { beforeAll, describe } from 'vitest';
import { startKazoo } from '../tools/oracles/kazoo.mjs';
import { isLong } from '../tools/vitest/long';
import { PLAIN_EDITORS } from '../tools/vscode/settings.mjs';
import { startProxy, type Proxy } from '../tools/zookeeper/proxy.mjs';
import { startStandalone } from '../tools/zookeeper/server.mjs';
import { diagnosis } from './applications/diagnosis';
import { plans } from './capacity/plan';
import { localResize } from './operations/rollout';
import { rings } from './rings/ring';
import { ringControls } from './rings/ringControls';
import { ringHeadroom } from './rings/ringHeadroom';
import { ringKeys } from './rings/ringKeys';
import { ringSpeech } from './rings/ringSpeech';
import { cleanUpAfterFailures } from './support/failures';
import { connect, local, openScene, type Scene } from './support/scene';
import { terminal } from './terminal';
import { churn } from './znodes/churn';
import { documents, slowSaves } from './znodes/documents';
import { editing } from './znodes/editing';
import { environments } from './znodes/environments';
import { keyboardFocus } from './znodes/focus';
import { otherSaves } from './znodes/otherSaves';
import { production } from './znodes/production';
import { restored } from './znodes/restored';
import { rows } from './znodes/rows';
import { treeSelection } from './znodes/selection';
import { tree } from './znodes/tree';
import { valueTasks } from './znodes/valueTasks';
import { writeDataFolder } from './znodes/writeDataFolder';

describe('the development build on the newest VS Code', () => {
  let scene: Scene;
  /** Proxy between the *Local* connection and the server. */
  let link: Proxy;
  /** The same window with the server of *Prod* and *Reader*, whose flags would spread to the rest. */
  let guarded: Scene;

  beforeAll(async () => {
    const starting = startStandalone();
    scene = await openScene({
      connections: async (server) => {
        link = await startProxy(server);
        const other = await starting;
        return [
          local(link),
          { ...local(server), id: 'twin', name: 'Twin' },
          {
            id: 'deep',
            name: 'Deep',
            connectString: `${server.connectString}/a/b`,
            readOnly: false,
          },
          { ...local(other), id: 'prod', name: 'Prod', production: true },
          { ...local(other), id: 'reader', name: 'Reader', readOnly: true },
        ];
      },
      settings: PLAIN_EDITORS,
      painted: false,
      viewport: { width: 1400, height: 1000 },
    });
    const server = await starting;
    const kazoo = await startKazoo(server.connectString, { timeoutSeconds: 40 });
    guarded = { ...scene, server, kazoo };
    // An empty server could not be told from the other one.
    await kazoo.create('/established');
    await connect(scene.workbench);
    return async () => {
      link.stop();
      await scene.close();
      await kazoo.close();
      await server.stop();
    };
  });
  cleanUpAfterFailures(() => scene.workbench);

  rings(() => scene);
  ringKeys(() => scene);
  ringHeadroom(() => scene);
  ringSpeech(() => scene);
  slowSaves(
    () => scene,
    () => link,
  );
  documents(() => guarded);
  if (isLong) valueTasks(() => scene);
  production(
    () => guarded,
    () => scene,
  );
  editing(() => scene);
  if (isLong) ringControls(() => scene);
  tree(
    () => scene,
    () => link,
  );
  churn(
    () => scene,
    () => link,
  );
  if (isLong) {
    rows(
      () => scene,
      () => guarded,
    );
  }

  keyboardFocus(
    () => scene,
    () => link,
  );
  treeSelection(() => scene);
  diagnosis(() => scene);
  restored(() => scene);
  if (isLong) localResize(() => scene);
  plans(() => scene);
  terminal(() => scene);
  otherSaves(
    () => scene,
    () => guarded,
  );
  environments(() => guarded);
  writeDataFolder(() => scene);
});
