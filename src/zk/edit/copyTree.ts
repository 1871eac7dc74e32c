import { Limiter } from '../../base/async';
import { lineage, type ZPath } from '../../domain/znode/path';
import { isEphemeral } from '../../domain/znode/stat';
import type { ZkReader } from '../client';
import { isSameData } from '../engine/nullData';
import {
  applyAtOnce,
  applyChanges,
  type ApplyOptions,
  type ApplyOutcome,
  type PlannedUpdate,
  type Refusal,
} from './changeSet';
import { mapped } from './copyAddress';
import type { CopyPlan } from './copyPlan';
import { deleteTree } from './deleteTree';
import {
  batches,
  BATCHES_AT_ONCE,
  expectSame,
  realAcl,
  seeAll,
  type PlannedZnode,
} from './lostState';
import { withAcls, type Draft, type PlannedAcl } from './plannedAcls';
import { stopFor, UnexpectedState, type Stop, type StopReason } from './stop';
import type { Survey, SurveyedZnode } from './survey';
import { modeOf } from './undo';

/** `client` and `writer` are of the connection that gets the copy; a move has only one. */
export interface CopyOptions extends Omit<ApplyOptions, 'onProgress'> {
  readonly from: ZkReader;
  /** What to do with znodes that exist and have other data. */
  readonly conflicts: 'skip' | 'overwrite';
  /** @param done of `total` steps */
  readonly onProgress?: (done: number, total: number) => void;
}

/** Numbers of znodes. */
export interface CopyOutcome {
  readonly created: number;
  readonly overwritten: number;
  readonly skipped: number;
  /** Created with the ACL of their parent, because theirs is masked or hidden. */
  readonly inherited: number;
  /** Taken away at the source by a move. */
  readonly deleted: number;
  /** Of the source, those that are still there after a move. */
  readonly remaining: number;
  /** Nobody knows whether the last request took effect: there was no answer. */
  readonly isUnknown: boolean;
  readonly stop: Stop | undefined;
}

/**
 * Copies or moves what was planned, and nothing else: what was changed at the source or the target
 * since ends it. In one transaction where it fits. Else the copies are made first, parents before
 * their children; then each is compared with its source; then a move deletes the source, children first,
 * each znode with the version that was copied. So at every moment each znode is in one of both places, and
 * planning again goes on from there. Never rejects.
 */
export function copyTree(plan: CopyPlan, options: CopyOptions): Promise<CopyOutcome> {
  return new CopyRun(plan, options).run();
}

/** What becomes of some znodes of the source. */
interface Copies {
  readonly drafts: readonly Draft[];
  readonly updates: readonly PlannedUpdate[];
  /** They are there already. */
  readonly equal: readonly PlannedZnode[];
}

class CopyRun {
  private readonly counts = { created: 0, overwritten: 0, inherited: 0, deleted: 0 };
  private copied = 0;
  private isUnknown = false;
  private stop: Stop | undefined;
  /** Of the source, what a move leaves there: skipped znodes and those above them. */
  private readonly staying = new Set<ZPath>();

  constructor(
    private readonly plan: CopyPlan,
    private readonly options: CopyOptions,
  ) {}

  async run(): Promise<CopyOutcome> {
    const { plan, counts, options } = this;
    await this.attempt(async () => {
      if (plan.isOneTransaction && (await this.atOnce())) return;
      await this.copy();
      if (plan.kind === 'move' && !this.stop) await this.deleteSource();
    });
    const { isUnknown, stop } = this;
    const skipped = options.conflicts === 'skip' && !stop ? plan.differing : 0;
    const remaining = plan.survey.counts.znodes - counts.deleted;
    return { ...counts, skipped, remaining, isUnknown, stop };
  }

  private async attempt(work: () => Promise<void>): Promise<void> {
    if (this.options.signal?.aborted) this.stop ??= { reason: 'cancelled' };
    if (this.stop) return;
    try {
      await work();
    } catch (error) {
      this.stop ??= stopFor(error); // what follows the first one is its consequence
    }
  }

  /** False when it is too much for one request after all; then nothing was sent. */
  private async atOnce(): Promise<boolean> {
    const { levels } = this.plan.survey;
    const all: Copies[] = [];
    for (const batch of levels.flatMap((level) => [...batches(level)])) {
      all.push(await this.look(batch));
    }
    const isMove = this.plan.kind === 'move';
    const creates = await this.withAcls([...this.above(), ...all.flatMap(({ drafts }) => drafts)]);
    const changes = {
      creates,
      updates: all.flatMap(({ updates }) => updates),
      deletes: isMove ? levels.flat().filter(({ path }) => !this.staying.has(path)) : [],
    };
    const unchanged = isMove ? all.flatMap(({ equal }) => equal) : [];
    const options = { ...this.options, onProgress: undefined };
    const outcome = await applyAtOnce(changes, unchanged, options);
    if (outcome) this.take(outcome, creates);
    return outcome !== undefined;
  }

  private async copy(): Promise<void> {
    const { onProgress, ...options } = this.options;
    const { plan } = this;
    const apply = async ({ drafts, updates }: Omit<Copies, 'equal'>): Promise<void> => {
      const creates = await this.withAcls(drafts);
      this.take(await applyChanges({ creates, updates }, options), creates);
    };
    await apply({ drafts: this.above(), updates: [] });
    const { znodes } = plan.survey.counts;
    await this.forEachBatch(plan.survey.levels, async (batch) => {
      await apply(await this.look(batch));
      this.copied += batch.length;
      onProgress?.(this.copied, plan.kind === 'move' ? 2 * znodes : znodes);
    });
  }

