import type { RolloutProgress } from '../../../domain/operations/rollout/progress';
import type { RolloutGoal, RolloutStep } from '../../../domain/rollout/state';
import type { KnownServer } from '../../../zk/admin/dynamicConfig';
import type { HostPort } from '../../../zk/api/connectString';
import type { ReadOptions } from '../../health/monitor/readServer';
import type { EnsembleSampler } from '../../health/monitor/sampler';
import type { ServerChange } from './driver';

/** A server that serves clients now, and the means to query it, as with `readConf`. */
export interface LiveServer {
  readonly id: number;
  readonly server: KnownServer;
  readonly admin: EnsembleSampler['admin'];
  readonly readOptions: ReadOptions;
}

/** The end state of a rollout. `restartTarget` returns the one for a plain restart. */
export interface RolloutTarget {
  /** Identifies the end state. Only a rollout with the same key resumes an interrupted one. */
  readonly key: string;
  /** Undefined keeps the current members. */
  readonly goal?: RolloutGoal | undefined;
  /** Limits a plain restart to these servers, by ID, host or address. They may also be started. */
  readonly only?: readonly string[] | undefined;
  /** The servers of the goal. Only those that no member lists yet are taken from here. */
  readonly addresses?: readonly { id: number; host: string; client: HostPort }[] | undefined;
  /** The servers whose addresses come from the user's files. A preview takes them to be down. */
  readonly unconfirmed?: readonly number[] | undefined;
  /** How the goal falls short of the plan, in localized sentences. The outcome repeats it. */
  readonly shortfall?: readonly string[] | undefined;
  /** Contacts those servers once the user has agreed. Returns refusals, in localized sentences. */
  checkNewServers?(): Promise<readonly string[]>;
  /**
   * Checks a server's live settings, apart from its list. It is called again after a restart.
   * Undefined means that they can't show it, so the server is restarted once.
   */
  isStale?(server: LiveServer): Promise<boolean | undefined>;
  /** Returns what changes in the server's files. It is called just before each step. */
  prepareStep?(step: RolloutStep): Promise<ServerChange | undefined>;
  /** Commits `step.list`, with a version check. */
  reconfig?(step: Extract<RolloutStep, { action: 'reconfig' }>, signal: AbortSignal): Promise<void>;
  /** Returns what still differs after the last step, in localized sentences. */
  verify?(servers: readonly LiveServer[]): Promise<readonly string[]>;
}

export interface RolloutOptions {
  /** Supplies the first addresses and the credentials. Its own session may end at any time. */
  readonly sampler: EnsembleSampler;
  readonly target: RolloutTarget;
  readonly signal?: AbortSignal | undefined;
  /** The time limit for each step. Defaults to five minutes. */
  readonly stepTimeoutMs?: number | undefined;
  /**
   * How long the first changed server, and at the end the whole ensemble, must stay well. Defaults
   * to a minute.
   */
  readonly stableMs?: number | undefined;
  /** Ignores which servers an interrupted rollout has restarted. */
  readonly startsOver?: boolean | undefined;
  /**
   * Asks, at most once, whether the rollout may cause an outage. Without it, the answer is no.
   * @param risk localized sentences
   */
  readonly askConsent?: ((risk: string) => Promise<boolean>) | undefined;
  /** Asks whether to go on although the lock can't rule out another rollout. Without it, the answer is no. */
  readonly askUnlocked?: ((risk: string) => Promise<boolean>) | undefined;
  /** Throws if the connection has become read-only. It is called before the lock is written. */
  readonly checkWritable?: (() => void) | undefined;
  readonly onProgress?: ((progress: RolloutProgress) => void) | undefined;
  /** Where the records are kept. Defaults to a folder that all windows and `zkw` share. */
  readonly recordFolder?: string | undefined;
}

/** Returns the target of a rolling restart, of all servers unless some are named. */
export const restartTarget = (only: readonly string[] = []): RolloutTarget => ({
  key: ['restart', ...only.toSorted()].join(' '),
  only: only.length > 0 ? only : undefined,
});
