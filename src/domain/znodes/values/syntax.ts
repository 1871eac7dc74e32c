import {
  constructFromEvents,
  FAILSAFE_SCHEMA,
  parseEvents,
  realMapTag,
  YAMLException,
} from 'js-yaml';
import { type ParseError, parse, printParseErrorCode } from 'jsonc-parser';
import { SaxesParser } from 'saxes';
import { messageOf } from '../../../base/assert';
import { isStrictJson } from '../../../base/json';
import { decodeLeniently, encodeUtf8 } from '../../common/textCoding';
import { displayName } from '../displayName';
import { guessLanguage } from '../language';
import { baseName, type ZPath } from '../path';

/** The first syntax error in a value that used to parse. */
export interface SyntaxRegression {
  readonly format: 'JSON' | 'XML' | 'YAML' | 'PHP';
  /** One-based line number. */
  readonly line: number;
  /** The parser's message, in English, escaped for display. */
  readonly message: string;
}

type SyntaxProblem = Omit<SyntaxRegression, 'format'>;

/**
 * Finds the error in a value that parsed as JSON, XML, YAML or PHP's data before a change but no longer does.
 * Only structured values count: a bare number or sentence is valid JSON or YAML only by accident.
 * Never throws, and never expands entities or aliases.
 * @param path its extension, if any, helps distinguish YAML from plain text
 * @param before the decoded text of the old value
 * @param after the decoded text of the new value
 */
export function findSyntaxRegression(
  path: ZPath,
  before: string,
  after: string,
): SyntaxRegression | undefined {
  const old = stripBom(before);
  const format = detectFormat(baseName(path), old);
  if (format === undefined) return undefined;

  const check = { JSON: checkJson, XML: checkXml, YAML: checkYaml, PHP: checkPhp }[format];
  // Allow comments if the old JSON already had them.
  const allowsComments = format === 'JSON' && !isStrictJson(old);
  const problem = check(stripBom(after), allowsComments);
  if (!problem || check(old, allowsComments)) return undefined;
  return { format, line: problem.line, message: displayName(problem.message, 120) };
}

function detectFormat(name: string, text: string): SyntaxRegression['format'] | undefined {
  const start = text.trimStart();
  if (start === '') return undefined;
  if (/^(?:a:\d+:\{|[Os]:\d+:")/.test(text)) return 'PHP';

  const language = guessLanguage(name, text);
  if (language === 'yaml' && /\.ya?ml$/i.test(name)) return 'YAML';
  if (language === 'json' || /^[{[]/.test(start)) return 'JSON';
  if (start.startsWith('<')) return 'XML';

  // Flat `key: value` lines could also be Java properties, HTTP headers or notes.
  const isNested = /^---|^[^\s#][^\n]*:[ \t]*\r?\n(?:[ \t]*(?:#[^\n]*)?\r?\n)*(?: +\S|- )/m;
  return language === 'yaml' && isNested.test(text) ? 'YAML' : undefined;
}

function checkJson(text: string, allowsComments: boolean): SyntaxProblem | undefined {
  if (isStrictJson(text)) return undefined;

  const errors: ParseError[] = [];
  try {
    parse(text, errors, { disallowComments: !allowsComments, allowTrailingComma: allowsComments });
  } catch (error) {
    // The parser is recursive, so deep nesting overflows the stack.
    if (errors.length === 0) return { line: 1, message: messageOf(error) };
  }

  const [first] = errors;
  if (!first) return undefined;

  const words = printParseErrorCode(first.error).replace(/\B[A-Z]/g, (c) => ` ${c.toLowerCase()}`);
  return { line: text.slice(0, first.offset).split('\n').length, message: words };
}

function checkXml(text: string): SyntaxProblem | undefined {
  const parser = new SaxesParser();
  // The parser doesn't read DTDs, so it can't know which entities a document declares.
  let hasDoctype = false;
  parser.on('doctype', () => (hasDoctype = true));
  parser.on('error', (error) => {
    if (!(hasDoctype && error.message.endsWith('undefined entity.'))) throw error;
  });
  try {
    parser.write(text).close();
    return undefined;
  } catch (error) {
    return { line: parser.line, message: messageOf(error).replace(/^\d+:\d+: |\.$/g, '') };
  }
}

function checkYaml(text: string): SyntaxProblem | undefined {
  try {
    // Applications define their own tags, so ignore them. Construction finds duplicate keys and
    // unknown aliases; with this schema an alias stays a reference and `<<` merges nothing.
    const events = parseEvents(text, {}).map((event) =>
      'tagStart' in event ? { ...event, tagStart: -1, tagEnd: -1 } : event,
    );
    constructFromEvents(events, { source: text, schema: FAILSAFE_SCHEMA.withTags(realMapTag) });
    return undefined;
  } catch (error) {
    return error instanceof YAMLException
      ? { line: (error.mark?.line ?? 0) + 1, message: error.reason }
      : { line: 1, message: messageOf(error) };
  }
}

/** PHP's `serialize` puts each string's length in bytes before it, which a replacement doesn't update. */
function checkPhp(text: string): SyntaxProblem | undefined {
  const letters = decodeLeniently('latin1', encodeUtf8(text));
  const start = /[Os]:(\d+):"/g;
  for (let match; (match = start.exec(letters));) {
    start.lastIndex += Number(match[1]);
    if (!/^"[;:]/.test(letters.slice(start.lastIndex, start.lastIndex + 2))) {
      return { line: 1, message: 'A string doesn’t have its stated length' };
    }
  }

  return undefined;
}

function stripBom(text: string): string {
  return text.startsWith('\ufeff') ? text.slice(1) : text;
}
