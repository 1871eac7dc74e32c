import type * as vscode from 'vscode';
import * as l10n from '../../../base/l10n';
import { askFilesToOpen } from '../../shared/host/focus';
import { Canceled } from '../../shared/prompts/prompter';

/**
 * Prompts for a server's data folder.
 * @throws Canceled if the user dismisses the dialog
 */
export async function chooseFolder(title = l10n.t('Choose a Data Folder')): Promise<vscode.Uri> {
  const chosen = await pickFolder(title);
  if (!chosen) throw new Canceled();
  return chosen;
}

async function pickFolder(title: string): Promise<vscode.Uri | undefined> {
  const options = { title, canSelectFolders: true, canSelectFiles: false };
  return (await askFilesToOpen(options))?.[0];
}

/**
 * Prompts for the `dataLogDir` of a data folder that has no transaction logs. Returns undefined if
 * the user cancels.
 */
export async function chooseLogFolder(): Promise<string | undefined> {
  const title = l10n.t('No Logs in This Folder: Choose Its dataLogDir');
  return (await pickFolder(title))?.fsPath;
}
