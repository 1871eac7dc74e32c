import * as l10n from '@vscode/l10n';
import { DisposableStore, type Disposable } from '../../base/disposable';
import { childPath, type ZPath } from '../../domain/znodes/path';
import { sameStat, type ZnodeStat } from '../../domain/znodes/stat';
import { ZkError } from '../api/errors';
import { isWritten } from './cacheEntries';
import type { ZnodeCache } from './znodeCache';

/** An event in a watched subtree. `present` reports the znodes that existed at the start. */
export interface SubtreeEvent {
  readonly type: 'present' | 'created' | 'deleted' | 'dataChanged' | 'statChanged' | 'unreadable';
  readonly path: ZPath;
  readonly stat?: ZnodeStat;
  readonly error?: ZkError;
}

interface TrackedZnode {
  readonly holds: DisposableStore;
  /** The last reported stat; undefined if the znode isn't known to exist. */
  reported: ZnodeStat | undefined;
  readonly names: Set<string>;
  isUnreadable: boolean;
}

/**
 * Streams the events of a subtree from a `ZnodeCache`. Replaying them reproduces the server's
 * state. On each cache notification, the znode is compared with its last reported state, so
 * reordered, duplicate or delayed notifications are harmless.
 */
export class SubtreeWatcher implements Disposable {
  private readonly store = new DisposableStore();
  private readonly nodes = new Map<ZPath, TrackedZnode>();
  private firstReport: 'present' | 'created' = 'present';

  constructor(
    private readonly cache: ZnodeCache,
    private readonly root: ZPath,
    private readonly report: (event: SubtreeEvent) => void,
  ) {
    this.store.add(
      cache.onDidChange((changes) => {
        for (const { path } of changes) void this.compare(path);
      }),
    );
  }

  /** Reads the subtree and reports each znode as `present`. Rejects if the root can't be read. */
  async start(): Promise<void> {
    await this.watch();
    await this.add(this.root);
    this.firstReport = 'created';
    if (!(await this.cache.stat(this.root))) {
      throw new ZkError('NoNode', l10n.t('{0} does not exist', this.root), this.root);
    }
  }

  /**
   * Sets a recursive watch if the server supports it. Otherwise the cache watches each list
   * separately.
   */
  private async watch(): Promise<void> {
    try {
      await this.cache.live.watchSubtree(this.root);
    } catch (error) {
      if (ZkError.is(error, 'Unimplemented')) return;
      // Some servers close the connection instead of replying with `Unimplemented`.
      const isLost = ZkError.is(error, 'ConnectionLoss') || ZkError.is(error, 'SessionExpired');
      if (!isLost) throw error;
      await this.watch();
    }
  }

  dispose(): void {
    this.store.dispose();
    for (const { holds } of this.nodes.values()) holds.dispose();
    this.nodes.clear();
  }

  /** Starts tracking a znode. Resolves once its descendants are loaded or scheduled for a retry. */
  private async add(path: ZPath): Promise<void> {
    if (this.store.isDisposed) return;
    const holds = new DisposableStore();
    holds.add(this.cache.hold(path, 'stat'));
    holds.add(this.cache.hold(path, 'children'));
    const names = new Set<string>();
    this.nodes.set(path, { holds, reported: undefined, names, isUnreadable: false });
    // List the children first: under a covering watch, the reply also fills in the stat. The cache
    // retries failed reads and then notifies us.
    await this.cache.children(path).catch(() => undefined);
    await this.cache.stat(path).catch(() => undefined);
    await this.compare(path);
  }

  private async compare(path: ZPath): Promise<void> {
    const node = this.nodes.get(path);
    if (!node) return;
    const stat = this.cache.peekStat(path);
    if (!stat) {
      this.reportDeleted(path, node);
      return this.compareReadability(path, node); // it may exist but be unreadable
    }
    if (!node.reported) this.report({ type: this.firstReport, path, stat });
    else if (!sameStat(node.reported, stat)) {
      const type = isWritten(node.reported, stat) ? 'dataChanged' : 'statChanged';
      this.report({ type, path, stat });
    }
    node.reported = stat;
    this.compareReadability(path, node);
    await this.compareNames(path, node);
  }

  private async compareNames(path: ZPath, { names }: TrackedZnode): Promise<void> {
    const now = this.cache.peekChildren(path);
    if (!now) return;
    const gone = new Set(names);
    const added = now.filter((name) => !gone.delete(name));
    for (const name of gone) {
      names.delete(name);
      this.remove(childPath(path, name));
    }
    for (const name of added) names.add(name);
    await Promise.all(added.map((name) => this.add(childPath(path, name))));
  }

  private compareReadability(path: ZPath, node: TrackedZnode): void {
    const error = this.cache.peekError(path, 'children');
    const isUnreadable = error?.code === 'NoAuth';
    if (isUnreadable && !node.isUnreadable) this.report({ type: 'unreadable', path, error });
    node.isUnreadable = isUnreadable;
  }

  /**
   * Reports a znode as deleted but keeps tracking it, since it may be re-created before its parent
   * is listed again.
   */
  private reportDeleted(path: ZPath, node: TrackedZnode): void {
    for (const name of node.names) this.remove(childPath(path, name));
    node.names.clear();
    if (node.reported) this.report({ type: 'deleted', path });
    node.reported = undefined;
  }

  private remove(path: ZPath): void {
    const node = this.nodes.get(path);
    if (!node) return;
    this.reportDeleted(path, node);
    node.holds.dispose();
    this.nodes.delete(path);
  }
}
