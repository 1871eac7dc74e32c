import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { bytes, closeAll, connected, path } from '../integration/engineSupport';
import { pickLoopbackHost, startPlannedServer } from '../tools/zookeeper/plannedServer';
import { cleanUpAfterFailures } from './support/failures';
import { listBrokenNumbers, runInPage } from './support/layout';
import { openWorkbench } from './support/openWorkbench';
import type { Workbench } from './support/workbench';

/** The default Solr plan has this many znodes, and its headline promises ten times as many. */
const PLANNED_ZNODES = 1_400;
const SLOW = { timeout: 60_000 };

describe('from a plan to Health', { tags: 'deploy', timeout: 300_000 }, () => {
  let workbench: Workbench;

  beforeAll(async () => {
    const workspace = await mkdtemp(join(tmpdir(), 'zkw-deploy-'));
    const settings = { 'zookeeperWorkbench.ensemble.interval': 2 };
    workbench = await openWorkbench({ workspace, settings, painted: false });
    return () => workbench.close().finally(() => rm(workspace, { recursive: true }));
  }, 300_000);
  cleanUpAfterFailures(() => workbench);

  async function answer(title: string, typed?: string): Promise<void> {
    await workbench.quickInput.title(title);
    if (typed !== undefined) await workbench.quickInput.fill(typed);
    await workbench.page.keyboard.press('Enter');
  }

  /** Answers the wizard, and returns to the plan's page. */
  async function planAndWrite(hosts: readonly string[]): Promise<void> {
    const { page, quickInput } = workbench;
    await workbench.run('ZooKeeper: Plan Capacity (Sizing Wizard)…');
    for (const [at, choice] of [
      'Solr',
      'Machines',
      'One failure',
      'and its config files',
    ].entries()) {
      await quickInput.title(`Plan Capacity (${at + 1}/4)`);
      await quickInput.fill(choice);
      await expect.poll(() => quickInput.active()).toContain(choice);
      await page.keyboard.press('Enter');
    }

    await answer('Write Config Files (1/3)');
    await answer('Write Config Files (2/3)', hosts.join(', '));
    await answer('Write Config Files (3/3)');
    await page.locator('.tab', { hasText: 'PLAN.md' }).click({ button: 'middle' });
    await expect.poll(() => page.locator('iframe.webview:visible').count()).toBe(1);
  }

  async function expectWholeNumbersWhenNarrow(): Promise<void> {
    const names = workbench.webview().locator('.picture strong');
    await expect
      .poll(() => names.allTextContents())
      .toEqual(Array(3).fill(expect.stringMatching(/^127\./)));
    const pageWidth = () => runInPage<number>(workbench, '() => innerWidth');
    const margin = (workbench.page.viewportSize()?.width ?? 0) - (await pageWidth());
    for (let width = 400; width >= 280; width -= 20) {
      await workbench.page.setViewportSize({ width: margin + width, height: 800 });
      await expect.poll(pageWidth).toBe(width);
      expect(await listBrokenNumbers(workbench), `${width} px`).toEqual([]);
      if (width === 360) await workbench.screenshot('deploy-narrow');
    }
  }

  it('offers the plan’s hosts, and warns only near the headline’s load', async () => {
    const { page, quickInput } = workbench;
    const hosts = [1, 2, 3].map(pickLoopbackHost);
    await planAndWrite(hosts);
    await workbench.webview().locator('.verdict', { hasText: '10× today' }).waitFor();

    const files = join(workbench.workspace, 'solr.zkconfig');
    const servers = await Promise.all(
      hosts.map((host, at) => startPlannedServer(files, at + 1, host)),
    );
    for (const { ask } of servers) await expect.poll(() => ask('srvr'), SLOW).toContain('Mode: ');

    const connectString = hosts.map((host) => `${host}:2181`).join();
    const { client } = await connected(connectString);
    onTestFinished(closeAll);
    let batches = 0;
    // One transaction holds many znodes, so that the write rate stays within the plan.
    const growTo = async (factor: number): Promise<void> => {
      for (; batches < factor; batches++) {
        const paths = Array.from({ length: PLANNED_ZNODES }, (_, at) =>
          path(`/${batches}${at ? `/${at}` : ''}`),
        );
        await client.transaction(paths.map((path) => ({ type: 'create', path, data: bytes('') })));
      }
    };

    await growTo(2);
    await workbench.webview().getByRole('button', { name: 'Check Ensemble' }).click();
    await quickInput.title('Add Connection');
    expect(await quickInput.value()).toBe(connectString);
    await page.keyboard.press('Enter');
    await expect.poll(() => quickInput.active(), SLOW).toMatch(/Open .*Health/);
    await page.keyboard.press('Enter');
    await page.locator('.tab.active', { hasText: 'Health' }).waitFor();

    const health = workbench.webview();
    const finding = health.locator('[data-rule="plan-exceeded"]', {
      hasText: `${PLANNED_ZNODES} planned`,
    });
    await finding.waitFor({ ...SLOW, state: 'attached' });
    await health.locator('.verdict[data-tone="healthy"]').waitFor(SLOW);
    await workbench.screenshot('deploy-covered');

    await growTo(11);
    await health
      .locator('.verdict[data-tone="warning"]', { hasText: /Znodes: .* measured/ })
      .waitFor(SLOW);
    await workbench.screenshot('deploy-exceeded');
    await expectWholeNumbersWhenNarrow();
  });
});
