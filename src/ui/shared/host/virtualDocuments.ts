import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '../../../base/disposable';
import * as l10n from '../../../base/l10n';
import { findDocument } from './editors';

/** A virtual document's URI without the scheme. */
interface DocumentAddress {
  readonly path: string;
  readonly authority?: string;
  readonly query?: string;
}

/** Read-only, in-memory documents under one URI scheme. A text is evicted when its document closes. */
export class VirtualDocuments implements Disposable {
  private readonly store = new DisposableStore();
  private readonly texts = new Map<string, string>();
  private readonly changed = this.store.add(new vscode.EventEmitter<vscode.Uri>());

  /** @param evictedText shown when the user reopens an evicted document */
  constructor(
    readonly scheme: string,
    evictedText = l10n.t('This document is no longer available.'),
  ) {
    this.store.add(
      vscode.workspace.registerTextDocumentContentProvider(scheme, {
        onDidChange: this.changed.event,
        provideTextDocumentContent: (uri) => this.texts.get(uri.toString()) ?? evictedText,
      }),
    );
    this.store.add(
      vscode.workspace.onDidCloseTextDocument(({ uri, isClosed }) => {
        // The event also fires when an open document changes its language.
        if (isClosed) this.texts.delete(uri.toString());
      }),
    );
  }

  /**
   * Stores a text and returns its URI. VS Code caches documents by URI, so a different text needs a
   * different address.
   */
  add(address: DocumentAddress, text: string): vscode.Uri {
    const uri = vscode.Uri.from({ ...address, scheme: this.scheme });
    this.texts.set(uri.toString(), text);
    // A document with this address may still be open from before the extension restarted.
    if (findDocument(uri)) this.changed.fire(uri);
    return uri;
  }

  /** Stores a text like `add` and loads it as a document in `language`, without showing it. */
  async open(
    address: DocumentAddress,
    text: string,
    language: string,
  ): Promise<vscode.TextDocument> {
    const document = await vscode.workspace.openTextDocument(this.add(address, text));
    if (document.languageId === language) return document;
    return vscode.languages.setTextDocumentLanguage(document, language);
  }

  /** Changes the text of a document, unless it has been closed. */
  replace(uri: vscode.Uri, text: string): void {
    if (!this.texts.has(uri.toString())) return;
    this.texts.set(uri.toString(), text);
    this.changed.fire(uri);
  }

  /** Closes the editors and diffs of these documents, and the tabs that `alsoClose` selects. */
  async closeTabs(alsoClose?: (tab: vscode.Tab) => boolean): Promise<void> {
    const { tabGroups } = vscode.window;
    const tabs = tabGroups.all
      .flatMap((group) => group.tabs)
      .filter((tab) => getTextUri(tab)?.scheme === this.scheme || alsoClose?.(tab));
    // This only fails if the user closes a tab at the same moment.
    if (tabs.length > 0) await tabGroups.close(tabs, true).then(undefined, () => undefined);
  }

  dispose(): void {
    this.store.dispose();
    this.texts.clear();
  }
}

function getTextUri({ input }: vscode.Tab): vscode.Uri | undefined {
  if (input instanceof vscode.TabInputTextDiff) return input.modified;
  return input instanceof vscode.TabInputText ? input.uri : undefined;
}
