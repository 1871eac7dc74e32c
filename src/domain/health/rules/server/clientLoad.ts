import * as l10n from '../../../../base/l10n';
import { sum, sumOf } from '../../../common/arithmetic';
import { groupBy } from '../../../common/groupBy';
import { sentences } from '../../../common/joinText';
import { formatCount, short, wholePercent } from '../../../common/numbers';
import type { RuleResult } from '../../../findings/rule';
import { NOISY, OVERLOAD, SUSTAINED_SAMPLES, UNBALANCED } from '../../../findings/thresholds';
import { displayName } from '../../../znodes/displayName';
import { formatSessionId } from '../../../znodes/format';
import { computeClientRates, rankClients } from '../../monitoring/clientRates';
import { clientHost, servingMembers, toSurvey } from '../../monitoring/clientSurvey';
import { memberAt, type MemberSample, roleOf, sampleOf } from '../../monitoring/ensembleSample';
import { type ServerObservations, knownValue } from '../../monitoring/observations';
import { memberAddresses, nameServers } from '../../monitoring/serverNames';
import { findGaps } from './gaps';

/** Clients that choose servers at random stay within this many standard deviations. */
const NOISE_DEVIATIONS = 4;

const connectionsOf = (member: MemberSample): number => sampleOf(member)?.gauges.connections ?? NaN;

const computeNoise = (counts: readonly number[]): number =>
  NOISE_DEVIATIONS * Math.sqrt((sum(counts) / counts.length) * (1 - 1 / counts.length));

/**
 * Checks whether a server has far fewer or far more connections than an even share, as in
 * 1 / 7 / 0. Health reports this only if there are enough clients for it to matter.
 */
export function isUneven(counts: readonly number[]): boolean {
  const [min, max, mean] = [Math.min(...counts), Math.max(...counts), sum(counts) / counts.length];
  const upper = Math.max(UNBALANCED.above * mean, mean + computeNoise(counts));
  return max - min > 1 && (min < UNBALANCED.below * mean || max > upper);
}

/** Reports servers with far fewer or far more clients than the others. */
export function clientsUnbalanced(observations: ServerObservations): RuleResult {
  const sample = observations.samples.at(-1);
  const serving = sample ? servingMembers(sample) : [];
  const subject = l10n.t('Balance of clients');
  const gaps = findGaps(observations, subject);
  if (gaps.length > 0) return gaps;
  if (serving.length === 0 || serving.some((member) => Number.isNaN(connectionsOf(member)))) {
    const reason = l10n.t('The servers did not report their connections.');
    return { subject, reason };
  }
  const members = withoutShieldedVoters(serving);
  const counts = members.map(connectionsOf);
  const mean = sum(counts) / counts.length;
  if (!isUneven(counts)) return [];
  const isChance = counts.every((count) => Math.abs(count - mean) <= computeNoise(counts));
  if (mean < (isChance ? UNBALANCED.clientsPerServer : UNBALANCED.minPerServer)) return [];
  const fullest = members.reduce((a, b) => (connectionsOf(b) > connectionsOf(a) ? b : a));
  const underloaded = members.filter((member) => connectionsOf(member) < UNBALANCED.below * mean);
  const harm = describeHarm(fullest, observations);
  const title =
    underloaded.length === 0
      ? l10n.t('Too many clients on {0}', nameServers([fullest]))
      : sumOf(underloaded, connectionsOf) === 0
        ? l10n.t('No clients on {0}', nameServers(underloaded))
        : l10n.t('Few clients on {0}', nameServers(underloaded));
  const split = l10n.t(
    'The servers have {0} connections, and an even share is {1}.',
    counts.map(formatCount).join(' / '),
    formatCount(Math.round(mean)),
  );
  return {
    severity: harm ? 'warning' : 'info',
    title,
    evidence: sentences(split, harm ?? l10n.t('No harm has been observed.')),
    cause: l10n.t("Possible causes: a server restarted, or clients' connect strings omit it."),
    remedy: [l10n.t('Run Rebalance Clients, or zkw rebalance.')],
    servers: memberAddresses(underloaded.length > 0 ? underloaded : [fullest]),
    chart: 'connections',
  };
}

