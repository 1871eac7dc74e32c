import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { Coalescer } from '../../../base/async';
import { type Disposable, DisposableOwner } from '../../../base/disposable';
import { UserError } from '../../../base/userError';
import { formatCount } from '../../../domain/common/numbers';
import { decodeUtf8 } from '../../../domain/common/textCoding';
import type { AclEntry } from '../../../domain/znodes/acl';
import { formatAclEntry } from '../../../domain/znodes/aclText';
import { displayName } from '../../../domain/znodes/displayName';
import { baseName, isWithin, ROOT, type ZPath } from '../../../domain/znodes/path';
import { sameVersion } from '../../../domain/znodes/stat';
import { matchesFilter, type PastChanges, zxidBefore } from '../../../sandbox/history/pastChanges';
import { describeChange } from '../../../services/znodes/changes/plans/undoText';
import { rebasePath } from '../../../services/znodes/subtree/copyPaths';
import type { UndoRecord, UndoStore } from '../../../services/znodes/undo/journal';
import { readJournaledValues } from '../../../services/znodes/undo/journaledValues';
import { chrootOf } from '../../../zk/api/connectString';
import type { Session } from '../../../zk/sessions';
import { Commands } from '../../shared/host/contributions';
import { decodeRules, showValues } from '../../shared/host/settings';
import { VirtualDocuments } from '../../shared/host/virtualDocuments';
import type { Services } from '../../shared/services';
import { plainText } from '../../shared/text/plainText';
import { describeAge, describeTime } from '../../shared/text/relativeTime';
import { parseZnodeUri } from '../../shared/znodes/uri';
import { getValueAccess, toReadableValue } from '../../shared/znodes/valueText';
import { requireSession, type ZnodeContext } from '../../shared/znodes/znodeSelection';
import type { DataFolders, OpenFolder } from './dataFolders';
import { affects, mergeRows, type ChangeRow, type HistoryRow, type SeenRow } from './historyRows';
import { chooseDataFolder, chooseRestoreTarget } from './historyTargets';
import { type ActionRow, HistoryView } from './historyView';
import { RowValueReader } from './rowText';

type HistoryContext = Pick<
  Services,
  'sessions' | 'connections' | 'ui' | 'undo' | 'valueHistory' | 'log'
>;

/** The subtree that the view shows, and its logged changes if there is a data folder. */
interface Scope {
  readonly selected: ZnodeContext;
  /** Only paths that contain this text are listed. */
  readonly filter: string;
  readonly log?: PastChanges & { readonly folder: OpenFolder };
  /** False if the history was opened from a data folder itself. */
  readonly isLive: boolean;
}

/** How long to wait after a write for its journal entry to be closed, in milliseconds. */
const JOURNAL_DELAY_MS = 500;

interface Side {
  readonly data?: Uint8Array;
  readonly acl?: readonly AclEntry[] | undefined;
}

interface Sides {
  readonly path: ZPath;
  readonly time: number;
  readonly isAcl: boolean;
  readonly before: Side | undefined;
  readonly after: Side | undefined;
}

/**
 * Shows the history of a subtree and restores earlier states. Changes come from the undo journal,
 * from the values that editors showed and, if there is a data folder, from its transaction log.
 */
export class History extends DisposableOwner {
  private readonly view = this.store.add(new HistoryView<Scope>());
  private readonly diffs: ChangeDiffs;
  private readonly values: RowValueReader;
  private scope: Scope | undefined;
  /** Counts the calls to `load` and `render`, so that a slow one can't replace the result of a later one. */
  private loads = 0;
  private renders = 0;
  /** The data folder selected for each live connection, since every ensemble has its own history. */
  private readonly chosen = new Map<string, OpenFolder>();

  constructor(
    private readonly folders: DataFolders,
    private readonly context: HistoryContext,
  ) {
    super();
    this.diffs = this.store.add(new ChangeDiffs(context.undo));
    this.values = new RowValueReader(context.undo);
    const render = this.store.add(
      new Coalescer(JOURNAL_DELAY_MS, () => {
        this.render().catch((error: unknown) => context.log.error('history', error));
      }),
    );
    this.store.add(
      context.sessions.onDidWrite(({ connectionId }) => {
        if (connectionId === this.scope?.selected.session.id) render.schedule();
      }),
    );
  }

