import * as l10n from '../../../base/l10n';
import { sentences } from '../../../domain/common/joinText';
import { describeChange } from '../../../services/znodes/changes/plans/undoText';
import { isElsewhere, type UndoStore } from '../../../services/znodes/undo/journal';
import { readPresence } from '../../../zk/api/presence';
import type { Session } from '../../../zk/sessions';
import { Commands } from '../../shared/host/contributions';
import type { Prompter } from '../../shared/prompts/prompter';

/**
 * Warns about a move that left a subtree split between two paths, for example because its window
 * crashed. A move that was repeated since, or whose source is gone, needs no warning.
 */
export async function warnAboutInterruptedMove(
  { id, client }: Pick<Session, 'id' | 'client'>,
  { undo, ui }: { readonly undo: UndoStore; readonly ui: Pick<Prompter, 'notify'> },
): Promise<void> {
  const entries = await undo.list(id);
  const moves = entries.filter(({ kind, place }) => kind === 'move' && !isElsewhere(place));
  for (const move of moves.filter(({ isComplete }) => !isComplete)) {
    const [source, target] = move.paths;
    const latest = moves.find(({ paths }) => paths[0] === source && paths[1] === target);
    if (move !== latest || !source || !(await readPresence(client, source))) continue;
    return ui.notify({
      severity: 'warning',
      message: sentences(
        l10n.t(
          '“{0}” on {1} was interrupted, unless another window is still working on it.',
          describeChange(move),
          move.connectionName,
        ),
        l10n.t('Repeat the move to finish it.'),
      ),
      actions: [{ label: l10n.t('Undo…'), command: Commands.editRestore, argument: move.id }],
    });
  }
}
