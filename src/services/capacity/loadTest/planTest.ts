// Turns a plan into a load test, and compares the outcome with the plan.

import * as l10n from '../../../base/l10n';
import { COMMIT_LOG_COUNT } from '../../../domain/capacity/ensemble/heap';
import { requestMixOf } from '../../../domain/capacity/load/zooKeeperLoad';
import {
  countTestedWatchers,
  describeTestedServers,
  findRescaledTest,
} from '../../../domain/capacity/plan/calibration';
import { evaluateGrown } from '../../../domain/capacity/plan/headroom';
import { type EvaluatedPlan, evaluatePlanText } from '../../../domain/capacity/report/plan';
import { sentences } from '../../../domain/common/joinText';
import { formatNumber, significant } from '../../../domain/common/numbers';
import { isProblems } from '../../../domain/common/problem';
import { describeCommitLog } from '../../znodes/changes/commitLog';
import { MAX_LOAD_VALUE_BYTES, USUAL_LOAD } from './loadZnodes';
import type { SteppedOutcome, SteppedTest } from './runSteps';
import { findKneeSteps } from './steps';

const SECONDS = 150;
/** The test's znodes must fit beside the data that the servers already hold. */
const MAX_DATA_BYTES = 10e6;

/**
 * Reads the plan for a load test.
 * @returns a message if the plan is invalid or infeasible, or has no requests
 */
export function readTestedPlan(name: string, text: string): EvaluatedPlan | string {
  const evaluated = evaluatePlanText(text);
  if (isProblems(evaluated)) {
    return l10n.t('{0} is not a feasible plan: {1}', name, evaluated[0]?.message ?? '');
  }

  const { readsPerSecond, writesPerSecond } = requestMixOf(evaluated.computed.load);
  if (readsPerSecond + writesPerSecond > 0) return evaluated;
  return l10n.t('{0} has no reads or writes to test. Enter its load first.', name);
}

/** Returns a test with the plan's mix, sizes and watchers per write. */
export function designSteppedTest(
  { input, computed: { load } }: EvaluatedPlan,
  sessions = USUAL_LOAD.sessions,
): SteppedTest {
  const planned = requestMixOf(load);
  const readBytes = Math.min(MAX_LOAD_VALUE_BYTES, planned.readBytes);
  const writeBytes = Math.min(MAX_LOAD_VALUE_BYTES, planned.writeBytes);
  const znodes = Math.min(USUAL_LOAD.znodes, Math.floor(MAX_DATA_BYTES / (readBytes + writeBytes)));
  const watchers = Math.min(sessions, countTestedWatchers(load));
  return {
    ...USUAL_LOAD,
    mix: { ...planned, readBytes, writeBytes },
    writeGoalMs: input.ensemble.writeGoalMs,
    seconds: SECONDS,
    sessions,
    znodes,
    watches: Math.round(znodes * watchers),
    sizeBytes: Math.round(writeBytes),
    readBytes: Math.round(readBytes),
  };
}

/** Returns a warning if the test's writes are large enough to fill a small heap. */
export const warnOfLargeWrites = ({ mix, sizeBytes }: SteppedTest): string[] =>
  mix.writesPerSecond > 0
    ? describeCommitLog(Array.from({ length: COMMIT_LOG_COUNT }, () => sizeBytes))
    : [];

/** Returns the planned write latency at a multiple of the load, unless that overloads the plan. */
export function plannedWriteLatency({ input, computed }: EvaluatedPlan, multiple: number) {
  const grown = evaluateGrown(input, computed, multiple);
  if (isProblems(grown) || !Number.isFinite(grown.design.write.total)) return undefined;

  const { total, median, p99 } = grown.design.write;
  const toMs = (seconds: number): number => significant(1000 * seconds);
  return { meanMs: toMs(total), p50Ms: toMs(median), p99Ms: toMs(p99) };
}

/** Says what the servers handled, what ended the test, and how the latency compares to the plan. */
export function describeSteppedOutcome(evaluated: EvaluatedPlan, outcome: SteppedOutcome): string {
  const measured = outcome.loadTest?.points.find(({ multiple }) => multiple === 1);
  const { topology } = evaluated.computed.design;
  const rescaled = findRescaledTest({ test: outcome.loadTest, topology });
  const planned = measured && plannedWriteLatency(evaluated, 1);
  return sentences(
    describeMultiple(outcome),
    describeEnd(outcome, evaluated.input.ensemble.writeGoalMs),
    planned &&
      l10n.t(
        'Median write time at 1×: {0} ms measured, {1} ms planned.',
        formatNumber(measured.medianMs),
        formatNumber(planned.p50Ms),
      ),
    rescaled &&
      l10n.t(
        'The test ran on {0}, so the result for the planned {1} is an estimate.',
        describeTestedServers(rescaled),
        describeTestedServers(topology),
      ),
  );
}

function describeMultiple({ loadTest, steps }: SteppedOutcome): string {
  if (!loadTest) return l10n.t('The load test did not finish, so its result was not saved.');
  if (!findKneeSteps(steps).passed) return l10n.t('The servers failed even the lowest step.');
  return loadTest.isLowerBound
    ? l10n.t('The servers handled at least {0}× the planned load.', formatNumber(loadTest.multiple))
    : l10n.t('The servers handled {0}× the planned load.', formatNumber(loadTest.multiple));
}

function describeEnd({ steps, endedBy }: SteppedOutcome, writeGoalMs: number): string {
  const multiple = formatNumber(findKneeSteps(steps).failed?.multiple ?? 0);
  switch (endedBy) {
    case 'fellBehind':
      return l10n.t('At {0}×, they fell behind.', multiple);
    case 'missedGoal':
      return l10n.t(
        'At {0}×, they missed the write goal of {1} ms.',
        multiple,
        formatNumber(writeGoalMs),
      );
    case 'generatorLimit':
      return l10n.t('The test was limited by this machine, so the servers may be faster.');
    case 'logLimit':
      return l10n.t('The test reached its transaction log limit.');
    case 'timeLimit':
      return l10n.t('The test reached its time limit.');
  }
}
