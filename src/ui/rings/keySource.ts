import * as l10n from '@vscode/l10n';
import { messageOf } from '../../base/assert';
import type { Disposable } from '../../base/disposable';
import { formatCount } from '../../domain/common/numbers';
import { decodeUtf8, encodeUtf8 } from '../../domain/common/textCoding';
import { decodeTextFile } from '../../domain/common/textFile';
import type { RingKeySource } from '../../domain/rings/choices';
import { expandPattern } from '../../domain/rings/keyPattern';
import { displayName } from '../../domain/znodes/displayName';
import type { RingKeyList } from '../../protocol/ring';
import type { KeyAccess } from './exports';

/** Number of keys placed in the extension host, for events, comparisons and utilization. */
const MAX_HOST_KEYS = 10_000;
/** Maximum keys loaded from a file or a znode's children. */
export const MAX_KEYS = 1_000_000;

/** Keys that were read from their source. */
export interface LoadedKeys extends Pick<RingKeyList, 'label' | 'message' | 'total' | 'keys'> {
  /** Set if loading failed and can be retried. */
  readonly hasFailed?: true;
  /** The first `MAX_HOST_KEYS` keys. */
  readonly first: readonly string[];
}

const NO_KEYS: LoadedKeys = {
  label: '',
  message: '',
  total: 0,
  keys: { lines: new Uint8Array() },
  first: [],
};

/** Reads keys from files and znodes. Failed reads reject with a user-facing message. */
export interface KeyReader {
  readonly readFile: (file: string) => Promise<Uint8Array>;
  readonly childrenOf: (connectionId: string, path: string) => Promise<readonly string[]>;
  /** Calls `changed` when the file is modified, created or deleted. */
  readonly watchFile: (file: string, changed: () => void) => Disposable;
}

/** Loads a ring's keys when their source is set, and reloads them when a key file changes. */
export class KeyLoader implements Disposable {
  loaded = NO_KEYS;
  private source: RingKeySource | undefined;
  private watch: Disposable | undefined;
  /** Sequence number of the latest read. Results of earlier reads are discarded. */
  private reading = 0;

  constructor(
    private readonly context: KeyReader,
    private readonly changed: () => void,
  ) {}

  follow(source: RingKeySource | undefined): void {
    this.watch?.dispose();
    this.source = source;
    this.watch =
      source && 'file' in source
        ? this.context.watchFile(source.file, () => void this.read())
        : undefined;
    void this.read();
  }

  /** Reloads the keys if the last load failed. */
  retry(): void {
    if (this.loaded.hasFailed) void this.read();
  }

  dispose(): void {
    this.watch?.dispose();
    this.reading = Infinity;
  }

  private async read(): Promise<void> {
    const reading = ++this.reading;
    const loaded = await loadKeys(this.source, this.context);
    if (reading !== this.reading) return;
    this.loaded = loaded;
    this.changed();
  }
}

/**
 * Loads the keys of a source. Failures are returned as a message, because a ring is still usable
 * without keys.
 */
async function loadKeys(
  source: RingKeySource | undefined,
  context: KeyReader,
): Promise<LoadedKeys> {
  if (!source) return NO_KEYS;
  if ('list' in source) return fromLines(source.list, l10n.t('Listed keys'));
  if ('pattern' in source) return fromPattern(source.pattern);
  const label = displayName('file' in source ? source.file : source.path);
  try {
    if ('path' in source) {
      return fromLines(await context.childrenOf(source.connection, source.path), label);
    }
    const text = decodeTextFile(await context.readFile(source.file));
    return fromLines(text.split('\n'), label);
  } catch (error) {
    return { ...NO_KEYS, label, message: messageOf(error), hasFailed: true };
  }
}

/** Provides random access to all loaded keys. */
export function toKeyAccess({ keys, total }: LoadedKeys): KeyAccess {
  if ('pattern' in keys) return { total, keyAt: expandPattern(keys.pattern).keyAt };
  const lines = (decodeUtf8(keys.lines) ?? '').split('\n');
  return { total, keyAt: (index) => lines[index] ?? '' };
}

function fromPattern(pattern: string): LoadedKeys {
  const { count, total, keyAt } = expandPattern(pattern);
  return {
    label: displayName(pattern),
    message: truncationMessage(count, total),
    total: count,
    keys: { pattern },
    first: Array.from({ length: Math.min(count, MAX_HOST_KEYS) }, (_, i) => keyAt(i)),
  };
}

function fromLines(lines: readonly string[], label: string): LoadedKeys {
  const all = lines.map((line) => line.trim()).filter((line) => line !== '');
  const used = all.slice(0, MAX_KEYS);
  return {
    label,
    message: truncationMessage(used.length, all.length),
    total: used.length,
    keys: { lines: encodeUtf8(used.join('\n')) },
    first: used.slice(0, MAX_HOST_KEYS),
  };
}

function truncationMessage(used: number, total: number): string {
  if (used === total) return '';
  return l10n.t('Only the first {0} of {1} keys are used.', formatCount(used), formatCount(total));
}
