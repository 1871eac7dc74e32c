import { DisposableStore, type Disposable } from '../../base/disposable';
import type { Logger } from '../../base/logger';
import type { Sessions } from '../../zk/sessions';
import { registerCommand } from '../commands';
import { Commands } from '../contributions';
import { describeTime } from '../relativeTime';
import type { Subjects } from '../subjects';
import { notifiedWork } from '../work';
import { compareKept } from './compareKept';
import type { CopyPorts } from './copy';
import type { CopyCommand } from './copyQuestions';

export interface CopyFeature extends Omit<CopyPorts, 'sessions' | 'work'> {
  readonly sessions: Sessions;
  readonly subjects: Subjects;
  readonly log: Logger;
}

/**
 * Renaming, moving, copying and duplicating znodes with all that is below; the flows are loaded when
 * they are needed.
 */
export function registerCopy(feature: CopyFeature): Disposable {
  const { sessions, subjects, log } = feature;
  const store = new DisposableStore();
  const ports = { ...feature, work: notifiedWork, describeTime, compareKept };
  const register = (id: string, command: CopyCommand): void => {
    const run = async (...args: unknown[]): Promise<void> => {
      const subject = await subjects.subject(args);
      const { copyZnodes } = await import('./copy');
      return copyZnodes(command, subject, ports);
    };
    store.add(registerCommand(id, run, log));
  };
  register(Commands.znodeRename, 'rename');
  register(Commands.znodeMove, 'move');
  register(Commands.znodeCopy, 'copy');
  register(Commands.znodeDuplicate, 'duplicate');
  store.add(
    registerCommand(
      Commands.editResumeMove,
      async (id) => {
        const { resumeInterruptedMove } = await import('./interruptedMoves');
        return resumeInterruptedMove(typeof id === 'string' ? id : undefined, ports);
      },
      log,
    ),
  );
  const offered = new Set<string>();
  store.add(
    sessions.onDidChange((id) => {
      const session = sessions.get(id);
      if (!session) offered.delete(id);
      if (session?.client.state.kind !== 'connected' || offered.has(id)) return;
      offered.add(id);
      import('./interruptedMoves')
        .then(({ offerToResume }) => offerToResume(id, ports))
        .catch((error: unknown) => log.error('interrupted moves', error));
    }),
  );
  return store;
}
