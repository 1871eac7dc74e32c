import * as l10n from '../base/l10n';
import { UserError } from '../base/userError';
import { type EventId, type EventSpan, matchEventId } from '../domain/znodes/episodes/eventSpan';
import { ScriptSessions } from '../domain/znodes/episodes/scriptSessions';
import { lineage, type ZPath } from '../domain/znodes/path';
import { replayHistory } from './history';
import type { Recording } from './recording';
import { dropFleeting, toStep } from './summary';
import { TimeSlicer } from './timeSlicer';

/**
 * Finds the event that a summary printed with this ID.
 * @throws UserError if the log has no such event
 */
export async function findEvent(recording: Recording, id: EventId): Promise<EventSpan> {
  /** For each ancestor of the first transaction's znodes, the sessions that wrote below it. */
  const writers = new Map<ZPath, Set<bigint>>();
  const scripts = new ScriptSessions();
  const slicer = new TimeSlicer();
  const range = { since: 0, until: 0 };
  const ends: bigint[] = [];
  await replayHistory(recording, {
    onTransaction(entry, applied) {
      const { zxid, time, session } = entry;
      const step = toStep(entry, dropFleeting(applied));
      scripts.learn(step);
      if (zxid < id.first || zxid > id.last) return;
      if (zxid === id.first) range.since = time;
      if (zxid === id.first || zxid === id.last) ends.push(session);
      range.until = time;
      for (const { path, type, isEphemeral, isContainer } of step.writes) {
        if (isEphemeral || (isContainer && type === 'delete')) continue;
        for (const above of lineage(path)) {
          if (zxid === id.first) writers.set(above, new Set());
          writers.get(above)?.add(session);
        }
      }
    },
    onGap: () => {},
    pause: () => slicer.next(),
  });

  for (const [path, found] of writers) {
    const all = [...found];
    const sessions = matchEventId(id, path, all, [ends, all.filter((one) => scripts.has(one))]);
    if (sessions) return { path, sessions, first: id.first, last: id.last, range };
  }

  throw new UserError(
    l10n.t(
      'This log has no event with that ID. Copy the ID from zkw history --summary, and pass the same folders.',
    ),
  );
}
