import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { queryLocalStatus } from '../../../src/services/capacity/local/serverStatus';
import { STEADY_SERVERS } from '../../integration/operations/balanceSupport';
import { isLong } from '../../tools/long';
import { startEnsemble } from '../../tools/zookeeper/server.mjs';
import { accessibilityProblems } from '../support/accessibility';
import { Dialog } from '../support/dialog';
import { checkLayout } from '../support/layout';
import { connect, disconnect, local, type Scene } from '../support/scene';
import { unfold } from '../support/sections';
import type { Workbench } from '../support/workbench';

function findParts(current: () => Workbench) {
  const section = () => current().webview().locator('.rollout');
  const button = (name: string) => section().getByRole('button', { name, exact: true });
  const heading = (name: string | RegExp, timeout = 60_000) =>
    section().getByRole('heading', { name }).waitFor({ timeout });
  const claims = () => current().webview().locator('[data-section="claims"]');
  const quorumWarning = () => current().webview().locator('[data-rule="quorum-at-risk"]');
  const confirm = async (expected: RegExp, action: string): Promise<void> => {
    const dialog = await Dialog.find(current().page);
    expect(await dialog.text()).toMatch(expected);
    await current().modal.getByRole('button', { name: action, exact: true }).click();
    await current().modal.filter({ hasText: expected }).waitFor({ state: 'detached' });
  };

  return { section, button, heading, claims, quorumWarning, confirm };
}

