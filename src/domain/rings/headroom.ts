/** Answers "Are these servers enough?" for the ring page and `zkw`, on the real ring and keys. */

import * as l10n from '../../base/l10n';
import { sentences } from '../common/joinText';
import { formatCount } from '../common/numbers';
import { isProblems } from '../common/problem';
import { MAX_MEMBERS } from './discovery/applicationRing';
import { sharePercent } from './placement/loadLevel';
import { isUp, nameOf } from './placement/members';
import type { Placement } from './placement/placement';
import { isPlainName } from './placement/serverText';
import type { KeyTraffic } from './placement/traffic';
import type { Preset, Server } from './placement/types';
import { applyWhatIf } from './placement/whatIf';
import {
  findBusiest,
  findWorstFailure,
  type HashedTraffic,
  hashTraffic,
  type BusiestServer,
  type Steps,
  sumLoads,
} from './placement/worstFailure';
import {
  classifyUtilization,
  type RingRates,
  utilization,
  UTILIZATION_GOAL,
  type UtilizationLevel,
} from './rates';
import type { RingFacts } from './ringFacts';

/**
 * The servers that really join have other names than ours, and so other points. A count must
 * therefore meet a stricter goal, with each of several sets of names.
 */
const SIZING_GOAL = UTILIZATION_GOAL - 0.03;
const NAME_PREFIXES = ['new', 'next', 'more'];
const FAILURES_TRIED = 24;
const FAILURES_TRIED_IN_SEARCH = 2;
/** If this multiple of an evenly loaded pool isn't enough, the placement is the problem. */
const MAX_GROWTH = 3;
/** The search grows the pool by this fraction at a time, and by at least one server. */
const GROWTH_STEP = 1 / 25;
const MAX_KEYLESS_SHARE = 0.01;

interface ServerUtilization {
  readonly server: Server;
  /** The fraction of its capacity that the server uses. It can exceed 1. */
  readonly utilization: number;
}

/** The servers to add, under invented names, or why there is no such count. */
type Remedy =
  | { readonly kind: 'add'; readonly added: readonly string[] }
  | { readonly kind: 'hotKey'; readonly utilization: number }
  /** `tried` is the largest pool that the search considered. */
  | { readonly kind: 'uneven'; readonly tried: number }
  | { readonly kind: 'tooLarge' };

export interface RingHeadroom {
  readonly verdict: UtilizationLevel;
  readonly busiest: ServerUtilization;
  readonly worstFailure: ServerUtilization & { readonly failed: Server };
  /** Undefined if the servers are enough. */
  readonly remedy: Remedy | undefined;
  /** The number of keys that stand for the traffic, or 0 if the hash space does. */
  readonly keys: number;
  /** Whether two servers are on one host, whose failure would be worse than `worstFailure`. */
  readonly sharesHosts: boolean;
}

/** Why there is no verdict. It is a code, because the page's worker has no translations. */
export interface UnknownHeadroom {
  readonly reason: 'needsKeys' | 'tooLarge';
}

/** The conditions that decide whether a ring's shares are its servers' loads. */
export interface HeadroomConditions {
  readonly preset: Preset;
  readonly servers: readonly Server[];
  readonly replicas?: number | undefined;
  /** See `ApplicationFacts.hashOverride`. */
  readonly hashOverride?: string | undefined;
  /** Whether the keys failed to load, are refused, or come from a log that contradicts the ring. */
  readonly hasUnusableKeys?: boolean;
  /** The fraction of the requests that the program doesn't place by a key, 0 to 1. */
  readonly keylessShare?: number | undefined;
}

export interface HeadroomObstacle {
  readonly text: string;
  /** Whether the question makes sense for this ring. If not, the page doesn't ask it. */
  readonly isApplicable: boolean;
}

