import * as l10n from '../../../base/l10n';
import { UserError } from '../../../base/userError';
import type { Session, Sessions } from '../../../zk/sessions';
import type { ConnectionLookup } from '../znodes/target';
import type { ZnodeSelection } from '../znodes/znodeSelection';
import type { Prompter } from './prompter';

export interface SessionChoices {
  readonly sessions: Pick<Sessions, 'all' | 'get'>;
  readonly connections: ConnectionLookup;
  readonly selection: Pick<ZnodeSelection, 'connectionId'>;
  readonly ui: Pick<Prompter, 'pick'>;
}

/**
 * Returns the session that a command applies to: that of `connectionId`, that of the connection
 * selected in the tree or the editor, or the only open one. Otherwise, it prompts.
 * @throws `UserError` if no connection is open
 */
export async function chooseSession(
  { sessions, connections, selection, ui }: SessionChoices,
  connectionId = selection.connectionId([]),
): Promise<Session | undefined> {
  const open = sessions.all();
  const named = connectionId === undefined ? undefined : sessions.get(connectionId);
  if (named) return named;
  if (open.length === 0) throw new UserError(l10n.t('Connect to a ZooKeeper ensemble first.'));
  // If the selected connection is closed, another one must not silently take its place.
  if (open.length === 1 && connectionId === undefined) return open[0];
  return ui.pick({
    title: l10n.t('Choose a Connection'),
    placeholder: l10n.t('Which connection?'),
    items: open.map((session) => ({
      label: connections.find(session.id)?.name ?? session.id,
      value: session,
    })),
  });
}
