import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { Kazoo } from '../../tools/oracles/kazoo.mjs';
import { accessibilityProblems, COLOR_RULES } from '../support/accessibility';
import { checkColumnsFit, checkLayout, measureFirstScreen } from '../support/layout';
import { connect, type Scene } from '../support/scene';
import { normalizeText } from '../support/text';
import { CHECKED_THEMES } from '../support/themes';
import type { Workbench } from '../support/workbench';

const ZONES = ['zone-a', 'zone-b', 'zone-c'];

async function createData(kazoo: Kazoo): Promise<void> {
  await kazoo.create('/caches');
  for (let i = 1; i <= 6; i++) {
    const address = `cache-${i}.example.com:11211`;
    const member = { address, weight: 1 + (i % 3), zone: ZONES[i % 3] };
    await kazoo.create(`/caches/cache-${i}`, JSON.stringify(member));
  }
}

/**
 * Page script that counts the focusable elements and starts recording which of them receive focus.
 */
const TRACK_FOCUS = `(() => {
  const all = document.querySelectorAll('button, input, select, textarea, summary, [tabindex="0"]');
  const isFocusable = (element) => !element.disabled && element.checkVisibility();
  const found = [...all].filter(isFocusable);
  found.forEach((element, i) => { element.dataset.reach = String(i); });
  globalThis.reached = new Set();
  document.addEventListener('focusin', ({ target }) => reached.add(target.dataset.reach));
  return found.length;
})()`;
const REACHED = '[...reached]';
/** Page script that lists the essential parts that are not entirely in the viewport. */
const CUT_OFF = `['#stage', 'h1', '#key', '.magnifier', 'table.servers'].filter((part) => {
  const { top, right, bottom } = document.querySelector(part).getBoundingClientRect();
  return top < 0 || right > innerWidth || bottom > innerHeight;
})`;
/** The page is narrower than this in a 1100-pixel window with the side bar open. */
const NARROW = 850;
/**
 * Runs in the frame around a page, which then ignores VS Code's requests to focus that page. VS Code
 * omits such a request by chance, if it hears of the page's blur just after a menu has closed.
 */
const IGNORE_FOCUS = `void Object.defineProperty(document, 'activeElement', {
  value: document.getElementById('active-frame'),
  configurable: true,
})`;
const TWO_FRAMES =
  'new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))';

