import { useEffect, useLayoutEffect, useRef } from 'preact/hooks';
import * as l10n from '../../../src/base/l10n';
import { commaList, sentences } from '../../../src/domain/common/joinText';
import { formatRatio, sharePercent } from '../../../src/domain/rings/placement/loadLevel';
import { isUp } from '../../../src/domain/rings/placement/members';
import type { Strategy } from '../../../src/domain/rings/placement/strategies';
import { Disclosure, Table, type TableColumn } from '../../shared/components';
import { SwitchPlacement } from '../controls/whatIfControls';
import { useRing } from '../state/context';
import type { Distribution } from '../state/distribution';
import { SuggestedSetting, useSuggestedSetting } from './loadAdvice';

/** The other ways to place the keys. While it is closed, its title hints at a better setting. */
export function CompareSection() {
  const fix = useSuggestedSetting();
  return (
    <Disclosure
      id="strategies"
      title={l10n.t('Compare algorithms')}
      hint={fix && l10n.t('Try {0}', fix.line)}
    >
      <SuggestedSetting fix={fix} />
      <Comparison />
      <SwitchPlacement />
    </Disclosure>
  );
}

/** Compares placements on the table's servers and keys, with the what-if applied. */
function Comparison() {
  const { comparison, compare, isPlacing, summary } = useRing();
  useEffect(() => {
    if (!isPlacing) compare();
  }, [summary, isPlacing]);

  // On a small screen, the section that the user has just opened is below the edge.
  const table = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const isJustOpened = table.current?.closest('details')?.querySelector('summary:focus');
    if (isJustOpened) table.current?.scrollIntoView({ block: 'nearest' });
  }, [!comparison]);
  if (!comparison) return <progress aria-label={l10n.t('Compare algorithms')} />;

  // The old rows stay until the new ones arrive, so that the controls below them don't move.
  return (
    <div ref={table} class="comparison" aria-busy={isPlacing || comparison.summary !== summary}>
      <Strategies rows={comparison.rows} />
    </div>
  );
}

function Strategies({ rows }: { readonly rows: readonly Strategy[] }) {
  const { snapshot, distribution } = useRing();
  const current = snapshot.placementAfter ?? snapshot.placement;
  const leaver = distribution.byIndex[current?.rows[current.servers.findLastIndex(isUp)] ?? -1];
  const describe = ({ preset: id, options = {}, problem }: Strategy) => {
    const preset = snapshot.compared.find((candidate) => candidate.id === id);
    if (!preset) return '…';

    const chosen = Object.entries(options)
      .filter(([, value]) => value !== '' && value !== false)
      .map(([name, value]) => `${name} ${String(value)}`);
    const notes = [
      id === current?.preset && l10n.t('selected'),
      problem === 'servers' && l10n.t('It does not accept these servers or weights.'),
      problem === 'keys' && l10n.t('It does not accept these keys.'),
      problem === 'size' && l10n.t('This would take too long. Use fewer keys.'),
    ];
    return (
      <>
        <span class="title" title={sentences(preset.description, commaList(chosen))}>
          {preset.title}
        </span>{' '}
        <span class="note">{notes.filter(Boolean).join(' · ')}</span>
      </>
    );
  };

  const column = (
    title: string,
    field: keyof Strategy,
    format = sharePercent,
  ): TableColumn<Strategy> => ({
    title,
    kind: 'number',
    cell: ({ [field]: value }) => (typeof value === 'number' ? format(value) : '–'),
  });
  return (
    <>
      <Table
        class="strategies"
        label={l10n.t('Compare algorithms')}
        rows={rows}
        columns={[
          { title: l10n.t('Algorithm'), kind: 'text', cell: describe },
          column(l10n.t('Most loaded'), 'peak', formatRatio),
          column(l10n.t('If you switch'), 'switchMoves'),
          column(l10n.t('If one joins'), 'joinMoves'),
          column(l10n.t('If one leaves'), 'leaveMoves'),
        ]}
      />
      <p class="note">
        {sentences(
          describePercentages(distribution),
          l10n.t('A server of median weight joins; {0} leaves.', leaver?.name ?? ''),
        )}
      </p>
    </>
  );
}

function describePercentages({ keys, requests }: Distribution): string {
  if (keys === 0) {
    return l10n.t(
      'Each percentage is how much of the hash space would move to another server, without its data.',
    );
  }

  return requests > keys
    ? l10n.t(
        'Each percentage is how many of the requests would move to another server, without their data.',
      )
    : l10n.t(
        'Each percentage is how many of the keys would move to another server, without their data.',
      );
}
