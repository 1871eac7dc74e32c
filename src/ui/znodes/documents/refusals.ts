import * as vscode from 'vscode';
import * as l10n from '../../../base/l10n';
import { sentences } from '../../../domain/common/joinText';

/** The user chose to drop their text. The save must still fail, or VS Code would mark that text as saved. */
export class DraftDiscarded extends Error {}

/** Creates the error of a save that Ctrl+S can complete. */
export function createRefusal(reason?: string): vscode.FileSystemError {
  return vscode.FileSystemError.Unavailable(
    sentences(l10n.t('To write it, press Ctrl+S (Cmd+S on macOS) in its editor.'), reason),
  );
}

/**
 * Rewords a save's error so that it starts by saying that nothing is lost. VS Code shows it after
 * "Failed to save", which an extension can't change.
 */
export function rethrowWithDraftKept(error: unknown): never {
  if (error instanceof vscode.FileSystemError) {
    error.message = sentences(l10n.t('Your draft is kept.'), error.message);
    // VS Code would print the name first: "Unavailable (FileSystemError)". It acts only on other codes.
    if (error.code === 'Unavailable') error.name = '';
  }

  throw error;
}
