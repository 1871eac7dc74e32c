import { Coalescer, Limiter } from '../../base/async';
import { DisposableStore, toDisposable, type Disposable } from '../../base/disposable';
import { Emitter } from '../../base/event';
import * as l10n from '../../base/l10n';
import type { Logger } from '../../base/logger';
import { isWithin, parentPath, ROOT, type ZPath } from '../../domain/znodes/path';
import { isEphemeral, type ZnodeStat } from '../../domain/znodes/stat';
import type { ZkClient } from '../api/client';
import { ZkError } from '../api/errors';
import {
  CacheEntries,
  changeBetween,
  emptyCacheEntry,
  type CacheEntry,
  type CacheEntryKind,
  type CacheEntryState,
  type ZnodeChange,
} from './cacheEntries';
import { LiveUpdates, type LiveUpdatesClient } from './liveUpdates';
import { DEFAULT_EVENT_RATE } from './rateGuard';

/** The client methods that `ZnodeCache` needs. */
export type CacheClient = LiveUpdatesClient &
  Pick<ZkClient, 'onDidChangeState' | 'exists' | 'getChildren'>;

export interface CacheOptions {
  /** Events per second above which a list or subtree is polled instead of watched. */
  readonly eventRate?: number;
  /** Maximum number of requests in flight. */
  readonly concurrency?: number;
  readonly now?: () => number;
}

/** Enough for the stats of a page of rows to share a round trip. */
export const DEFAULT_CONCURRENCY = 256;
const RELOAD_DELAY_MS = 50;
const NOTIFY_DELAY_MS = 25;
const RETRY_DELAY_MS = 2_000;

/**
 * A reference-counted cache of stats and child lists, kept in sync with the server. Views `hold`
 * the entries that they display. `live` marks entries as stale, they are reloaded in batches, and
 * `onDidChange` reports the actual differences. Entries that aren't held are neither cached nor
 * watched.
 */
export class ZnodeCache implements Disposable {
  /** Controls live updates: pause, resume and subtree watches. */
  readonly live: LiveUpdates;
  private readonly cacheEntries = new CacheEntries();
  private readonly dirty = new Set<CacheEntry>();
  private readonly store = new DisposableStore();
  private readonly limiter: Limiter;
  private readonly changesEmitter = this.store.add(new Emitter<readonly ZnodeChange[]>());
  private readonly reads = this.store.add(
    new Emitter<{ entry: CacheEntryState; sentAt: number }>(),
  );
  private readonly releases = this.store.add(new Emitter<ZPath>());
  private readonly now: () => number;
  private changes: ZnodeChange[] = [];
  private wasConnected: boolean;

  private readonly reloadSoon = this.store.add(
    new Coalescer(RELOAD_DELAY_MS, () => this.reloadDirty()),
  );
  private readonly retrySoon = this.store.add(
    new Coalescer(RETRY_DELAY_MS, () => this.reloadDirty()),
  );
  private readonly notifySoon = this.store.add(new Coalescer(NOTIFY_DELAY_MS, () => this.notify()));

  /** Fires with a batch of coalesced changes. */
  readonly onDidChange = this.changesEmitter.event;
  /** Fires as soon as a held entry has been read. `sentAt` is from `performance.now()`. */
  readonly onDidRead = this.reads.event;
  /** Fires when one of a path's entries is no longer held. */
  readonly onDidRelease = this.releases.event;

  constructor(
    private readonly client: CacheClient,
    private readonly logger: Logger,
    options: CacheOptions = {},
  ) {
    const { eventRate = DEFAULT_EVENT_RATE, now = Date.now } = options;
    this.limiter = new Limiter(options.concurrency ?? DEFAULT_CONCURRENCY);
    this.now = now;
    this.wasConnected = client.state.kind === 'connected';
    const readSoon = (outdated: readonly CacheEntry[]): void => {
      for (const entry of outdated) this.dirty.add(entry);
      if (this.dirty.size > 0) this.reloadSoon.schedule();
    };

    this.live = this.store.add(
      new LiveUpdates(client, this.cacheEntries, logger, { eventRate, now }, readSoon),
    );
    this.store.add(
      client.onDidChangeState(({ kind }) => {
        if (kind !== 'connected') return;
        // The client has restored its watches, but changes during the outage produce no events.
        if (this.wasConnected && !this.isPaused) this.refresh();
        this.wasConnected = true;
      }),
    );
  }

