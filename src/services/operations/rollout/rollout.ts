import * as l10n from '@vscode/l10n';
import { messageOf } from '../../../base/assert';
import { every } from '../../../base/async';
import { UserError } from '../../../base/userError';
import { isRecovery, type RolloutDecision } from '../../../domain/operations/rollout/decide';
import {
  type RolloutBaseline,
  findDisturbance,
  findStray,
  listFailed,
} from '../../../domain/operations/rollout/disturbance';
import { isServing, type PendingAction } from '../../../domain/operations/rollout/liveState';
import type {
  RolloutOutcome,
  RolloutProgress,
  StabilityWatch,
} from '../../../domain/operations/rollout/progress';
import {
  describeEnsembleState,
  describeHung,
  describeRisks,
  describeStatus,
  describeWayOut,
} from '../../../domain/operations/rollout/rolloutText';
import { hasMember } from '../../../domain/rollout/stages';
import type { RolloutState, RolloutStep } from '../../../domain/rollout/state';
import { listSteps } from '../../../domain/rollout/steps';
import type { RolloutDriver } from './driver';
import { explainLog } from './explainLog';
import { RolloutLock } from './lock';
import type { RolloutOptions } from './options';
import { describeBusy, findLast, HEARTBEAT_MS, isProcessAlive, RolloutRecords } from './record';
import { RolloutTracker } from './tracker';

const STEP_TIMEOUT_MS = 5 * 60_000;
const STABLE_MS = 60_000;
/** How long an election may take, or an action may take to have an effect. */
const SETTLE_MS = 10_000;
/** A leader that is restarted to hand over may win the election again. */
const MAX_HANDOVERS = 3;

/**
 * Carries out one step after another, each only after a fresh sample allows it. The caller must
 * have enforced the connection's read-only and production flags. A failure or a cancellation is an
 * outcome, not an error.
 *
 * `observer.ts` samples the servers, `tracker.ts` adds the local record's notes, and `decideStep`
 * chooses the step. It is recorded before a driver acts, and counts once the servers show its result.
 */
export const runRollout = (
  options: RolloutOptions,
  driver: RolloutDriver,
): Promise<RolloutOutcome> => new Rollout(options, driver).run();

class Rollout {
  private readonly tracker: RolloutTracker;
  private readonly records: RolloutRecords;
  private readonly lock: RolloutLock;
  private readonly timeoutMs: number;
  private readonly taken: RolloutStep[] = [];
  private remaining: readonly RolloutStep[] = [];
  /** The ensemble before the latest step or watch. Any other change to it stops the rollout. */
  private baseline: RolloutBaseline | undefined;
  /** When the latest step's time is up. Undefined until a step is taken or resumed. */
  private deadline: number | undefined;
  private watch: StabilityWatch | undefined;
  /** The number of steps that were taken before the latest watch. */
  private watchedAfter: number | undefined;
  private allowsOutage = false;
  /** The step whose command may still stop its server. */
  private unfinished: RolloutStep | undefined;

  constructor(
    private readonly options: RolloutOptions,
    private readonly driver: RolloutDriver,
  ) {
    this.tracker = new RolloutTracker(options, driver);
    this.records = new RolloutRecords(options.recordFolder);
    this.timeoutMs = options.stepTimeoutMs ?? STEP_TIMEOUT_MS;
    this.lock = new RolloutLock(options, this.tracker.observer, this.records, this.timeoutMs);
  }

