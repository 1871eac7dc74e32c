import { expect, it } from 'vitest';
import { computeDistribution } from '../../../../../media/rings/state/distribution';
import { writeHeadline } from '../../../../../media/rings/state/headline';
import { pickHighlight } from '../../../../../media/rings/state/highlight';
import { open } from '../../../ui/rings/liveRing';

it('keeps a hypothetical ring’s second line short, so that a live page doesn’t jump', async () => {
  const { latest } = await open('/web', { '/web/10.0.0.1:80': '', '/web/10.0.0.2:80': '' });
  const { snapshot } = latest;
  if (!snapshot) throw new Error('The page has no ring.');

  const distribution = computeDistribution(snapshot, undefined);
  expect(writeHeadline(snapshot, pickHighlight('load', snapshot, distribution, undefined))).toEqual(
    [
      'A hypothetical ring',
      expect.stringMatching(/^10\.0\.0\.\d gets \d+% of the hash space\.$/),
      '[[Load your keys]] to see how they spread.',
    ],
  );
});
