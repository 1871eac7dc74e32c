import * as vscode from 'vscode';
import { DisposableStore, type Disposable } from '../../../base/disposable';
import * as l10n from '../../../base/l10n';
import { lazy } from '../../../base/lazy';
import { UserError } from '../../../base/userError';
import { guessLanguage } from '../../../domain/znodes/language';
import { baseName } from '../../../domain/znodes/path';
import { registerCommands, setContext } from '../../shared/host/commands';
import { Commands, ContextKeys, SNAPSHOT_SCHEME } from '../../shared/host/contributions';
import { hasHexEditor, setDocumentLanguage } from '../../shared/host/editors';
import { showOrOffer } from '../../shared/host/focus';
import type { Services } from '../../shared/services';
import { parseSnapshotUri, parseZnodeUri, snapshotUri } from '../../shared/znodes/uri';
import { requireZnode, SnapshotFileSystem } from './snapshots';

const HEX_EDITOR = 'hexEditor.hexedit';
const LANGUAGE_SAMPLE_LENGTH = 64 * 1024;

/** Registers the compare commands and the read-only formatted and hex views. */
export function registerCompare(services: Services): Disposable {
  const { sessions, connections, valueHistory, log } = services;
  const store = new DisposableStore();
  const snapshots = store.add(new SnapshotFileSystem(sessions, valueHistory, connections));
  const options = { isCaseSensitive: true, isReadonly: true };
  store.add(vscode.workspace.registerFileSystemProvider(SNAPSHOT_SCHEME, snapshots, options));
  store.add(vscode.workspace.onDidOpenTextDocument(detectLanguage));
  const findHexEditor = () => void setContext(ContextKeys.hasHexEditor, hasHexEditor());
  findHexEditor();
  store.add(vscode.extensions.onDidChange(findHexEditor));
  const comparisons = store.add(
    lazy(async () => new (await import('./commands')).Comparisons(services)),
  );

  const openInHexEditor = async (target: unknown): Promise<void> => {
    if (!hasHexEditor()) {
      throw new UserError(l10n.t('Install the Hex Editor extension (ms-vscode.hexeditor) first.'));
    }

    const uri = snapshotUri(requireZnode(target), 'bytes');
    await showOrOffer(uri.path, () =>
      vscode.commands.executeCommand('vscode.openWith', uri, HEX_EDITOR),
    );
  };

  const commands = registerCommands(log, {
    [Commands.znodeOpenInHexEditor]: openInHexEditor,
    [Commands.znodeCompareWith]: async (...args) =>
      (await comparisons.get()).choose(await services.selection.resolveOne(args)),
    [Commands.znodeCompareWithEarlier]: async (target) =>
      (await comparisons.get()).withEarlier(target),
    [Commands.znodeRestoreValue]: async (target) => (await comparisons.get()).restore(target),
  });
  store.add(commands);
  // VS Code doesn't re-read a document after saving it, so record the saved value here.
  store.add(
    vscode.workspace.onDidSaveTextDocument(({ uri }) => {
      const znode = parseZnodeUri(uri);
      const session = znode && sessions.get(znode.connectionId);
      if (!session) return;
      session.client
        .getData(znode.path)
        .then(({ data, stat }) => valueHistory.add(uri.toString(), { data, ...stat }))
        .catch((error: unknown) => log.error(uri.path, error));
    }),
  );
  return store;
}

/**
 * Detects a snapshot's language, so that both sides of a diff are highlighted even without a file
 * extension.
 */
function detectLanguage(document: vscode.TextDocument): void {
  const snapshot = parseSnapshotUri(document.uri);
  if (!snapshot || snapshot.view === 'bytes' || document.languageId !== 'plaintext') return;

  const end = document.positionAt(LANGUAGE_SAMPLE_LENGTH);
  const text = document.getText(new vscode.Range(new vscode.Position(0, 0), end));
  void setDocumentLanguage(document, guessLanguage(baseName(snapshot.path), text));
}
