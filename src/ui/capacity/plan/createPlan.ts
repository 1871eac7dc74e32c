import * as vscode from 'vscode';
import * as l10n from '../../../base/l10n';
import { PlanCommands } from '../../shared/host/contributions';
import { showOrOffer } from '../../shared/host/focus';
import { expectNextPrompt } from '../../shared/prompts/answeredPrompt';
import { offerFolder } from '../../shared/prompts/openFolder';
import type { Prompter } from '../../shared/prompts/prompter';
import { planFolders } from './planFiles';
import { askForPlan } from './wizard/wizard';

export interface PlanCreation {
  readonly ui: Prompter;
  /** Workspace state. */
  readonly memento: vscode.Memento;
}

/** Runs the plan wizard, saves the plan file and opens it in the plan editor. */
export async function createPlan({ ui, memento }: PlanCreation): Promise<void> {
  const folders = planFolders();
  if (folders.length === 0) {
    offerFolder(ui, l10n.t('A plan is saved as a file in the workspace. Open a folder first.'));
    return;
  }
  const { path, text, folder, wantsFiles } = await askForPlan({ ui, folders, memory: memento });
  const place = folders.find((candidate) => candidate === folder);
  if (!place) return;
  if (wantsFiles) expectNextPrompt();
  const { uri } = await place.write(path, text);
  // The page must not take the keyboard from the prompts that follow.
  const options = { preview: false, preserveFocus: wantsFiles };
  await showOrOffer(path, () => vscode.commands.executeCommand('vscode.open', uri, options));
  if (wantsFiles) await vscode.commands.executeCommand(PlanCommands.writeConfig, uri);
}