  /** The number of cache entries. */
  get size(): number {
    return this.cacheEntries.all().length;
  }

  /**
   * Keeps an entry cached and watched until the result is disposed. Use `children` or `stat` to
   * load it.
   */
  hold(path: ZPath, kind: CacheEntryKind): Disposable {
    const entry = this.cacheEntries.hold(path, kind);
    return toDisposable(() => {
      if (!this.cacheEntries.release(entry)) return;
      this.dirty.delete(entry);
      this.live.forget(entry);
      this.releases.fire(path);
    });
  }

  /**
   * Returns the child names, from the cache if the entry is held.
   * @throws `ZkError` if the read failed
   */
  async children(path: ZPath): Promise<readonly string[]> {
    const entry = await this.ensure(path, 'children');
    if (entry.names) return entry.names;
    throw entry.error ?? new ZkError('NoNode', l10n.t('{0} does not exist', path), path);
  }

  /**
   * Returns the stat, from the cache if the entry is held; undefined if the znode doesn't exist.
   * @throws `ZkError` if the read failed
   */
  async stat(path: ZPath): Promise<ZnodeStat | undefined> {
    const entry = await this.ensure(path, 'stat');
    if (entry.error) throw entry.error;
    return entry.stat;
  }

  /** Returns the cached stat without contacting the server. */
  peekStat(path: ZPath): ZnodeStat | undefined {
    return this.cacheEntries.get(path, 'stat')?.stat;
  }

  /** Returns the cached child names without contacting the server. */
  peekChildren(path: ZPath): readonly string[] | undefined {
    return this.cacheEntries.get(path, 'children')?.names;
  }

  /** Returns the error of the entry's last read, if it failed. */
  peekError(path: ZPath, kind: CacheEntryKind): ZkError | undefined {
    return this.cacheEntries.get(path, kind)?.error;
  }

  /** Reloads the cached entries of a subtree. While paused, it skips those that are being read. */
  refresh(path: ZPath = ROOT): void {
    for (const entry of this.cacheEntries.all()) {
      if (isWithin(entry.path, path)) this.dirty.add(entry);
    }

    this.reloadDirty(true);
  }

  /** Restores the watches and reloads all entries. */
  async resume(): Promise<void> {
    await this.live.resume();
    this.refresh();
  }

  /**
   * Reloads up to `limit` of the oldest stats that are at least `minAgeMs` old and have no cached
   * child list. Their child counts can go stale, because watching them would require fetching all
   * child names.
   */
  recheck(limit: number, minAgeMs: number): void {
    const before = this.now() - minAgeMs;
    const due = this.cacheEntries
      .all()
      .filter((entry) => entry.isLoaded && entry.readAt < before && this.canGoStale(entry))
      .sort((a, b) => a.readAt - b.readAt)
      .slice(0, limit);
    for (const entry of due) this.dirty.add(entry);
    this.reloadDirty();
  }

  /**
   * Returns the znodes whose child list, or a child's stat, has waited at least `minAgeMs` for an
   * answer.
   */
  findOverdue(minAgeMs: number): Set<ZPath> {
    const before = this.now() - minAgeMs;
    const entries = this.cacheEntries.all();
    return new Set(
      entries.filter((entry) => entry.loading && entry.queuedAt <= before).map(listOf),
    );
  }

  dispose(): void {
    this.store.dispose();
    this.cacheEntries.clear();
    this.dirty.clear();
  }

  private get isPaused(): boolean {
    return this.live.pausedSince !== undefined;
  }

  private canGoStale({ kind, path, stat }: CacheEntry): boolean {
    if (kind !== 'stat' || !stat || isEphemeral(stat)) return false;
    return this.cacheEntries.get(path, 'children') === undefined;
  }