  async run(): Promise<RolloutOutcome> {
    const { target } = this.options;
    let heartbeat;
    try {
      const refusals = (await target.checkNewServers?.()) ?? [];
      if (refusals.length > 0) throw new UserError(refusals.join(' '));
      await this.tracker.start();
      await this.takeOver();
      // A write error is reported by the save before the next action.
      heartbeat = every(HEARTBEAT_MS, () => void this.save().catch(() => {}));
      await this.loop().catch((error: unknown) => this.failSafely(error));
      heartbeat.dispose();
      await this.records.remove();
      const problems = (await target.verify?.(this.tracker.live)) ?? [];
      if (problems.length > 0) return this.toOutcome('stopped', problems);
      const hung = describeHung(this.tracker.state, this.tracker.goal);
      return this.toOutcome('done', [...hung, ...(target.shortfall ?? [])]);
    } catch (error) {
      heartbeat?.dispose();
      return await this.stop(error, heartbeat !== undefined);
    } finally {
      await this.lock.release();
    }
  }

  /** Looks, decides, acts, and waits until the servers are stable, until no step is left. */
  private async loop(): Promise<void> {
    const { tracker, taken, options } = this;
    for (;;) {
      const decision = await tracker.awaitDecision({
        ...(this.deadline !== undefined && { patienceMs: SETTLE_MS, waitsUntil: this.deadline }),
        onDecision: (isReady) => {
          this.checkUndisturbed();
          if (isReady || !this.baseline) this.remaining = listSteps(tracker.state, tracker.goal);
          this.report();
        },
      });
      if ('reasons' in decision) throw new UserError(decision.reasons.join(' '));
      // A rollout goes on after a recovery only if it began with one, or an agreed outage led to it.
      const isSurprise = taken.length > 0 && !taken.at(-1)?.consent;
      if (isRecovery(decision) && (isSurprise || !options.target.goal))
        throw new UserError(l10n.t('The ensemble lost its quorum.'));
      if (this.isWatchDue(decision)) await this.watchServers(decision);
      else if (decision.kind === 'done') return;
      else await this.checkStep(decision.step).then(() => this.perform(decision.step));
    }
  }

  /** The servers that have been started or restarted, and that stay. */
  private get changed(): RolloutState {
    const { state, restarted, goal } = this.tracker;
    return state.filter(({ id }) => restarted.includes(id) && hasMember(goal.membership, id));
  }

  /** A watch is due once a changed server serves, also in a resumed rollout, and at the end. */
  private isWatchDue({ kind }: RolloutDecision): boolean {
    const { changed, taken, watchedAfter } = this;
    if (kind === 'done') return taken.length + changed.length > 0 && watchedAfter !== taken.length;
    // One of two voters can't serve until the other has restarted too.
    const areServing = changed.length > 0 && changed.every(({ status }) => isServing(status));
    return watchedAfter === undefined && areServing;
  }

  private async watchServers({ kind }: RolloutDecision): Promise<void> {
    const { changed, taken } = this;
    const first = changed.find(({ id }) => id === taken.at(-1)?.id) ?? changed[0];
    const label = kind === 'done' ? undefined : first?.label;
    this.watchedAfter = taken.length;
    this.baseline = this.tracker.toBaseline(undefined);
    let end = Date.now() + (this.options.stableMs ?? STABLE_MS);
    const skip = (): void => void (end = 0);
    try {
      while (Date.now() < end) {
        this.watch = { label, secondsLeft: Math.ceil((end - Date.now()) / 1000), skip };
        await this.poll();
        this.checkUndisturbed();
      }
    } finally {
      this.watch = undefined;
    }
  }

  /** @throws UserError if the driver or the user refuses the steps, or this one has been tried */
  private async checkStep(step: RolloutStep): Promise<void> {
    await this.driver.check?.(this.progress);
    const [risk] = describeRisks(this.remaining.filter(({ consent }) => consent === 'outage'));
    if (risk !== undefined && !this.allowsOutage) {
      if (!(await this.options.askConsent?.(risk))) throw new UserError(risk);
      this.allowsOutage = true;
    }
    const { status, isStale } = this.tracker.state.find(({ id }) => id === step.id) ?? {};
    const tries = this.taken.filter((other) => isSameStep(step, other)).length;
    if (tries >= (status === 'leading' && !isStale ? MAX_HANDOVERS : 1)) {
      throw new UserError(
        l10n.t('Server {0} is back, but not with the planned settings and members.', step.label),
      );
    }
  }