export const rollout = (scene: () => Pick<Scene, 'workbench'>) =>
  describe('rolling restarts', { tags: 'rollout' }, () => {
    let workbench: Workbench;

    beforeAll(async () => {
      ({ workbench } = scene());
      await workbench.closeEditors();
      await workbench.setExtraConnections([]);
      await workbench.openContainer();
      return () => workbench.closeEditors();
    });

    const { section, button, heading, claims, quorumWarning, confirm } = findParts(() => workbench);

    it('restarts the sandbox, the leader last, and offers to rebalance', async () => {
      await workbench.run('ZooKeeper: Start Sandbox');
      await workbench.row('inventory-1').waitFor();
      await workbench.contextMenu(workbench.row('Sandbox'), 'Show Health (Monitor)');
      await unfold(workbench, 'charts');
      const top = async () => (await workbench.webview().locator('h1').first().boundingBox())?.y;
      await claims().scrollIntoViewIfNeeded();
      expect(await top()).toBeLessThan(0);
      await workbench.contextMenu(workbench.row('Sandbox'), 'Server', 'Rolling Restart…');
      await confirm(/3\. Restart server 3 · 127\.0\.0\.1 · leader/, 'Restart');
      await heading('Sandbox: rolling restart');
      expect(await top()).toBeGreaterThan(0);
      await heading('Sandbox: the restart is complete');
      expect(await section().locator('[data-phase="done"]').count()).toBe(3);
      expect((await section().locator('.tiles').innerText()).replace(/\s+/g, ' ')).toMatch(
        /^Duration [\d.]+ s Leader changes 1 Longest time without a leader ([\d.]+ m?s|none observed)/,
      );
      const page = workbench.webview();
      expect(await page.getByRole('heading', { level: 1 }).count()).toBe(1);
      expect(await page.getByRole('button').allInnerTexts()).toEqual([
        'Rebalance Clients…',
        'Back to Health',
      ]);
      await checkLayout(workbench, 'rollout-done');
      await expect.poll(() => accessibilityProblems(workbench)).toEqual([]);
      await button('Rebalance Clients…').click();
      await confirm(/even out the servers/, 'More Options…');
      await workbench.quickInput.option('Balance Request Rates Instead').waitFor();
      await workbench.quickInput.cancel();
      await button('Back to Health').click();
      await section().waitFor({ state: 'detached' });
      await claims().waitFor();
      expect(await quorumWarning().count()).toBe(0);
      await workbench.closeEditors();
      await workbench.run('ZooKeeper: Stop Sandbox');
      await workbench.row('Sandbox').waitFor({ state: 'detached' });
    }, 120_000);

    if (!isLong) return;

    it('guides through a restart of real servers, stops at a failure, and continues', async () => {
      const ensemble = await startEnsemble(3, STEADY_SERVERS);
      try {
        const leader = await ensemble.leader();
        const [first, second] = ensemble.servers.filter((server) => server !== leader);
        if (!first || !second) throw new Error('no followers');
        const turnOf = (server: typeof leader, timeout = 90_000) =>
          heading(`Restart server ${ensemble.servers.indexOf(server) + 1}`, timeout);
        const watchOf = (subject: string) =>
          section().getByText(`Checking that ${subject} up`).waitFor({ timeout: 60_000 });
        await workbench.setExtraConnections([{ ...local(ensemble), id: 'real', name: 'Real' }]);
        await workbench.updateUserSettings({ 'zookeeperWorkbench.ensemble.interval': 2 });
        await connect(workbench, 'Real');
        await workbench.contextMenu(workbench.row('Real'), 'Server', 'Rolling Restart…');
        await workbench.quickInput.option('Guide Me…').waitFor();
        await workbench.quickInput.accept();
        await confirm(/Restart the servers one at a time\?/, 'Restart');
        await turnOf(first);
        await checkLayout(workbench, 'rollout-guided');
        await expect.poll(() => accessibilityProblems(workbench)).toEqual([]);

        // Health notices the absence, but doesn't warn about it.
        await unfold(workbench, 'claims');
        await first.kill();
        await claims().locator('[data-tone="error"]').first().waitFor();
        expect(await quorumWarning().count()).toBe(0);
        await first.restart();
        await watchOf(`server ${ensemble.servers.indexOf(first) + 1} stays`);
        await checkLayout(workbench, 'rollout-watch');
        await turnOf(second);

        await first.kill();
        await heading('Real: stopped before the end');
        await quorumWarning().waitFor();
        await checkLayout(workbench, 'rollout-stopped');
        await first.restart();
        const unconfirmed = claims().locator('[data-tone]:not([data-tone="healthy"])');
        await expect.poll(() => unconfirmed.count()).toBe(0);
        await button('Continue…').click();
        await confirm(/2\. Restart server \d(?![^]*3\. Restart)/, 'Restart');
        await watchOf(`server ${ensemble.servers.indexOf(first) + 1} stays`);
        await button('Continue Now').click();
        for (const server of [second, leader]) {
          await turnOf(server, 30_000);
          await server.restart();
        }
        await watchOf('all servers stay');
        await button('Continue Now').click();
        await heading('Real: the restart is complete', 30_000);
        await workbench.closeEditors();
        await disconnect(workbench, 'Real');
      } finally {
        await ensemble.stop();
      }
    }, 420_000);

    it('applies a plan without a server that is gone for good', async () => {
      const extraConfig = { ...STEADY_SERVERS.extraConfig, skipACL: 'yes' };
      const ensemble = await startEnsemble(3, { extraConfig });
      const plan = join(workbench.workspace, 'gone.zkplan.json');
      try {
        const leader = await ensemble.leader();
        const gone = ensemble.servers.find((server) => server !== leader) ?? expect.unreachable();
        await gone.kill();
        const goals = { voters: 3, outageGoalMinutesPerYear: 100_000 };
        await writeFile(plan, JSON.stringify({ version: 2, ensemble: goals }));
        await workbench.setExtraConnections([{ ...local(ensemble), id: 'gone', name: 'Bereft' }]);
        await connect(workbench, 'Bereft');
        await workbench.openFile('gone.zkplan.json');
        await workbench.webview().getByRole('heading', { name: 'Run 3 servers' }).waitFor();
        await workbench.contextMenu(workbench.row('Bereft'), 'Server', 'Apply Plan…');
        await workbench.quickInput.option('Guide Me…').waitFor();
        await workbench.quickInput.accept();
        await confirm(/1\. Start server/, `Server ${gone.id} Is Gone for Good…`);
        await confirm(new RegExp(`1\\. Remove server ${gone.id} with reconfig`), 'Apply');
        await confirm(/name a server that stays\?/, 'Remove Servers');
        await button('Continue Now').click({ timeout: 60_000 });
        await heading('Bereft: the plan is applied');
        expect(await section().innerText()).toContain('2 of the plan’s 3 voters');
        const rest = ensemble.servers.filter((server) => server !== gone);
        expect(await section().locator('code').innerText()).toBe(
          rest.map(({ connectString }) => connectString).join(),
        );
        await workbench.closeEditors();
        await disconnect(workbench, 'Bereft');
      } finally {
        await Promise.all([ensemble.stop(), rm(plan, { force: true })]);
      }
    }, 240_000);
  });

