import * as l10n from '../../../base/l10n';
import { sum, sumOf } from '../../common/arithmetic';
import { groupBy } from '../../common/groupBy';
import { sentences } from '../../common/joinText';
import { formatCount } from '../../common/numbers';
import {
  allClients,
  clientHost,
  type ClientSurvey,
  servingMembers,
} from '../../health/monitoring/clientSurvey';
import { type MemberSample, roleOf, sampleOf } from '../../health/monitoring/ensembleSample';
import type { ServerDetails } from '../../health/monitoring/observations';
import { nameServers } from '../../health/monitoring/serverNames';
import { displayName } from '../../znodes/displayName';
import type { RolloutDecision } from '../rollout/decide';
import { describeRisks } from '../rollout/rolloutText';
import type { HeldZnode, SessionStates } from './protection';

export interface RestartInput {
  /** The result of `decideRestart` for the same server. This module adds only the clients' side. */
  readonly decision: RolloutDecision;
  readonly survey: ClientSurvey;
  readonly details: ReadonlyMap<string, Pick<ServerDetails, 'conf'>>;
  readonly sessionStates: SessionStates;
  /** How long ago the ephemeral znodes were read. */
  readonly statesAgeMs?: number | undefined;
}

export interface RestartForecast {
  /** The serving servers. Every list of counts has this order. */
  readonly servers: readonly MemberSample[];
  /** The clients after each restart. `after` is undefined if they can't be predicted. */
  readonly steps: readonly {
    readonly restarted: MemberSample;
    readonly after: readonly Estimate[] | undefined;
  }[];
  /** The level of the worst reason. */
  readonly verdict: Reason['level'];
  /** Worst first. */
  readonly reasons: readonly Reason[];
  /** The state held by the disconnected clients. */
  readonly heldZnodes: readonly HeldZnode[];
}

/** Worst first. What is unknown could be unsafe, so a mere caution must not hide it. */
const LEVELS: readonly Reason['level'][] = ['unsafe', 'unknown', 'caution', 'safe'];

const MAX_STATES_AGE_MS = 60_000;

/** One fact that speaks for or against a restart. */
interface Reason {
  readonly level: 'unsafe' | 'caution' | 'unknown' | 'safe';
  readonly text: string;
}

/** One restart. Without `transitions`, the clients could all end up on any other server. */
interface RestartStep {
  readonly member: MemberSample;
  readonly transitions: Transitions | undefined;
}

/** A limit is at risk within this many standard deviations of the expected count. */
const DEVIATIONS = 3;

const leads = (member: MemberSample): boolean => ['leader', 'standalone'].includes(roleOf(member));

/** `matrix[from][to]` is the probability that a client of server `from` ends up on server `to`. */
type Transitions = readonly (readonly number[])[];

/** An expected number of clients, and its standard deviation. */
interface Estimate {
  readonly mean: number;
  readonly deviation: number;
}

/** The model tracks 2^n routes, so longer sequences of restarts are not predicted. */
const MAX_RESTARTS = 12;

/**
 * Predicts where the clients go when a server restarts, and judges whether that is safe now.
 * @param address the server to restart. Omit it for a rolling restart, with the leader last.
 * @returns undefined if that server is not serving
 */
export function forecastRestart(
  input: RestartInput,
  address?: string,
): RestartForecast | undefined {
  const servers = servingMembers(input.survey.sample);
  const restarted = servers
    .filter((member) => address === undefined || member.address === address)
    .sort((a, b) => Number(leads(a)) - Number(leads(b)));
  if (restarted.length === 0) return undefined;
  const predictable = restarted
    .filter((member) => !leads(member))
    .slice(0, Math.min(MAX_RESTARTS, servers.length - 1));
  const transitions = predictRestarts(
    servers.length,
    predictable.map((member) => servers.indexOf(member)),
  );
  const steps = restarted.map((member, at): RestartStep => ({
    member,
    transitions: transitions[at],
  }));
  const before = servers.map((member) => sampleOf(member)?.gauges.connections);
  const counts = before.includes(undefined) ? undefined : before.map((count) => count ?? 0);
  const { reasons: sessionReasons, heldZnodes } = checkSessionStates(input, restarted);
  const reasons = [
    checkQuorum(input.decision),
    ...checkLeader(restarted, counts),
    ...(servers.length > 1
      ? [checkAddressLimit(input, servers, steps), checkFileLimit(servers, counts, steps)]
      : []),
    ...sessionReasons,
  ].sort((a, b) => LEVELS.indexOf(a.level) - LEVELS.indexOf(b.level));
  return {
    servers,
    steps: steps.map(({ member, transitions }) => ({
      restarted: member,
      after: counts && transitions && estimateCounts(counts, transitions),
    })),
    verdict: reasons[0]?.level ?? 'unknown',
    reasons,
    heldZnodes,
  };
}

