import { beforeAll, describe, expect, it } from 'vitest';
import {
  countSessions,
  STEADY_SERVERS,
  waitForClients,
} from '../../integration/operations/balanceSupport';
import { type Crowd, startCrowd } from '../../tools/crowd/crowd';
import { startSsStandIn } from '../../tools/crowd/ssStandIn';
import { longIt } from '../../tools/vitest/longIt';
import { startEnsemble } from '../../tools/zookeeper/server.mjs';
import type { ZkEnsemble } from '../../tools/zookeeper/zkEnsemble.mjs';
import { expectTruePicture, locateServers } from '../health/picture';
import { accessibilityProblems } from '../support/accessibility';
import { checkLayout, runInPage } from '../support/layout';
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

    it('draws each server amid its clients, above the first finding', async () => {
      const size = workbench.page.viewportSize();
      await workbench.page.setViewportSize({ width: 1366, height: 768 });
      const [first] = await expectTruePicture(workbench, ensemble);
      expect(first).toMatch(/^Server 1 follower [01] client/);
      expect(await page().getByRole('list', { name: 'Clients by server' }).ariaSnapshot()).toMatch(
        /Server 1[^]*follower [01] client[^]*leader \d+ clients/,
      );
      await page().locator('[data-rule="clients-unbalanced"]').waitFor();
      const spareHeight = `() =>
        innerHeight - document.querySelector('[data-rule]').getBoundingClientRect().bottom`;
      expect(await runInPage<number>(workbench, spareHeight)).toBeGreaterThan(0);
      if (size) await workbench.page.setViewportSize(size);
    });

    longIt('says on a short first screen that the clients are uneven', async () => {
      await expect
        .poll(() => text('[data-tile="clients"]'))
        .toMatch(/^Clients 6\d uneven = 1 client Server 1 /);
      await page().locator('[data-tile="limit"]').waitFor();
      await expect.poll(() => accessibilityProblems(workbench)).toEqual([]);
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

    it('rebalances from the finding, with the picture in view', async () => {
      const finding = page().locator('[data-rule="clients-unbalanced"]');
      await finding.getByRole('button', { name: 'Rebalance Clients…' }).click();
      await workbench.quickInput.option('Close Connections for Me…').waitFor();
      await workbench.quickInput.pick('Close Connections for Me…');
      await expect.poll(() => workbench.quickInput.value()).toBe('ssh {host} sudo');
      await workbench.quickInput.fill(ss.prefix);
      await workbench.quickInput.accept();
      await workbench.modal.getByText('Server 1: 0 → 16 to 26').waitFor();
      const scrollDown = `() => {
        document.body.style.paddingBottom = '100vh';
        scrollTo(0, 400);
        return scrollY;
      }`;
      expect(await runInPage(workbench, scrollDown)).toBe(400);
      await workbench.modal.getByRole('button', { name: 'Rebalance' }).click();
      await expect.poll(() => runInPage(workbench, '() => scrollY')).toBe(0);
      await finding.waitFor({ state: 'detached', timeout: 90_000 });
      await workbench.notifications.find('The load is now about even.');
      await workbench.notifications.clear();
      await waitForClients(ensemble, [crowd]);
      expect(Math.min(...(await countSessions(ensemble)))).toBeGreaterThanOrEqual(16);
      await expectTruePicture(workbench, ensemble);
    });

    it('keeps each server in its place when the leader stops, and then the quorum', async () => {
      const places = await locateServers(workbench);
      const leader = await ensemble.leader();
      await leader.kill();
      const successor = await ensemble.leader();
      await waitForClients(ensemble, [crowd]);
      const drawn = await expectTruePicture(workbench, ensemble);
      expect(drawn[successor.id - 1]).toContain('leader');
      expect(await locateServers(workbench)).toEqual(places);
      await workbench.screenshot('picture-leader-stopped');

      await successor.kill();
      await page().getByRole('heading', { name: 'No quorum' }).waitFor();
      await expectTruePicture(workbench, ensemble);
      expect(await locateServers(workbench)).toEqual(places);
      await workbench.screenshot('picture-no-quorum');
    });

    longIt(
      'follows a rolling restart, in the same places',
      async () => {
        const places = await locateServers(workbench);
        await Promise.all(ensemble.servers.map((server) => server.restart()));
        await waitForClients(ensemble, [crowd]);
        await expectTruePicture(workbench, ensemble);
        await expect.poll(() => text('[data-tile="quorum"]')).toContain('3 of 3');
        const leader = await ensemble.leader();
        const heading = (name: string) =>
          page().getByRole('heading', { name }).waitFor({ timeout: 90_000 });
        await workbench.contextMenu(workbench.row('Uneven'), 'Manage Servers', 'Rolling Restart…');
        await workbench.quickInput.pick('Guide Me…');
        await workbench.modal.getByRole('button', { name: 'Restart', exact: true }).click();
        const followers = ensemble.servers.filter((server) => server !== leader);
        for (const [at, server] of [...followers, leader].entries()) {
          await heading(`Restart server ${server.id}`);
          await server.kill();
          await ensemble.leader();
          await waitForClients(ensemble, [crowd]);
          await expectTruePicture(workbench, ensemble);
          expect(await locateServers(workbench)).toEqual(places);
          await workbench.screenshot(`picture-restart-${at + 1}`);
          await server.restart();
          // A rollout watches the servers after its first step and after its last.
          if (at !== 1) await button('Continue Now').click({ timeout: 60_000 });
        }

        await heading('Uneven: the restart is complete');
        const drawn = await expectTruePicture(workbench, ensemble);
        expect(drawn[leader.id - 1]).toMatch(/ follower [01] client/);
        expect(await locateServers(workbench)).toEqual(places);
        await workbench.screenshot('picture-restarted');

        // The green result must not hide a later outage.
        await Promise.all(followers.map((server) => server.kill()));
        await heading('No quorum');
      },
      300_000,
    );
  });
