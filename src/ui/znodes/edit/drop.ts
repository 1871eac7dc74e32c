import * as l10n from '../../../base/l10n';
import { displayName } from '../../../domain/znodes/displayName';
import { parentPath } from '../../../domain/znodes/path';
import { countZnodes } from '../../../services/znodes/changes/changeText';
import { withoutNested } from '../../../services/znodes/changes/scan';
import { listRoots } from '../../shared/znodes/deleteZnodes';
import { ChangeFlow } from '../../shared/znodes/runChange';
import { describeUnlabeledTarget } from '../../shared/znodes/target';
import { isSameLocation, type ZnodeLocation } from '../../shared/znodes/znodeLocation';
import { copyInto, requireSameConnection, type CopyContext } from './copy';

/**
 * Moves dragged subtrees into `parent`, one change each. It always asks first, because a slip of the
 * mouse turns a click into a drag. A drop on a dragged znode, or on its own parent, does nothing.
 * @throws `UserError` if a znode can't go there, or `Canceled` if the user declines a move
 */
export async function moveDropped(
  parent: ZnodeLocation,
  dragged: readonly ZnodeLocation[],
  context: CopyContext,
): Promise<void> {
  if (dragged.some((znode) => isSameLocation(znode, parent))) return;
  requireSameConnection(dragged, parent);
  const paths = withoutNested(dragged.map(({ path }) => path)).filter(
    (path) => parentPath(path) !== parent.path,
  );
  if (paths.length === 0) return;
  const { session, target, ui } = new ChangeFlow(parent.connectionId, context);
  // On production, each move has its own dialog anyway.
  const asksOnce = paths.length > 1 && !target.production;
  if (asksOnce) {
    const isAgreed = await ui.confirm({
      message: l10n.t('Move {0} into {1}?', countZnodes(paths.length), displayName(parent.path)),
      detail: [...describeUnlabeledTarget(target), ...listRoots(paths)].join('\n'),
      action: l10n.t('Move'),
    });
    if (!isAgreed) return;
  }
  for (const path of paths) {
    if (
      !(await copyInto('move', { session, path }, parent, context, asksOnce ? 'given' : 'required'))
    )
      return;
  }
}
