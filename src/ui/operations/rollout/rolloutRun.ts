import * as vscode from 'vscode';
import { messageOf } from '../../../base/assert';
import * as l10n from '../../../base/l10n';
import { sentences } from '../../../domain/common/joinText';
import { shortenHost } from '../../../domain/health/monitoring/serverNames';
import { isPlainHost } from '../../../domain/operations/balance/closeCommand';
import type {
  RolloutOutcome,
  RolloutPreview,
  RolloutProgress,
  SlowStep,
  StabilityWatch,
} from '../../../domain/operations/rollout/progress';
import type { RolloutStep } from '../../../domain/rollout/state';
import {
  type AddressMap,
  podOfHost,
  suggestSsh,
} from '../../../domain/znodes/connection/addressMap';
import { displayName } from '../../../domain/znodes/displayName';
import { escapeDeceptive } from '../../../domain/znodes/visibleText';
import type { RolloutInstruction, RolloutRequest, RolloutView } from '../../../protocol/rollout';
import { describePreparation } from '../../../services/operations/rollout/commandDriver';
import type { RolloutDriver, ServerAction } from '../../../services/operations/rollout/driver';
import {
  describeVersions,
  findFollowUp,
  formatReceipt,
  listEvidence,
  reviseConnectString,
} from '../../../services/operations/rollout/ending';
import type { RolloutOptions } from '../../../services/operations/rollout/options';
import type { PodGroup } from '../../../services/operations/rollout/podEnsemble';
import { runRollout } from '../../../services/operations/rollout/rollout';
import { reportError } from '../../shared/host/commands';
import { Commands, HEALTH_VIEW } from '../../shared/host/contributions';
import type { ShownRollout } from '../../shared/rollouts';
import type { Services } from '../../shared/services';
import { plainText } from '../../shared/text/plainText';
import { askConsent, describeHostedStep } from './questions';

export interface ConfirmedRollout {
  readonly connectionId: string;
  /** The connection's name, escaped for display. */
  readonly name: string;
  readonly isResize: boolean;
  readonly preview: RolloutPreview;
  readonly pods: PodGroup | undefined;
  readonly addressMap: AddressMap | undefined;
  /** Previews and confirms the remaining steps, or a restart of only the servers in `rest`. */
  readonly resume: (rest: readonly number[]) => Promise<void>;
  /** Updates the connection after the last step. */
  readonly afterwards: (() => Promise<void>) | undefined;
  /** Throws if the connection has become read-only. */
  readonly checkWritable: () => void;
}

/** Runs a rollout, and keeps its view on the Health page and in the status bar up to date. */
export class RolloutRun implements ShownRollout {
  private readonly stop = new AbortController();
  private readonly abort = new AbortController();
  private readonly statusItem = vscode.window.createStatusBarItem(vscode.StatusBarAlignment.Left);
  private progress: RolloutProgress & Partial<RolloutOutcome>;
  private instruction: RolloutInstruction | undefined;
  private result: Pick<RolloutView, 'evidence' | 'followUp' | 'receipt' | 'lines'> = {
    receipt: '',
    lines: '',
    evidence: [],
    followUp: undefined,
  };
  /** The connection's connect string before a resize, and what it should be now. */
  private revision: { readonly from: string; readonly to: string } | undefined;
  private readFollowUp: (() => Promise<RolloutView['followUp']>) | undefined;
  private published = '';
  private loggedStep: RolloutStep | undefined;

  constructor(
    private readonly services: Pick<Services, 'ui' | 'log' | 'rollouts' | 'connections'>,
    private readonly job: ConfirmedRollout,
  ) {
    const { rows, remaining } = job.preview;
    this.progress = { rows, remaining, finished: 0 };
  }

