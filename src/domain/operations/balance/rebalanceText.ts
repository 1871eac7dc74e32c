import { assertNever } from '../../../base/assert';
import * as l10n from '../../../base/l10n';
import { mean } from '../../common/arithmetic';
import { sentences } from '../../common/joinText';
import { formatCount } from '../../common/numbers';
import { isLopsided, isUneven, MIN_TOLERANCE } from '../../health/monitoring/balance';
import type { Danger } from './danger';
import type { SessionProtection } from './protection';
import type { RebalancePlan, ServerTarget } from './rebalancePlan';

/**
 * Why rebalancing ended.
 * - `tooSmall`: the load is uneven, but the differences are too small to be worth moving clients
 * - `limited`: the load is as even as the sessions that may move allow
 * - `noProgress`: the moved clients don't reach the servers that have too few
 * - `nothingClosed`: the commands ran, but the connections are still open
 * - `slow`: a disconnected session took several seconds to come back
 * - `lost`: a disconnected session did not come back, and it is unknown whether it expired
 */
export type Ending =
  | 'even'
  | 'tooSmall'
  | 'limited'
  | 'canceled'
  | 'noProgress'
  | 'nothingClosed'
  | 'slow'
  | 'lost'
  | Danger;

/** Checks that the load is even. A small load such as 1 / 7 / 0 is within tolerance, but uneven. */
export const isLoadEven = (plan: RebalancePlan, when: 'before' | 'after'): boolean =>
  (when === 'before' ? plan.isEven : plan.willBeEven) &&
  !isLopsided(plan.servers.map((server) => server[when]));

/** Returns why a plan has no moves. */
export const findIdleEnding = (plan: RebalancePlan): Ending =>
  isLoadEven(plan, 'before') ? 'even' : plan.isEven ? 'tooSmall' : 'limited';

/** Checks whether rebalancing ended because nothing was left to do. */
export const isSettled = (ending: Ending): boolean => ending === 'even' || ending === 'tooSmall';

/** Explains an ending in full sentences, with the next step if there is one. */
export function describeEnding(ending: Ending, plan: RebalancePlan): string {
  switch (ending) {
    case 'even':
      return l10n.t('The load is balanced.');
    case 'tooSmall':
      return plan.by === 'connections'
        ? l10n.t(
            'The load is uneven, but within {0} connections of an even share. If these clients are busy, balance request rates instead.',
            MIN_TOLERANCE,
          )
        : l10n.t(
            'The load is uneven, but within {0} requests per second of an even share.',
            MIN_TOLERANCE,
          );
    case 'limited':
      return l10n.t('The load is still uneven, but no other movable client would help.');
    case 'canceled':
      return l10n.t('Rebalancing was canceled.');
    case 'noProgress':
      return l10n.t(
        'Stopped because the clients do not reach the least loaded servers. Check that their connect strings list every server.',
      );
    case 'nothingClosed':
      return l10n.t(
        'Stopped because no connection was closed. ss -K needs Linux with CONFIG_INET_DIAG_DESTROY, root, and the server’s network namespace.',
      );
    case 'slow':
      return l10n.t(
        'Stopped because a client was slow to reconnect. Check that clients can reach every server: a firewall may block the least loaded ones.',
      );
    case 'lost':
      return l10n.t('Stopped because a client did not reconnect within its session timeout.');
    case 'election':
      return l10n.t('Stopped because a leader election started.');
    case 'quorum':
      return l10n.t('Stopped because the quorum is at risk, or a server is not responding.');
    case 'expired':
      return l10n.t('Stopped because a session expired.');
    case 'rejected':
      return l10n.t('Stopped because a server rejected connections. Check maxClientCnxns.');
    default:
      return assertNever(ending);
  }
}

/** Names a group of protected clients, with their number if it is given. */
export function describeProtection(protection: SessionProtection, count?: number): string {
  const sessions = count === undefined ? l10n.t('Clients') : countClients(count);
  return {
    locks: l10n.t('{0} holding or waiting for a lock', sessions),
    leaders: l10n.t('{0} with a leader role', sessions),
    clickhouse: l10n.t('{0} from ClickHouse', sessions),
    unknown: l10n.t('{0} whose ephemeral znodes are unknown', sessions),
    local: l10n.t('{0} that may be local to one server', sessions),
  }[protection];
}

/** Lists the sessions that a plan leaves alone, and says if they prevent an even result. */
export function describeProtected({ protectedCounts, willBeEven }: RebalancePlan): string[] {
  if (protectedCounts.size === 0) return [];
  return [
    willBeEven
      ? l10n.t('On the busier servers, these protected clients stay connected:')
      : l10n.t(
          'On the busier servers, these protected clients stay connected, which prevents an even result:',
        ),
    ...[...protectedCounts].map(
      ([protection, count]) => `  ${describeProtection(protection, count)}`,
    ),
  ];
}

/** Formats a number of clients: `1 client`, `20 clients`. */
export const countClients = (count: number): string =>
  count === 1 ? l10n.t('1 client') : l10n.t('{0} clients', formatCount(count));

/** Says in one row what a plan's moves do. */
export const describeMoves = ({ moves }: RebalancePlan): string =>
  l10n.t('Up to {0} will be briefly disconnected.', countClients(moves.length));

/** Summarizes a plan in one or two sentences. */
export function describePlan(plan: RebalancePlan): string {
  const { moves } = plan;
  if (moves.length === 0) return describeEnding(findIdleEnding(plan), plan);

  const isOptional =
    plan.by === 'connections' && !isUneven(plan.servers.map(({ before }) => before));
  return sentences(
    isOptional && l10n.t('The clients are roughly even, so this is optional.'),
    l10n.t(
      'Up to {0} will be disconnected for about a second, possibly more than once.',
      countClients(moves.length),
    ),
  );
}

export const describeUnmonitored = (): string =>
  l10n.t(
    'The servers do not report expired sessions or rejected connections, so only moved clients are watched. Allow mntr or the AdminServer.',
  );

/** Formats a server's connections or requests per second as a whole number. */
export const formatLoad = (load: number): string => formatCount(Math.round(load));

/**
 * Says what load a server will have when rebalancing stops. Clients choose their next server
 * themselves, so a run stops as soon as all servers are within tolerance, and seldom at the mean.
 */
export function formatTarget(plan: RebalancePlan, { after }: ServerTarget): string {
  if (plan.moves.length === 0 || !plan.willBeEven) return formatLoad(after);

  const share = mean(plan.servers.map(({ before }) => before));
  const least = Math.max(0, Math.ceil(share - plan.tolerance));
  return l10n.t('{0} to {1}', formatCount(least), formatCount(Math.floor(share + plan.tolerance)));
}

/** States each server's present load: `Clients: 30 / 0 / 0`. */
export const describeLoads = (plan: RebalancePlan, loads = formatLoads(plan)): string =>
  plan.by === 'requests'
    ? l10n.t('Requests per second: {0}', loads)
    : l10n.t('Clients: {0}', loads);

/** Lists every server's present load: `0 / 230 / 70`. */
export const formatLoads = ({ servers }: RebalancePlan): string =>
  servers.map(({ before }) => formatLoad(before)).join(' / ');
