/** Dubbo lowers the weight of a provider that has just started. Follows `AbstractLoadBalance`. */

import * as l10n from '../../../base/l10n';
import type { Registration } from '../../applications/dubbo/read';
import { parameterOf, type ServiceUrl } from '../../applications/dubbo/serviceUrl';
import { sum } from '../../common/arithmetic';
import { formatTime } from '../../common/time';
import { displayName } from '../../znodes/displayName';
import { baseName } from '../../znodes/path';
import { sharePercent } from '../placement/loadLevel';
import type { PlacementBasis } from './applicationRing';
import { weightOfProvider } from './dubboPolicy';
import { releaseOf, warmsUpSlowly } from './dubboReleases';
import type { RegisteredServer } from './parse';

const DEFAULT_WARM_UP_MS = 600_000;
/** A later time is no valid date. */
const MAX_TIME = 8e15;
/** Providers that started together warm up together. A smaller difference isn't worth a word. */
const MIN_DIFFERENCE = 0.005;

export interface WarmUp {
  /** The servers, with their `shareNow` if any differs from its later share. */
  readonly members: RegisteredServer[];
  /** Set if they differ. It names times, so that it stays true on a page that is left open. */
  readonly basis?: PlacementBasis;
}

/**
 * Returns undefined unless a provider is warming up. The ring itself keeps the weights that the
 * providers will have afterward, because servers are bought for those.
 * @param now in milliseconds since the epoch
 */
export function findWarmUp(
  members: readonly RegisteredServer[],
  providers: readonly Registration[],
  consumers: readonly ServiceUrl[],
  now: number,
): WarmUp | undefined {
  const urls = new Map(providers.map((url) => [baseName(url.path), url]));
  const live = members.map(({ child, down }) => (down ? undefined : urls.get(child)));
  const end = Math.max(...live.map((url) => (url && readPeriod(url)?.end) ?? -Infinity));
  if (end <= now) return undefined;

  const sharesBy = (weigh: (url: ServiceUrl) => number): number[] => {
    const weights = live.map((url) => (url ? weigh(url) : 0));
    const total = sum(weights);
    return weights.map((weight) => weight / total);
  };

  // Each consumer computes the weights itself. They are taken to make equally many calls.
  const slow = consumers.filter((url) => warmsUpSlowly(releaseOf(url))).length;
  const slowPart = slow / Math.max(1, consumers.length);
  const squared = sharesBy((url) => weighNow(url, now, true));
  const shares = sharesBy((url) => weighNow(url, now, false)).map(
    (share, i) => share * (1 - slowPart) + (squared[i] ?? 0) * slowPart,
  );
  const later = sharesBy(weightOfProvider);
  const gains = shares.map((share, i) => share - (later[i] ?? 0));
  if (gains.every((gain) => Math.abs(gain) < MIN_DIFFERENCE)) return { members: [...members] };

  const busiest = gains.indexOf(Math.max(...gains));
  const text = l10n.t(
    'These shares apply once Dubbo’s warm-up ends, at {0}. At {1}, {2} gets {3} of the calls instead of {4}.',
    formatTime(end, now),
    formatTime(now, now),
    displayName(members[busiest]?.address ?? '', 80),
    sharePercent(shares[busiest] ?? 0),
    sharePercent(later[busiest] ?? 0),
  );
  return {
    members: members.map((member, i) => ({ ...member, shareNow: shares[i] ?? 0 })),
    basis: { kind: 'hypothetical', text, conditions: [l10n.t('Dubbo’s warm-up has ended')] },
  };
}

/** Returns when a provider's warm-up starts and ends, or undefined if its URL doesn't say. */
function readPeriod(url: ServiceUrl): { readonly start: number; readonly end: number } | undefined {
  const start = Number(parameterOf(url, 'timestamp'));
  const end = start + Number(parameterOf(url, 'warmup') ?? DEFAULT_WARM_UP_MS);
  return end < MAX_TIME ? { start, end } : undefined;
}

function weighNow(url: ServiceUrl, now: number, isSquared: boolean): number {
  const weight = weightOfProvider(url);
  const period = readPeriod(url);
  if (!period || period.end <= now) return weight;
  // The provider's clock is ahead.
  if (now < period.start) return 1;

  const progress = (now - period.start) / (period.end - period.start);
  return Math.max(
    1,
    isSquared ? Math.round(progress ** 2 * weight) : Math.floor(progress * weight),
  );
}
