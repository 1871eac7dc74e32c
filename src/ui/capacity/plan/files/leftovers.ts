// What VS Code leaves behind when it applies or undoes an edit of many files.

import { posix } from 'node:path';
import * as vscode from 'vscode';
import { findDocument } from '../../../shared/host/editors';

/** Closes the background tabs that VS Code opened for these files because saving them was slow. */
export async function closeStrayTabs(uris: readonly vscode.Uri[]): Promise<void> {
  const { tabGroups } = vscode.window;
  const names = new Set(uris.map(String));
  const stray = tabGroups.all
    .flatMap(({ tabs }) => tabs)
    .filter(
      ({ input, isActive }) =>
        !isActive &&
        input instanceof vscode.TabInputText &&
        names.has(input.uri.toString()) &&
        !findDocument(input.uri)?.isDirty,
    );
  if (stray.length > 0) await tabGroups.close(stray, true);
}

/** Lists the folders that creating these files would create too, each before its parent. */
export async function listMissingFolders(
  paths: readonly string[],
  uriOf: (path: string) => vscode.Uri,
): Promise<vscode.Uri[]> {
  const folders = new Set<string>();
  for (const path of paths) {
    for (let at = posix.dirname(path); at !== '.'; at = posix.dirname(at)) folders.add(at);
  }

  const missing: vscode.Uri[] = [];
  for (const folder of [...folders].sort((a, b) => b.length - a.length)) {
    const uri = uriOf(folder);
    await vscode.workspace.fs.stat(uri).then(undefined, () => missing.push(uri));
  }

  return missing;
}

/** Deletes those of the folders that are empty. */
export async function deleteEmptyFolders(folders: readonly vscode.Uri[]): Promise<void> {
  for (const folder of folders) {
    // Without `recursive`, this fails for a folder that has files, which is what we want.
    await vscode.workspace.fs.delete(folder, { recursive: false }).then(undefined, () => undefined);
  }
}
