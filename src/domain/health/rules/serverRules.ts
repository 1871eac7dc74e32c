import type { HealthClaim, Report, RuleTraits } from '../../findings/finding';
import { type Rule, type Rules, runRules, withTraits } from '../../findings/rule';
import type { ServerObservations } from '../monitoring/observations';
import { foldCauses } from './claims/causes';
import { judgeClaims } from './claims/claims';
import { advanceEpisodes, describeEpisodes, type Episode, type Memory } from './episodes';
import { clientsUnbalanced } from './server/clientLoad';
import {
  adminServerOpen,
  configDiffers,
  dataInTemporaryFolder,
  membersChanged,
} from './server/configuration';
import { connectionLimit } from './server/connections';
import { dataVanished, filesGone } from './server/dataLoss';
import { logsNotPurged, slowDisk } from './server/disk';
import { errorsRising, recentlyStarted, sessionStorm } from './server/events';
import { certificateExpiring, fileDescriptorsLow, versionsDiffer } from './server/hosts';
import { largeListReply, largeValueReply, overloaded } from './server/load';
import { serverPaused } from './server/pauses';
import { leaderElected, quorumLost } from './server/quorum';
import { digestMismatch, findFailedSyncs, zxidRollover } from './server/replication';
import { sessionsExpired } from './server/sessions';

interface JudgedObservations extends ServerObservations {
  readonly claims: ReturnType<typeof judgeClaims>;
}

/** The rule that reports on each claim. */
const CLAIM_RULES = {
  'one-ensemble': 'ensemble-split',
  'all-present': 'quorum-at-risk',
  'same-data': 'data-differs',
  serving: 'not-serving',
  commits: 'not-committing',
} as const;

const claimRule = (
  id: HealthClaim['id'],
  traits: RuleTraits = {},
): Record<string, Rule<JudgedObservations>> => ({
  [CLAIM_RULES[id]]: withTraits(({ claims }) => claims[id].outcomes, traits),
});

/** Causes come before their symptoms. */
const SERVER_RULES: Rules<JudgedObservations> = {
  ...claimRule('one-ensemble', { isRolloutEffect: true, tile: 'quorum' }),
  'quorum-lost': withTraits(quorumLost, {
    isOutage: true,
    claim: 'commits',
    harm: 'ifQuorumStaysLost',
  }),
  'files-gone': filesGone,
  'data-vanished': dataVanished,
  'digest-mismatch': digestMismatch,
  'sessions-expired': withTraits(sessionsExpired, { tile: 'clients' }),
  'server-paused': withTraits(serverPaused, { isCause: true }),
  'slow-disk': withTraits(slowDisk, { isCause: true, tile: 'latency' }),
  'connection-limit': withTraits(connectionLimit, {
    isCause: true,
    operation: 'restart',
    tile: 'clients',
  }),
  'file-descriptors': withTraits(fileDescriptorsLow, { isCause: true }),
  ...claimRule('commits', { isOutage: true }),
  // The leader stops counting a follower that is behind.
  ...claimRule('same-data'),
  ...claimRule('all-present', { isOutage: true, isRolloutEffect: true }),
  ...claimRule('serving', { isOutage: true, isRolloutEffect: true }),
  'errors-rising': errorsRising,
  // A rollout opens several sessions on each server before a step.
  'session-storm': withTraits(sessionStorm, { isRolloutEffect: true }),
  overloaded: withTraits(overloaded, { isCause: true, harm: 'certain', tile: 'latency' }),
  'large-child-list': withTraits(largeListReply, { needsScan: true }),
  'large-value': withTraits(largeValueReply, { needsScan: true }),
  'certificate-expiring': certificateExpiring,
  'config-differs': withTraits(configDiffers, {
    isAdvice: true,
    isRolloutEffect: true,
    operation: 'restart',
  }),
  'admin-server-open': withTraits(adminServerOpen, { isAdvice: true }),
  'clients-unbalanced': withTraits(clientsUnbalanced, {
    isRolloutEffect: true,
    operation: 'rebalance',
  }),
  'leader-elected': withTraits(leaderElected, { isOutage: true, isRolloutEffect: true }),
  'members-changed': withTraits(membersChanged, { isRolloutEffect: true }),
  'logs-not-purged': withTraits(logsNotPurged, { operation: 'restart' }),
  'zxid-rollover': withTraits(zxidRollover, { operation: 'restart' }),
  'recently-started': withTraits(recentlyStarted, { isRolloutEffect: true }),
  'versions-differ': withTraits(versionsDiffer, { isRolloutEffect: true }),
};

/** These don't look at every server, so they neither pass nor leave gaps. */
const PARTIAL_RULES: Rules<ServerObservations> = {
  'temporary-folder': withTraits(dataInTemporaryFolder, { isAdvice: true }),
  // This only explains a server's absence, which a claim reports.
  'sync-failing': withTraits(findFailedSyncs, { isCause: true }),
};

/**
 * Runs the rules that need only what the servers report. Cheap enough to run on every sample.
 * @param memory has the `episodes` that the previous call returned
 */
export function checkServers(
  observations: ServerObservations,
  memory: Memory = { episodes: [] },
): Report & { readonly episodes: readonly Episode[] } {
  const judged = judgeClaims(observations);
  const report = runRules('zookeeper', SERVER_RULES, { ...observations, claims: judged });
  const claims = Object.values(judged).map(({ claim }) => claim);
  // A claim's rule hasn't passed just because another rule reports its violation.
  const open = claims.flatMap(({ id, status }): string[] =>
    status === 'confirmed' ? [] : [CLAIM_RULES[id]],
  );
  const episodes = advanceEpisodes(memory, report.findings, observations);
  const earlier = describeEpisodes(episodes, observations.samples.at(-1)?.at ?? 0);
  const passed = report.passed.filter(
    ({ rule }) => !open.includes(rule) && earlier.every((finding) => finding.rule !== rule),
  );
  const partial = runRules('zookeeper', PARTIAL_RULES, observations).findings;
  const findings = foldCauses([...report.findings, ...partial, ...earlier]);
  return { findings, notChecked: report.notChecked, claims, passed, episodes };
}
