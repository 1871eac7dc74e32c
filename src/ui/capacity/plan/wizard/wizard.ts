import * as l10n from '@vscode/l10n';
import { UserError } from '../../../../base/userError';
import { DOCUMENT_VERSION } from '../../../../domain/capacity/plan/document';
import { pathText, valueAt } from '../../../../domain/capacity/plan/paths';
import { USE_NAMES } from '../../../../domain/capacity/report/inputs/uses';
import { isProblems, joinMessages } from '../../../../domain/common/problem';
import { runSteps, type Step } from '../../../shared/prompts/prompter';
import {
  addWorkload,
  ANSWERS,
  askedLeaves,
  type PlanFolder,
  type PlanWizard,
  type PlanWizardContext,
  readInputs,
} from './draft';
import { findFreePlanPath } from './fileName';
import { askReview, useQuestion } from './review';

/** The wizard's result: the plan's text and where to save it. */
export interface WizardPlan {
  readonly folder: PlanFolder;
  /** Relative to `folder`. */
  readonly path: string;
  readonly text: string;
}

/**
 * Asks for a workload, then shows its typical values to accept or change. The answers are saved and suggested next time.
 * @throws Canceled if the user dismisses the wizard
 */
export async function askForPlan(context: PlanWizardContext): Promise<WizardPlan> {
  const { ui, memory, folders } = context;
  const [folder] = folders;
  if (!folder) throw new Error('There is no folder to put the plan in.');
  const wizard: PlanWizard = { ...context, uses: [], inputs: {}, folder, path: '' };
  const header = (step: number) => ({ title: l10n.t('Plan Capacity'), step, totalSteps: 2 });
  const workload: Step = async () => {
    const [last] = wizard.uses;
    const chosen = await ui.pick({ ...header(1), ...useQuestion(USE_NAMES), active: last });
    if (chosen === last) return values;
    [wizard.uses, wizard.inputs] = [[], {}];
    addWorkload(wizard, chosen);
    wizard.path = await findFreePlanPath(wizard.folder, chosen === 'own' ? 'ensemble' : chosen);
    return values;
  };
  const values: Step = async () => {
    await askReview(wizard, header(2));
    return undefined;
  };
  try {
    await runSteps(workload);
  } finally {
    const kept = memory.get(ANSWERS) as object | undefined;
    const answers = askedLeaves(wizard).map(({ path }) => [
      pathText(path),
      valueAt(wizard.inputs, path),
    ]);
    void memory.update(ANSWERS, { ...kept, ...(Object.fromEntries(answers) as object) });
  }
  return { folder: wizard.folder, path: wizard.path, text: documentText(wizard) };
}

/** Serializes the entered inputs, without defaults. */
function documentText({ inputs }: PlanWizard): string {
  const read = readInputs(inputs);
  if (isProblems(read)) throw new UserError(joinMessages(read));
  const { title, uses, ...others } = inputs;
  const document = { version: DOCUMENT_VERSION, title, uses, ...others };
  return `${JSON.stringify(document, undefined, 2)}\n`;
}
