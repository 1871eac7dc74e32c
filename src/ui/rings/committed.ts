import { execFile } from 'node:child_process';
import { basename, dirname } from 'node:path';
import { promisify } from 'node:util';
import * as vscode from 'vscode';
import { decodeTextFileLeniently } from '../../domain/common/textFile';
import { findProgram } from '../../zk/transport/findProgram';

const LIMITS = { timeout: 5_000, maxBuffer: 16 << 20, windowsHide: true };

/** Reads a file's text at HEAD. Returns undefined if it isn't committed or Git is unavailable. */
export async function readCommittedText({
  scheme,
  fsPath,
}: vscode.Uri): Promise<string | undefined> {
  // A repository's config can make Git run arbitrary programs, so require workspace trust.
  if (scheme !== 'file' || !vscode.workspace.isTrusted) return undefined;
  const args = ['cat-file', 'blob', `HEAD:./${basename(fsPath)}`];
  try {
    const options = { ...LIMITS, cwd: dirname(fsPath), encoding: 'buffer' as const };
    const git = await findProgram('git');
    return decodeTextFileLeniently((await promisify(execFile)(git, args, options)).stdout);
  } catch {
    return undefined;
  }
}
