import * as l10n from '@vscode/l10n';
import type { Bookmark } from '../../domain/bookmark';
import { presenceOf } from '../../zk/presence';
import type { Sessions } from '../../zk/sessions';
import { Commands } from '../contributions';
import type { UserInput } from '../userInput';
import type { BookmarkStore } from './bookmarkStore';

export interface BookmarkPorts {
  readonly store: BookmarkStore;
  readonly sessions: Pick<Sessions, 'get'>;
  /** Connects, asking for what is missing; tells the user when that fails. */
  readonly connect: (connectionId: string) => Thenable<unknown>;
  /** The name of a connection; undefined when there is no such one in this window. */
  readonly nameOf: (connectionId: string) => string | undefined;
  readonly ui: UserInput;
}

/** Lets the user choose a bookmark; undefined when there is none, which the user has been told. */
export async function chooseBookmark(
  { store, ui, nameOf }: BookmarkPorts,
  title: string,
): Promise<Bookmark | undefined> {
  const bookmarks = store.all;
  if (bookmarks.length === 0) {
    ui.notify({
      severity: 'info',
      message: l10n.t(
        'There are no bookmarks yet. Add one from a znode’s context menu in the tree.',
      ),
    });
    return undefined;
  }
  return ui.pick({
    title,
    placeholder: l10n.t('Type part of a path, name or connection'),
    items: bookmarks.map((bookmark) => {
      const { connectionId, path, label } = bookmark;
      const connection = nameOf(connectionId) ?? l10n.t('{0}, not in this window', connectionId);
      return {
        label: label ?? path,
        description: connection,
        ...(label !== undefined && { detail: path }),
        icon: 'bookmark',
        value: bookmark,
      };
    }),
  });
}

/** Whether the bookmarked znode can be shown; otherwise says why not, and what can be done. */
export async function canShow(
  { connectionId, path }: Bookmark,
  { sessions, connect, nameOf, ui }: BookmarkPorts,
): Promise<boolean> {
  const name = nameOf(connectionId);
  const place = { connectionId, path };
  const remove = {
    label: l10n.t('Remove Bookmark'),
    command: Commands.bookmarkRemove,
    argument: place,
  };
  if (name === undefined) {
    const message = l10n.t('The connection {0} is not available in this window.', connectionId);
    ui.notify({ severity: 'warning', message, actions: [remove] });
    return false;
  }
  let session = sessions.get(connectionId);
  if (!session) {
    await connect(connectionId);
    session = sessions.get(connectionId);
    if (!session?.hasConnected) return false; // which the user has been told
  }
  const { client } = session;
  const found = await ui.progress(
    {
      title: l10n.t('Go to Bookmark'),
      message: l10n.t('Looking for {0}', path),
      detail: l10n.t('Press Escape to stop.'),
    },
    (signal) => presenceOf(client, path, { signal }),
  );
  if (found) return true;
  const message = l10n.t('{0} does not currently exist on {1}.', path, name);
  ui.notify({ severity: 'warning', message, actions: [remove] });
  return false;
}
