import * as l10n from '../../../base/l10n';
import { valueText } from '../../common/numbers';
import { isProblems } from '../../common/problem';
import { requestMixOf } from '../load/zooKeeperLoad';
import { describeTestedServers, findRescaledTest, requestRateOf } from '../plan/calibration';
import { evaluateGrown } from '../plan/headroom';
import { labelEnsemble } from '../plan/labels';
import type { EvaluatedPlan } from './plan';
import type { ReportLatency } from './types';

/** A step this close to the plan's load counts as a measurement of it. */
const NEAR = 0.25;

const formatLatency = (seconds: number): string => valueText(seconds, 's', 2);

/** Describes the write latency at the normal peak: measured on the planned servers, or else estimated. */
export function describeLatency(evaluated: EvaluatedPlan): ReportLatency {
  const { design } = evaluated.computed;
  const { total, network, commit, pipeline } = design.write;
  const points = listPoints(evaluated);
  const [today] = points
    .filter(({ factor }) => Math.abs(factor - 1) <= NEAR)
    .sort((a, b) => Math.abs(a.factor - 1) - Math.abs(b.factor - 1));
  const rescaled = findRescaledTest(design);
  const summarize = (): string => {
    const estimate = l10n.t('mean {0}, estimated', formatLatency(total));
    if (!today) return estimate;

    const median = formatLatency(today.median);
    return rescaled
      ? l10n.t('{0}; the median on {1} was {2}', estimate, describeTestedServers(rescaled), median)
      : l10n.t('median {0}, p99 {1}, measured at this load', median, formatLatency(today.p99));
  };

  return {
    title: labelEnsemble(evaluated.computed, l10n.t('Write latency')),
    summary: summarize(),
    explanation: l10n.t(
      'The estimate is {0} of round trips, {1} for a majority to log the write, and {2} of processing. It leaves out pauses and snapshots.',
      ...[network, commit, pipeline].map(formatLatency),
    ),
    points: rescaled ? [] : points,
  };
}

function listPoints({ input, computed }: EvaluatedPlan): ReportLatency['points'] {
  const loadTest = computed.design.test;
  if (!loadTest) return [];

  const scale = requestRateOf(loadTest.mix) / requestRateOf(requestMixOf(computed.load));
  return loadTest.points
    .toSorted((a, b) => a.multiple - b.multiple)
    .map(({ multiple, medianMs, p99Ms }) => {
      const factor = multiple * scale;
      const grown = evaluateGrown(input, computed, factor);
      const estimate = isProblems(grown) ? NaN : grown.design.write.median;
      return { factor, median: medianMs / 1000, p99: p99Ms / 1000, estimate };
    });
}
