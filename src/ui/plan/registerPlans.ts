import * as vscode from 'vscode';
import { DisposableStore, type Disposable } from '../../base/disposable';
import type { Logger } from '../../base/logger';
import type { SamplersLoader } from '../../zk/ensemble/samplersLoader';
import type { Sessions } from '../../zk/sessions';
import { registerCommand } from '../commands';
import { PLAN_EDITOR, PlanCommands } from '../contributions';
import { isPlanUri, planUriOf } from '../planUri';
import type { UserInput } from '../userInput';
import { Comparisons } from './live/comparisons';
import { registerLivePlans } from './live/registerLivePlans';
import type { LocalFeature } from './local/run';

export interface PlanFeature extends Pick<LocalFeature, 'store'> {
  readonly sessions: Sessions;
  readonly samplers: SamplersLoader;
  readonly nameOf: (connectionId: string) => string | undefined;
  readonly extensionUri: vscode.Uri;
  readonly ui: UserInput;
  /** Of the workspace. */
  readonly memento: vscode.Memento;
  readonly log: Logger;
}

/** Capacity plans: the wizard that makes them, and the page that shows them. All is loaded when needed. */
export function registerPlans(feature: PlanFeature): Disposable {
  const { log, ui } = feature;
  const store = new DisposableStore();
  const create = async (): Promise<void> => {
    const { createPlan } = await import('./createPlan');
    await createPlan(feature);
  };
  store.add(registerCommand(PlanCommands.new, create, log));
  const converting = vscode.workspace.onWillSaveTextDocument((event) => {
    if (!isPlanUri(event.document.uri)) return;
    event.waitUntil(import('./planEdit').then(({ editsOfSave }) => editsOfSave(event.document)));
  });
  store.add(converting);
  const start = async (target?: unknown): Promise<void> => {
    const uri = target instanceof vscode.Uri ? target : undefined;
    const { runLocalEnsemble } = await import('./local/run');
    await runLocalEnsemble(uri, { ui, store: feature.store });
  };
  store.add(registerCommand(PlanCommands.startLocal, start, log));
  const examine = async (target?: unknown): Promise<void> => {
    const { examinePlan } = await import('./exam/examinePlan');
    await examinePlan(feature, target);
  };
  store.add(registerCommand(PlanCommands.examine, examine, log));
  const comparisons = store.add(new Comparisons(feature.sessions));
  store.add(registerLivePlans({ ...feature, comparisons }));
  const editor: vscode.CustomTextEditorProvider = {
    async resolveCustomTextEditor(document, panel, token) {
      const { PlanEditor } = await import('./report/editor');
      if (!token.isCancellationRequested)
        new PlanEditor(document, panel, { ...feature, comparisons });
    },
  };
  store.add(vscode.window.registerCustomEditorProvider(PLAN_EDITOR, editor));
  const openWith = (type: string) => async (target?: unknown) => {
    await vscode.commands.executeCommand('vscode.openWith', planUriOf(target), type);
  };
  store.add(registerCommand(PlanCommands.showPage, openWith(PLAN_EDITOR), log));
  store.add(registerCommand(PlanCommands.showText, openWith('default'), log));
  return store;
}
