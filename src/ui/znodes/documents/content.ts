import { formatHexDump } from '../../../domain/znodes/hex';
import { truncateUtf8 } from '../../../domain/znodes/text';
import { formatCounter } from '../../../domain/znodes/values/binary';
import { decodeValue, type Coding, type DecodedValue } from '../../../domain/znodes/values/decode';
import { compactJson, formatJson, isOneLineJson } from '../../../domain/znodes/values/prettyPrint';
import type { DecodeRule } from '../../../domain/znodes/values/rules';
import type { FieldFormat } from '../../../services/znodes/results/decodeForReading';
import { zlibCodecs } from '../../../services/znodes/subtree/zlibCodecs';
import type { Memento } from '../../shared/host/memento';
import type { PickItem } from '../../shared/prompts/prompter';
import { formatExcerpt } from '../../shared/znodes/valueText';

/** A znode's data as the editor shows it, and how it was decoded. */
export interface EditorContent extends Pick<DecodedValue, 'language' | 'problem'> {
  readonly bytes: Uint8Array;
  readonly form: 'text' | 'hex';
  /** How many bytes of the decoded data are shown. */
  readonly shownBytes: number;
  /** Size of the decoded data in bytes. */
  readonly totalBytes: number;
  /** The coding that `encodeValue` needs to turn the text back into data. */
  readonly coding: Coding;
  /** Why the content is read-only, or undefined if it is editable. */
  readonly readOnly?: DecodedValue['readOnly'] | 'partial';
  /** How a value that is stored as one line of JSON is shown. Undefined for other values. */
  readonly jsonLayout?: 'oneLine' | 'formatted';
  /** A binary value as a number, if it looks like one. */
  readonly counter?: string | undefined;
  /** Set if the text lists the fields of a binary value. */
  readonly fields?: FieldFormat;
}

/** Extensions that VS Code opens in its image preview, which needs the raw bytes. */
const IMAGE_EXTENSION = /\.(?:jpe?g?|png|bmp|gif|ico|webp|avif)$/i;

/** Whether to look for fields. Hadoop's protobuf can pass for text; it starts with the tag of field 1. */
export function mayHaveFields(path: string, { form, bytes }: EditorContent): boolean {
  return form === 'hex' ? !IMAGE_EXTENSION.test(path) : bytes[0] === 0x0a;
}

/** Renders up to `limit` bytes as decoded text or a hex dump. Images are returned whole. */
export function renderData(
  path: string,
  data: Uint8Array,
  limit: number,
  rules: readonly DecodeRule[],
): EditorContent {
  const { form, bytes: whole, ...decoded } = decodeValue(path, data, rules, zlibCodecs);
  const totalBytes = whole.length;
  if (form === 'binary' && IMAGE_EXTENSION.test(path)) {
    return { ...decoded, bytes: whole, form: 'hex', shownBytes: totalBytes, totalBytes };
  }

  if (form === 'binary') {
    const part = whole.subarray(0, limit);
    const bytes = new TextEncoder().encode(formatHexDump(part));
    return {
      ...decoded,
      bytes,
      form: 'hex',
      shownBytes: part.length,
      totalBytes,
      counter: formatCounter(whole),
    };
  }

  const bytes = whole.length > limit ? truncateUtf8(whole, limit) : whole;
  const partial = bytes.length < totalBytes ? ({ readOnly: 'partial' } as const) : {};
  return { ...decoded, ...partial, bytes, form: 'text', shownBytes: bytes.length, totalBytes };
}

/** Candidate charsets for text that isn't UTF-8, most common first. */
const CHARSETS = [
  'gb18030',
  'shift_jis',
  'euc-kr',
  'big5',
  'windows-1252',
  'windows-1251',
  'utf-16le',
  'utf-16be',
];

/**
 * Lists the charsets that can decode a value, each with an excerpt of the result.
 * @param rule says how to unwrap the value, which is otherwise detected
 */
export function listEncodings(
  path: string,
  data: Uint8Array,
  rule?: DecodeRule,
): PickItem<string>[] {
  return CHARSETS.flatMap((charset) => {
    const rules = [{ ...rule, pattern: '**', charset }];
    const { form, problem, bytes } = decodeValue(path, data, rules, zlibCodecs);
    if (form !== 'text' || problem) return [];
    return [{ label: charset, description: formatExcerpt(bytes), value: charset }];
  });
}

const KEY = 'unformattedValues';

/**
 * Tracks, by URI, whether a document shows one-line JSON formatted, which is the default. The
 * exceptions are persisted, because their text must still be saved as typed after a hot exit.
 */
export class FormattedValues {
  private readonly exceptions: Set<unknown>;

  constructor(private readonly storage: Memento) {
    const stored = storage.get(KEY);
    this.exceptions = new Set(Array.isArray(stored) ? stored : []);
  }

  has(uri: string): boolean {
    return !this.exceptions.has(uri);
  }

  set(uri: string, isFormatted: boolean): void {
    if (this.has(uri) === isFormatted) return;
    if (isFormatted) this.exceptions.delete(uri);
    else this.exceptions.add(uri);
    void this.storage.update(KEY, [...this.exceptions]);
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
  const compact = compactJson(
    decode(text),
    decode(decodeValue(path, original, rules, zlibCodecs).bytes),
  );
  return compact === undefined ? text : new TextEncoder().encode(compact);
}

/** Keeps a byte order mark, so that text with one is never reformatted and doesn't lose it. */
function decode(bytes: Uint8Array): string {
  return new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes);
}
