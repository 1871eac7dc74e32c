import * as l10n from '../../../base/l10n';
import { formatCount } from '../../../domain/common/numbers';
import { decodeUtf8, encodeUtf8 } from '../../../domain/common/textCoding';
import { isPublicAcl, type AclEntry } from '../../../domain/znodes/acl';
import { displayName } from '../../../domain/znodes/displayName';
import { guessLanguage } from '../../../domain/znodes/language';
import { baseName, type ZPath } from '../../../domain/znodes/path';
import { guessLayer } from '../../../domain/znodes/values/layers';
import { isSecretName, isSecretText } from '../../../domain/znodes/values/secrets';
import { formatShortValue, MAX_REGISTRATION_BYTES } from '../../../domain/znodes/values/shortValue';
import { decodeForReading } from '../results/decodeForReading';
import { readConfigValues } from '../subtree/configFiles';

/** Values by flattened key, such as `limits.customer` or `hosts[0]`. */
type Fields = ReadonlyMap<string, string>;

const MAX_KEY_LENGTH = 40;
/** Checking a text for secrets takes quadratic time. */
const MAX_CHECKED_LENGTH = 200;

/** By new value. A busy view describes the same changes every second. */
const described = new WeakMap<Uint8Array, { before: Uint8Array; text: string | undefined }>();

/**
 * Formats a change as `30 → 45` or `size: 30 → 45`, if the values are readable by anyone and not secret.
 * @param path includes the chroot, which may be the only part that suggests a secret
 */
export function formatTransition(
  path: string,
  acl: readonly AclEntry[] | undefined,
  ...values: [before: Uint8Array | undefined, after: Uint8Array | undefined]
): string | undefined {
  if (!acl || !isPublicAcl(acl) || isSecretName(path)) return undefined;

  const field = describeFieldChange(path, ...values);
  if (field) return field;

  const texts = values.map((data) => data && formatShortValue(data));
  return texts.includes(undefined) ? undefined : texts.join(' → ');
}

/**
 * Names the first field that differs between two values, escaped for display, as in
 * `customer: 100 → 250`. A field that is long or may be a secret is named without its values. The
 * caller must check that the ACL and the settings allow showing the values.
 * @param path includes the chroot
 * @returns undefined unless both are JSON, YAML, properties or an application's protobuf, up to 16 KiB
 */
export function describeFieldChange(
  path: string,
  before: Uint8Array | undefined,
  after: Uint8Array | undefined,
): string | undefined {
  if (!before || !after || isSecretName(path)) return undefined;

  const known = described.get(after);
  if (known?.before === before) return known.text;

  const [from, to] = [before, after].map((data) => readFields(path as ZPath, data));
  const text = from && to && compareFields(from, to);
  described.set(after, { before, text });
  return text;
}

function compareFields(before: Fields, after: Fields): string | undefined {
  const [key, ...others] = [...new Set([...after.keys(), ...before.keys()])].filter(
    (name) => before.get(name) !== after.get(name),
  );
  if (key === undefined || key.length > MAX_CHECKED_LENGTH) return undefined;

  // The keys of a map such as `tokens` can be the secrets.
  const parts = key.split('.');
  const shown = parts.slice(0, parts.findIndex(isSecretName) + 1 || undefined).join('.');
  if (
    isSecretText(
      shown
        .split('.')
        .filter((part) => !isSecretName(part))
        .join('.'),
    )
  ) {
    return undefined;
  }

  const name = displayName(shown, MAX_KEY_LENGTH);
  const [from, to] = [before, after].map((fields) => formatField(fields, key));
  const text = from && to ? `${name}: ${from} → ${to}` : l10n.t('{0} changed', name);
  return others.length > 0 ? l10n.t('{0} and {1} more', text, formatCount(others.length)) : text;
}

function formatField(fields: Fields, key: string): string | undefined {
  const value = fields.get(key);
  if (value === undefined) return l10n.t('(not set)');

  // In `{"name": "DB_PASSWORD", "value": "x"}` and `["--password", "x"]`, a neighbor is the label.
  const parentOf = (name: string): string =>
    name.slice(0, Math.max(0, name.lastIndexOf('.'), name.lastIndexOf('[')));
  const isLabel = ([other, text]: [string, string]): boolean =>
    /^[\w .-]{1,64}$/.test(text) && isSecretName(text) && parentOf(other) === parentOf(key);
  if (isSecretName(key) || [...fields].some(isLabel)) return undefined;
  return value === '' ? l10n.t('(empty value)') : formatShortValue(encodeUtf8(value));
}

function readFields(path: ZPath, data: Uint8Array): Fields | undefined {
  // Nobody asked for this value, and a small compressed one can take long to unpack.
  const isPacked = (guessLayer(data) ?? 'java-string') !== 'java-string';
  if (isPacked || data.length > MAX_REGISTRATION_BYTES) return undefined;

  const { bytes, form, fields } = decodeForReading(path, data, [], '');
  const text = decodeUtf8(bytes) ?? '';
  // Only an application's schema tells which fields of a binary value are secrets.
  const hasSchema = fields?.kind === 'protobuf' && fields.application !== undefined;
  if (fields) return hasSchema ? readMessageFields(text) : undefined;

  const format = form === 'text' && guessLanguage(baseName(path), text);
  if (format !== 'json' && format !== 'yaml' && format !== 'properties') return undefined;
  try {
    return readConfigValues(format, bytes, 8 * MAX_REGISTRATION_BYTES);
  } catch {
    return undefined; // The diff shows what is wrong with it.
  }
}

/** Reads the output of `formatProtobuf`. */
function readMessageFields(text: string): Fields {
  const fields = new Map<string, string>();
  const parents: string[] = [];
  for (const line of text.split('\n')) {
    const [, name, value] = /^ *(\w+)(?:: "?(.*?)"?| \{)$/.exec(line) ?? [];
    if (name === undefined) parents.pop();
    else if (value === undefined) parents.push(name);
    else fields.set([...parents, name].join('.'), value);
  }

  return fields;
}
