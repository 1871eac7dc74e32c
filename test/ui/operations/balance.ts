import { beforeAll, describe, expect, it } from 'vitest';
import {
  countSessions,
  STEADY_SERVERS,
  waitForClients,
} from '../../integration/operations/balanceSupport';
import { type Crowd, startCrowd } from '../../tools/crowd/crowd';
import { startSsStandIn } from '../../tools/crowd/ssStandIn';
import { longIt } from '../../tools/longIt';
import { startEnsemble } from '../../tools/zookeeper/server.mjs';
import type { ZkEnsemble } from '../../tools/zookeeper/zkEnsemble.mjs';
import { accessibilityProblems } from '../support/accessibility';
import { checkLayout, measureFirstScreen } from '../support/layout';
import { connect, disconnect, local, type Scene } from '../support/scene';
import { unfold } from '../support/sections';
import { normalizeText } from '../support/text';
import type { Workbench } from '../support/workbench';

/** Replaces the window's connections with one to an ensemble whose first server has no clients. */
export const balance = (scene: () => Scene) =>
  describe('balancing clients', { tags: 'balance' }, () => {
    let workbench: Workbench;
    let ensemble: ZkEnsemble;
    let crowd: Crowd;
    let ss: Awaited<ReturnType<typeof startSsStandIn>>;

    beforeAll(async () => {
      ({ workbench } = scene());
      ensemble = await startEnsemble(3, STEADY_SERVERS);
      await ensemble.servers[0]?.kill();
      await ensemble.leader();
      crowd = await startCrowd('kazoo', ensemble.connectString, 63);
      ss = await startSsStandIn(crowd);
      await ensemble.servers[0]?.restart();
      await crowd.send('lock 0 /locks/report');
      await crowd.send('own 1 /services/orders/app-');
      await crowd.send('read 1 /services 50');
      await crowd.send('watch 1 /missing 30');
      await workbench.closeEditors();
      await workbench.setExtraConnections([{ ...local(ensemble), id: 'uneven', name: 'Uneven' }]);
      await workbench.updateUserSettings({ 'zookeeperWorkbench.ensemble.interval': 2 });
      await workbench.openContainer();
      await connect(workbench, 'Uneven');
      await workbench.inlineAction(workbench.row('Uneven'), 'Show Health');
      return async () => {
        await workbench.closeEditors();
        await disconnect(workbench, 'Uneven');
        await ss.stop();
        await Promise.all([crowd.stop(), ensemble.stop()]);
      };
    });

    const page = () => workbench.webview();
    const button = (name: string) => page().getByRole('button', { name });
    const text = async (selector: string): Promise<string> =>
      normalizeText(await page().locator(selector).innerText()).replace(/\s+/g, ' ');

    longIt('says on a short first screen that the clients are uneven', async () => {
      await expect
        .poll(() => text('[data-tile="clients"]'))
        .toMatch(/^Clients [01] \/ \d+ \/ \d+ uneven$/);
      await page().locator('[data-tile="limit"]').waitFor();
      expect((await measureFirstScreen(workbench)).words).toBeLessThanOrEqual(120);
      await checkLayout(workbench, 'health');
    });

    longIt('names the busiest client by its znode, and counts its watches on request', async () => {
      const id = `0x${(await crowd.sessions())[1]?.id.toString(16)}`;
      await unfold(workbench, 'top');
      await button('Show Znodes').click();
      await expect
        .poll(() => text('table[aria-label="Client"]'))
        .toMatch(
          new RegExp(`63 sessions [\\d.]+ ${id} server \\d [\\d.]+ /services/orders/app-0+`),
        );
      await expect.poll(() => text('table[aria-label="Path"]')).toMatch(/Bytes\/s \/services \d/);
      await button('Count Watches…').click();
      await workbench.modal.getByRole('button', { name: 'Count Watches' }).click();
      await expect.poll(() => text('table[aria-label="Session"]')).toContain(`${id} 127.0.0.1 30`);
    });

    longIt('compares the clients of each server with an even share', async () => {
      await unfold(workbench, 'balance');
      await expect
        .poll(() => text('table[aria-label="Clients by server"]'))
        .toMatch(/Server 1 follower [01] 2\d /);
      await expect.poll(() => accessibilityProblems(workbench)).toEqual([]);
      await checkLayout(workbench, 'health-balance');
    });

    longIt('shows each manual round with its counts and commands', async () => {
      const { quickInput } = workbench;
      const finding = page().locator('[data-rule="clients-unbalanced"]');
      await finding.getByRole('button', { name: 'Rebalance Clients…' }).click();
      await quickInput.option('Show Me the Commands…').waitFor();
      await quickInput.pick('Show Me the Commands…');
      await workbench.modal.getByRole('button', { name: 'Rebalance' }).click();
      await quickInput.title('Round 1 · Clients: 0 /');
      await expect
        .poll(async () => (await quickInput.options()).join())
        .toMatch(/On 127\.0\.0\.1, as root:.*ss -K -t src :\d+ dst /);
      await workbench.screenshot('rebalance-manual');
      await quickInput.cancel();
      await workbench.notifications.find('Rebalancing was canceled.');
      await workbench.notifications.clear();
    });

    it('rebalances from the finding, which then clears', async () => {
      const finding = page().locator('[data-rule="clients-unbalanced"]');
      await finding.getByRole('button', { name: 'Rebalance Clients…' }).click();
      await workbench.quickInput.option('Close Connections for Me…').waitFor();
      await workbench.quickInput.pick('Close Connections for Me…');
      await expect.poll(() => workbench.quickInput.value()).toBe('ssh {host} sudo');
      await workbench.quickInput.fill(ss.prefix);
      await workbench.quickInput.accept();
      await workbench.modal.getByText('Server 1: 0 → about 21').waitFor();
      await workbench.modal.getByRole('button', { name: 'Rebalance' }).click();
      await finding.waitFor({ state: 'detached', timeout: 90_000 });
      await workbench.notifications.find(/Now about even\. Clients: \d+ \/ \d+ \/ \d+/);
      await workbench.notifications.clear();
      await waitForClients(ensemble, [crowd]);
      expect(Math.min(...(await countSessions(ensemble)))).toBeGreaterThanOrEqual(16);
    });
  });