/** Returns why no rates can give a verdict for this ring, or undefined if they can. */
export function findObstacle(conditions: HeadroomConditions): HeadroomObstacle | undefined {
  const {
    preset,
    servers,
    replicas = 1,
    hashOverride,
    hasUnusableKeys,
    keylessShare = 0,
  } = conditions;
  const live = servers.filter(isUp);
  const inapplicable = (text: string): HeadroomObstacle => ({ text, isApplicable: false });
  const unknown = (text: string): HeadroomObstacle => ({ text, isApplicable: true });
  if (preset.assignment || replicas > 1) {
    return inapplicable(
      l10n.t('Replicas take over from a failed server, and the ring doesn’t know their load.'),
    );
  }
  if (hasUnusableKeys) return inapplicable(l10n.t('The ring doesn’t describe these requests.'));
  if (live.length < 2) {
    return inapplicable(l10n.t('Only one server is live, and it gets all requests.'));
  }
  if (hashOverride !== undefined) {
    return unknown(
      l10n.t('With {0}, the ring doesn’t show each server’s real load.', hashOverride),
    );
  }
  if (keylessShare > MAX_KEYLESS_SHARE) {
    return unknown(l10n.t('Some of these requests have no key, so the load is unknown.'));
  }
  // A weight may stand for a larger machine, or for a canary on an equal one.
  if (preset.weighted && new Set(live.map(({ weight = 1 }) => weight)).size > 1) {
    return unknown(
      l10n.t('These servers have different weights, so one rate can’t describe them.'),
    );
  }
  return undefined;
}

/**
 * Finds the busiest server, the worst single failure and the number of servers to add. Check
 * `findObstacle` first. It can take seconds, so don't run it in the extension host.
 * @param traffic without it, every hash is equally likely
 */
export function* assessHeadroom(
  placement: Placement,
  rates: RingRates,
  traffic?: KeyTraffic,
): Steps<RingHeadroom | UnknownHeadroom> {
  const keys = traffic?.count ? hashTraffic(placement, traffic) : undefined;
  if (!keys && placement.preset.failoverDependsOnKeys) return { reason: 'needsKeys' };
  const loads = sumLoads(placement, keys);
  const failure = yield* findWorstFailure(placement, keys, loads, FAILURES_TRIED);
  if (!failure) return { reason: 'tooLarge' };

  const serverAt = (index: number): Server => placement.servers[index] ?? { address: '' };
  const toUtilization = ({ server, share }: BusiestServer): ServerUtilization => ({
    server: serverAt(server),
    utilization: utilization(rates, share),
  });
  const busiest = toUtilization(findBusiest(loads));
  const worstFailure = { failed: serverAt(failure.failed), ...toUtilization(failure) };
  // With modulo placement, a failure can happen to even out the load.
  const verdict = classifyUtilization(Math.max(busiest.utilization, worstFailure.utilization));
  const remedy = verdict === 'enough' ? undefined : yield* findRemedy(placement, rates, keys);
  const hosts = new Set(placement.members.map(({ server }) => server.address.replace(/:\d+$/, '')));
  const sharesHosts = hosts.size < placement.members.length;
  return { verdict, busiest, worstFailure, remedy, sharesHosts, keys: traffic?.count ?? 0 };
}

/** Runs `assessHeadroom` to its end. */
export function assessHeadroomSync(
  ...input: Parameters<typeof assessHeadroom>
): RingHeadroom | UnknownHeadroom {
  const steps = assessHeadroom(...input);
  let step = steps.next();
  while (!step.done) step = steps.next();
  return step.value;
}

function* findRemedy(placement: Placement, rates: RingRates, keys?: HashedTraffic): Steps<Remedy> {
  const maxShare = SIZING_GOAL / utilization(rates, 1);
  const hottest = keys?.shares.reduce((a, b) => Math.max(a, b)) ?? 0;
  if (hottest > maxShare) return { kind: 'hotKey', utilization: utilization(rates, hottest) };

  const live = placement.members.length;
  const fewest = Math.max(live, Math.ceil(1 / maxShare)) + 1;
  // One more server can make a modulo placement worse, so bisection doesn't apply.
  for (let count = fewest; count <= MAX_GROWTH * fewest; count += Math.ceil(count * GROWTH_STEP)) {
    if (count > MAX_MEMBERS) return { kind: 'tooLarge' };
    const nameSets = NAME_PREFIXES.map((prefix) => inventNames(placement, prefix, count - live));
    const [added = []] = nameSets;
    // The set that the user can preview also gets the full check, so that its preview is green.
    const checks = [
      ...nameSets.map((names) => ({ names, tries: FAILURES_TRIED_IN_SEARCH })),
      { names: added, tries: FAILURES_TRIED },
    ];
    let isEnough = true;
    for (const { names, tries } of checks) {
      yield;
      const servers = applyWhatIf(placement.servers, { removed: [], added: names });
      const grown = placement.withServers(servers);
      if (isProblems(grown)) return { kind: 'tooLarge' };
      isEnough = yield* staysWithin(maxShare, grown, keys, tries);
      if (!isEnough) break;
    }
    if (isEnough) return { kind: 'add', added };
  }
  return { kind: 'uneven', tried: MAX_GROWTH * fewest };
}

