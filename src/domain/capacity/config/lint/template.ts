import { type CfgEntry, parseZooCfg } from '../common/zooCfgParse';

/**
 * The start of a Jinja, Go or ERB tag, a shell variable or a build tool's `@token@`. A `$` within a
 * word names a nested Java class.
 */
const PLACEHOLDER = /\{[{%#]|<%|\$[{(]|(?<!\w)\$[a-z_]|@[\w.]+@/i;
/** Tags can span lines. An open one takes the rest of the text, which keeps the search linear. */
const TAG = /\{\{.*?(?:\}\}|$)|\{%.*?(?:%\}|$)|\{#.*?(?:#\}|$)|<%.*?(?:%>|$)/gs;

/** Passwords and attempted comments may contain anything, so they don't count. */
export const hasPlaceholder = ({ key, value }: CfgEntry): boolean =>
  PLACEHOLDER.test(/password$/i.test(key) ? key : `${key}=${value.replace(/\s#.*/s, '')}`);

/** Returns the entries that rendering a template leaves as they are. */
export function findLiteralEntries(text: string): CfgEntry[] {
  const masked = text.replace(TAG, (tag) => tag.replace(/[^\r\n]+/g, '{{}}'));
  return parseZooCfg(masked).entries.filter(
    ({ key, value }) => !PLACEHOLDER.test(`${key}=${value}`),
  );
}
