import { hashOf, readRecord, withRecord } from '../common/generated';
import { isReason } from '../common/text';

/** Returns the names and values of a script's variables. */
export const listVariables = (text: string): (readonly [string, string])[] =>
  [...text.matchAll(/^(\w+)=(.*)/gm)].map(([, key = '', value = '']) => [key, value]);

/** Returns the line that sets a variable to the value with the recorded hash. */
const findRecordedLine = (lines: readonly string[], key: string, hash: string | undefined) =>
  lines.find((line) => line.startsWith(`${key}=`) && hashOf(line.slice(key.length + 1)) === hash);

/** Returns the lines of a shell script that the user wrote or changed, without comments. */
export function findOwnLines(text: string): string[] {
  const record = readRecord(text);
  const recorded = listVariables(text).filter(([key, value]) => record?.get(key) === hashOf(value));
  const ours = new Set(recorded.map((entry) => entry.join('=')));
  // If a generated line appears twice, the second copy is the user's.
  return text.split(/\r\n?|\n/).filter((line) => !ours.delete(line) && !/^\s*#/.test(line));
}

/**
 * Merges the generated variables in `text` into the shell script `now`. A line is replaced only if
 * it is as the plan wrote it. A variable that the user sets is not added, except that a handwritten
 * script gets those that build on the user's value. Those in `withheld` are never added.
 */
export function mergeVariables(now: string, text: string, withheld: readonly string[]): string {
  const record = readRecord(now);
  const lines = now.replace(/\n$/, '').split('\n');
  const fresh = text.split('\n');
  const written: [string, string][] = [];
  const startOf = (all: readonly string[], at: number): number =>
    all.slice(0, at).findLastIndex((line) => !isReason(line)) + 1;
  // Later variables use earlier ones, so a missing one goes above those that follow it.
  let next = lines.length;
  for (const [key, value] of listVariables(text).reverse()) {
    const source = fresh.indexOf(`${key}=${value}`);
    const entry = fresh.slice(startOf(fresh, source), source + 1);
    const old = findRecordedLine(lines, key, record?.get(key));
    const explained = lines.findIndex((line, at) => line === old && isReason(lines[at - 1] ?? ''));
    const ours = explained < 0 && old !== undefined ? lines.indexOf(old) : explained;
    const assignment = new RegExp(`^[^#]*\\b${key}=`);
    const theirs = lines.findIndex((line) => assignment.test(line));
    const isMissing = theirs < 0 && !withheld.includes(key);
    if (ours >= 0) {
      next = startOf(lines, ours);
      lines.splice(next, ours + 1 - next, ...entry);
    } else if (isMissing || (record === undefined && value.includes(`$${key}`))) {
      const end = next;
      next = startOf(lines, end);
      lines.splice(next, end - next, ...entry);
    } else {
      if (isReason(lines[theirs - 1] ?? '')) {
        next = startOf(lines, theirs);
        lines.splice(next, theirs - next, ...entry.slice(0, -1));
      }

      continue;
    }

    written.unshift([key, value]);
  }

  return withRecord(`${lines.join('\n')}\n`, written);
}
