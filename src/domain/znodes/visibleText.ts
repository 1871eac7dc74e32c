/** Makes every character of untrusted text visible. */

import { escapeUnit } from '../common/escape';

/**
 * Characters that can be used to spoof a name: control, bidirectional and other format characters,
 * line separators, private-use characters, lone surrogates and invisible characters.
 */
const DECEPTIVE = /[\p{Cc}\p{Cf}\p{Co}\p{Cs}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}]/gu;

/**
 * Leading and trailing spaces, which are invisible in a label. In a path, this applies to each
 * segment. A run is tried only from its start, or a name full of spaces would take hours.
 */
const OUTER_SPACE = /^\p{Zs}+|(?<!\p{Zs})\p{Zs}+$/gu;
const OUTER_SPACE_IN_PATH = /(?<=\/)\p{Zs}+|(?<!\p{Zs})\p{Zs}+(?=\/|$)/gu;

/**
 * Percent-decodes a name and escapes deceptive characters, without shortening it. Returns undefined
 * if the name is not encoded or is malformed. A `+` is not treated as a space.
 */
export function decodeName(name: string): string | undefined {
  if (!name.includes('%')) return undefined;
  try {
    return escapeDeceptive(decodeURIComponent(name));
  } catch {
    return undefined;
  }
}

/** Serializes a value as JSON in which deceptive characters are visible, and parse back unchanged. */
export function toVisibleJson(value: object): string {
  return JSON.stringify(value).replace(DECEPTIVE, (found) => found.replace(/[^]/g, escapeUnit));
}

/**
 * Escapes deceptive characters and leading or trailing spaces, as in `\u{202e}`. It hides nothing,
 * so it is for data and commands that the user must see in full. Messages use `displayName`.
 */
export function escapeDeceptive(text: string): string {
  const blank = text.startsWith('/') ? OUTER_SPACE_IN_PATH : OUTER_SPACE;
  return text.replace(DECEPTIVE, escape).replace(blank, (run) => run.replace(/./g, escape));
}

function escape(character: string): string {
  return `\\u{${character.codePointAt(0)?.toString(16) ?? ''}}`;
}
