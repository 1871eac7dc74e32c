import { AsyncLocalStorage } from 'node:async_hooks';

// VS Code doesn't tell extensions where the keyboard is. So each request of the user remembers how
// much they had done by then, and whatever follows from it compares that with the present.

/** The events of a click, or of an editor that we open, can arrive this many milliseconds late. */
const ECHO_MS = 300;
/** How long a user is assumed to wait for an answer before turning to other work, in milliseconds. */
const PATIENCE_MS = 2_000;

const counts = { inputs: 0, moves: 0 };
const requests = new AsyncLocalStorage<typeof counts & { at: number }>();
const ownMoves = { pending: 0, endedAt: -Infinity };

function markNow(): typeof counts & { at: number } {
  ownMoves.endedAt = performance.now();
  return { ...counts, at: performance.now() };
}

/** Runs what the user has just asked for. Inside another request, it is a part of that one. */
export function runAsRequest<T>(task: () => T): T {
  return requests.getStore() ? task() : runAsNewRequest(task);
}

/** Runs the action of a button, which the user may press long after the request that showed it. */
export function runAsNewRequest<T>(task: () => T): T {
  return startRequest()(task);
}

/** Starts a request whose work comes later. The result runs that work. */
export function startRequest(): <T>(task: () => T) => T {
  const request = markNow();
  return (task) => requests.run(request, task);
}

/**
 * Records that the user is attending to the current request. Other requests are not affected,
 * because the end of a prompt can be reported after the user's next command has started.
 */
export function renewRequest(): void {
  Object.assign(requests.getStore() ?? {}, markNow());
}

/** Records that the user typed or clicked in a text, or that a prompt took the keyboard. */
export function noteUserInput(): void {
  counts.inputs++;
}

/** Records that another tab or row became active, unless we caused that. */
export function noteUserMove(): void {
  if (ownMoves.pending === 0 && performance.now() - ownMoves.endedAt > ECHO_MS) counts.moves++;
}

/** Changes the active tab or row without making it look like the user's doing. */
export async function runOwnMove<T>(move: () => T | PromiseLike<T>): Promise<T> {
  ownMoves.pending++;
  try {
    return await move();
  } finally {
    ownMoves.pending--;
    ownMoves.endedAt = performance.now();
  }
}

/** What has happened since the user last attended to the current request. Nothing, outside of one. */
export function readAttention(patienceMs = PATIENCE_MS): {
  hasTyped: boolean;
  hasMoved: boolean;
  isLate: boolean;
} {
  const { inputs, moves, at } = requests.getStore() ?? { ...counts, at: Infinity };
  return {
    hasTyped: inputs !== counts.inputs,
    hasMoved: moves !== counts.moves,
    isLate: performance.now() - at > patienceMs,
  };
}
