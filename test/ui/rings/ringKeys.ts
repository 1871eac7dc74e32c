import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { startKazoo } from '../../tools/oracles/kazoo.mjs';
import { longIt } from '../../tools/vitest/longIt';
import { accessibilityProblems } from '../support/accessibility';
import type { Scene } from '../support/scene';

const KEYS = Array.from({ length: 100 }, (_, i) => `test_key_${i}`);
const SERVERS = ['server1', 'server2', 'server3'];

/** Page script that maps each colored dot's key to the server with that color in the table. */
export const COLORED_DOTS = `(() => {
  const servers = new Map([...document.querySelectorAll('table.servers .swatch')].map(
    (swatch) => [getComputedStyle(swatch).backgroundColor, swatch.closest('tr').dataset.address],
  ));
  return Object.fromEntries([...document.querySelectorAll('.dot')]
    .map((dot) => [dot.dataset.key, servers.get(getComputedStyle(dot).fill)])
    .filter(([, server]) => server));
})()`;

/** Page script that names the points at the arrow's tip, by geometry alone. */
const ARROW_TARGETS = `(() => {
  const tip = document.querySelector('.arrowhead').getPointAtLength(0);
  return [...document.querySelectorAll('.ring-point')]
    .filter((mark) => mark.isPointInFill(tip))
    .map((mark) => mark.textContent);
})()`;

/** Page script that lists the shapes of the picture on the page, and those of an SVG file. */
const compareShapes = (file: string): string => `(() => {
  const list = (svg, fillOf) => [...svg.querySelectorAll('circle, path, text')].map((shape) => [
    ...['cx', 'cy', 'r', 'd', 'x', 'y'].map((name) => shape.getAttribute(name)), shape.textContent, fillOf(shape),
  ].join());
  const saved = new DOMParser().parseFromString(${JSON.stringify(file)}, 'image/svg+xml');
  return [
    list(document.querySelector('#stage svg'), (shape) => getComputedStyle(shape).fill),
    list(saved, (shape) => shape.getAttribute('fill')),
  ];
})()`;

/** Places the keys as *Plain ring* does by default, without any of the product's code. */
export function findOwners(servers: readonly string[]): Record<string, string | undefined> {
  const hash = (text: string): number => createHash('md5').update(text).digest().readUInt32LE();
  const points = servers
    .flatMap((server) =>
      Array.from({ length: 160 }, (_, i) => ({ server, at: hash(`${server}-${i}`) })),
    )
    .sort((a, b) => a.at - b.at);
  const ownerOf = (place: number) => (points.find(({ at }) => at >= place) ?? points[0])?.server;
  return Object.fromEntries(KEYS.map((key) => [key, ownerOf(hash(key))]));
}

