import * as l10n from '../../../base/l10n';
import { groupBy } from '../../common/groupBy';
import { commaList, sentences } from '../../common/joinText';
import { formatCount } from '../../common/numbers';
import { hasLeader, isServerUp, holdQuorum, isInSync, isOwnVoter } from '../../rollout/election';
import {
  describeManualRecovery,
  describeManualRemoval,
  describeNoLeader,
} from '../../rollout/manualSteps';
import { hasMember, votesIn, isSameList } from '../../rollout/stages';
import {
  type RolloutGoal,
  type RolloutServer,
  type RolloutState,
  type RolloutStep,
  type RolloutMember,
} from '../../rollout/state';
import { withPurpose } from '../../rollout/steps';
import type { RolloutRow } from './progress';

export function describeStatus({
  status,
  mayBeHung,
}: Pick<RolloutServer, 'status' | 'mayBeHung'>): string {
  return {
    leading: l10n.t('leader'),
    synced: l10n.t('in sync'),
    lagging: l10n.t('catching up'),
    refusing: l10n.t('refuses sign-in'),
    diverged: l10n.t('has other data'),
    standalone: l10n.t('standalone'),
    outside: l10n.t('not in the quorum'),
    down: l10n.t('down'),
    unknown: l10n.t('no response'),
  }[mayBeHung && status === 'down' ? 'unknown' : status];
}

/** Returns a server's phase and its text. `current` is the step in progress, if there is one. */
export function describePhase(
  server: RolloutServer,
  remaining: readonly RolloutStep[],
  current:
    | { readonly step: RolloutStep; readonly hasHappened: boolean; readonly isManual?: boolean }
    | undefined,
  isTouched: boolean,
): Pick<RolloutRow, 'phase' | 'text'> {
  const { id } = server;
  const text = describeStatus(server);
  if (current?.step.id === id) {
    const acting = {
      start: l10n.t('starting'),
      restart: l10n.t('restarting'),
      stop: l10n.t('stopping'),
      reconfig: l10n.t('changing the members'),
    }[current.step.action];
    // Until the step ends, its data has not been compared.
    const status = server.status === 'synced' ? 'lagging' : server.status;
    return current.hasHappened
      ? { phase: 'syncing', text: describeStatus({ ...server, status }) }
      : {
          phase: 'acting',
          text: current.isManual ? describeWait(server) : withPurpose(acting, current.step),
        };
  }

  if (remaining.some((step) => step.id === id)) {
    return { phase: isTouched ? 'partial' : 'pending', text };
  }

  return { phase: isTouched ? 'done' : 'unchanged', text };
}

/** A silent server may have crashed after the user took the step, so it isn't “waiting for you”. */
function describeWait(server: RolloutServer): string {
  if (isServerUp(server)) return l10n.t('waiting for you');
  return server.status === 'down' && !server.mayBeHung
    ? l10n.t('down, waiting for it to start')
    : describeStatus(server);
}

function describeMember({ id, isVoter, hasOldAddress }: RolloutMember): string {
  if (hasOldAddress) return l10n.t('{0} (old host)', id);
  return isVoter ? `${id}` : l10n.t('{0} (observer)', id);
}

/** Gives each server's list if they differ, and is empty otherwise. */
export function describeLists(state: RolloutState): string[] {
  const lists = groupBy(
    state.filter(({ list }) => list),
    ({ list = [] }) => list.map(describeMember).join(', '),
  );
  const sides = [...lists].map(([list, servers]) =>
    l10n.t('The members on {0} are [{1}].', servers.map(({ id }) => id).join(', '), list),
  );
  return sides.length > 1 ? [sentences(sides)] : [];
}

