import * as vscode from 'vscode';
import * as l10n from '../../../base/l10n';
import { nameFrom } from '../../../domain/capacity/config/common/names';
import type { EnsembleInput } from '../../../domain/capacity/inputs/inputFields';
import { PLAN_SUFFIX } from '../../../domain/common/fileSuffix';
import { isProblems } from '../../../domain/common/problem';
import { surveyEnsemble } from '../../../services/health/check/surveyEnsemble';
import { parseConnectString } from '../../../zk/api/connectString';
import { RateLimiter } from '../../../zk/api/rateLimiter';
import { continueWithoutQuickInput } from '../../shared/host/commandContext';
import { chooseFileToSave, saveFile } from '../../shared/host/saveFile';
import { offerSharedPortIfNeeded } from '../../shared/host/sharedPortOffer';
import { readConnectionHistory } from '../../shared/host/usageHistory';
import { Canceled } from '../../shared/prompts/prompter';
import type { Services } from '../../shared/services';
import { requireSession } from '../../shared/znodes/znodeSelection';
import { readPlanText, showPlan } from './live/planDocument';
import { planFolders } from './planFiles';
import { findFreePlanPath } from './wizard/fileName';

/**
 * *Save as Plan*: writes a plan for a running ensemble to a new file, and offers to open it.
 * @throws `UserError` if the connection is closed
 * @throws `Canceled` if the user chooses no file or cancels the measurement
 */
export async function savePlan(services: Services, connectionId: string): Promise<void> {
  const { ui, connections, plans } = services;
  const sampler = (await services.samplers.get()).of(connectionId);
  const { client, options } = requireSession(services, connectionId);
  if (!sampler) return;
  offerSharedPortIfNeeded({ id: connectionId, options });

  const profile = connections.find(connectionId);
  const name = profile?.name ?? connectionId;
  const address = parseConnectString(options.connectString);
  const write = await chooseDestination(nameFrom(connectionId));
  const earlier = await readEnsembleInput(plans.get(connectionId));
  continueWithoutQuickInput();
  const text = await ui.progress({ message: l10n.t('Measuring {0}', name) }, (signal) =>
    surveyEnsemble({
      name,
      client,
      sampler,
      earlier,
      signal,
      chroot: isProblems(address) ? '' : address.chroot,
      rateLimiter: new RateLimiter({ perSecond: services.perSecond(profile), signal }),
      readHistory: async (observations) => {
        const past = await readConnectionHistory(services, sampler, observations, signal);
        // The plan adopts the history's peak, so any doubt about that history must be shown.
        if (past.problem !== undefined) ui.notify({ severity: 'warning', message: past.problem });
        return past.history;
      },
    }).catch((error: unknown) => {
      throw signal.aborted ? new Canceled() : error;
    }),
  );
  const uri = await write(text);
  await plans.set(connectionId, uri.toString());
  await showPlan(uri);
}

/**
 * Returns a function that writes the plan: to a new file in the workspace or, if no folder is open,
 * to one that the user chooses now.
 * @throws `Canceled` if the user closes the dialog
 */
async function chooseDestination(stem: string): Promise<(text: string) => Promise<vscode.Uri>> {
  const [folder] = planFolders();
  if (folder) {
    return async (text) => (await folder.write(await findFreePlanPath(folder, stem), text)).uri;
  }

  const title = l10n.t('Save as Plan');
  const uri = await chooseFileToSave(stem + PLAN_SUFFIX, { title, suffix: PLAN_SUFFIX });
  if (!uri) throw new Canceled();
  return async (text) => {
    await saveFile(uri, new TextEncoder().encode(text));
    return uri;
  };
}

/** Returns undefined if there is no such plan anymore, or it is invalid. */
async function readEnsembleInput(uri: string | undefined): Promise<EnsembleInput | undefined> {
  if (uri === undefined) return undefined;
  return Promise.resolve(vscode.workspace.openTextDocument(vscode.Uri.parse(uri)))
    .then((document) => readPlanText(document).input.ensemble)
    .catch(() => undefined);
}
