import { basename, dirname, join } from 'node:path';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { UserError } from '../../../base/userError';
import { findPlanFolder } from '../../../domain/capacity/config/planFolder';
import { KUBERNETES_FILE } from '../../../domain/capacity/config/targets/kubernetes';
import type { PlanInput } from '../../../domain/capacity/inputs/inputFields';
import { parsePlan } from '../../../domain/capacity/plan/document';
import { planFacts } from '../../../domain/capacity/report/plan';
import { describeMissedGoals } from '../../../domain/capacity/report/planText';
import { inEnglish } from '../../../domain/common/language';
import { isProblems, joinMessages } from '../../../domain/common/problem';
import { isPlainHost } from '../../../domain/operations/balance/closeCommand';
import type { RolloutTarget } from '../../../services/operations/rollout/options';
import type { PodGroup } from '../../../services/operations/rollout/podEnsemble';
import {
  prepareApply,
  type PreparedApply,
  type PrepareOptions,
} from '../../../services/operations/rollout/prepareApply';
import { preparePodApply } from '../../../services/operations/rollout/preparePodApply';
import type { Writer } from '../../../zk/api/writer';
import { createInputEdit } from '../../shared/host/planEdit';
import { checkWorkspacePath } from '../../shared/host/workspaceFiles';
import { Canceled, type Prompter } from '../../shared/prompts/prompter';

export interface ComparedPlan extends PreparedApply, Pick<PrepareOptions, 'folder' | 'hosts'> {
  /**
   * Returns the target to carry out, after asking about missed goals. It tests
   * the right to use `reconfig`, which counts as a write.
   * @throws UserError if the plan is now refused, or no longer leads to what the user has seen
   */
  withWriter(writer: Writer): Promise<RolloutTarget>;
}

const MAX_FILES = 200;

/** Shows that the servers are being queried, until the task ends or the user presses Escape. */
export const whileChecking = <T>(
  ui: Prompter,
  title: string,
  task: (signal: AbortSignal) => Promise<T>,
): Promise<T> => ui.progress({ title, message: l10n.t('Checking the servers') }, task);

/**
 * Compares a plan with the servers, asking for a manifest's folder and for new hosts if needed.
 * @throws UserError if the plan is invalid or the workspace is not trusted
 */
export async function comparePlan(
  ui: Prompter,
  plan: vscode.Uri,
  given: Pick<PrepareOptions, 'sampler' | 'hosts' | 'folder' | 'gone'>,
  pods: PodGroup | undefined,
): Promise<ComparedPlan> {
  const title = l10n.t('Apply Plan');
  if (!vscode.workspace.isTrusted)
    throw new UserError(l10n.t('A plan can only be applied in a trusted workspace.'));
  const planFile = basename(plan.path);
  const document = parsePlan((await vscode.workspace.openTextDocument(plan)).getText());
  const facts = isProblems(document) ? document : inEnglish(() => planFacts(document.input));
  if (isProblems(facts))
    throw new UserError(l10n.t('{0} is not a valid plan: {1}', planFile, joinMessages(facts)));
  const folder = pods
    ? (given.folder ?? (await findOwnFolder(plan, facts.input)) ?? (await chooseFolder(ui, title)))
    : given.folder;
  const prepare = (options: PrepareOptions) =>
    pods && folder ? preparePodApply(pods, { ...options, folder }) : prepareApply(options);
  for (const hosts = [...(given.hosts ?? [])]; ;) {
    const options = { ...given, facts, planFile, folder, hosts };
    const prepared = await whileChecking(ui, title, () => prepare(options));
    // If the hosts didn't help, the refusal says why.
    if (prepared.unnamed.length === 0 || hosts.length > 0) {
      const withWriter = async (writer: Writer): Promise<RolloutTarget> => {
        await confirmMissedGoals(ui, describeMissedGoals(facts.plan));
        const { target, refusals } = await whileChecking(ui, title, () =>
          prepare({ ...options, writer }),
        );
        if (target && target.goal?.method !== prepared.target?.goal?.method) {
          throw new UserError(
            l10n.t('The servers have reconfig turned off, so the steps differ. Use zkw apply.'),
          );
        }
        // A driver and its own target keep track of the same file.
        if (target && target.key === prepared.target?.key)
          return prepared.driver ? prepared.target : target;
        throw new UserError(
          refusals.join(' ') ||
            l10n.t('The servers or their files have changed, so nothing was done. Try again.'),
        );
      };
      return { ...prepared, folder, hosts, withWriter };
    }
    for (const unnamed of prepared.unnamed) {
      const host = await ui.input({
        title,
        prompt: l10n.t('Host of the new server {0}', unnamed),
        validate: (text) =>
          isPlainHost(text.trim()) ? undefined : l10n.t('Enter a host name or an IP address.'),
      });
      hosts.push(host.trim());
    }
  }
}

/** @throws `Canceled` unless the user accepts the goals that the plan misses */
async function confirmMissedGoals(ui: Prompter, missed: readonly string[]): Promise<void> {
  if (missed.length === 0) return;
  const message = l10n.t('Apply a plan that misses its goals?');
  if (!(await ui.confirm({ message, detail: missed.join('\n'), action: l10n.t('Apply') })))
    throw new Canceled();
}

/** Writes the hosts of an applied plan into it. The plan is saved unless it has other edits. */
export async function recordHosts(
  plan: vscode.Uri,
  hosts: PreparedApply['planHosts'],
): Promise<void> {
  if (!hosts) return;
  const document = await vscode.workspace.openTextDocument(plan);
  const { isDirty } = document;
  const edit = createInputEdit(document, [{ path: ['ensemble', 'hosts'], value: hosts }]);
  if (edit && !((await vscode.workspace.applyEdit(edit)) && (isDirty || (await document.save()))))
    throw new UserError(l10n.t('{0} could not be written.', basename(plan.path)));
}

/** Returns the folder that the plan names, if it has the manifest inside the workspace. */
async function findOwnFolder(plan: vscode.Uri, input: PlanInput): Promise<string | undefined> {
  const root = vscode.workspace.getWorkspaceFolder(plan)?.uri.fsPath;
  if (root === undefined || input.configFolder === '') return undefined;
  const folder = findPlanFolder(vscode.workspace.asRelativePath(plan, false), input);
  const status = await checkWorkspacePath(root, `${folder || '.'}/${KUBERNETES_FILE}`);
  return status === 'file' ? join(root, folder) : undefined;
}

/** Returns the workspace's folder that has the manifest, and asks if there are several. */
async function chooseFolder(ui: Prompter, title: string): Promise<string> {
  const name = KUBERNETES_FILE;
  const { workspace } = vscode;
  const found = await workspace.findFiles(`**/${name}`, '**/node_modules/**', MAX_FILES);
  const folders = new Set(found.map(({ fsPath }) => dirname(fsPath)));
  const [only] = folders;
  if (only === undefined) {
    throw new UserError(
      l10n.t(
        'The plan is merged into the servers’ own files. Copy their {0} into this workspace first.',
        name,
      ),
    );
  }
  if (folders.size === 1) return only;
  return ui.pick({
    title,
    placeholder: l10n.t('Which folder has these servers’ {0}?', name),
    items: [...folders]
      .sort()
      .map((value) => ({ label: workspace.asRelativePath(value), icon: 'folder', value })),
  });
}