/** Whether no server exceeds `maxShare` of the requests, now or after a failure. */
function* staysWithin(
  maxShare: number,
  placement: Placement,
  keys: HashedTraffic | undefined,
  tries: number,
): Steps<boolean> {
  const loads = sumLoads(placement, keys);
  if (findBusiest(loads).share > maxShare) return false;
  const failure = yield* findWorstFailure(placement, keys, loads, tries);
  return failure !== undefined && failure.share <= maxShare;
}

/** Returns unused names, in the form that a what-if on these servers accepts. */
function inventNames({ servers }: Placement, prefix: string, count: number): string[] {
  const example = servers[0]?.address ?? '';
  const port = isPlainName(example) ? '' : (/:[1-9]\d{0,4}$/.exec(example)?.[0] ?? ':80');
  const taken = new Set(servers.flatMap((server) => [nameOf(server), server.address]));
  const names: string[] = [];
  for (let i = 1; names.length < count; i++) {
    const name = `${prefix}${i}${port}`;
    if (!taken.has(name)) names.push(name);
  }
  return names;
}

interface FailoverContext extends Pick<RingFacts, 'failsOver'> {
  readonly preset: Preset | undefined;
  /** Whether the ring already includes a previewed failure. */
  readonly hasFailed?: boolean;
}

/**
 * Puts an answer into sentences.
 * @param label returns a server's name for display
 */
export function describeRingHeadroom(
  { busiest, worstFailure, remedy, keys, sharesHosts }: RingHeadroom,
  label: (server: Server) => string,
  { preset, failsOver, hasFailed = false }: FailoverContext,
) {
  // No number of servers is enough while the proxy keeps using a dead one.
  const conclusion =
    failsOver === false
      ? sentences(
          l10n.t('This pool has no failover, so a dead server still gets its requests.'),
          remedy && describeRemedy(remedy, hasFailed),
        )
      : describeRemedy(remedy, hasFailed);
  return {
    busiest: l10n.t(
      'The busiest, {0}, is at {1}.',
      label(busiest.server),
      sharePercent(busiest.utilization),
    ),
    worstFailure: l10n.t(
      'If {0} fails and its keys move, {1} is at {2}.',
      label(worstFailure.failed),
      label(worstFailure.server),
      sharePercent(worstFailure.utilization),
    ),
    condition: failsOver
      ? undefined
      : (preset?.failover ?? l10n.t('Only if clients skip a dead server.')),
    conclusion,
    assumption: sentences(
      keys > 0
        ? l10n.t(
            'Assumes that the loaded keys ({0}) are all of the traffic. A small sample overstates the load.',
            formatCount(keys),
          )
        : l10n.t('Assumes many keys, all equally busy. Load yours to check.'),
      sharesHosts ? l10n.t('Some servers share a host, whose failure would take them all.') : '',
    ),
  };
}

function describeRemedy(remedy: Remedy | undefined, hasFailed: boolean): string {
  const when = hasFailed ? l10n.t('after another failure') : l10n.t('after a failure');
  const goal = sharePercent(UTILIZATION_GOAL);
  switch (remedy?.kind) {
    case undefined:
      return l10n.t('Enough to stay within {0} {1}.', goal, when);
    case 'add':
      return l10n.t(
        'Add about {0} more to stay within {1} {2}.',
        formatCount(remedy.added.length),
        goal,
        when,
      );
    case 'hotKey':
      return l10n.t(
        'One key alone takes {0} of a server. More servers can’t split it.',
        sharePercent(remedy.utilization),
      );
    case 'uneven':
      return l10n.t(
        'The keys spread so unevenly that {0} servers may not be enough.',
        formatCount(remedy.tried),
      );
    case 'tooLarge':
      return describeUnknownHeadroom({ reason: 'tooLarge' });
  }
}

/** Says why there is no verdict. */
export function describeUnknownHeadroom({ reason }: UnknownHeadroom): string {
  return {
    needsKeys: l10n.t('Load your keys. They decide where a failed server’s requests go.'),
    tooLarge: l10n.t('This takes a larger ring than can be computed here.'),
  }[reason];
}