  /** Shows the history of a subtree, including the log of the connection's data folder, if any. */
  async show(selected: ZnodeContext): Promise<void> {
    await this.load(selected, '');
    await this.view.focus();
  }

  /** Rereads all sources. A running server may have logged more changes. */
  async refresh(): Promise<void> {
    if (this.scope) await this.load(this.scope.selected, this.scope.filter);
  }

  /** Prompts for a filter, and searches the whole log with it. */
  async filter(): Promise<void> {
    if (!this.scope) return;
    const { selected, filter } = this.scope;
    const text = await this.context.ui.input({
      title: l10n.t('Filter History'),
      prompt: l10n.t('Part of a name or path. Leave empty to show all changes.'),
      value: filter,
    });
    await this.load(selected, text.trim());
  }

  /** Handles a click on a row: opens the change's diff, or runs the row's action. */
  async open(): Promise<void> {
    const row = await this.view.getClicked();
    if (!row || !this.scope) return;
    await (row.kind === 'action' ? row.run(this.scope) : this.diffs.open(row));
  }

  /** Restores the state just before a row's change, after a confirmation or a diff. */
  async restore(clicked: unknown): Promise<void> {
    const row = this.view.requireRow(clicked);
    if (row.kind === 'logged') return this.restoreFromLog(row);
    if (row.kind === 'journaled') {
      await vscode.commands.executeCommand(Commands.editRestore, row.entry.id);
      return this.render();
    }
    const { czxid, version } = row.before;
    const connectionId = this.scope?.selected.session.id;
    const earlier = { connectionId, path: row.path, czxid, version };
    await vscode.commands.executeCommand(Commands.znodeCompareWithEarlier, earlier);
  }

  /** Moves the data folder to just after a change, or to just before it if it is a deletion. */
  async goTo(clicked: unknown): Promise<void> {
    const [{ change } = {}] = loggedRowsOf(this.view.requireRow(clicked));
    if (!change) return;
    const zxid = change.type === 'delete' ? zxidBefore(change) : change.zxid;
    await this.folders.goTo(this.requireFolder(), { zxid });
  }

  /** Compares a subtree's past state with a live connection, so the user can restore it there. */
  private async restoreFromLog({ change }: ChangeRow): Promise<void> {
    const { scope, folders, context } = this;
    // Never fall back to a different ensemble than the one the history was opened from.
    const live = scope?.isLive
      ? requireSession(context, scope.selected.session.id)
      : await chooseRestoreTarget(this.requireFolder(), folders, context);
    const { path } = change;
    const chroot = rootOf(live);
    if (!isWithin(path, chroot)) {
      throw new UserError(l10n.t('{0} is outside this connection’s chroot.', displayName(path)));
    }
    const folder = this.requireFolder();
    await folders.goTo(folder, { zxid: zxidBefore(change) });
    await vscode.commands.executeCommand(
      Commands.subtreeCompare,
      { connectionId: live.id, path: rebasePath(path, chroot, ROOT) },
      undefined,
      { connectionId: folder.id, path },
    );
  }

  private requireFolder(): OpenFolder {
    const folder = this.ifOpen(this.scope?.log?.folder);
    if (!folder) throw new UserError(l10n.t('The data folder is no longer open.'));
    return folder;
  }

  /** Compares by identity, because another folder may have reused the ID. */
  private ifOpen(folder: OpenFolder | undefined): OpenFolder | undefined {
    return this.folders.get(folder?.id) === folder ? folder : undefined;
  }

  /** @param newer changes that are already loaded; the changes before them are appended */
  private async load(selected: ZnodeContext, filter: string, newer?: PastChanges): Promise<void> {
    const { session, path } = selected;
    const load = ++this.loads;
    const own = this.folders.get(session.id);
    const folder = own ?? this.ifOpen(this.chosen.get(session.id));
    let log: Scope['log'];
    if (folder) {
      const top = rebasePath(path, ROOT, rootOf(session));
      const query = { top, filter, before: newer?.all.at(-1)?.zxid };
      const { all, isCut, clients } = await this.view
        .showProgress(folder.sandbox.request('changes', query))
        .catch((error: unknown) => {
          // Start without a folder next time, since this folder may be missing its logs.
          this.chosen.delete(session.id);
          throw error;
        })
        .finally(() => this.folders.reportProblems(folder));
      const allClients = new Map([...(newer?.clients ?? []), ...clients]);
      log = { folder, isCut, all: [...(newer?.all ?? []), ...all], clients: allClients };
    }
    if (load !== this.loads) return;
    this.scope = { selected, filter, isLive: !own, ...(log && { log }) };
    await this.render();
  }

