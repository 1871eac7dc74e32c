/**
 * If a name is set twice, most programs silently use the last value. This finds such names whatever
 * the syntax is, since the two sides may have spelled one setting differently.
 */

import { opensBrackets, readOutline, type Entry } from './outline';
import { keepSide, type Merged, type TextLines, type Versions } from './versions';

/** As in `export A=1`, `declare -x A=1`, `-Da=1` and `- A=1`. */
const ASSIGNMENT = /^(?:[a-z]+\s+)?(?:-\w*\s+)?["']?([\w.$-]+)\s*=/i;
/** As in `set $a 1;` and `SetEnv A 1`, where the first two words say what is set. */
const DIRECTIVE = /^(\w+)\s+([\w.$-]+)\s+\S/;
/** The keys of a mapping on one line, as in `db: {pool: 3}`. */
const INLINE_KEY = /[{,]\s*["']?([\w.-]+)["']?\s*[:=]/g;
const MAX_NAME_LENGTH = 200;

/** Whether a merge sets a name more than once, and more often than either side does. */
export function repeatsName({ mine, theirs }: Versions<TextLines>, merged: Merged): boolean {
  const allowed = [countNames(mine), countNames(theirs)];
  const isRepeated = ([name, count]: [string, number]): boolean =>
    count > 1 && allowed.every((counts) => count > (counts.get(name) ?? 0));
  return (['mine', 'theirs'] as const).some((side) =>
    [...countNames(keepSide(merged, side))].some(isRepeated),
  );
}

/** Counts the settings by their full names, so that `db.pool` is the same as `pool` below `db`. */
function countNames(text: TextLines): Map<string, number> {
  const counts = new Map<string, number>();
  const add = (name: string): void => {
    // INI files ignore the case, and Spring also ignores dashes and underscores.
    const normal = name.toLowerCase().replace(/(?<=[a-z])[-_](?=[a-z])/g, '');
    counts.set(normal, (counts.get(normal) ?? 0) + 1);
  };

  const visit = (lines: TextLines, prefix: string, isInBrackets: boolean): void => {
    const { entries } = readOutline(lines, isInBrackets);
    for (const entry of entries) {
      const { line, body } = entry;
      const name = getName(entry);
      if (name !== undefined) {
        add(prefix + name);
        for (const key of listInlineKeys(line)) add(`${prefix}${name}.${key}`);
        visit(body, `${prefix}${name}.`, opensBrackets(line));
      } else if (entries.length === 1) {
        // This is the bracket or tag around a whole value. Among several items, names may repeat.
        visit(body, prefix, opensBrackets(line));
      }
    }
  };

  visit(text, '', false);
  return counts;
}

function getName({ kind, key, line, body }: Entry): string | undefined {
  if (kind === 'setting') return key?.replace(/^\[(.*)\]$/, '$1');
  if (body.length > 0) return undefined;

  const start = line.trimStart().slice(0, MAX_NAME_LENGTH);
  return ASSIGNMENT.exec(start)?.[1] ?? DIRECTIVE.exec(start)?.slice(1).join(' ');
}

function listInlineKeys(line: string): string[] {
  if (!/^[^:=]*[:=]\s*\{/.test(line)) return [];
  return [...line.matchAll(INLINE_KEY)].map(([, key = '']) => key);
}
