import * as l10n from '../../../base/l10n';
import { sentences } from '../../../domain/common/joinText';
import { formatLongTime } from '../../../domain/common/numbers';
import { planRebalance } from '../../../domain/operations/balance/rebalancePlan';
import { formatLoads } from '../../../domain/operations/balance/rebalanceText';
import type {
  RolloutFact,
  RolloutFollowUp,
  RolloutOutcome,
} from '../../../domain/operations/rollout/progress';
import { displayName } from '../../../domain/znodes/displayName';
import { chrootOf, formatConnectString } from '../../../zk/api/connectString';
import { ClientReader } from '../balance/clientReader';
import { readPlanInput } from '../balance/rebalance';
import type { RolloutOptions } from './options';

/** Lists the evidence for the editor and `zkw`. Empty unless the rollout acted and is complete. */
export function listEvidence({ ending, carriedOut, evidence }: RolloutOutcome): RolloutFact[] {
  if (ending !== 'done' || carriedOut === 0) return [];
  const { durationMs, leaderChanges, longestLeaderlessMs } = evidence;
  // The samples are too far apart for more digits.
  const leaderless =
    longestLeaderlessMs > 0
      ? `≤ ${formatLongTime(Math.ceil(longestLeaderlessMs / 100) / 10)}`
      : l10n.t('none observed');
  return [
    { title: l10n.t('Duration'), value: formatLongTime(Math.ceil(durationMs / 1000)) },
    { title: l10n.t('Leader changes'), value: `${leaderChanges}` },
    { title: l10n.t('Longest time without a leader'), value: leaderless },
  ];
}

/**
 * Returns what the clients need after a complete rollout, if anything. After a resize, that is the
 * new connect string, since rebalancing can't move a client to a server that it doesn't know.
 */
export async function findFollowUp(
  { sampler, resize }: Pick<RolloutOptions, 'sampler' | 'resize'>,
  { ending, carriedOut, rows }: RolloutOutcome,
): Promise<RolloutFollowUp | undefined> {
  if (ending !== 'done' || carriedOut === 0 || rows.length < 2) return undefined;
  if (resize) {
    const chroot = chrootOf(sampler.route.connectString);
    return {
      text: l10n.t('Give your clients the new connect string.'),
      connectString: formatConnectString({ hosts: resize.clientAddresses, chroot }),
    };
  }
  // Where the clients can't be listed, rebalancing would fail too.
  const read = readPlanInput(new ClientReader(sampler), { included: [] });
  const plan = await read.then(planRebalance, () => undefined);
  if (!plan || plan.moves.length === 0) return undefined;
  const loads = l10n.t('Connections: {0}', formatLoads(plan, 'before'));
  return {
    text: sentences(l10n.t('Clients don’t move back to a restarted server by themselves.'), loads),
  };
}

/**
 * Describes each server's version by ID, such as `3.8.0 → 3.9.3`. It is empty unless one has
 * changed, and then also shows a server that an upgrade has missed.
 */
export function describeVersions({
  versions,
}: Pick<RolloutOutcome, 'versions'>): Map<number, string> {
  if (versions.every(({ before, after }) => before === after)) return new Map();
  return new Map(
    versions.map(({ id, before, after }) => [
      id,
      displayName(before === after ? l10n.t('{0} (unchanged)', after) : `${before} → ${after}`),
    ]),
  );
}
