/** Goes from a pool that is too small to a real proxy that is large enough, without retyping a line. */

import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeAll, describe, expect, it } from 'vitest';
import { PROXIES, withProxy } from '../integration/rings/proxyPrograms';
import { httpRequest, pipeline } from '../tools/placement/pipeline';
import { accessibilityProblems } from './support/accessibility';
import { Dialog } from './support/dialog';
import { cleanUpAfterFailures } from './support/failures';
import { openWorkbench } from './support/openWorkbench';
import type { Workbench } from './support/workbench';

const REQUESTS = 3_000;
const CAPACITY = 1_000;
const KEYS = Array.from({ length: 4_000 }, (_, i) =>
  Buffer.from(`/${createHash('sha1').update(String(i)).digest('hex').slice(0, 12)}`),
);

/** Answers with its own address. */
async function startMock(): Promise<{ readonly server: Server; readonly address: string }> {
  let address = '';
  const server = createServer((_, response) =>
    response.writeHead(204, { 'x-mock': address }).end(),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { server, address };
}

/** Returns the busiest server's utilization in a real HAProxy, with each server down in turn. */
async function measureWorstFailure(text: string, addresses: readonly string[]): Promise<number> {
  let worst = 0;
  for (const failed of addresses) {
    // HAProxy treats a disabled server like one whose checks have failed, without the wait.
    const config = text.replace(`${failed} `, `${failed} disabled `);
    await withProxy(PROXIES['HAProxy'] ?? expect.unreachable(), config, async (path) => {
      const owners = await pipeline({ path }, KEYS, httpRequest('', 'uri'), /x-mock: (\S+)\r/g);
      const counts = addresses.map((address) => owners.filter((it) => it === address).length);
      worst = Math.max(worst, ((Math.max(...counts) / KEYS.length) * REQUESTS) / CAPACITY);
    });
  }

  return worst;
}

describe('Edit File…', { tags: 'ring', timeout: 600_000 }, () => {
  let workbench: Workbench;
  let addresses: string[];

  beforeAll(async () => {
    const mocks = await Promise.all(Array.from({ length: 12 }, startMock));
    addresses = mocks.map(({ address }) => address);
    const workspace = await mkdtemp(join(tmpdir(), 'zkw-edit-file-'));
    workbench = await openWorkbench({ workspace, viewport: { width: 1366, height: 768 } });
    await workbench.hideSideBar();
    return () => {
      for (const { server } of mocks) server.close();
      return workbench.close().finally(() => rm(workspace, { recursive: true }));
    };
  }, 300_000);
  cleanUpAfterFailures(() => workbench);
  afterEach(() => workbench.closeEditors());

  const page = () => workbench.webview();
  const headline = (hasText: string | RegExp) => page().locator('h1', { hasText }).waitFor();
  const click = (name: string | RegExp) => page().getByRole('button', { name }).first().click();
  const read = (name: string) => readFile(join(workbench.workspace, name), 'utf8');
  const unsaved = () => workbench.page.locator('.tab.dirty');

  async function showRing(name: string, text: string): Promise<void> {
    await writeFile(join(workbench.workspace, name), text);
    await workbench.openFile(name);
    await workbench.page.locator('.codelens-decoration a', { hasText: 'Hash ring' }).click();
  }

  async function answer(step: string, text?: string): Promise<void> {
    await workbench.quickInput.title(`Edit File (${step})`);
    if (text !== undefined) await workbench.quickInput.fill(text);
    await workbench.quickInput.accept();
  }

  it('turns a No into a proxy that stays within 70% after a failure', async () => {
    const old = addresses.slice(0, 4);
    const lines = old.map((address, i) => `  server web${i + 1} ${address} check weight 100\n`);
    const text = `backend pool\n  mode http\n  balance uri\n  hash-type consistent\n${lines.join('')}`;
    await showRing('haproxy.cfg', text);
    await page().locator('[data-section="headroom"] > summary').click();
    await page().locator('#rate-requests').fill(String(REQUESTS));
    await page().locator('#rate-capacity').fill(String(CAPACITY));
    const advice = page().locator('.headroom[aria-busy="false"]', { hasText: 'No. Add about' });
    const count = Number(/Add about (\d+)/.exec((await advice.textContent()) ?? '')?.[1]);

    await click(/^Preview Failure/);
    await page().getByText('shows the fix again').waitFor();
    expect(await page().locator('#edit-file').count()).toBe(0);
    await click('Reset');

    await advice.waitFor();
    await click(/^Preview Fix/);
    await headline(/^Preview.*enough\? Yes/);
    expect(await accessibilityProblems(workbench)).toEqual([]);
    await workbench.screenshot('edit-file-preview');
    await page().locator('#edit-file').click();
    const all = addresses.slice(0, old.length + count);
    await answer('1/2', all.slice(old.length).join(', '));
    await answer('2/2');
    await headline(/^Unsaved edit \d+% of the hash space would move\..*enough\? Yes/);
    await workbench.editor('haproxy.cfg').waitFor();
    expect(await page().locator('.chips').count()).toBe(0);
    expect(await read('haproxy.cfg')).toBe(text);
    await workbench.screenshot('edit-file-unsaved');

    await workbench.page.keyboard.press('Control+s');
    await unsaved().waitFor({ state: 'detached' });
    await headline(/^(?!Unsaved).*Enough/);
    expect(await measureWorstFailure(text, old)).toBeGreaterThan(1);
    expect(await measureWorstFailure(await read('haproxy.cfg'), all)).toBeLessThanOrEqual(0.7);
  });

  it('asks before it moves the keys of a Redis pool, and is undone in one step', async () => {
    const lines = [1, 2, 3, 4].map((n) => `   - 10.0.0.${n}:6379:1\r\n`);
    const text = `cache:\r\n  listen: 127.0.0.1:22121\r\n  redis: true\r\n  servers:\r\n${lines.join('')}`;
    await showRing('nutcracker.yml', text);
    await click(/^Remove 10\.0\.0\.1/);
    await click(/^Remove 10\.0\.0\.4/);
    await headline('without 10.0.0.4');
    await page().locator('#edit-file').click();
    const dialog = await Dialog.find(workbench.page);
    expect(await dialog.text()).toMatch(/\d+% of the keys become unreachable/);
    await dialog.press('Edit File');
    await headline('Unsaved edit');
    await workbench.editor('nutcracker.yml').waitFor();
    await expect.poll(() => workbench.editorText()).not.toMatch(/10\.0\.0\.[14]/);
    await page().locator('.unsaved-edit', { hasText: 'would move' }).waitFor();

    await workbench.page.keyboard.press('Control+z');
    await unsaved().waitFor({ state: 'detached' });
    await headline(/^(?!Unsaved)./);
    expect(await read('nutcracker.yml')).toBe(text);
  });
});