  private reloadDirty(evenPaused = false): void {
    if (this.client.state.kind !== 'connected' || (this.isPaused && !evenPaused)) return;
    for (const entry of this.dirty) {
      if (entry.loading) continue;
      this.load(entry).catch((error: unknown) => this.logger.error(entry.path, error));
    }
  }

  private async ensure(path: ZPath, kind: CacheEntryKind): Promise<CacheEntry> {
    const entry = this.cacheEntries.get(path, kind) ?? emptyCacheEntry(path, kind);
    if (!entry.isLoaded || (entry.error && !entry.loading)) await this.load(entry);
    return entry;
  }

  private load(entry: CacheEntry): Promise<void> {
    if (entry.loading) return entry.loading;
    entry.queuedAt = this.now();
    // One lane per list, so that a wide or busy one doesn't hold up the others.
    entry.loading = this.limiter
      .run(() => this.read(entry), `${entry.kind}:${listOf(entry)}`)
      .finally(() => {
        entry.loading = undefined;
      })
      .then((isSettled) => {
        if (!this.dirty.has(entry) || this.isPaused) return;
        if (isSettled) this.reloadSoon.schedule();
        else this.retrySoon.schedule();
      });
    return entry.loading;
  }

  /**
   * Loads an entry and sets its watch. `dirty` is cleared before the request is sent, because an
   * event may arrive in the same network chunk as the reply and must not be lost.
   * @returns false if the connection failed and the read must be retried
   */
  private async read(entry: CacheEntry): Promise<boolean> {
    const before = { ...entry };
    this.dirty.delete(entry);
    const options = { watch: this.live.ensureWatch(entry) };
    const sentAt = performance.now();
    let isSettled = true;
    try {
      if (entry.kind === 'stat') entry.stat = await this.client.exists(entry.path, options);
      else {
        const { names, stat } = await this.client.getChildren(entry.path, options);
        entry.names = names;
        this.updateStat(entry.path, stat);
      }

      entry.error = undefined;
    } catch (error) {
      entry.isArmed = false;
      if (!(error instanceof ZkError)) throw error;
      isSettled = !isTransient(error) || entry.holders === 0;
      if (!isSettled) this.dirty.add(entry);
      if (!isSettled && entry.isLoaded && !entry.error) return false; // keep the cached value
      entry.error = error;
      entry.names = undefined;
      entry.stat = undefined;
    }

    entry.isLoaded = true;
    entry.readAt = this.now();
    if (entry.holders === 0) this.live.forget(entry);
    else if (before.isLoaded) this.record(before, entry);
    if (entry.holders > 0 && !entry.error) this.reads.fire({ entry, sentAt });
    return isSettled;
  }

  /** Updates the stat entry from a getChildren reply, which saves a separate read. */
  private updateStat(path: ZPath, stat: ZnodeStat): void {
    const entry = this.cacheEntries.get(path, 'stat');
    if (!entry || !(entry.isLoaded || this.live.covers(path))) return;

    const before = { ...entry };
    entry.stat = stat;
    entry.error = undefined;
    entry.isLoaded = true;
    entry.readAt = this.now();
    if (before.isLoaded) this.record(before, entry);
  }

  private record(before: CacheEntryState, after: CacheEntryState): void {
    const change = changeBetween(before, after);
    if (!change) return;
    this.changes.push(change);
    this.notifySoon.schedule();
  }

  private notify(): void {
    const { changes } = this;
    this.changes = [];
    this.changesEmitter.fire(changes);
  }
}

/** Returns the znode among whose children an entry is shown. */
function listOf({ kind, path }: CacheEntry): ZPath {
  return kind === 'children' ? path : (parentPath(path) ?? path);
}

/** Whether the error is a connection problem that is worth retrying. */
function isTransient(error: ZkError): boolean {
  return (
    ZkError.is(error, 'ConnectionLoss') ||
    ZkError.is(error, 'OperationTimeout') ||
    ZkError.is(error, 'SessionExpired') ||
    ZkError.is(error, 'Throttled')
  );
}