/** Pointing all clients at observers is a recommended design, and leaves the voters empty. */
function withoutShieldedVoters(members: readonly MemberSample[]): readonly MemberSample[] {
  const observers = members.filter((member) => roleOf(member) === 'observer');
  const onObservers = sumOf(observers, connectionsOf);
  return onObservers > 0.95 * sumOf(members, connectionsOf) ? observers : members;
}

function describeHarm(member: MemberSample, observations: ServerObservations): string | undefined {
  const name = nameServers([member]);
  const { openFiles = 0, maxFiles = Infinity } = sampleOf(member)?.gauges ?? {};
  if (openFiles > UNBALANCED.limitShare * maxFiles) {
    return l10n.t(
      '{0} of the file descriptors of {1} are in use.',
      wholePercent(openFiles / maxFiles),
      name,
    );
  }
  const { conf, clients } = observations.details.get(member.address) ?? {};
  const limit = (conf?.kind === 'known' && Number(conf.value.get('maxClientCnxns'))) || Infinity;
  const byHost = groupBy(knownValue(clients) ?? [], clientHost);
  if ([...byHost.values()].some(({ length }) => length > UNBALANCED.limitShare * limit)) {
    return l10n.t('One address is close to maxClientCnxns on {0}.', name);
  }
  return isFallingBehind(member.address, observations)
    ? l10n.t('Requests are queuing on {0}.', name)
    : undefined;
}

function isFallingBehind(address: string, { samples }: ServerObservations): boolean {
  const queued = samples
    .slice(-SUSTAINED_SAMPLES)
    .map((sample) => sampleOf(memberAt(sample, address))?.gauges.outstanding ?? 0);
  return queued.length === SUSTAINED_SAMPLES && Math.min(...queued) >= OVERLOAD.outstanding;
}

/** Reports one session, or else one address, that sends most of the ensemble's requests. */
export function noisyClient(observations: ServerObservations): RuleResult {
  const { samples, details, previousDetails, ownSession } = observations;
  const sample = samples.at(-1);
  const subject = l10n.t('Requests by client');
  const gaps = findGaps(observations, subject);
  if (gaps.length > 0) return gaps;
  const survey = sample && toSurvey(sample, details, ownSession);
  const refusal = survey?.unlisted.find((server) => server.refusal)?.refusal;
  if (refusal) {
    const reason = l10n.t('{0} failed ({1}).', refusal.source, refusal.reason);
    return { subject, reason, setting: refusal.remedy };
  }
  const previous = sample && toSurvey(sample, previousDetails, ownSession);
  if (!survey || !previous?.servers.length || previous.unlisted.length > 0) {
    return { subject, reason: l10n.t('The clients have not been listed twice yet.') };
  }
  const rates = computeClientRates(previous, survey);
  const total = sum(rates.values());
  const hosts = rankClients(survey, rates);
  const isNoisy = ({ requestsPerSecond }: { readonly requestsPerSecond: number }): boolean =>
    requestsPerSecond >= Math.max(NOISY.requestsPerSecond, NOISY.share * total);
  const [host] = hosts;
  const [busiest] = host?.sessions ?? [];
  if (!host || !busiest || rates.size < NOISY.sessions) return [];
  // An address with many of the sessions, such as a NAT gateway, is expected to be busy.
  const isNoisyHost = isNoisy(host) && host.sessions.length <= rates.size / NOISY.sessions;
  if (!isNoisy(busiest) && !isNoisyHost) return [];
  const { session } = busiest;
  const { requestsPerSecond } = isNoisy(busiest) ? busiest : host;
  const server = memberAt(sample, session.server);
  const isHarmful = isFallingBehind(session.server, observations);
  const name = nameServers(server ? [server] : []);
  const evidence = l10n.t(
    'That is {0} requests/s. Its busiest session is {1}, on {2}.',
    short(requestsPerSecond),
    formatSessionId(session.id),
    name,
  );
  const harm = isHarmful
    ? l10n.t('Requests are queuing on {0}.', name)
    : l10n.t('No harm has been observed.');
  const text = l10n.t(
    'Check that client for a polling or retry loop. Moving it would only move the load.',
  );
  return {
    severity: isHarmful ? 'warning' : 'info',
    title: l10n.t(
      '{0} sends {1} of all requests',
      displayName(host.host),
      wholePercent(requestsPerSecond / total),
    ),
    shortTitle: l10n.t('One busy client'),
    evidence: sentences(evidence, harm),
    remedy: [text],
    chart: 'reads',
  };
}
