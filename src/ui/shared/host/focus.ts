import * as vscode from 'vscode';
import * as l10n from '../../../base/l10n';
import { describeError } from '../../../zk/api/errorText';
import { findProgressBox, openProgressBox } from '../prompts/progressBox';
import { Canceled } from '../prompts/prompter';
import { plainText } from '../text/plainText';
import { currentTurn, mayTakeFocus, releaseKeyboard, Turn } from './turn';

// Whatever takes the keyboard goes through here. If it is late (see `turn.ts`), it waits for Enter
// in the command's progress box or, without one, for the button of a notification.

/** A space would press a dialog's button, so the Enter that opens one must be followed by a pause. */
const DIALOG_PAUSE_MS = 300;

/**
 * Opens an editor, a page or a view. If a notification offers it instead, this returns without
 * waiting for its button.
 * @param name the title of what `show` opens
 * @param show must not wait for a server before it takes the focus
 * @param keepsBox whether the progress box stays open for further steps
 * @throws `Canceled` if the user closes the progress box
 */
export async function showOrOffer(
  name: string,
  show: () => unknown,
  { keepsBox = false } = {},
): Promise<void> {
  const box = findProgressBox();
  if (!mayTakeFocus()) {
    if (!box) return offerToShow(name, show);
    await box.waitForEnter(l10n.t('Press Enter to open'), name);
  }
  if (!keepsBox) releaseKeyboard();
  await show();
}

/** Offers to open an editor, a page or a view with this title. */
export function offerToShow(name: string, show: () => unknown): void {
  offerAction(l10n.t('“{0}” is ready.', name), l10n.t('Show'), show);
}

/** Shows a notification whose button runs something that takes the focus. */
export function offerAction(message: string, label: string, action: () => unknown): void {
  const { window } = vscode;
  window
    .showInformationMessage(plainText(message), label)
    .then((chosen) => (chosen ? new Turn().run(action) : undefined))
    .then(undefined, (error: unknown) => window.showErrorMessage(plainText(describeError(error))));
}

/** Opens VS Code's diff editor, or offers to. */
export function showDiffEditor(sides: readonly vscode.Uri[], title: string): Promise<void> {
  return showOrOffer(title, () =>
    vscode.commands.executeCommand('vscode.diff', ...sides, plainText(title)),
  );
}

/** Focuses a view, or offers to. Even without the focus, it could replace a view that is in use. */
export function showWorkbenchView(id: string, name: string): Promise<void> {
  return showOrOffer(name, () => vscode.commands.executeCommand(`${id}.focus`));
}

/**
 * Waits until a prompt may open.
 * @throws `Canceled` if the user closes the progress box or the notification
 */
export async function waitToPrompt(title: string): Promise<void> {
  const box = findProgressBox();
  if (mayTakeFocus()) return;
  await (box?.waitForEnter(l10n.t('Press Enter to continue'), title) ?? waitForButton(title));
}

/**
 * Shows a modal dialog, once no key that is meant for something else can answer it.
 * @param summary what the wait has found, such as “2,501 znodes”
 * @returns undefined if the user cancels, also before it opens
 */
export function askInDialog<T extends vscode.MessageItem>(
  { title, detail, summary }: { title: string; detail: string; summary: string | undefined },
  buttons: readonly T[],
): Promise<T | undefined> {
  const wait = async (): Promise<void> => {
    const box = findProgressBox();
    if (mayTakeFocus() && !box?.typed) return;
    const message = summary
      ? l10n.t('{0}. Press Enter to review', summary)
      : l10n.t('Press Enter to review');
    // A dialog without buttons reports what has happened, which stays true.
    const outdated = buttons.length > 0 ? currentTurn().outdated.signal : undefined;
    await (box?.waitForEnter(message, title, DIALOG_PAUSE_MS) ?? waitForButton(title, outdated));
  };
  return askAfter(wait(), () =>
    vscode.window.showWarningMessage(title, { modal: true, detail }, ...buttons),
  );
}

async function askAfter<T>(wait: Promise<void>, ask: () => Thenable<T>): Promise<T | undefined> {
  try {
    await wait;
  } catch (error) {
    if (error instanceof Canceled) return undefined;
    throw error;
  }
  releaseKeyboard();
  const answer = await ask();
  currentTurn().renew();
  return answer;
}

async function waitForButton(title: string, outdated?: AbortSignal): Promise<void> {
  if (outdated?.aborted) throw new Canceled();
  const message = plainText(l10n.t('Waiting for your answer: {0}', title));
  const isChosen = new Promise<boolean>((resolve, reject) => {
    outdated?.addEventListener('abort', () => resolve(false));
    vscode.window.showWarningMessage(message, l10n.t('Answer…')).then((button) => {
      resolve(button !== undefined);
      // An extension can't close its notification.
      if (button && outdated?.aborted)
        void vscode.window.showInformationMessage(
          l10n.t('That question was about an earlier text.'),
        );
    }, reject);
  });
  // The notification soon retreats behind the bell.
  const reminder = vscode.window.createStatusBarItem();
  reminder.text = `$(bell-dot) ${message}`;
  reminder.command = 'notifications.showList';
  reminder.show();
  if (!(await isChosen.finally(() => reminder.dispose()))) throw new Canceled();
  currentTurn().renew();
}

/** VS Code's dialog for opening files. The progress box follows it while they are read. */
export async function askFilesToOpen(
  options: vscode.OpenDialogOptions,
): Promise<vscode.Uri[] | undefined> {
  const wait = waitToPrompt(options.title ?? l10n.t('Open'));
  const files = await askAfter(wait, () => vscode.window.showOpenDialog(options));
  if (files) openProgressBox();
  return files;
}

/** VS Code's dialog for saving a file. */
export function askFileToSave(options: vscode.SaveDialogOptions): Promise<vscode.Uri | undefined> {
  const wait = waitToPrompt(options.title ?? l10n.t('Export'));
  return askAfter(wait, () => vscode.window.showSaveDialog(options));
}