  /** Records and runs a step if it is still due, then waits for the servers to confirm it. */
  private async perform(step: RolloutStep, isDue = () => this.isNext(step)): Promise<void> {
    const { tracker, driver } = this;
    const { target } = this.options;
    const needsQuorum = step.consent !== 'recovery';
    const mayStopLate = driver.mayActLate && ['stop', 'restart'].includes(step.action);
    if (needsQuorum && !(await this.lock.tryToHold(mayStopLate ? step.label : undefined))) return;
    // The driver's check or a question may have taken any time.
    await tracker.look(true);
    if ((needsQuorum && this.findDisturbance() !== undefined) || !isDue()) return;
    const change = await target.prepareStep?.(step);
    tracker.signal.throwIfAborted();
    const pending = tracker.begin(step);
    await this.save();
    this.baseline = tracker.toBaseline(step);
    this.taken.push(step);
    this.remaining = [step, ...this.remaining.slice(1)];
    this.deadline = Date.now() + this.timeoutMs;
    this.report();
    const onSpawn = (pid: number): void => {
      tracker.child = pid;
      this.save().catch(() => {}); // reported by the next save
    };
    const onStopped = (): void => void (pending.wasDown = true);
    const host = tracker.observer.hostOf(step.id);
    const over = new AbortController();
    const signal = AbortSignal.any([tracker.signal, over.signal]);
    const act = async () =>
      step.action === 'reconfig'
        ? target.reconfig?.(step, signal)
        : driver.act({ step, host, change, onSpawn, onStopped }, signal);
    try {
      await this.awaitResult(pending, act(), isDue);
    } catch (error) {
      // Other rollouts can see a server that is down, but not a command that has yet to stop it.
      if (mayStopLate && tracker.pending && !pending.wasDown && tracker.child !== undefined) {
        this.lock.keepStep();
        this.unfinished = step;
        pending.isInDoubt = !isProcessAlive(tracker.child);
      }
      throw error;
    } finally {
      over.abort();
    }
    await this.lock.closeStep();
    tracker.child = undefined;
    await this.save();
  }

  /**
   * Polls the servers until they confirm an action.
   * @throws UserError if it fails or takes too long, or something else goes wrong meanwhile
   */
  private async awaitResult(
    pending: PendingAction,
    action: Promise<void>,
    isDue: () => boolean,
  ): Promise<void> {
    const { step } = pending;
    const isManual = this.driver.isManual === true && step.action !== 'reconfig';
    const withdrawal = l10n.t('This step is no longer known to be safe. Don’t take it.');
    const result: { error?: Error; isOver?: boolean } = {};
    void action
      .then(() => (pending.isCarriedOut = !isManual))
      .catch((error: unknown) => (result.error = error as Error))
      .finally(() => (result.isOver = true));
    for (let allowedAt = Date.now(); ;) {
      const hasBegun = pending.wasDown && step.action !== 'start';
      await this.poll();
      const hasHappened = !this.tracker.pending;
      if (result.error) throw result.error;
      // A person may take any time to begin.
      if (isManual && !hasBegun) this.deadline = Date.now() + this.timeoutMs;
      const isAhead = isManual && !hasHappened && !pending.wasDown;
      if (!isAhead || isDue()) allowedAt = Date.now();
      if (Date.now() - allowedAt > SETTLE_MS) throw new UserError(withdrawal);
      // A program is left to finish, because a restart that is cut short leaves the server down.
      if (result.isOver || isManual) {
        this.checkUndisturbed(isAhead ? withdrawal : undefined);
        if (hasHappened) return;
      }
      if (Date.now() > (this.deadline ?? 0))
        throw new UserError(describeTimeout(pending, Math.round(this.timeoutMs / 1000)));
    }
  }

