import { describe, expect, it, onTestFinished } from 'vitest';
import type { Scene } from '../support/scene';
import { recordSpeech } from '../support/speech';
import { findOwners } from './ringKeys';

const SERVERS = ['server1', 'server2', 'server3'];
const KEY = 'test_key_4';

/** Page script that makes every half-computed state last longer than the page waits for a pause. */
const SLOW_WORKER = `(() => {
  const { postMessage } = Worker.prototype;
  Worker.prototype.postMessage = function (message) {
    setTimeout(() => postMessage.call(this, message), 800);
  };
})()`;

/** Says what moves between two sets of servers, by an independent ring. */
function describeMoves(servers: readonly string[], verb: string): string {
  const before = findOwners(SERVERS);
  const after = findOwners(servers);
  const moved = Object.keys(before).filter((key) => before[key] !== after[key]).length;
  const fate = before[KEY] === after[KEY] ? `but ${KEY} stays on` : `and ${KEY} goes to`;
  return `${moved} of 100 keys ${verb}, ${fate} ${after[KEY]}.`;
}

/** Requires a window in which *Local* is connected. */
export const ringSpeech = (scene: () => Scene) =>
  describe('the ring with a screen reader', { tags: 'ring' }, () => {
    it('speaks one final answer for each action', async () => {
      const { workbench, kazoo } = scene();
      const page = workbench.webview();
      for (const name of SERVERS) await kazoo.create(`/spoken/${name}`, '', { makepath: true });
      onTestFinished(async () => {
        await workbench.closeEditors();
        await kazoo.delete('/spoken', { recursive: true });
        await workbench.row('spoken').waitFor({ state: 'detached' });
      });
      const row = await workbench.rowByPath('Local', 'spoken');
      await row.and(workbench.page.locator('[aria-expanded]')).waitFor();
      await workbench.contextMenu(row, 'Show Hash Ring');
      await page.locator('#key-source').selectOption('pattern');
      await page.locator('#key-pattern').fill('test_key_{0..99}');
      await workbench.page.keyboard.press('Enter');
      await page.locator('[data-section="headroom"] > summary').click();
      await page.locator('#rate-requests').fill('240');
      await page.locator('#rate-capacity').fill('120');
      await page
        .locator('.speech', { hasText: 'If server1 fails, server3 reaches 118%' })
        .waitFor();

      const listSpoken = await recordSpeech(page);
      await page.locator('body').evaluate(SLOW_WORKER);
      let count = (await listSpoken()).length;
      /** Returns the first thing that is spoken after an action. */
      const hear = async (action: Promise<unknown>): Promise<string | undefined> => {
        await action;
        await expect.poll(async () => (await listSpoken()).length).toBeGreaterThan(count);
        return (await listSpoken())[count++];
      };

      const press = (name: string) => page.getByRole('button', { name }).first().click();
      const no = 'Are these servers enough? No, assuming that your clients use this ring.';
      const yes =
        'Are these servers enough? Yes, if your clients use this ring and no key is busier than your list shows.';
      const landing = `${KEY} would land on ${findOwners(SERVERS)[KEY]}. ${no}`;
      expect(await hear(page.locator('#key').fill(KEY))).toBe(landing);

      expect(await hear(press('Remove server2'))).toBe(
        `Preview: without server2. ${describeMoves(['server1', 'server3'], 'would move')} ${no}`,
      );
      expect(await hear(press('Undo'))).toBe(landing);

      const more = describeMoves([...SERVERS, 'new1', 'new2', 'new3'], 'would move');
      expect(await hear(press('Preview Fix'))).toBe(`Preview: with 3 more servers. ${more} ${yes}`);
      expect(await hear(press('Reset'))).toBe(landing);

      // Each of these digits alone would be a far smaller capacity.
      await page.locator('#rate-capacity').selectText();
      const typing = page.locator('#rate-capacity').pressSequentially('600', { delay: 1_500 });
      expect(await hear(typing)).toMatch(
        /^Enough if your clients use this ring\. .* 24% of its capacity\.$/,
      );

      const joined = await hear(kazoo.create('/spoken/server4'));
      // At this capacity, one server could take everything, so the keys no longer matter.
      expect(joined?.replace(/ at [^.]*/, '')).toBe(
        `server4 joined. ${describeMoves([...SERVERS, 'server4'], 'moved')} Are these servers enough? Yes, if your clients use this ring.`,
      );
      expect(await listSpoken()).toHaveLength(count);
    });
  });
