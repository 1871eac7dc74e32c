import * as l10n from '@vscode/l10n';
import { formatRatio, sharePercent } from '../../src/domain/rings/placement/loadLevel';
import { describeModulo, describeMovement } from '../../src/domain/rings/placement/movementCauses';
import { Button } from '../shared/components';
import { useRing } from './context';
import { summarizeRing } from './summary';

/** Names the most loaded server or, with a what-if, says how much moves and why. */
export function ResultSummary() {
  const { snapshot, parts, post } = useRing();
  const { after, preset, presets, isListed } = snapshot;
  const { mostLoaded } = parts;
  const hasPositionalIds = presets.find(({ id }) => id === preset)?.instability === 'positionalIds';
  return (
    <div class="result" role="status">
      {/* The causes refer to the hash space, so loaded keys get a total of their own. */}
      {(!after || parts.keys > 0) && <p>{summarizeRing(snapshot, parts)?.sentence}</p>}
      {after && <p class="moves">{describeMovement(after)}</p>}
      {after && <p class="note">{describeModulo(after)}</p>}
      {after && mostLoaded && (
        <p class="note">
          {l10n.t(
            'Most loaded afterward: {0}, {1}.',
            mostLoaded.name,
            formatRatio(mostLoaded.ratio),
          )}
        </p>
      )}
      {after?.needless && (
        <p class="note">
          {l10n.t('{0} is avoidable.', sharePercent(after.needless.share))} {after.needless.cure}{' '}
          {isListed && hasPositionalIds && (
            <Button onClick={() => post({ type: 'keepIds' })}>{l10n.t('Keep IDs')}</Button>
          )}
        </p>
      )}
    </div>
  );
}
