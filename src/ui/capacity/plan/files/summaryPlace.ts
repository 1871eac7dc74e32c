import * as vscode from 'vscode';
import { findTutorialGroup } from '../../../shared/host/tour';
import { isPlanUri } from '../../../shared/znodes/planUri';

/** The plans in whose page a text field has the keyboard. VS Code can't see into a page. */
const typedIn = new Set<string>();

/** Notes whether a text field in a plan's page has the keyboard. */
export function setTypingInPlan(plan: vscode.Uri, isTyping: boolean): void {
  if (isTyping) typedIn.add(plan.toString());
  else typedIn.delete(plan.toString());
}

/**
 * Says where `PLAN.md` opens once the command may no longer take the focus. The file stays in the
 * active editor group, because a split would leave every later page narrow. If that group shows a
 * plan that nobody is typing in, the file opens in front, and the Explorer reveals it. Otherwise, it
 * opens in a background tab.
 */
export function placeSummary(): { viewColumn?: vscode.ViewColumn; background: boolean } {
  if (findTutorialGroup()) return { viewColumn: vscode.ViewColumn.One, background: true };

  const { input } = vscode.window.tabGroups.activeTabGroup.activeTab ?? {};
  const isOnPlan = input instanceof vscode.TabInputCustom && isPlanUri(input.uri);
  return { background: !isOnPlan || typedIn.has(input.uri.toString()) };
}
