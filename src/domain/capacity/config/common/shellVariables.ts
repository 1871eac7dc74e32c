// Works out the variables that a shell script such as `java.env` sets, without running it. The
// rules are those of POSIX's Shell Command Language, sections 2.2, 2.6.2 and 2.9.1. We know only a
// small part of that language, and say so if a script uses more.

/** Stands for text that only running the script would reveal, such as a command's output. */
export const UNKNOWN = '\0';

/** A script that doubles a variable on each line must not fill our memory. */
const MAX_VALUE_LENGTH = 20_000;

const BLOCK_STARTS = new Set(['if', 'for']);
const BLOCK_ENDS = new Set(['fi', 'done']);
const KEYWORDS = new Set([...BLOCK_ENDS, 'if', 'then', 'elif', 'else', 'do', '!']);
const ASSIGNMENT = /^(\w+)(\+?)=([^]*)/;
const NAME = /^[a-z_]\w*$/i;
/** These commands can set any variable. */
const INCLUDES = new Set(['.', 'source', 'eval']);
/** These commands set no variable, and don't end the script. Neither does a program with a path. */
const HARMLESS = /^(?:\[\[?|:|test|true|false|echo|set|ulimit|umask|mkdir|java|[^<>]*\/[\w.-]+)$/;

/** A shell script's variables after its last command, and whether we could follow it. */
export interface ShellResult {
  /** Returns a variable's value. It is undefined if the script doesn't set it. */
  readonly valueOf: ShellVariables;
  /** If false, the script has syntax or commands that we don't know, so any value may be wrong. */
  readonly isUnderstood: boolean;
  /** The number of commands that change variables under a condition. */
  readonly branchCount: number;
}

type ShellVariables = (name: string) => string | undefined;

/**
 * Follows a script's assignments, starting from an empty environment.
 * @param takesBranch whether a change under a condition happens, by its index among those. A value
 *   that depends on the answers depends on the machine.
 */
export function readShellVariables(
  script: string,
  takesBranch: (index: number) => boolean,
): ShellResult {
  const values = new Map<string, string | undefined>();
  let unassigned: string | undefined;
  const valueOf: ShellVariables = (name) => (values.has(name) ? values.get(name) : unassigned);

  const assign = (word: string): void => {
    const [, name, plus, value = ''] = ASSIGNMENT.exec(word) ?? [];
    if (name === undefined) return;

    const whole = (plus ? (valueOf(name) ?? '') : '') + value;
    values.set(name, whole.length > MAX_VALUE_LENGTH ? UNKNOWN : whole);
  };

  /** Returns the change that a command makes, if it is one that we know. */
  const findChange = ([command = '', ...rest]: readonly string[]): (() => void) | undefined => {
    if (INCLUDES.has(command)) {
      return () => {
        values.clear();
        unassigned = UNKNOWN;
      };
    }

    if (command === 'for') return () => assign(`${rest[0]}=${UNKNOWN}`);
    if (command === 'unset' && rest.every((word) => NAME.test(word))) {
      return () => rest.forEach((name) => values.set(name, undefined));
    }

    if (command === 'export' && rest.every((word) => NAME.test(word) || ASSIGNMENT.test(word))) {
      return () => rest.forEach(assign);
    }

    return ASSIGNMENT.test(command) && rest.length === 0 ? () => assign(command) : undefined;
  };

  let isUnderstood = true;
  let branchCount = 0;
  let depth = 0;
  for (const { words, isConditional, isPlain } of readCommands(script, valueOf)) {
    isUnderstood &&= isPlain;
    const start = words.findIndex((word) => !KEYWORDS.has(word));
    for (const keyword of start < 0 ? words : words.slice(0, start + 1)) {
      if (BLOCK_STARTS.has(keyword)) depth++;
      if (BLOCK_ENDS.has(keyword)) depth--;
    }

    // `export NAME` changes no value, so it needn't count as a branch.
    if (start < 0 || (words[start] === 'export' && words.every((it) => NAME.test(it)))) continue;

    const command = words.slice(start);
    const change = findChange(command);
    if (!change) isUnderstood &&= HARMLESS.test(command.find((it) => !ASSIGNMENT.test(it)) ?? '');
    else if ((depth === 0 && !isConditional) || takesBranch(branchCount++)) change();
  }

  return { valueOf, isUnderstood: isUnderstood && depth === 0, branchCount };
}

interface Command {
  /** Without their quotes, and with variables expanded. */
  readonly words: readonly string[];
  /** Whether it follows `&&` or `||`. */
  readonly isConditional: boolean;
  /** Whether the script so far has only syntax that we know. */
  readonly isPlain: boolean;
}

/** Yields one command at a time, so that each sees the assignments of those before it. */
function* readCommands(script: string, valueOf: ShellVariables): Generator<Command> {
  let words: string[] = [];
  let word = '';
  let isConditional = false;
  let isQuoted = false;
  let isPlain = true;
  const append = (text: string): void => {
    if (word.length <= MAX_VALUE_LENGTH) word += text;
  };

  const text = `${script}\n`;
  for (let at = 0; at < text.length; at++) {
    const character = text.charAt(at);
    const findEnd = (mark: string): number => {
      const end = text.indexOf(mark, at + 1);
      return end < 0 ? text.length : end;
    };

    if (character === '\\') {
      append(text.charAt(++at).replace('\n', ''));
    } else if (character === '"') {
      isQuoted = !isQuoted;
    } else if (character === '`') {
      at = findEnd('`');
      append(UNKNOWN);
    } else if (character === '$') {
      const end = findExpansionEnd(text, at + 1);
      const value = expand(text.slice(at + 1, end), valueOf);
      isPlain &&= value !== undefined && (isQuoted || !/^['[]/.test(text.charAt(at + 1)));
      append(value ?? UNKNOWN);
      at = end - 1;
    } else if (isQuoted) {
      append(character);
    } else if (character === "'") {
      append(text.slice(at + 1, (at = findEnd("'"))));
    } else if (character === '#' && word === '') {
      at = findEnd('\n') - 1;
    } else if (/^(?:>&|&>)/.test(text.slice(at, at + 2))) {
      append(text.slice(at, ++at + 1));
    } else if (/[\s;&|()<]/.test(character)) {
      // Pipes, background jobs, subshells, functions and here-documents all have one of these.
      const isList = /[&|]/.test(character) && text.charAt(at + 1) === character;
      if (isList) at++;
      else isPlain &&= /[\s;]/.test(character);

      if (word !== '') words.push(word);
      word = '';
      if (character === ' ' || character === '\t') continue;

      if (words.length > 0) {
        yield { words, isConditional, isPlain };
        isConditional = false;
      }

      if (isList) isConditional = true;
      words = [];
    } else append(character);
  }

  // A word is left over if a quote or a bracket was never closed.
  yield { words: [], isConditional, isPlain: isPlain && word === '' };
}

/** Returns the index after the name or the brackets that begin at `start`, just after a `$`. */
function findExpansionEnd(text: string, start: number): number {
  const open = text.charAt(start);
  const close = open === '(' ? ')' : open === '{' ? '}' : undefined;
  let at = start;
  if (close === undefined) {
    while (/\w/.test(text.charAt(at))) at++;
    return at;
  }

  for (let depth = 0; at < text.length; at++) {
    if (text[at] === open) depth++;
    if (text[at] === close && --depth === 0) break;
  }

  return at + 1;
}

/**
 * Expands `NAME`, `{NAME}`, `{NAME:-default}` and `{NAME:+alternative}`. Any other value is unknown.
 * Returns undefined if the expression may also set a variable, or may end elsewhere than we think.
 */
function expand(expression: string, valueOf: ShellVariables): string | undefined {
  if (NAME.test(expression)) return valueOf(expression) ?? '';

  const [, name, operator, operand = ''] =
    /^\{([a-z_]\w*)(?::([-+])([^{}()`'"]{0,1000}))?\}$/i.exec(expression) ?? [];
  if (name === undefined) {
    const isSubshell = /^\((?!\()/.test(expression);
    const hasOpenQuote = ['"', "'"].some((quote) => expression.split(quote).length % 2 === 0);
    return hasOpenQuote || (!isSubshell && /=|\+\+|--/.test(expression)) ? undefined : UNKNOWN;
  }

  const value = valueOf(name) ?? '';
  const other = operand.replace(/\$(\w+)/g, (_, inner: string) => valueOf(inner) ?? '');
  if (operator === '+') return value === '' ? '' : other;
  return operator === '-' && value === '' ? other : value;
}
