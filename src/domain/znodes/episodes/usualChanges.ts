import { MINUTE_MS } from '../../common/time';
import { type RoutineBaseline, ODD_FACTOR, ROUTINE_SLOTS } from './baseline';
import { isInRange, type LoggedWrite, type LogStep, type Oddity, type WriteType } from './episode';
import { findIdentifyingPath, kindOf } from './kinds';
import { makeRoom, ValueBuckets } from './tallies';

/** A session that ends this soon is a tool's rather than a service's. */
const BRIEF_SESSION_MS = 5 * MINUTE_MS;
/** A shorter life is never notable, however short the usual one is. */
const MIN_ODD_LIFETIME_MS = MINUTE_MS;
/** A kind has a usual lifetime only if this share of its znodes gets deleted. */
const MIN_DELETED_SHARE = 0.9;
/** Servers sweep containers only once a minute, which a short baseline sees few times. */
const CONTAINER_SLOTS = 3;
const MAX_CACHED_PATHS = 2_000;
const MAX_BRIEF_SESSIONS = 100_000;

/** How often one operation is applied to one kind of path. */
class Frequency {
  /** The count of each slot of the baseline in which it occurred. */
  readonly rates = new ValueBuckets();
  /** The counts of the range's slots that may turn out to be surges. */
  readonly busySlots = new Map<number, number>();
  total = 0;
  hasBriefWriter = false;
  usualRate = 0;
  private slot = NaN;
  private inBaseline = 0;
  private inRange = 0;

  count(time: number, baseline: RoutineBaseline): void {
    const slot = baseline.slotOf(time);
    if (slot !== this.slot) this.endSlot();
    this.slot = slot;
    if (baseline.has(time)) this.inBaseline++;
    if (isInRange(time, baseline.range)) this.inRange++;
  }

  finish(): void {
    this.endSlot();
    this.usualRate = this.rates.usual();
  }

  private endSlot(): void {
    if (this.inBaseline > 0) this.rates.add(this.inBaseline);
    if (this.inRange > ODD_FACTOR) this.busySlots.set(this.slot, this.inRange);
    this.total += this.inBaseline;
    this.inBaseline = 0;
    this.inRange = 0;
  }
}

/** The log's statistics for the paths that share a mask. */
export interface PathKind {
  readonly name: string;
  readonly frequencies: Map<WriteType | 'expire', Frequency>;
  lifetimes: ValueBuckets | undefined;
  /** How soon its znodes are deleted, if that is routine. */
  usualLifetimeMs: number | undefined;
}

/** `new` means that the baseline has too few like it. */
export type WriteJudgment = 'routine' | 'new' | Oddity;

interface YoungSession {
  readonly openedAt: number;
  /** What it did in the baseline. */
  readonly frequencies: Set<Frequency>;
  /** Whether it did something in the range that may be new for a brief session. */
  isSuspect: boolean;
}

/** Learns which changes are routine from one pass over a log, and then judges those of the range. */
export class UsualChanges {
  private readonly kinds = new Map<string, PathKind>();
  /** Masking is the costliest step, and most paths recur soon. */
  private readonly recent = new Map<string, PathKind>();
  private readonly youngSessions = new Map<bigint, YoungSession>();
  private readonly briefSessions = new Set<bigint>();

  constructor(private readonly baseline: RoutineBaseline) {}

  learn(step: LogStep): void {
    const { time, session, sessionEvent, writes } = step;
    if (sessionEvent === 'opened') {
      makeRoom(this.youngSessions, ({ openedAt }) => openedAt);
      this.youngSessions.set(session, { openedAt: time, frequencies: new Set(), isSuspect: false });
    } else if (sessionEvent === 'expired') {
      frequencyOf(this.findExpiredKind(step), 'expire').count(time, this.baseline);
    } else for (const write of writes) this.learnWrite(step, write);

    if (sessionEvent === 'closed' || sessionEvent === 'expired') this.endSession(step);
  }

  /** Call it after the last `learn`. */
  finish(): void {
    for (const kind of this.kinds.values()) {
      for (const frequency of kind.frequencies.values()) frequency.finish();

      const deletes = kind.frequencies.get('delete');
      const created = kind.frequencies.get('create')?.total ?? 0;
      const isTransient =
        deletes &&
        deletes.rates.count >= ROUTINE_SLOTS &&
        deletes.total >= MIN_DELETED_SHARE * created;
      kind.usualLifetimeMs = isTransient ? kind.lifetimes?.usual() : undefined;
    }
  }