  /** Repairs what a failure has left in a harmful state, and throws with what it did. */
  private async failSafely(error: unknown): Promise<never> {
    const { baseline } = this;
    const repairs = await this.repair().catch((cause: unknown) => [messageOf(cause)]);
    // The report is about the failure, not about the repair.
    this.baseline = baseline;
    throw new UserError([...new Set([messageOf(error), ...repairs])].join(' '));
  }

  /** Restores a lost quorum, or stops a new server that has other data. Returns what it did. */
  private async repair(): Promise<string[]> {
    const { tracker, taken } = this;
    const { length } = taken;
    if (!this.options.target.goal || isProcessAlive(tracker.child) || length === 0) return [];
    for (let step; (step = await this.findRecovery());) await this.perform(step);
    if (taken.length > length)
      return tracker.observer.model.hasQuorum ? [l10n.t('The quorum has been restored.')] : [];
    const stray = findStray(tracker.state);
    if (!stray || !tracker.restarted.includes(stray.id)) return [];
    const { id, label } = stray;
    this.baseline = undefined;
    await this.perform({ action: 'stop', id, label }, () => true);
    if (taken.length === length) return [];
    return [
      l10n.t(
        'Server {0} has now been stopped. Move its version-2 folders aside before you continue.',
        label,
      ),
    ];
  }

  /** Gives an election time, and returns the next step of a recovery if there is still no leader. */
  private async findRecovery(): Promise<RolloutStep | undefined> {
    const { tracker } = this;
    for (const end = Date.now() + SETTLE_MS; Date.now() < end; await this.poll()) {
      if (tracker.observer.model.hasQuorum && tracker.observer.model.leader) break;
      const decision = isRecovery(tracker.decide()) && (await tracker.awaitDecision());
      if (decision && isRecovery(decision))
        return this.taken.some((one) => isSameStep(one, decision.step)) ? undefined : decision.step;
    }
    return undefined;
  }

  /** Locks the ensemble, and continues the record of an unfinished rollout. */
  private async takeOver(): Promise<void> {
    const { tracker, records } = this;
    await this.save();
    await this.awaitLock();
    const others = await records.readOthers(tracker.observer.names);
    const last = findLast(others);
    if (last) {
      const isResumed = tracker.adopt(last);
      await this.awaitInterrupted(last.child, last.pending?.at ?? 0);
      // The quorum may have returned, and with it the rollout that this record belongs to.
      await this.awaitLock();
      await tracker.look(true);
      if (!isResumed) tracker.startOver();
      this.deadline = Date.now() + this.timeoutMs;
      await this.save();
    }
    // While its record exists, a predecessor's step is known to be the one that we waited for.
    await this.lock.closeStep();
    for (const { file } of others) await records.remove(file);
  }

  /** Without a quorum there is no lock to take. Every step but a recovery then takes it first. */
  private async awaitLock(): Promise<void> {
    const { observer } = this.tracker;
    while (observer.model.hasQuorum && !(await this.lock.tryToHold())) await observer.look(false);
  }

  /** Waits out an interrupted action, which may still be running, here or on the server. */
  private async awaitInterrupted(pid: number | undefined, begunAt: number): Promise<void> {
    const start = Date.now();
    let quietAt = start - begunAt < this.timeoutMs ? start + SETTLE_MS : 0;
    while (isProcessAlive(pid) || (this.tracker.pending && Date.now() < quietAt)) {
      if (pid !== undefined && isProcessAlive(pid)) {
        quietAt = Date.now() + SETTLE_MS;
        if (Date.now() - start > this.timeoutMs) throw new UserError(describeBusy(pid));
      }
      await this.poll();
    }
  }

