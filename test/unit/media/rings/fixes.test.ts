/** A fix does what the page says of it. */

import { expect, it } from 'vitest';
import { nginx, times } from '../../cli/rings/askHeadroom';
import { openPool, openRingFile } from './ringPage';

it('gives each fix a range of loads that includes its preview and most real addresses', async () => {
  const { controller, show } = await openPool(nginx(6), 4_200);
  const { remedy } = (await show()).verdict ?? {};
  if (remedy?.kind !== 'change' || !remedy.alternative) throw new Error('There are no two fixes.');

  for (const { whatIf, utilization } of [remedy, remedy.alternative]) {
    const { lowest = NaN, highest = NaN } = utilization ?? {};
    const isInRange = async (added: readonly string[]): Promise<boolean> => {
      controller.receive({ type: 'whatIf', whatIf: { ...whatIf, added } });
      const load = (await show()).verdict?.worstFailure?.utilization ?? NaN;
      return load > lowest - 1e-9 && load < highest + 1e-9;
    };

    expect(await isInRange(whatIf.added)).toBe(true);
    const results: boolean[] = [];
    for (const subnet of times(10, (i) => `172.16.${i}.`)) {
      results.push(await isInRange(whatIf.added.map((name) => name.replace('new', subnet))));
    }

    expect(results.filter(Boolean).length).toBeGreaterThanOrEqual(7);
  }
});

it('gives one load if the new servers’ names don’t matter', async () => {
  const { show } = await openPool(nginx(3).replace('hash $request_uri consistent;', ''), 2_400);
  const load = expect.closeTo(0.6, 9) as number;
  expect((await show()).verdict?.remedy).toMatchObject({
    utilization: { lowest: load, highest: load },
  });
});

it('leads the sample’s nginx pool from "No" to "Yes", without any assumption', async () => {
  const { controller, show } = await openRingFile('test/sample/workspace/thumbnails.zkring.json');
  await expect.poll(async () => (await show(0)).summary.logCheck?.kind).toBe('confirmed');
  const { verdict, snapshot } = await show(0);
  expect([snapshot.state?.kind, verdict?.verdict]).toEqual(['exact', 'overloaded']);
  expect(verdict?.worstMinute?.name).toBe('2026-03-01 12:06');
  expect(verdict?.remedy).toMatchObject({ whatIf: { added: { length: 3 } } });

  const added = ['10.0.0.5:80', '10.0.0.6:80', '10.0.0.7:80'];
  controller.receive({ type: 'whatIf', whatIf: { removed: [], added } });
  const after = await show(0);
  expect([after.snapshot.canEditFile, after.verdict?.verdict]).toEqual([true, 'enough']);
});
