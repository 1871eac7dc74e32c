import { findPreset } from '../placement/presets';
import type { RingFacts } from '../ringFacts';

/** Whether the other servers take over a dead server's requests. */
export interface Failover {
  /**
   * - `certain` and `none`: the source of the servers says that they do, or that they don't.
   * - `unconfirmed`: the source is a program's configuration file, which doesn't show that the
   *   `condition` is met. For example, HAProxy fails over only with health checks.
   * - `assumed`: nothing says either way, as with a plain list of servers.
   */
  readonly kind: 'certain' | 'none' | 'assumed' | 'unconfirmed';
  /** The setting that an assumed or unconfirmed failover needs, as a sentence. */
  readonly condition?: string | undefined;
  /** See `PoolRing.hasCustomCheck`. */
  readonly hasCustomCheck?: boolean | undefined;
}

/** Decides whether the servers of a source fail over, if keys are placed with this preset. */
export function decideFailover(
  { failsOver, hasCustomCheck, isPool: isFromConfigFile, program }: Partial<RingFacts>,
  preset: string,
): Failover {
  if (failsOver !== undefined) return { kind: failsOver ? 'certain' : 'none', hasCustomCheck };

  // The failover condition depends on the program. A preset that doesn't hash, such as round robin,
  // is shared by all programs, so the condition then comes from the program's hashing preset.
  const programPreset = program?.hashingAlternative?.preset ?? preset;
  const condition = findPreset(programPreset)?.failover;
  return {
    kind: isFromConfigFile && condition ? 'unconfirmed' : 'assumed',
    condition,
    hasCustomCheck,
  };
}
