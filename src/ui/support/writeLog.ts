import * as vscode from 'vscode';
import { Coalescer } from '../../base/async';
import { DisposableStore, type Disposable } from '../../base/disposable';
import * as l10n from '../../base/l10n';
import { formatWriteLogLine } from '../../domain/znodes/writeLogLine';
import { registerCommands } from '../shared/host/commands';
import { Commands } from '../shared/host/contributions';
import type { Services } from '../shared/services';
import { formatTargetName } from '../shared/znodes/target';

/** Delay for batching log lines before they are appended, in milliseconds. */
const DELAY_MS = 100;

/**
 * Registers the *ZooKeeper Writes* output channel, which logs every attempted write and its result.
 */
export function registerWriteLog({ sessions, connections, log }: Services): Disposable {
  const store = new DisposableStore();
  const channel = store.add(vscode.window.createOutputChannel(l10n.t('ZooKeeper Writes'), 'log'));
  const lines: string[] = [];
  const show = store.add(
    new Coalescer(DELAY_MS, () => channel.appendLine(lines.splice(0).join('\n'))),
  );
  store.add(
    sessions.onDidWrite(({ connectionId, ...entry }) => {
      const target = connections.find(connectionId) ?? { name: connectionId };
      const connection = formatTargetName(target);
      lines.push(formatWriteLogLine({ ...entry, connection, timeMs: Date.now() }));
      show.schedule();
    }),
  );
  store.add(registerCommands(log, { [Commands.showWrites]: () => channel.show() }));
  return store;
}
