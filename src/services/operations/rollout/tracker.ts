import { setTimeout as sleep } from 'node:timers/promises';
import * as l10n from '@vscode/l10n';
import { UserError } from '../../../base/userError';
import { highestZxid } from '../../../domain/health/monitoring/disagreements';
import { sampleOf, selfReportOf } from '../../../domain/health/monitoring/ensembleSample';
import {
  haveSameCreator,
  type OpenedSelfReport,
} from '../../../domain/health/monitoring/selfReport';
import {
  decideStep,
  isRecovery,
  type RolloutDecision,
} from '../../../domain/operations/rollout/decide';
import type { RolloutBaseline } from '../../../domain/operations/rollout/disturbance';
import {
  hasHappened,
  type PendingAction,
  readCurrentMembership,
  readEpoch,
  readMembership,
  readSilence,
  readStatus,
  serverWithId,
} from '../../../domain/operations/rollout/liveState';
import type { RolloutProgress } from '../../../domain/operations/rollout/progress';
import { describePhase } from '../../../domain/operations/rollout/rolloutText';
import { isSameList } from '../../../domain/rollout/stages';
import type { RolloutGoal, RolloutState, RolloutStep } from '../../../domain/rollout/state';
import { displayName } from '../../../domain/znodes/displayName';
import { formatHost } from '../../../zk/api/connectString';
import type { RolloutDriver } from './driver';
import { RolloutObserver } from './observer';
import type { LiveServer, RolloutOptions } from './options';
import type { RolloutRecord, ServerNote } from './record';

const POLL_MS = 200;
/** How long a refusal, or the need for a recovery, must last before it is believed. */
const PATIENCE_MS = 2_000;
/** How long a restart that was interrupted in its last step can be continued. */
const LAST_STEP_MS = 5 * 60_000;

export interface DecisionWait {
  /** How long a refusal must last. */
  readonly patienceMs?: number;
  /** Until this time, a server that is starting or syncing doesn't count as a refusal. */
  readonly waitsUntil?: number;
  /** Called for each sample, with whether it allows a step or the end. It may throw. */
  readonly onDecision?: (isReady: boolean) => void;
}

/** Tracks a rollout's state, from the servers' reports and the local record. */
export class RolloutTracker {
  readonly signal: AbortSignal;
  readonly observer: RolloutObserver;
  state: RolloutState = [];
  goal: RolloutGoal = { membership: [], method: 'restarts' };
  /** Cleared once the servers show that it has happened. */
  pending: PendingAction | undefined;
  /** See `RolloutRecord.child`. */
  child: number | undefined;
  private readonly notes = new Map<number, ServerNote>();
  private readonly settings = new Map<number, [OpenedSelfReport, boolean | undefined]>();
  private named: readonly number[] | undefined;
  /** The server that an interrupted rollout was acting on. */
  private interrupted: number | undefined;

  constructor(
    private readonly options: RolloutOptions,
    private readonly driver?: RolloutDriver,
  ) {
    this.signal = options.signal ?? new AbortController().signal;
    this.observer = new RolloutObserver(options.sampler, this.signal);
  }

  /** @throws UserError if the target names a server that the ensemble doesn't have */
  async start(): Promise<void> {
    const { observer } = this;
    const { goal, addresses = [], only } = this.options.target;
    await observer.discover();
    for (const { id, host, client } of addresses) observer.add(id, host, client, true);
    this.goal = goal ?? { membership: readCurrentMembership(observer.model), method: 'restarts' };
    this.named = only?.map((name) => {
      const [match, other] = observer.servers.filter(
        ({ id, address, target }) =>
          id !== undefined && [`${id}`, address, target.host, observer.hostOf(id)].includes(name),
      );
      if (match?.id !== undefined && !other) return match.id;
      const choices = observer.servers.map(({ id, address }) => id ?? address).join(', ');
      throw new UserError(
        l10n.t('{0} does not name one server. Use one of: {1}', displayName(name), choices),
      );
    });
  }

  /** The servers that this rollout has started or restarted. */
  get restarted(): number[] {
    return [...this.notes.values()].flatMap(({ id, isRestarted }) => (isRestarted ? id : []));
  }

