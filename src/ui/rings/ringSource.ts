import type { Disposable } from '../../base/disposable';
import { ApplicationTree } from '../../domain/applications/common/applicationTree';
import type { ConsumerSettings } from '../../domain/rings/discovery/applicationRing';
import { decideRing, type FoundRing } from '../../domain/rings/discovery/decideRing';
import type { MembershipKind } from '../../domain/rings/discovery/kinds';
import type { ZPath } from '../../domain/znodes/path';
import { SharedEntries, WatchedSource } from '../../services/health/check/watchedSource';
import { chrootOf } from '../../zk/api/connectString';
import type { ZnodeChange } from '../../zk/cache/cacheEntries';
import type { Session } from '../../zk/sessions';
import { MemberSource } from './members';

/** Enough for a znode per member and a large `state.json`. */
const LIMITS = { maxEntries: 5_000, maxTotalEntries: 5_000 };

export type RingSession = Pick<Session, 'model' | 'client' | 'options'>;

/** Reads the ring at a znode, and keeps everything that it has read cached and watched. */
export class RingSource implements Disposable {
  private readonly members: MemberSource;
  private readonly entries: SharedEntries;
  /** The source of the last read, followed by that of the read in progress. */
  private readonly sources: WatchedSource[] = [];
  private isDisposed = false;

  constructor(
    private readonly session: RingSession,
    private readonly path: ZPath,
    private readonly consumer?: ConsumerSettings,
  ) {
    const { model, client } = session;
    this.members = new MemberSource(session, path);
    // The user asked for this ring, so values are read with the session's own permissions.
    this.entries = new SharedEntries({
      model,
      client,
      mayReadValue: () => true,
      readsProtectedValues: true,
    });
  }

  /** Returns whether the changes make another read necessary. */
  invalidate(changes: readonly ZnodeChange[]): boolean {
    return (
      this.members.invalidate(changes) ||
      this.sources.some(({ paths }) => changes.some(({ path }) => paths.has(path)))
    );
  }

  /**
   * Reads the ring. Calls must not overlap.
   * @param layout the format, which is detected if omitted
   * @throws ZkError if a read fails
   */
  async read(layout?: MembershipKind): Promise<FoundRing> {
    const { path, consumer } = this;
    try {
      return await decideRing(
        { path, layout, consumer },
        { readMembers: (kind) => this.members.read(kind), openTree: () => this.openTree() },
      );
    } finally {
      // Released only now, so that what both reads need stays cached.
      const kept = this.isDisposed ? 0 : 1;
      for (const previous of this.sources.splice(0, this.sources.length - kept)) previous.dispose();
    }
  }

  dispose(): void {
    this.isDisposed = true;
    this.members.dispose();
    for (const source of this.sources.splice(0)) source.dispose();
  }

  private openTree(): ApplicationTree {
    const source = new WatchedSource(this.entries, { ...LIMITS, path: this.path }, undefined);
    this.sources.push(source);
    const chroot = chrootOf(this.session.options.connectString);
    return new ApplicationTree(source, { now: Date.now(), chroot });
  }
}
