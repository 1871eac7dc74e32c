import * as vscode from 'vscode';
import type { Disposable } from '../../../base/disposable';
import { inBackground } from '../../shared/host/commandContext';
import { registerCommands } from '../../shared/host/commands';
import { Commands } from '../../shared/host/contributions';
import { reconnectIfNeeded } from '../../shared/host/reconnect';
import { offerSharedPortIfNeeded } from '../../shared/host/sharedPortOffer';
import { chooseSession } from '../../shared/prompts/chooseSession';
import type { Services } from '../../shared/services';

interface RebalanceRequest {
  readonly connectionId?: string;
  readonly failedPrefix?: string;
}

/** Registers *Rebalance Clients…*. The implementation loads on first use. */
export function registerBalance(services: Services): Disposable {
  const { connections, samplers, rollouts, log } = services;
  const run = async (row?: RebalanceRequest): Promise<void> => {
    const session = await chooseSession(services, row?.connectionId);
    const sampler = session && (await samplers.get()).of(session.id);
    if (!session || !sampler) return;
    offerSharedPortIfNeeded(session);
    await reconnectIfNeeded(services.sessions, session.id);
    const { ClientReader } = await import('../../../services/operations/balance/clientReader');
    const { rebalanceClients } = await import('./rebalanceClients');
    const setting = connections.commandSetting(session.id, 'rebalancePrefix');
    const isLocal =
      rollouts.ownServers.get(session.id)?.connectString === sampler.route.connectString;
    await rebalanceClients({
      ...services,
      session,
      target: connections.find(session.id) ?? { name: session.id },
      reader: new ClientReader(sampler),
      // We started these servers on this machine.
      prefix: isLocal ? { ...setting, read: () => setting.read() || 'sudo' } : setting,
      failedPrefix: row?.failedPrefix,
      allowChanges: () =>
        vscode.commands.executeCommand(Commands.connectionAllowChanges, session.id),
      showServers: () =>
        vscode.commands.executeCommand(Commands.healthShow, {
          connectionId: session.id,
          picture: true,
        }),
      onDidRun: () => void inBackground(() => rollouts.get(session.id)?.updateFollowUp()),
      copy: (text) => vscode.env.clipboard.writeText(text),
    });
  };

  return registerCommands(log, { [Commands.ensembleRebalance]: run });
}