/** Runs in a shared window. */
export const ringControls = (scene: () => Scene) =>
  describe('hash ring controls', { tags: 'ring' }, () => {
    let workbench: Workbench;

    beforeAll(async () => {
      ({ workbench } = scene());
      await createData(scene().kazoo);
      await workbench.closeEditors();
      await workbench.notifications.clear();
      if (await workbench.page.locator('.part.panel').isVisible()) {
        await workbench.run('View: Hide Panel');
      }

      await workbench.sideBar.collapseAll();
      await connect(workbench);
      const row = await workbench.rowByPath('Local', 'caches');
      await workbench.contextMenu(row, 'Show Hash Ring');
      await page().locator('body[data-version]').waitFor();
      await page().locator('table.servers tbody tr:nth-child(6)').waitFor();
    });

    afterAll(() => workbench.closeEditors());

    const page = () => workbench.webview();
    const press = (key: string): Promise<void> => workbench.page.keyboard.press(key);
    const type = (text: string): Promise<void> => workbench.page.keyboard.type(text);
    const focus = (selector: string): Promise<void> => page().locator(selector).first().focus();
    const evaluate = async <T>(code: string): Promise<T> => {
      const frame = await (await page().locator('body').elementHandle()).ownerFrame();
      if (!frame) throw new Error('no webview is visible');
      return frame.evaluate<T>(code);
    };

    const texts = async (selector: string): Promise<string[]> =>
      (await page().locator(selector).allInnerTexts()).map(normalizeText);
    const chips = (): Promise<string[]> => texts('.chips li span');
    /**
     * Replaces an input's text by typing. Avoids Ctrl+A, which makes a round trip through VS Code
     * and would arrive after the typing.
     */
    const write = async (selector: string, text: string): Promise<void> => {
      await page().locator(selector).selectText();
      await type(text);
      await press('Tab');
    };

    /** Selects a dropdown option by type-ahead. */
    const choose = async (selector: string, text: string): Promise<void> => {
      await focus(selector);
      await type(text);
      const chosen = page().locator(`${selector} option:checked`, { hasText: text });
      await chosen.first().waitFor({ state: 'attached' });
    };

    const enter = async (selector: string): Promise<void> => {
      await focus(selector);
      await press('Enter');
    };

    const toggle = (id: string): Promise<void> => enter(`[data-section="${id}"] > summary`);

    it('has a calm first screen', async () => {
      await page().locator('.magnifier').waitFor();
      const { words, controls } = await measureFirstScreen(workbench);
      expect(words).toBeLessThanOrEqual(130);
      expect(controls).toBeLessThanOrEqual(28);
      await checkLayout(workbench, 'ring');
    });

    /** Narrows the window until the test ends. */
    async function resizeWindow(width: number): Promise<void> {
      const size = workbench.page.viewportSize();
      onTestFinished(async () => {
        if (size) await workbench.page.setViewportSize(size);
        // A resize redraws the tables, which must not happen while the next test counts controls.
        await expect.poll(() => evaluate('innerWidth')).toBeGreaterThan(NARROW);
        await evaluate(TWO_FRAMES);
      });
      await workbench.page.setViewportSize({ width, height: 700 });
      await expect.poll(() => evaluate('innerWidth')).toBeLessThan(NARROW);
    }

    it('shows the ring, the key field and the server table together at 1100×700', async () => {
      await resizeWindow(1100);
      await page().locator('.magnifier').waitFor();
      await expect.poll(() => evaluate(CUT_OFF)).toEqual([]);
    });

    it('says what moves below the table if the page is as narrow as beside Chat', async () => {
      await resizeWindow(700);
      await page()
        .getByRole('button', { name: /^Remove/ })
        .first()
        .click();
      const answer = page().locator('.repeated-answer', { hasText: /\d% of/ });
      await answer.waitFor();
      expect(await page().locator('h1').innerText()).toContain(await answer.innerText());
      await page().getByRole('button', { name: 'Reset' }).click();
      await answer.waitFor({ state: 'detached' });
    });

    it('reaches every control with Tab', async () => {
      await write('#key', 'user:42');
      await page().locator('h1', { hasText: 'user:42 would land on cache-' }).waitFor();
      const count = await evaluate<number>(TRACK_FOCUS);
      expect(count).toBeGreaterThan(20);
      await focus('[data-reach="0"]');
      for (let i = 1; i < count; i++) await press('Tab');

      const missed = async (): Promise<string[]> => {
        const reached = await evaluate<string[]>(REACHED);
        return Array.from({ length: count }, (_, i) => String(i)).filter(
          (id) => !reached.includes(id),
        );
      };

      await expect.poll(missed).toEqual([]);
    });

    it('selects a placement preset and its options', async () => {
      await focus('#preset');
      await type('pylibmc ketama_w');
      await page().locator('.conditions', { hasText: 'ketama, weighted' }).waitFor();
      await expect
        .poll(() => page().locator('#preset').inputValue())
        .toBe('libmemcached-ketama-weighted');
      await page().locator('#preset').selectOption('nginx-ip-hash');
      await page().locator('#key').fill('user:42');
      await page().locator('.key label', { hasText: 'Client address' }).waitFor();
      await page().locator('h1', { hasText: 'not an IP address' }).waitFor();
      await toggle('details');
      await choose('#preset', 'HAProxy hash-type consistent');
      await page().locator('.conditions', { hasText: 'HAProxy' }).waitFor();
      await press('Home');
      await page().locator('.basis', { hasText: 'twemproxy' }).waitFor();
      const fnv = page().locator('.notes li', { hasText: 'FNV' });
      await fnv.waitFor();
      await choose('.options select', 'md5');
      await fnv.waitFor({ state: 'detached' });
    });

    it('navigates and selects servers in the diagram by keyboard', async () => {
      const stage = page().locator('#stage');
      const selected = page().locator('table.servers tr.selected .name');
      await focus('#stage');
      await press('Home');
      const first = normalizeText(await page().locator('table.servers .name').first().innerText());
      await expect
        .poll(() => stage.getAttribute('aria-valuetext'))
        .toMatch(new RegExp(`^${first} gets .*, 1\\.`));
      await press('Enter');
      await expect.poll(() => selected.allInnerTexts()).toEqual([first]);
      await press('ArrowRight');
      await press('Enter');
      await expect.poll(() => selected.allInnerTexts()).not.toEqual([first]);
      await press('Enter');
      await expect.poll(() => selected.count()).toBe(0);
      await enter('table.servers button.name');
      await expect.poll(() => selected.allInnerTexts()).toEqual([first]);
      await press('Enter');
      await expect.poll(() => selected.count()).toBe(0);
    });

    it("highlights a server's arcs while the pointer is on its row", async () => {
      await page().locator('tr[data-address^="cache-3."]').hover();
      const legend = page().locator('#stage .legend');
      await legend.getByText('arcs of cache-3').waitFor();
      await page().locator('h1').hover();
      const [, owner] = /lands on (\S+)/.exec(await page().locator('h1').innerText()) ?? [];
      await legend.getByText(`arcs of ${owner}`).waitFor();
    });

    it('sorts and filters the server table', async () => {
      const names = (): Promise<string[]> => texts('table.servers .name');
      const byShare = await names();
      await enter('table.servers th:first-child button');
      await expect.poll(names).toEqual([...byShare].sort());
      await press('Enter');
      await expect.poll(names).toEqual([...byShare].sort().reverse());
      await enter('table.servers th:has-text("× fair share") button');
      await expect.poll(names).toEqual(byShare);
      await enter('#columns');
      await write('#server-filter', 'ZONE-b');
      await expect.poll(async () => (await names()).length).toBe(2);
      await page().locator('#server-filter').fill('');
      await expect.poll(names).toEqual(byShare);
      await enter('#columns');
    });

    it('simulates removing, draining, reweighting and adding servers, and losing a zone', async () => {
      const row = (host: string): string => `table.servers tr[data-address^="${host}."]`;
      await focus(`${row('cache-1')} .name`);
      await press('Tab');
      await press('Enter');
      await expect.poll(chips).toEqual(['without cache-1.example.com:11211']);
      await enter(`${row('cache-4')} .name`);
      await enter('#drain');
      await expect.poll(chips).toContain('cache-4.example.com:11211 out of service');
      await enter(`${row('cache-5')} [aria-label^="Weight"]`);
      await page().locator('#what-if-weight:focus').waitFor();
      await type('7');
      await press('Enter');
      await expect.poll(chips).toContain('cache-5.example.com:11211 with weight 7');
      await enter('#add');
      await page().locator('#what-if-add:focus').waitFor();
      expect(await page().locator('#what-if-add').inputValue()).toBe('cache-7.example.com:11211');
      await type('new:1');
      await press('Enter');
      await expect.poll(chips).toContain('with new:1');
      await enter('#lose-zone');
      await expect.poll(chips).toContain('without zone zone-c');
      await enter('.chips li button');
      await expect.poll(async () => (await chips()).length).toBe(4);
      await toggle('strategies');
      await choose('#what-if-preset', 'Jump');
      await expect.poll(chips).toContain('Jump consistent hash');
      await enter('#reset');
      await expect.poll(chips).toEqual([]);
      // Removing the largest share moves its row to the end, and the focus must follow it.
      await enter('table.servers th:has-text("Share") button');
      await page().locator('th[aria-sort]', { hasText: 'Share' }).waitFor();
      await enter('table.servers .action button');
      await page().locator('tr.removed:last-child [aria-label^="Undo"]:focus').waitFor();
      await press('Enter');
      await expect.poll(chips).toEqual([]);
    });

    it('keeps typed text and focus when a server joins or leaves', async () => {
      const servers = page().locator('table.servers tbody tr');
      await page().locator('#what-if-weight').selectText();
      await type('4');
      await scene().kazoo.create('/caches/cache-7', '{"address":"cache-7.example.com:11211"}');
      await expect.poll(() => servers.count()).toBe(7);
      await type('2');
      await scene().kazoo.delete('/caches/cache-7');
      await expect.poll(() => servers.count()).toBe(6);
      expect(await page().locator('#what-if-weight').inputValue()).toBe('42');
      await enter('table.servers tr.selected button.name');
    });

    it('places, lists and searches 100,000 keys', async () => {
      await choose('#key-source', 'From a pattern');
      await write('#key-pattern', 'user:{1..100000}');
      await page().locator('body[data-placed="100000"]').waitFor();
      await toggle('keys');
      await expect.poll(() => texts('.key-list > .note')).toEqual(['100,000 keys']);
      const last = page().locator('.key-table tbody tr', { hasText: 'user:100000' });
      await focus('.key-list .scroll');
      await press('End');
      await expect.poll(() => last.getAttribute('aria-rowindex')).toBe('100001');
      await expect.poll(() => page().locator('.key-table tbody tr').count()).toBeLessThan(60);
      // Use fewer keys, because every later change places them all again.
      await write('#key-pattern', 'user:{1..2000}');
      await page().locator('body[data-placed="2000"]').waitFor();
      await write('#replicas', '2');
      await page().locator('.key-table th', { hasText: 'Replicas' }).waitFor();
      await enter('tr[data-address^="cache-2."] .action button');
      await page().locator('.key-table th', { hasText: 'After' }).waitFor();
      await focus('#key-moved');
      await press('Space');
      await expect
        .poll(() => texts('.key-table tbody tr:first-child td:nth-of-type(2)'))
        .toEqual([expect.stringContaining('→ cache-')]);
      await write('#key-filter', '77');
      await expect
        .poll(() => texts('.key-table tbody tr:first-child th'))
        .toEqual([expect.stringContaining('77')]);
      await enter('.key-table tbody button');
      await expect.poll(() => page().locator('#key').inputValue()).toContain('77');
      await expect.poll(() => page().locator('table.servers tr.selected').count()).toBe(1);
      await expect.poll(() => texts('h1')).toEqual([expect.stringMatching(/77.* lands on cache-/)]);
      await enter('table.servers tr.selected button.name');
      await page().locator('h1').scrollIntoViewIfNeeded();
      await enter('#reset');
    });

    it('compares algorithms', async () => {
      await page().locator('.comparison[aria-busy="false"]').waitFor({ timeout: 60_000 });
      const width = async (selector: string) =>
        (await page().locator(selector).boundingBox())?.width;
      expect(await width('.strategies')).toBeCloseTo(
        (await width('.scroll:has(.strategies)')) ?? 0,
        0,
      );
      await checkColumnsFit(workbench, '.strategies');
      const names = await texts('.strategies tbody .title');
      expect(names).toContain('Least requests');
      expect(names).toHaveLength(6);
    });

    it('copies the diagram as PNG, even if VS Code fails to return the focus', async () => {
      const outerFrame = workbench.page.frameLocator('iframe.webview:visible').locator('body');
      await outerFrame.evaluate(IGNORE_FOCUS);
      onTestFinished(async () => {
        await outerFrame.evaluate('delete document.activeElement');
      });
      await enter('#export');
      await workbench.quickInput.title('Export Ring');
      await workbench.quickInput.pick('Copy Image');
      const kinds = (): Promise<string[]> =>
        evaluate('navigator.clipboard.read().then((items) => items.flatMap(({ types }) => types))');
      await expect.poll(kinds).toEqual(['image/png']);
    });

    for (const theme of CHECKED_THEMES) {
      it(`has no axe-core violations: ${theme}`, async () => {
        await workbench.setTheme(theme);
        if ((await chips()).length === 0) await enter('table.servers .action button');
        await page().locator('.result', { hasText: 'move' }).waitFor();
        const rules = theme === 'dark' ? undefined : COLOR_RULES;
        await expect.poll(() => accessibilityProblems(workbench, rules)).toEqual([]);
      });
    }

    it('fits the unfolded sections in every window size', async () => {
      await checkLayout(workbench, 'ring-unfolded');
    });

    it('previews the setting that evens out the load, but blames a hot key on the key', async () => {
      const servers = [1, 2, 3, 4].map((i) => ({ address: `10.0.0.${i}:80` }));
      const ring = { members: { servers }, preset: 'haproxy-consistent' };
      await writeFile(join(workbench.workspace, 'uneven.zkring.json'), JSON.stringify(ring));
      await workbench.closeEditors();
      await workbench.openFile('uneven.zkring.json');
      await page().locator('table.servers[aria-rowcount="5"]').waitFor();
      await page().locator('summary', { hasText: 'Try weight 100' }).press('Enter');
      await page()
        .getByText(
          'With weight 100 on every server, no server would get more than 1.04× its fair share, down from 1.16×. 73%',
        )
        .waitFor();
      await enter('#preview-fix');
      await page()
        .locator('.moves', { hasText: / moves?: .*the new weights/ })
        .waitFor();
      await page().locator('#preview-fix:focus').waitFor();
      await enter('#reset');
      await expect.poll(chips).toEqual([]);
      await choose('#key-source', 'Typed');
      await page().locator('#key-list').fill('  2 a\n  2 b\n  6 product:7');
      await page().locator('.result', { hasText: 'product:7 is 60% of these requests' }).waitFor();
      await page()
        .locator('h1', { hasText: /of the requests, because of product:7/ })
        .waitFor();
      await page().locator('.magnifier .title', { hasText: 'product:7' }).waitFor();
      await toggle('keys');
      await expect.poll(() => texts('.key-table tbody td:nth-of-type(1)')).toEqual(['6', '2', '2']);
      await page().locator('.fix').waitFor({ state: 'detached' });
      await page()
        .locator('#keys-read', { hasText: 'Requests: 10. The most requested: “product:7” (6)' })
        .waitFor();
      await page().locator('#key-columns').fill('key');
      await press('Enter');
      await page()
        .locator('#keys-read', { hasText: 'Requests: 3. The most requested: “2 a” (1)' })
        .waitFor();
      await press('Control+S');
    });

    it('fits 1,000 servers with long names, and an error above them', async () => {
      const servers = Array.from({ length: 1_000 }, (_, i) => ({
        address: `session-cache-with-a-long-name-${i}.region-${i % 7}.example.com:11211`,
      }));
      const file = join(workbench.workspace, 'crowded.zkring.json');
      await writeFile(file, JSON.stringify({ members: { servers } }));
      await workbench.closeEditors();
      await workbench.openFile('crowded.zkring.json');
      await page().locator('table.servers[aria-rowcount="1001"]').waitFor();
      await page().locator('#key').fill('a-long-key:'.repeat(20));
      await page().locator('h1', { hasText: 'a-long' }).waitFor();
      expect(await page().locator('table.servers tr').count()).toBeLessThan(40);
      await checkLayout(workbench, 'ring-crowded');
      await writeFile(file, '{ "members": [');
      await page().getByText('This is not valid JSON').waitFor();
      await checkLayout(workbench, 'ring-broken');
    });
  });
