import * as l10n from '@vscode/l10n';
import { sum } from '../../common/arithmetic';
import { short } from '../../common/numbers';
import { isProblems, type Problem, problem, type Result } from '../../common/problem';
import { MAX_VOTERS, tolerated } from '../../common/quorum';
import type { PlanNote } from '../result';
import { atLeast, binomial, convolve, type Pmf } from './binomial';

/** Failure probabilities of servers and zones, each 0–1. */
export interface FailureRates {
  readonly serverDown: number;
  readonly zoneDown: number;
  /** Fraction of server failures that hit all servers simultaneously. */
  readonly commonCause: number;
}

/** A layout (voters per zone, largest zone first) and its availability. */
export interface LayoutOutcome {
  readonly layout: readonly number[];
  readonly voters: number;
  /** The number of server failures that the ensemble tolerates. */
  readonly tolerated: number;
  readonly survivesAnyZone: boolean;
  readonly unavailability: number;
  readonly minutesAYear: number;
}

/** Computes the availability of a layout, which must have at least one voter. */
export function evaluateLayout(layout: readonly number[], rates: FailureRates): LayoutOutcome {
  const voters = sum(layout);
  const unavailability = withCommonCause(rates.serverDown, rates.commonCause, (serverDown) =>
    zonesUnavailability(layout, serverDown, rates.zoneDown),
  );
  return {
    layout,
    voters,
    tolerated: tolerated(voters),
    survivesAnyZone: Math.max(...layout) <= tolerated(voters),
    unavailability,
    minutesAYear: unavailability * YEAR_MINUTES,
  };
}

/** Lists every way to distribute the voters across at most `zones` zones, most available first. */
export function enumerateLayouts(
  voters: number,
  zones: number,
  rates: FailureRates,
): LayoutOutcome[] {
  return [...partitions(voters, zones, voters)]
    .map((layout) => evaluateLayout(layout, rates))
    .sort((a, b) => a.unavailability - b.unavailability);
}

/** Distributes voters across zones as evenly as possible, largest zone first. */
export function evenLayout(voters: number, zones: number): number[] {
  const used = Math.min(zones, voters);
  return Array.from({ length: used }, (_, i) => Math.ceil((voters - i) / used));
}

function* partitions(sum: number, parts: number, largest: number): Generator<number[]> {
  if (sum === 0) yield [];
  if (sum === 0 || parts === 0) return;
  for (let first = Math.min(sum, largest); first * parts >= sum; first--) {
    for (const rest of partitions(sum - first, parts - 1, first)) yield [first, ...rest];
  }
}

/** Assigns zones to voters round-robin. The layout 2, 2, 1 gives zones 1, 2, 3, 1, 2. */
export function assignZones(layout: readonly number[]): number[] {
  const left = [...layout];
  const zones: number[] = [];
  while (left.some((count) => count > 0)) {
    left.forEach((count, zone) => {
      if (count === 0) return;
      left[zone] = count - 1;
      zones.push(zone + 1);
    });
  }
  return zones;
}

/** Hours in an average year of 365.25 days. */
export const HOURS_PER_YEAR = 8766;
export const YEAR_MINUTES = 60 * HOURS_PER_YEAR;

/**
 * Returns the probability that the ensemble has no quorum, allowing for whole-zone failures.
 * @param layout the number of voters in each zone
 * @param serverDown the probability that a server is down while its zone is up
 * @param zoneDown the probability that a zone is down
 */
export function zonesUnavailability(
  layout: readonly number[],
  serverDown: number,
  zoneDown: number,
): number {
  const voters = sum(layout);
  const down = layout.reduce<Pmf>(
    (sum, count) => convolve(sum, downInZone(count, serverDown, zoneDown)),
    [1],
  );
  return atLeast(down, tolerated(voters) + 1);
}

function downInZone(voters: number, serverDown: number, zoneDown: number): Pmf {
  return binomial(voters, serverDown).map(
    (p, down) => (1 - zoneDown) * p + (down === voters ? zoneDown : 0),
  );
}

/**
 * Applies the β-factor model: a fraction `commonCause` of server failures hits all servers
 * simultaneously (a bad release, config or certificate). `independent` computes the unavailability
 * caused by the remaining, independent failures.
 */
export function withCommonCause(
  serverDown: number,
  commonCause: number,
  independent: (serverDown: number) => number,
): number {
  const together = commonCause * serverDown;
  return together + (1 - together) * independent((1 - commonCause) * serverDown);
}

/** The requirements that a layout must meet. */
interface LayoutGoal {
  readonly zones: number;
  readonly survivesAnyZone: boolean;
  /** A fixed voter count. If omitted, the smallest count that meets `minutesAYear` is used. */
  readonly voters?: number;
  /** Maximum minutes per year without a quorum. */
  readonly minutesAYear: number;
}

/**
 * Finds the best layout with the smallest odd voter count that meets the goal. If there is none,
 * returns problems that explain why.
 */
