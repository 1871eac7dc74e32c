import { setTimeout as sleep } from 'node:timers/promises';
import * as vscode from 'vscode';
import { mayTakeFocus } from '../../shared/host/commandContext';
import { findDocument, hasUnsavedChanges } from '../../shared/host/editors';

const MAX_RETRIES = 10;
const RETRY_MS = 100;

/**
 * Reads a document from the server again. VS Code reverts only the active editor, so if it is too late
 * to activate it, this happens when the user returns.
 * Text that they type meanwhile is never discarded.
 */
export async function revertDocument(uri: vscode.Uri): Promise<void> {
  const { window, commands } = vscode;
  const document = findDocument(uri);
  const version = document?.version;
  const isActive = () => window.activeTextEditor?.document.uri.toString() === uri.toString();
  const isUnreverted = () => isActive() && document?.isDirty && document.version === version;
  const revert = async (): Promise<void> => {
    if (hasUnsavedChanges(uri) && document?.version !== version) return;
    await commands.executeCommand('workbench.action.files.revert');
    // VS Code ignores a revert while a refused save is still ending, and doesn't report that end.
    for (let retry = 0; retry < MAX_RETRIES && isUnreverted(); retry++) {
      await sleep(RETRY_MS);
      if (isUnreverted()) await commands.executeCommand('workbench.action.files.revert');
    }
  };

  // With several groups, the active text editor may be in another window than the focused one, where
  // the command would discard a file's changes. Showing the document opens it in the focused window.
  const needsShowing = isActive() ? window.tabGroups.all.length > 1 : mayTakeFocus();
  if (needsShowing) await window.showTextDocument(uri, { preserveFocus: !mayTakeFocus() });
  if (isActive()) return revert();
  if (!document) return;

  const listener = window.onDidChangeActiveTextEditor(() => {
    if (document.isClosed || isActive()) listener.dispose();
    if (!document.isClosed && isActive()) void revert();
  });
}
