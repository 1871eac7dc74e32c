import { applyEdits, type FormattingOptions, modify } from 'jsonc-parser';
import { type FieldPath, valueAt } from './paths';

/**
 * A new value for an input, or `undefined` to remove it. `from` describes how the value was
 * measured.
 */
export interface InputChange {
  readonly path: FieldPath;
  readonly value: unknown;
  readonly from?: string;
}

/** Applies input changes to a plan's JSON text, preserving everything else. */
export function changeInputs(text: string, changes: readonly InputChange[]): string {
  const formattingOptions = detectFormatting(text);
  const set = (before: string, path: FieldPath, value: unknown): string => {
    const index = path.at(-1);
    if (value !== undefined || typeof index !== 'number') {
      return applyEdits(before, modify(before, [...path], value, { formattingOptions }));
    }

    // jsonc-parser leaves a brace behind when it removes the last entry of a list such as `[{}, {}]`.
    const list = valueAt(JSON.parse(before), path.slice(0, -1));
    return Array.isArray(list) ? set(before, path.slice(0, -1), list.toSpliced(index, 1)) : before;
  };

  return changes.reduce((before, { path, value, from }) => {
    const after = set(before, path, value);
    const isKnown = from !== undefined || valueAt(JSON.parse(after), ['measured']) !== undefined;
    return isKnown ? set(after, ['measured', path.join('.')], from) : after;
  }, text);
}

/** Detects the line endings, and takes the indentation style from the first indented line. */
function detectFormatting(text: string): FormattingOptions {
  const [, first = '  '] = /^([ \t]+)\S/m.exec(text) ?? [];
  const isTab = first.startsWith('\t');
  const eol = text.includes('\r\n') ? '\r\n' : '\n';
  return { eol, insertSpaces: !isTab, tabSize: isTab ? 1 : first.length };
}
