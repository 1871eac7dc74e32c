// When a write is undone, VS Code deletes the files that it created, but reverts the edited ones only
// in their documents. On disk, the folder would then be half of each version.

import * as vscode from 'vscode';
import type { Disposable } from '../../../../base/disposable';
import { isInTab } from '../../../shared/host/editors';
import { rewriteFiles, saveDocuments } from '../../../shared/host/saveFile';
import type { Services } from '../../../shared/services';
import { closeStrayTabs, deleteEmptyFolders } from './leftovers';

/** A file's content on either side of a write. */
export interface Rewrite<Content> {
  readonly uri: vscode.Uri;
  readonly before: Content;
  readonly after: Content;
}

/** What a write changed in the existing files. */
interface Write {
  /** The plan comes last. */
  readonly documents: readonly Rewrite<string>[];
  /** The files that were written past their documents, and so have no undo of their own. */
  readonly files: readonly Rewrite<Uint8Array>[];
  /** The folders that the write created, each before its parent. Undo deletes only their files. */
  readonly folders: readonly vscode.Uri[];
}

/** More writes than anyone undoes in a row. */
const MAX_WRITES = 20;

/** Brings a write's files on disk in line when it is undone or redone. */
export class SaveOnUndo implements Disposable {
  private writes: Write[] = [];
  private readonly undone = new WeakSet<Write>();
  private readonly listener = vscode.workspace.onDidChangeTextDocument((event) => {
    // VS Code itself shows a failed save, and leaves the document dirty.
    this.follow(event).catch((error: unknown) => this.log.error(event.document.uri.path, error));
  });

  private readonly deletions = vscode.workspace.onDidDeleteFiles(({ files }) => {
    const holdsDeleted = (folder: vscode.Uri): boolean =>
      files.some(({ path }) => path.startsWith(`${folder.path}/`));
    const undone = this.writes.filter((write) => this.undone.has(write));
    void deleteEmptyFolders(
      undone.toReversed().flatMap(({ folders }) => folders.filter(holdsDeleted)),
    );
  });

  constructor(private readonly log: Services['log']) {}

  remember(write: Write): void {
    // A new edit ends the chance to redo the earlier ones of its plan.
    const planOf = ({ documents }: Write) => documents.at(-1)?.uri.toString();
    const open = this.writes.filter((it) => !this.undone.has(it) || planOf(it) !== planOf(write));
    this.writes = [...open, write].slice(-MAX_WRITES);
  }

  dispose(): void {
    this.listener.dispose();
    this.deletions.dispose();
  }

  private async follow(event: vscode.TextDocumentChangeEvent): Promise<void> {
    const { document, reason, contentChanges } = event;
    if (reason === undefined) return;

    const isUndo = reason === vscode.TextDocumentChangeReason.Undo;
    const from = isUndo ? 'after' : 'before';
    const to = isUndo ? 'before' : 'after';
    const text = document.getText();
    // Any other undo may also end at the text that a write left unchanged.
    const replacesAll = contentChanges.some((change) => change.text === text);
    const isThis = (it: Rewrite<string> | undefined): boolean =>
      it?.uri.toString() === document.uri.toString() &&
      it[to] === text &&
      (it[from] !== text || replacesAll);
    if (!this.writes.some(({ documents }) => documents.some(isThis))) return;

    // Each document reports the same undo, so only a write's last one, the plan, stands for it.
    const candidates = this.writes.filter(
      (it) => this.undone.has(it) !== isUndo && isThis(it.documents.at(-1)),
    );
    const write = candidates.at(isUndo ? -1 : 0);
    if (write && isUndo) this.undone.add(write);
    else if (write) this.undone.delete(write);

    const isHidden = !isInTab(document.uri);
    await saveDocuments([document]);
    if (isHidden) await closeStrayTabs([document.uri]);
    for (const file of write?.files ?? []) {
      // A later edit stays.
      const now = await vscode.workspace.fs.readFile(file.uri);
      if (Buffer.compare(now, file[from]) === 0) {
        await rewriteFiles([{ uri: file.uri, content: file[to] }]);
      }
    }
  }
}
