import { isWithin, parentPath, type ZPath } from '../../domain/znode/path';
import { sameVersion, type ZnodeStat } from '../../domain/znode/stat';
import type { ZkReader } from '../client';
import { isSameData } from '../engine/nullData';
import { ZkError } from '../errors';
import { presenceOf } from '../presence';
import type { ChangeSet, PlannedUpdate, Refusal } from './changeSet';
import { mapped } from './copyAddress';
import { haveEqualData } from './copyPlan';
import { deletable, depthOf } from './levels';
import type { Pacer } from './pacer';
import { withAcls, type PlannedAcl } from './plannedAcls';
import { INTENDED, type LeftZnode, type LostZnode, type UndoRecord } from './undo';

/** What takes a change back, as far as nobody else has touched its znodes since. */
export interface RestorePlan extends ChangeSet {
  /** Parents first. */
  readonly creates: readonly PlannedAcl[];
  readonly refused: readonly Refusal[];
  /** They are as they were, because the change never reached them or was undone already. */
  readonly settled: number;
  /** Created znodes whose counter for sequence numbers had advanced, and starts again at 0. */
  readonly counters: number;
}

/**
 * Compares what a change has left with what is there now, and decides for each znode what to do: one
 * that anybody else has touched since is never overwritten.
 */
export async function planRestore(
  client: ZkReader,
  record: Pick<UndoRecord, 'lost' | 'left'> & Partial<Pick<UndoRecord, 'paths' | 'kind'>>,
  pacer: Pacer,
): Promise<RestorePlan> {
  const planner = new Planner(client, pacer, record);
  const left = new Map(record.left.map((znode) => [znode.path, znode]));
  const lost = new Set(record.lost.map(({ path }) => path));
  const deleted = record.lost.filter(({ path }) => !left.has(path));
  await pacer.forEach(deleted, (znode) => planner.lookAtDeleted(znode), 'read');
  const changed = record.lost.flatMap((znode) => {
    const after = left.get(znode.path);
    return after ? [{ lost: znode, left: after }] : [];
  });
  await pacer.forEach(changed, (pair) => planner.lookAtChanged(pair.lost, pair.left), 'read');
  const made = record.left.filter(({ path }) => !lost.has(path));
  await pacer.forEach(made, (znode) => planner.lookAtMade(znode), 'read');
  const unkept = record.kind === 'delete' ? record.paths?.filter((path) => !lost.has(path)) : [];
  await pacer.forEach(unkept ?? [], (path) => planner.lookAtUnkept(path), 'read');
  return planner.plan();
}

class Planner {
  private readonly missing: LostZnode[] = [];
  private readonly updates: PlannedUpdate[] = [];
  private readonly made: { readonly path: ZPath; readonly stat: ZnodeStat }[] = [];
  private readonly refused: Refusal[] = [];
  private settled = 0;

  constructor(
    private readonly client: ZkReader,
    private readonly pacer: Pacer,
    private readonly record: Parameters<typeof planRestore>[1],
  ) {}

  async lookAtDeleted(lost: LostZnode): Promise<void> {
    const { path } = lost;
    const stat = await presenceOf(this.client, path);
    if (stat === 'hidden') this.refuse(path, 'exists');
    else if (!stat) {
      if (this.isForeign(lost)) this.refuse(path, 'ephemeral');
      else this.missing.push(lost);
    } else if (isUntouched(lost.stat, stat) || (await this.hasData(path, lost.data))) {
      this.settled++;
    } else this.refuse(path, stat.czxid === lost.stat.czxid ? 'changed' : 'exists');
  }

  async lookAtChanged(lost: LostZnode, left: LeftZnode): Promise<void> {
    const { path } = lost;
    const stat = await presenceOf(this.client, path);
    const hasNewAcl = left.aversion !== undefined;
    if (!stat) return this.refuse(path, 'gone');
    if (stat === 'hidden') return this.refuse(path, 'changed');
    if (sameVersion(lost.stat, stat) && (!hasNewAcl || stat.aversion === lost.stat.aversion)) {
      this.settled++;
    } else if (!sameVersion(left, stat) || (hasNewAcl && stat.aversion !== left.aversion)) {
      const isBack = !hasNewAcl && stat.czxid === left.czxid;
      if (isBack && (await this.hasData(path, lost.data))) this.settled++;
      else if (isBack && left.data && (await this.hasData(path, left.data))) {
        // As we left it again: what came after was undone.
        this.updates.push({ path, seen: stat, data: lost.data });
      } else this.refuse(path, 'changed');
    } else if (hasNewAcl && !lost.acl) this.refuse(path, 'noAcl');
    else {
      const isOverwritten = left.version !== lost.stat.version;
      this.updates.push({
        path,
        seen: { ...left, aversion: stat.aversion },
        ...(isOverwritten && { data: lost.data }),
        ...(hasNewAcl && { acl: lost.acl }),
      });
    }
  }

