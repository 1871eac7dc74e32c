import * as l10n from '@vscode/l10n';
import { short, significant } from '../../common/numbers';
import { calibrateCosts, DEFAULT_COSTS, writeThroughput } from '../inputs/costs';
import type { InputChange } from './edit';

/** Requests per second that real servers handled at saturation. `at` is in milliseconds since the epoch. */
export interface Throughput {
  readonly at: number;
  readonly reads: number;
  readonly writes: number;
  readonly servers: number;
  /** Whether the generator was the bottleneck, so that the servers may handle more. */
  readonly isLowerBound?: boolean;
}

/** The ensemble that `measuredWritesPerSecond` refers to. */
const THREE_VOTERS = { voters: 3, observers: 0, leaderServes: true };

/**
 * Converts a load test on real servers to plan inputs. Servers on this machine say nothing about
 * the planned hardware, so their results must never come here.
 */
export function throughputInputs(test: Throughput): InputChange[] {
  const { at, reads, writes, servers, isLowerBound } = test;
  const costs = calibrateCosts(DEFAULT_COSTS, { writes: { voters: servers, perSecond: writes } });
  const time = new Date(at).toISOString().slice(0, 16).replace('T', ' ');
  const caveat = isLowerBound ? '; a lower bound, because the generator was saturated' : '';
  const from = `load test on ${servers} real servers, ${time} UTC${caveat}`;
  return [
    {
      path: ['ensemble', 'measuredReadsPerServerPerSecond'],
      value: significant(reads / servers),
      from,
    },
    {
      path: ['ensemble', 'measuredWritesPerSecond'],
      value: significant(writeThroughput(costs, THREE_VOTERS)),
      from,
    },
  ];
}

/** Summarizes a load test on real servers. No server is stopped, so the rest is an estimate. */
export function describeThroughput({ reads, writes, servers, isLowerBound }: Throughput): string {
  return [
    l10n.t('Measured: {0} reads/s or {1} writes/s.', short(reads), short(writes)),
    servers > 2 &&
      l10n.t(
        'Estimated with one server down: {0} reads/s.',
        short((reads * (servers - 1)) / servers),
      ),
    isLowerBound && l10n.t('Limited by this machine; the servers may be faster.'),
  ]
    .filter(Boolean)
    .join(' ');
}
