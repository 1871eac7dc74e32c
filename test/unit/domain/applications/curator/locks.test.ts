import { describe, expect, it } from 'vitest';
import { MemoryTree } from '../memoryTree';

const contender = (number: number): string =>
  `_c_${number}1b2c3d4-0e4f-4a6b-8c7d-9e0f1a2b3c4d-lock-000000000${number}`;

function addLock(tree: MemoryTree, path: string, holder = 1, age = 301): MemoryTree {
  return tree
    .put(`${path}/${contender(1)}`, '', { session: holder })
    .put(`${path}/${contender(2)}`, '', { session: 9, age });
}

describe('lock-blocked', () => {
  it("goes by the waiter's age, not the holder's", async () => {
    expect(await addLock(new MemoryTree(), '/locks/a', 1, 300).summarize()).toEqual([]);
    expect(await addLock(new MemoryTree(), '/locks/a', 1, 301).summarize()).toEqual([
      'warning lock-blocked',
    ]);
  });

  it('calls a lock blocked only if no holder can release it', async () => {
    const titleOf = async (holder: number) =>
      (await addLock(new MemoryTree(), '/locks/a', holder).diagnose()).findings[0]?.title;
    expect(await titleOf(1)).toBe('A contender for /locks/a has waited 5 min');
    expect(await titleOf(0)).toBe('Lock /locks/a has been blocked for 5 min');
  });

  it('reports the locks of one holder together, and finds nested ones', async () => {
    const { findings } = await addLock(addLock(new MemoryTree(), '/a'), '/a/b').diagnose();
    expect(findings.map(({ paths }) => paths)).toEqual([['/a', '/a/b']]);
  });

  it('reports an election only if a persistent znode blocks it', async () => {
    expect(await addLock(new MemoryTree(), '/leader/a').summarize()).toEqual([]);
    expect(await addLock(new MemoryTree(), '/leader/a', 0).summarize()).toEqual([
      'error lock-blocked',
    ]);
  });

  it('only notes a live holder if the path does not suggest a lock', async () => {
    const tree = addLock(new MemoryTree(), '/scheduler/master');
    expect(await tree.summarize()).toEqual(['info lock-blocked']);
    expect(await tree.describe(`/scheduler/master/${contender(2)}`)).toBe('waiting 5 min');
  });

  it('does not take a session for a single thread', async () => {
    expect(await addLock(new MemoryTree(), '/scheduler/master', 9).summarize()).toEqual([
      'info lock-blocked',
    ]);
  });
});

it.each([
  ['queue-', 300, []],
  ['queue-', 301, ['info pending-too-long']],
  ['queue-|0000019B76DAA800|', 301, []],
])('judges a queue whose next entry %s is %i s old', async (prefix, age, expected) => {
  const tree = new MemoryTree()
    .put(`/jobs/${prefix}0000000001`, '', { age })
    .put(`/jobs/${prefix}0000000002`, '', { age: 1 });
  expect(await tree.summarize()).toEqual(expected);
});