  private async forEachBatch(
    levels: Survey['levels'],
    task: (batch: readonly SurveyedZnode[]) => Promise<void>,
  ): Promise<void> {
    for (const level of levels) {
      const limiter = new Limiter(BATCHES_AT_ONCE);
      const open = [...batches(level)];
      await Promise.all(open.map((batch) => limiter.run(() => this.attempt(() => task(batch)))));
    }
  }

  /** What is missing above the copy, without data and with the ACL of what is there. */
  private above(): Draft[] {
    const lasting = { kind: 'lasting' } as const;
    return this.plan.missing.map((path) => ({
      path,
      data: NO_DATA,
      acl: undefined,
      mode: lasting,
    }));
  }

  /** Reads znodes of the source as they are now, and says what each becomes. Throws `Surprise`. */
  private async look(batch: readonly SurveyedZnode[]): Promise<Copies> {
    const { plan, staying } = this;
    const { from, pacer, conflicts, modeOf: modeAt } = this.options;
    const paths = batch.map(({ path }) => path);
    const seen = await seeAll(from, pacer, paths);
    const [updates, equal]: [PlannedUpdate[], PlannedZnode[]] = [[], []];
    const fresh = batch.flatMap((znode, index) => {
      const { path } = znode;
      const { data, stat } = seen[index] ?? {};
      expectSame(znode, stat);
      if (!data || !stat) throw new UnexpectedState({ reason: 'noPermission', path });
      if (plan.kind === 'copy' && isEphemeral(stat)) return [];
      const at = mapped(path, plan.source, plan.target);
      const existing = plan.existing.get(at);
      if (!existing) return [{ path, at, data, mode: modeAt?.(path, stat) ?? modeOf(stat) }];
      if (existing.isEqual) equal.push({ path: at, ...existing });
      else if (conflicts === 'overwrite') {
        updates.push({ path: at, seen: { ...existing, aversion: ANY }, data });
      } else for (const above of lineage(path)) staying.add(above);
      return [];
    });
    const acls = await pacer.map(fresh, ({ path }) => realAcl(from, path), 'read');
    const drafts = fresh.map(({ at, data, mode: kind }, index) => ({
      path: at,
      data,
      acl: acls[index],
      mode: kind,
    }));
    return { drafts, updates, equal };
  }

  private async withAcls(drafts: readonly Draft[]): Promise<readonly PlannedAcl[]> {
    const { client, pacer } = this.options;
    const { creates, refused } = await withAcls(client, pacer, drafts);
    const [first] = refused;
    if (first) throw new UnexpectedState({ reason: 'noPermission', path: first.path });
    return creates;
  }

  /** Throws `Surprise` when not all of it was done. */
  private take(
    { created, updated, deleted, refused, isUnknown, stop }: ApplyOutcome,
    creates: readonly PlannedAcl[],
  ): void {
    const { counts, plan } = this;
    const own = creates.filter(({ path }) => !plan.missing.includes(path));
    if (created > 0) {
      counts.created += own.length;
      counts.inherited += own.filter(({ aclFrom }) => aclFrom !== 'own').length;
    }
    counts.overwritten += updated;
    counts.deleted += deleted;
    this.isUnknown ||= isUnknown;
    const [first] = refused;
    if (stop) throw new UnexpectedState(stop);
    if (first)
      throw new UnexpectedState({ reason: REASONS[first.why] ?? 'changed', path: first.path });
  }

  /** Nothing is deleted whose copy isn't there. */
  private async deleteSource(): Promise<void> {
    const { staying, counts, plan, options } = this;
    const { onProgress, from, client, pacer } = options;
    const { znodes } = plan.survey.counts;
    const levels = plan.survey.levels.map((level) =>
      staying.size === 0 ? level : level.filter(({ path }) => !staying.has(path)),
    );
    await this.forEachBatch(levels, async (batch) => {
      const paths = batch.map(({ path }) => path);
      const copies = paths.map((path) => mapped(path, plan.source, plan.target));
      const [here, there] = [await seeAll(from, pacer, paths), await seeAll(client, pacer, copies)];
      const other = copies.find((_, index) => {
        const [source, copy] = [here[index]?.data, there[index]?.data];
        return source && !(copy && isSameData(source, copy));
      });
      if (other !== undefined) throw new UnexpectedState({ reason: 'changed', path: other });
    });
    if (this.stop) return;
    const outcome = await deleteTree(
      { levels },
      { ...options, onProgress: (deleted) => onProgress?.(znodes + deleted, 2 * znodes) },
    );
    counts.deleted = outcome.deleted + outcome.vanished;
    this.isUnknown ||= outcome.unknown > 0;
    this.stop = outcome.stop;
  }
}

const NO_DATA = new Uint8Array(0);
/** Of the ACL, which is neither changed nor looked at. */
const ANY = -1;

const REASONS: Partial<Record<Refusal['why'], StopReason>> = {
  exists: 'exists',
  gone: 'recreated',
  noPermission: 'noPermission',
};
