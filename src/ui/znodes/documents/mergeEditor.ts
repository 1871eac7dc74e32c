import * as vscode from 'vscode';
import * as l10n from '../../../base/l10n';
import { computeMinimalEdit } from '../../../domain/common/minimalEdit';
import { shortName } from '../../../domain/znodes/displayName';
import { baseName } from '../../../domain/znodes/path';
import { parseVersionKey, versionKey, type ValueVersion } from '../../../domain/znodes/stat';
import { mayTakeFocus } from '../../shared/host/commandContext';
import { createTextEdit, findDocument } from '../../shared/host/editors';
import { showDiffEditor } from '../../shared/host/focus';
import { parseSnapshotUri, snapshotUri, znodeUri } from '../../shared/znodes/uri';
import type { ZnodeLocation } from '../../shared/znodes/znodeLocation';

/** Starts the URI fragment that holds the version of a merge editor's left side. */
const MERGE_PREFIX = 'merge-';

/**
 * Adds the server's changes to the unsaved text, except those that conflict with it. It is one edit,
 * which Undo takes back.
 * @param base the text that the user started from
 * @returns where the first conflict is, if there is one
 */
export async function mergeIntoDraft(
  uri: vscode.Uri,
  base: string,
  theirs: string,
): Promise<vscode.Position | undefined> {
  const { mergeLines } = await import('./mergeLines');
  const document = findDocument(uri);
  if (!document) return undefined;

  const mine = document.getText();
  const merged = mergeLines(base, mine, theirs);
  const edit = createTextEdit(document, merged);
  if (edit) await vscode.workspace.applyEdit(edit);

  // The merge that prefers their lines differs from this one only in the conflicts.
  const conflict = computeMinimalEdit(merged, mergeLines(base, theirs, mine));
  return conflict && document.positionAt(conflict.start);
}

/**
 * Opens the server's value next to the unsaved text, to resolve conflicts. The left side's URI
 * carries the conflicting version, which also forces VS Code to read the value again.
 * @param isFormatted whether to pretty-print the server's value, to match the document
 * @param conflict is scrolled into view, because saving drops the server's side of it
 */
export async function openMerge(
  znode: ZnodeLocation,
  version: ValueVersion,
  isFormatted: boolean,
  conflict: vscode.Position | undefined,
): Promise<void> {
  const serverUri = snapshotUri(znode, isFormatted ? 'formatted' : 'now');
  const opensNow = mayTakeFocus();
  await showDiffEditor(
    [
      serverUri.with({ fragment: MERGE_PREFIX + versionKey(version) }),
      znodeUri(znode.connectionId, znode.path),
    ],
    l10n.t('{0} (server ↔ yours)', shortName(baseName(znode.path))),
    conflict && { selection: new vscode.Range(conflict, conflict) },
  );

  // The only way to keep a document unsaved is to fail its save, which VS Code always reports.
  if (opensNow) await vscode.commands.executeCommand('notifications.hideToasts');
}

/** Returns the server version that the active merge editor shows for a document, if any. */
export function getMergedVersion(uri: vscode.Uri): ValueVersion | undefined {
  const input = vscode.window.tabGroups.activeTabGroup.activeTab?.input;
  if (!(input instanceof vscode.TabInputTextDiff)) return undefined;

  const { original, modified } = input;
  if (modified.toString() !== uri.toString() || !parseSnapshotUri(original)) return undefined;
  return parseVersionKey(original.fragment.slice(MERGE_PREFIX.length));
}
