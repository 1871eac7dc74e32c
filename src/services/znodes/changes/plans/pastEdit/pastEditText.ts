/** Words the undo of an event for both the editor and `zkw`. */

import * as l10n from '../../../../../base/l10n';
import { commaList } from '../../../../../domain/common/joinText';
import { formatCount } from '../../../../../domain/common/numbers';
import { summarizePaths } from '../../../../../domain/znodes/displayName';
import type { SessionWrites } from '../../../../../domain/znodes/episodes/editedZnodes';
import { MAX_NAMED_ZNODES } from '../../changeText';
import { adviseOnSkipped } from '../undoText';
import type { PastEditPlan } from './pastEditPlan';

const name = (paths: readonly string[]): string => summarizePaths(paths, MAX_NAMED_ZNODES);

/** Counts some writes, as in `4 deleted, 1 changed`. */
export function countSessionWrites({ created, changed, deleted }: SessionWrites): string {
  return commaList(
    [
      deleted > 0 && l10n.t('{0} deleted', formatCount(deleted)),
      changed > 0 && l10n.t('{0} changed', formatCount(changed)),
      created > 0 && l10n.t('{0} created', formatCount(created)),
    ].filter((part) => part !== false),
  );
}

/** Says who made an event, and what its undo writes or leaves out besides what the user has chosen. */
export function describeScope(plan: PastEditPlan): string[] {
  const { edit, creates, updates, behind } = plan;
  const written = new Set([...creates, ...updates].map(({ path }) => path));
  const uncounted = edit.uncounted.filter((path) => written.has(path));
  return [
    // Several sessions are one of the plan's risks.
    edit.sessions === 1 && l10n.t('One session made these changes.'),
    uncounted.length > 0 &&
      l10n.t('The undo includes {0}, which the same transaction wrote.', name(uncounted)),
    ...describeDropped(plan),
    behind.length > 0 &&
      l10n.t('The sequence counter of {0} is behind, so the undo advances it.', name(behind)),
  ].filter((line) => line !== false);
}

/** Names the chosen writes that can't go back without one that was left out. */
export function describeDropped({ dropped }: PastEditPlan): string[] {
  if (dropped.length === 0) return [];
  return [
    l10n.t(
      'The undo also leaves out {0}, because you left out a parent or a part of the same transaction.',
      name(dropped),
    ),
  ];
}

/**
 * Says how to get back the znodes that an undo has to skip.
 * @param howToCopy the sentence that says how this front end copies one value from the state before
 * the event. A copy of the znode would set back its whole subtree
 */
export function adviseOnPastEdit(refused: PastEditPlan['refused'], howToCopy: string): string[] {
  const isWrittenSince = refused.some(({ why }) => why === 'exists' || why === 'changed');
  const isDeletedSince = refused.some(({ why }) => why === 'gone' || why === 'finished');
  const advice = l10n.t(
    'If that later deletion was a mistake too, or your own cleanup, undo it first.',
  );
  const checkAcl = l10n.t(
    'A znode that was created again has a new ACL. If its value was protected, restore the ACL before you write the value.',
  );
  return [
    ...(isDeletedSince ? [advice] : []),
    ...adviseOnSkipped(refused),
    ...(isWrittenSince ? [howToCopy] : []),
    ...(refused.some(({ why }) => why === 'exists') ? [checkAcl] : []),
  ];
}

/** Says why an undo has nothing to write, if it has skipped nothing either. */
export function describeNothingToUndo({ edit }: PastEditPlan): string {
  // What one session created and another one deleted cancels out, but only in the whole event.
  return edit.shares.length > 0 && edit.znodes.size === 0
    ? l10n.t(
        'Together, these sessions left everything as it was. Undo the changes of one session instead.',
      )
    : l10n.t('Nothing to undo: everything is already in its previous state.');
}

export const describeNothingRemovable = (): string =>
  l10n.t(
    'The znodes that this event created no longer exist, or others have written to them since.',
  );

/** Says why the znodes that an event has created aren't offered for deletion. */
export const describeOnlyCopyRisk = (): string =>
  l10n.t(
    'The same session also deleted or overwrote znodes, so what it created may hold their only copies. Check that before you delete any of it.',
  );
