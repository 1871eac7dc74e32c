import * as vscode from 'vscode';
import * as l10n from '../../../base/l10n';
import { describeError } from '../../../zk/api/errorText';
import { closeAnsweredPrompt } from '../prompts/answeredPrompt';
import { plainText } from '../text/plainText';
import {
  noteUserInput,
  noteUserMove,
  readAttention,
  renewRequest,
  runAsNewRequest,
  runOwnMove,
} from './attention';

/** The input fields that VS Code exposes as documents, but not as editors. */
const INPUT_SCHEMES = new Set(['vscode-scm', 'chatSessionInput', 'comment']);

let expectedTitle: string | undefined;

/**
 * Call this before showing a webview panel, if the request may prompt afterward. VS Code returns no
 * promise for that, so the tab event can arrive after `runOwnMove` ends and count as the user's.
 */
export function expectTab(title: string): void {
  if (vscode.window.tabGroups.activeTabGroup.activeTab?.label !== title) expectedTitle = title;
}

/** Follows as much of the user's activity as VS Code reports. */
export function watchUserActivity(): vscode.Disposable {
  const { window, workspace, TextEditorSelectionChangeKind: Kind } = vscode;
  const { tabGroups } = window;
  const keyOf = (tab?: vscode.Tab) => tab && `${tab.group.viewColumn} ${tab.label}`;
  let active = keyOf(tabGroups.activeTabGroup.activeTab);
  const onTabs = (): void => {
    const before = active;
    active = keyOf(tabGroups.activeTabGroup.activeTab);
    if (active === before) return;
    if (expectedTitle && tabGroups.activeTabGroup.activeTab?.label === expectedTitle) {
      expectedTitle = undefined;
      return;
    }
    // A tab that closed or got a new title was not left for another.
    const remains = tabGroups.all.some(({ tabs }) => tabs.some((tab) => keyOf(tab) === before));
    if (remains || before === undefined) noteUserMove();
  };
  return vscode.Disposable.from(
    tabGroups.onDidChangeTabs(onTabs),
    tabGroups.onDidChangeTabGroups(onTabs),
    window.onDidChangeTextEditorSelection(({ kind, textEditor }) => {
      if (textEditor !== window.activeTextEditor) return;
      if (kind === Kind.Keyboard || kind === Kind.Mouse) noteUserInput();
    }),
    workspace.onDidChangeTextDocument(({ document, contentChanges: [change] }) => {
      const isEdited = document === window.activeTextEditor?.document && document.isDirty;
      // The Delete key doesn't move the cursor.
      if ((isEdited && change?.text === '') || (change && INPUT_SCHEMES.has(document.uri.scheme)))
        noteUserInput();
    }),
  );
}

/** Keys in a terminal are not reported, so after a wait, one that was ever used may have them. */
const mayBeInTerminal = (): boolean =>
  vscode.window.activeTerminal?.state.isInteractedWith === true;

/** Whether the user has done nothing else since asking for what is now running. */
export function mayTakeFocus(): boolean {
  return mayPrompt() && !readAttention().hasMoved;
}

/** Like `mayTakeFocus`, but a tab that was still opening doesn't hold up an immediate question. */
export function mayPrompt(): boolean {
  const { hasTyped, hasMoved, isLate } = readAttention();
  return !hasTyped && !(isLate && (hasMoved || mayBeInTerminal()));
}

/**
 * Opens an editor or a page. If the user has moved on, a notification offers it instead, and this
 * returns without waiting for it.
 * @param name the title of what `show` opens
 */
export async function showOrOffer(name: string, show: () => unknown): Promise<void> {
  if (mayTakeFocus()) await runOwnMove(show);
  else offerAction(l10n.t('“{0}” is ready.', name), l10n.t('Show'), show);
}

/** Shows a notification whose button runs something that takes the focus. */
export function offerAction(message: string, label: string, action: () => unknown): void {
  const { window } = vscode;
  window
    .showInformationMessage(plainText(message), label)
    .then((chosen) => (chosen ? runAsNewRequest(() => runOwnMove(action)) : undefined))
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
 * Shows a prompt or a dialog. If the user has moved on, their next Enter would answer it, so it
 * waits behind a notification's button.
 * @returns undefined if the user dismisses that notification
 */
export async function askInTurn<T>(
  title: string,
  ask: () => PromiseLike<T>,
): Promise<T | undefined> {
  if (!mayPrompt()) {
    closeAnsweredPrompt();
    const message = plainText(l10n.t('Waiting for your answer: {0}', title));
    const chosen = vscode.window.showWarningMessage(message, l10n.t('Answer…'));
    // The notification soon retreats behind the bell.
    const reminder = vscode.window.createStatusBarItem();
    reminder.text = `$(bell-dot) ${message}`;
    reminder.command = 'notifications.showList';
    reminder.show();
    if (!(await Promise.resolve(chosen).finally(() => reminder.dispose()))) return undefined;
  }
  // Requests that are still running must not replace this question with their own.
  noteUserInput();
  renewRequest();
  try {
    return await ask();
  } finally {
    renewRequest();
  }
}

/** VS Code's dialog for opening files, shown with `askInTurn`. */
export function askFilesToOpen(
  options: vscode.OpenDialogOptions,
): Promise<vscode.Uri[] | undefined> {
  return askInTurn(options.title ?? l10n.t('Open'), () => vscode.window.showOpenDialog(options));
}

/** VS Code's dialog for saving a file, shown with `askInTurn`. */
export function askFileToSave(options: vscode.SaveDialogOptions): Promise<vscode.Uri | undefined> {
  return askInTurn(options.title ?? l10n.t('Export'), () => vscode.window.showSaveDialog(options));
}
