import { compactJson, formatJson, isOneLineJson } from '../../../domain/znodes/values/prettyPrint';
import type { DecodeRule } from '../../../domain/znodes/values/rules';
import type { Memento } from '../../shared/host/memento';
import { toReadableValue } from '../../shared/znodes/valueText';
import type { EditorContent } from './content';

const KEY = 'formattedValues';

/**
 * Tracks, by URI, the documents that show one-line JSON formatted. The set is persisted, because
 * formatted text that hot exit restores must still be saved as one line.
 */
export class FormattedValues {
  private readonly uris: Set<unknown>;

  constructor(private readonly storage: Memento) {
    const stored = storage.get(KEY);
    this.uris = new Set(Array.isArray(stored) ? stored : []);
  }

  has(uri: string): boolean {
    return this.uris.has(uri);
  }

  set(uri: string, isFormatted: boolean): void {
    if (this.has(uri) === isFormatted) return;
    if (isFormatted) this.uris.add(uri);
    else this.uris.delete(uri);
    void this.storage.update(KEY, [...this.uris]);
  }

  /** Sets the layout of one-line JSON, and formats it if the document's toggle is on. */
  apply(uri: string, content: EditorContent): EditorContent {
    if (content.form !== 'text' || content.readOnly === 'partial') return content;
    const text = decode(content.bytes);
    if (!isOneLineJson(text)) return content;
    if (!this.has(uri)) return { ...content, jsonLayout: 'oneLine' };
    const bytes = new TextEncoder().encode(formatJson(text));
    return { ...content, bytes, jsonLayout: 'formatted' };
  }
}

/**
 * Converts a formatted document's text back to one line. Invalid JSON is returned as typed.
 * @param text the editor's text as UTF-8
 * @param original the server's value, which may be compressed or otherwise encoded
 */
export function toOneLine(
  path: string,
  text: Uint8Array,
  original: Uint8Array,
  rules: readonly DecodeRule[],
): Uint8Array {
  const compact = compactJson(decode(text), decode(toReadableValue(path, original, rules).bytes));
  return compact === undefined ? text : new TextEncoder().encode(compact);
}

/** Keeps a byte order mark, so that text with one is never reformatted and doesn't lose it. */
function decode(bytes: Uint8Array): string {
  return new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes);
}
