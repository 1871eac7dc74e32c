import * as vscode from 'vscode';
import * as l10n from '../../../base/l10n';
import { UserError } from '../../../base/userError';
import { defaultEnsembleName } from '../../../domain/capacity/config/common/names';
import { type Deployment, DEPLOYMENT_TARGETS } from '../../../domain/capacity/config/deployment';
import type { FileChange } from '../../../domain/capacity/config/merge/merge';
import { findPlanFolder } from '../../../domain/capacity/config/planFolder';
import { readPlanFacts } from '../../../domain/capacity/report/plan';
import { inEnglish } from '../../../domain/common/language';
import { isProblems } from '../../../domain/common/problem';
import { PlanCommands } from '../../shared/host/contributions';
import { offerFolder } from '../../shared/prompts/openFolder';
import type { Services } from '../../shared/services';
import { choosePlan } from '../../shared/znodes/planUri';
import { writeConfigFiles } from './flow';
import type { TargetChoice } from './questions';
import { WorkspaceFiles } from './workspaceFiles';

/** Memento key for the last choices, by plan URI. */
const CHOICES = 'config.choices';
const MAX_CHOICES = 50;

interface LastChoice extends Omit<TargetChoice, 'folder'> {
  readonly runsOn: Deployment;
}

/**
 * Runs *Write Config Files…* for the given plan, the active editor's plan, or a plan that the user
 * picks.
 */
export async function writeConfig(
  { ui, memento }: Pick<Services, 'ui' | 'memento'>,
  target: unknown,
) {
  const uri = await choosePlan(target, ui);
  const workspaceFolder = vscode.workspace.getWorkspaceFolder(uri);
  if (workspaceFolder === undefined) {
    offerFolder(
      ui,
      l10n.t('Open the plan’s folder first: files can only be written inside the workspace.'),
    );
    return;
  }
  const document = await vscode.workspace.openTextDocument(uri);
  const facts = inEnglish(() => readPlanFacts(document.getText()));
  if (isProblems(facts)) {
    const [first] = facts;
    const text = first === undefined ? '' : `${first.where} ${first.message}`.trim();
    throw new UserError(l10n.t('There is nothing to write for this plan: {0}', text));
  }
  const planPath = vscode.workspace.asRelativePath(uri, false);
  const last = readChoices(memento)[uri.toString()];
  const { runsOn } = facts.input.ensemble;
  // Files that were chosen for another deployment no longer apply.
  const targets = last?.runsOn === runsOn ? last.targets : undefined;
  const first = {
    targets: targets ?? DEPLOYMENT_TARGETS[runsOn],
    name: last?.name ?? defaultEnsembleName(uri.path.split('/').at(-1) ?? ''),
    folder: findPlanFolder(planPath, facts.input),
  };
  const folder = new WorkspaceFiles(workspaceFolder.uri);
  try {
    await writeConfigFiles(
      { facts, planPath, first, isQuick: targets === undefined },
      {
        ui,
        folder,
        remember: async (choice) => {
          const key = uri.toString();
          const others = Object.entries(readChoices(memento)).filter(([other]) => other !== key);
          const kept = [...others.slice(1 - MAX_CHOICES), [key, { ...choice, runsOn }]];
          await memento.update(CHOICES, Object.fromEntries(kept));
        },
        next: (chosen, changes) => [
          ...openSummaryActions(workspaceFolder.uri, changes),
          ...startLocalActions(chosen),
        ],
      },
    );
  } finally {
    folder.dispose();
  }
}

/** Returns an action that opens `PLAN.md`, if it was written. */
function openSummaryActions(root: vscode.Uri, changes: readonly FileChange[]) {
  const label = l10n.t('Open PLAN.md');
  return changes
    .filter(({ path }) => /(^|\/)PLAN\.md$/.test(path))
    .map(({ path }) => ({
      label,
      command: 'vscode.open',
      argument: vscode.Uri.joinPath(root, ...path.split('/')),
    }));
}

/** Returns an action that starts the ensemble, if it was generated for this machine. */
function startLocalActions({ targets }: TargetChoice) {
  if (!targets.includes('local') || !vscode.workspace.isTrusted) return [];
  const label = l10n.t('Start Local Ensemble…');
  return [{ label, command: PlanCommands.startLocal }];
}

const readChoices = (memento: vscode.Memento) =>
  memento.get<Readonly<Record<string, LastChoice>>>(CHOICES, {});
