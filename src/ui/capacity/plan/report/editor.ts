import * as vscode from 'vscode';
import * as l10n from '../../../../base/l10n';
import { UserError } from '../../../../base/userError';
import { modelPage } from '../../../../domain/capacity/modelPages';
import { parsePlan } from '../../../../domain/capacity/plan/document';
import { evaluatePlanInput } from '../../../../domain/capacity/report/plan';
import { isProblems } from '../../../../domain/common/problem';
import {
  type EnsembleSample,
  isSimulated,
} from '../../../../domain/health/monitoring/ensembleSample';
import { compareMembers } from '../../../../domain/health/rules/plan/planSettings';
import { displayName } from '../../../../domain/znodes/displayName';
import type {
  FilesUpdate,
  FromReportPage,
  ReportAction,
  ReportSnapshot,
} from '../../../../protocol/report';
import { reportError } from '../../../shared/host/commands';
import { Commands, PlanCommands } from '../../../shared/host/contributions';
import { createInputEdit } from '../../../shared/host/planEdit';
import { WebviewHost } from '../../../shared/host/webviewHost';
import { hasRealServers } from '../../../shared/prompts/chooseSession';
import type { Services } from '../../../shared/services';
import { hasPlan } from '../../../shared/znodes/planUri';
import { FilesWatcher } from '../files/filesWatcher';
import { setTypingInPlan } from '../files/summaryPlace';

const ACTIONS: Readonly<Record<ReportAction, string>> = {
  writeConfig: PlanCommands.writeConfig,
  changeMembers: Commands.ensembleChangeMembers,
  startLocal: PlanCommands.startLocal,
  loadTest: PlanCommands.loadTest,
  check: Commands.healthShow,
  showText: Commands.showText,
};

/** Custom editor for a plan: shows editable inputs and the results computed from them. */
export class PlanEditor {
  private readonly host: WebviewHost<ReportSnapshot | FilesUpdate, FromReportPage>;
  private readonly watcher: FilesWatcher;
  private edits = Promise.resolve();
  /** The open connection that has this plan. */
  private ensemble: { connectionId: string; sample: EnsembleSample } | undefined;

  constructor(
    private readonly document: vscode.TextDocument,
    panel: vscode.WebviewPanel,
    private readonly context: Services,
  ) {
    this.host = new WebviewHost(panel, context, {
      page: 'plan',
      title: document.uri.path.split('/').at(-1) ?? '',
      onMessage: (message) => this.enqueue(() => this.receive(message)),
    });
    this.host.own(
      vscode.workspace.onDidChangeTextDocument((event) => {
        if (event.document === document && event.contentChanges.length > 0) this.post();
      }),
    );
    this.watcher = new FilesWatcher(document, () => this.postFiles());
    this.host.own(this.watcher);
    this.host.own({ dispose: () => setTypingInPlan(document.uri, false) });
    // If sampling fails, the page just doesn't offer a resize.
    const look = () => void (panel.visible && this.readEnsemble().catch(() => {}));
    this.host.own(panel.onDidChangeViewState(look));
    this.host.own(context.sessions.onDidChange(look));
    this.host.own(context.plans.onDidChange(look));
    look();
  }

  private async readEnsemble(): Promise<void> {
    const { sessions, samplers } = this.context;
    const session = sessions.all().find(({ id }) => hasPlan(this.context, id, this.document.uri));
    const sampler = session && (await samplers.get()).of(session.id);
    // A sample from before the session connected has no member list.
    await sampler?.wake();
    const reading = await sampler?.sampleNow();
    const before = this.describeSize();
    this.ensemble = session && reading && { connectionId: session.id, sample: reading.sample };
    // A snapshot would end the preview of an input that is being dragged.
    if (this.describeSize() !== before) this.post();
  }

  private describeSize(): string | undefined {
    if (!this.ensemble) return undefined;

    const { connectionId, sample } = this.ensemble;
    // This text leads to *Change Members…*, which the sandbox refuses.
    if (!hasRealServers(this.context.connections, connectionId) || isSimulated(sample)) {
      return undefined;
    }

    const plan = parsePlan(this.document.getText());
    const evaluated = isProblems(plan) ? plan : evaluatePlanInput(plan.input);
    const [difference] = isProblems(evaluated)
      ? []
      : compareMembers({ samples: [sample], evaluated });
    const { name = connectionId } = this.context.connections.find(connectionId) ?? {};
    return difference?.operation && `${displayName(name)} · ${l10n.t('{0}.', difference.text)}`;
  }

  /** Runs tasks in order, so that each edit sees the document as the previous one left it. */
  private enqueue(task: () => Promise<void>): Promise<void> {
    this.edits = this.edits
      .then(task)
      .catch((error: unknown) => reportError('plan', error, this.context.log));
    return this.edits;
  }

  private async receive(message: FromReportPage): Promise<void> {
    switch (message.type) {
      case 'ready':
        this.post();
        return this.postFiles();
      case 'showFiles':
        return this.watcher.show();
      case 'typing':
        return setTypingInPlan(this.document.uri, message.isTyping);
      case 'openModel':
        return this.openModelPage(message.model);
      case 'run':
        // Don't await: the command may prompt and measure for minutes, and the page must stay
        // responsive.
        return void vscode.commands.executeCommand(
          ACTIONS[message.action],
          message.action === 'changeMembers'
            ? { connectionId: this.ensemble?.connectionId }
            : this.document.uri,
        );
      case 'setInputs':
        return this.apply(createInputEdit(this.document, message.changes));
    }
  }

  /** Opens a model's page of the manual in the Markdown preview. Ignores unknown IDs. */
  private async openModelPage(id: string): Promise<void> {
    const page = modelPage(id);
    if (page === undefined) return;

    const uri = vscode.Uri.joinPath(this.context.extensionUri, 'media', 'docs', page.file);
    await vscode.commands.executeCommand(
      'markdown.showPreview',
      uri.with({ fragment: page.anchor }),
    );
  }

  /**
   * Applies an edit. The page updates through the document change event, as it does for any other
   * edit.
   */
  private async apply(edit: vscode.WorkspaceEdit | undefined): Promise<void> {
    if (!edit) return this.post();
    if (await vscode.workspace.applyEdit(edit)) return;
    this.post(); // ends the page's preview of the change
    throw new UserError(l10n.t('The plan could not be changed.'));
  }

  private postFiles(): void {
    if (this.host.isReady) this.host.post({ type: 'files', files: this.watcher.files });
  }

  private post(): void {
    if (!this.host.isReady) return;
    this.host.post({
      type: 'snapshot',
      text: this.document.getText(),
      sizeDifference: this.describeSize(),
    });
  }
}
