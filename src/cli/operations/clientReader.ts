import * as l10n from '../../base/l10n';
import { parseQuantity, SECONDS } from '../../domain/common/quantity';
import { ClientReader } from '../../services/operations/balance/clientReader';
import type { ZkClient } from '../../zk/api/client';
import { UsageError } from '../shared/command';
import {
  createSampler,
  type Ensemble,
  type EnsembleValues,
  requireSharedPortIfNeeded,
  withEnsemble,
} from '../shared/ensemble';

/** `--for` of `zkw top` and `zkw rebalance`. */
export const DURATION_OPTION = {
  for: {
    type: 'string',
    value: 'time',
    default: '10s',
    help: l10n.t('how long to measure request rates'),
  },
} as const;

/**
 * Parses `--for` into milliseconds.
 * @throws UsageError unless it is between one second and one hour
 */
export function parseDuration(text: string): number {
  const seconds = parseQuantity(text, { ...SECONDS, bare: 's' }) ?? 0;
  if (seconds >= 1 && seconds <= 3600) return 1000 * seconds;
  throw new UsageError(l10n.t('--for takes a time between 1s and 1h'));
}

/** Connects to the ensemble and runs `task` with a reader for its clients. */
export function withClientReader<T>(
  connection: string,
  values: EnsembleValues,
  task: (reader: ClientReader, client: ZkClient, ensemble: Ensemble) => Promise<T>,
): Promise<T> {
  return withEnsemble(connection, values, async (client, ensemble) => {
    requireSharedPortIfNeeded(ensemble);
    const { connectString, route } = ensemble;
    const sampler = createSampler(
      { connectString, ...route },
      client,
      ensemble.clientOptions,
      ensemble.saved,
    );
    try {
      return await task(new ClientReader(sampler), client, ensemble);
    } finally {
      sampler.dispose();
    }
  });
}
