import { DisposableStore, type Disposable } from '../../base/disposable';
import type { Logger } from '../../base/logger';
import { registerCommand } from '../commands';
import { Commands } from '../contributions';
import { describeTime } from '../relativeTime';
import type { Subjects } from '../subjects';
import { notifiedWork } from '../work';
import { compareKept } from './compareKept';
import type { DeletePorts } from './delete';
import type { UndoPorts } from './undo';

export interface DeleteFeature extends Omit<DeletePorts, 'work'>, Pick<UndoPorts, 'follow'> {
  readonly subjects: Subjects;
  readonly log: Logger;
}

/**
 * Deleting znodes, and undoing whatever the workbench has changed; the flows are loaded when they are
 * needed.
 */
export function registerDelete(feature: DeleteFeature): Disposable {
  const { subjects, log } = feature;
  const ports = { ...feature, work: notifiedWork, describeTime, compareKept };
  const store = new DisposableStore();
  const register = (id: string, run: (...args: unknown[]) => Promise<void>): void => {
    store.add(registerCommand(id, run, log));
  };
  register(Commands.znodeDelete, async (...args) => {
    const places = await subjects.places(args);
    const { deleteZnodes } = await import('./delete');
    return deleteZnodes(places, ports);
  });
  register(Commands.editUndo, async () => (await import('./undo')).undoLastChange(ports));
  register(Commands.editRestore, async (id) => {
    const { chooseAndRestore, undoChange } = await import('./undo');
    return typeof id === 'string' ? undoChange(id, ports) : chooseAndRestore(ports);
  });
  return store;
}
