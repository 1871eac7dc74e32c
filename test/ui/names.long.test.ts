import { expect, it, onTestFinished } from 'vitest';
import { STEADY_SERVERS } from '../integration/operations/balanceSupport';
import { startEnsemble } from '../tools/zookeeper/server.mjs';
import { locateServers } from './health/picture';
import { runInPage } from './support/layout';
import { openWorkbench } from './support/openWorkbench';
import { connect } from './support/scene';

const podOf = (id: number): string => `analytics-production-kafka-cluster-zookeeper-${id - 1}`;
const addressOf = (id: number): string => `${podOf(id)}.headless.data.svc.cluster.local:2181`;

/** Runs in the page. Lists the texts that are cut off. */
const FIND_CLIPPED = `() => [...document.querySelectorAll('h1, .picture strong, .picture .role')]
  .filter((text) => text.scrollWidth > text.clientWidth || text.scrollHeight > text.clientHeight + 1)
  .map((text) => text.textContent)`;

it(
  'keeps the picture still and readable with long host names',
  { tags: 'names', timeout: 300_000 },
  async () => {
    const ensemble = await startEnsemble(3, STEADY_SERVERS);
    onTestFinished(() => ensemble.stop());
    const addressMap = Object.fromEntries(
      ensemble.servers.map(({ id, connectString }) => [addressOf(id), connectString]),
    );
    const connection = {
      id: 'pods',
      name: 'Pods',
      connectString: Object.keys(addressMap).join(),
      addressMap,
    };
    // This leaves the page as much room as it has beside Chat on a laptop.
    const workbench = await openWorkbench({
      viewport: { width: 1040, height: 768 },
      settings: {
        'zookeeperWorkbench.connections': [connection],
        'zookeeperWorkbench.ensemble.interval': 2,
      },
      painted: false,
    });
    onTestFinished(() => workbench.close());
    await workbench.openContainer();
    await connect(workbench, 'Pods');
    await workbench.contextMenu(workbench.row('Pods'), 'Show Health');
    const page = workbench.webview();
    await page.locator('.verdict[data-tone="healthy"]').waitFor();
    const places = await locateServers(workbench);

    const leader = await ensemble.leader();
    const followers = ensemble.servers.filter((server) => server !== leader);
    for (const [at, server] of followers.entries()) {
      await server.kill();
      await expect
        .poll(() => page.locator('h1').innerText(), { timeout: 60_000 })
        .toContain(at === 0 ? `${podOf(server.id)} is out` : 'No quorum');
      await page
        .locator('[data-mark="down"]', { hasText: `${podOf(server.id)} Server ${server.id}` })
        .waitFor();
      await workbench.screenshot(`names-${at + 1}-down`);
      expect(await locateServers(workbench)).toEqual(places);
      expect(await runInPage(workbench, FIND_CLIPPED)).toEqual([]);
    }
  },
);
