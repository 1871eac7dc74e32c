import { MINUTE_MS } from '../../common/time';
import type { LogStep } from './episode';
import { makeRoom } from './tallies';

/** This leaves time for the session of a tool that exits without closing it to expire. */
const MAX_LIFETIME_MS = MINUTE_MS;

/** Finds the sessions that wrote something and ended at once, as each command of a script does. */
export class ScriptSessions {
  private readonly open = new Map<bigint, { readonly openedAt: number; hasWritten: boolean }>();
  /** The time at which each one ended. */
  private readonly ended = new Map<bigint, number>();

  learn({ session, sessionEvent, time, writes }: LogStep): void {
    if (sessionEvent === 'opened') {
      makeRoom(this.open, ({ openedAt }) => openedAt);
      this.open.set(session, { openedAt: time, hasWritten: false });
      return;
    }

    const young = this.open.size > 0 ? this.open.get(session) : undefined;
    if (!young) return;

    const isTooOld = time - young.openedAt > MAX_LIFETIME_MS;
    if (isTooOld || sessionEvent) this.open.delete(session);
    if (!sessionEvent) young.hasWritten ||= writes.some(({ isOwn }) => !isOwn);
    else if (young.hasWritten && !isTooOld) {
      makeRoom(this.ended, (endedAt) => endedAt);
      this.ended.set(session, time);
    }
  }

  has(session: bigint): boolean {
    return this.ended.has(session);
  }
}
