import * as l10n from '../../../base/l10n';
import { sentences } from '../../common/joinText';
import { formatNumber } from '../../common/numbers';

/** Requests per second that real servers handled at saturation. `at` is in milliseconds since the epoch. */
export interface Throughput {
  readonly at: number;
  readonly reads: number;
  readonly writes: number;
  readonly servers: number;
  /** Whether the generator was the bottleneck, so that the servers may handle more. */
  readonly isLowerBound?: boolean;
}

/** Summarizes a load test on real servers. No server is stopped, so the rest is an estimate. */
export function describeThroughput({ reads, writes, servers, isLowerBound }: Throughput): string {
  return sentences(
    l10n.t('Measured: {0} reads/s or {1} writes/s.', formatNumber(reads), formatNumber(writes)),
    servers > 2 &&
      l10n.t(
        'Estimated with one server down: {0} reads/s.',
        formatNumber((reads * (servers - 1)) / servers),
      ),
    isLowerBound && l10n.t('The test was limited by this machine, so the servers may be faster.'),
  );
}
