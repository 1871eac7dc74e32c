import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { shortName } from '../../../domain/znodes/displayName';
import { baseName } from '../../../domain/znodes/path';
import { plainText } from '../../shared/text/plainText';
import { parseSnapshotUri, snapshotUri, znodeUri } from '../../shared/znodes/uri';
import type { ZnodeLocation } from '../../shared/znodes/znodeLocation';
import type { BaseVersion } from './baseVersions';

/**
 * Opens the server's value next to the unsaved text, for merging by hand. The left side's URI
 * carries the conflicting version, which also forces VS Code to read the value again.
 * @param isFormatted whether to pretty-print the server's value, to match the document
 */
export async function openMerge(
  znode: ZnodeLocation,
  { czxid, version }: BaseVersion,
  isFormatted: boolean,
): Promise<void> {
  const view = snapshotUri(znode, isFormatted ? 'formatted' : 'now');
  await vscode.commands.executeCommand(
    'vscode.diff',
    view.with({ fragment: `merge-${czxid}-${version}` }),
    znodeUri(znode.connectionId, znode.path),
    plainText(l10n.t('Merge {0} (server → yours)', shortName(baseName(znode.path)))),
  );
  // The only way to keep a document unsaved is to fail its save, which VS Code always reports.
  await vscode.commands.executeCommand('notifications.hideToasts');
}

/** Returns the server version that the active merge editor shows for a document, if any. */
export function getMergedVersion(uri: vscode.Uri): BaseVersion | undefined {
  const input = vscode.window.tabGroups.activeTabGroup.activeTab?.input;
  if (!(input instanceof vscode.TabInputTextDiff)) return undefined;
  const { original, modified } = input;
  if (modified.toString() !== uri.toString() || !parseSnapshotUri(original)) return undefined;
  const [, czxid, version] = /^merge-(\d+)-(-?\d+)$/.exec(original.fragment) ?? [];
  return czxid === undefined ? undefined : { czxid: BigInt(czxid), version: Number(version) };
}
