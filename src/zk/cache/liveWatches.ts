import type { Logger } from '../../base/logger';
import { isWithin, type ZPath } from '../../domain/znodes/path';
import type { PersistentWatch, ZkClient } from '../api/client';
import { ZkError } from '../api/errors';

/** The client methods that `LiveWatches` needs. */
export type WatchingClient = Pick<ZkClient, 'state' | 'addWatch' | 'removeWatches'>;

/**
 * Tracks the long-lived watches: a persistent watch for each cached child list, and a recursive
 * watch for each subtree that the user watches. Covered paths are read without one-shot watches,
 * because a second kind of watch on a path cancels the first (ZOOKEEPER-4466).
 *
 * Servers before 3.6 support neither kind, so lists fall back to one-shot watches.
 */
export class LiveWatches {
  private readonly lists = new Set<ZPath>();
  /**
   * The subtrees that the user watches. `suspended` means that the watch is temporarily removed.
   */
  private readonly roots = new Map<ZPath, 'watched' | 'suspended'>();
  private isUnsupported = false;

  constructor(
    private readonly client: WatchingClient,
    private readonly logger: Logger,
    /** Called if a list's persistent watch could not be set or is gone, so the list must be read again. */
    private readonly onUncovered: (path: ZPath) => void,
  ) {}

  get subtrees(): readonly ZPath[] {
    return [...this.roots.keys()];
  }

  /** Whether a persistent or recursive watch covers the path. */
  covers(path: ZPath): boolean {
    return this.lists.has(path) || this.subtreeOf(path) !== undefined;
  }

  /** Whether a persistent or recursive watch is set on this very path. */
  isSetOn(path: ZPath): boolean {
    return this.lists.has(path) || this.roots.has(path);
  }

  /** The root of the watched subtree that contains the path, if any. */
  subtreeOf(path: ZPath): ZPath | undefined {
    for (const root of this.roots.keys()) if (isWithin(path, root)) return root;
    return undefined;
  }

  /**
   * Sets a persistent watch on a child list. Returns false if the caller must use a one-shot watch
   * instead.
   */
  watchList(path: ZPath): boolean {
    if (this.covers(path)) return true;
    if (this.isUnsupported) return false;
    this.lists.add(path);
    const added = this.client.addWatch(path, 'persistent');
    added
      .then(() => this.removeIfReleased(path))
      .catch((error: unknown) => {
        this.lists.delete(path);
        if (ZkError.is(error, 'Unimplemented')) this.isUnsupported = true;
        else if (!isGone(error)) this.logger.warn(`${path}: could not set watch: ${String(error)}`);
        if (!isGone(error)) this.onUncovered(path);
      });
    return true;
  }

  /** Returns false if the list wasn't watched. */
  async unwatchList(path: ZPath): Promise<boolean> {
    if (!this.lists.delete(path)) return false;
    // A recursive watch that is on its way replaces this one, and would be removed in its place.
    if (this.roots.get(path) !== 'watched') await this.remove(path);
    return true;
  }

  /** Sets a recursive watch. Rejects if the server doesn't support it. */
  async watchSubtree(root: ZPath): Promise<void> {
    // Set the state first: events that arrive with the reply may already trigger `suspend`.
    const before = this.roots.get(root);
    const wasListed = this.lists.has(root);
    this.roots.set(root, 'watched');
    try {
      await this.client.addWatch(root, 'recursive');
    } catch (error) {
      if (!before || ZkError.is(error, 'Unimplemented')) this.roots.delete(root);
      else if (this.roots.has(root)) this.roots.set(root, before);
      if (wasListed) await this.removeIfReleased(root);
      throw error;
    }

    const inside = [...this.lists].filter((path) => isWithin(path, root));
    for (const path of inside) this.lists.delete(path);
    // On the root itself, the recursive watch has already replaced the persistent one.
    await Promise.all(inside.filter((path) => path !== root).map((path) => this.remove(path)));
  }

  async unwatchSubtree(root: ZPath): Promise<void> {
    if (this.roots.delete(root)) await this.remove(root);
  }

  /** Removes a subtree's watch until `restore`. */
  async suspend(root: ZPath): Promise<void> {
    if (!this.roots.has(root)) return;
    this.roots.set(root, 'suspended');
    await this.remove(root);
  }

  /** Removes all watches. `restore` sets them again for subtrees, and `watchList` for lists. */
  async suspendAll(): Promise<void> {
    const lists = [...this.lists];
    this.lists.clear();
    await Promise.all([
      // Until the reply arrives, the client takes the path as covered, and sets no one-shot watch.
      ...lists.map((path) => this.remove(path).then(() => this.onUncovered(path))),
      ...this.subtrees.map((root) => this.suspend(root)),
    ]);
  }

  /** The subtrees whose watch was removed and has not been restored yet. */
  get suspended(): readonly ZPath[] {
    return this.subtrees.filter((root) => this.roots.get(root) === 'suspended');
  }

  /** Restores the watches of suspended subtrees. Subtrees that fail stay suspended. */
  async restore(roots = this.suspended): Promise<void> {
    const again = roots.map((root) =>
      this.watchSubtree(root).catch((error: unknown) => {
        this.logger.warn(`${root}: could not restore watch: ${String(error)}`);
      }),
    );
    await Promise.all(again);
  }

  /** Forgets watches that were lost by reconnecting to a server that doesn't support them. */
  forgetLost(watches: readonly PersistentWatch[]): void {
    this.isUnsupported = true;
    for (const { path } of watches) {
      this.lists.delete(path);
      this.roots.delete(path);
    }
  }

  /** A request that waits out an outage sets its watch even if the list was released meanwhile. */
  private async removeIfReleased(path: ZPath): Promise<void> {
    if (this.covers(path)) return;
    await this.remove(path);
    this.onUncovered(path);
  }

  private async remove(path: ZPath): Promise<void> {
    try {
      await this.client.removeWatches(path, 'any');
    } catch (error) {
      if (!isGone(error)) this.logger.warn(`${path}: watch not removed: ${String(error)}`);
    }
  }
}

/** Whether the error means that the watch or its session no longer exists. */
function isGone(error: unknown): boolean {
  return (
    ZkError.is(error, 'NoWatcher') ||
    ZkError.is(error, 'Closed') ||
    ZkError.is(error, 'SessionExpired')
  );
}
