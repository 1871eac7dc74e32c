import { cp, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { Locator } from 'playwright-core';
import { beforeAll, describe, expect, it } from 'vitest';
import { unpackDataFolder } from '../../tools/recordings/dataFolders';
import { longIt } from '../../tools/vitest/longIt';
import { TOOLTIPS, type Pane } from '../support/pane';
import { connect, disconnect, type Scene } from '../support/scene';
import type { Workbench } from '../support/workbench';

declare function getComputedStyle(element: unknown): { readonly color: string };

interface Box {
  getBoundingClientRect(): { readonly x: number; readonly y: number };
}

const NO_LEADER =
  'No registered leader was found after waiting for 4000ms , collection: products slice: shard2';
/** HBase's framing, then a `Master` message with the host `m1` and the port 16000. */
const HBASE_MASTER = Buffer.from('ff00000000' + '50425546' + '0a070a026d3110807d', 'hex');
/** In the ClickHouse recording, replica r2 has been stopped for five minutes. */
const REPLICA_STOPPED = '0x49d';

/** Runs in a shared window that has the connection *Local*. */
export const diagnosis = (scene: () => Scene) =>
  describe('diagnosis in the tree', { tags: 'diagnosis' }, () => {
    let workbench: Workbench;
    let tree: Pane;

    beforeAll(async () => {
      ({ workbench } = scene());
      tree = workbench.sideBar;
      await workbench.closeEditors();
      await workbench.openContainer();
      await workbench.updateSettings(TOOLTIPS);
      await tree.collapseAll();
      // With only one open connection, commands don't ask which one to use.
      for (const name of ['Local', 'Twin', 'Deep', 'Prod', 'Reader']) {
        await disconnect(workbench, name);
      }

      // The lock of the tree tests becomes a finding after five minutes.
      const { kazoo } = scene();
      if (await kazoo.exists('/lock')) await kazoo.delete('/lock', { recursive: true });
      return async () => {
        await workbench.closeEditors();
        await workbench.updateSettings({ 'workbench.hover.delay': undefined });
        await connect(workbench);
      };
    });

    const badge = async (...path: string[]) => tree.badge(await tree.rowByPath(...path));
    const selected = () =>
      tree.root.locator('.monaco-list-row.selected .label-name').first().innerText();
    const paste = async (text: string): Promise<void> => {
      await workbench.page.evaluate(`navigator.clipboard.writeText(${JSON.stringify(text)})`);
      await workbench.run('ZooKeeper: Explain a Log or Error…');
      await workbench.quickInput.title('Explain a Log or Error');
      await workbench.quickInput.fill('Clipboard');
      await workbench.quickInput.accept();
    };

    longIt('explains the open log without a connection, and links to its lines', async () => {
      const { page, quickInput } = workbench;
      const fixture = join(import.meta.dirname, '../../fixtures/logs/empty-epoch-file.log.gz');
      const log = gunzipSync(await readFile(fixture)).toString();
      await writeFile(join(workbench.workspace, 'zk3.log'), log);
      await workbench.updateSettings({ 'editor.links': true });
      await workbench.openFile('zk3.log');
      await workbench.run('ZooKeeper: Explain a Log or Error…');
      await quickInput.title('Explain a Log or Error');
      await quickInput.accept();
      await workbench.quickInput.proceed();
      await expect.poll(() => workbench.editorText()).toMatch(/^Error: An epoch file is damaged/);
      const lines = page.locator('.editor-group-container.active .view-lines');
      await lines.locator('.detected-link').first().waitFor();
      // Pointing at a link redraws it, so the click aims at its place instead of its element.
      const position = await lines.evaluate((all: Box & { querySelector(of: string): Box }) => {
        const outer = all.getBoundingClientRect();
        const link = all.querySelector('.detected-link').getBoundingClientRect();
        return { x: link.x - outer.x + 10, y: link.y - outer.y + 5 };
      });
      // `updateUserSettings` toggles the multi-cursor modifier, and links take the other key.
      const isSwapped = (await workbench.userSettings()).includes('"ctrlCmd"');
      await lines.click({ position, modifiers: [isSwapped ? 'Alt' : 'Control'] });
      const line = log.split('\n').findLastIndex((text) => text.includes('Found null in')) + 1;
      await page.getByText(`Ln ${line}, Col 1`).waitFor();
      await workbench.updateSettings({ 'editor.links': false });
      await workbench.closeEditors();
    });

    it("shows the sandbox's broken Solr without a click, and its remedy with one", async () => {
      await workbench.run('ZooKeeper: Start Sandbox');
      await expect
        .poll(() => tree.description('Sandbox', 'solr'))
        .toBe('SolrCloud · 2 of 3 nodes live');
      await expect.poll(() => badge('Sandbox', 'solr')).toBe('!');
      await expect.poll(() => badge('Sandbox')).toBe('!');
      // The sandbox opens on the inventory, and expanding that would undo an earlier collapse.
      await tree.rowByPath('Sandbox', 'services', 'inventory', 'inventory-1');
      const nameOf = async (row: Promise<Locator> | Locator) =>
        (await row).getAttribute('aria-label');
      await expect
        .poll(() => nameOf(tree.rowByPath('Sandbox', 'solr')))
        .toBe('solr, SolrCloud · 2 of 3 nodes live, No Solr leader for products/shard2');
      await expect.poll(() => nameOf(tree.row('inventory-1'))).toBe('inventory-1, 10.0.3.1:8080');
      const instances = tree.root.locator('.monaco-list-row:has(.codicon-pulse)');
      await expect
        .poll(() => nameOf(instances.first()))
        .toMatch(/^inventory-\d, 10\.0\.3\.\d:8080, ephemeral$/);
      // Its members come and go, which would move the rows below from under the pointer.
      await tree.collapse('Sandbox', 'services');
      const color = (row: Locator) =>
        row.locator('.label-name').evaluate((label) => getComputedStyle(label).color);
      const plain = await color(await tree.rowByPath('Sandbox', 'kafka'));
      expect(await color(await tree.rowByPath('Sandbox', 'solr'))).toBe(plain);
      const solr = await tree.rowByPath('Sandbox', 'solr');
      expect(await (await tree.tooltip(solr)).innerText()).toContain(
        'Start Solr on 10.0.1.7:8983_solr.',
      );
      await workbench.inlineAction(solr, 'Show Health');
      await workbench
        .webview()
        .getByRole('heading', { name: 'No Solr leader for products/shard2' })
        .waitFor();
      await workbench.closeEditors();
    });

    it('explains a line that is selected in an editor', async () => {
      await tree.collapseAll();
      await writeFile(join(workbench.workspace, 'solr.log'), NO_LEADER);
      await workbench.openFile('solr.log');
      await workbench.page.locator('.editor-group-container.active .view-lines').click();
      await workbench.page.keyboard.press('Control+A');
      await workbench.run('ZooKeeper: Explain a Log or Error…');
      await workbench.quickInput.proceed();
      await expect
        .poll(() => workbench.editorText())
        .toMatch(/Error: No Solr leader for products\/shard2[^]*Next: Start Solr on/);
      await expect.poll(selected).toBe('products');
      await expect
        .poll(() => tree.description('Sandbox', 'solr', 'collections', 'products'))
        .toBe('no leader for shard2 · 3 of 4 replicas active');
      await workbench.closeEditors();
      await workbench.contextMenu(workbench.row('Sandbox'), 'Stop Sandbox');
      await workbench.row('Sandbox').waitFor({ state: 'detached' });
    });

    longIt('marks a collapsed application when it breaks, until it is repaired', async () => {
      const { kazoo } = scene();
      await kazoo.create('/a-db/members', '', { makepath: true });
      await kazoo.create('/a-db/initialize', '7001');
      await kazoo.create('/a-db/members/pg1', '{"role":"primary","state":"running"}', {
        ephemeral: true,
      });
      await kazoo.create('/a-db/leader', 'pg1', { ephemeral: true });
      await connect(workbench);
      await expect.poll(() => tree.description('Local', 'a-db')).toBe('Patroni · leader pg1');
      await kazoo.create('/a-db/config', '{"pause":true}');
      await expect
        .poll(() => tree.description('Local', 'a-db'))
        .toBe('Patroni · leader pg1 · paused');
      await expect.poll(() => badge('Local', 'a-db')).toBe('!');
      await kazoo.delete('/a-db/config');
      await expect.poll(() => badge('Local', 'a-db')).toBe('');
    });

    longIt('finds the znodes of a pasted session ID', async () => {
      const tooltip = await tree
        .expand('Local', 'a-db')
        .then(async () => tree.tooltip(await tree.rowByPath('Local', 'a-db', 'leader')));
      const [id = ''] = /0x[\da-f]+/.exec(await tooltip.innerText()) ?? [];
      await paste(`Closed socket connection for client which had sessionid ${id}`);
      await workbench.notifications.find(`Session ${id} owns /`);
      await workbench.notifications.clear();
      await scene().kazoo.delete('/a-db', { recursive: true });
      await tree.row('a-db').waitFor({ state: 'detached' });
    });

    longIt("shows HBase's protobuf with field names", async () => {
      await scene().kazoo.create('/a-hbase/master', HBASE_MASTER, { makepath: true });
      await tree.expand('Local', 'a-hbase');
      await tree.click('Local', 'a-hbase', 'master');
      await expect
        .poll(() => workbench.editorText())
        .toMatch(/^master \{\n {2}host_name: "m1"\n {2}port: 16000\n\}/);
      await workbench.page.getByText('HBase protobuf, read-only').waitFor();
      await workbench.closeEditors();
      await scene().kazoo.delete('/a-hbase', { recursive: true });
      await disconnect(workbench);
    });

    longIt('explains an error in a past state', async () => {
      const { page, quickInput } = workbench;
      const data = unpackDataFolder('incidents/clickhouse');
      const copy = join(workbench.workspace, 'version-2');
      await cp(join(data, 'version-2'), copy, { recursive: true });
      await rm(data, { recursive: true });
      await page.keyboard.press('Control+Shift+E');
      await workbench.contextMenu(workbench.row('version-2'), 'Open Backup…');
      const past = page.getByRole('treeitem', { name: / · 0x/ }).first();
      await workbench.inlineAction(past, 'Go to Point in Time…');
      await quickInput.title('Go to Point in Time');
      await quickInput.fill(REPLICA_STOPPED);
      await quickInput.accept();
      const name = await past.locator('.label-name').innerText();
      await expect.poll(() => tree.description(name)).toContain(REPLICA_STOPPED);
      await expect.poll(() => badge(name, 'clickhouse')).toBe('!');
      await paste(
        'Table is in readonly mode (replica path: /clickhouse/tables/01/events/replicas/r2)',
      );
      await workbench.quickInput.proceed();
      await expect.poll(() => workbench.editorText()).toMatch(/: ClickHouse replica r2 .*inactive/);
      await workbench.closeEditors();
      await expect
        .poll(() =>
          tree.description(name, 'clickhouse', 'tables', '01', 'events', 'replicas', 'r2'),
        )
        .toMatch(/^inactive · \d+ entries behind/);
      await tree.collapseAll();
      await workbench.contextMenu(past, 'Disconnect');
      await past.waitFor({ state: 'detached' });
      await rm(copy, { recursive: true });
    });
  });
