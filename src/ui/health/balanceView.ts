import * as l10n from '../../base/l10n';
import { bytes, formatCount, formatNumber } from '../../domain/common/numbers';
import { allClients, clientHost } from '../../domain/health/monitoring/clientSurvey';
import { memberAt } from '../../domain/health/monitoring/ensembleSample';
import type { ClientSession, Ephemerals } from '../../domain/health/monitoring/observations';
import { nameServers } from '../../domain/health/monitoring/serverNames';
import { displayName, readablePath } from '../../domain/znodes/displayName';
import { formatSessionId } from '../../domain/znodes/format';
import type { ClientRow, TopTables, ZnodeLink } from '../../protocol/balance';
import { describeSessionRate, type Top } from '../../services/operations/balance/top';
import { withoutChroot } from '../shared/znodes/chroot';

/** Turns a server-side path into a link. */
export type ToLink = (path: string) => ZnodeLink;

/** Links to the znodes that a connection can reach, which are those inside its chroot. */
export const createLinker =
  (route: Parameters<typeof withoutChroot>[1]): ToLink =>
  (path) => ({ text: readablePath(path), path: withoutChroot(path, route) });

const MAX_ROWS = 5;
const MAX_SESSIONS = 3;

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
        rate: formatNumber(requestsPerSecond, 2),
        owns: undefined,
      },
      ...sessions
        .filter(isBusy)
        .slice(0, MAX_SESSIONS)
        .map((ranked) => sessionRow(ranked.session, formatNumber(ranked.requestsPerSecond, 2))),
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
        cells: [formatNumber(reads, 2), formatNumber(writes, 2), bytes(readBytes + writeBytes, 2)],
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
