import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { longIt } from '../../tools/vitest/longIt';
import type { ZkEnsemble } from '../../tools/zookeeper/zkEnsemble.mjs';
import { accessibilityProblems, COLOR_RULES } from '../support/accessibility';
import { checkLayout } from '../support/layout';
import type { Scene } from '../support/scene';
import { unfold } from '../support/sections';
import { recordSpeech } from '../support/speech';
import { normalizeText } from '../support/text';
import { OTHER_THEMES } from '../support/themes';
import type { Workbench } from '../support/workbench';

interface HealthScene extends Pick<Scene, 'workbench' | 'kazoo'> {
  readonly ensemble: ZkEnsemble;
}

declare function getComputedStyle(
  element: unknown,
  pseudo: string,
): { readonly backgroundImage: string };

const PLAN = 'live.zkplan.json';
/** The tab icon's colors in light and dark themes. */
const GREEN = /#388a34|#89d185/;
const YELLOW = /#915100|#cca700/;

/**
 * Runs in a shared window that is connected to a three-server ensemble, whose third server allows
 * only `srvr`. It leaves servers killed.
 */
export const healthPage = (scene: () => HealthScene) =>
  describe('the Health page', { tags: 'health' }, () => {
    let workbench: Workbench;

    beforeAll(async () => {
      ({ workbench } = scene());
      await workbench.closeEditors();
      await workbench.updateUserSettings({ 'zookeeperWorkbench.ensemble.interval': 2 });
      await workbench.page.setViewportSize({ width: 1500, height: 1000 });
      await workbench.openContainer();
    });

    const page = () => workbench.webview();
    const button = (name: string | RegExp) => page().getByRole('button', { name });
    const text = async (selector: string): Promise<string> =>
      normalizeText(await page().locator(selector).innerText()).replace(/\s+/g, ' ');
    const finding = (rule: string) => page().locator(`[data-rule="${rule}"]`);
    const charts = () => page().locator('figure:not(.hidden)');
    const status = () => workbench.statusItem('Local Health');

    it('opens with one click on a connection, and leads with the verdict', async () => {
      await workbench.inlineAction(workbench.row('Local'), 'Show Health');
      await page().locator('h1').waitFor();
      const listSpoken = await recordSpeech(page());
      await expect.poll(() => text('h1')).toMatch(/^Local: ZooKeeper is working\./);
      await expect
        .poll(listSpoken)
        .toEqual([expect.stringMatching(/^Local: ZooKeeper is working\./)]);
      await expect
        .poll(() => text('[data-tile="quorum"]'))
        .toBe('Quorum 3 of 3 survives 1 failure');
      await expect.poll(() => page().locator('.tiles > div').count()).toBe(4);
      await button('Read Server Logs').waitFor();
      await expect
        .poll(() => text('.setting'))
        .toMatch(/4lw\.commands\.whitelist in zoo\.cfg.* srvr,ruok,mntr/);
      await unfold(workbench, 'gaps');
      await expect
        .poll(() => text('[data-section="gaps"]'))
        .toContain('The znodes were not scanned.');
    });

    it('scans on request, and reveals the znode of a finding', async () => {
      const { kazoo } = scene();
      await kazoo.create('/large', 'x'.repeat(1_000_000));
      await button('Scan Znodes').click();
      // The worst finding starts unfolded.
      await finding('large-value').getByRole('button', { name: '/large' }).waitFor();
      await finding('large-value').locator('summary').click();
      await finding('large-value')
        .getByRole('button', { name: '/large' })
        .waitFor({ state: 'hidden' });
      await finding('large-value').locator('summary').click();
      await finding('large-value').getByRole('button', { name: '/large' }).click();
      const selected = workbench.sideBar.root.locator('.monaco-list-row.selected');
      await expect.poll(() => selected.innerText()).toContain('large');
      await workbench.tab('Local Health').click();
      await expect
        .poll(() => text('.verdict'))
        .toMatch(/^. Local: The value of \/large is .* znodes scanned at/);
      await kazoo.delete('/large');
      await button('Scan Znodes').click();
      await finding('large-value').waitFor({ state: 'detached' });
    });

    longIt('diagnoses an application, with one command per table', async () => {
      const { kazoo } = scene();
      const created: string[] = [];
      const create = async (path: string, value = ''): Promise<void> => {
        await kazoo.create(path, value);
        created.unshift(path);
      };

      for (const table of ['events', 'users']) {
        const replica = `/${table}/replicas/r1`;
        for (const child of ['', '/log', '/columns', '/replicas']) {
          await create(`/${table}${child}`);
        }

        await create(`/${table}/metadata`, 'metadata format version: 1');
        for (const child of ['', '/host', '/columns', '/metadata', '/log_pointer']) {
          await create(replica + child);
          await create(`/${table}/replicas/r2${child}`);
        }

        await create(`/${table}/replicas/r2/is_active`);
        await kazoo.set(
          `/${table}/replicas/r2/host`,
          `host: ch-2\ntcp_port: 9000\ndatabase: shop\ntable: ${table}\n`,
        );
        await kazoo.set(
          `${replica}/host`,
          `host: ch-1\ntcp_port: 9000\ndatabase: shop\ntable: ${table}\n`,
        );
      }

      await button('Scan Znodes').click();
      const inactive = finding('replica-inactive');
      await unfold(workbench, 'clickhouse/replica-inactive');
      // The scan has one finding for both tables, until the tree takes over with one for each.
      await expect
        .poll(async () =>
          (await inactive.locator('code').allInnerTexts())
            .flatMap((code) => code.split(';\n'))
            .sort(),
        )
        .toEqual(['events', 'users'].map((table) => `SYSTEM RESTART REPLICA "shop"."${table}"`));
      await expect
        .poll(() => inactive.locator('summary strong').allInnerTexts())
        .toEqual([expect.stringContaining('ClickHouse replica r1 is inactive')]);
      for (const path of created) await kazoo.delete(path);
      await button('Scan Znodes').click();
      await expect.poll(() => inactive.count()).toBe(0);
    });

    longIt('shows one row per rule, with readable links, and stays short', async () => {
      const { kazoo } = scene();
      const folder = '/dubbo/shop.Cart/providers';
      const urls = [1, 2, 3, 4].map(
        (host) => `dubbo://10.0.0.${host}:20880/shop.Cart?side=provider`,
      );
      const providers = urls.map((url) => `${folder}/${encodeURIComponent(url)}`);
      // Without a consumer, the providers could be leftovers, which are only information.
      const consumers = '/dubbo/shop.Cart/consumers';
      const consumer = `${consumers}/${encodeURIComponent('consumer://10.0.0.9/shop.Cart?side=consumer')}`;
      const paths = ['/dubbo', '/dubbo/shop.Cart', folder, ...providers, consumers, consumer];
      for (const path of paths) await kazoo.create(path, '', { ephemeral: path === consumer });
      await kazoo.create('/large', 'x'.repeat(1_000_000));
      await button('Scan Znodes').click();
      await finding('large-value').waitFor();
      const row = finding('provider-persistent');
      await expect.poll(() => row.locator('.count').allInnerTexts()).toEqual(['+3 more']);
      await page()
        .locator('details[open] > summary')
        .evaluateAll((all: { click(): void }[]) => all.forEach((one) => one.click()));
      await row.locator('summary').click();
      await row.getByRole('button', { name: `${folder}/dubbo://10.0.0.4:20880` }).waitFor();
      for (const shared of ['not ephemeral', 'Register with ephemeral znodes']) {
        expect(await row.getByText(shared).count()).toBe(1);
      }

      await checkLayout(workbench, 'health-crowded');
      for (const path of ['/large', ...paths.toReversed()]) await kazoo.delete(path);
      await button('Scan Znodes').click();
      await row.waitFor({ state: 'detached' });
    });

    longIt('charts the metrics as samples arrive, and hides charts without data', async () => {
      const { kazoo } = scene();
      const values = (chart: string) => text(`[data-chart="${chart}"] .values`);
      await unfold(workbench, 'charts');
      await page().locator('[data-chart="writes"]').scrollIntoViewIfNeeded();
      await expect
        .poll(
          async () => {
            for (let i = 0; i < 20; i++) await kazoo.set('/load', String(i));
            return values('writes');
          },
          { interval: 200 },
        )
        .toMatch(/^all: [\d.]*[1-9][\d.]*\/s/);
      await expect.poll(() => values('znodes')).toMatch(/^Server 1★?: \d+/);
      expect(await page().locator('[data-chart="elections"]').isVisible()).toBe(false);
    });

    longIt('moves the crosshair between samples by keyboard', async () => {
      const chart = page().getByRole('slider', { name: /^Connections/ });
      const crosshairs = () => charts().locator('.hair:not(.hidden)').count();
      await chart.focus();
      await workbench.page.keyboard.press('End');
      await expect.poll(() => chart.getAttribute('aria-valuetext')).toMatch(/: \S+:\d+ \d+, /);
      // A chart appears when its first data arrives.
      await expect.poll(async () => (await charts().count()) - (await crosshairs())).toBe(0);
      await workbench.page.keyboard.press('Escape');
      await expect.poll(crosshairs).toBe(0);
    });

    longIt('checks the ensemble against a plan, updates it, and follows its changes', async () => {
      const file = join(workbench.workspace, PLAN);
      const plan = JSON.stringify({ version: 2, ensemble: { voters: 5 } });
      await writeFile(file, plan);
      const readScroll = () => page().locator('body').evaluate('scrollY');
      await unfold(workbench, 'charts');
      await charts().last().scrollIntoViewIfNeeded();
      await expect.poll(readScroll).toBeGreaterThan(0);
      await workbench.openFile(PLAN);
      await button('Check Ensemble').click();
      await workbench.quickInput.pick('Local');
      await page().getByText(`compared with ${PLAN}`).waitFor();
      await expect.poll(readScroll).toBe(0);
      await finding('ensemble-too-small').first().waitFor();
      await button('Set ensemble.voters to 3 in the Plan').click();
      await workbench.tab(PLAN).and(workbench.page.locator('.dirty.active')).waitFor();
      await workbench.run('File: Save');
      // The file changes before VS Code has finished saving, so wait for the tab.
      await workbench.tab(PLAN).and(workbench.page.locator(':not(.dirty)')).waitFor();
      expect(await readFile(file, 'utf8')).toMatch(/"voters": ?3/);
      await workbench.tab(PLAN).click({ button: 'middle' });
      await workbench.tab(PLAN).waitFor({ state: 'detached' });
      await expect.poll(() => text('.verdict')).toContain(`compared with ${PLAN}`);
      await button(/^Set ensemble.voters/).waitFor({ state: 'detached' });
      await writeFile(file, '{');
      await page().getByText(`${PLAN} cannot be used`).waitFor();
      await writeFile(file, plan);
      await page().getByText(`${PLAN} cannot be used`).waitFor({ state: 'detached' });
      await unfold(workbench, 'limits');
      await button('Compare with Plan…').click();
      await workbench.quickInput.title('Compare with Plan');
      await workbench.quickInput.pick('No plan');
      await expect.poll(() => text('.verdict')).not.toContain(PLAN);
    });

    longIt('exports the collected samples as CSV', async () => {
      const file = join(workbench.workspace, 'samples.csv');
      await button('Export CSV…').click();
      await workbench.quickInput.title('Export Samples');
      await workbench.quickInput.saveFile('zookeeper-local-', file);
      const saved = await workbench.notifications.find('The samples were saved to samples.csv.');
      await saved.getByRole('button', { name: 'Open' }).waitFor();
      const lines = (await readFile(file, 'utf8')).split('\n');
      expect(lines[0]).toMatch(/^time,server,role,events,writes \(1\/s\),/);
      expect(lines.length).toBeGreaterThan(3);
      await workbench.notifications.clear();
    });

    it('shows the verdict in its tab and the status bar while it is hidden', async () => {
      const tab = workbench.tab('Local Health');
      const iconColor = async (): Promise<string | undefined> => {
        const image = await tab
          .locator('.monaco-icon-label')
          .evaluate((label) => getComputedStyle(label, '::before').backgroundImage);
        const svg = atob(/base64,([^"]*)/.exec(decodeURIComponent(image))?.[1] ?? '');
        return /stroke="(.*?)"/.exec(svg)?.[1];
      };

      await workbench.run('File: New Untitled Text File');
      await tab.and(workbench.page.locator(':not(.active)')).waitFor();
      await status().locator('.codicon-pass').waitFor();
      await expect.poll(iconColor).toMatch(GREEN);
      const leader = await scene().ensemble.leader();
      await leader.kill();
      await status().locator('.codicon-warning').waitFor();
      await expect.poll(iconColor).toMatch(YELLOW);
      await status().click();
      await expect
        .poll(() => text('h1'))
        .toMatch(new RegExp(`^(No answer from )?${leader.connectString}`));
      await finding('quorum-at-risk').getByRole('list', { name: 'Next steps' }).waitFor();
    });

    longIt('shows the new leader after the leader was killed', async () => {
      const { id } = await scene().ensemble.leader();
      await expect
        .poll(() => text('[data-tile="quorum"]'))
        .toMatch(/^Quorum 2 of 3 (cannot|may not) survive another failure$/);
      await unfold(workbench, 'events');
      await expect
        .poll(() => text('[data-section="events"]'))
        .toMatch(new RegExp(`server ${id} .*leader`));
      expect(await finding('quorum-lost').count()).toBe(0);
    });

    longIt('names a lost quorum on a page that is opened afterward', async () => {
      await (await scene().ensemble.leader()).kill();
      await finding('quorum-lost')
        .getByText(/Affected: servers \d, \d\./)
        .waitFor();
      await workbench.closeEditors();
      await workbench.contextMenu(workbench.row('Local'), 'Show Health');
      await expect.poll(() => text('h1')).toMatch(/^No quorum/);
      await button('Read Server Logs').waitFor();
      await expect
        .poll(() => text('[data-tile="quorum"]'))
        .toMatch(/^Quorum Lost writes are not possible/);
      await finding('quorum-lost').getByRole('list', { name: 'Next steps' }).waitFor();
      await checkLayout(workbench, 'health-broken');
      await finding('quorum-lost').locator('summary').click();
      await unfold(workbench, 'zookeeper/quorum-lost');
    });

    longIt('reads the logs, shows the cause and remembers the command', async () => {
      const log = join(import.meta.dirname, '../../fixtures/logs/no-myid.log.gz');
      await workbench.run('ZooKeeper: Read Server Logs…');
      await workbench.quickInput.pick('docker logs --tail 5000 CONTAINER');
      await expect.poll(() => workbench.quickInput.message()).toContain('Enter a command');
      await workbench.quickInput.fill(`gzip -dc '${log}'`);
      await workbench.quickInput.accept();
      await expect.poll(() => text('body')).toContain('myid');
      expect(await workbench.userSettings()).toContain('"logCommand"');
    });

    longIt('renders without accessibility violations', async () => {
      await unfold(
        workbench,
        'zookeeper/quorum-lost',
        'servers',
        'claims',
        'gaps',
        'charts',
        'latest',
      );
      await page().getByRole('region', { name: 'Latest values' }).waitFor();
      await expect.poll(() => accessibilityProblems(workbench)).toEqual([]);
    });

    for (const theme of OTHER_THEMES) {
      it(`renders without contrast violations: ${theme}`, async () => {
        await workbench.setTheme(theme);
        await expect.poll(() => accessibilityProblems(workbench, COLOR_RULES)).toEqual([]);
      });
    }

    longIt('has no overlapping or clipped text when unfolded', async () => {
      await checkLayout(workbench, 'health-unfolded');
    });

    longIt('says so when the last server dies while it watches', async () => {
      await Promise.all(scene().ensemble.servers.map((server) => server.kill()));
      await expect.poll(() => text('h1')).toMatch(/^Nothing answers at /);
      await button('Read Server Logs').waitFor();
      await status().locator('.codicon-error').waitFor();
    });

    it('takes its verdict out of the status bar when it closes', async () => {
      await status().waitFor();
      await workbench.closeEditors();
      await status().waitFor({ state: 'detached' });
      await workbench.page.setViewportSize({ width: 1500, height: 900 });
      await workbench.openContainer();
    });
  });
