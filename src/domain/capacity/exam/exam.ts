import {
  choice,
  group,
  list,
  open,
  real,
  share,
  type ValueOf,
  whole,
  text,
} from '../../fields/fields';
import { readField } from '../../fields/readField';
import { significant, type Unit } from '../../numbers';
import { problem, type Problem } from '../../problem';

/** What an exam asks of a plan, in this order. */
export const PROMISES = [
  ...(['throughput', 'writeMean', 'writeP99'] as const),
  /** How long nobody can write after the death of a follower, of the leader. */
  ...(['followerLoss', 'leaderLoss'] as const),
  /** Servers that may die at once. */
  'failures',
] as const;
export type PromiseName = (typeof PROMISES)[number];

export const UNITS: Readonly<Record<PromiseName, Unit>> = {
  throughput: '1/s',
  writeMean: 's',
  writeP99: 's',
  followerLoss: 's',
  leaderLoss: 's',
  failures: '1',
};

const MARKS = ['kept', 'missed', 'unknown'] as const;
const ENDS = ['nobody', 'itself', 'user', 'server', 'error'] as const;

const point = group('Mean seconds of a write at so many operations a second.', {
  perSecond: real('Reads and writes.'),
  seconds: real('Mean time of a write.'),
});

/** The form of a `*.zkexam.json`. Rates are per second, times in seconds. */
const EXAM_FIELD = group('How a plan did on one machine.', {
  version: whole('Version of this form.', { least: 1, most: 1 }),
  at: text('When it began, ISO 8601.'),
  live: text('The ensemble, where it was one that others use too.', { default: '' }),
  machine: group('What the machine did before the load that is marked.', {
    processors: whole('Processors for servers and load together.'),
    otherWork: share('Part of their time that other programs took before.'),
    fsync: real('Mean time until a majority of the logs has an fsync behind it.'),
    fsyncVariation: real('Its variance divided by its squared mean.'),
    roundTrip: real('Mean time of a read without other load.'),
    serverRoundTrip: real('Median time from a server to the leader and back.'),
    write: real('Mean time of a write when there are few.'),
    slowWrite: real('Time that 90 % of these stay below.'),
    reads: real('Reads at saturation, of all servers. Of a live ensemble, what it did already.'),
    writes: real('Writes, likewise.'),
    mixed: real('Operations at saturation, half of them reads.'),
  }),
  load: group('The load of the plan, with enough writes to measure.', {
    reads: real('Reads.'),
    writes: real('Writes.'),
  }),
  promises: list(
    'Predictions, written down before that load.',
    group('One of them.', {
      name: choice('What is promised.', PROMISES),
      planned: open('By the plan, on its own hardware. Left out, it says nothing of it.'),
      predicted: open('By the same model for this machine. Left out, it is beyond its limits.'),
      measured: open('Left out, it was not measured.'),
      mark: choice('How it ended.', MARKS, 'unknown'),
    }),
  ),
  model: list('The curve that is predicted.', point),
  measured: list('The curve that was measured.', point),
  ended: group('How it ended.', {
    by: choice('By whom.', ENDS, 'nobody'),
    message: text('What was said.', { default: '' }),
  }),
});

export type Exam = ValueOf<typeof EXAM_FIELD>;
export type ExamPromise = Exam['promises'][number];
export type Machine = Exam['machine'];
export type ExamLoad = Exam['load'];

/** How much worse than predicted still keeps a promise: in parts of it, and in its unit. */
const SLACK: Readonly<Record<PromiseName, readonly [part: number, least: number]>> = {
  throughput: [0.15, 0],
  writeMean: [0.3, 0],
  writeP99: [0.5, 0],
  followerLoss: [0, 0.25],
  leaderLoss: [0.5, 0],
  failures: [0, 0],
};

/** Whether other programs took so much of the processors' time that nobody can blame a plan. */
export const isDisturbed = ({ otherWork }: Machine): boolean => otherWork > 0.2;

/** The same promise when it was measured. */
export function marked(promise: ExamPromise, measured: number, machine: Machine): ExamPromise {
  const { name, predicted } = promise;
  const [part, least] = SLACK[name];
  const isMost = name === 'throughput' || name === 'failures';
  const isKept = isMost
    ? measured >= predicted * (1 - part) - least
    : measured <= predicted * (1 + part) + least;
  const missed = isDisturbed(machine) ? 'unknown' : 'missed';
  return { ...promise, measured: significant(measured, 4), mark: isKept ? 'kept' : missed };
}

/** Reads a `*.zkexam.json`. */
export function parseExam(json: string): Exam | Problem[] {
  try {
    return readField(EXAM_FIELD, JSON.parse(json));
  } catch (error) {
    return [problem('notJson', '', String(error))];
  }
}

export const EXAM_ENDING = '.zkexam.json';
const WHEN = /^\d{4}-\d\d-\d\dT\d{6}$/;

/** What the names of a plan's exams begin with; so may those of another plan. */
const stemOf = (planFile: string): string => planFile.replace(/(\.zkplan)?\.json$/, '.');

/** `search.2026-12-23T190500.zkexam.json`, beside `search.zkplan.json`: the last by name is the newest. */
export const examFile = (planFile: string, { at }: Pick<Exam, 'at'>): string =>
  `${stemOf(planFile)}${at.slice(0, 19).replaceAll(':', '')}${EXAM_ENDING}`;

/** Whether a file beside a plan holds an exam of it. */
export function isExamOf(planFile: string, name: string): boolean {
  const stem = stemOf(planFile);
  return (
    name.startsWith(stem) &&
    name.endsWith(EXAM_ENDING) &&
    WHEN.test(name.slice(stem.length, -EXAM_ENDING.length))
  );
}
