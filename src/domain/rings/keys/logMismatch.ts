import * as l10n from '../../../base/l10n';
import { sumOf } from '../../common/arithmetic';
import { percent } from '../../common/numbers';
import { displayName } from '../../znodes/displayName';
import { nameAt } from '../placement/members';
import type { Placement } from '../placement/placement';

/** The name of each server in a log, with the number of requests that it took. */
export type LoggedServers = readonly (readonly [name: string, requests: number])[];

/** A server's fraction of the requests, in the log and by the placement. */
export interface LogMismatch {
  readonly name: string;
  readonly real: number;
  readonly computed: number;
}

/** A few retried requests go to other servers without changing the answer. */
const MAX_STRAY_SHARE = 0.01;

/**
 * If a log's servers contradict the placement, returns the one that differs most.
 * @param loadOf the computed fraction of the requests, by index into the placement's servers
 */
export function findLogMismatch(
  logged: LoggedServers,
  placement: Placement,
  loadOf: (server: number) => number,
): LogMismatch | undefined {
  const total = sumOf(logged, ([, requests]) => requests);
  if (total === 0) return undefined;

  const taken = new Map(logged);
  const loads = new Map(placement.servers.map((_, i) => [nameAt(placement, i), loadOf(i)]));
  const rows = [...new Set([...taken.keys(), ...loads.keys()])].map((name) => {
    const real = (taken.get(name) ?? 0) / total;
    const computed = loads.get(name) ?? 0;
    return { name, real, computed, gap: Math.abs(real - computed) };
  });
  // Each stray request counts twice: where it went, and where it is missing.
  if (sumOf(rows, ({ gap }) => gap) / 2 <= MAX_STRAY_SHARE) return undefined;
  return rows.reduce((a, b) => (b.gap > a.gap + 1e-9 ? b : a));
}

/** Returns the finding, without a period, and what to check. */
export function describeLogMismatch({ name, real, computed }: LogMismatch): [string, string] {
  return [
    l10n.t(
      'The log shows {0} with {1} of the requests, not the computed {2}',
      displayName(name, 80),
      percent(real, 3),
      percent(computed, 3),
    ),
    l10n.t(
      'The computed figures don’t describe this traffic. Check for a server that was down, sticky sessions or a changed configuration.',
    ),
  ];
}
