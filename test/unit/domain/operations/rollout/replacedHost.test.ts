import { describe, expect, it } from 'vitest';
import type { MemberSample } from '../../../../../src/domain/health/monitoring/ensembleSample';
import { judgeClaims } from '../../../../../src/domain/health/rules/claims/claims';
import { notAsked } from '../../health/monitoring/samples';
import { check } from '../../health/rules/claims/ensembles';
import { decideRestart } from './decideRestart';
import { server, silent, THREE, watch } from './servers';

const OLD = { ...silent(9, 'refused'), address: 'old:2181', id: undefined, isVoter: undefined };

describe('a replaced host that is still in the connect string', () => {
  it('is not among the voters to start', () => {
    const judged = judgeClaims({ samples: watch(server(1), silent(2, 'refused'), server(3), OLD) });
    expect(JSON.stringify(judged['all-present'].outcomes)).toContain('Start server 2. If');
    expect(JSON.stringify(judged.serving.outcomes)).toContain(
      'No member has the address old:2181.',
    );
  });

  const adviceOn = (...members: MemberSample[]) =>
    check(watch(...members).map((sample) => ({ ...sample, list: THREE }))).findings.map(
      ({ title, remedy }) => [title, ...remedy.map(({ text }) => text)],
    );
  const CLOSED = { ...OLD, failure: 'closedPort' } as MemberSample;

  it('is no lost voter while the new host is not queried', () => {
    const members = [notAsked('s1'), server(2), server(3), CLOSED];
    expect(adviceOn(...members)).toEqual([
      [
        'Clients get no answer from old',
        'No member has the address old:2181. If that server was removed or replaced, it must not run: take it out of your connect strings.',
      ],
    ]);
    expect(decideRestart(watch(...members)).kind).toBe('unknown');
  });

  it('is not to be started when every server is down', () => {
    const advice = adviceOn(notAsked('s1'), silent(2, 'closedPort'), silent(3), CLOSED);
    expect(advice.map(([title]) => title)).toEqual(['Nothing is listening at s2']);
  });

  it.each([
    ['with a quorum', [server(2), server(3), CLOSED]],
    ['without one', [silent(2), silent(3), CLOSED]],
  ])('is not to be started if a member has no known address, %s', (_, members) => {
    expect(adviceOn(...members)[0]?.slice(1)).toEqual([
      'Check that old:2181 is in the member list before you start it. A server that was removed or replaced must not run.',
      'Read the log of old:2181.',
    ]);
  });

  it('is ruled out when a restart asks to start a server', () => {
    expect(decideRestart(watch(silent(1, 'refused'), server(2), server(3), OLD))).toMatchObject({
      reasons: [
        'Server 1 is down. Start it first.',
        expect.stringContaining('Don’t start old:2181'),
      ],
    });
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
