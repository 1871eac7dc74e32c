import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import {
  describeDifferences,
  describePlanMatch,
} from '../../../domain/operations/apply/differences';
import type { RolloutPreview } from '../../../domain/operations/rollout/progress';
import { listMissing } from '../../../domain/operations/rollout/rolloutText';
import { displayName } from '../../../domain/znodes/displayName';
import { commandDriver } from '../../../services/operations/rollout/commandDriver';
import { KubectlDriver } from '../../../services/operations/rollout/kubectlDriver';
import { restartTarget } from '../../../services/operations/rollout/options';
import { previewRollout } from '../../../services/operations/rollout/preview';
import { listWays } from '../../../services/operations/rollout/ways';
import { Commands, Settings } from '../../shared/host/contributions';
import { commandSetting } from '../../shared/host/settings';
import { chooseSession } from '../../shared/prompts/chooseSession';
import type { Decision } from '../../shared/prompts/prompter';
import type { Services } from '../../shared/services';
import { formatTargetName, requireWritable, withProductionLabel } from '../../shared/znodes/target';
import { comparePlan, recordHosts, whileChecking } from './comparePlan';
import {
  askServers,
  askWay,
  confirmRemoval,
  joinPreview,
  listPreviewSteps,
  type ChosenWay,
} from './questions';
import { RolloutRun } from './rolloutRun';

/** The answers so far. *Continue…* starts again with the same ones. */
export interface RolloutChoices {
  readonly connectionId: string | undefined;
  /** Undefined for a plain restart. */
  readonly plan?: vscode.Uri;
  readonly folder?: string | undefined;
  readonly hosts?: readonly string[] | undefined;
  /** The IDs of the servers whose hosts are gone for good. */
  readonly gone?: readonly number[];
  /** The IDs of the servers to restart. Empty means all. */
  readonly only?: readonly string[];
  readonly way?: ChosenWay | undefined;
  readonly startsOver?: boolean;
}

type Answer = 'start' | 'servers' | 'startOver' | 'health' | 'gone';

/**
 * Shows what a rolling restart or a plan would do and, once the user confirms, starts it. It then
 * runs in the background, and the Health page shows it.
 * @throws `Canceled` if the user declines, or `UserError` if it can't be prepared
 */
