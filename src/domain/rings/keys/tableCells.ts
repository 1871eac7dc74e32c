/** Splits the rows of a table into cells. */

import { dsvFormat } from 'd3-dsv';
import { sumOf } from '../../common/arithmetic';
import { trimKey } from './listedKey';

export type Cells = readonly string[];

/** Returns the rows in a text. It has several only if the file's lines end in CR. */
export type RowSplitter = (text: string) => Cells[];

export const SEPARATORS = ['\t', ';', ',', '|'];

/** A line that only draws a frame or counts the rows, as in the tables of mysql, psql and Markdown. */
const FRAME = /^(?=.*--)[-+|:= ]+$|^\(\d+ rows?\)$|^\d+ rows? in set/;
/** One of Unicode's box-drawing characters, in UTF-8. */
const BOX = /\xe2[\x94\x95][\x80-\xbf]/;
/** What stands between the cells of other text, such as JSON or `key=count`. A colon alone is part of a key. */
const PUNCTUATION = new RegExp(String.raw`(?:["']:|: |[ \t|=,;"'()[\]{}]|${BOX.source})+`);

export const countCells = (row: Cells): number => row.filter((cell) => cell !== '').length;

/** Splits CSV with this separator. With `|`, it also takes a frame off. */
export function splitAt(separator: string): RowSplitter {
  const format = dsvFormat(separator);
  const split: RowSplitter = (text) => format.parseRows(text).map((row) => row.map(trimKey));
  if (separator !== '|') return split;

  return (text) => {
    const line = trimKey(text);
    return FRAME.test(line) ? [] : split(/^\|[^]*\|$/.test(line) ? line.slice(1, -1) : line);
  };
}

/** Splits a line wherever it may have columns, and drops the punctuation between them. */
export const splitAtPunctuation = (text: string): Cells =>
  trimKey(text)
    .split(PUNCTUATION)
    .filter((cell) => cell !== '');

const splitAtBox = (text: string): Cells =>
  text
    .split(BOX)
    .map(trimKey)
    .filter((cell) => cell !== '');

/** Returns the first separator that splits most rows. Keys often hold `|`, so headings must show it. */
export function findSeparator(texts: readonly string[]): string | undefined {
  // The separator next to a row's first quoted cell is the table's, even if that cell holds another.
  const marks = texts.map((text) =>
    text.startsWith('"') ? /^"[^]*?[^"](?:"")*"([^"])/.exec(text)?.[1] : /([^"])"/.exec(text)?.[1],
  );
  const isBesideQuotes = (separator: string): boolean =>
    2 * marks.filter((mark) => mark === separator).length > texts.length;
  return [...SEPARATORS.filter(isBesideQuotes), ...SEPARATORS].find((separator) => {
    const rows = texts.flatMap(splitAt(separator));
    const hasWords = rows[0]?.every((cell) => /^[a-z _]+$/i.test(cell));
    return (
      2 * sumOf(rows, (row) => Number(row.length > 1)) > rows.length &&
      (separator !== '|' || hasWords)
    );
  });
}

/** Returns the way of splitting that gives the most rows that fit. Among equals, the strictest wins. */
export function fitSplitter(texts: readonly string[], fits: (row: Cells) => boolean): RowSplitter {
  const splitters: RowSplitter[] = [
    ...SEPARATORS.map(splitAt),
    ...[splitAtBox, (text: string) => trimKey(text).split(/:? +/), splitAtPunctuation].map(
      (split) => (text: string) => (FRAME.test(trimKey(text)) ? [] : [split(text)]),
    ),
  ];
  const score = (split: RowSplitter): number => texts.flatMap(split).filter(fits).length;
  return splitters.reduce((best, split) => (score(split) > score(best) ? split : best));
}
