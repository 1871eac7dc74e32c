// A URI from a dialog, an editor, a command or the workspace may name a file on another machine:
// in a remote window, Show Local gives `vscode-local:` URIs. Their `fsPath` looks like any other,
// and would lead Node.js to an unrelated file on this machine.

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
 * Compares two file URIs. VS Code reports a drive as both `/D:` and `/d:` (microsoft/vscode#194692),
 * which `toString()` evens out and `path` doesn't.
 * @returns the path from `folder` to `file`, with slashes: empty if they are the same, and
 * undefined if the file is elsewhere
 */
export function findPathWithin(folder: vscode.Uri, file: vscode.Uri): string | undefined {
  const toPrefix = (uri: vscode.Uri): string =>
    uri.with({ query: '', fragment: '' }).toString().replace(/\/?$/, '/');
  if (!toPrefix(file).startsWith(toPrefix(folder))) return undefined;
  return file.path.slice(folder.path.length).replace(/^\//, '');
}
