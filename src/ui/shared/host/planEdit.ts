import type * as vscode from 'vscode';
import { changeInputs, type InputChange } from '../../../domain/capacity/plan/edit';
import { createTextEdit } from './editors';

/**
 * Creates a single undoable edit that changes plan inputs, or undefined if no value would change.
 */
export function createInputEdit(
  document: vscode.TextDocument,
  changes: readonly InputChange[],
): vscode.WorkspaceEdit | undefined {
  return createTextEdit(document, changeInputs(document.getText(), changes));
}
