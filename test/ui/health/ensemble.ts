import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { bytes, closeAll, connected, reconfigure } from '../../integration/engineSupport';
import { startKazoo, type Kazoo } from '../../tools/oracles/kazoo.mjs';
import { isLong } from '../../tools/vitest/long';
import { longIt } from '../../tools/vitest/longIt';
import { freePorts } from '../../tools/zookeeper/ports.mjs';
import { startEnsemble } from '../../tools/zookeeper/server.mjs';
import { planReport } from '../capacity/report';
import { accessibilityProblems } from '../support/accessibility';
import { connect, isSelected, local, type Scene } from '../support/scene';
import { unfold } from '../support/sections';
import { normalizeText } from '../support/text';
import type { Workbench } from '../support/workbench';
import { healthPage } from './health';

const WHITELIST = 'Add srvr,ruok,mntr,conf,cons,dump,envi to 4lw.commands.whitelist';
const INTERVAL = 'zookeeperWorkbench.ensemble.interval';

/** Setup removes the connections and files that earlier suites left in the window. */
export const ensembles = (scene: () => Scene) =>
  describe('the servers and sessions of an ensemble', { tags: 'ensemble' }, () => {
    let ensemble: Awaited<ReturnType<typeof startEnsemble>>;
    let kazoo: Kazoo;
    let workbench: Workbench;
    const cleanups: (() => Promise<unknown>)[] = [];

    beforeAll(async () => {
      ensemble = await startEnsemble(3, {
        // The third server allows only `ruok` and the always-enabled `srvr`.
        extraConfig: (id) => (id === 3 ? { '4lw.commands.whitelist': 'ruok' } : {}),
      });
      cleanups.push(() => ensemble.stop());
      // Connect to the first server, which allows listing its sessions.
      kazoo = await startKazoo(ensemble.servers[0]?.connectString ?? '');
      cleanups.push(() => kazoo.kill());
      await kazoo.create('/member', 'a', { ephemeral: true });
      await kazoo.create('/load');
      ({ workbench } = scene());
      await workbench.closeEditors();
      if (isLong && isSelected('history')) await rm(join(workbench.workspace, 'all.zkplan.json'));
      for (const name of isSelected('connections') ? ['Local', 'Bob'] : []) {
        await workbench.contextMenu(workbench.row(name), 'Remove Connection…');
        await workbench.modal.getByRole('button', { name: 'Remove' }).click();
        await workbench.row(name).waitFor({ state: 'detached' });
      }

      await workbench.setExtraConnections([local(ensemble)]);
      await workbench.updateUserSettings({ [INTERVAL]: 2 });
      await workbench.page.setViewportSize({ width: 1500, height: 900 });
      await connect(workbench);
    }, 120_000);
    afterAll(async () => {
      for (const cleanup of cleanups.reverse()) await cleanup();
    });
    const page = () => workbench.webview();
    const rows = (table: string) =>
      page().getByRole('region', { name: table, exact: true }).locator('tbody tr');
    const texts = async (table: string): Promise<string[]> =>
      (await rows(table).allInnerTexts()).map((text) => normalizeText(text).replace(/\s+/g, ' '));
    const server = (id: number) => rows('Servers').filter({ hasText: `Server ${id}` });

    it('lists each server with its role, last transaction and version', async () => {
      await workbench.inlineAction(workbench.row('Local'), 'Show Health');
      await unfold(workbench, 'servers');
      const row = /^Server \d 127\.0\.0\.1:\d+ (\w+) .*0x[0-9a-f]+ 3\.8\.0 Run Admin Command…$/;
      await expect
        .poll(async () =>
          (await texts('Servers')).map((text) => row.exec(text)?.[1] ?? text).sort(),
        )
        .toEqual(['follower', 'follower', 'leader']);
    });

    longIt('runs an admin command on the server of a row', async () => {
      await server(2).getByRole('button', { name: 'Run Admin Command…' }).click();
      await workbench.quickInput.title('Run Admin Command');
      await workbench.quickInput.pick('conf');
      await workbench.page.locator('.view-line', { hasText: 'serverId=2' }).waitFor();
      await workbench.tab('Local Health').click();
      // The page was reloaded, and the section is still open.
      await server(2).waitFor();
    });

    longIt('asks for the server of an admin command by its ID and role', async () => {
      await workbench.contextMenu(workbench.row('Local'), 'Manage Servers', 'Run Admin Command…');
      await workbench.page.getByRole('option', { name: /Server \d.* · leader/ }).waitFor();
      await workbench.page.keyboard.press('Escape');
    });

    it('lists the sessions and their ephemeral znodes on demand, by keyboard', async () => {
      const { keyboard } = workbench.page;
      const id = BigInt.asUintN(64, await kazoo.sessionId()).toString(16);
      const first = async () => (await texts('Sessions'))[0];
      await unfold(workbench, 'sessions');
      await expect.poll(first).toMatch(new RegExp(`^127.0.0.1:\\d+ 0x${id} Server 1 .* /member$`));
      expect(await page().locator('[data-section="sessions"]').innerText()).toContain(WHITELIST);
      await kazoo.create('/member-2', 'a', { ephemeral: true });
      await page().getByRole('button', { name: 'Refresh' }).press('Enter');
      await page().getByText('and 1 more').press('Enter');
      await expect.poll(first).toMatch(/ \/member and 1 more \/member-2$/);
      await expect.poll(() => accessibilityProblems(workbench)).toEqual([]);
      await page().getByRole('searchbox').focus();
      await keyboard.type('ber-2');
      await expect
        .poll(() => texts('Sessions'))
        .toEqual([expect.stringMatching(/ \/member-2 1 not shown$/)]);
      await rows('Sessions').getByRole('button', { name: '/member-2' }).press('Enter');
      const selected = workbench.sideBar.root.locator('.monaco-list-row.selected');
      await expect.poll(() => selected.innerText()).toContain('member-2');
    });

    longIt('finds the session that owns an ephemeral znode', async () => {
      await workbench.sideBar.click('Local', 'member');
      await workbench.page.locator('.codelens-decoration a', { hasText: 'Ephemeral' }).click();
      await workbench.quickInput.title('Owner of /member');
      const id = BigInt.asUintN(64, await kazoo.sessionId()).toString(16);
      const client = /Client 127\.0\.0\.1:\d+, through 127\.0\.0\.1:\d+ · times out after/;
      const matching = (part: string | RegExp): unknown => expect.stringMatching(part);
      await expect
        .poll(async () => (await workbench.quickInput.options()).slice(0, 3))
        .toEqual([`Session 0x${id}`, client, '/member'].map(matching));
      await workbench.quickInput.cancel();
      await workbench.closeEditors();
    });

    longIt('queries a discovered server on another host only when the user asks', async () => {
      // 0.0.0.0 also reaches this machine, but unlike the other servers' addresses it is not
      // loopback.
      const [quorumPort, electionPort, port] = await freePorts(3);
      const credentials = [{ scheme: 'digest', auth: bytes('super:secret') }];
      const { client } = await connected(ensemble.connectString, { credentials });
      await reconfigure(client, {
        joining: `server.9=0.0.0.0:${quorumPort}:${electionPort}:observer;${port}`,
      });
      await workbench.inlineAction(workbench.row('Local'), 'Show Health');
      await unfold(workbench, 'servers');
      await server(9).getByText('not queried').waitFor();
      await server(9).getByRole('button', { name: 'Monitor This Server' }).click();
      await server(9).getByText('unreachable').waitFor();
      await reconfigure(client, { leaving: '9' });
      await closeAll();
      await server(9).waitFor({ state: 'detached' });
    });

    planReport(() => ({ workbench }));
    healthPage(() => ({ workbench, kazoo, ensemble }));
  });
