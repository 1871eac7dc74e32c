import * as l10n from '@vscode/l10n';
import { messageOf } from '../../base/assert';
import type { Disposable } from '../../base/disposable';
import { UserError } from '../../base/userError';
import { isProblems, joinMessages } from '../../domain/common/problem';
import { decodeTextFile, decodeTextFileLeniently } from '../../domain/common/textFile';
import type { RingMembers } from '../../domain/rings/choices';
import type { PoolRing } from '../../domain/rings/proxies/pool';
import { readPools } from '../../domain/rings/proxies/readPools';
import { MAX_RING_SERVERS, parseServerList } from '../../domain/rings/ringFields';
import { type Feed, type FeedState, INITIAL_FEED_STATE, toListedMembers } from './feed';
import type { RingFolder } from './folder';

/**
 * Reads servers from a JSON file or a pool configuration, and reloads them when the file changes.
 */
export class FileFeed implements Feed {
  private readonly watch: Disposable;
  /** Sequence number of the latest read. Reads that call Git can finish out of order. */
  private reading = 0;
  private state: FeedState = INITIAL_FEED_STATE;

  constructor(
    private readonly source: Extract<RingMembers, { readonly file: string }>,
    private readonly folder: RingFolder,
    private readonly onChange: (state: FeedState) => void,
  ) {
    this.watch = folder.watch(source.file, () => void this.read());
    void this.read();
  }

  dispose(): void {
    this.watch.dispose();
    this.reading = Infinity;
  }

  private async read(): Promise<void> {
    const reading = ++this.reading;
    const state = await this.readState();
    if (reading !== this.reading) return;
    this.state = state;
    this.onChange(state);
  }

  /** Keeps the previous servers if the file can't be read. */
  private async readState(): Promise<FeedState> {
    const { file, pool, since } = this.source;
    try {
      const bytes = await this.folder.read(file);
      if (pool !== undefined) {
        const now = findPoolRing(decodeTextFileLeniently(bytes), file, pool);
        const before = since && (await this.folder.readCommitted(file));
        return before === undefined
          ? toFeedState(now)
          : { ...toFeedState(findPoolRing(before, file, pool)), next: now, notes: now.warnings };
      }
      const servers = parseServerList(JSON.parse(decodeTextFile(bytes)));
      if (isProblems(servers)) throw new UserError(joinMessages(servers));
      const members = toListedMembers(servers.slice(0, MAX_RING_SERVERS));
      const rest = servers.length - members.length;
      const message = rest > 0 ? l10n.t('{0} more servers not shown.', rest) : '';
      return { ...INITIAL_FEED_STATE, members, message };
    } catch (error) {
      const message = l10n.t('{0} cannot be used: {1}', file, messageOf(error));
      return { ...this.state, message };
    }
  }
}

function findPoolRing(text: string, file: string, name: string): PoolRing {
  const pool = readPools(text, file).find((candidate) => candidate.name === name);
  if (!pool) throw new UserError(l10n.t('it has no pool {0}', name));
  if ('reason' in pool) throw new UserError(pool.reason);
  return pool;
}

function toFeedState({ preset, options, servers, warnings }: PoolRing): FeedState {
  const members = toListedMembers(servers.slice(0, MAX_RING_SERVERS));
  return {
    ...INITIAL_FEED_STATE,
    members,
    program: { preset, options },
    notes: warnings,
  };
}
