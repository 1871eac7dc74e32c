import { describe, expect, it } from 'vitest';
import type { MemberSample } from '../../../../../src/domain/health/monitoring/ensembleSample';
import { judgeClaims } from '../../../../../src/domain/health/rules/claims/claims';
import { decideRestart } from '../../../../../src/domain/operations/rollout/decide';
import { server, silent, watch } from './servers';

const OLD = { ...silent(9, 'refused'), address: 'old:2181', id: undefined, isVoter: undefined };

describe('a replaced host that is still in the connect string', () => {
  it('is not among the voters to start', () => {
    const judged = judgeClaims({ samples: watch(server(1), silent(2, 'refused'), server(3), OLD) });
    expect(JSON.stringify(judged['all-present'].outcomes)).toContain('Start server 2. If');
    expect(JSON.stringify(judged.serving.outcomes)).toContain(
      'No member has the address old:2181.',
    );
  });

  it('blocks a restart only while it runs', () => {
    const decide = (old: MemberSample) =>
      decideRestart(watch(server(1), server(2), server(3), old)).kind;
    expect([decide(OLD), decide({ ...OLD, kind: 'notServing', reason: '' })]).toEqual([
      'step',
      'unsafe',
    ]);
  });
});
