import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { DisposableStore, type Disposable } from '../../base/disposable';
import type { Logger } from '../../base/logger';
import { MAX_BOOKMARKS, type Bookmark } from '../../domain/bookmark';
import { cleanName, MAX_NAME_LENGTH } from '../../domain/connectionEntry';
import { registerCommand } from '../commands';
import { Commands } from '../contributions';
import { isSamePlace, placeOf } from '../place';
import type { Subjects } from '../subjects';
import { znodeUri } from '../uri';
import { canShow, chooseBookmark, type BookmarkPorts } from './goToBookmark';

export interface BookmarkFeature extends Omit<BookmarkPorts, 'connect'> {
  readonly subjects: Subjects;
  readonly log: Logger;
}

/** Adding, removing, renaming and going to bookmarks. */
export function registerBookmarks(feature: BookmarkFeature): Disposable {
  const { store, ui, subjects, log } = feature;
  const connect = (connectionId: string) =>
    vscode.commands.executeCommand(Commands.connectionConnect, { connectionId });
  const ports: BookmarkPorts = { ...feature, connect };
  const disposables = new DisposableStore();
  const register = (id: string, run: (...args: unknown[]) => Promise<void>): void => {
    disposables.add(registerCommand(id, run, log));
  };
  register(Commands.bookmarkAdd, async (...args) => {
    const { connectionId, path } = await subjects.place(args);
    if (store.has(connectionId, path) || (await store.put({ connectionId, path }))) return;
    throw new Error(
      l10n.t('You have reached the limit of {0} bookmarks. Remove some first.', MAX_BOOKMARKS),
    );
  });
  register(Commands.bookmarkRemove, async (argument) => {
    const title = l10n.t('Remove Bookmark');
    const place = placeOf(argument) ?? (await chooseBookmark(ports, title));
    if (place) await store.remove(place.connectionId, place.path);
  });
  register(Commands.bookmarkRename, async (argument) => {
    const title = l10n.t('Rename Bookmark');
    const bookmark = find(argument, store.all) ?? (await chooseBookmark(ports, title));
    if (!bookmark) return;
    const { connectionId, path, label } = bookmark;
    const text = await ui.input({
      title,
      prompt: l10n.t('Name for {0}. Leave empty to use its path.', path),
      value: label ?? '',
      validate: (value) =>
        value.length > MAX_NAME_LENGTH
          ? l10n.t('The name is longer than {0} characters. Shorten it.', MAX_NAME_LENGTH)
          : undefined,
    });
    const name = cleanName(text);
    await store.put({ connectionId, path, ...(name !== '' && { label: name }) });
  });
  register(Commands.bookmarkGoTo, async () => {
    const bookmark = await chooseBookmark(ports, l10n.t('Go to Bookmark'));
    if (!bookmark || !(await canShow(bookmark, ports))) return;
    const uri = znodeUri(bookmark.connectionId, bookmark.path);
    await vscode.commands.executeCommand(Commands.znodeGoTo, uri);
  });
  return disposables;
}

function find(argument: unknown, bookmarks: readonly Bookmark[]): Bookmark | undefined {
  const place = placeOf(argument);
  return place && bookmarks.find((bookmark) => isSamePlace(bookmark, place));
}
