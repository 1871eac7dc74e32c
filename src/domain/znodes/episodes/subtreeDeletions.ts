import { lineage, parentPath, type ZPath } from '../path';
import type { LogStep } from './episode';

/** A session's deletes belong together only if they are at most this far apart. */
const DELETE_GAP_MS = 5_000;
/** Until a run of deletes is this old, it is too short to compare with other clients' writes. */
const MIN_COMPARED_MS = 1_000;

/** The descendants that a session deleted just before it deleted their ancestor. */
export interface DeletedDescendants {
  readonly count: number;
  /** The transaction that deleted the first of them. */
  readonly firstZxid: bigint;
  /** Its time, in milliseconds since the epoch. */
  readonly firstTime: number;
}

/** One session's deletes below one znode. */
interface Run extends DeletedDescendants {
  readonly lastTime: number;
  readonly lastPath: ZPath;
  /** How many znodes other sessions have created beside one that was just deleted. */
  refills: number;
}

type Transaction = Pick<LogStep, 'session' | 'zxid' | 'time'>;

/**
 * Recognizes recursive deletes in a log. ZooKeeper has no such operation: a client deletes a subtree
 * bottom-up, one znode at a time. Its routine deletes before that, such as releasing a lock or
 * consuming a queue, must not count, or a restore would go back too far. In doubt, a delete does
 * count: an extra znode shows in a restore's preview, and a missing one doesn't.
 */
export class SubtreeDeletions {
  /** By ancestor path and then by session, least recently updated first. */
  private readonly runs = new Map<ZPath, Map<bigint, Run>>();

  /**
   * Records a deletion, in log order, and returns the descendants that were deleted with it.
   * @param isOwnEphemeral whether the session owned the znode, as it owns a lock
   */
  addDelete(
    { session, zxid, time }: Transaction,
    path: ZPath,
    isOwnEphemeral = false,
  ): DeletedDescendants | undefined {
    this.forgetEnded(time);
    for (const ancestor of lineage(path).slice(0, -1)) {
      const run = this.take(ancestor, session, time);
      if (!run && isOwnEphemeral) continue;

      const { count = 0, firstZxid = zxid, firstTime = time, refills = 0 } = run ?? {};
      const last = { lastTime: time, lastPath: path };
      const sessions = this.runs.get(ancestor) ?? new Map<bigint, Run>();
      sessions.set(session, { count: count + 1, firstZxid, firstTime, refills, ...last });
      this.runs.delete(ancestor);
      this.runs.set(ancestor, sessions);
    }

    const run = this.take(path, session, time);
    return run && { count: run.count, firstZxid: run.firstZxid, firstTime: run.firstTime };
  }

  /**
   * Records that a znode was created or set. A session that does so isn't deleting its ancestors.
   * @param isCreate false if it was set, which replaces nothing that another session has deleted
   */
  addWrite({ session, time }: Transaction, path: ZPath, isCreate: boolean): void {
    this.forgetEnded(time);
    if (this.runs.size === 0) return;
    for (const ancestor of lineage(path)) {
      const sessions = this.runs.get(ancestor);
      sessions?.delete(session);
      for (const [other, run] of sessions ?? []) {
        if (hasEnded(run, time)) sessions?.delete(other);
        else if (isCreate && parentPath(path) === parentPath(run.lastPath)) run.refills++;
      }
    }
  }

  /** Removes a session's run, and returns it if a delete at `time` continues it. */
  private take(ancestor: ZPath, session: bigint, time: number): Run | undefined {
    const sessions = this.runs.get(ancestor);
    const run = sessions?.get(session);
    sessions?.delete(session);
    return run && !hasEnded(run, time) && !isRoutine(run, time) ? run : undefined;
  }

  private forgetEnded(time: number): void {
    for (const [ancestor, sessions] of this.runs) {
      for (const [session, run] of sessions) {
        if (!hasEnded(run, time)) return;
        sessions.delete(session);
      }

      this.runs.delete(ancestor);
    }
  }
}

const hasEnded = ({ lastTime }: Run, time: number): boolean => time - lastTime > DELETE_GAP_MS;

/** Whether other sessions replace what is deleted, as a queue's producers do. */
function isRoutine({ count, firstTime, refills }: Run, time: number): boolean {
  return time - firstTime >= MIN_COMPARED_MS && 2 * refills >= count;
}
