import { useState } from 'preact/hooks';
import * as l10n from '../../src/base/l10n';
import { commaList, sentences } from '../../src/domain/common/joinText';
import { formatCount } from '../../src/domain/common/numbers';
import { formatRatio, sharePercent } from '../../src/domain/rings/placement/loadLevel';
import type { Strategy } from '../../src/domain/rings/placement/strategies';
import { MIN_COMPARED_KEYS } from '../../src/domain/rings/placement/traffic';
import type { RingComparison } from '../../src/protocol/ring';
import { Button, Table, type TableColumn } from '../shared/components';
import { useRing } from './context';

/** Compares all placement strategies on the same servers and keys, with the what-if applied. */
export function ComparePanel() {
  const { snapshot, comparison, post } = useRing();
  // A request gets no reply once there is a newer snapshot.
  const [requested, setRequested] = useState<number>();
  const compare = (): void => {
    setRequested(snapshot.version);
    post({ type: 'compare' });
  };
  return (
    <>
      <p>
        <Button id="compare" onClick={compare}>
          {l10n.t('Compare')}
        </Button>
      </p>
      {comparison ? (
        <Strategies comparison={comparison} />
      ) : (
        requested === snapshot.version && <progress aria-label={l10n.t('Compare')} />
      )}
    </>
  );
}

function Strategies({ comparison }: { readonly comparison: RingComparison }) {
  const { snapshot } = useRing();
  const { strategies, keys, leaver } = comparison;
  const current = snapshot.placementAfter?.preset ?? snapshot.preset;
  const rank = ({ preset, problem, balance }: Strategy): number =>
    preset.id === current ? 0 : problem === undefined ? balance.maxOverMean : Number.MAX_VALUE;
  const describe = ({ preset, options = {}, problem, lookupCost }: Strategy) => {
    const { id, title, program, comparisonOnly, policy } = preset;
    const use = comparisonOnly ? l10n.t('for comparison only') : policy && l10n.t('per request');
    const chosen = Object.entries(options)
      .filter(([, value]) => value !== '' && value !== false)
      .map(([name, value]) => `${name} ${String(value)}`);
    const last = problem ?? l10n.t('O({0}) lookup', lookupCost);
    const notes = [program, commaList(chosen), id === current ? l10n.t('selected') : use, last];
    return (
      <>
        <div class="title">{title}</div>
        <span class="note">{notes.filter(Boolean).join(' · ')}</span>
      </>
    );
  };
  const column = (title: string, cell: (row: Strategy) => string): TableColumn<Strategy> => ({
    title,
    kind: 'number',
    cell: (row) => row.problem === undefined && cell(row),
  });
  const moves = (share: number | undefined): string =>
    share === undefined ? '–' : sharePercent(share);
  return (
    <>
      <p class="note">
        {sentences(
          keys > 0
            ? l10n.t('{0} keys each.', formatCount(keys))
            : l10n.t(
                'Shares of the hash space. Add at least {0} keys to compare key counts.',
                formatCount(MIN_COMPARED_KEYS),
              ),
          l10n.t('A server of median weight joins; {0} leaves.', leaver),
        )}
      </p>
      <Table
        class="strategies"
        label={l10n.t('Placements by evenness, most even first')}
        rows={[...strategies].sort((a, b) => rank(a) - rank(b))}
        columns={[
          { title: l10n.t('Strategy'), kind: 'text', cell: describe },
          column(l10n.t('Most loaded'), (row) => formatRatio(row.balance.maxOverMean)),
          column(l10n.t('Moves if you switch'), (row) =>
            moves(row.preset.id === current ? undefined : row.switchMoves),
          ),
          column(l10n.t('Moves when one joins'), (row) => moves(row.joinMoves)),
          column(l10n.t('Moves when one leaves'), (row) => moves(row.leaveMoves)),
        ]}
      />
    </>
  );
}
