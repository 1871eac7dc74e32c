import { existsSync } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { Workbench } from './workbench';

const TASKS = {
  version: '2.0.0',
  tasks: [
    {
      label: 'build',
      type: 'process',
      command: process.execPath,
      args: ['-e', 'fs.writeFileSync(`built`, ``)'],
      group: { kind: 'build', isDefault: true },
      presentation: { reveal: 'never', close: true },
      problemMatcher: [],
    },
  ],
};

/** Gives a workspace a default build task, in `.vscode/tasks.json`. */
export async function defineBuildTask(workspace: string): Promise<void> {
  await mkdir(join(workspace, '.vscode'), { recursive: true });
  await writeFile(join(workspace, '.vscode/tasks.json'), JSON.stringify(TASKS));
}

/** Runs that task to its end. It waits for the answer to a save's question. */
export async function runBuildTask(
  { page, workspace }: Workbench,
  answer: () => Promise<void>,
): Promise<void> {
  await page.keyboard.press('Control+Shift+B');
  await answer();
  await expect.poll(() => existsSync(join(workspace, 'built'))).toBe(true);
  await rm(join(workspace, 'built'));
}