  /**
   * Never rejects: the view shows every failure.
   * @param driver undefined to guide the user through the steps
   */
  async start(options: RolloutOptions, driver: RolloutDriver | undefined): Promise<void> {
    const { ui, log } = this.services;
    const { connectionId, preview, checkWritable, afterwards } = this.job;
    const showHealth = { command: Commands.healthShow, title: l10n.t('Show Health') };
    this.statusItem.command = { ...showHealth, arguments: [{ connectionId }] };
    this.statusItem.show();
    this.publish();
    try {
      const outcome = await runRollout(
        {
          ...options,
          signal: this.abort.signal,
          stopSignal: this.stop.signal,
          // The user has accepted the risks that the preview named, before the start.
          askConsent: async (risk, text) =>
            preview.warnings.includes(text) || askConsent(ui, risk, text),
          checkWritable,
          onProgress: (progress) => {
            this.logStep(progress);
            this.publish(progress);
          },
        },
        driver ?? { isManual: true, act: (action, signal) => this.guide(action, signal) },
      );
      const { sampler, resize } = options;
      const explanation = [...outcome.explanation];
      const receipt = formatReceipt(options, outcome);
      // Updating the connection closes the sampler, so this comes first.
      this.readFollowUp = () => findFollowUp(options, outcome);
      const followUp = await this.readFollowUp();
      if (outcome.ending === 'done') {
        // Health needs a sample from after the last step. The first call may return one in flight.
        await sampler.sampleNow().catch(() => {});
        const latest = await sampler.sampleNow().catch(() => undefined);
        const from = sampler.route.connectString;
        const to = resize && reviseConnectString(from, resize, latest?.sample);
        if (to) this.revision = { from, to };
        await afterwards?.().catch((error: unknown) => {
          log.error('rollout', error);
          explanation.push(l10n.t('The connection could not be updated: {0}', messageOf(error)));
        });
      }

      const lines = (resize && receipt ? outcome.lines : []).map((line) => escapeDeceptive(line));
      this.result = { evidence: listEvidence(outcome), followUp, receipt, lines: lines.join('\n') };
      this.publish({ ...outcome, explanation });
      this.followRepair(outcome, sampler);
    } catch (error) {
      log.error('rollout', error);
      this.publish({ ...this.progress, ending: 'stopped', explanation: [messageOf(error)] });
    }

    this.statusItem.dispose();
    const { ending, title, explanation } = this.view;
    log.info(`${connectionId}: rollout: ${[ending, ...explanation].join(' ')}`);
    if (this.abort.signal.aborted || isHealthVisible()) return;
    ui.notify({
      severity: this.tone === 'warning' ? 'warning' : 'info',
      // Someone may be about to take a step that has just been withdrawn.
      message:
        ending === 'stopped' && explanation[0]
          ? sentences(l10n.t('{0}.', title), explanation[0])
          : title,
      actions: [
        { label: showHealth.title, command: showHealth.command, argument: { connectionId } },
      ],
    });
  }

  get view(): RolloutView {
    const { rows, remaining, finished, ending, explanation, watch, versions = [] } = this.progress;
    const releases = describeVersions(versions);
    const saved = this.services.connections.find(this.job.connectionId);
    const steps = remaining.map((step) => this.describe(step));
    const total = finished + steps.length;
    const count = l10n.t('Step {0} of {1}', Math.min(finished + 1, total), total);
    const { slowStep } = this.progress;
    const wait = watch ? describeWatch(watch) : slowStep && describeSlowStep(slowStep);
    return {
      ending,
      tone: this.tone,
      title: l10n.t('{0}: {1}', this.job.name, this.describeState()),
      explanation: explanation ?? [wait ?? count],
      isWatching: !ending && watch !== undefined,
      isStopping: this.stop.signal.aborted,
      resumeLabel: this.describeResume(),
      ...this.result,
      isConnectionOutdated: saved?.origin === 'user' && saved.connectString === this.revision?.from,
      fraction: finished / (total || 1),
      rows: rows.map((given) => {
        const row = { ...given, host: displayName(given.host), version: releases.get(given.id) };
        if (ending && (row.phase === 'acting' || row.phase === 'syncing')) {
          return { ...row, phase: row.phase === 'syncing' ? 'partial' : 'pending' };
        }

        const isWatched = !ending && row.phase === 'done' && row.label === watch?.label;
        return isWatched ? { ...row, phase: 'syncing' } : row;
      }),
      laterSteps: ending || watch ? steps : steps.slice(1),
      instruction: this.instruction,
    };
  }

  async handle(request: RolloutRequest): Promise<void> {
    const { connectionId, resume } = this.job;
    switch (request.kind) {
      case 'stop':
        this.stop.abort();
        return this.publish();
      case 'skipWatch':
        return this.progress.watch?.skip();
      case 'continue':
        return resume(this.progress.rest ?? []).catch((error: unknown) =>
          reportError('rollout', error, this.services.log),
        );
      case 'rebalance':
        // The result would hide Health's findings, and be out of date.
        void this.handle({ kind: 'close' });
        return vscode.commands.executeCommand(Commands.ensembleRebalance, { connectionId });
      case 'updateConnection':
        await vscode.commands.executeCommand(Commands.connectionEdit, {
          connectionId,
          newConnectString: this.revision?.to,
        });
        return this.publish();
      case 'close':
        this.abort.abort();
        return this.services.rollouts.set(connectionId, undefined);
    }
  }

  async updateFollowUp(): Promise<void> {
    if (!this.result.followUp) return;
    this.result = { ...this.result, followUp: await this.readFollowUp?.() };
    this.publish();
  }

  /** Health goes on sampling beside the result, so advice must not outlast its cause. */
  private followRepair(outcome: RolloutOutcome, sampler: RolloutOptions['sampler']): void {
    const { reconsider } = outcome;
    if (!reconsider || this.abort.signal.aborted) return;

    const subscription = sampler.onDidSample(() => {
      const isShown = this.services.rollouts.get(this.job.connectionId) === this;
      const revised = isShown && reconsider(sampler.readings.map(({ sample }) => sample));
      if (revised) this.publish({ ...outcome, ...revised });
      if (revised || !isShown) subscription.dispose();
    });
  }

