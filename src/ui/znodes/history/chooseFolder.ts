import * as l10n from '../../../base/l10n';
import { toLocalPath } from '../../shared/host/fileUri';
import { askFilesToOpen } from '../../shared/host/focus';
import { Canceled } from '../../shared/prompts/prompter';

/**
 * Prompts for a server's data folder, and returns its path.
 * @throws Canceled if the user dismisses the dialog
 */
export async function chooseFolder(title = l10n.t('Choose a Data Folder')): Promise<string> {
  const chosen = await pickFolder(title, l10n.t('Choose dataDir'));
  if (chosen === undefined) throw new Canceled();
  return chosen;
}

/** macOS doesn't show the title, so the button must say what is wanted. */
async function pickFolder(title: string, openLabel: string): Promise<string | undefined> {
  const options = { title, openLabel, canSelectFolders: true, canSelectFiles: false };
  const [folder] = (await askFilesToOpen(options)) ?? [];
  return folder && toLocalPath(folder);
}

/**
 * Prompts for the `dataLogDir` of a data folder that has no transaction logs. Returns undefined if
 * the user cancels.
 */
export function chooseLogFolder(): Promise<string | undefined> {
  const title = l10n.t('No Logs in This Folder: Choose Its dataLogDir');
  return pickFolder(title, l10n.t('Choose dataLogDir'));
}