export function planLayout(goal: LayoutGoal, rates: FailureRates): Result<LayoutOutcome> {
  const problems = validateGoal(goal);
  if (problems.length > 0) return problems;
  let nearest: LayoutOutcome | undefined;
  for (let voters = goal.voters ?? 1; voters <= (goal.voters ?? MAX_VOTERS); voters += 2) {
    const all = enumerateLayouts(voters, goal.zones, rates);
    const best = all.find(({ survivesAnyZone }) => survivesAnyZone || !goal.survivesAnyZone);
    if (best && best.minutesAYear <= goal.minutesAYear) return best;
    if (best && best.minutesAYear < (nearest?.minutesAYear ?? Infinity)) nearest = best;
  }
  const { voters, ...others } = goal;
  if (voters === undefined || !nearest) return [explainUnreachableGoal(goal, rates, nearest)];
  // The goal is still reachable if a different voter count meets it.
  const better = planLayout(others, rates);
  if (isProblems(better)) return better;
  return [problem('tooFewVoters', 'ensemble.voters', describeBetterLayout(better, nearest))];
}

function validateGoal({ zones, survivesAnyZone, voters }: LayoutGoal): Problem[] {
  const problems: Problem[] = [];
  if (voters === 2 || (voters === 1 && survivesAnyZone)) {
    problems.push(problem('noFaultTolerance', 'ensemble.voters', describeNoFaultTolerance(voters)));
  } else if (voters !== undefined && voters % 2 === 0) {
    const message = l10n.t(
      '{0} voters survive no more failures than {1}. Use {1} or {2}.',
      ...[voters, voters - 1, voters + 1],
    );
    problems.push(problem('evenVoters', 'ensemble.voters', message));
  }
  if (survivesAnyZone && zones < 3) {
    problems.push(problem('tooFewZones', 'ensemble.zones', describeTwoZones()));
  }
  return problems;
}

function explainUnreachableGoal(
  { minutesAYear, zones }: LayoutGoal,
  rates: FailureRates,
  nearest: LayoutOutcome | undefined,
): Problem {
  const best = nearest ?? evaluateLayout(evenLayout(3, zones), rates);
  const message = l10n.t(
    'No layout meets the outage goal of {0} min/year: the best is without a quorum for {1} min/year.',
    minutesAYear,
    short(best.minutesAYear),
  );
  return problem('availabilityOutOfReach', 'ensemble.outageGoalMinutesPerYear', message);
}

/**
 * Returns advice on a layout that `planLayout` chose, given as voters per zone. No suggestion
 * results in more than `maxMinutes` per year without a quorum.
 */
export function reviewLayout(
  layout: readonly number[],
  rates: FailureRates,
  maxMinutes = Infinity,
): PlanNote[] {
  const now = evaluateLayout(layout, rates);
  const message = describeNoFaultTolerance(now.voters);
  const notes = [
    now.tolerated === 0 ? { code: 'noFaultTolerance', message } : undefined,
    zoneNote(now),
    tooManyNote(now, rates, maxMinutes),
  ];
  return notes.filter((note) => note !== undefined);
}

/** Explains that one or two voters cannot survive a failure. */
const describeNoFaultTolerance = (voters: number): string =>
  voters === 1
    ? l10n.t('One voter cannot survive a failure. Use 3.')
    : l10n.t('Two voters cannot survive a failure. Use 3.');

/** Explains that no layout in two zones survives the loss of either. */
const describeTwoZones = (): string =>
  l10n.t('With two zones, losing the larger one stops the ensemble. Put a voter in a third zone.');

function zoneNote({ layout, voters, survivesAnyZone }: LayoutOutcome): PlanNote | undefined {
  if (survivesAnyZone || layout.length === 1) return undefined;
  if (layout.length === 2) return { code: 'twoZones', message: describeTwoZones() };
  const better = evenLayout(Math.max(3, voters), layout.length).join(', ');
  const message = l10n.t(
    'Losing the zone with {0} of {1} voters stops the ensemble. Spread them as {2}.',
    Math.max(...layout),
    voters,
    better,
  );
  return { code: 'zoneHoldsMajority', message };
}

/** Describes how much downtime a better layout would save. */
const describeBetterLayout = (better: LayoutOutcome, now: LayoutOutcome): string =>
  l10n.t(
    'With {0} voters by zone, the ensemble is unavailable {1} minutes a year instead of {2}.',
    better.layout.join(', '),
    short(better.minutesAYear),
    short(now.minutesAYear),
  );

function tooManyNote(
  now: LayoutOutcome,
  rates: FailureRates,
  maxMinutes: number,
): PlanNote | undefined {
  if (now.voters <= 3) return undefined;
  const fewer = evaluateLayout(evenLayout(now.voters - 2, now.layout.length), rates);
  if (fewer.minutesAYear > Math.min(1.05 * now.minutesAYear, maxMinutes)) return undefined;
  const message = l10n.t(
    '{0} voters ({1} by zone) are just as available ({2} and {3} minutes of downtime per year) and write faster.',
    fewer.voters,
    fewer.layout.join(', '),
    short(fewer.minutesAYear),
    short(now.minutesAYear),
  );
  return { code: 'tooManyVoters', message };
}
