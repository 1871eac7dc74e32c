import { randomUUID } from 'node:crypto';
import { chmod, type FileHandle, mkdir, open, readdir, readFile, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import * as l10n from '../../../base/l10n';
import type { Logger } from '../../../base/logger';
import { DAY_MS, HOUR_MS } from '../../../domain/common/time';
import {
  compareData,
  type EnsembleIdentity,
  type Verdict,
} from '../../../domain/znodes/connection/identity';
import type { ZPath } from '../../../domain/znodes/path';
import type { ZkClient } from '../../../zk/api/client';
import { canonicalAddress, chrootOf } from '../../../zk/api/connectString';
import { isForwardable, type Route, sharesServer } from '../../../zk/api/sharesServer';
import type { ConnectionRoute } from '../../../zk/sessions';
import { withLockFile } from '../../files/lockFile';
import type {
  AfterImage,
  BeforeImage,
  JournaledChange,
  UndoEntry,
  UndoRecord,
  UndoStore,
  UndoWriter,
} from './journal';
import {
  END_LINE,
  formatHeader,
  isNewerHeader,
  type JournalHeader,
  LineWriter,
  narrowHeader,
  parseHeader,
  parseUndoLines,
} from './undoLines';

export interface UndoFilesOptions {
  /** Created when it is first needed. */
  readonly folder: string;
  /** Whether undo is enabled for a connection. */
  readonly isEnabled: (connectionId: string) => boolean;
  /** Returns the address of an open connection. */
  readonly routeOf?: (connectionId: string) => ConnectionRoute | undefined;
  /** Returns the identity of an open connection's ensemble. It may reject. */
  readonly identify?: (connectionId: string) => Promise<EnsembleIdentity | undefined>;
  /** Returns the client of an open connection. */
  readonly getClient?: (connectionId: string) => Pick<ZkClient, 'state' | 'lastZxid'> | undefined;
  /** Recorded with each change; see `UndoEntry.terminal`. */
  readonly terminal?: string;
  readonly log: Logger;
  /** Shows a warning that the user must see, even without opening the log. */
  readonly notify?: (message: string) => void;
  /** The clock, in milliseconds since the epoch. */
  readonly now?: () => number;
  readonly bytesPerChange?: number;
  readonly bytesInTotal?: number;
}

const EXPIRY_MS = 7 * DAY_MS;
const MAX_PATHS_IN_HEADER = 100;
/** Bytes to read for the header line, which holds at most 100 paths and is much shorter. */
const HEADER_BYTES = 256 * 1024;
const NAME = /^(\d{1,15})-[0-9a-f-]{36}\.jsonl$/;

/** The random end of an entry's id, short enough to type. */
export const shortIdOf = (id: string): string => id.slice(-8);

/** The information in the first and last lines of a journal file. */
interface UndoFileSummary {
  readonly modified?: number;
  readonly size: number;
  /** Undefined if the first line is not a valid header. */
  readonly header: JournalHeader | undefined;
  readonly isComplete: boolean;
}

/**
 * An undo journal with one private file per change, named by its time. All windows share the
 * folder. Files are deleted when they expire or, oldest first, when the total size exceeds the
 * limit. Cleanup runs on each `list`, after a process's first change (for `zkw`, its only one), and
 * then whenever an hour has passed or 5% of the limit has been written.
 */
export class UndoFiles implements UndoStore {
  readonly bytesPerChange: number;
  private readonly bytesInTotal: number;
  private readonly now: () => number;
  /** Ids of the entries that this window created. */
  private readonly ours = new Set<string>();
  private readonly beingWritten = new Set<string>();
  /** Cached summaries of complete files, which never change. */
  private complete: ReadonlyMap<string, UndoFileSummary> = new Map();
  /** Bytes written since the last cleanup. */
  private bytesSinceCleanup = 0;
  private nextCleanupAt = 0;
  private hasAskedToUpdate = false;

  constructor(private readonly options: UndoFilesOptions) {
    this.bytesPerChange = options.bytesPerChange ?? 50_000_000;
    this.bytesInTotal = options.bytesInTotal ?? 200_000_000;
    this.now = options.now ?? Date.now;
  }

  async begin(change: JournaledChange): Promise<UndoWriter | undefined> {
    if (!this.options.isEnabled(change.connectionId)) return undefined;

    const ensemble = await this.findEnsemble(change.connectionId);
    const time = this.now();
    const id = `${time}-${randomUUID()}`;
    const client = this.options.getClient?.(change.connectionId);
    const start =
      client?.state.kind === 'connected'
        ? { sessionId: client.state.sessionId, lastZxid: client.lastZxid }
        : undefined;
    try {
      await this.prepareFolder();
      const file = await open(this.fileOf(id), 'wx', 0o600);
      const { connectionId, connectionName, kind, moved } = change;
      const paths = change.paths.slice(0, MAX_PATHS_IN_HEADER);
      this.ours.add(id);
      this.beingWritten.add(id);
      const place = this.getConnectionAddress(connectionId);
      const { terminal } = this.options;
      const header = {
        time,
        connectionId,
        connectionName,
        kind,
        moved,
        paths,
        place,
        ensemble,
        start,
        terminal,
      };
      return new UndoFileWriter(file, formatHeader(header), {
        id,
        limit: this.bytesPerChange,
        log: this.options.log,
        correctHeader: maySkipPaths(header)
          ? (written) => narrowHeader(header, written)
          : undefined,
        onClosed: async (savedBytes) => {
          this.beingWritten.delete(id);
          await (savedBytes === undefined ? this.remove(id) : this.cleanUpIfDue(savedBytes));
        },
      });
    } catch (error) {
      this.options.log.error('undo: cannot save undo data', error);
      return undefined;
    }
  }

  /** Deletes the entries that have expired or exceed the total size. Returns the others' ids, newest first. */
  async cleanUp(): Promise<string[]> {
    this.bytesSinceCleanup = 0;
    this.nextCleanupAt = this.now() + HOUR_MS;
    const oldest = this.now() - EXPIRY_MS;
    const files = (await this.listFiles()).filter(({ id }) => !this.beingWritten.has(id));
    const sizes = await Promise.all(files.map(({ id }) => this.readSize(id)));
    const kept: string[] = [];
    let total = 0;
    for (const [index, { id, time }] of files.entries()) {
      total += sizes[index] ?? 0;
      if (time < oldest || total > this.bytesInTotal) await this.remove(id);
      else kept.push(id);
    }

    return kept;
  }

  async list(connectionId?: string): Promise<UndoEntry[]> {
    const complete = new Map<string, UndoFileSummary>();
    const found: [string, JournalHeader, boolean][] = [];
    for (const id of await this.cleanUp()) {
      const summary = this.complete.get(id) ?? (await this.readSummary(id));
      if (summary.isComplete) complete.set(id, summary);

      const { header, isComplete } = summary;
      if (!header || (connectionId !== undefined && header.connectionId !== connectionId)) continue;
      found.push([id, header, isComplete]);
    }

    this.complete = complete;
    const headers = found.map(([, header]) => header);
    return Promise.all(
      found.map(async ([id, header, isComplete]) => ({
        ...(await this.toEntry(id, header, isComplete, headers)),
        endTime: complete.get(id)?.modified,
      })),
    );
  }

  async read(id: string): Promise<UndoRecord | undefined> {
    try {
      const [first = '', ...rest] = (await readFile(this.fileOf(id), 'utf8')).split('\n');
      const header = parseHeader(first);
      const lines = header && parseUndoLines(rest);
      if (header && lines) {
        const entry = await this.toEntry(id, header, lines.isComplete, [header]);
        const listed = entry.place.match === 'unsure' ? await this.list(header.connectionId) : [];
        return { ...(listed.find((other) => other.id === id) ?? entry), ...lines };
      }

      this.options.log.warn(`undo: ${id} is damaged`);
    } catch (error) {
      this.options.log.error(`undo: ${id} cannot be read`, error);
    }

    return undefined;
  }

  async remove(id: string): Promise<void> {
    this.ours.delete(id);
    await rm(this.fileOf(id), { force: true }).catch((error: unknown) =>
      this.options.log.error(`undo: ${id} cannot be removed`, error),
    );
  }

  undoAlone<T>(id: string, undo: () => Promise<T>): Promise<T> {
    const describeBusy = (lock: string | undefined): string =>
      lock === undefined
        ? l10n.t(
            'This window is already undoing this change. If it has asked you, answer or clear that notification.',
          )
        : l10n.t(
            'This change is already being undone. Wait for that to end, or delete {0} if no undo is running.',
            lock,
          );
    return withLockFile(this.fileOf(id), describeBusy, undo);
  }

  private async prepareFolder(): Promise<void> {
    const { folder } = this.options;
    await mkdir(folder, { recursive: true, mode: 0o700 });
    await chmod(folder, 0o700);
  }

  /**
   * Cleans up only occasionally. Listing all files after every change would make each change slower
   * than the last.
   */
  private async cleanUpIfDue(bytes: number): Promise<void> {
    this.bytesSinceCleanup += bytes;
    const isDue =
      this.now() >= this.nextCleanupAt || this.bytesSinceCleanup > this.bytesInTotal / 20;
    if (isDue) await this.cleanUp();
  }

  /** Newest first. */
  private async listFiles(): Promise<{ readonly id: string; readonly time: number }[]> {
    const names = await readdir(this.options.folder).catch(() => []);
    return names
      .flatMap((name) => {
        const time = NAME.exec(name)?.[1];
        return time === undefined ? [] : [{ id: name.slice(0, -6), time: Number(time) }];
      })
      .sort((a, b) => b.time - a.time || (a.id < b.id ? 1 : -1));
  }

  private async readSize(id: string): Promise<number> {
    const known = this.complete.get(id) ?? (await stat(this.fileOf(id)).catch(() => undefined));
    return known?.size ?? 0; // 0 if it was deleted in the meantime
  }

  private async readSummary(id: string): Promise<UndoFileSummary> {
    let file: FileHandle | undefined;
    try {
      file = await open(this.fileOf(id));
      const { size, mtimeMs: modified } = await file.stat();
      const [first = ''] = (await readTextAt(file, 0, Math.min(size, HEADER_BYTES))).split('\n', 1);
      if (isNewerHeader(first)) this.askToUpdate();

      const tail = await readTextAt(file, Math.max(0, size - END_LINE.length), END_LINE.length);
      return { size, modified, header: parseHeader(first), isComplete: tail === END_LINE };
    } catch {
      return { size: 0, header: undefined, isComplete: false }; // deleted in the meantime
    } finally {
      await file?.close();
    }
  }

  /** Several installed versions can share the folder, and a newer one's changes can't be listed. */
  private askToUpdate(): void {
    if (this.hasAskedToUpdate) return;
    this.hasAskedToUpdate = true;
    this.options.notify?.(
      l10n.t('The undo journal has changes by a newer version. Update to undo those.'),
    );
  }

  private async toEntry(
    id: string,
    header: JournalHeader,
    isComplete: boolean,
    journal: readonly JournalHeader[],
  ): Promise<UndoEntry> {
    const { place: then, ensemble, ...change } = header;
    const { connectionId } = header;
    const present = ensemble && (await this.findEnsemble(connectionId));
    const match = matchEnsemble(header, this.options.routeOf?.(connectionId), present, journal);
    const place = { then, now: this.getConnectionAddress(connectionId), ...(match && { match }) };
    return { id, ...change, isOurs: this.ours.has(id), isComplete, place };
  }

  private async findEnsemble(connectionId: string): Promise<JournalHeader['ensemble']> {
    const route = this.options.routeOf?.(connectionId);
    const identity = await this.options.identify?.(connectionId).catch(() => undefined);
    return route && identity && { identity, chroot: chrootOf(route.connectString) };
  }

  private getConnectionAddress(connectionId: string): string | undefined {
    const route = this.options.routeOf?.(connectionId);
    return route && canonicalAddress(route);
  }

  private fileOf(id: string): string {
    return join(this.options.folder, `${id}.jsonl`);
  }
}

/** Whether a change lists znodes of which it skips those that someone else has changed. */
const maySkipPaths = ({ kind, paths, moved }: JournaledChange): boolean =>
  paths.length > 1 && (kind === 'sync' || kind === 'replace' || (kind === 'restore' && !moved));

async function readTextAt(file: FileHandle, position: number, length: number): Promise<string> {
  const { buffer, bytesRead } = await file.read(Buffer.alloc(length), 0, length, position);
  return buffer.toString('utf8', 0, bytesRead);
}

interface UndoFileOptions {
  readonly id: string;
  /** Maximum file size in bytes. */
  readonly limit: number;
  readonly log: Logger;
  /** Returns a header of the same size to replace the first one, once the written paths are known. */
  readonly correctHeader?: ((written: readonly ZPath[]) => Uint8Array | undefined) | undefined;
  /**
   * Called once, after the file is closed.
   * @param savedBytes the file's size, or undefined if it should be deleted
   */
  readonly onClosed: (savedBytes: number | undefined) => Promise<void>;
}

/** Writes one journal file. Lines added during a write are batched into the next write. */
export class UndoFileWriter implements UndoWriter {
  readonly id: string;
  private readonly lines = new LineWriter();
  private pending: string;
  private size = 0;
  private writing: Promise<boolean> | undefined;
  private isFull = false;
  private hasEnded = false;
  /** The journaled paths. Only kept for `correctHeader`, since there can be millions. */
  private readonly written: Set<ZPath> | undefined;

  constructor(
    private readonly file: FileHandle,
    header: string,
    private readonly options: UndoFileOptions,
  ) {
    this.pending = header;
    this.id = options.id;
    this.written = options.correctHeader && new Set();
  }

  recordBefore(znode: BeforeImage): Promise<boolean> {
    this.written?.add(znode.path);
    return this.add(this.lines.formatBefore(znode));
  }

  recordAfter(znode: AfterImage): Promise<boolean> {
    this.written?.add(znode.path);
    return this.add(this.lines.formatAfter(znode));
  }

  recordUnsaved(path: ZPath): Promise<boolean> {
    this.written?.add(path);
    return this.add(this.lines.formatUnsaved(path));
  }

  async confirmDeletes(transaction: number, path: ZPath): Promise<void> {
    await this.add(this.lines.formatConfirmation(transaction, path));
  }

  async retract(path: ZPath): Promise<void> {
    this.written?.delete(path);
    await this.add(this.lines.formatRetraction(path));
  }

  async commit(): Promise<void> {
    // Readers cache the header of a complete file.
    await this.correctHeader();
    this.pending += END_LINE;
    this.writing ??= this.flush();
    await this.end(true);
  }

  async suspend(): Promise<void> {
    await this.correctHeader();
    await this.end(true);
  }

  discard(): Promise<void> {
    return this.end(false);
  }

  private async correctHeader(): Promise<void> {
    const header = this.written && this.options.correctHeader?.([...this.written]);
    if (!header || this.hasEnded) return;

    await this.writing;
    await this.file
      .write(header, 0, header.length, 0)
      .catch((error: unknown) => this.options.log.error('undo: the file cannot be written', error));
  }

  /** The lines of one write to the file share one promise, since a large change has millions. */
  private add(text: string): Promise<boolean> {
    if (this.isFull || this.hasEnded) return Promise.resolve(false);
    this.size += Buffer.byteLength(text);
    if (this.size > this.options.limit) this.isFull = true;
    if (this.isFull) return Promise.resolve(false);
    this.pending += text;
    this.writing ??= this.flush();
    return this.writing;
  }

  private async flush(): Promise<boolean> {
    await Promise.resolve(); // batch all lines added in this tick
    while (this.pending !== '') {
      const text = this.pending;
      this.pending = '';
      try {
        await this.file.appendFile(text);
      } catch (error) {
        this.options.log.error('undo: the file cannot be written', error);
        this.isFull = true;
      }
    }

    this.writing = undefined;
    return !this.isFull;
  }

  private async end(shouldSave: boolean): Promise<void> {
    if (this.hasEnded) return;
    this.hasEnded = true;
    await this.writing;
    await this.file.close().catch(() => undefined);
    await this.options.onClosed(shouldSave ? this.size : undefined);
  }
}

/**
 * Decides whether a connection still leads to the ensemble and chroot of a journaled change.
 * @param journal the other entries, which may explain why top-level znodes are gone
 * @returns undefined if an identity is unknown
 */
export function matchEnsemble(
  { connectionId, place, ensemble: then }: JournalHeader,
  route: Route | undefined,
  now: JournalHeader['ensemble'],
  journal: readonly JournalHeader[],
): Verdict | undefined {
  if (!then || !now || !route) return undefined;
  if (then.chroot !== now.chroot) return 'different';

  const change = {
    isSameAddress: place === canonicalAddress(route),
    isForwardable: isForwardable(route),
    isElsewhere: place !== undefined && areApart(toRoute(place), route),
  };
  const verdict = compareData(then.identity, now.identity, change);
  if (verdict !== 'unsure') return verdict;

  const isTopLevelEdited = journal.some(
    (other) =>
      other.connectionId === connectionId &&
      other.time >= then.identity.time &&
      other.paths.some((path) => (then.chroot + path).lastIndexOf('/') === 0),
  );
  return compareData(then.identity, now.identity, change, isTopLevelEdited);
}

/** The servers in a `canonicalAddress`, both as named and as mapped. */
const toRoute = (place: string): Route => ({
  connectString: place.replace(/[ /].*/s, '').replaceAll('=', ','),
});

const areApart = (a: Route, b: Route): boolean =>
  !isForwardable(a) && !isForwardable(b) && !sharesServer(a, b);
