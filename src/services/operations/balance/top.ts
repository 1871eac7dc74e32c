import * as l10n from '../../../base/l10n';
import { UserError } from '../../../base/userError';
import { sum } from '../../../domain/common/arithmetic';
import { formatNumber } from '../../../domain/common/numbers';
import {
  computeClientRates,
  rankClients,
  type RankedClient,
} from '../../../domain/health/monitoring/clientRates';
import {
  type ClientSurvey,
  requireDistinctServers,
  servingMembers,
} from '../../../domain/health/monitoring/clientSurvey';
import { isPartialView, requireWholeView } from '../../../domain/health/monitoring/coverage';
import { type Ephemerals, knownValue } from '../../../domain/health/monitoring/observations';
import { countNewSessions } from '../../../domain/health/monitoring/sample';
import { listAddresses, memberAddresses } from '../../../domain/health/monitoring/serverNames';
import { stepsOf } from '../../../domain/health/rules/server/history';
import { type PathRate, rankPaths } from '../../../domain/operations/balance/pathRates';
import { type ClientReader, describeRefusedCommands } from './clientReader';
import { countWatches } from './watchCounts';

export interface TopOptions {
  readonly durationMs: number;
  /** Also reads each session's ephemeral znodes, which makes a server list them all. */
  readonly withOwners: boolean;
  /** Also counts each session's watches, which makes the servers list every watch. */
  readonly withWatches?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** Who and what causes an ensemble's load. Missing parts that were requested are explained in `notMeasured`. */
export interface Top {
  /** The state at the end of the measurement. */
  readonly survey: ClientSurvey;
  readonly clients: readonly RankedClient[];
  readonly paths: readonly PathRate[] | undefined;
  /** New sessions and reconnections per second. Short sessions are in no client list. */
  readonly sessionRate?: number | undefined;
  readonly ephemerals: Ephemerals | undefined;
  /** Data watches by session ID. */
  readonly watches: ReadonlyMap<bigint, number> | undefined;
  /** Localized sentences. */
  readonly notMeasured: readonly string[];
}

/**
 * Measures the request rates of clients and top-level znodes.
 * @throws UserError if no server is serving or a voter is unchecked, or the signal's reason if aborted
 */
export async function measureTop(reader: ClientReader, options: TopOptions): Promise<Top> {
  let first = await reader.survey({ forRates: true });
  if (first.servers.length + first.unlisted.length === 0) {
    throw new UserError(l10n.t('No server is serving clients.'));
  }

  // A load balancer passes for one of its servers until sessions have been opened there.
  if (isPartialView(first.sample) || hasExtraAddress(first)) {
    first = await reader.survey({ forRates: true, withSelfReports: true });
  }

  requireWholeView(first.sample);
  const { client } = reader.sampler;
  const ownBefore = new Map(client.readCounts);
  const before = await reader.pathCounters();
  await reader.wait(options.durationMs, options.signal);
  options.signal?.throwIfAborted();
  const survey = await reader.survey({ forRates: true });
  for (const each of [first, survey]) requireDistinctServers(each);

  const after = await reader.pathCounters();
  const ownAfter = new Map(client.readCounts);
  const intervals = [...after].flatMap(([address, counters]) => {
    const start = before.get(address);
    return start ? [[start, counters] as const] : [];
  });
  // The shortest interval gives the highest rate, so that none of our reads are left over.
  const seconds = Math.min(...intervals.map(([start, end]) => end.at - start.at)) / 1000;
  const ownReads = (name: string): number =>
    ((ownAfter.get(name) ?? 0) - (ownBefore.get(name) ?? 0)) / seconds;
  const members = survey.sample.members.filter(({ isShared }) => !isShared);
  const connects = members
    .flatMap(({ address }) => stepsOf([first.sample, survey.sample], address, countNewSessions))
    .filter(({ before, after }) => after.at > before.at)
    .map(({ increase, before, after }) => (1000 * increase) / (after.at - before.at));
  const ephemerals = options.withOwners ? await reader.ephemerals() : undefined;
  const watches = options.withWatches ? await countWatches(reader) : undefined;
  const missing = members.filter(({ address }) => !before.has(address) || !after.has(address));
  const uncounted = missing.filter(({ address }) =>
    [first, survey].every(({ sample }) =>
      memberAddresses(servingMembers(sample)).includes(address),
    ),
  );
  const absent = missing.filter((member) => !uncounted.includes(member));
  const refusals = [
    ...[...first.unlisted, ...survey.unlisted].flatMap(({ refusal }) => refusal ?? []),
    ...[ephemerals, watches].flatMap((result) =>
      result?.kind === 'refused' ? result.refusal : [],
    ),
  ];
  const notMeasured = describeRefusedCommands(refusals);
  if (absent.length > 0) {
    notMeasured.push(
      l10n.t('Traffic is unknown for {0}: not reached, or not serving.', listAddresses(absent)),
    );
  }

  if (uncounted.length > 0) {
    notMeasured.push(
      l10n.t(
        'Traffic by path is unknown for {0}. It requires ZooKeeper 3.6 or later, with mntr or the AdminServer.',
        listAddresses(uncounted),
      ),
    );
  }

  return {
    survey,
    clients: rankClients(survey, computeClientRates(first, survey)),
    paths: intervals.length > 0 ? rankPaths(intervals, ownReads) : undefined,
    sessionRate: connects.length > 0 ? Math.max(0, sum(connects)) : undefined,
    ephemerals: knownValue(ephemerals),
    watches: knownValue(watches),
    notMeasured,
  };
}

/** States the session rate in a sentence, unless it is below one per second. */
export const describeSessionRate = ({ sessionRate = 0 }: Pick<Top, 'sessionRate'>): string[] =>
  sessionRate < 1 ? [] : [l10n.t('New sessions per second: {0}.', formatNumber(sessionRate))];

/** More addresses than members suggest a load balancer, whose sessions would count twice. */
function hasExtraAddress({ servers, sample: { configured } }: ClientSurvey): boolean {
  return configured !== undefined && servers.length > configured.voters + configured.observers;
}
