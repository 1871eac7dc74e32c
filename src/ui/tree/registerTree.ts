import * as l10n from '@vscode/l10n';
import { DisposableStore, type Disposable } from '../../base/disposable';
import type { Logger } from '../../base/logger';
import { formatStat } from '../../domain/znode/format';
import { Answers } from '../answers';
import { registerCommand } from '../commands';
import { Commands } from '../contributions';
import type { Memento } from '../memento';
import type { Place } from '../place';
import { Subjects } from '../subjects';
import type { WriteTarget } from '../target';
import { editedPlace } from '../uri';
import type { UserInput } from '../userInput';
import { registerTreeCommands } from './commands';
import { ChangeDecorations } from './decorations';
import { ClustersProvider, type RowSources } from './provider';
import { UnfoldedRows } from './unfoldedRows';
import { ClustersView } from './view';

export interface TreeFeature extends RowSources {
  readonly targetOf: (connectionId: string) => WriteTarget | undefined;
  readonly ui: UserInput;
  /** Of this workspace. */
  readonly memento: Memento;
  readonly log: Logger;
}

export interface Tree extends Disposable {
  readonly subjects: Subjects;
}

/** The *Clusters* view with its commands. */
export function registerTree(feature: TreeFeature): Tree {
  const { sessions, memento } = feature;
  const store = new DisposableStore();
  const unfolded = new UnfoldedRows(memento);
  const provider = store.add(new ClustersProvider(feature, unfolded));
  const view = store.add(new ClustersView(provider, sessions));
  store.add(new ChangeDecorations(sessions));
  const selected = (): readonly Place[] => view.selectedPlaces;
  const subjects = new Subjects({ ...feature, selected, edited: editedPlace });
  store.add(registerStatCommand(subjects, feature.log));
  store.add(registerTreeCommands({ ...feature, provider, view, subjects }));
  return { subjects, dispose: () => store.dispose() };
}

/** *Show Stat*: all that the server tells of a znode, for which a tooltip has no room. */
function registerStatCommand(subjects: Subjects, log: Logger): Disposable {
  const store = new DisposableStore();
  const answers = store.add(new Answers('zkstat'));
  const show = async (...args: unknown[]): Promise<void> => {
    const { session, path, target } = await subjects.subject(args);
    const stat = await session.client.exists(path);
    if (!stat) throw new Error(l10n.t('{0} does not exist on {1}.', path, target.name));
    await answers.show(`stat ${path}`, `${path}\n${formatStat(stat)}`, 'plaintext');
  };
  store.add(registerCommand(Commands.znodeStat, show, log));
  return store;
}