  /** The servers of the goal that serve clients. */
  get live(): LiveServer[] {
    return this.goal.membership.flatMap(({ id }) => this.liveServer(id) ?? []);
  }

  /** Takes over an unfinished rollout's record. Returns whether this rollout continues it. */
  adopt({ key, notes, pending, zxid, savedAt }: RolloutRecord): boolean {
    const { observer } = this;
    this.pending = pending;
    // Other ensembles may use the same host names, and this one may have been re-created.
    const now = highestZxid(observer.model.servers);
    const isSame =
      (now < 0n || now >= BigInt(zxid)) &&
      notes.some(({ target }) =>
        observer.servers.some((one) => one.address === formatHost(target)),
      );
    if (!isSame) return false;
    this.interrupted = pending?.step.id;
    for (const note of notes) {
      observer.add(note.id, note.host, note.target);
      // Only a rollout that the user agreed to leaves a record.
      observer.confirm(note.target);
      this.notes.set(note.id, note);
    }
    // A restart that ended in its last step would leave the next one nothing to do.
    const isOver =
      !this.options.target.goal &&
      Date.now() - savedAt > LAST_STEP_MS &&
      (this.named ?? this.goal.membership.map(({ id }) => id)).every(
        (id) => this.restarted.includes(id) || id === pending?.step.id,
      );
    return !isOver && key === this.options.target.key && this.options.startsOver !== true;
  }

  /** Forgets the restarts of an adopted record. */
  startOver(): void {
    this.pending = undefined;
    for (const note of this.notes.values()) note.isRestarted = false;
  }

  toRecord(): RolloutRecord {
    const { names, samples } = this.observer;
    const zxid = `${highestZxid(samples.flatMap(({ members }) => members))}`;
    const { pending, child, options } = this;
    this.noteSentList();
    const notes = [...this.notes.values()];
    const { key } = options.target;
    return { key, names, savedAt: Date.now(), zxid, notes, pending, child };
  }

  /** @param current the step in progress, which is the first of `remaining` */
  toProgress(
    remaining: readonly RolloutStep[],
    taken: readonly RolloutStep[] = [],
    current?: RolloutStep,
  ): Omit<RolloutProgress, 'finished'> {
    const acting = current && { step: current, hasHappened: !this.pending };
    const touched = [...this.restarted, ...taken.map(({ id }) => id)];
    const rows = this.state.map((server) => ({
      id: server.id,
      label: server.label,
      host: this.observer.hostOf(server.id),
      ...describePhase(server, remaining, acting, touched.includes(server.id)),
    }));
    return { rows, remaining, changesLists: this.options.target.prepareStep !== undefined };
  }

  toBaseline(step: RolloutStep | undefined): RolloutBaseline {
    return { step, state: this.state, model: this.observer.model, goal: this.goal };
  }

  /** Notes what will show whether a step has happened. */
  begin(step: RolloutStep): PendingAction {
    const { model } = this.observer;
    const { status } = this.state.find(({ id }) => id === step.id) ?? {};
    const server = serverWithId(model, step.id);
    return (this.pending = {
      step,
      at: Date.now(),
      sessionId: selfReportOf(server)?.sessionId.toString(),
      epoch: readEpoch(model),
      totals: sampleOf(server)?.totals,
      elects: status === 'leading' || step.consent !== undefined,
      wasDown: status === 'down',
    });
  }

  /** Waits until the next sample is due. */
  pause(): Promise<void> {
    return sleep(POLL_MS, undefined, { signal: this.signal });
  }

  /** Samples the servers and updates the state. See `RolloutObserver.look`. */
  async look(isFresh = false): Promise<void> {
    const { observer } = this;
    await observer.look(isFresh);
    for (const { id, target } of observer.servers)
      if (id !== undefined && !this.notes.has(id))
        this.notes.set(id, { id, host: observer.hostOf(id), target });
    const lists = [...this.notes.keys()].flatMap((id) => readMembership(observer.model, id) ?? []);
    const listed = [...this.goal.membership, ...lists].map(({ id }) => id);
    // A server that has left every list still matters until it is stopped.
    const ids = new Set([...listed, ...(this.options.target.goal ? this.notes.keys() : [])]);
    this.state = await Promise.all([...ids].sort((a, b) => a - b).map((id) => this.read(id)));
  }

