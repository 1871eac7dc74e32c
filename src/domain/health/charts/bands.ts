import { definePlanLimits, type PlanLimitId } from '../../capacity/ensemble/limitTable';
import type { PlanInput } from '../../capacity/inputs/inputFields';
import { targetUtilization } from '../../capacity/inputs/targets';
import type { Evaluation } from '../../capacity/plan/evaluate';
import type { ChartId } from './charts';

/** The planned range for a chart, in the chart's unit. */
export interface Band {
  readonly chart: ChartId;
  /** The planned range runs from `low` to `high`. */
  readonly low: number;
  readonly high: number;
  /** Above this, Health warns. */
  readonly limit?: number;
}

/** Relative variation in write cost between ensembles. */
const MODEL_ERROR = 0.3;

/**
 * Computes a plan's chart bands: ensemble-wide for charts that show totals, per server for the
 * rest.
 */
export function computeBands({ ensemble }: PlanInput, planned: Evaluation): Band[] {
  const { design, resources } = planned;
  const limits = definePlanLimits(ensemble, planned);
  // The factor by which the planned mix of requests can grow before it reaches the utilization goal.
  const room = targetUtilization(ensemble) / design.utilization;
  const upTo = (chart: ChartId, id: PlanLimitId, factor = Infinity): Band => {
    const { planned: high, bound } = limits[id];
    return { chart, low: 0, high, limit: Math.min(bound, factor * high) };
  };

  // Servers measure from request arrival, so subtract the client round trip.
  const write = Math.max(0, design.write.total - ensemble.clientRoundTripMs / 1000);
  const outstanding = resources.limits.find(({ name }) => name === 'limit.outstanding');
  const bands: Band[] = [
    upTo('writes', 'writes', room),
    upTo('reads', 'reads', room),
    { ...around('writeTime', write), limit: limits.writeTime.bound },
    { ...around('fsyncTime', design.fsync), high: limits.fsyncTime.bound },
    around('batch', design.write.log.batch),
    upTo('connections', 'sessions'),
    upTo('znodes', 'znodes'),
    upTo('dataBytes', 'dataBytes'),
  ];
  if (outstanding) {
    bands.push({ chart: 'outstanding', low: 0, high: outstanding.value, limit: outstanding.limit });
  }

  return bands.filter(({ high }) => high > 0);
}

const around = (chart: ChartId, value: number): Band => ({
  chart,
  low: value * (1 - MODEL_ERROR),
  high: value * (1 + MODEL_ERROR),
});