export async function startRollout(services: Services, choices: RolloutChoices): Promise<void> {
  const { sessions, connections, rollouts } = services;
  const { plan, only, startsOver = false } = choices;
  const session = await chooseSession(sessions, services.ui, connections, choices.connectionId);
  const sampler = session && (await services.samplers.get()).of(session.id);
  if (!session || !sampler) return;
  const connectionId = session.id;
  const showHealth = (): Thenable<undefined> =>
    vscode.commands.executeCommand(Commands.healthShow, { connectionId });
  const isRunning = (): boolean => {
    const shown = rollouts.get(connectionId);
    return shown !== undefined && !shown.view.ending;
  };
  if (isRunning()) return showHealth();

  await session.writer.checkEnsemble?.();
  const profile = connections.find(connectionId) ?? { name: connectionId };
  const isReadOnly = session.writer.refusal === 'readOnlyConnection';
  const ui = withProductionLabel(profile, services.ui);
  const title = plan ? l10n.t('Apply Plan') : l10n.t('Rolling Restart');
  const registered = rollouts.ownServers.get(connectionId);
  const own = registered?.connectString === sampler.route.connectString ? registered : undefined;
  const ways = await whileChecking(ui, title, (signal) =>
    listWays(sampler, { isPlan: plan !== undefined, local: own?.driver, signal }),
  );
  const ownWay = ways.find((way) => way.kind === 'own');
  const pods = ways.find((way) => way.kind === 'kubectl')?.pods;

  const given = {
    sampler,
    hosts: choices.hosts,
    gone: choices.gone,
    folder: own?.folder ?? (pods && choices.folder),
  };
  const compared = plan && (await comparePlan(ui, plan, given, pods));
  const { differences = [], notes = [], refusals = [], folder, hosts } = compared ?? {};
  const target = compared ? compared.target : restartTarget(only);
  const kubectl = compared?.driver ?? (pods && new KubectlDriver(pods));
  const preview =
    target &&
    (await whileChecking(ui, title, (signal) =>
      previewRollout({ sampler, target, signal, startsOver }, ownWay?.driver ?? kubectl),
    ));
  const isPossible = preview?.verdict === 'safe' || preview?.verdict === 'consent';
  const way: ChosenWay | undefined =
    isReadOnly || !isPossible
      ? choices.way
      : ways.length === 1
        ? ways[0]
        : (choices.way ??
          (await askWay(ui, title, ways, {
            setting: commandSetting(Settings.rolloutCommand),
            changesLists: plan !== undefined,
          })));
  const driver =
    way?.command !== undefined
      ? commandDriver({ command: way.command, confirmed: preview?.rows ?? [] })
      : way?.kind === 'kubectl'
        ? kubectl
        : ownWay?.driver;
  if (isPossible) await driver?.check?.(preview);

  const isResizing = differences.some(({ change }) => change !== 'update');
  const paragraphs = [
    isPossible ? listPreviewSteps(preview, isResizing) : [],
    way?.command !== undefined ? [l10n.t('Runs: {0}', way.command)] : [],
    way?.kind === 'kubectl'
      ? [l10n.t('Runs: {0}', `kubectl (${pods?.context}/${pods?.namespace})`)]
      : [],
    [...refusals, ...(preview?.explanation ?? []), ...notes],
    isPossible && isReadOnly
      ? [l10n.t('The connection is read-only, so this is only a preview.')]
      : [],
  ];
  const gone = target?.goal?.gone;
  const missing = gone && preview ? listMissing(preview.state, gone).map(({ id }) => id) : [];
  const actions: (Decision<Answer>['actions'][number] | false)[] = [
    isPossible &&
      !isReadOnly && { label: plan ? l10n.t('Apply') : l10n.t('Restart'), value: 'start' },
    !isPossible && preview?.verdict !== 'done' && { label: l10n.t('Show Health'), value: 'health' },
    missing.length > 0 && {
      label: l10n.t('Server {0} Is Gone for Good…', missing.join(', ')),
      value: 'gone',
    },
    !plan && { label: l10n.t('Choose Servers…'), value: 'servers' },
    !startsOver &&
      preview?.rows.some(({ phase }) => phase === 'done') === true && {
        label: l10n.t('Start Over…'),
        value: 'startOver',
      },
  ];
  const answer = await ui.decide({
    message: describeVerdict(preview, plan, compared?.scope),
    detail: joinPreview(
      l10n.t('Connection: {0}', formatTargetName(profile)),
      [...describeDifferences(differences), ...(compared?.fileChanges ?? [])],
      paragraphs,
    ),
    actions: actions.filter((action) => action !== false),
  });
  const again = (change: Partial<RolloutChoices>) =>
    startRollout(services, { ...choices, connectionId, folder, hosts, way, ...change });
  if (answer === 'health') await showHealth();
  if (answer === 'gone') await again({ gone: [...(gone ?? []), ...missing] });
  if (answer === 'startOver') await again({ startsOver: true });
  if (answer === 'servers' && preview)
    await again({ only: await askServers(ui, title, preview), startsOver: true });
  if (answer !== 'start' || !target || !preview) return;

  await confirmRemoval(ui, differences);
  await session.writer.checkEnsemble?.();
  const confirmed = (await compared?.withWriter(session.writer)) ?? target;
  if (isRunning()) return showHealth();
  const run = new RolloutRun(
    { ...services, ui },
    {
      connectionId,
      name: displayName(profile.name),
      isPlan: plan !== undefined,
      isResizing,
      preview,
      pods,
      // The command is asked for again, since it may be why the rollout stopped.
      resume: () => again({ startsOver: false, way: way?.kind === 'command' ? undefined : way }),
      afterwards:
        plan &&
        (async () => {
          await own?.afterApply?.();
          await recordHosts(plan, compared?.planHosts);
        }),
      // A server that has lost its quorum may be read-only, which is no reason to leave it that way.
      checkWritable() {
        if (session.writer.refusal === 'readOnlyConnection')
          requireWritable(session.writer, profile);
      },
    },
  );
  if (plan) await services.plans.set(connectionId, plan.toString());
  void run.start({ sampler, target: confirmed, startsOver, stableMs: ownWay?.stableMs }, driver);
  await showHealth();
}

function describeVerdict(
  preview: RolloutPreview | undefined,
  plan: vscode.Uri | undefined,
  scope: 'members' | 'plan' | undefined,
): string {
  switch (preview?.verdict) {
    case undefined:
      return l10n.t('This plan can’t be applied.');
    case 'done':
      return scope ? describePlanMatch(scope) : l10n.t('No steps are left.');
    case 'unsafe':
      return l10n.t('It is not safe to start now.');
    case 'unknown':
      return l10n.t('It is unknown whether it is safe to start now.');
    case 'safe':
    case 'consent':
      return plan
        ? l10n.t(
            'Apply {0}, one server at a time?',
            displayName(vscode.workspace.asRelativePath(plan)),
          )
        : l10n.t('Restart the servers one at a time?');
  }
}