  /** A canceled resize that has changed a host is as risky as one that has failed. */
  private get tone(): RolloutView['tone'] {
    const { ending, rows, expiredSessions = 0 } = this.progress;
    if (!ending) return 'info';
    if (expiredSessions > 0) return 'warning';
    if (ending === 'done') return 'healthy';

    const isChanged = rows.some(({ phase }) => !['pending', 'unchanged'].includes(phase));
    return ending !== 'canceled' || (this.job.isResize && isChanged) ? 'warning' : 'info';
  }

  private describeState(): string {
    const { isResize } = this.job;
    return {
      running: isResize ? l10n.t('changing the members') : l10n.t('rolling restart'),
      done: isResize ? l10n.t('the members have changed') : l10n.t('the restart is complete'),
      stopping: l10n.t('stopping after this step'),
      refused: l10n.t('nothing was changed'),
      stopped: l10n.t('stopped before the end'),
      canceled: l10n.t('stopped at your request'),
    }[this.progress.ending ?? (this.stop.signal.aborted ? 'stopping' : 'running')];
  }

  private describeResume(): string | undefined {
    const { ending, rest = [], restarted = [] } = this.progress;
    if (!ending || ending === 'done') return undefined;
    if (this.job.isResize || restarted.length === 0) return l10n.t('Continue…');
    return rest.length > 0 ? l10n.t('Restart the Rest…') : undefined;
  }

  /** Like any write, every step is logged. */
  private logStep({ rows, remaining: [step] }: RolloutProgress): void {
    if (!step || step === this.loggedStep || !rows.some(({ phase }) => phase === 'acting')) return;
    this.loggedStep = step;
    this.services.log.info(
      `${this.job.connectionId}: rollout: ${step.action} server ${step.label}`,
    );
  }

  /** Names the host as the picture does. Its domain would crowd other items out of the status bar. */
  private describe(step: RolloutStep): string {
    const hosts = this.progress.rows.map(({ host }) => host);
    const rows = this.progress.rows.map((row) => ({ ...row, host: shortenHost(row.host, hosts) }));
    return describeHostedStep(step, rows, this.job.isResize);
  }

  /** Shows a step until the servers show that it has happened. */
  private guide(action: ServerAction, signal: AbortSignal): Promise<void> {
    this.instruction = {
      title: this.describe(action.step),
      preparation: describePreparation(action),
      lines: action.change?.lines.join('\n') ?? '',
      command: suggestCommand(action, this.job),
    };
    signal.addEventListener('abort', () => (this.instruction = undefined));
    return Promise.resolve(this.publish());
  }

  /** The servers are sampled several times a second, so only changes are passed on. */
  private publish(progress = this.progress): void {
    this.progress = progress;
    const { view } = this;
    const text = JSON.stringify(view);
    if (this.abort.signal.aborted || text === this.published) return;
    this.published = text;
    const icon = view.instruction ? 'checklist' : 'sync~spin';
    const label = view.instruction?.title ?? view.title;
    this.statusItem.text = `$(${icon}) ${plainText(label)}`;
    this.statusItem.accessibilityInformation = { label };
    this.services.rollouts.set(this.job.connectionId, this);
  }
}

const describeWatch = ({ label, secondsLeft }: StabilityWatch): string =>
  label === undefined
    ? l10n.t('Checking that all servers stay up: {0} s left', secondsLeft)
    : l10n.t('Checking that server {0} stays up: {1} s left', label, secondsLeft);

const describeSlowStep = ({ label, minutesLeft }: SlowStep): string =>
  l10n.t('Waiting up to {1} min more for server {0}. Its log may say why.', label, minutesLeft);

/** Returns a typical command for a step. Names that a shell could misread are left out. */
function suggestCommand(
  { step: { action }, host }: ServerAction,
  { pods, addressMap }: ConfirmedRollout,
): string {
  const local = `sudo systemctl ${action} zookeeper`;
  if (!pods) return isPlainHost(host) ? `${suggestSsh(addressMap, host)} ${local}` : local;

  const quote = (name: string): string => (/^\w[\w.:/@-]*$/.test(name) ? name : '…');
  return `kubectl --context ${quote(pods.context)} -n ${quote(pods.namespace)} delete pod ${quote(podOfHost(host))}`;
}

const isHealthVisible = (): boolean =>
  vscode.window.tabGroups.all.some(
    ({ activeTab }) =>
      activeTab?.input instanceof vscode.TabInputWebview &&
      activeTab.input.viewType.endsWith(HEALTH_VIEW),
  );
