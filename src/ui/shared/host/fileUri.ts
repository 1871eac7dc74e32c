// A URI from a dialog, an editor, a command or the workspace may name a file on another machine:
// in a remote window, the file dialog's Show Local button gives `vscode-local:` URIs. Their `fsPath`
// looks like any other, and would lead Node.js to an unrelated file on this machine. So convert URIs
// to paths only with these functions. To compare URIs or use them as keys, call `toString()`, and
// never use `path`.

import { hostname } from 'node:os';
import type * as vscode from 'vscode';
import * as l10n from '../../../base/l10n';
import { UserError } from '../../../base/userError';

/** Returns the path for Node.js, or undefined if the file is virtual or on another machine. */
export function findLocalPath(uri: vscode.Uri | undefined): string | undefined {
  return uri?.scheme === 'file' ? uri.fsPath : undefined;
}

/**
 * Returns the path for Node.js.
 * @throws UserError if the file is virtual or on another machine
 */
export function toLocalPath(uri: vscode.Uri): string {
  const path = findLocalPath(uri);
  if (path !== undefined) return path;
  throw new UserError(
    l10n.t(
      '{0} is not on the machine where this extension runs. Choose a location on {1}.',
      uri.path,
      hostname(),
    ),
  );
}

/**
 * Finds a file's path relative to a folder. VS Code reports a Windows drive as both `/D:` and `/d:`
 * (microsoft/vscode#194692), so this compares `toString()`, which normalizes the case, and not `path`.
 * @returns the path from `folder` to `file`, with slashes: empty if they are the same, and
 * undefined if the file is elsewhere
 */
export function findPathWithin(folder: vscode.Uri, file: vscode.Uri): string | undefined {
  const toPrefix = (uri: vscode.Uri): string =>
    uri.with({ query: '', fragment: '' }).toString().replace(/\/?$/, '/');
  if (!toPrefix(file).startsWith(toPrefix(folder))) return undefined;
  return file.path.slice(folder.path.length).replace(/^\//, '');
}
