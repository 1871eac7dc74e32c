// A plan's machines are ordered for its horizon, so the limits in its files must last as long.

import { isProblems } from '../../common/problem';
import { withHeadroom } from '../ensemble/limitTable';
import type { PlanInput } from '../inputs/inputFields';
import type { Evaluation } from './evaluate';
import { MAX_HEADROOM } from './growth';
import { evaluateGrown } from './headroom';
import { horizonOf } from './horizon';

/** The limits that cost nothing until they are used, and that no client has to share. */
const RAISABLE = ['maxClientCnxns', 'openFiles'] as const;

/**
 * Raises the limits that are enough today, but not at the horizon. One that is too low today stays,
 * as a goal that the plan misses. Returns the same input if nothing changes.
 */
export function withLastingLimits(input: PlanInput, planned: Evaluation): PlanInput {
  const horizon = horizonOf(input.ensemble);
  const grown = horizon && evaluateGrown(input, planned, Math.min(MAX_HEADROOM, horizon.factor));
  if (!grown || isProblems(grown)) return input;

  const raised = RAISABLE.flatMap((key) => {
    const findMissed = ({ goals }: Evaluation) =>
      goals.find((goal) => goal.input === `ensemble.${key}` && !goal.isMet);
    const missed = findMissed(grown);
    return missed && !findMissed(planned) ? [[key, withHeadroom(missed.value)] as const] : [];
  });
  if (raised.length === 0) return input;
  return { ...input, ensemble: { ...input.ensemble, ...Object.fromEntries(raised) } };
}
