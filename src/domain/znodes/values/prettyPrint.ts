import { isStrictJson } from '../../../base/json';

/** The string pattern is unrolled, so that a long string doesn't overflow the regex stack. */
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\],:]|[^\s"{}[\],:]+/g;

/**
 * Pretty-prints JSON, or returns undefined if it is invalid. Only whitespace changes: numbers,
 * escapes, key order and duplicate keys are preserved.
 */
export function formatJson(text: string): string | undefined {
  if (!isStrictJson(text)) return undefined;
  const parts: string[] = [];
  const indent = createIndenter();
  let depth = 0;
  let last = '';
  for (const [token] of text.matchAll(TOKEN)) {
    const isClosing = token === '}' || token === ']';
    const isEmpty = isClosing && (last === '{' || last === '[');
    if (isClosing) depth--;
    if (last === ':') parts.push(' ');
    else if (last !== '' && token !== ',' && token !== ':' && !isEmpty) {
      if (last === ',' || last === '{' || last === '[' || isClosing)
        parts.push('\n', indent(depth));
    }
    parts.push(token);
    if (token === '{' || token === '[') depth++;
    last = token;
  }
  return `${parts.join('')}\n`;
}

/** Whether a text is a JSON object or array on one line, with or without a final newline. */
export function isOneLineJson(text: string): boolean {
  return /^[{[][^\r\n]{2,}(?:\r?\n)?$/.test(text) && isStrictJson(text);
}

/**
 * Removes the whitespace between JSON tokens, or returns undefined if the text is invalid. Numbers,
 * escapes, key order and duplicate keys are preserved.
 * @param original the text being replaced. Its final newline is kept, and if it is one line with
 *   the same tokens, it is returned as is.
 */
export function compactJson(text: string, original: string): string | undefined {
  if (!isStrictJson(text)) return undefined;
  const compact = joinTokens(text);
  if (!isOneLineJson(original)) return compact;
  if (joinTokens(original) === compact) return original;
  return compact + (/\r?\n$/.exec(original)?.[0] ?? '');
}

function joinTokens(text: string): string {
  return text.match(TOKEN)?.join('') ?? '';
}

/** Deeper levels get no additional indentation. */
const MAX_LEVELS = 50;
/** Maximum total indentation in one document, in characters. */
const MAX_TOTAL_SPACES = 10 << 20;

/**
 * Returns a function that produces the indentation for a nesting level. Deep nesting can blow up a
 * small document, so indentation stops once a total budget is used up.
 */
export function createIndenter(): (level: number) => string {
  let left = MAX_TOTAL_SPACES;
  return (level) => {
    const blanks = 2 * Math.min(level, MAX_LEVELS);
    left -= blanks;
    return left < 0 ? '' : ' '.repeat(blanks);
  };
}

/**
 * Matches a comment, CDATA section, processing instruction, declaration with its subset, tag, or
 * text. The alternatives have distinct prefixes, so no input is scanned twice.
 */
const XML_TOKEN =
  /<!--[^]*?-->|<!\[CDATA\[[^]*?\]\]>|<\?[^]*?\?>|<!(?!--|\[)[^>[]*(?:\[[^\]]*\]\s*)?>|<(?![!?])[^>"']*(?:(?:"[^"]*"|'[^']*')[^>"']*)*>|[^<]+/y;

/**
 * Pretty-prints XML with one tag per line, or returns undefined if the tags are unbalanced.
 * Text-only elements stay on one line. Whitespace around other text is not preserved.
 */
export function formatXml(text: string): string | undefined {
  const tokens = tokenize(text);
  if (!tokens) return undefined;
  const lines: string[] = [];
  const indent = createIndenter();
  const open: string[] = [];
  for (let i = 0; i < tokens.length; i++) {
    const token = tokens[i] ?? '';
    const name = /^<\/?([^\s/>!?]+)/.exec(token)?.[1];
    const isEnd = token.startsWith('</');
    if (isEnd && open.pop() !== name) return undefined;
    const blanks = indent(open.length);
    const isStart = name !== undefined && !isEnd && !token.endsWith('/>');
    const inline = isStart ? inlineAt(tokens, i, name) : undefined;
    if (inline === undefined) {
      lines.push(blanks + token);
      if (isStart) open.push(name);
    } else {
      lines.push(blanks + inline.join(''));
      i += inline.length - 1;
    }
  }
  return open.length === 0 && lines.length > 0 ? `${lines.join('\n')}\n` : undefined;
}

/** Returns an element's tokens if it is empty or contains only text. */
function inlineAt(tokens: readonly string[], at: number, name: string): string[] | undefined {
  const isEnd = (token = ''): boolean => /^<\/([^\s>]+)/.exec(token)?.[1] === name;
  if (isEnd(tokens[at + 1])) return tokens.slice(at, at + 2);
  return !tokens[at + 1]?.startsWith('<') && isEnd(tokens[at + 2])
    ? tokens.slice(at, at + 3)
    : undefined;
}

function tokenize(text: string): string[] | undefined {
  const tokens: string[] = [];
  const expression = new RegExp(XML_TOKEN);
  let end = 0;
  while (end < text.length) {
    const [token] = expression.exec(text) ?? [];
    if (token === undefined) return undefined;
    end = expression.lastIndex;
    if (token.trim() !== '') tokens.push(token.trim());
  }
  return tokens;
}
