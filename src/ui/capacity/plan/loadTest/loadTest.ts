import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { UserError } from '../../../../base/userError';
import { evaluate } from '../../../../domain/capacity/plan/evaluate';
import { describeThroughput, throughputInputs } from '../../../../domain/capacity/plan/throughput';
import { isProblems } from '../../../../domain/common/problem';
import { findLoadRefusal } from '../../../../domain/znodes/connection/loadRefusal';
import { describeLeftovers, findLeftovers } from '../../../../services/capacity/loadTest/runLoad';
import { executeLoadTest } from '../../../../services/capacity/loadTest/start';
import { UsageStore } from '../../../../services/health/limits/usageStore';
import { chooseSession } from '../../../shared/prompts/chooseSession';
import { withProgressNotification } from '../../../shared/prompts/progress';
import type { Services } from '../../../shared/services';
import { findPlanUri } from '../../../shared/znodes/planUri';
import { getConnectionId } from '../../../shared/znodes/znodeLocation';
import { requireSession } from '../../../shared/znodes/znodeSelection';
import { applyInputs, readPlanText, showPlan } from '../live/planDocument';

const SECONDS = 20;
const VALUE_BYTES = { usual: 1000, max: 100_000 };

/**
 * *Load Test…*: measures the throughput of a connected ensemble.
 * @param target a connection, or the URI of a plan, which then gets the measured throughput
 */
export async function loadTest(services: Services, target: unknown): Promise<void> {
  const named = target instanceof vscode.Uri ? undefined : getConnectionId(target);
  const plan = named === undefined ? findPlanUri(target) : undefined;
  const { ui, sessions, connections, extensionUri, usageFolder } = services;
  const connectionId = named ?? (await chooseSession(sessions, ui, connections))?.id;
  if (connectionId === undefined) return;
  const requireAllowed = (): string => {
    const profile = connections.find(connectionId);
    const refusal = profile
      ? findLoadRefusal(profile)
      : l10n.t('Connect to a ZooKeeper ensemble first.');
    if (!profile || refusal !== undefined) throw new UserError(refusal);
    return profile.name;
  };
  requireAllowed();
  const session = requireSession(services, connectionId);
  await session.writer.checkEnsemble?.();
  const name = requireAllowed();
  const sizeBytes = plan ? await readValueSize(plan) : VALUE_BYTES.usual;
  const leftovers = await findLeftovers(session.client);
  const agreed = await ui.confirm({
    message: l10n.t('Put as much load on {0} as it can handle?', name),
    detail: [
      l10n.t(
        'For {0} seconds, its other clients will be slow and may lose their sessions. The test uses its own znode, which it deletes afterward, and writes up to 1 GB to each server’s log. No server is stopped.',
        SECONDS,
      ),
      ...(plan
        ? [
            l10n.t(
              'The result is saved in the plan, so test only servers like the ones that you will run, not a local trial ensemble.',
            ),
          ]
        : []),
      ...(leftovers.length > 0 ? [describeLeftovers(leftovers)] : []),
    ].join(' '),
    action: l10n.t('Start Load Test'),
  });
  if (!agreed) return;
  await session.writer.checkEnsemble?.();
  requireAllowed(); // the settings or the ensemble may have changed while the dialog was open
  const { logger: _logger, ...link } = session.clientOptions();
  const texts = vscode.l10n.bundle ?? {};
  const { fsPath } = vscode.Uri.joinPath(extensionUri, 'dist/loadTest.js');
  const store = new UsageStore(usageFolder, session.options);
  const { throughput, errors } = await store.duringLoadTest(SECONDS, () =>
    withProgressNotification(l10n.t('Load Test'), (signal, report) =>
      executeLoadTest(fsPath, { link, sizeBytes, seconds: SECONDS, texts }, signal, (step) =>
        step === 'reads'
          ? report(l10n.t('Reading as fast as possible'), 5)
          : report(l10n.t('Writing as fast as possible'), 50),
      ),
    ),
  );
  for (const message of errors.slice(0, 3)) ui.notify({ severity: 'warning', message });
  if (!throughput) {
    ui.notify({
      severity: 'warning',
      message: l10n.t('The load test did not finish, so its result was not saved.'),
    });
    return;
  }
  await store.saveThroughput(throughput);
  ui.notify({ severity: 'info', message: describeThroughput(throughput) });
  if (!plan) return;
  const document = await vscode.workspace.openTextDocument(plan);
  const { isDirty } = document;
  await applyInputs(document, throughputInputs(throughput));
  if (!isDirty) await document.save();
  await showPlan(plan);
}

/** Returns the mean size of the plan's writes, in bytes. */
async function readValueSize(plan: vscode.Uri): Promise<number> {
  const planned = evaluate(readPlanText(await vscode.workspace.openTextDocument(plan)).input);
  return isProblems(planned)
    ? VALUE_BYTES.usual
    : Math.min(VALUE_BYTES.max, Math.round(planned.load.dataBytes));
}
