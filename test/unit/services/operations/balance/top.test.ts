import { expect, it } from 'vitest';
import type { ClientReader } from '../../../../../src/services/operations/balance/clientReader';
import { measureTop } from '../../../../../src/services/operations/balance/top';
import { answered, ensembleOf, unreachable } from '../../../domain/health/monitoring/samples';
import { surveyFor } from '../../../domain/operations/balance/surveys';

it('does not blame the version of a server that is down', async () => {
  const survey = surveyFor(ensembleOf(unreachable('s1'), answered('s2', 'leader')), []);
  const reader = {
    sampler: { client: {} },
    survey: () => Promise.resolve(survey),
    pathCounters: () => Promise.resolve(new Map()),
    wait: () => Promise.resolve(),
  } as unknown as ClientReader;
  const { notMeasured } = await measureTop(reader, { durationMs: 0, withOwners: false });
  expect(notMeasured).toEqual([
    'Traffic is unknown for s1: not reached, or not serving.',
    expect.stringContaining('unknown for s2. It requires ZooKeeper 3.6'),
  ]);
});
