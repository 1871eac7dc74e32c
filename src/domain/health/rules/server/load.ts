import * as l10n from '../../../../base/l10n';
import { SERVER_LIMITS } from '../../../capacity/ensemble/limitTable';
import { sentences } from '../../../common/joinText';
import { capitalize } from '../../../common/language';
import { bytes, formatCount } from '../../../common/numbers';
import type { RuleFinding, RuleOutcome, RuleResult } from '../../../findings/rule';
import { BUFFER_WARNING, OVERLOAD, SUSTAINED_SAMPLES } from '../../../findings/thresholds';
import { displayName } from '../../../znodes/displayName';
import type { ServerObservations } from '../../monitoring/observations';
import { memberAddresses, nameServers } from '../../monitoring/serverNames';
import { serverWindow } from '../../monitoring/serverWindow';
import { bufferLimit, describeShare } from '../tree/sizes';
import { findSlowFsyncMs } from './disk';
import { counterObstacle, findGaps } from './gaps';
import { answeringMembers, recentSamples, type CounterStep, stepsOf } from './history';
import { durationText } from './pauses';

/** The mean time of the slower kind of request. Undefined if the server doesn't report it. */
function latencyMs({ before, after }: CounterStep): number | undefined {
  const { readMs, writeMs } = serverWindow(before, after);
  return (readMs ?? writeMs) === undefined ? undefined : Math.max(readMs ?? 0, writeMs ?? 0);
}

/** A long queue alone is harmless: clients that pipeline requests keep it full on purpose. */
function isOverloaded(step: CounterStep): boolean {
  const { before, after } = step;
  if ((after.totals.throttled ?? 0) > (before.totals.throttled ?? Infinity)) return true;

  const isQueued = (after.gauges.outstanding ?? 0) >= OVERLOAD.outstanding;
  return isQueued && (latencyMs(step) ?? Infinity) >= OVERLOAD.latencyMs;
}

/** Whether an overloaded server's requests are known to be slow, and not merely numerous. */
function isKnownToBeSlow({ before, after }: CounterStep): boolean {
  // If the server reports timings, `isOverloaded` has already judged them.
  const hasTimings = after.totals.reads !== undefined;
  if (hasTimings) return true;
  if (after.totals.packetsSent === undefined) return false;

  // By Little's law, the wait is the queue's length divided by the rate of replies.
  const replies = after.totals.packetsSent - (before.totals.packetsSent ?? 0);
  const repliesPerMs = replies / (after.at - before.at);
  const estimatedWaitMs = (after.gauges.outstanding ?? 0) / repliesPerMs;
  return estimatedWaitMs > OVERLOAD.latencyMs;
}

/** Reports servers that receive requests faster than they complete them. */
export function overloaded(observations: ServerObservations): RuleOutcome[] {
  const samples = recentSamples(observations).slice(-SUSTAINED_SAMPLES - 1);
  const gaps = findGaps(observations, l10n.t('Overload'), (member) =>
    counterObstacle(
      observations,
      member,
      ({ gauges }) => gauges.outstanding,
      SUSTAINED_SAMPLES + 1,
    ),
  );
  const busy = answeringMembers(observations).flatMap((member) => {
    const steps = stepsOf(samples, member.address, ({ gauges }) => gauges.outstanding);
    const last = steps.at(-1);
    return last && steps.filter(isOverloaded).length >= SUSTAINED_SAMPLES ? [{ member, last }] : [];
  });
  if (busy.length === 0) return gaps;

  const members = busy.map(({ member }) => member);
  const queued = Math.max(...busy.map(({ last }) => last.after.gauges.outstanding ?? 0));
  const slowest = Math.max(...busy.map(({ last }) => latencyMs(last) ?? 0));
  const hasSlowDisk = members.some((member) => findSlowFsyncMs(observations.samples, member));
  const finding: RuleFinding = {
    severity: busy.some(({ last }) => isKnownToBeSlow(last)) ? 'warning' : 'info',
    title: l10n.t('Requests queue up on {0}', nameServers(members)),
    shortTitle: l10n.t('Overloaded'),
    evidence: sentences(
      l10n.t('Requests waiting on the busiest server: {0}.', formatCount(queued)),
      ...(slowest > 0 ? [l10n.t('A request takes {0} on average.', durationText(slowest))] : []),
    ),
    cause: hasSlowDisk
      ? l10n.t('The requests are probably waiting for the slow disk.')
      : members.some(({ sample }) => sample.totals.fsync === undefined)
        ? l10n.t('Possible causes: too many requests, or slow disks.')
        : l10n.t('Possible causes: too many requests, or too little CPU time.'),
    remedy: [
      l10n.t('Find and throttle the busiest clients and paths.'),
      SERVER_LIMITS.throughput.remedy(),
    ],
    servers: memberAddresses(members),
    chart: 'outstanding',
  };
  return [finding, ...gaps];
}

/**
 * A read is counted with its path but without the 4 bytes before each child name. So a value's read
 * is about as large as its reply, and a long list's is clearly smaller.
 */
const VALUE_SLACK_BYTES = 1_024;
/** A smaller read can't explain the reply, which then held many small reads (`multiRead`). */
const MIN_READ_SHARE = 0.5;

/** Finds the largest reply that any server has sent, unless a scan has looked at the tree since. */
function findLargeReply(observations: ServerObservations, kind: 'list' | 'value') {
  const replies = answeringMembers(observations).flatMap((member) => {
    const { maxReplyBytes: size = 0, largestRead: read } = member.sample.lifetime;
    if (size <= (observations.scannedReplyBytes ?? 0)) return [];
    if (!read || read.bytes < MIN_READ_SHARE * size) return [];

    const isValue = size - read.bytes < VALUE_SLACK_BYTES;
    // A stored value proves that the limit is at least that large. A list can outgrow the limit.
    const storedValueBytes = isValue ? size - VALUE_SLACK_BYTES : 0;
    const limit = bufferLimit(observations.maxBuffer, storedValueBytes);
    if (size < BUFFER_WARNING * limit.bytes) return [];
    return isValue === (kind === 'value')
      ? [{ member, size, limit, top: `/${read.namespace}` }]
      : [];
  });
  return replies.sort((a, b) => b.size - a.size)[0];
}

/** A `multiRead` of a large value and its siblings looks like a list, so the text names both. */
const describeReply = ({
  top,
  member,
  size,
  limit,
}: NonNullable<ReturnType<typeof findLargeReply>>) => ({
  // A server remembers its largest reply until it restarts, so only a scan can raise a warning.
  severity: 'info' as const,
  title: l10n.t(
    'A very large value or child list under {0} was read earlier',
    displayName(top, 100),
  ),
  shortTitle: l10n.t('Large reply'),
  remedy: [l10n.t('Scan the znodes to see whether it still exists.')],
  evidence: capitalize(
    l10n.t(
      '{0} has sent a reply of {1} since it started. {2} A Java client fails with ConnectionLoss if a reply exceeds its jute.maxbuffer.',
      nameServers([member]),
      bytes(size),
      describeShare(size, limit),
    ),
  ),
  servers: [member.address],
});

/** Reports a reply that may have been a large child list, without a scan. */
export function largeListReply(observations: ServerObservations): RuleResult {
  const reply = findLargeReply(observations, 'list');
  return reply ? describeReply(reply) : findGaps(observations, l10n.t('Child lists'));
}

/** Reports a reply that may have been a large value, without a scan. */
export function largeValueReply(observations: ServerObservations): RuleResult {
  const reply = findLargeReply(observations, 'value');
  return reply ? describeReply(reply) : findGaps(observations, l10n.t('Value sizes'));
}
