import { join, relative, sep } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { UserError } from '../../../../base/userError';
import { isProblems, joinMessages } from '../../../../domain/common/problem';
import type { RolloutDriver } from '../../../../services/operations/rollout/driver';
import { WorkspaceFolder } from '../planFiles';
import { type ServerLaunch, toLaunch } from './choice';
import { loadServer } from './findSetups';
import { rejectOnExit } from './startLocal';
import { run, running } from './tasks';

/** A later exit is noticed like any other server that doesn't return. */
const EARLY_EXIT_MS = 2_000;

/** Starts and stops a local ensemble's servers as tasks, with the installation of `first`. */
export function localDriver(first: ServerLaunch): RolloutDriver {
  const { ensemble } = first.process;
  const folderOf = (id: number): string => join(ensemble, `server.${id}`);
  const taskOf = (id: number) => running(ensemble).find(({ folder }) => folder === folderOf(id));
  return {
    isDown: (id) => Promise.resolve(taskOf(id) === undefined),
    async act({ step: { action, id, label }, change }) {
      const [folder, task] = [folderOf(id), taskOf(id)];
      if (action !== 'start' && !task)
        throw new UserError(l10n.t('Server {0} was not started in this window.', label));
      if (action === 'stop') {
        await task?.end();
        return;
      }
      if (change?.zooCfg !== undefined) await install(folder, id, change.zooCfg);
      // The files may have changed since the ensemble was started.
      const server = await loadServer(join(folder, 'zoo.cfg'));
      if (isProblems(server)) throw new UserError(joinMessages(server));
      await task?.end();
      const { process } = toLaunch(server, ensemble, first.installation);
      await Promise.race([rejectOnExit(process, { run }), setTimeout(EARLY_EXIT_MS)]);
    },
  };
}

/** Writes a step's files to a server's folder. */
async function install(folder: string, id: number, zooCfg: string): Promise<void> {
  const root = vscode.workspace.getWorkspaceFolder(vscode.Uri.file(folder));
  if (!root) throw new UserError(l10n.t('{0} could not be written.', folder));
  const base = relative(root.uri.fsPath, folder).split(sep).join('/');
  for (const [name, text] of Object.entries({ 'zoo.cfg': zooCfg, 'data/myid': `${id}\n` }))
    await new WorkspaceFolder(root).write(`${base}/${name}`, text);
}
