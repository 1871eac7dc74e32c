import { useEffect } from 'preact/hooks';
import * as l10n from '../../src/base/l10n';
import type {
  BalanceRequest,
  BalanceState,
  ClientRow,
  TopTables,
} from '../../src/protocol/balance';
import { Button, Table } from '../shared/components';
import { useHealth } from './context';
import { ActionButton, Remark, RevealLink } from './controls';

const ask = (request: BalanceRequest) => ({ type: 'balance', request }) as const;

/** The busiest clients and paths. The first measurement starts when this is rendered. */
export function Busiest({ top, measuredAt, isMeasuring, problem }: BalanceState) {
  const { post } = useHealth();
  const isEmpty = top === undefined;
  useEffect(() => post(ask({ kind: 'showTop' })), [post, isEmpty]);
  return (
    <>
      <p class="controls">
        <Button disabled={isMeasuring} onClick={() => post(ask({ kind: 'measure' }))}>
          {isMeasuring ? l10n.t('Measuring…') : l10n.t('Measure')}
        </Button>
        {top && (
          <ActionButton message={ask({ kind: 'watches' })}>{l10n.t('Count Watches…')}</ActionButton>
        )}
        {top && top.clients.length > 0 && !top.hasOwners && (
          <ActionButton message={ask({ kind: 'owners' })}>{l10n.t('Show Znodes')}</ActionButton>
        )}
        {measuredAt !== undefined && (
          <span class="note">{l10n.t('Measured at {0}', measuredAt)}</span>
        )}
      </p>
      {problem !== undefined && <p role="alert">{problem}</p>}
      {top && <Top {...top} />}
    </>
  );
}

function Top({ clients, paths, watches, hasOwners, notes }: TopTables) {
  const owned = ({ owns }: ClientRow) =>
    owns && (
      <>
        <RevealLink link={owns} /> {owns.more > 0 && `+${owns.more}`}
      </>
    );
  const tabulate = (rows: readonly ClientRow[], nameTitle: string, rateTitle: string) =>
    rows.length > 0 && (
      <Table
        label={nameTitle}
        rows={rows}
        rowProps={({ name, isSession }) => ({ key: name, class: isSession ? 'session' : '' })}
        columns={[
          { title: nameTitle, cell: ({ name, detail }) => <Remark cell={[name, detail]} /> },
          { title: rateTitle, kind: 'number', cell: ({ rate }) => rate },
          ...(hasOwners ? [{ title: l10n.t('Owns'), kind: 'text' as const, cell: owned }] : []),
        ]}
      />
    );
  return (
    <>
      {tabulate(clients, l10n.t('Client'), l10n.t('Requests/s'))}
      {paths.length > 0 && (
        <Table
          label={l10n.t('Path')}
          rows={paths}
          columns={[
            { title: l10n.t('Path'), kind: 'text', cell: (row) => <RevealLink link={row} /> },
            ...[l10n.t('Reads/s'), l10n.t('Writes/s'), l10n.t('Bytes/s')].map((title, at) => ({
              title,
              kind: 'number' as const,
              cell: ({ cells }: (typeof paths)[number]) => cells[at],
            })),
          ]}
        />
      )}
      {tabulate(watches ?? [], l10n.t('Session'), l10n.t('Data watches'))}
      {watches?.length === 0 && <p class="note">{l10n.t('No other client has a data watch.')}</p>}
      {notes.map((note) => (
        <p key={note} class="note">
          {note}
        </p>
      ))}
    </>
  );
}
