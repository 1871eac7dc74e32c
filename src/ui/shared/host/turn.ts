import { AsyncLocalStorage } from 'node:async_hooks';
import type { Disposable } from '../../../base/disposable';
import { Canceled } from '../prompts/prompter';

// VS Code doesn't tell extensions where the keyboard is, so we don't guess. A command may take it
// for half a second after the user's last action in that command, whatever the time was spent on.
// `focus.ts` applies this rule to prompts, dialogs and editors.

const LIMIT_MS = 500;

/** What a turn needs to know about its `ProgressBox`. */
type TurnBox = Disposable & { readonly isDismissed: boolean };

const turns = new AsyncLocalStorage<Turn>();

/** Everything that follows from one command, save, link or message of a page. */
export class Turn {
  /** The box in which a late question or result waits for Enter. */
  box: TurnBox | undefined;
  /** False for drops and confirmed work, which use notifications instead. */
  mayShowBox = true;
  /** The number of running tasks: the command, and the commands that it has called. */
  depth = 0;
  /** Aborted once a dialog that hasn't opened yet would be about an outdated text. */
  readonly outdated = new AbortController();

  constructor(private actedAt = performance.now()) {}

  /** How much longer the turn may take the keyboard. Negative once it is late. */
  get remainingMs(): number {
    return this.actedAt + LIMIT_MS - performance.now();
  }

  /** Records an action of the user in this turn, such as the answer to a prompt. */
  renew(): void {
    this.actedAt = performance.now();
  }

  /** Runs a task as a part of this turn. The box closes when the last task ends. */
  async run<T>(task: () => T | PromiseLike<T>): Promise<T> {
    this.depth++;
    try {
      return await turns.run(this, task);
    } finally {
      if (--this.depth === 0) this.setBox(undefined);
    }
  }

  /** Closes the previous box. Show its successor first, or the focus would leave in between. */
  setBox(box: TurnBox | undefined): void {
    this.box?.dispose();
    this.box = box;
  }

  /** @throws `Canceled` if the user has closed the box since the last step */
  throwIfCanceled(): void {
    if (!this.box?.isDismissed) return;
    this.setBox(undefined);
    throw new Canceled();
  }
}

/** Returns the running turn. Background work gets an expired turn, so it can't take the focus. */
export function currentTurn(): Turn {
  return turns.getStore() ?? new Turn(-Infinity);
}

/** Runs a command in a new turn, or in the turn that has called it. */
export function runInTurn<T>(task: () => T | PromiseLike<T>): Promise<T> {
  return (turns.getStore() ?? new Turn()).run(task);
}

/** Whether a dialog, a prompt or an editor may take the keyboard now. */
export function mayTakeFocus(): boolean {
  return currentTurn().remainingMs >= 0;
}

/**
 * Closes the box, before work that shows its progress elsewhere.
 * @throws `Canceled` if the user has closed it first
 */
export function releaseKeyboard(): void {
  const turn = currentTurn();
  turn.throwIfCanceled();
  turn.setBox(undefined);
}

/** Like `releaseKeyboard`, but later steps open no box either, until the user answers a prompt. */
export function continueWithoutBox(): void {
  releaseKeyboard();
  currentTurn().mayShowBox = false;
}