  decide(): RolloutDecision {
    const { state, goal, named = [], interrupted = [] } = this;
    const startable = this.options.target.goal ? undefined : named.concat(interrupted);
    const { samples, fileless } = this.observer;
    return decideStep({ samples, state, goal, startable, fileless: [...fileless] });
  }

  /** Samples until a fresh sample allows a step or the end, or until another answer has lasted. */
  async awaitDecision(wait: DecisionWait = {}): Promise<RolloutDecision> {
    const { patienceMs = PATIENCE_MS, waitsUntil = 0, onDecision } = wait;
    for (let [since, isFresh, looks] = [Date.now(), true, 1]; ; looks++) {
      await this.look(isFresh);
      const decision = this.decide();
      const isReady = !('reasons' in decision) && !isRecovery(decision);
      onDecision?.(isReady);
      if (isReady && isFresh) return decision;
      if ('reasons' in decision && decision.isWaiting && Date.now() < waitsUntil)
        since = Date.now();
      const hasLasted = Date.now() - since > (isRecovery(decision) ? PATIENCE_MS : patienceMs);
      // Some claims take several samples, however slow those are.
      if (!isReady && looks > 3 && hasLasted) return decision;
      if (!(isFresh = isReady)) await this.pause();
    }
  }

  private async read(id: number): Promise<RolloutState[number]> {
    const { model, samples } = this.observer;
    const note: Partial<ServerNote> = this.notes.get(id) ?? {};
    const server = serverWithId(model, id);
    const isSilent = server?.kind === 'unreachable';
    note.isStopped = isSilent && note.isStopped === true;
    const isGone = this.goal.gone?.includes(id) === true;
    const isKnownDown =
      isSilent && (isGone || (await this.driver?.isDown?.(id, this.signal)) === true);
    const isDown = isKnownDown || note.isStopped;
    const status = readStatus(samples, id, isDown);
    const { pending } = this;
    if (pending?.step.id === id) {
      this.noteSentList();
      const { step } = pending;
      if (isSilent)
        Object.assign(pending, isDown ? { wasDown: true } : readSilence(samples, server.address));
      if (hasHappened(pending, model, status)) {
        note.sentList = undefined;
        if (step.action === 'stop') note.isStopped = true;
        else if (step.action !== 'reconfig') [note.isRestarted, note.list] = [true, step.list];
        this.settings.delete(id);
        this.pending = undefined;
      }
    }
    note.list = readMembership(model, id) ?? note.list;
    const isWanted =
      this.goal.membership.some((one) => one.id === id) && this.named?.includes(id) !== false;
    const isStale = isWanted && ((await this.readIsStale(id)) ?? note.isRestarted !== true);
    if (note.sentList && isSameList(note.list, note.sentList)) note.sentList = undefined;
    const { list, sentList } = note;
    // A stop command that succeeds may have only frozen the process.
    const hang = isSilent && !isKnownDown && server.failure === 'timeout' && { mayBeHung: true };
    return { id, label: this.observer.labelOf(id), status, ...hang, list, sentList, isStale };
  }

  /** A server that dies in its step may have the step's list in its files already. */
  private noteSentList(): void {
    const { step } = this.pending ?? {};
    if (step?.action !== 'start' && step?.action !== 'restart') return;
    const note = this.notes.get(step.id);
    if (note && !isSameList(note.list, step.list)) note.sentList = step.list;
  }

  /** Reads a server's settings once per process. */
  private async readIsStale(id: number): Promise<boolean | undefined> {
    const selfReport = selfReportOf(serverWithId(this.observer.model, id));
    const live = this.liveServer(id);
    const [readBy, known] = this.settings.get(id) ?? [];
    // An election makes a server silent, but doesn't change its settings.
    if (!selfReport || !live || (readBy && haveSameCreator(readBy, selfReport))) return known;
    const isStale = await this.options.target.isStale?.(live);
    this.settings.set(id, [selfReport, isStale]);
    return isStale;
  }

  private liveServer(id: number): LiveServer | undefined {
    const { servers, readOptions, model } = this.observer;
    const server = servers.find((one) => one.id === id);
    if (!server || serverWithId(model, id)?.kind !== 'answered') return undefined;
    return { id, server, admin: this.options.sampler.admin, readOptions };
  }
}
