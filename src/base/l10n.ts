import { t as translate } from '@vscode/l10n';

type Value = string | number | boolean;

/** Chinese has no space beside its punctuation, nor between two of its characters. */
const UNSPACED = /^(?:[，。；：？！、）].|.[，。；：？！、（）]|[\p{sc=Han}”][\p{sc=Han}“])$/u;
/** A path can end in Chinese, and then only the space shows where it ends. */
const PATH = /(?:^|[：（、，])\//;

function isUnspaced(left: string, right: string): boolean {
  const last = left.slice(-1);
  if (!UNSPACED.test(last + right.slice(0, 1))) return false;
  return !(/\p{sc=Han}/u.test(last) && PATH.test(left.slice(left.lastIndexOf(' ') + 1)));
}

/** Joins texts with spaces, except where Chinese has none. */
export const joinWithSpaces = (texts: readonly string[]): string =>
  texts
    .map((text, at) => (at === 0 || isUnspaced(texts[at - 1] ?? '', text) ? text : ` ${text}`))
    .join('');

/**
 * Translates a text and fills in its placeholders. A translator can't know whether a value will be
 * Chinese, so the space beside a placeholder is kept only where the value needs it.
 */
export function t(text: string, ...args: Value[] | [Record<string, Value>]): string {
  const values = (typeof args[0] === 'object' ? args[0] : args) as Record<string, Value>;
  const translated = translate(text);
  const fill = (part: string): string =>
    part.replace(/\{(\w+)\}/g, (placeholder, name: string) => String(values[name] ?? placeholder));
  if (translated === text) return fill(text);
  return joinWithSpaces(translated.split(/ (?=\{\w+\})|(?<=\{\w+\}) /).map(fill));
}
