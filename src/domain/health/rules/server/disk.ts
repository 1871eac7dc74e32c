import * as l10n from '../../../../base/l10n';
import { sumOf } from '../../../common/arithmetic';
import { commaList, sentences } from '../../../common/joinText';
import { capitalize } from '../../../common/language';
import { bytes } from '../../../common/numbers';
import { majority } from '../../../common/quorum';
import type { RuleFinding, RuleOutcome } from '../../../findings/rule';
import { SLOW_FSYNC_MS, SUSTAINED_SAMPLES, UNPURGED } from '../../../findings/thresholds';
import { modelEnsemble } from '../../monitoring/ensembleModel';
import type { EnsembleSample } from '../../monitoring/ensembleSample';
import type { DiskGrowth, ServerObservations } from '../../monitoring/observations';
import { memberAddresses, nameServers } from '../../monitoring/serverNames';
import { LOSSY_REMEDIES } from '../lossyRemedies';
import { adviseOnSlowDisk } from '../slowDiskRemedy';
import { counterObstacle, detailObstacle, findGaps } from './gaps';
import { type Answered, answeringMembers, recentSamples, stepsOf } from './history';
import { durationText } from './pauses';

const FSYNC_SPAN_MS = 60_000;
/** This much time in slow fsyncs is proof enough, even if they completed in fewer samples. */
const STALLED_MS = 5_000;

/** Lists a server's fsyncs between each two samples that have any: their count and total time. */
const listFlushes = (samples: readonly EnsembleSample[], address: string) =>
  stepsOf(samples, address, ({ totals }) => totals.fsync?.count)
    .filter(({ increase }) => increase > 0)
    .map(({ before, after, increase }) => ({
      count: increase,
      ms: (after.totals.fsync?.sum ?? 0) - (before.totals.fsync?.sum ?? 0),
    }));

/** Returns the mean time of a server's latest fsyncs, if they have been slow for long enough. */
export function findSlowFsyncMs(
  samples: readonly EnsembleSample[],
  { address }: Answered,
): number | undefined {
  const flushes = listFlushes(recentSamples({ samples }, FSYNC_SPAN_MS), address);
  const slow = flushes.slice(
    flushes.findLastIndex(({ count, ms }) => ms / count <= SLOW_FSYNC_MS) + 1,
  );
  const totalMs = sumOf(slow, ({ ms }) => ms);
  if (slow.length < SUSTAINED_SAMPLES && totalMs < STALLED_MS) return undefined;
  return totalMs / sumOf(slow, ({ count }) => count);
}

/** Reports slow transaction logs. Writes wait for a majority, so one slow disk doesn't delay them. */
export function slowDisk(observations: ServerObservations): RuleOutcome[] {
  const { samples } = observations;
  const slow = answeringMembers(observations).flatMap((member) => {
    const ms = findSlowFsyncMs(samples, member);
    return ms === undefined ? [] : [{ member, ms }];
  });
  const gaps = findGaps(observations, l10n.t('Disk latency'), (member) => {
    const obstacle = counterObstacle(observations, member, ({ totals }) => totals.fsync, 1);
    if (obstacle || slow.some((entry) => entry.member === member)) return obstacle;

    // The mean since startup can't vouch for the disk today.
    const flushes = listFlushes(recentSamples(observations), member.address);
    return flushes.slice(-SUSTAINED_SAMPLES).some(({ count, ms }) => ms / count <= SLOW_FSYNC_MS)
      ? undefined
      : { reason: l10n.t('Too few writes were flushed to disk to measure it.') };
  });
  const latest = samples.at(-1);
  return [...(latest && slow.length > 0 ? [describeSlowDisks(slow, latest)] : []), ...gaps];
}

function describeSlowDisks(
  slow: readonly { member: Answered; ms: number }[],
  sample: EnsembleSample,
): RuleFinding {
  const members = slow.map(({ member }) => member);
  const { voters, present } = modelEnsemble(sample);
  const slowVoters = members.filter((member) => member.sample.role !== 'observer').length;
  const delaysWrites = present - slowVoters < majority(voters);
  const worst = durationText(Math.max(...slow.map(({ ms }) => ms)));
  const times = slow.map(({ member, ms }) =>
    l10n.t('{0} on {1}', durationText(ms), nameServers([member])),
  );
  return {
    severity: delaysWrites ? 'error' : 'warning',
    harm: delaysWrites ? 'certain' : undefined,
    title: l10n.t('Slow disk on {0}: fsync takes {1}', nameServers(members), worst),
    shortTitle: l10n.t('Slow disk: {0}', worst),
    evidence: sentences(
      l10n.t(
        'The mean fsync time should be below {0} ms, but it is {1}.',
        SLOW_FSYNC_MS,
        commaList(times),
      ),
      delaysWrites
        ? l10n.t('Every write waits for a slow disk.')
        : l10n.t('Writes are still fast, because most voters have fast disks.'),
    ),
    cause: l10n.t('Possible causes: a shared, throttled or failing disk.'),
    remedy: [
      { text: l10n.t("Check the disk's utilization on the host."), command: 'iostat -x 1' },
      ...adviseOnSlowDisk(),
    ],
    servers: memberAddresses(members),
    chart: 'fsyncTime',
  };
}

const isUnpurged = ({ since, at, snapshots, startBytes, bytes: now }: DiskGrowth): boolean =>
  at - since >= UNPURGED.ms && snapshots > UNPURGED.snapshots && now > startBytes;

/** Reports data folders that only grow. No command reveals the purge settings themselves. */
export function logsNotPurged(observations: ServerObservations): RuleOutcome[] {
  const { details } = observations;
  const findings = answeringMembers(observations).flatMap((member): RuleFinding | [] => {
    const disk = details.get(member.address)?.disk;
    if (!disk || !isUnpurged(disk)) return [];
    return {
      severity: 'info',
      title: capitalize(l10n.t('{0} may never purge its logs', nameServers([member]))),
      shortTitle: l10n.t('Logs not purged'),
      evidence: l10n.t(
        'In {0}, it wrote {1} snapshots, and its data folders grew from {2} to {3} without ever shrinking.',
        durationText(disk.at - disk.since),
        disk.snapshots,
        bytes(disk.startBytes),
        bytes(disk.bytes),
      ),
      cause: l10n.t(
        'By default, ZooKeeper never deletes old snapshots and logs, so the disk fills up.',
      ),
      remedy: LOSSY_REMEDIES.unpurgedLogs(),
      servers: [member.address],
    };
  });
  const gaps = findGaps(observations, l10n.t('Log purging'), ({ address, sample }) => {
    // Keeper always deletes old snapshots and logs.
    if (sample.isKeeper === true) return undefined;

    const disk = details.get(address)?.disk;
    if (!disk) {
      const unreported = { reason: l10n.t("This server version doesn't report it.") };
      return detailObstacle(details.get(address), 'conf') ?? unreported;
    }

    if (disk.bytes < UNPURGED.bytes || disk.hasShrunk || isUnpurged(disk)) return undefined;
    return { reason: l10n.t('It takes a day of watching to see whether logs are purged.') };
  });
  return [...findings, ...gaps];
}
