import { describe, expect, it } from 'vitest';
import { lastElection } from '../../../../../src/domain/health/rules/server/history';
import { answered, ensembleAt, unreachable } from './samples';

const zxid = (epoch: bigint, count = 0n): bigint => (epoch << 32n) | count;
const led = (at: number, leader: string, epoch: bigint) =>
  ensembleAt(at, answered(leader, 'leader', { sample: { zxid: zxid(epoch) } }));
const lost = (at: number) => ensembleAt(at, unreachable('s1'), answered('s2', 'read-only'));

describe('lastElection', () => {
  it.each([
    ['finds a leader change', [led(1, 's1', 2n), led(5, 's2', 3n)], { at: 5, leader: 's2' }],
    [
      'finds a new epoch of the same leader',
      [led(1, 's1', 2n), led(5, 's1', 3n)],
      { at: 5, leader: 's1' },
    ],
    [
      'finds an earlier election that followed a quorum loss',
      [led(1, 's1', 2n), lost(2), led(5, 's1', 3n), led(9, 's1', 3n)],
      { at: 5, leader: 's1' },
    ],
    ['ignores the first sighting of a leader', [lost(1), led(5, 's1', 3n)], undefined],
    ['finds none if nothing changes', [led(1, 's1', 2n), led(5, 's1', 2n)], undefined],
    [
      'ignores another leader in the same epoch, as behind a load balancer',
      ['s1', 's2'].map((address, at) =>
        ensembleAt(at, answered(address, 'leader', { sample: { zxid: 1n << 32n } })),
      ),
      undefined,
    ],
  ])('%s', (_, samples, expected) => {
    expect(lastElection(samples)).toEqual(expected);
  });
});
