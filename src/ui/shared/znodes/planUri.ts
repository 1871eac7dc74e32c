import { posix } from 'node:path';
import * as vscode from 'vscode';
import * as l10n from '../../../base/l10n';
import { UserError } from '../../../base/userError';
import type { Prompter } from '../prompts/prompter';
import type { Services } from '../services';

/** Whether a URI names a plan file. Git revisions and znodes don't count. */
export const isPlanUri = ({ path, scheme }: vscode.Uri): boolean =>
  path.endsWith('.zkplan.json') && scheme !== 'git' && scheme !== 'zk';

/** Whether a connection is compared with this plan, or leads to the local ensemble that it started. */
export const hasPlan = (
  { plans, rollouts }: Pick<Services, 'plans' | 'rollouts'>,
  id: string,
  plan: vscode.Uri,
): boolean => (plans.get(id) ?? rollouts.ownServers.get(id)?.plan) === plan.toString();

/** Names a plan by its path in the workspace. Any other, such as the sample, gets its file name. */
export function labelPlan(uri: vscode.Uri): string {
  const { workspace } = vscode;
  return workspace.getWorkspaceFolder(uri)
    ? workspace.asRelativePath(uri)
    : posix.basename(uri.path);
}

const MAX_PLANS = 200;

/**
 * Finds the workspace's plan files and any other open plans, sorted by relative path.
 * @throws `UserError` if there are none
 */
export async function findPlans(): Promise<{ readonly uri: vscode.Uri; readonly path: string }[]> {
  const pattern = '**/*.zkplan.json';
  const files = await vscode.workspace.findFiles(pattern, '**/node_modules/**', MAX_PLANS);
  const open = vscode.window.tabGroups.all
    .flatMap(({ tabs }) => tabs)
    .flatMap(({ input }) =>
      input instanceof vscode.TabInputCustom && isPlanUri(input.uri) ? input.uri : [],
    );
  const found = [...new Map([...files, ...open].map((uri) => [uri.toString(), uri])).values()];
  if (found.length === 0) {
    throw new UserError(
      l10n.t('There is no plan in this workspace. Create one with “Plan Capacity…” first.'),
    );
  }

  return found
    .map((uri) => ({ uri, path: vscode.workspace.asRelativePath(uri) }))
    .sort((a, b) => a.path.localeCompare(b.path));
}

/** Returns the plan URI from the command argument or the active editor, if there is one. */
export function findPlanUri(argument: unknown): vscode.Uri | undefined {
  const input = vscode.window.tabGroups.activeTabGroup.activeTab?.input;
  const isFile = input instanceof vscode.TabInputText || input instanceof vscode.TabInputCustom;
  const uri = argument instanceof vscode.Uri ? argument : isFile ? input.uri : undefined;
  return uri && isPlanUri(uri) ? uri : undefined;
}

/**
 * Returns the plan from the argument or the active editor, or prompts for a plan in the workspace.
 * @throws `UserError` if the workspace has no plan
 */
export async function choosePlan(argument: unknown, ui: Prompter): Promise<vscode.Uri> {
  const named = findPlanUri(argument);
  if (named) return named;

  const plans = await findPlans();
  const [only] = plans;
  if (only && plans.length === 1) return only.uri;
  return ui.pick({
    title: l10n.t('Choose a Plan'),
    placeholder: l10n.t('Which plan?'),
    items: plans.map(({ uri, path }) => ({ label: path, value: uri })),
  });
}
