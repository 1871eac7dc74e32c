import { expect, it } from 'vitest';
import { sum, sumOf } from '../../../../../src/domain/common/arithmetic';
import { inventServers } from '../../../../../src/domain/rings/headroom/serverCount';
import { classifyUtilization, UTILIZATION_GOAL } from '../../../../../src/domain/rings/rates';
import { effort, randomSeed } from '../../../../tools/vitest/long';
import { addresses, place } from '../placement/place';
import { generateAddresses, generatePool } from '../seededPools';
import { overload, writeRemedy } from './followRemedy';

const SEED = randomSeed();
const POOLS = effort(6, 480);
const ADDRESS_SETS = effort(5, 10);

/** Follows a pool's remedy with several sets of ordinary addresses. */
function follow(seed: number) {
  const pool = generatePool(seed);
  const { remedy, rates, judge } = overload(seed, pool);
  if (remedy.kind !== 'change') return { kind: remedy.kind, levels: [], size: 0, fewest: 0 };

  const { length } = remedy.whatIf.added;
  // In HAProxy, IDs decide and addresses don't, so one set stands for all.
  const levels = Array.from({ length: pool.program === 'HAProxy' ? 1 : ADDRESS_SETS }, (_, i) => {
    const suffix = i % 2 === 0 ? '' : `-${i}`;
    const text = writeRemedy(pool, remedy.whatIf, generateAddresses(pool, i, length), suffix);
    return classifyUtilization(judge(text));
  });
  const evenSize = Math.ceil(rates.requests / rates.capacity / UTILIZATION_GOAL) + 1;
  const fewest = Math.max(pool.size, evenSize);
  return { kind: remedy.kind, levels, size: pool.size + length, fewest };
}

it(
  `nearly always ends in “Yes”, and never in “No”, with ordinary addresses (ZKW_SEED=${SEED})`,
  { timeout: effort(60_000, 3_600_000) },
  () => {
    const results = Array.from({ length: POOLS }, (_, i) => follow(SEED + i));
    expect(results.flatMap(({ levels }) => levels)).not.toContain('overloaded');

    const counted = results.filter(({ kind }) => kind === 'change');
    const chances = counted.map(
      ({ levels }) => sumOf(levels, (it) => Number(it === 'enough')) / levels.length,
    );
    expect(sum(chances) / counted.length).toBeGreaterThanOrEqual(0.95);

    // Neither withholding counts nor inflating them may buy that result.
    expect(counted.length / POOLS).toBeGreaterThanOrEqual(0.75);
    expect(sumOf(counted, (it) => it.size) / sumOf(counted, (it) => it.fewest)).toBeLessThan(2);
  },
);

it('gives new hosts as many servers as the fullest one, if a host must be able to fail', () => {
  const pool = place('nginx-consistent', addresses('a:1', 'b:1', 'b:2'));
  expect(inventServers(pool, 3, 'host')).toEqual(['new1:1=1', 'new1:2=1', 'new2:1=1']);
  expect(inventServers(pool, 2)).toEqual(['new1:1=1', 'new2:1=1']);
});
