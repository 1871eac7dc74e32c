import * as l10n from '@vscode/l10n';
import { capitalize } from '../../common/language';
import { percent, short } from '../../common/numbers';
import { type Problem, problem } from '../../common/problem';
import {
  type Costs,
  readThroughput,
  type Topology,
  writeThroughput,
} from '../inputs/hardware/throughput';

interface Rates {
  readonly reads: number;
  readonly writes: number;
}

/** A load that the ensemble can't handle with any number of observers. Rates are per second. */
export interface Saturation {
  /** Includes pings. */
  readonly reads: number;
  readonly writes: number;
  readonly costs: Costs;
  readonly utilizationGoal: number;
}

/**
 * Explains why no shape can handle the load, based on the shape that comes closest. The advice
 * is about the workload; `findNearestPlan` tries the other inputs. `shapes` must not be empty.
 */
export function explainSaturation(demand: Saturation, shapes: readonly Topology[]): Problem {
  const { reads, writes, costs, utilizationGoal } = demand;
  const utilizationOf = (shape: Topology): Rates => ({
    reads: reads / readThroughput(costs, shape),
    writes: writes / writeThroughput(costs, shape),
  });
  const [best] = shapes
    .map((shape) => ({ shape, busy: utilizationOf(shape) }))
    .sort((a, b) => sumOf(a.busy) - sumOf(b.busy));
  if (best === undefined) throw new RangeError('No shape was given.');
  const { shape, busy } = best;
  const facts = l10n.t(
    "With {0}, {1} writes/s use {2} of the ensemble's capacity, and {3} reads/s, including pings, use {4}. The goal is at most {5}.",
    serversText(shape),
    short(writes),
    percent(busy.writes),
    short(reads),
    percent(busy.reads),
    percent(utilizationGoal),
  );
  const writeRoom = Math.max(
    ...shapes.map(
      (candidate) =>
        (utilizationGoal - utilizationOf(candidate).reads) * writeThroughput(costs, candidate),
    ),
  );
  const writesBind = busy.writes > busy.reads;
  const remedies = [
    ...(writesBind && writeRoom >= 1
      ? [l10n.t('write at most {0}/s', short(roundDown(writeRoom)))]
      : []),
    ...(!writesBind ? [l10n.t('cache in the clients')] : []),
    writesBind
      ? l10n.t('split the data across several ensembles (more servers do not write faster)')
      : l10n.t('split the data across several ensembles'),
  ];
  return problem(
    'ensembleSaturated',
    'ensemble.utilizationGoal',
    `${facts} ${joinAlternatives(remedies)}`,
  );
}

const sumOf = ({ reads, writes }: Rates): number => reads + writes;

function serversText({ voters, observers }: Topology): string {
  const voting = voters === 1 ? l10n.t('1 voter') : l10n.t('{0} voters', voters);
  if (observers === 0) return voting;
  return l10n.t(
    '{0} and {1}',
    voting,
    observers === 1 ? l10n.t('1 observer') : l10n.t('{0} observers', observers),
  );
}

/** Rounds down to the three significant digits that `short` displays. */
function roundDown(value: number): number {
  const unit = 10 ** (Math.floor(Math.log10(value)) - 2);
  return Math.floor(value / unit) * unit;
}

/** Joins alternative remedies into one sentence. */
function joinAlternatives(remedies: readonly string[]): string {
  const last = remedies.at(-1) ?? '';
  const others = remedies.slice(0, -1);
  const text = others.length === 0 ? last : l10n.t('{0}, or {1}', others.join(', '), last);
  return l10n.t('{0}.', capitalize(text));
}