/** Requires a window in which *Local* is connected. */
export const ringKeys = (scene: () => Scene) =>
  describe('keys on the ring', { tags: 'ring' }, () => {
    const page = () => scene().workbench.webview();
    const evaluate = <T>(script: string): Promise<T> => page().locator('body').evaluate(script);
    const coloredDots = () => evaluate<Record<string, string>>(COLORED_DOTS);
    const dotOf = (key: string) => page().locator(`.dot[data-key="${key}"]`);
    const headline = (hasText: string) => page().locator('h1', { hasText }).waitFor();
    const before = findOwners(SERVERS);
    const after = findOwners(['server1', 'server3']);
    const moved = KEYS.filter((key) => before[key] !== after[key]);

    afterAll(() => scene().workbench.closeEditors());

    it('colors exactly the keys that get another server when a session ends', async () => {
      const { workbench, server, kazoo } = scene();
      const leaver = await startKazoo(server.connectString, { timeoutSeconds: 4 });
      onTestFinished(() => leaver.kill());
      await kazoo.create('/fleet');
      for (const name of SERVERS) {
        await (name === 'server2' ? leaver : kazoo).create(`/fleet/${name}`, '', {
          ephemeral: true,
        });
      }

      await workbench.closeEditors();
      const row = await workbench.rowByPath('Local', 'fleet');
      await row.and(workbench.page.locator('[aria-expanded]')).waitFor();
      await workbench.contextMenu(row, 'Show Hash Ring');
      await page().locator('#preset').selectOption('ring');
      await page().locator('#key-source').selectOption('pattern');
      await page().locator('#key-pattern').fill('user:{1..100000}');
      await workbench.page.keyboard.press('Enter');
      await page().getByText('The dots are a sample: 300 of 100,000 keys.').waitFor();
      await page().locator('[data-section="keys"] > summary').click();
      await page().locator('#key-pattern').fill('test_key_{0..99}');
      await workbench.page.keyboard.press('Enter');
      // The pointer must not come to rest on a server, which would gray the others' keys.
      await page().locator('h1').hover();
      await expect.poll(coloredDots).toEqual(before);

      await leaver.kill();
      const expected = Object.fromEntries(moved.map((key) => [key, after[key]]));
      await expect.poll(coloredDots, { timeout: 30_000 }).toEqual(expected);
      expect(await page().locator('.dot').count()).toBe(100);

      const key = moved.at(-1) ?? '';
      await dotOf(key).hover();
      await page().getByText(`${key} · server2 → ${after[key]}`).waitFor();
      await dotOf(key).click();
      await headline(`${key} lands on ${after[key]}`);
      expect(await coloredDots()).toEqual(expected);
    });

    longIt('gives the keyboard and screen readers the same keys in the table', async () => {
      const { workbench } = scene();
      const { keyboard } = workbench.page;
      await page().getByRole('checkbox', { name: 'Only keys that move' }).press('Space');
      await page()
        .locator(`.key-table[aria-rowcount="${moved.length + 1}"]`)
        .waitFor();
      await keyboard.press('Tab');
      for (const key of moved) {
        const row = page().getByRole('row', { name: `${key} server2 → ${after[key]}` });
        await row.waitFor();
        await keyboard.press('Tab');
        await row.locator(':focus').waitFor();
      }

      await keyboard.press('Shift+Tab');
      await keyboard.press('Enter');
      const key = moved.at(-2) ?? '';
      await headline(`${key} lands on`);
      expect(await page().locator('.selection .halo').getAttribute('cx')).toBe(
        await dotOf(key).getAttribute('cx'),
      );
      await expect.poll(() => accessibilityProblems(workbench)).toEqual([]);
    });

    longIt('opens the example ready for typing, with named points and an arrow', async () => {
      const { workbench } = scene();
      await workbench.closeEditors();
      await workbench.run('ZooKeeper: Show Hash Ring (Consistent Hashing, Key Placement)…');
      await workbench.quickInput.pick('Example Ring');
      await page().locator('#key:focus').waitFor();
      await page().locator('h1').hover();
      await expect.poll(async () => Object.keys(await coloredDots())).toEqual(KEYS);
      await workbench.page.keyboard.type('test_key_0');
      await headline('test_key_0 lands on server2');
      expect(await page().locator('.magnifier').count()).toBe(0);
      expect(
        await page()
          .locator('.server-name', { hasText: /^server\d$/ })
          .count(),
      ).toBe(9);
      expect(await evaluate(ARROW_TARGETS)).toEqual(['server2']);
      await page().getByRole('button', { name: 'Remove server2' }).click();
      await expect.poll(() => evaluate(ARROW_TARGETS)).toEqual(['server3']);
    });

    longIt('exports the picture as the page shows it', async () => {
      const { workbench } = scene();
      const file = join(workbench.workspace, 'keys.svg');
      await page().getByRole('button', { name: 'Export…' }).click();
      await workbench.quickInput.title('Export Ring');
      await workbench.quickInput.pick('SVG image');
      await workbench.quickInput.saveFile('ring.svg', file);
      await expect.poll(() => readFile(file, 'utf8')).toContain('</svg>');
      const [shown, saved] = await evaluate<[string[], string[]]>(
        compareShapes(await readFile(file, 'utf8')),
      );
      expect(shown.length).toBeGreaterThan(KEYS.length);
      // The file ends with a color key.
      expect(saved.slice(0, shown.length)).toEqual(shown);
    });
  });