function checkQuorum(decision: RolloutDecision): Reason {
  if ('reasons' in decision) return { level: decision.kind, text: sentences(decision.reasons) };
  if (decision.kind === 'done')
    return { level: 'unknown', text: l10n.t('It is unknown whether a quorum would remain.') };
  return decision.step.consent
    ? { level: 'unsafe', text: sentences(describeRisks([decision.step])) }
    : { level: 'safe', text: l10n.t('The other servers are in sync and hold a quorum.') };
}

function checkLeader(restarted: readonly MemberSample[], counts?: readonly number[]): Reason[] {
  if (!restarted.some((member) => roleOf(member) === 'leader')) return [];
  const text = l10n.t(
    'Restarting the leader starts an election and disconnects every client ({0}). Where they reconnect cannot be predicted.',
    counts ? formatCount(sum(counts)) : '?',
  );
  return [{ level: 'caution', text }];
}

function checkSessionStates(
  { survey, sessionStates, statesAgeMs = 0 }: RestartInput,
  restarted: readonly MemberSample[],
) {
  const isAffected = ({ member }: { readonly member: MemberSample }): boolean =>
    restarted.some((other) => other.address === member.address || leads(other));
  const affected = survey.servers
    .filter(isAffected)
    .flatMap(({ clients }) => clients.map(({ id }) => sessionStates.get(id)));
  const count = (kind: string): number =>
    affected.filter((state) => state?.protections.some((found) => found === kind)).length;
  const cautions = {
    leaders: (sessions: string) =>
      l10n.t('Sessions that appear to hold a leadership, and may step down: {0}.', sessions),
    locks: (sessions: string) =>
      l10n.t('Sessions that appear to hold or await a lock, and may give it up: {0}.', sessions),
    clickhouse: (sessions: string) =>
      l10n.t('ClickHouse sessions, which will end and start anew: {0}.', sessions),
    local: (sessions: string) =>
      l10n.t('Sessions that may be local to their server, and would expire: {0}.', sessions),
  };
  const reasons = Object.entries(cautions).flatMap(([kind, describe]): Reason[] =>
    count(kind) > 0 ? [{ level: 'caution', text: describe(formatCount(count(kind))) }] : [],
  );
  if (count('unknown') > 0 || survey.unlisted.some(isAffected)) {
    const text = l10n.t(
      "The clients' locks and leaderships are unknown. That requires cons and dump, or the AdminServer.",
    );
    reasons.push({ level: 'unknown', text });
  } else if (statesAgeMs > MAX_STATES_AGE_MS) {
    const text = l10n.t(
      'The locks and leaderships are over a minute old. Choose the restart again to update them.',
    );
    reasons.push({ level: 'unknown', text });
  } else if (reasons.length === 0) {
    reasons.push({
      level: 'safe',
      text: l10n.t('No affected client holds a lock or a leadership.'),
    });
  }
  return { reasons, heldZnodes: affected.flatMap((state) => state?.heldZnodes ?? []) };
}

/**
 * Finds the worst way in which clients exceed per-server limits. A server that is full rejects a
 * client, which then tries the next one, so sessions are lost only if no server has room.
 */
function findOverflow(
  servers: readonly MemberSample[],
  counts: readonly number[],
  limits: readonly number[],
  steps: readonly RestartStep[],
) {
  const total = sum(counts);
  const limitsDuring = ({ member }: RestartStep) =>
    limits.filter((_, at) => servers[at] !== member);
  const room = Math.min(...steps.map((step) => sum(limitsDuring(step))));
  if (total > room) return { kind: 'noRoom', total, room } as const;
  for (const { member, transitions } of steps) {
    const estimates = transitions && estimateCounts(counts, transitions);
    for (const [at, server] of servers.entries()) {
      const { mean = total, deviation = 0 } = estimates?.[at] ?? {};
      const peak = Math.min(total, Math.round(mean + DEVIATIONS * deviation));
      const limit = limits[at] ?? Infinity;
      if (server !== member && peak > limit) return { kind: 'full', server, peak, limit } as const;
    }
  }
  return undefined;
}

