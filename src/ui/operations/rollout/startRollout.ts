import * as vscode from 'vscode';
import * as l10n from '../../../base/l10n';
import { sentences } from '../../../domain/common/joinText';
import { formatLines, type MemberRequest } from '../../../domain/operations/rollout/members';
import { describeRisks } from '../../../domain/operations/rollout/rolloutText';
import { displayName } from '../../../domain/znodes/displayName';
import type { RolloutDriver } from '../../../services/operations/rollout/driver';
import type { PodGroup } from '../../../services/operations/rollout/podEnsemble';
import type { Resize } from '../../../services/operations/rollout/resize';
import { continueWithoutQuickInput, inBackground } from '../../shared/host/commandContext';
import { Commands } from '../../shared/host/contributions';
import { createEditAction } from '../../shared/host/fixableError';
import { reconnectIfNeeded } from '../../shared/host/reconnect';
import { offerSharedPortIfNeeded } from '../../shared/host/sharedPortOffer';
import { chooseRealSession, chooseSession } from '../../shared/prompts/chooseSession';
import type { Services } from '../../shared/services';
import { requireWritable } from '../../shared/znodes/target';
import { buildPreviewDialog, restartsOnlyServer } from './previewDialog';
import {
  askMemberRequest,
  checkRolloutDriver,
  chooseRestartMethod,
  findDeletablePods,
  prepareMemberRequest,
  proposeRollout,
  type RolloutProposal,
  type RolloutSetup,
  saveCommand,
  selectRolloutDriver,
  setUpRollout,
} from './proposal';
import { askConsent, askServers, confirmDepartures, type ChosenMethod } from './questions';
import { RolloutRun } from './rolloutRun';

/** The answers so far. *Continue…* starts again with the same ones. */
export interface RolloutChoices {
  readonly connectionId: string | undefined;
  readonly isResize: boolean;
  readonly request?: MemberRequest | undefined;
  /** Set once the user has confirmed a resize. Testing for `reconfig` counts as a write. */
  readonly mayProbe?: boolean;
  /** The IDs of the servers to restart. Empty means all. */
  readonly only?: readonly string[];
  readonly restartMethod?: ChosenMethod | undefined;
}

/** A rollout that lacks only the user's confirmation. */
interface PreparedRollout extends RolloutProposal {
  readonly choices: RolloutChoices;
  readonly driver: RolloutDriver | undefined;
  readonly deletablePods: PodGroup | undefined;
}

/**
 * Shows what a rolling restart or a resize would do and, once the user confirms, starts it. It then
 * runs in the background, and the Health page shows it.
 * @throws `Canceled` if the user declines, or `UserError` if it can't be prepared
 */
export async function startRollout(services: Services, choices: RolloutChoices): Promise<void> {
  const { isResize } = choices;
  // The sandbox can restart, but it has no config files to change.
  const session = await (isResize ? chooseRealSession : chooseSession)(
    services,
    choices.connectionId,
  );
  const sampler = session && (await services.samplers.get()).of(session.id);
  if (!session || !sampler) return;
  if (isRunning(services, session.id)) return showHealth(session.id);

  offerSharedPortIfNeeded({ id: session.id, options: sampler.route });
  await reconnectIfNeeded(services.sessions, session.id);
  const setup = await setUpRollout(services, session, sampler, isResize);
  const rollout = await prepareRollout(setup, choices);

  const { ui, title } = setup;
  const answer = await ui.decide(buildPreviewDialog(setup, rollout, rollout.choices.restartMethod));
  if (answer === 'health') await showHealth(session.id);
  if (answer === 'addresses') await editAddresses(session.id);
  if (answer === 'access') await allowChanges(setup, rollout);
  if (answer === 'start') await confirmAndStart(setup, rollout);
  if (answer === 'servers') {
    await startOver(setup, rollout, { only: await askServers(ui, title, rollout.preview) });
  }
}

/** Asks the open questions, previews the steps, and checks that they can be carried out. */
async function prepareRollout(
  setup: RolloutSetup,
  choices: RolloutChoices,
): Promise<PreparedRollout> {
  const request = setup.isResize ? (choices.request ?? (await askMemberRequest(setup))) : undefined;
  const resize = request && (await prepareMemberRequest(setup, request, choices.mayProbe));
  const proposal = await proposeRollout(setup, { resize, only: choices.only });

  const restartMethod = await chooseRestartMethod(setup, proposal, choices.restartMethod);
  const driver = selectRolloutDriver(setup, proposal, restartMethod);
  if (proposal.isPossible) await checkRolloutDriver(setup, proposal, driver);

  const deletablePods =
    restartMethod?.kind === 'guided' ? await findDeletablePods(setup, proposal) : undefined;
  return { ...proposal, choices: { ...choices, request, restartMethod }, driver, deletablePods };
}

