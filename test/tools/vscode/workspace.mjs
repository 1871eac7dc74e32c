// @ts-check

import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';

/**
 * Creates an empty workspace.
 * @param {string} parent
 * @returns {Promise<string>} the folder
 */
export async function makeWorkspace(parent) {
  const workspace = join(parent, 'workspace');
  // VS Code notices new workspace settings only if `.vscode` existed at startup.
  await mkdir(join(workspace, '.vscode'), { recursive: true });
  return workspace;
}