  /** Rereads the journal and updates the view. */
  private async render(): Promise<void> {
    const { scope, context } = this;
    if (!scope) return;
    const { selected, filter, log, isLive } = scope;
    const { session, path: top } = selected;
    const render = ++this.renders;
    const journal = isLive ? await context.undo.list(session.id) : [];
    const isIncluded = (path: ZPath): boolean => isWithin(path, top) && matchesFilter(path, filter);
    // The log has these changes too, with their authors.
    const seen = log ? [] : await listSeenRows(session.id, isIncluded, context);
    const entries = journal.filter(
      (entry) => affects(entry, top) && entry.paths.some((path) => matchesFilter(path, filter)),
    );
    const chroot = rootOf(session);
    const changes = mergeRows({ entries, seen, logged: log?.all ?? [], chroot });
    const values = await this.values.read(changes, session.client, chroot);
    if (this.scope !== scope || render !== this.renders) return;
    const access = getValueAccess(context.connections.find(session.id), showValues());
    const ownSessions = new Set(journal.flatMap(({ start }) => start?.sessionId ?? []));
    this.view.update({
      message: describeScope(scope, changes.length),
      rows: [
        ...(isLive ? [this.createFolderRow(scope)] : []),
        ...changes,
        ...(log?.isCut ? [this.createOlderRow()] : []),
      ],
      context: {
        chroot,
        clients: log?.clients ?? new Map(),
        ownSessions,
        values,
        showsValues: access === 'values',
        describeTime,
        describeAge,
      },
    });
  }

  private createFolderRow({ log }: Scope): ActionRow<Scope> {
    return {
      kind: 'action',
      id: 'folder',
      icon: 'folder-opened',
      label: log ? l10n.t('Change Data Folder…') : l10n.t('Choose Data Folder…'),
      description:
        log?.folder.path ??
        l10n.t('A server’s dataDir, or a copy of it, has every client’s changes.'),
      run: async ({ selected, filter }) => {
        const folder = await chooseDataFolder(selected, this.folders, this.context);
        this.chosen.set(selected.session.id, folder);
        await this.load(selected, filter);
      },
    };
  }

  private createOlderRow(): ActionRow<Scope> {
    return {
      kind: 'action',
      id: 'older',
      icon: 'fold-down',
      label: l10n.t('Show Older Changes'),
      description: '',
      run: async ({ selected, filter, log }) => {
        this.requireFolder();
        await this.load(selected, filter, log);
      },
    };
  }
}

function loggedRowsOf(row: HistoryRow): readonly ChangeRow[] {
  if (row.kind === 'seen') return [];
  return row.kind === 'logged' ? [row] : row.logged;
}

function describeScope({ selected, filter, log }: Scope, rowCount: number): string {
  const [subtree, name] = [displayName(selected.path, 60), displayName(selected.target.name)];
  const scope =
    filter === ''
      ? l10n.t('{0} on {1}', subtree, name)
      : l10n.t('{0} on {1}, filtered by “{2}”', subtree, name, displayName(filter, 60));
  if (!log) {
    return rowCount === 0
      ? l10n.t('{0}: no changes were made or seen here.', scope)
      : l10n.t('{0}: changes that were made or seen here.', scope);
  }
  if (log.isCut) {
    const count = formatCount(log.all.length);
    return l10n.t('{0}: the last {1} changes. Filter to search the whole log.', scope, count);
  }
  return log.all.length === 0
    ? l10n.t('{0}: no changes in the transaction log.', scope)
    : l10n.t('{0}: all changes in the transaction log.', scope);
}

/** The connection's chroot, or `/`. */
const rootOf = ({ options }: Session): ZPath => (chrootOf(options.connectString) || ROOT) as ZPath;