/** Checks `maxClientCnxns`, which limits the connections from one address to one server. */
function checkAddressLimit(
  input: {
    readonly survey: ClientSurvey;
    readonly details: ReadonlyMap<string, Pick<ServerDetails, 'conf'>>;
  },
  servers: readonly MemberSample[],
  steps: readonly RestartStep[],
): Reason {
  const limits = servers.map((member) => {
    // ClickHouse Keeper has no such setting.
    if (sampleOf(member)?.isKeeper === true) return Infinity;
    const conf = input.details.get(member.address)?.conf;
    const text = conf?.kind === 'known' ? conf.value.get('maxClientCnxns') : undefined;
    // 0 means unlimited.
    return /^\d+$/.test(text ?? '') ? Number(text) || Infinity : NaN;
  });
  if (limits.every((limit) => limit === Infinity)) {
    return { level: 'safe', text: l10n.t('Connections per address are unlimited.') };
  }
  if (limits.includes(NaN) || input.survey.unlisted.length > 0) {
    const text = l10n.t(
      'maxClientCnxns was not checked. That requires conf and cons, or the AdminServer.',
    );
    return { level: 'unknown', text };
  }
  const [worst] = [...groupBy(allClients(input.survey), clientHost)]
    .filter(([, clients]) => clients.length > Math.min(...limits))
    .sort(([, a], [, b]) => b.length - a.length)
    .flatMap(([host, clients]) => {
      const counts = servers.map(
        ({ address }) => clients.filter(({ server }) => server === address).length,
      );
      const overflow = findOverflow(servers, counts, limits, steps);
      return overflow ? [{ ...overflow, host: displayName(host) }] : [];
    });
  if (!worst) return { level: 'safe', text: l10n.t('Every address stays within maxClientCnxns.') };
  if (worst.kind === 'noRoom') {
    const text = l10n.t(
      '{0} has {1} connections, but maxClientCnxns allows only {2} on the remaining servers. The other sessions would expire.',
      worst.host,
      formatCount(worst.total),
      formatCount(worst.room),
    );
    return { level: 'unsafe', text };
  }
  const text = l10n.t(
    'Up to {0} connections from {1} could go to {2}, where maxClientCnxns is {3}. Rejected clients must try another server.',
    formatCount(worst.peak),
    worst.host,
    nameServers([worst.server]),
    formatCount(worst.limit),
  );
  return { level: 'caution', text };
}

/** Checks the open file limit. Each connection takes one file descriptor. */
function checkFileLimit(
  servers: readonly MemberSample[],
  counts: readonly number[] | undefined,
  steps: readonly RestartStep[],
): Reason {
  const limits = servers.map((member) => {
    const { maxFiles = NaN, openFiles = NaN, connections = NaN } = sampleOf(member)?.gauges ?? {};
    return maxFiles - openFiles + connections;
  });
  if (!counts || limits.includes(NaN)) {
    const text = l10n.t(
      'File descriptors were not checked. That requires mntr, or the AdminServer.',
    );
    return { level: 'unknown', text };
  }
  const overflow = findOverflow(servers, counts, limits, steps);
  if (!overflow)
    return { level: 'safe', text: l10n.t('The servers have enough file descriptors.') };
  // Unlike maxClientCnxns, this limit also keeps the server from opening its next log file.
  const text =
    overflow.kind === 'noRoom'
      ? l10n.t(
          'The remaining servers have file descriptors for {0} of the {1} connections.',
          formatCount(overflow.room),
          formatCount(overflow.total),
        )
      : l10n.t(
          'Up to {0} connections could go to {1}, which has file descriptors for {2}.',
          formatCount(overflow.peak),
          nameServers([overflow.server]),
          formatCount(overflow.limit),
        );
  return { level: 'unsafe', text };
}

/**
 * Predicts where clients go when servers restart one at a time. A client shuffles its server list
 * once, moves to the next entry when its server stops, and never moves back. So it picks uniformly
 * among the servers that it has not used yet. This is exact for freshly connected Java and kazoo
 * clients that list all servers. The C client skips an entry from its second move on.
 * @param servers the number of serving servers, at least 2
 * @param restarts distinct server indexes, fewer than `servers`. It must not include the leader,
 *   whose restart disconnects every client.
 * @returns the transitions from the start until after each restart
 */
function predictRestarts(servers: number, restarts: readonly number[]): Transitions[] {
  const indexes = Array.from({ length: servers }, (_, index) => index);
  let routes = indexes.map((start) => ({ visited: [start], probability: 1 }));
  return restarts.map((restarted) => {
    routes = routes.flatMap((route) => {
      if (route.visited.at(-1) !== restarted) return [route];
      const unused = indexes.filter((index) => !route.visited.includes(index));
      const probability = route.probability / unused.length;
      return unused.map((next) => ({ visited: [...route.visited, next], probability }));
    });
    const matrix = indexes.map(() => indexes.map(() => 0));
    for (const { visited, probability } of routes) {
      const [row = [], to = 0] = [matrix[visited[0] ?? 0], visited.at(-1)];
      row[to] = (row[to] ?? 0) + probability;
    }
    return matrix;
  });
}

/**
 * Applies transitions to the current counts. Clients move independently, so each result is a sum of
 * binomial variables.
 */
function estimateCounts(counts: readonly number[], transitions: Transitions): Estimate[] {
  return counts.map((_, to) => {
    const chances = transitions.map((row) => row[to] ?? 0);
    const mean = sum(chances.map((chance, from) => chance * (counts[from] ?? 0)));
    const variance = sumOf(chances, (chance, from) => chance * (1 - chance) * (counts[from] ?? 0));
    return { mean, deviation: Math.sqrt(Math.max(0, variance)) };
  });
}
