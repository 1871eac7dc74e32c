import * as vscode from 'vscode';
import { lazy } from '../../../base/lazy';
import { ROOT } from '../../../domain/znodes/path';
import { registerCommands } from '../../shared/host/commands';
import { Commands } from '../../shared/host/contributions';
import { toLocalPath } from '../../shared/host/fileUri';
import { createSandboxDependencies } from '../../shared/host/sandboxDependencies';
import { chooseSession } from '../../shared/prompts/chooseSession';
import type { Services } from '../../shared/services';
import { describeTime } from '../../shared/text/relativeTime';
import { toZnodeLocation } from '../../shared/znodes/znodeLocation';
import { requireSession } from '../../shared/znodes/znodeSelection';

/**
 * Registers the commands that read an ensemble's history from the undo journal, snapshots and transaction logs.
 */
export function registerHistory(services: Services): vscode.Disposable {
  const { connections, log } = services;
  const context = {
    ...services,
    ...createSandboxDependencies(services),
    texts: vscode.l10n.bundle,
    describeTime,
    chooseLogFolder: async () => (await import('./chooseFolder')).chooseLogFolder(),
  };
  const dataFolders = lazy(async () => new (await import('./dataFolders')).DataFolders(context));
  const history = lazy(async () => {
    const { History } = await import('./history');
    return new History(await dataFolders.get(), context);
  });
  const folderWriter = lazy(async () => {
    const { DataFolderWriter } = await import('./writeDataFolder');
    return new DataFolderWriter(await dataFolders.get(), context);
  });
  const commands = registerCommands(log, {
    [Commands.dataFolderOpen]: async (clicked) => {
      const folders = await dataFolders.get();
      if (clicked instanceof vscode.Uri) return folders.open(toLocalPath(clicked));

      const { openBackup } = await import('./openBackup');
      return openBackup(folders, toZnodeLocation(clicked)?.connectionId, context);
    },
    [Commands.dataFolderWrite]: async (row) =>
      (await folderWriter.get()).write(toZnodeLocation(row)),
    [Commands.historyShow]: async (clicked) => {
      // Without a clicked znode, show the history of a whole connection.
      const location = toZnodeLocation(clicked);
      const session = location
        ? requireSession(services, location.connectionId)
        : await chooseSession(services);
      if (!session) return;

      const target = connections.find(session.id) ?? { name: session.id };
      await (await history.get()).show({ session, path: location?.path ?? ROOT, target });
    },
    [Commands.historyOpen]: async () => (await history.get()).open(),
    [Commands.historyGoTo]: async (row) => {
      // A change in the History view is a point in time. A backup's row has to ask for one.
      const backup = toZnodeLocation(row);
      if (backup) await (await dataFolders.get()).goToPointInTime(backup.connectionId);
      else await (await history.get()).goTo(row);
    },
    [Commands.historyRestore]: async (row) => (await history.get()).restore(row),
    [Commands.historyUndo]: async (row) => (await history.get()).undo(row),
    [Commands.historyChooseFolder]: async () => (await history.get()).chooseFolder(),
    [Commands.historyFilter]: async () => (await history.get()).filter(),
    [Commands.historyRefresh]: async () => (await history.get()).refresh(),
  });
  return vscode.Disposable.from(commands, history, folderWriter, dataFolders);
}