/** Lists the changes that editors in this window showed, except for those in the undo journal. */
async function listSeenRows(
  connectionId: string,
  isIncluded: (path: ZPath) => boolean,
  { valueHistory, undo }: Pick<Services, 'valueHistory' | 'undo'>,
): Promise<SeenRow[]> {
  const rows: SeenRow[] = [];
  for (const key of valueHistory.keys) {
    const znode = parseZnodeUri(vscode.Uri.parse(key));
    const values = valueHistory.of(key);
    if (znode?.connectionId !== connectionId || values.length < 2) continue;
    const { path } = znode;
    if (!isIncluded(path)) continue;
    const { afterImages, undone } = await readJournaledValues(undo, connectionId, path);
    for (const [index, after] of values.entries()) {
      const before = values[index + 1];
      const isJournaled = afterImages.some((written) => sameVersion(written, after));
      if (!before || isJournaled) continue;
      const isOurs = undone.some((written) => sameVersion(written, after));
      rows.push({ kind: 'seen', id: `seen-${before.id}-${after.id}`, path, before, after, isOurs });
    }
  }
  return rows;
}

/** Opens diffs of a znode before and after a change in the history. */
class ChangeDiffs implements Disposable {
  private readonly documents = new VirtualDocuments('zookeeper-past');

  constructor(private readonly undo: UndoStore) {}

  /** Opens a change's diff. For a journaled change without one, lists the znodes that it wrote. */
  async open(row: HistoryRow): Promise<void> {
    if (row.kind === 'seen')
      return this.openDiff(row.id, { ...row, time: row.after.mtime, isAcl: false });
    if (row.kind === 'logged') {
      return this.openDiff(row.id, { ...row.change, isAcl: row.change.type === 'setACL' });
    }
    const [logged, ...more] = row.logged;
    // With several logged changes, the click expands the row.
    if (logged) return more.length === 0 ? this.open(logged) : undefined;
    const record = await this.undo.read(row.entry.id);
    if (!record) {
      throw new UserError(l10n.t('The saved copy of this change can no longer be read.'));
    }
    const sides = toSides(record);
    if (sides) return this.openDiff(row.id, sides);
    const address = { path: `/${l10n.t('Changed Znodes')}`, query: row.id };
    await vscode.window.showTextDocument(
      await this.documents.open(address, listWrites(record), 'diff'),
    );
  }

  dispose(): void {
    this.documents.dispose();
  }

  private async openDiff(id: string, sides: Sides): Promise<void> {
    const { path, time } = sides;
    const name = displayName(baseName(path) || path, 60);
    const title = l10n.t('{0} (before ↔ after, {1})', name, describeTime(time));
    const uris = (['before', 'after'] as const).map((side) =>
      this.documents.add({ authority: side, path, query: id }, formatSide(sides, sides[side])),
    );
    await vscode.commands.executeCommand('vscode.diff', ...uris, plainText(title));
  }
}

/** Returns undefined for a change to several znodes, or if the journal lacks the written value. */
function toSides({ kind, time, beforeImages, afterImages }: UndoRecord): Sides | undefined {
  const [[before], [after]] = [beforeImages, afterImages];
  const path = (before ?? after)?.path;
  const isAcl = kind === 'setAcl';
  if (path === undefined || beforeImages.length > 1 || afterImages.length > 1) return undefined;
  if (after && (after.path !== path || !(isAcl || after.data))) return undefined;
  return { path, time, isAcl, before, after };
}

/** One line per znode, marked as in a context diff: `+` created, `-` deleted, `!` changed. */
function listWrites(record: UndoRecord): string {
  const marks = new Map(record.beforeImages.map(({ path }) => [path, '-']));
  for (const { path } of record.afterImages) marks.set(path, marks.has(path) ? '!' : '+');
  const lines = [...marks.keys()]
    .sort()
    .map((path) => `${marks.get(path)} ${displayName(path, Infinity)}`);
  return [describeChange(record), '', ...lines, ''].join('\n');
}

/** The znode's value, or its ACL if that is what changed. */
function formatSide({ path, isAcl }: Sides, { data, acl = [] }: Side = {}): string {
  if (isAcl) return acl.map((entry) => `${formatAclEntry(entry)}\n`).join('');
  if (!data) return '';
  // Otherwise, the diff of a created or deleted znode without data would be blank.
  if (data.length === 0) return l10n.t('(empty value)');
  const { bytes } = toReadableValue(path, data, decodeRules());
  return decodeUtf8(bytes) ?? Buffer.from(bytes).toString('hex').replace(/.{32}/g, '$&\n');
}
