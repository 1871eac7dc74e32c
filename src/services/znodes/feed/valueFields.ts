/** Reads a value as named fields, without losing anything that an application would notice. */

import { splitAtAnyBreak } from '../../../base/lines';
import { scanProperties } from '../../../domain/common/properties';
import { decodeUtf8 } from '../../../domain/common/textCoding';
import { guessLanguage } from '../../../domain/znodes/language';
import { baseName, type ZPath } from '../../../domain/znodes/path';
import { guessLayer } from '../../../domain/znodes/values/layers';
import { MAX_REGISTRATION_BYTES } from '../../../domain/znodes/values/shortValue';
import { decodeForReading } from '../results/decodeForReading';
import { listTypedValues } from '../subtree/configFiles';

/** Values by flattened key, such as `limits.customer` or `hosts[0]`. */
type FieldValues = ReadonlyMap<string, string>;

export interface ValueFields {
  readonly fields: FieldValues;
  /** The keys and the other lines in their order, for the formats in which that can matter. */
  readonly outline: readonly string[];
}

type Entry = readonly [key: string, value: string];

const SECTION = /^\s*\[+([^\]]*)\]+\s*$/;
/** The second setting on a line, as in `Server=a;Uid=sa` or `host=a port=1`. */
const NEXT_SETTING = /[;&,\s][\w .-]{1,40}=/;

/** Returns undefined unless the value is JSON, YAML, properties or an application's protobuf. */
export function readFields(path: ZPath, data: Uint8Array): ValueFields | undefined {
  // Nobody asked for this value, and a small compressed one can take long to unpack.
  const isPacked = (guessLayer(data) ?? 'java-string') !== 'java-string';
  if (isPacked || data.length > MAX_REGISTRATION_BYTES) return undefined;

  const { bytes, form, fields } = decodeForReading(path, data, [], '');
  const text = (decodeUtf8(bytes) ?? '').replace(/^\ufeff/, '');
  // Only an application's schema tells which fields of a binary value are secrets.
  const hasSchema = fields?.kind === 'protobuf' && fields.application !== undefined;
  if (fields) {
    return hasSchema ? { fields: numberRepeats(readMessage(text)), outline: [] } : undefined;
  }

  const format = form === 'text' && guessLanguage(baseName(path), text);
  if (format === 'properties') return readLines(splitAtAnyBreak(text));
  if (format !== 'json' && format !== 'yaml') return undefined;
  try {
    const entries = listTypedValues(format, text, 8 * MAX_REGISTRATION_BYTES);
    return { fields: numberRepeats(entries), outline: [] };
  } catch {
    return undefined; // The diff shows what is wrong with it.
  }
}

/** Names the second `server` of a value `server[1]`. */
function numberRepeats(entries: readonly Entry[]): FieldValues {
  const fields = new Map<string, string>();
  const counts = new Map<string, number>();
  for (const [key, value] of entries) {
    const count = counts.get(key) ?? 0;
    counts.set(key, count + 1);
    fields.set(count === 0 ? key : `${key}[${count}]`, value);
  }

  return fields;
}

/** Reads properties, and what resembles them, such as INI, TOML or a proxy's configuration. */
function readLines(lines: readonly string[]): ValueFields | undefined {
  const written = scanProperties(lines);
  // Its first name would stand for all the others, and splitting it could cut a password in two.
  if (written.length === 1 && NEXT_SETTING.test(written[0]?.value ?? '')) return undefined;

  const entries: Entry[] = [];
  const others = [...lines];
  let section = '';
  for (const { key, value, line, parts } of written) {
    const heading = SECTION.exec(lines[line] ?? '')?.[1];
    if (heading !== undefined) section = `${heading}.`;
    else {
      entries.push([section + key, value]);
      others.fill('', line, line + parts.length);
    }
  }

  // A comment may be a directive, such as MySQL's `!include`.
  const fields = numberRepeats(entries);
  const outline = [...fields.keys(), ...others.filter((line) => line.trim() !== '')];
  return { fields, outline };
}

/** Reads the output of `formatProtobuf`. */
function readMessage(text: string): Entry[] {
  const entries: Entry[] = [];
  const parents: string[] = [];
  for (const line of text.split('\n')) {
    const [, name, value] = /^ *(\w+)(?:: "?(.*?)"?| \{)$/.exec(line) ?? [];
    if (name === undefined) parents.pop();
    else if (value === undefined) parents.push(name);
    else entries.push([[...parents, name].join('.'), value]);
  }

  return entries;
}
