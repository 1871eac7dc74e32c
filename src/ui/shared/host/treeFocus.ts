// A tree has a selected row and a focused row, and keys act on the focused one. VS Code can focus a
// row only by moving the keyboard focus to the tree, which a command may not do after it has waited
// for a server (see `commandContext.ts`). Such a command only selects its row, so the focus stays on
// the old one, and the next key would act on the wrong znode.
//
// Until the focus is on the selected row or the user has moved it, we correct for that: our
// keybindings get the selected row, and the navigation keys first focus it. The user can also move
// the focus by typing a row's name, which fires no event, so each key checks which row is focused.
//
// This file and the tree's keybindings get the focused row through a private VS Code API, the
// command argument `{ $treeViewId, $focusedTreeItem }`. The UI tests run only on pinned versions,
// so RELEASING.md has a step that tries it in the latest one.

import { randomUUID } from 'node:crypto';
import * as vscode from 'vscode';
import type { Disposable } from '../../../base/disposable';
import { SELECTION } from '../znodes/znodeSelection';
import { PREFIX, Views } from './contributions';

interface FocusSource {
  /** Maps the focused row to the row that a key should act on. Either is undefined if unknown. */
  readonly resolveKeyRow: (focusedRow: unknown) => Promise<unknown>;
  readonly isRefreshing: () => boolean;
}

let tree: FocusSource | undefined;

/** Lets the ZooKeeper view decide which row its keybindings act on. */
export function registerFocusSource(source: FocusSource): Disposable {
  tree = source;
  return { dispose: () => (tree = undefined) };
}

/** Whether VS Code is redrawing rows, and may therefore fail to report the focused one. */
export const isTreeRefreshing = (): boolean => tree?.isRefreshing() ?? false;

/**
 * Returns the focused row, or undefined if there is none or it is being refreshed.
 *
 * The public API doesn't expose that row. But VS Code replaces a private placeholder argument with
 * it, in commands that the window starts. So this registers a temporary command, and has the window
 * call it through `runCommands`.
 */
export async function readFocusedRow(): Promise<unknown> {
  const command = `${PREFIX}.focusedRow.${randomUUID()}`;
  const args = [{ $treeViewId: Views.connections, $focusedTreeItem: true }];
  let focusedRow: unknown;
  const registration = vscode.commands.registerCommand(command, (row: unknown) => {
    focusedRow = row;
  });

  try {
    await vscode.commands.executeCommand('runCommands', { commands: [{ command, args }] });
    return focusedRow;
  } finally {
    registration.dispose();
  }
}

/**
 * Corrects the row in the arguments of a tree keybinding, which passes `[SELECTION, focusedRow]`.
 * Returns undefined for any other arguments.
 */
export function correctKeyArguments([first]: unknown[]): Promise<unknown[]> | undefined {
  if (!Array.isArray(first) || first[0] !== SELECTION || first.length !== 2) return undefined;

  const focusedRow: unknown = first[1];
  return tree?.resolveKeyRow(focusedRow).then((row) => [[SELECTION, row]]);
}
