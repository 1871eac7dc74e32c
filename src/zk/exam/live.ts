import * as l10n from '@vscode/l10n';
import { messageOf } from '../../base/assert';
import {
  type Exam,
  type ExamPromise,
  marked,
  type PromiseName,
} from '../../domain/capacity/exam/exam';
import { rounded } from '../../domain/capacity/plan/rounding';
import type { PlanFacts } from '../../domain/config/facts';
import { type EnsembleSample, sampleOf } from '../../domain/metrics/ensembleSample';
import type { ClientOptions, ZkClient } from '../client';
import { measure } from '../ensemble/measure';
import type { EnsembleSampler } from '../ensemble/sampler';
import type { LoadReport } from '../load/generator';
import { ownPath, runLoad } from '../load/runLoad';
import { contentsOf, LOG_BYTES } from './clients';
import { writeExam } from './write';

export interface LiveExamOptions {
  /** The file of the plan, beside which the exam is written. */
  readonly planFile: string;
  /** What people call the ensemble. */
  readonly name: string;
  /** Prepares and clears. */
  readonly client: ZkClient;
  /** For the clients that ask. */
  readonly link: ClientOptions;
  readonly sampler: EnsembleSampler;
  /** Of load in all. */
  readonly seconds: number;
  /** Ends it early, which the exam says. */
  readonly signal: AbortSignal;
  readonly onLoad: (perSecond: number, percentDone: number) => void;
}

const BEFORE_SECONDS = 10;
const SESSIONS = 10;
/** Parts of what is missing to the planned load. The first one tells how long writes usually take. */
const PARTS = [0.1, 0.3, 0.6, 1];
/** Writes a second that nobody feels, and that are enough to tell how long they take. */
const FEWEST = 20;
/** Times the usual one, for so many seconds. */
const TOO_SLOW = 2;
const PATIENCE = 2;

/** Of the machines of others. */
const UNKNOWN = {
  processors: 0,
  otherWork: 0,
  fsync: 0,
  fsyncVariation: 0,
  write: 0,
  slowWrite: 0,
  roundTrip: 0,
  serverRoundTrip: 0,
  mixed: 0,
};

/**
 * Raises what an ensemble does to the load of a plan, and marks what the plan says of it. Others use
 * it too: nothing is killed, no limit looked for, and it ends when writes take twice as long as before
 * or a session expires.
 */
export async function examineLive(
  { computed: { load, shape } }: PlanFacts,
  options: LiveExamOptions,
): Promise<Exam> {
  const { planFile, name, client, link, sampler, seconds, onLoad } = options;
  const { seen, sample } = await measure(sampler, options.signal, () => {}, BEFORE_SECONDS);
  const present = { reads: seen.reads ?? 0, writes: seen.writes };
  const missing = {
    reads: Math.max(0, load.reads - present.reads),
    writes: Math.max(0, load.writes - present.writes),
  };
  const promise = (of: PromiseName, planned: number): ExamPromise =>
    rounded({ name: of, planned, predicted: planned, measured: 0, mark: 'unknown' });
  const exam: Exam = {
    version: 1,
    at: new Date().toISOString(),
    live: name,
    machine: { ...UNKNOWN, ...present },
    load: { reads: load.reads, writes: load.writes },
    model: [],
    measured: [],
    promises: [
      promise('throughput', load.reads + load.writes),
      promise('writeMean', shape.write.total),
    ],
    ended: { by: 'itself', message: '' },
  };

  const alarm = new Alarm(sampler, expiredIn(sample));
  const signal = AbortSignal.any([options.signal, alarm.signal]);
  let last: LoadReport | undefined;
  let ended = exam.ended;
  try {
    for (const [at, part] of PARTS.entries()) {
      const rates = {
        reads: part * missing.reads,
        writes: Math.max(FEWEST, part * missing.writes),
      };
      const perSecond = present.reads + present.writes + rates.reads + rates.writes;
      onLoad(perSecond, (100 * at) / PARTS.length);
      const report = await runLoad(client, link, ownPath(), {
        ...contentsOf(load),
        ...rates,
        sessions: SESSIONS,
        seconds: seconds / PARTS.length,
        signal,
        mostLogBytes: LOG_BYTES / PARTS.length,
        onSecond: (second) => alarm.look(second),
        onError: (message) => alarm.ring(message),
      });
      signal.throwIfAborted();
      alarm.usualMs ??= report.writes.meanMs ?? undefined;
      last = report;
    }
  } catch (error) {
    const why = alarm.reasons.join('; ') || (options.signal.aborted ? '' : messageOf(error));
    ended = { by: why === '' ? 'user' : 'error', message: why };
  }
  const measured: Partial<Record<PromiseName, number>> =
    ended.by === 'itself' && last?.writes.meanMs
      ? {
          throughput: present.reads + present.writes + last.reads.served + last.writes.served,
          writeMean: last.writes.meanMs / 1000,
        }
      : {};
  const done: Exam = {
    ...exam,
    ended,
    promises: exam.promises.map((one) => {
      const found = measured[one.name];
      return found === undefined ? one : marked(one, found, exam.machine);
    }),
  };
  await writeExam(planFile, done, 'wx');
  return done;
}

/** Ends an exam that others suffer from. */
export class Alarm {
  private readonly over = new AbortController();
  private slowSeconds = 0;
  /** The first one ended it; a later one may be that its znodes are still there. */
  readonly reasons: string[] = [];
  /** How long a write takes under little load. */
  usualMs: number | undefined;

  constructor(
    private readonly sampler: Pick<EnsembleSampler, 'sampleNow'>,
    private readonly expired: number,
  ) {}

  get signal(): AbortSignal {
    return this.over.signal;
  }

  ring(why: string): void {
    this.reasons.push(why);
    this.over.abort(new Error(why));
  }

  /** Hears how the last second was. */
  look({ writes: { offered, meanMs } }: Pick<LoadReport, 'writes'>): void {
    const isSlow =
      offered > 0 && (meanMs === null || meanMs > TOO_SLOW * (this.usualMs ?? Infinity));
    this.slowSeconds = isSlow ? this.slowSeconds + 1 : 0;
    if (this.slowSeconds === PATIENCE) this.ring(l10n.t('Writes took twice as long as before.'));
    void this.sampler.sampleNow().then(
      ({ sample }) => {
        if (!this.signal.aborted && expiredIn(sample) > this.expired)
          this.ring(l10n.t('A session has expired.'));
      },
      (error: unknown) => this.ring(messageOf(error)),
    );
  }
}

/** Sessions that were silent for too long since their leader started. */
const expiredIn = ({ members }: EnsembleSample): number =>
  Math.max(0, ...members.map((member) => sampleOf(member)?.totals.expired ?? 0));
