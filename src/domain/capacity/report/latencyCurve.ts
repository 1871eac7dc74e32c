// Latency on the planned servers as the load grows: of the pool's requests if there is a pool, and
// otherwise of ZooKeeper's writes at the normal peak.

import * as l10n from '@vscode/l10n';
import { evenlySpaced } from '../../common/arithmetic';
import { significant } from '../../common/numbers';
import { isProblems } from '../../common/problem';
import { MAX_DRAWN_UTILIZATION } from '../ensemble/writeLatency';
import { evaluateGrown, MAX_HEADROOM } from '../plan/headroom';
import { type PoolChoice, poolState } from '../pool/sizing';
import { formatFactor } from './answer';
import type { PlanFacts } from './plan';
import type { ReportCurve } from './types';

const STEPS = 40;
const BISECTIONS = 12;
const MIN_FACTOR = 1e-3;
/** The curve goes at most this far past the headroom, even if the servers are still idle. */
const PAST_HEADROOM = 4;
/** The usual life of a server. */
const HORIZON_YEARS = 3;

interface LatencyModel extends Pick<ReportCurve, 'title' | 'note' | 'goal'> {
  readonly names: readonly string[];
  /** Returns the seconds for each name, or undefined if the load is too high to draw. */
  readonly at: (factor: number) => readonly number[] | undefined;
}

/** Samples the latency from half of today's load up to the highest load that the model covers. */
export function traceLatency(facts: PlanFacts): ReportCurve {
  const { pool } = facts.computed;
  const { names, at, ...rest } = pool ? modelPool(pool) : modelWrites(facts);
  const farthest = Math.min(MAX_HEADROOM, PAST_HEADROOM * (facts.plan.headroom?.factor ?? 1));
  const last = findLastFactor(at, farthest);
  const spaced = evenlySpaced(Math.log(Math.min(0.5, last / 4)), Math.log(last), STEPS).map(
    Math.exp,
  );
  const points = [...new Set([1, ...spaced.slice(0, -1), last])]
    .sort((a, b) => a - b)
    .flatMap((factor) => {
      const seconds = at(factor);
      return seconds?.every(Number.isFinite) ? [{ factor, seconds }] : [];
    });
  return {
    ...rest,
    factors: points.map(({ factor }) => factor),
    lines: names.map((name, line) => ({
      name,
      seconds: points.map(({ seconds }) => seconds[line] ?? NaN),
    })),
    marks: listMarks(facts).filter(({ factor }) => factor <= farthest),
  };
}

function findLastFactor(at: LatencyModel['at'], farthest: number): number {
  if (at(farthest)) return farthest;
  let [low, high] = [MIN_FACTOR, farthest];
  for (let step = 0; step < BISECTIONS; step++) {
    const middle = Math.sqrt(low * high);
    if (at(middle)) low = middle;
    else high = middle;
  }
  return low;
}

const modelWrites = ({ input, computed }: PlanFacts): LatencyModel => ({
  title: l10n.t('Write latency as the load grows'),
  note: l10n.t('estimated, at the normal peak'),
  names: [l10n.t('median'), 'p99'],
  at: (factor) => {
    const grown = evaluateGrown(input, computed, factor);
    if (isProblems(grown) || grown.shape.utilization > MAX_DRAWN_UTILIZATION) return undefined;
    return [grown.shape.write.median, grown.shape.write.p99];
  },
});

/** Closer to saturation, the response time would dwarf the rest of the curve. */
const MAX_POOL_UTILIZATION = 0.9;

/** Models the busiest server after the planned failures. */
const modelPool = ({ load, size }: PoolChoice): LatencyModel => ({
  title: l10n.t('Pool response time as the load grows'),
  note: l10n.t('estimated, after the planned failures'),
  names: [l10n.t('median'), `p${significant(100 * load.percentile, 6)}`],
  goal: load.response,
  at: (factor) => {
    const state = poolState({ ...load, lambda: factor * load.lambda }, size.survivors);
    if (state.utilization > MAX_POOL_UTILIZATION) return undefined;
    return [state.quantile(0.5), state.quantile(load.percentile)];
  },
});

function listMarks({ input, plan: { headroom } }: PlanFacts): ReportCurve['marks'] {
  const { growthPerYear } = input.ensemble;
  const marks = [{ factor: 1, text: l10n.t('today'), isLimit: false }];
  if (growthPerYear > 0) {
    const factor = (1 + growthPerYear) ** HORIZON_YEARS;
    marks.push({ factor, text: l10n.t('in {0} years', HORIZON_YEARS), isLimit: false });
  }
  if (headroom && headroom.factor < MAX_HEADROOM) {
    const { factor } = headroom;
    marks.push({ factor, text: l10n.t('headroom {0}×', formatFactor(factor)), isLimit: true });
  }
  return marks.sort((a, b) => a.factor - b.factor);
}
