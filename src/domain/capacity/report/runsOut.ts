// Puts a plan's headroom into words.

import * as l10n from '../../../base/l10n';
import { sentences } from '../../common/joinText';
import { percent, short, significant } from '../../common/numbers';
import { formatDate } from '../../common/time';
import { isUnproven } from '../plan/calibration';
import {
  type Headroom,
  MAX_HEADROOM,
  type ResourceHeadroom,
  type SettingHeadroom,
} from '../plan/headroom';
import { parseFieldPath } from '../plan/paths';
import { formatPathLabel } from './inputs/inputText';
import type { PlanFacts } from './plan';
import type { ReportRunsOut } from './types';

/** Less headroom than this is within the error of the models. */
const MIN_HEADROOM = 1.25;
/** A setting that less than this multiple of the load exceeds is part of the answer, not a footnote. */
const NEAR_SETTING = 10;
/** The usual life of a server. */
const HORIZON_YEARS = 3;
/** Growth is not extrapolated further than this. */
const MAX_MONTHS = 120;

/**
 * Whether a resource has so little headroom that the plan needs a warning. A pool's never does: it
 * has the fewest servers that meet its goals, and its margins are in those goals and planned failures.
 */
export const isTight = ({ factor, isPool }: ResourceHeadroom): boolean =>
  factor < MIN_HEADROOM && !isPool;

/** Two digits are as many as the models can support. */
const formatFactor = (factor: number): string => short(significant(factor, 2));

const describeBottleneck = ({ label, isForRestart }: ResourceHeadroom): string =>
  isForRestart ? l10n.t('{0}, when all clients restart', label) : label;

/** Lists the resources in the order in which they run out. Undefined if the plan misses a goal. */
export function describeRunsOut({
  input,
  plan: { headroom },
}: PlanFacts): ReportRunsOut | undefined {
  if (!headroom) return undefined;
  const { growthPerYear } = input.ensemble;
  const { resources, settings } = headroom;
  const bases = {
    estimated: '',
    assumed: l10n.t('assumed'),
    atLeast: l10n.t('or more, measured'),
    measured: l10n.t('measured'),
  };
  // A row for each resource that never runs out would bury those that do.
  const near = resources.filter(
    ({ factor, basis }) => factor < MAX_HEADROOM || basis === 'measured' || basis === 'atLeast',
  );
  const label = near.length > 0 ? l10n.t('Other resources') : l10n.t('All resources');
  const rest = { name: '', label, factor: MAX_HEADROOM, basis: 'estimated' } as const;
  const shown = resources.length - near.length > 1 ? [...near, rest] : resources;
  return {
    rows: shown.map((resource, at) => ({
      label: at === 0 ? describeBottleneck(resource) : resource.label,
      factor: resource.factor,
      text: `${resource.factor < MAX_HEADROOM ? '' : '>'}${formatFactor(resource.factor)}×`,
      basis: bases[resource.basis],
      isTight: isTight(resource),
    })),
    ...(growthPerYear > 0 && {
      horizon: {
        factor: (1 + growthPerYear) ** HORIZON_YEARS,
        text: l10n.t('in {0} years', HORIZON_YEARS),
      },
    }),
    note: sentences(...settings.map(describeSetting)),
  };
}

function describeSetting({ input, factor }: SettingHeadroom): string {
  const times = formatFactor(factor);
  switch (input) {
    case 'ensemble.maxBufferBytes':
      return l10n.t(
        'From {0} times this load, servers and clients need a larger jute.maxbuffer.',
        times,
      );
    case 'ensemble.openFiles':
      return l10n.t('From {0} times this load, servers need a larger open file limit.', times);
    default:
      return l10n.t(
        'From {0} times this load, servers need a larger {1}.',
        times,
        formatPathLabel(parseFieldPath(input), 1),
      );
  }
}

/**
 * Says how much more load the servers can carry, and for how long.
 * @param now the time in ms since the epoch. Without it, growth gives a duration instead of a date.
 */
export function describeHeadroom(headroom: Headroom, growth: number, now?: number): string {
  const { months } = headroom;
  const tight = headroom.resources.find(isTight);
  if (tight) return describeTight(tight);
  const carries = describeFactor(headroom);
  const lasts =
    months === undefined
      ? carries
      : l10n.t(
          '{0} At {1} growth per year, it lasts {2}.',
          carries,
          percent(growth),
          describeDuration(months, now),
        );
  const near = headroom.settings.filter(({ factor }) => factor < NEAR_SETTING);
  return sentences(lasts, ...near.map(describeSetting));
}

function describeFactor({ factor, basis }: Headroom): string {
  if (factor < MIN_HEADROOM)
    return l10n.t('The pool is sized for this load, with little room to grow.');
  return factor >= MAX_HEADROOM || basis === 'atLeast'
    ? l10n.t('That can carry at least {0} times this load.', formatFactor(factor))
    : l10n.t('The limit is about {0} times this load.', formatFactor(factor));
}

function describeTight(headroom: ResourceHeadroom): string {
  const { factor, basis } = headroom;
  const label = describeBottleneck(headroom);
  if (!isUnproven(basis)) {
    return factor < 1
      ? l10n.t('No headroom: restarting all clients would take over 10 minutes.')
      : l10n.t('{0}: almost no headroom.', label);
  }
  const share = percent(1 / factor, 2);
  return basis === 'assumed'
    ? l10n.t('{0}: this load takes {1} of what we assume that the servers can do.', label, share)
    : l10n.t('{0}: this load takes {1} of what the load test could confirm.', label, share);
}

function describeDuration(months: number, now?: number): string {
  if (months > MAX_MONTHS) return l10n.t('over {0} years', MAX_MONTHS / 12);
  if (months < 2) return l10n.t('less than 2 months');
  if (now === undefined) {
    return months < 24
      ? l10n.t('about {0} months', months)
      : l10n.t('about {0} years', Math.floor(months / 6) / 2);
  }
  const today = new Date(now);
  const end = new Date(today.getFullYear(), today.getMonth() + months);
  return l10n.t('until {0}', formatDate(end.getTime()).slice(0, 'YYYY-MM'.length));
}