/** Shows a new preview, with the same answers apart from `change`. */
async function startOver(
  { services, session }: RolloutSetup,
  { choices }: PreparedRollout,
  change: Partial<RolloutChoices> = {},
): Promise<void> {
  // Otherwise these answers would be applied to whichever connection is open.
  await reconnectIfNeeded(services.sessions, session.id);
  await startRollout(services, { ...choices, connectionId: session.id, ...change });
}

/** Offers to make the connection writable, and starts over if the user does. */
async function allowChanges(setup: RolloutSetup, rollout: PreparedRollout): Promise<void> {
  const { services, session } = setup;
  await vscode.commands.executeCommand(Commands.connectionAllowChanges, session.id);
  if (services.connections.find(session.id)?.readOnly === false) await startOver(setup, rollout);
}

/** Asks for the last consents, and starts the rollout unless its steps have changed meanwhile. */
async function confirmAndStart(setup: RolloutSetup, rollout: PreparedRollout): Promise<void> {
  const { services, session, ui } = setup;
  const { choices, options, preview, driver } = rollout;
  if (options.resize) await confirmDepartures(ui, options.resize.change);

  const [outage] = describeRisks(preview.remaining);
  const isAccepted = outage === undefined || restartsOnlyServer(preview, setup.isResize);
  // Once the rollout runs, it could only ask through a notification.
  if (!isAccepted && !(await askConsent(ui, 'outage', outage))) return;

  const acceptsLackOfRoom = preview.lackOfRoom.length > 0;
  if (acceptsLackOfRoom && !(await askConsent(ui, 'crowded', sentences(preview.lackOfRoom)))) {
    return;
  }

  continueWithoutQuickInput();
  // After the next wait, the page could no longer take the focus.
  await showHealth(session.id);
  await saveCommand(setup, choices.restartMethod);

  await session.writer.checkEnsemble?.();
  const resize = choices.request && (await prepareMemberRequest(setup, choices.request, true));
  if (keyOf(resize) !== keyOf(options.resize)) {
    ui.notify({
      severity: 'warning',
      message: l10n.t('The steps have changed. Review them again.'),
    });
    return startOver(setup, rollout, { mayProbe: true });
  }

  if (isRunning(services, session.id)) return;

  const run = createRun(setup, rollout, resize);
  void inBackground(() => run.start({ ...options, resize, acceptsLackOfRoom }, driver));
}

function createRun(
  setup: RolloutSetup,
  rollout: PreparedRollout,
  resize: Resize | undefined,
): RolloutRun {
  const { services, session, sampler, profile, isResize, ownServers, ui } = setup;
  const { restartMethod } = rollout.choices;

  return new RolloutRun(
    { ...services, ui },
    {
      connectionId: session.id,
      name: displayName(profile.name),
      isResize,
      preview: rollout.preview,
      pods: rollout.deletablePods,
      addressMap: sampler.route.addressMap,
      // The command is asked for again, since it may be why the rollout stopped.
      resume: (rest) =>
        startOver(setup, rollout, {
          restartMethod: restartMethod?.kind === 'command' ? undefined : restartMethod,
          ...(rest.length > 0 && { only: rest.map(String) }),
        }),
      afterwards: resize && ownServers && (() => ownServers.afterResize(resize)),
      // Only a read-only connection stops the rollout. A server may be read-only because it has
      // lost its quorum, which the rollout can restore.
      checkWritable() {
        if (session.writer.refusal === 'readOnlyConnection') {
          requireWritable(session.writer, profile);
        }
      },
    },
  );
}

function isRunning({ rollouts }: Services, connectionId: string): boolean {
  const shown = rollouts.get(connectionId);
  return shown !== undefined && !shown.view.ending;
}

const showHealth = (connectionId: string): Thenable<undefined> =>
  vscode.commands.executeCommand(Commands.healthShow, { connectionId });

function editAddresses(connectionId: string): Thenable<undefined> {
  const { command, argument } = createEditAction(connectionId, 'hosts');
  return vscode.commands.executeCommand(command, argument);
}

/** Changes if the servers turn out to refuse `reconfig`, or someone else has changed the members. */
const keyOf = (resize: Resize | undefined): string | undefined =>
  resize && [resize.goal.method, ...formatLines(resize.change.members)].join();
