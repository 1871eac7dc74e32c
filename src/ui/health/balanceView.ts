import * as l10n from '../../base/l10n';
import { sumOf } from '../../domain/common/arithmetic';
import { sentences } from '../../domain/common/joinText';
import { bytes, formatCount, short } from '../../domain/common/numbers';
import { allClients, clientHost } from '../../domain/health/monitoring/clientSurvey';
import {
  memberAt,
  type MemberSample,
  roleOf,
  sampleOf,
} from '../../domain/health/monitoring/ensembleSample';
import type { ClientSession, Ephemerals } from '../../domain/health/monitoring/observations';
import { nameServers } from '../../domain/health/monitoring/serverNames';
import type { RestartForecast } from '../../domain/operations/balance/restart';
import { displayName, readablePath } from '../../domain/znodes/displayName';
import { formatSessionId } from '../../domain/znodes/format';
import type {
  ClientChart,
  ClientRow,
  RestartAnswer,
  TopTables,
  ZnodeLink,
} from '../../protocol/balance';
import { describeSessionRate, type Top } from '../../services/operations/balance/top';
import { describeRole } from '../shared/text/roleText';
import { withoutChroot } from '../shared/znodes/chroot';
import { nameMember } from './servers';

/** Turns a server-side path into a link. */
export type ToLink = (path: string) => ZnodeLink;

/** Links to the znodes that a connection can reach, which are those inside its chroot. */
export const createLinker =
  (route: Parameters<typeof withoutChroot>[1]): ToLink =>
  (path) => ({ text: readablePath(path), path: withoutChroot(path, route) });

const MAX_ROWS = 5;
const MAX_SESSIONS = 3;
const MAX_HELD_ZNODES = 10;

/** One column of the chart. A count is undefined if it is unknown. */
interface Column {
  readonly title: string;
  readonly counts: readonly (number | undefined)[];
  readonly deviations?: readonly number[] | undefined;
}

function toChart(servers: readonly MemberSample[], steps: readonly Column[]): ClientChart {
  const counts = servers.map((member) => sampleOf(member)?.gauges.connections);
  const columns: Column[] = [{ title: l10n.t('Clients now'), counts }, ...steps];
  const max = Math.max(1, ...columns.flatMap((column) => column.counts.map((count) => count ?? 0)));
  return {
    columns: columns.map(({ title }) => title),
    rows: servers.map((member, at) => ({
      name: nameMember(member),
      role: describeRole(roleOf(member)),
      cells: columns.map((column) => {
        const count = column.counts[at];
        if (count === undefined) return { text: l10n.t('unknown'), share: undefined };
        const margin = Math.round(2 * (column.deviations?.[at] ?? 0));
        const text = formatCount(Math.round(count)) + (margin > 0 ? ` ± ${margin}` : '');
        return { text, share: count / max };
      }),
    })),
  };
}

/** Compares each server's clients with an even share. */
export function chartEvenShare(servers: readonly MemberSample[]): ClientChart {
  const mean =
    sumOf(servers, (member) => sampleOf(member)?.gauges.connections ?? NaN) / servers.length;
  const counts = servers.map(() => (Number.isNaN(mean) ? undefined : mean));
  return toChart(servers, [{ title: l10n.t('If balanced'), counts }]);
}

/** Shows the clients after each restart. Only the restarted server's count is always known. */
export function chartForecast({ servers, steps }: RestartForecast): ClientChart {
  return toChart(
    servers,
    steps.map(({ restarted, after }) => ({
      title: l10n.t('{0} restarted', nameMember(restarted)),
      counts: servers.map((member, at) => (member === restarted ? 0 : after?.[at]?.mean)),
      deviations: after?.map(({ deviation }) => deviation),
    })),
  );
}

