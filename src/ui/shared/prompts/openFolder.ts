import * as l10n from '../../../base/l10n';
import type { Prompter } from './prompter';

/** Shows a warning that a workspace folder is required, with an *Open Folder* button. */
export function offerFolder(ui: Prompter, message: string): void {
  const label = l10n.t('Open Folder');
  ui.notify({ severity: 'warning', message, actions: [{ label, command: 'vscode.openFolder' }] });
}
