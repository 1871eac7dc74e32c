// How a later write tells our text from the user's. A wholly generated file ends with its hash, and
// a file that is merged by key has a comment with the hashes of the values that the plan wrote.
// That comment, the *record*, also lists the servers that the plan has counted.

import { splitAtAnyBreak } from '../../../../base/lines';
import { encodeUtf8 } from '../../../common/textCoding';
import { md5Word } from '../../../rings/placement/hashes/md5';
import type { ConfigFile } from './file';
import { REASON, wrapReasons } from './text';

/** Returns eight hex digits that change with the text. */
export function hashOf(text: string): string {
  const bytes = encodeUtf8(text);
  return (md5Word(bytes, bytes.length) >>> 0).toString(16).padStart(8, '0');
}

const HASH = /^(?:#|<!--) \[plan\] hash: ([\da-f]{8})(?: -->)?$/m;

/**
 * Returns a wholly generated file.
 * @param place completes the header's "Put changes in …"
 */
export function generatedFile(path: string, place: string, lines: readonly string[]): ConfigFile {
  const comment = (text: string): string =>
    path.endsWith('.md') ? `<!-- [plan] ${text} -->` : REASON + text;
  const header = comment(`Don’t edit this generated file. Put changes in ${place}.`);
  const body = wrapReasons([header, ...lines])
    .join('\n')
    .trim();
  const text = `${body}\n\n${comment(`hash: ${hashOf(body)}`)}\n`;
  return { path, text, merge: { kind: 'whole' } };
}

/** Returns the text that the hash covers. */
export const withoutHash = (text: string): string => text.replace(HASH, '').trim();

/** Whether a file, given with `\n` line endings, is as it was generated. */
export const isUnedited = (text: string): boolean =>
  HASH.exec(text)?.[1] === hashOf(withoutHash(text));

const RECORD = '# [plan wrote] ';
const RECORD_TITLE = 'Checksums of the plan’s values, so that the next write can keep your edits:';
const ENTRIES_PER_LINE = 3;

const isRecord = (line: string): boolean => line.startsWith(RECORD);

/**
 * Returns the hashes of the values that the plan last wrote, by key. Any other value is the user's.
 * Undefined for a handwritten file.
 */
export function readRecord(text: string): ReadonlyMap<string, string> | undefined {
  const lines = splitAtAnyBreak(text).filter(isRecord);
  if (lines.length === 0 && !text.includes(REASON)) return undefined;

  const entries = lines.join('\n').matchAll(/ (\S+) ([\da-f]{8})\b/g);
  return new Map([...entries].map(([, key = '', hash = '']) => [key, hash]));
}

/** The IDs of the servers that a plan has counted. A server whose role was changed is the user's. */
export interface CountedServers {
  readonly voters: readonly number[];
  readonly observers: readonly number[];
}

const COUNTED = /^# \[plan wrote\] The plan’s voters: ([^;\n]*); observers: (.*)/m;

/** Undefined for a handwritten file, and for one from a release that didn't record its servers. */
export function readCountedServers(text: string): CountedServers | undefined {
  const [, voters, observers] = COUNTED.exec(text) ?? [];
  if (voters === undefined || observers === undefined) return undefined;

  const parseIds = (ids: string): number[] => (ids.match(/\d+/g) ?? []).map(Number);
  return { voters: parseIds(voters), observers: parseIds(observers) };
}

function formatCountedServers({ voters, observers }: CountedServers): string {
  const formatIds = (ids: readonly number[]): string => ids.join(', ') || 'none';
  return `The plan’s voters: ${formatIds(voters)}; observers: ${formatIds(observers)}`;
}

/** Updates the record in `text`, or appends one. It has no values, which Replace All would change. */
export function withRecord(
  text: string,
  values: readonly (readonly [string, string])[],
  servers?: CountedServers,
): string {
  const entries = values.map(([key, value]) => `${key} ${hashOf(value)}`);
  const rows = servers && values.length === 0 ? [] : [RECORD_TITLE];
  while (entries.length > 0) rows.push(entries.splice(0, ENTRIES_PER_LINE).join(', '));
  if (servers) rows.push(formatCountedServers(servers));

  const record = rows.map((row) => RECORD + row).join('\n');
  const lines = text.split('\n');
  const first = lines.findIndex(isRecord);
  if (first >= 0) {
    return lines
      .flatMap((line, at) => (at === first ? record : isRecord(line) ? [] : line))
      .join('\n');
  }

  if (values.length === 0 && !servers) return text;
  return `${text}${text.endsWith('\n') ? '' : '\n'}\n${record}\n`;
}
