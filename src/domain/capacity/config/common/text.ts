import { splitAtAnyBreak } from '../../../../base/lines';
import { escapeMarkdown, escapeUnit } from '../../../common/escape';

const MAX_TEXT = 400;

/**
 * Replaces line breaks and other control characters, which could end a comment or string, with
 * spaces.
 */
export const withoutLineBreaks = (text: string): string =>
  // oxlint-disable-next-line no-control-regex
  text.replace(/[\u0000-\u001f\u007f-\u009f\u2028\u2029\ufeff]+/g, ' ').trim();

/** Like `withoutLineBreaks`, but truncated to fit in a comment. */
export function oneLine(text: string): string {
  const line = withoutLineBreaks(text);
  if (line.length <= MAX_TEXT) return line;
  return `${line.slice(0, MAX_TEXT).replace(/[\ud800-\udbff]$/, '')}…`;
}

/** Ensures that the text ends with exactly one newline. */
export function endLine(text: string): string {
  let end = text.length;
  while (text[end - 1] === '\n') end--;
  return `${text.slice(0, end)}\n`;
}

/** Splits a whitespace-separated list. */
export const words = (text: string): string[] => text.trim().split(/\s+/);

/** Prefix of generated comments, which later runs may overwrite. */
export const REASON = '# [plan] ';

export const indentOf = (line: string): number => line.length - line.trimStart().length;

/** Formats a generated comment that explains a value. */
export const reason = (text: string): string => `${REASON}${oneLine(text)}`;

const MAX_COMMENT_COLUMNS = 120;

/** Without it, a plan's title could begin a line that looks like one of our markers, such as the hash. */
const HANGING_INDENT = '  ';

/** Breaks each generated comment that is too long, between words where possible. */
export const wrapReasons = (lines: readonly string[]): string[] =>
  lines.flatMap((line) => {
    if (line.length <= MAX_COMMENT_COLUMNS || !isReason(line)) return line;

    const start = line.slice(0, indentOf(line) + REASON.length);
    const width = MAX_COMMENT_COLUMNS - start.length - HANGING_INDENT.length;
    const piece = new RegExp(`\\S.{0,${width - 1}}(?= |$)|\\S{${width}}`, 'gu');
    const pieces = line.slice(start.length).match(piece) ?? [];
    return pieces.map((text, at) => start + (at > 0 ? HANGING_INDENT : '') + text.trimEnd());
  });

/** Formats a numbered Markdown list. Each step is a sentence, followed by the lines of its commands. */
export const numberSteps = (steps: readonly (readonly string[] | false)[]): string[] =>
  steps
    .filter((step) => step !== false)
    .flatMap(([text, ...commands], at) => [
      `${at + 1}. ${text}`,
      ...(commands.length > 0 ? ['```sh', ...commands, '```'] : []).map((line) => `   ${line}`),
    ]);

/** Whether a line is a generated `# [plan]` comment. */
export const isReason = (line: string): boolean => /^\s*# \[plan\] /.test(line);

/** Returns the generated comments right above a line. */
export function reasonsAbove(lines: readonly string[], line: number): string[] {
  let first = line;
  while (isReason(lines[first - 1] ?? '')) first--;
  return lines.slice(first, line);
}

/** Removes generated comments before a file is searched, because they quote a plan's free text. */
export const withoutReasons = (text = ''): string =>
  splitAtAnyBreak(text)
    .filter((line) => !isReason(line))
    .join('\n');

/** Escapes a value for a Java properties file, which ZooKeeper reads as ISO 8859-1. */
export const propertyText = (value: string | number): string =>
  String(value).replace(/[^ -~]|\\/g, escapeUnit);

/** Quotes a string for YAML. Every JSON string is a valid double-quoted YAML string. */
export const yamlText = (text: string): string =>
  JSON.stringify(text).replace(/[\u007f-\uffff]/g, escapeUnit);

/** Escapes text so that Markdown renders it literally. */
export const markdownText = (text: string): string => escapeMarkdown(oneLine(text));

/** Formats a Markdown table. Cells are not escaped. */
export const markdownTable = (
  head: readonly string[],
  rows: readonly (readonly string[])[],
): string[] => [row(head), row(head.map(() => '---')), ...rows.map(row)];

const row = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;

/** Formats a Markdown bullet list. */
export const items = (lines: readonly string[]): string[] => lines.map((line) => `- ${line}`);
