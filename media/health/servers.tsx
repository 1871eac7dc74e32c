import { useEffect, useState } from 'preact/hooks';
import * as l10n from '../../src/base/l10n';
import { formatCount } from '../../src/domain/common/numbers';
import type { SessionRow, SessionTable } from '../../src/protocol/health';
import { Button, Disclosure, Table } from '../shared/components';
import { useHealth } from './context';
import { ActionButton, Remark, RevealLink } from './controls';

interface Props {
  /** The latest reply to a request for the sessions. */
  readonly sessions: SessionTable | undefined;
}

/** The *Servers* section: each member with its actions, and the sessions once they are expanded. */
export function Servers({ sessions }: Props) {
  const { members, isPartialView } = useHealth().status;
  if (members.length === 0) return null;
  return (
    <Disclosure
      id="servers"
      title={l10n.t('Servers')}
      hint={isPartialView ? undefined : members.length}
    >
      <Table
        label={l10n.t('Servers')}
        rows={members}
        columns={[
          { title: l10n.t('Server'), cell: ({ name }) => <Remark cell={name} /> },
          { title: l10n.t('Role'), cell: ({ role, reason }) => <span title={reason}>{role}</span> },
          { title: l10n.t('Time in role'), cell: ({ timeInRole }) => timeInRole || '–' },
          { title: l10n.t('Last transaction'), cell: (row) => <Remark cell={row.transaction} /> },
          { title: l10n.t('Version'), cell: ({ version }) => version },
          {
            title: '',
            cell: ({ address, isMonitored }) => (
              <ActionButton
                look="link"
                message={{ type: isMonitored ? 'adminCommand' : 'monitor', address }}
              >
                {isMonitored ? l10n.t('Run Admin Command…') : l10n.t('Monitor This Server')}
              </ActionButton>
            ),
          },
        ]}
      />
      <p class="controls">
        {members.length > 1 && !isPartialView && (
          <ActionButton message={{ type: 'rebalance' }}>
            {l10n.t('Rebalance Clients…')}
          </ActionButton>
        )}
        <ActionButton message={{ type: 'restart' }}>{l10n.t('Rolling Restart…')}</ActionButton>
      </p>
      <Disclosure id="sessions" title={l10n.t('Sessions')}>
        <Sessions sessions={sessions} />
      </Disclosure>
    </Disclosure>
  );
}

function Sessions({ sessions }: Props) {
  const { post } = useHealth();
  const [filter, setFilter] = useState('');
  /** The table that was current when the servers were last asked. */
  const [outdated, setOutdated] = useState(sessions);
  // The page reloads whenever its tab is shown, and that shouldn't query the servers again.
  const [isReopened] = useState(sessions !== undefined);
  useEffect(() => post({ type: 'sessions', filter: '', reload: isReopened }), [post, isReopened]);
  const request = (text: string, reload: boolean): void => {
    setFilter(text);
    if (reload) setOutdated(sessions);
    post({ type: 'sessions', filter: text, reload });
  };

  const label = l10n.t('Filter by client, session, server or znode');
  return (
    <>
      <div class="controls">
        <input
          type="search"
          aria-label={label}
          placeholder={label}
          value={filter}
          onInput={({ currentTarget }) => request(currentTarget.value, false)}
        />
        <Button onClick={() => request(filter, true)}>{l10n.t('Refresh')}</Button>
        <span class="note" data-spoken>
          {sessions && sessions !== outdated ? sessions.summary : l10n.t('Loading…')}
        </span>
      </div>
      {sessions?.problems.map((problem) => (
        <p class="note">{problem}</p>
      ))}
      {sessions && sessions.rows.length > 0 && (
        <Table
          label={l10n.t('Sessions')}
          rows={sessions.rows}
          rowProps={({ id }) => ({ key: id })}
          columns={[
            { title: l10n.t('Client'), cell: ({ client }) => <Remark cell={client} /> },
            { title: l10n.t('Session'), cell: ({ id }) => id },
            { title: l10n.t('Server'), cell: ({ server }) => server },
            { title: l10n.t('Timeout'), cell: ({ timeout }) => timeout },
            { title: l10n.t('Ephemeral znodes'), cell: (row) => <Znodes {...row} /> },
          ]}
        />
      )}
    </>
  );
}

/** Shows a session's first znode, and folds the others. */
function Znodes({ znodes: [first, ...others], znodeCount }: SessionRow) {
  const [isOpen, setOpen] = useState(false);
  if (znodeCount === undefined) return <span class="note">{l10n.t('unknown')}</span>;
  if (!first) return null;

  const omitted = znodeCount - 1 - others.length;
  const note = omitted > 0 && (
    <div class="note">{l10n.t('{0} not shown', formatCount(omitted))}</div>
  );
  return (
    <>
      <RevealLink link={first} />
      {others.length === 0 ? (
        note
      ) : (
        <details onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
          <summary>{l10n.t('and {0} more', formatCount(znodeCount - 1))}</summary>
          {isOpen &&
            others.map((link) => (
              <div>
                <RevealLink link={link} />
              </div>
            ))}
          {note}
        </details>
      )}
    </>
  );
}