  private async stop(error: unknown, isOwner: boolean): Promise<RolloutOutcome> {
    const { tracker, taken, driver, baseline } = this;
    const { aborted } = tracker.signal;
    const isUndone = taken.length > 0 && !!tracker.pending && !tracker.pending.isCarriedOut;
    // A later rollout must not take this command's success as proof of a restart.
    if (tracker.pending) tracker.pending.isCarriedOut = false;
    if (!isProcessAlive(tracker.child)) tracker.child = undefined;
    const explanation = aborted ? [] : [messageOf(error)];
    if (tracker.child !== undefined)
      explanation.push(l10n.t('The command is still running, in process {0}.', tracker.child));
    if (this.unfinished) explanation.push(describeLateStop(this.unfinished));
    const note = (cause: unknown) => explanation.push(messageOf(cause));
    await (isOwner && this.deadline ? this.save() : this.records.remove()).catch(note);
    const ending = aborted ? 'canceled' : taken.length > 0 ? 'stopped' : 'refused';
    if (taken.length === 0) return this.toOutcome(ending, explanation);
    const failed = aborted || !baseline ? [] : listFailed(baseline, tracker.state);
    const rows = this.progress.rows.map((row) => {
      const server = failed.find(({ id }) => id === row.id);
      return server ? { ...row, phase: 'failed' as const, text: describeStatus(server) } : row;
    });
    // A start that didn't go through may have left no log, so the user isn't sent to look for one.
    const step = isUndone && !driver.readLog ? tracker.pending?.step : undefined;
    const logged = failed.filter(({ id }) => step?.action !== 'start' || step.id !== id);
    explanation.push(
      ...describeEnsembleState(tracker.state),
      ...describeHung(tracker.state, tracker.goal),
      ...(await Promise.all(logged.map(({ id, label }) => explainLog(driver, id, label)))).flat(),
      ...describeWayOut(tracker.state, this.options.target.goal).filter(
        (line) => !explanation.includes(line),
      ),
    );
    const carriedOut = taken.length - Number(isUndone);
    return { ...this.toOutcome(ending, explanation), carriedOut, rows };
  }

  private toOutcome(ending: RolloutOutcome['ending'], explanation: readonly string[]) {
    const { evidence } = this.tracker.observer;
    return { ...this.progress, evidence, carriedOut: this.taken.length, ending, explanation };
  }

  private get progress(): RolloutProgress {
    const { tracker, remaining, taken, watch } = this;
    // A step is in progress until the servers allow the next.
    const current = this.baseline?.step === remaining[0] ? remaining[0] : undefined;
    const finished = taken.length - Number(current !== undefined);
    return { ...tracker.toProgress(remaining, taken, current), finished, watch };
  }

  private isNext(step: RolloutStep): boolean {
    const decision = this.tracker.decide();
    return decision.kind === 'step' && isSameStep(decision.step, step);
  }

  private findDisturbance(): string | undefined {
    const { baseline, lock } = this;
    const { state, observer, pending } = this.tracker;
    return lock.loss ?? (baseline && findDisturbance(baseline, state, observer.model, !pending));
  }

  private checkUndisturbed(advice?: string): void {
    const disturbance = this.findDisturbance();
    if (disturbance !== undefined)
      throw new UserError([disturbance, advice ?? []].flat().join(' '));
  }

  private report(): void {
    this.options.onProgress?.(this.progress);
  }

  private async poll(): Promise<void> {
    await this.tracker.pause();
    await this.tracker.look();
    this.report();
  }

  private save(): Promise<void> {
    return this.records.save(this.tracker.toRecord());
  }
}

const isSameStep = (a: RolloutStep, b: RolloutStep): boolean =>
  JSON.stringify(a) === JSON.stringify(b);

const describeTimeout = ({ step, isCarriedOut, wasDown }: PendingAction, seconds: number): string =>
  isCarriedOut && !wasDown && step.action === 'restart'
    ? l10n.t(
        'The command succeeded, but server {0} did not restart within {1} s.',
        step.label,
        seconds,
      )
    : l10n.t('Server {0} did not finish its step within {1} s.', step.label, seconds);

const describeLateStop = ({ label }: RolloutStep): string =>
  l10n.t(
    'The command may still stop server {0}. Check that host before anyone restarts another server.',
    label,
  );
