/** Finds the values of a format in a line, in time that is linear in the line's length. */

import type { ValueShape } from './valueShapes';

/** A value, and the text that follows it. */
export interface LogField {
  readonly name: string;
  readonly shape: ValueShape;
  readonly after: string;
}

export interface LineLayout {
  /** The text before the first value. */
  readonly before: string;
  readonly fields: readonly LogField[];
  /** Whether other text may follow the last field. */
  readonly isOpen: boolean;
  /** HAProxy can quote any value, and may write no space after an empty one. */
  readonly isHaproxy: boolean;
  /** Whether a backslash can escape a quotation mark. */
  readonly escapesQuotes: boolean;
}

/**
 * A value may hold the text that ends it, and syslog may put words before the format. Each wrong
 * guess about that costs one pass over the line, so a line gets only this many.
 */
const MAX_GUESSES = 64;
const MAX_LEADING_WORDS = 12;

/** What grep puts before a line: the file's name, and perhaps the line's number. No address has these letters. */
const FILE_PREFIX = /^(?=[^\s:"]{0,255}[g-z])([^\s:"]{1,255}:)(\d+:)?/i;

const BLANK = /[ \t]/g;
const SPACE = 32;
const QUOTE = 34;
const BACKSLASH = 92;

/** Scans one line after another, and keeps the positions of the latest one's values. */
export class LineScanner {
  private line = '';
  /** The start and the end of each field's value. */
  private readonly bounds: Int32Array;
  /** For each field, whether its value can't hold the text that follows it. */
  private readonly endsAtLimit: readonly boolean[];
  private guesses = 0;
  /** Where the format began in the latest line that had it. */
  private lastStart = 0;

  constructor(private readonly layout: LineLayout) {
    this.bounds = new Int32Array(2 * layout.fields.length);
    this.endsAtLimit = layout.fields.map(({ shape: { kind }, after }) => {
      const lacksSpaces = kind === 'word' || kind === 'bounded';
      return (
        kind === 'fixed' ||
        kind === 'quoted' ||
        after === '' ||
        (lacksSpaces && after.startsWith(' '))
      );
    });
  }

  /** Returns whether the line has this format. */
  scan(line: string): boolean {
    this.line = line;
    this.guesses = MAX_GUESSES;
    const { lastStart } = this;
    if (lastStart > 0 && line.charCodeAt(lastStart - 1) <= SPACE && this.scanFrom(lastStart)) {
      return true;
    }

    let start = 0;
    for (let words = 0; words <= MAX_LEADING_WORDS && this.guesses > 0; words++) {
      if (this.scanFrom(start)) {
        this.lastStart = start;
        return true;
      }

      if (words === 0 && this.scanAfterFileName()) return true;

      BLANK.lastIndex = start;
      if (!BLANK.test(line)) break;
      start = BLANK.lastIndex;
    }

    return false;
  }

  /** Returns a field's value, as it is written in the line that was scanned last. */
  valueAt(field: number): string {
    return this.line.slice(this.bounds[2 * field], this.bounds[2 * field + 1]);
  }

  private scanAfterFileName(): boolean {
    const [prefix = '', name, number] = FILE_PREFIX.exec(this.line) ?? [];
    if (name === undefined) return false;
    // The number can also be the start of an IPv6 address, so it is cut off only if it must be.
    return this.scanFrom(name.length) || (number !== undefined && this.scanFrom(prefix.length));
  }

  private scanFrom(start: number): boolean {
    const { before } = this.layout;
    return hasAt(this.line, before, start) && this.scanField(0, start + before.length);
  }

  /** Returns whether this field and all later ones match, if it starts here. */
  private scanField(index: number, start: number): boolean {
    const { line, layout } = this;
    const field = layout.fields[index];
    if (!field) return layout.isOpen || start >= line.length || line.slice(start).trim() === '';

    if (layout.isHaproxy && line.charCodeAt(start) === QUOTE && field.shape.kind !== 'quoted') {
      const end = findClosingQuote(line, start + 1, layout);
      return end >= 0 && this.accept(index, start + 1, end, skip(line, field.after, end + 1));
    }

    const { shape, after } = field;
    const limit = findLimit(line, start, shape, layout);
    if (limit < 0) return false;

    const isEmpty = limit === start && line.charCodeAt(start - 1) === SPACE;
    if (layout.isHaproxy && isEmpty && !hasAt(line, after, start)) {
      return this.accept(index, start, start, skip(line, after.replace(/^ /, ''), start));
    }

    if (this.endsAtLimit[index]) {
      return this.accept(index, start, limit, skip(line, after, limit));
    }

    let end = line.indexOf(after, start);
    while (end >= 0 && end <= limit) {
      if (this.accept(index, start, end, end + after.length)) return true;
      if (--this.guesses <= 0) break;
      end = line.indexOf(after, end + 1);
    }

    return false;
  }

  /** @param next where the next field starts, or -1 if the text before it is missing */
  private accept(index: number, start: number, end: number, next: number): boolean {
    this.bounds[2 * index] = start;
    this.bounds[2 * index + 1] = end;
    return next >= 0 && this.scanField(index + 1, next);
  }
}

/** For short texts, this is several times faster than `startsWith`. */
function hasAt(line: string, text: string, at: number): boolean {
  if (at + text.length > line.length) return false;
  for (let i = 0; i < text.length; i++) {
    if (line.charCodeAt(at + i) !== text.charCodeAt(i)) return false;
  }

  return true;
}

/** Returns the position after a text, or -1 if it isn't there. An editor may have trimmed the line. */
function skip(line: string, text: string, at: number): number {
  if (hasAt(line, text, at)) return at + text.length;
  return at === line.length && text === ' ' ? at : -1;
}

/** Returns the furthest that a value can reach, or -1 if none starts here. */
function findLimit(line: string, start: number, shape: ValueShape, layout: LineLayout): number {
  switch (shape.kind) {
    case 'free':
      return line.length;
    case 'path':
      return line[start] === '/' ? line.length : -1;
    case 'word': {
      let end = start;
      while (end < line.length && line.charCodeAt(end) !== SPACE) end++;
      return end;
    }

    case 'quoted':
      return findClosingQuote(line, start, layout);
    case 'fixed':
    case 'bounded':
      shape.pattern.lastIndex = start;
      return shape.pattern.test(line) ? shape.pattern.lastIndex : -1;
  }
}

function findClosingQuote(line: string, start: number, layout: LineLayout): number {
  if (!layout.escapesQuotes) return line.indexOf('"', start);

  for (let end = line.indexOf('"', start); end >= 0; end = line.indexOf('"', end + 1)) {
    let plain = end;
    while (plain > start && line.charCodeAt(plain - 1) === BACKSLASH) plain--;
    if ((end - plain) % 2 === 0) return end;
  }

  return -1;
}