/** Describes the quorum, each server's status, and the lists if they differ. */
export function describeEnsembleState(state: RolloutState): string[] {
  const statuses = state.map((server) =>
    l10n.t('Server {0}: {1}.', server.label, describeStatus(server)),
  );
  if (state.length === 1) return statuses;
  return [
    ...(state.some(({ status }) => status === 'leading') ? [] : [describeNoLeader()]),
    sentences(statuses),
    ...describeLists(state),
  ];
}

/** Says what to do about servers that may be hung. No step can start or stop those. */
export const describeHung = (state: RolloutState, goal: RolloutGoal): string[] =>
  state
    .filter(({ mayBeHung }) => mayBeHung)
    .map(({ id, label }) =>
      hasMember(goal.membership, id)
        ? l10n.t('Server {0} may be hung. If so, kill its process before you start it.', label)
        : l10n.t('Server {0} may be hung. Kill its process, or it may return as a stray.', label),
    );

/** Names the servers that a rollout leaves alone. Empty if there are none. */
export function describeLeftOut(goal: RolloutGoal, isResize: boolean): string[] {
  const skipped = goal.skipped?.filter((id) => hasMember(goal.membership, id)) ?? [];
  if (skipped.length === 0) return [];
  return [
    isResize
      ? l10n.t(
          'Server {0} doesn’t respond, and is left out. Check its server.N lines before you start it.',
          commaList(skipped),
        )
      : l10n.t('Server {0} doesn’t respond, and is left out.', commaList(skipped)),
  ];
}

/** Explains the risk of restarting servers while a voter is down. Empty if there is none. */
export function describeDegraded(
  { skipped = [], membership }: RolloutGoal,
  steps: readonly RolloutStep[],
): string[] {
  const isRisky =
    skipped.some((id) => votesIn(membership, id)) &&
    steps.some(({ action }) => action === 'restart');
  if (!isRisky) return [];
  return [
    l10n.t(
      'Server {0} is down, and is left out. A quorum remains during each step, but another failure may stop the ensemble.',
      commaList(skipped),
    ),
  ];
}

/** Explains the outages among these steps. Empty if there are none. */
export function describeRisks(steps: readonly RolloutStep[]): string[] {
  const outages = steps.filter(({ consent }) => consent === 'outage');
  const [first, second] = outages;
  const labels = commaList([...new Set(outages.map(({ label }) => label))]);
  if (!first) return [];

  const outage = second
    ? l10n.t(
        'Expect {0} outages: no clients are served during some restarts of servers {1}.',
        outages.length,
        labels,
      )
    : 'list' in first && first.list.length === 1
      ? l10n.t('No clients are served until the only server is back.')
      : l10n.t(
          'The ensemble has no quorum without server {0}, so it serves no clients until that server is back.',
          labels,
        );
  return [outage];
}

/** Says how many sessions expired during a rollout, if any did. */
export function describeExpired(count = 0): string[] {
  if (count === 0) return [];

  const fact =
    count === 1 ? l10n.t('1 session expired') : l10n.t('{0} sessions expired', formatCount(count));
  return [
    l10n.t(
      '{0} meanwhile. Check that the clients have restored their ephemeral znodes, locks and watches.',
      fact,
    ),
  ];
}

/** Returns the silent servers that a running one lists. A new server is in no list before it starts. */
function listMissing(state: RolloutState, { skipped = [] }: RolloutGoal): RolloutState {
  const { list } = state.find(({ status }) => status === 'leading') ?? {};
  // A removed server that returns has an old list, which doesn't count.
  const members = state.filter(
    (server) => isServerUp(server) && (!list || hasMember(list, server.id)),
  );
  return state.filter(
    (server) =>
      !isServerUp(server) &&
      !skipped.includes(server.id) &&
      members.some((other) => hasMember(other.list ?? [], server.id)),
  );
}

/** Whether no server responds and some may still run, as when our own tunnel is down. */
export const isOutOfReach = (state: RolloutState): boolean =>
  !state.some(isServerUp) && state.some(({ status }) => status === 'unknown');

