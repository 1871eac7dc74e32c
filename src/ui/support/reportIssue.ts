import * as vscode from 'vscode';
import * as l10n from '../../base/l10n';
import type { EnsembleSample } from '../../domain/health/monitoring/ensembleSample';
import { registerCommands } from '../shared/host/commands';
import { Commands, Views } from '../shared/host/contributions';
import { showOrOffer } from '../shared/host/focus';
import type { Services } from '../shared/services';

/** Registers the commands that belong to no feature. */
export function registerSupport(services: Services): vscode.Disposable {
  const { log, showLog } = services;
  return registerCommands(log, {
    [Commands.reportIssue]: () => reportIssue(services),
    [Commands.showLog]: showLog,
    [Commands.showText]: (uri) => vscode.commands.executeCommand('vscode.openWith', uri, 'default'),
  });
}

/**
 * Opens VS Code's issue reporter, which adds the extension, editor and OS versions. We prefill only
 * the server versions, because issues are public.
 */
async function reportIssue({ extensionId, ...services }: Services): Promise<void> {
  const location = { viewId: Views.connections };
  const samples = await vscode.window.withProgress({ location }, () => sampleEnsembles(services));
  const versions = collectVersions(samples).join(', ');
  await showOrOffer(l10n.t('Issue Report'), () =>
    vscode.commands.executeCommand('workbench.action.openIssueReporter', {
      extensionId,
      ...(versions !== '' && { issueBody: `\n\nZooKeeper version: ${versions}` }),
    }),
  );
}

async function sampleEnsembles({ sessions, samplers }: Pick<Services, 'sessions' | 'samplers'>) {
  const all = await samplers.get();
  const asked = sessions.all().flatMap(({ id }) => all.of(id)?.sampleNow() ?? []);
  return (await Promise.all(asked)).map(({ sample }) => sample);
}

function collectVersions(samples: readonly EnsembleSample[]): string[] {
  const answers = samples
    .flatMap(({ members }) => members)
    .flatMap((member) => (member.kind === 'answered' ? member.sample.version : undefined) ?? []);
  return [...new Set(answers)].sort();
}
