// A confirmed change runs in the background, so the user can press Ctrl+Z before it has been
// written. That must undo the running change, not the one before it.

import { currentTurn, type Turn } from '../host/turn';

export interface RunningChange {
  readonly connectionId: string;
  readonly turn: Turn;
  /** Whether it has been written and journaled. */
  isCommitted: boolean;
}

const changes = new WeakMap<Turn, RunningChange>();
let latest: RunningChange | undefined;

/** Records that the user has accepted a change in the current turn. */
export function trackChange(connectionId: string): RunningChange {
  const turn = currentTurn();
  latest = changes.get(turn) ?? { connectionId, turn, isCommitted: false };
  changes.set(turn, latest);
  return latest;
}

/** Returns this window's latest change if another command is still carrying it out. */
export function findRunningChange(): RunningChange | undefined {
  return latest?.turn.isWorking && latest.turn !== currentTurn() ? latest : undefined;
}