/**
 * Says what to do first in the state that a rollout stopped in, if anything.
 * `isByHand` is set if another rollout would be refused until that is done.
 */
export function findWayOut(
  state: RolloutState,
  goal: RolloutGoal,
  isResize: boolean,
): { advice: string[]; isByHand: boolean } {
  const byHand = (...advice: string[]) => ({ advice, isByHand: true });
  const name = (servers: RolloutState): string => commaList(servers.map(({ label }) => label));
  const having = (...statuses: RolloutServer['status'][]): RolloutState =>
    state.filter(({ status }) => statuses.includes(status));
  const [{ list = [] } = {}] = having('leading');
  const alone = name(having('standalone'));
  if (alone) {
    return byHand(
      l10n.t('Keep server {0} stopped until its server.N lines are correct.', alone),
      l10n.t(
        'It may have accepted writes that the others lack, and would then serve other data. If the others have a quorum, move its version-2 folders aside before you start it, so that it copies their data.',
      ),
    );
  }

  const diverged = name(having('diverged'));
  if (diverged) {
    return byHand(
      holdQuorum(
        state.filter((server) => isInSync(server) && isOwnVoter(server)),
        list,
      )
        ? l10n.t('First stop server {0}, which serves other data to its clients.', diverged)
        : l10n.t(
            'Server {0} seems to have other data, but the quorum needs it. Leave it running, and see what Health finds (zkw check).',
            diverged,
          ),
    );
  }

  if (isOutOfReach(state) && state.length > 1) {
    return byHand(
      l10n.t(
        'No server responds, but they may still be serving. First check your network or tunnel.',
      ),
    );
  }

  const silent = name(having('unknown'));
  if (!hasLeader(state) && silent && having('synced', 'lagging').length > 0) {
    return byHand(
      l10n.t(
        'Server {0} doesn’t answer, but the others still follow a leader. Check your network, and whether your address has reached maxClientCnxns there.',
        silent,
      ),
    );
  }

  if (!hasLeader(state)) {
    return isResize
      ? byHand(describeManualRecovery())
      : byHand(
          describeNoLeader(),
          l10n.t('First start the servers that are down, with unchanged files.'),
        );
  }

  const missing = listMissing(state, goal);
  if (missing.some((server) => server.id === goal.replaced && server.list)) {
    return byHand(
      l10n.t('First repair and start server {0} on its new host.', goal.replaced ?? ''),
    );
  }

  // A resize doesn't need a server that it replaces, or one that it removes and that was down from
  // the start.
  const needed = missing.filter(
    (server) =>
      server.id !== goal.replaced && (server.list ?? hasMember(goal.membership, server.id)),
  );
  if (needed.length > 0) {
    const advice = [l10n.t('First repair and start server {0}.', name(needed))];
    const isVoter = needed.some((server) => votesIn(server.list ?? list, server.id));
    if (isResize && goal.method === 'restarts' && isVoter) {
      advice.push(describeManualRemoval(state));
    }

    // A rolling restart can start a missing server, but only if it is known to be down.
    return { advice, isByHand: isResize || needed.some(({ status }) => status !== 'down') };
  }

  const odd = name(
    state.filter((server) => server.list && !isSameList(server.list, goal.membership)),
  );
  if (odd && !isResize) {
    return byHand(l10n.t('Correct the server.N lines of server {0}, and restart it by hand.', odd));
  }

  const refusing = name(having('refusing'));
  if (refusing) return byHand(l10n.t('First repair server {0}, and restart it by hand.', refusing));

  const behind = having('outside', 'lagging').filter(({ id }) =>
    hasMember([...list, ...goal.membership], id),
  );
  if (behind.length === 0) return { advice: [], isByHand: false };

  const advice = [
    l10n.t('First find out from its log why server {0} is not in sync.', name(behind)),
  ];
  return { advice, isByHand: behind.some(({ status }) => status === 'lagging') };
}
