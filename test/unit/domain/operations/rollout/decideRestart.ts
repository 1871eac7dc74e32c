import type { EnsembleSample } from '../../../../../src/domain/health/monitoring/ensembleSample';
import {
  decideStep,
  listSkipped,
  type RolloutDecision,
} from '../../../../../src/domain/operations/rollout/decide';
import {
  modelLatest,
  readCurrentMembership,
  readState,
  rolloutIdOf,
} from '../../../../../src/domain/operations/rollout/liveState';

/**
 * Asks `decideStep` for the first step of a restart.
 * @param address the server to restart. Omit it for a rolling restart
 */
export function decideRestart(
  samples: readonly EnsembleSample[],
  address?: string,
  fileless?: readonly string[],
): RolloutDecision {
  const model = modelLatest(samples);
  const membership = readCurrentMembership(model);
  const named = model.servers.find((server) => server.address === address);
  const state = readState(samples).map((server) => ({
    ...server,
    isStale: address === undefined || (named !== undefined && rolloutIdOf(named) === server.id),
  }));
  const goal = {
    membership,
    method: 'restarts',
    skipped: listSkipped(state, model, membership),
  } as const;
  return decideStep({ samples, state, goal, startable: [], fileless });
}
