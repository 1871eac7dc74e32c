/** Returns the width of the text in monospace columns. Chinese characters take two columns. */
export const displayWidth = (text: string): number =>
  text.length + (text.match(/[\u2e80-\u9fff\uff00-\uff60]/g)?.length ?? 0);

/** Like `padEnd`, but measures display width. */
export const padToWidth = (text: string, width: number): string =>
  text + ' '.repeat(Math.max(0, width - displayWidth(text)));

/**
 * Allows line breaks before spaces and around Chinese characters, but keeps punctuation attached.
 */
const BREAKS =
  /(?= )|(?<=[\u3001-\u9fff，；：？！）”])(?![ 、。，；：？！）”:?)])|(?<![ “（(])(?=[“（\u3400-\u9fff])/u;

/** Columns that fit in half of a 1,400-pixel window without horizontal scrolling. */
const WIDTH = 68;

/** Wraps a line at `width` columns and indents the continuation lines. Never splits a word. */
export function wrapLine(line: string, indent: number, width = WIDTH): string {
  const lines: string[] = [];
  for (const piece of line.split(BREAKS)) {
    const last = lines.pop() ?? '';
    if (displayWidth(last + piece) <= width || last.trim() === '') lines.push(last + piece);
    else lines.push(last, ' '.repeat(indent) + piece.trimStart());
  }
  return lines.join('\n');
}