  findKind(path: string): PathKind {
    const cached = this.recent.get(path);
    if (cached) return cached;

    const name = kindOf(path);
    let kind = this.kinds.get(name);
    if (!kind) {
      makeRoom(this.kinds, countSlots);
      kind = { name, frequencies: new Map(), lifetimes: undefined, usualLifetimeMs: undefined };
      this.kinds.set(name, kind);
    }

    if (this.recent.size >= MAX_CACHED_PATHS) this.recent.clear();
    this.recent.set(path, kind);
    return kind;
  }

  findExpiredKind({ writes }: LogStep): PathKind {
    return this.findKind(findIdentifyingPath(writes) ?? '');
  }

  judgeWrite({ time, session }: LogStep, write: LoggedWrite, kind: PathKind): WriteJudgment {
    const frequency = kind.frequencies.get(write.type);
    const slots = write.isContainer ? CONTAINER_SLOTS : ROUTINE_SLOTS;
    if (!frequency || frequency.rates.count < slots) return 'new';

    const surge = this.findSurge(frequency, time);
    if (surge) return surge;

    const usualMs = kind.usualLifetimeMs;
    const ageMs = time - (write.before?.ctime ?? time);
    if (write.type === 'delete' && usualMs !== undefined && isOverdue(ageMs, usualMs)) {
      return { type: 'lifetime', usualMs };
    }

    const isUnusualWriter = !frequency.hasBriefWriter && this.briefSessions.has(session);
    return isUnusualWriter ? { type: 'writer' } : 'routine';
  }

  /** Only the log outside the range can prove that expirations are routine. */
  isRoutineExpiry(time: number, kind: PathKind): boolean {
    const frequency = kind.frequencies.get('expire');
    if (!frequency || this.baseline.includesRange) return false;
    return frequency.rates.count >= ROUTINE_SLOTS && !this.findSurge(frequency, time);
  }

  private findSurge({ busySlots, usualRate }: Frequency, time: number): Oddity | undefined {
    const { baseline } = this;
    if ((busySlots.get(baseline.slotOf(time)) ?? 0) <= ODD_FACTOR * usualRate) return undefined;
    return { type: 'rate', usualCount: usualRate, slotMs: baseline.slotMs };
  }

  private learnWrite({ time, session }: LogStep, write: LoggedWrite): void {
    const kind = this.findKind(write.path);
    const frequency = frequencyOf(kind, write.type);
    frequency.count(time, this.baseline);

    const isBaseline = this.baseline.has(time);
    if (isBaseline && write.type === 'delete' && write.before && !write.isContainer) {
      (kind.lifetimes ??= new ValueBuckets()).add(Math.max(0, time - write.before.ctime));
    }

    const young = frequency.hasBriefWriter ? undefined : this.youngSessions.get(session);
    if (!young) return;
    if (time - young.openedAt > BRIEF_SESSION_MS) this.youngSessions.delete(session);
    else if (isBaseline) young.frequencies.add(frequency);
    else young.isSuspect = true;
  }

  private endSession({ time, session }: LogStep): void {
    const young = this.youngSessions.get(session);
    this.youngSessions.delete(session);
    if (!young || time - young.openedAt > BRIEF_SESSION_MS) return;

    for (const frequency of young.frequencies) frequency.hasBriefWriter = true;
    if (young.isSuspect && this.briefSessions.size < MAX_BRIEF_SESSIONS) {
      this.briefSessions.add(session);
    }
  }
}

export const isOverdue = (ageMs: number, usualMs: number): boolean =>
  ageMs > Math.max(ODD_FACTOR * usualMs, MIN_ODD_LIFETIME_MS);

function frequencyOf({ frequencies }: PathKind, operation: WriteType | 'expire'): Frequency {
  let frequency = frequencies.get(operation);
  if (!frequency) frequencies.set(operation, (frequency = new Frequency()));
  return frequency;
}

const countSlots = ({ frequencies }: PathKind): number =>
  [...frequencies.values()].reduce((total, { rates }) => total + rates.count, 0);
