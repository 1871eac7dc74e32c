/** Finds the structure of a text by its indentation, whatever its format is. */

import type { TextLines } from './versions';

/**
 * - `setting`: a key with its value, or an INI section. Its key is unique among its neighbors.
 * - `element`: an XML element, or a block such as nginx's `server {`. Its key may repeat.
 * - `item`: a member of a list. It has no key.
 * - `statement`: anything else, such as a command. It has no key, and its place may matter.
 */
type EntryKind = 'setting' | 'element' | 'item' | 'statement';

/** A line, with everything that belongs to it. */
export interface Entry {
  readonly kind: EntryKind;
  readonly key: string | undefined;
  /** The comments and blank lines above `line`. */
  readonly comments: TextLines;
  readonly line: string;
  /** The lines that are indented below `line`. */
  readonly body: TextLines;
  /** The line with the closing bracket or tag, if there is one. */
  readonly closing: TextLines;
  /** All of its lines. */
  readonly text: string;
  /** Whether a comma followed it. That belongs to its place, so its lines don't have it. */
  readonly hasComma: boolean;
}

export interface Outline {
  readonly entries: readonly Entry[];
  /** The comments and blank lines after the last entry. */
  readonly end: TextLines;
}

const QUOTED_KEY = /^(["'])(.*?)\1\s*[=:]/;
const PLAIN_KEY = /^([\w.$/@][^\s=:]*)\s*(?:=|:(?:\s|$))/;
const SHELL_DECLARATION = /^\s*(?:export|declare|readonly|local)\s[^=]*=/;
const ELEMENT = /^(?:<\w[^>]*|\w[^{]*\{$)/;

export const isCommentOrBlank = (line: string): boolean =>
  /^(?:#|\/\/|<!--.*-->$|$)/.test(line.trim());

/** Whether a line is a heading, as in INI and TOML. */
export const isHeading = (line: string): boolean => /^\[.+\]$/.test(line.trimEnd());

/** Whether a line opens a JSON-like object or list, whose entries have commas between them. */
export const opensBrackets = (line: string): boolean => /(?:^|[:=]\s*)[{[]$/.test(line.trim());

const isClosing = (line: string): boolean => /^\s*(?:[}\])]|<\/)/.test(line);
const isYamlItem = (line: string): boolean => /^\s*-(?:\s|$)/.test(line);

/** Returns a setting's key without its quotes and separator, or a section's heading. */
export function getSettingKey(line: string): string | undefined {
  const text = line.trim();
  if (isHeading(line)) return text.startsWith('[[') ? undefined : text;
  return QUOTED_KEY.exec(text)?.[2] ?? PLAIN_KEY.exec(text)?.[1];
}

/** Splits lines into their outermost entries. */
export function readOutline(lines: TextLines, isInBrackets: boolean): Outline {
  const findContent = (from: number): number => {
    let at = from;
    while (at < lines.length && isCommentOrBlank(lines[at] ?? '')) at++;
    return at;
  };

  const entries: Entry[] = [];
  let start = 0;
  for (let first = findContent(0); first < lines.length; first = findContent(start)) {
    const depth = getDepth(lines[first] ?? '');
    let bodyEnd = first + 1;
    let next = findContent(bodyEnd);
    while (next < lines.length && getDepth(lines[next] ?? '') > depth) {
      bodyEnd = next + 1;
      next = findContent(bodyEnd);
    }

    const isClosed = isClosing(lines[next] ?? '');
    const end = isClosed ? next + 1 : bodyEnd;
    entries.push(createEntry(lines.slice(start, end), first - start, isClosed, isInBrackets));
    start = end;
  }

  return { entries, end: lines.slice(start) };
}

/** A YAML list may be indented no further than its key, and so may the settings of a section. */
function getDepth(line: string): number {
  if (isHeading(line)) return -1;
  return 2 * line.search(/\S/) + (isYamlItem(line) ? 1 : 0);
}

/** @param first the index of the line after the comments */
function createEntry(
  written: TextLines,
  first: number,
  isClosed: boolean,
  isInBrackets: boolean,
): Entry {
  const last = written.at(-1) ?? '';
  const hasComma = isInBrackets && last.endsWith(',');
  const lines = hasComma ? written.with(-1, last.slice(0, -1)) : written;
  const line = lines[first] ?? '';
  const bodyEnd = isClosed ? lines.length - 1 : lines.length;
  const { kind, key } = classify(line, isInBrackets);
  return {
    kind,
    key,
    comments: lines.slice(0, first),
    line,
    body: lines.slice(first + 1, bodyEnd),
    closing: lines.slice(bodyEnd),
    text: lines.join('\n'),
    hasComma,
  };
}

function classify(line: string, isInBrackets: boolean): Pick<Entry, 'kind' | 'key'> {
  const key = getSettingKey(line);
  if (key !== undefined) return { kind: 'setting', key };

  const opening = ELEMENT.exec(line.trim())?.[0];
  if (opening !== undefined) return { kind: 'element', key: opening };

  const isItem = isInBrackets || isYamlItem(line) || isHeading(line);
  return { kind: isItem ? 'item' : 'statement', key: undefined };
}

/** Returns no lines for an entry that a version lacks. */
export const splitEntry = (entry: Entry | undefined): TextLines => entry?.text.split('\n') ?? [];

/** Splits an entry into the parts by which it may be recognized, whether or not they share a line. */
export function listFields({ text, line, body }: Entry): string[] {
  const fields = text.split(/[\n,{}]/).map((field) => field.replace(/^[\s-]+/, '').trimEnd());
  // A line such as `timeout 5` may be a setting, whose key is its first word.
  const hasKeyFirst = body.length === 0 && !SHELL_DECLARATION.test(line);
  const firstWord = hasKeyFirst ? /^\s*(\w[^\s:]*)/.exec(line)?.[1] : undefined;
  // TOML's lists share one level, so each field says which list it is in.
  const list = isHeading(line) ? line : '';
  return [...fields, firstWord ?? ''].filter((field) => field !== '').map((field) => list + field);
}