/** Needs a window with working terminals, and the local ensemble's default ports. */
export const localResize = (scene: () => Pick<Scene, 'workbench'>) =>
  describe('resizing', { tags: 'rollout' }, () => {
    const { section, button, heading, confirm } = findParts(() => scene().workbench);

    it('resizes a local ensemble from three servers to five and back', async () => {
      const { workbench } = scene();
      const file = (path: string): string => join(workbench.workspace, path);
      const writePlan = (voters: number) =>
        writeFile(
          file('resize.zkplan.json'),
          JSON.stringify({ version: 2, ensemble: { voters, outageGoalMinutesPerYear: 100_000 } }),
        );
      const countServing = async (): Promise<number> => {
        const signal = AbortSignal.timeout(10_000);
        const all = [0, 1, 2, 3, 4].map((at) => queryLocalStatus(21_811 + at, signal));
        return (await Promise.all(all)).filter((status) => status?.mode).length;
      };
      const apply = async (voters: number): Promise<void> => {
        await workbench.closeEditors();
        await writePlan(voters);
        await workbench.openFile('resize.zkplan.json');
        await workbench
          .webview()
          .getByRole('heading', { name: `Run ${voters} servers` })
          .waitFor();
        await workbench.contextMenu(workbench.row('Local ensemble'), 'Server', 'Apply Plan…');
        await workbench.modal.waitFor();
        await workbench.screenshot(`rollout-apply-${voters}`);
      };
      await workbench.closeEditors();
      await writePlan(3);
      await workbench.openFile('resize.zkplan.json');
      await workbench.webview().getByRole('button', { name: 'Start Local Ensemble…' }).click();
      try {
        await workbench.quickInput.option('Servers in resize/local').first().waitFor();
        await workbench.quickInput.accept();
        await workbench.openContainer();
        await workbench.row('Local ensemble').waitFor({ timeout: 90_000 });
        await connect(workbench, 'Local ensemble');

        await apply(5);
        await confirm(/\+ server 4[^]*\+ server 5/, 'Apply');
        await heading('Local ensemble: the plan is applied', 300_000);
        expect(await countServing()).toBe(5);
        await expect.poll(() => workbench.userSettings()).toContain('127.0.0.1:21815');
        const connectString = [1, 2, 3, 4, 5].map((id) => `127.0.0.1:2181${id}`).join();
        expect(await section().locator('code').innerText()).toBe(connectString);
        expect(await button('Rebalance Clients…').count()).toBe(0);
        await checkLayout(workbench, 'rollout-applied');
        await button('Copy Connect String').click();
        await expect
          .poll(() => workbench.page.evaluate('navigator.clipboard.readText()'))
          .toBe(connectString);
        expect(await readFile(file('resize/local/.gitignore'), 'utf8')).toContain('\nversion-2/\n');

        await apply(3);
        await confirm(/- server 4[^]*- server 5/, 'Apply');
        await confirm(/name a server that stays\?/, 'Remove Servers');
        await heading('Local ensemble: applying the plan');
        await heading('Local ensemble: the plan is applied', 300_000);
        expect(await countServing()).toBe(3);
        expect(await readFile(file('resize/local/server.1/zoo.cfg'), 'utf8')).not.toContain(
          'server.4',
        );
        await workbench.closeEditors();
        await workbench.contextMenu(workbench.row('Local ensemble'), 'Remove Connection…');
        await confirm(/Local ensemble/, 'Remove');
        await workbench.row('Local ensemble').waitFor({ state: 'detached' });
      } finally {
        await workbench.run('Terminal: Kill All Terminals');
        await rm(file('resize'), { recursive: true, force: true, maxRetries: 5 });
      }
    }, 720_000);
  });