  async lookAtMade(left: LeftZnode): Promise<void> {
    const stat = await presenceOf(this.client, left.path);
    if (!stat) this.settled++;
    else if (stat !== 'hidden' && (await this.isMade(left, stat))) {
      this.made.push({ path: left.path, stat });
    } else this.refuse(left.path, 'changed');
  }

  async lookAtUnkept(path: ZPath): Promise<void> {
    if (!(await presenceOf(this.client, path))) this.refuse(path, 'unkept');
  }

  /** Where the window ended before it was told, ours is the one that is like what it was copied from. */
  private async isMade(left: LeftZnode, stat: ZnodeStat): Promise<boolean> {
    if (left.czxid !== INTENDED) {
      const { path, czxid, data } = left;
      // As it was made again: what came after was undone.
      return (
        sameVersion(left, stat) || (stat.czxid === czxid && !!data && this.hasData(path, data))
      );
    }
    const isCopy = this.record.kind === 'copy' || this.record.kind === 'move';
    const [source, target] = (isCopy ? this.record.paths : undefined) ?? [];
    if (source === undefined || target === undefined || stat.version !== left.version) return false;
    const path = mapped(left.path, target, source);
    const lost = this.record.lost.find((znode) => znode.path === path);
    return lost
      ? this.hasData(left.path, lost.data)
      : haveEqualData(this.client, path, this.client, left.path);
  }

  async plan(): Promise<RestorePlan> {
    const { settled } = this;
    const missing = await this.withParents();
    const { creates, refused } = await withAcls(this.client, this.pacer, missing);
    const only = this.onlyCopies([...this.refused, ...refused]);
    const updates = this.updates.filter(({ path }) => !only.has(path));
    const going = deletable(this.made.filter(({ path }) => !only.has(path)));
    const made = new Set(creates.map(({ path }) => path));
    const counters = missing.filter(({ path, stat }) => made.has(path) && stat.cversion > 0).length;
    return {
      creates,
      updates,
      deletes: going.deletes,
      isMove: this.record.kind === 'move',
      refused: [...this.refused, ...refused, ...going.refused],
      settled,
      counters,
    };
  }

  /** What a move made of znodes that can't come back: nothing else has their data. */
  private onlyCopies(refused: readonly Refusal[]): ReadonlySet<ZPath> {
    const { kind, paths } = this.record;
    const [source, target] = (kind === 'move' ? paths : undefined) ?? [];
    if (source === undefined || target === undefined) return new Set();
    // One that was only changed has never gone.
    const gone = refused.filter(({ path, why }) => why !== 'changed' && isWithin(path, source));
    return new Set(gone.map(({ path }) => mapped(path, source, target)));
  }

  private async withParents(): Promise<LostZnode[]> {
    const reachable = new Set<ZPath>();
    const inOrder = this.missing.sort((a, b) => depthOf(a.path) - depthOf(b.path));
    const own = new Set(inOrder.map(({ path }) => path));
    const outer = new Set(inOrder.flatMap(({ path }) => parentPath(path) ?? []));
    const unknown = [...outer].filter((path) => !own.has(path));
    await this.pacer.forEach(
      unknown,
      async (path) => {
        if (await presenceOf(this.client, path)) reachable.add(path);
      },
      'read',
    );
    return inOrder.filter(({ path }) => {
      const parent = parentPath(path);
      const isReachable = parent !== undefined && reachable.has(parent);
      if (isReachable) reachable.add(path);
      else this.refuse(path, 'noParent');
      return isReachable;
    });
  }

  /** The ephemeral of a session that isn't ours. */
  private isForeign({ mode }: LostZnode): boolean {
    const { state } = this.client;
    if (mode.kind !== 'ephemeral') return false;
    return state.kind !== 'connected' || state.sessionId !== mode.owner;
  }

  private async hasData(path: ZPath, data: Uint8Array): Promise<boolean> {
    try {
      return isSameData((await this.client.getData(path)).data, data);
    } catch (error) {
      if (ZkError.is(error, 'NoAuth') || ZkError.is(error, 'NoNode')) return false;
      throw error;
    }
  }

  private refuse(path: ZPath, why: Refusal['why']): void {
    this.refused.push({ path, why });
  }
}

/** With its ACL: where no answer came, nobody knows who has changed it. */
function isUntouched(before: ZnodeStat, now: ZnodeStat): boolean {
  return sameVersion(before, now) && before.aversion === now.aversion;
}
