import * as l10n from '@vscode/l10n';
import type { AclEntry } from '../../domain/znode/acl';
import type { ZnodeStat } from '../../domain/znode/stat';
import { lossesBy } from '../../zk/edit/lockout';
import type { Identity } from '../../zk/edit/permission';
import type { UndoStore } from '../../zk/edit/undo';
import type { Subject } from '../subjects';
import type { UserInput } from '../userInput';
import type { Work } from '../work';

export interface AclPorts {
  readonly ui: UserInput;
  readonly undo: UndoStore;
  readonly work: Work;
  /** Steps a second at most; undefined lifts the cap. */
  readonly perSecond: () => number | undefined;
}

/** An ACL that is about to take the place of another one. */
export interface AclChange {
  readonly subject: Subject;
  readonly before: readonly AclEntry[];
  readonly stat: ZnodeStat;
  readonly acl: readonly AclEntry[];
  readonly who: readonly Identity[] | undefined;
}

/**
 * What the new list takes from ourselves; nothing when we keep all that matters. Who may change the
 * list can take the permission to write back.
 */
export function describeLosses({
  before,
  acl,
  who,
}: Pick<AclChange, 'before' | 'acl' | 'who'>): string[] {
  const losses = lossesBy(before, acl, who);
  if (losses.every(({ permission }) => permission === 'write')) return [];
  return losses.map(({ permission, isCertain }) => {
    if (permission === 'admin') {
      return isCertain
        ? l10n.t(
            'You will lock yourself out: this connection will not be able to change the list again.',
          )
        : l10n.t(
            'You might lock yourself out: this connection may not be able to change the list again.',
          );
    }
    if (permission === 'write') {
      return isCertain
        ? l10n.t('This connection will no longer be able to write to the znode.')
        : l10n.t('This connection may no longer be able to write to the znode.');
    }
    return isCertain
      ? l10n.t('This connection will no longer be able to read the znode.')
      : l10n.t('This connection may no longer be able to read the znode.');
  });
}
