import * as l10n from '../../base/l10n';
import { percent, short } from '../../domain/common/numbers';
import { isProblems } from '../../domain/common/problem';
import { type RingChoices, type RingRates, utilization } from '../../domain/rings/choices';
import type { RegisteredServer } from '../../domain/rings/discovery/parse';
import { fairShares } from '../../domain/rings/placement/balance';
import { nameOf } from '../../domain/rings/placement/members';
import { computeMovement } from '../../domain/rings/placement/movement';
import type { Placement } from '../../domain/rings/placement/placement';
import { EMPTY_WHAT_IF, tryWhatIf } from '../../domain/rings/placement/whatIf';
import { baseName, parentPath, type ZPath } from '../../domain/znodes/path';

/** A ring's settings, members and current placement. */
export interface PlacedRing {
  readonly choices: Pick<RingChoices, 'members' | 'rates'>;
  readonly members: readonly RegisteredServer[];
  readonly now: Placement | undefined;
}

/**
 * Describes the keys that would move if the server registered at `path` left. Returns undefined if
 * that server is not in this ring.
 */
export function describeRingImpact(
  { choices, members, now }: PlacedRing,
  connectionId: string,
  path: ZPath,
): string | undefined {
  const source = choices.members;
  const isHere = 'path' in source && source.connection === connectionId;
  if (!isHere || source.path !== parentPath(path) || !now) return undefined;
  const server = members.find(({ child }) => child === baseName(path));
  const after = server && tryWhatIf(now, { ...EMPTY_WHAT_IF, removed: [nameOf(server)] });
  if (!after) return undefined;
  if (isProblems(after)) return l10n.t('The only server in a hash ring.');
  const { moved } = computeMovement(now, after);
  const [before, then] = [now, after].map((placement) => describeBusiest(placement, choices.rates));
  return l10n.t(
    'Without it, {0} of the keys in its hash ring would move, and the most loaded server would go from {1} to {2}.',
    percent(moved),
    before ?? '',
    then ?? '',
  );
}

/**
 * Formats the busiest server's utilization or, if no rates are set, its share relative to its fair
 * share.
 */
function describeBusiest(placement: Placement, rates: RingRates | undefined): string {
  const fair = fairShares(placement);
  const shares = [...placement.shares()];
  if (rates) return percent(utilization(rates, Math.max(...shares)));
  const ratios = shares.flatMap((share, index) => (fair[index] ? [share / fair[index]] : []));
  return l10n.t('{0}× its fair share', short(Math.max(...ratios)));
}