/** @param readAt the formatted time at which the lock holders were read, if they were */
export function toRestartAnswer(
  { steps, verdict, reasons, heldZnodes }: RestartForecast,
  toLink: ToLink,
  readAt: string | undefined,
): RestartAnswer {
  const name =
    steps.length > 1
      ? l10n.t('the servers in turn')
      : nameServers(steps.map(({ restarted }) => restarted));
  const kinds = { locks: l10n.t('lock'), leaders: l10n.t('leadership'), clickhouse: 'ClickHouse' };
  const titles = {
    safe: l10n.t('It is safe to restart {0} now', name),
    caution: l10n.t('Restarting {0} will disrupt some clients', name),
    unsafe: l10n.t('Do not restart {0} now', name),
    unknown: l10n.t('It is unknown whether {0} can be restarted safely', name),
  };
  const notes = [
    ...(readAt === undefined ? [] : [l10n.t('Locks and leaderships are as of {0}.', readAt)]),
    ...(steps.length > 1
      ? [l10n.t('Restart one server at a time, and wait until it is in sync again.')]
      : []),
    l10n.t(
      'The prediction assumes freshly connected Java or kazoo clients that list every server. Clients that have moved before may split differently. ± is two standard deviations.',
    ),
  ];
  return {
    level: verdict,
    title: titles[verdict],
    reasons,
    heldZnodes: heldZnodes.slice(0, MAX_HELD_ZNODES).map(({ kind, path, isGuess }) => ({
      ...toLink(path),
      kind: isGuess ? l10n.t('first in its sequence, so possibly a lock') : kinds[kind],
    })),
    moreHeld: Math.max(0, heldZnodes.length - MAX_HELD_ZNODES),
    note: sentences(notes),
  };
}

/** Lists the busiest addresses, sessions and paths. Idle ones are left out. */
export function toTopTables(
  { survey, clients, paths, sessionRate, notMeasured }: Top,
  {
    ephemerals,
    watches,
  }: {
    readonly ephemerals: Ephemerals | undefined;
    readonly watches: ReadonlyMap<bigint, number> | undefined;
  },
  toLink: ToLink,
): TopTables {
  const sessionRow = (session: ClientSession, rate: string): ClientRow => {
    const [first, ...more] = ephemerals?.get(session.id) ?? [];
    const server = memberAt(survey.sample, session.server);
    return {
      name: formatSessionId(session.id),
      isSession: true,
      detail: nameServers(server ? [server] : []),
      rate,
      owns: first === undefined ? undefined : { ...toLink(first), more: more.length },
    };
  };
  const isBusy = ({ requestsPerSecond }: { readonly requestsPerSecond: number }) =>
    requestsPerSecond > 0;
  const clientRows = clients
    .filter(isBusy)
    .slice(0, MAX_ROWS)
    .flatMap(({ host, requestsPerSecond, sessions }) => [
      {
        name: displayName(host),
        isSession: false,
        detail:
          sessions.length === 1
            ? l10n.t('1 session')
            : l10n.t('{0} sessions', formatCount(sessions.length)),
        rate: short(requestsPerSecond, 2),
        owns: undefined,
      },
      ...sessions
        .filter(isBusy)
        .slice(0, MAX_SESSIONS)
        .map((ranked) => sessionRow(ranked.session, short(ranked.requestsPerSecond, 2))),
    ]);
  const watchRows = allClients(survey)
    .map((session) => ({ session, count: watches?.get(session.id) ?? 0 }))
    .filter(({ count }) => count > 0)
    .sort((a, b) => b.count - a.count)
    .slice(0, MAX_ROWS)
    .map(({ session, count }) => ({
      ...sessionRow(session, formatCount(count)),
      isSession: false,
      detail: displayName(clientHost(session)),
    }));
  const isIdle =
    clientRows.length === 0 && survey.servers.length > 0 && survey.unlisted.length === 0;
  return {
    clients: clientRows,
    paths: (paths ?? [])
      .slice(0, MAX_ROWS)
      .map(({ path, reads, writes, readBytes, writeBytes }) => ({
        ...toLink(path),
        cells: [short(reads, 2), short(writes, 2), bytes(readBytes + writeBytes, 2)],
      })),
    watches: watches && watchRows,
    hasOwners: ephemerals !== undefined,
    notes: [
      ...(isIdle ? [l10n.t('No other client sent a request.')] : []),
      ...describeSessionRate({ sessionRate }),
      ...notMeasured,
    ],
  };
}
