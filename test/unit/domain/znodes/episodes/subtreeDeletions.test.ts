import { expect, it } from 'vitest';
import type { LogEntry } from '../../../../../src/dataFolder/logFile';
import { SubtreeDeletions } from '../../../../../src/domain/znodes/episodes/subtreeDeletions';
import type { ZPath } from '../../../../../src/domain/znodes/path';

/** One client's operation, and its delay in milliseconds after the previous step. */
type Step = readonly [
  who: 'we' | 'they',
  does: 'create' | 'lock' | 'set' | 'delete' | 'unlock',
  path: string,
  afterMs?: number,
];

const repeat = (count: number, steps: (i: number) => readonly Step[]): Step[] =>
  Array.from({ length: count }, (_, i) => steps(i)).flat();

const SET_LIMIT: Step = ['they', 'set', '/app/limit'];
const DELETE_ALL: readonly Step[] = [
  ['we', 'delete', '/app/limit'],
  ['we', 'delete', '/app/jobs'],
  ['we', 'delete', '/app'],
];

/** Returns the step at which the deletion of `/app` began. */
function findStart(steps: readonly Step[]): number | undefined {
  const deletions = new SubtreeDeletions();
  let time = 0;
  let start: bigint | undefined;
  for (const [index, [who, does, at, afterMs = 1]] of steps.entries()) {
    time += afterMs;
    const entry = { session: who === 'we' ? 1n : 2n, zxid: BigInt(index), time } as LogEntry;
    const path = at as ZPath;
    if (does === 'delete' || does === 'unlock') {
      start = deletions.addDelete(entry, path, does === 'unlock')?.firstZxid;
    } else deletions.addWrite(entry, path, does !== 'set');
  }

  return start === undefined ? start : Number(start);
}

it.each<[string, Step[]]>([
  [
    'releasing a lock',
    repeat(9, (i) => [
      ['we', 'lock', `/app/jobs/${i}`, 1_000],
      ['we', 'unlock', `/app/jobs/${i}`],
    ]),
  ],
  [
    'consuming a queue',
    repeat(9, (i) => [
      ['we', 'delete', `/app/jobs/${i}`],
      ['they', 'create', `/app/jobs/${i + 1}`, 1_000],
    ]),
  ],
  [
    'removing its own temporary znodes',
    [
      ...repeat(9, (i) => [
        ['we', 'create', `/app/jobs/${i}`],
        ['we', 'delete', `/app/jobs/${i}`],
      ]),
      ['we', 'set', '/app/jobs'],
    ],
  ],
])('does not count %s as part of a later recursive delete', (_, routine) => {
  const before = [...routine, SET_LIMIT];
  expect(findStart([...before, ...DELETE_ALL])).toBe(before.length);
});

it('keeps a long recursive delete whole while applications still write to the subtree', () => {
  const steps = repeat(300, (i) => [
    ['we', 'delete', `/app/jobs/${i}`, 20],
    i % 10 === 0 ? ['they', 'create', `/app/jobs/new${i}`] : SET_LIMIT,
  ]);
  expect(findStart([...steps, ...DELETE_ALL])).toBe(0);
});

it('keeps a slow recursive delete whole while many workers report their status', () => {
  const steps = repeat(60, (i) => [
    ['we', 'delete', `/app/jobs/${i}`, 60],
    ['they', 'set', `/app/status/${i % 20}`],
  ]);
  expect(findStart([...steps, ...DELETE_ALL])).toBe(0);
});
