import * as l10n from '../../../base/l10n';
import { splitAtLf } from '../../../base/lines';
import { formatCount } from '../../../domain/common/numbers';
import { encodeUtf8 } from '../../../domain/common/textCoding';
import { isPublicAcl, type AclEntry } from '../../../domain/znodes/acl';
import { displayName } from '../../../domain/znodes/displayName';
import type { ZPath } from '../../../domain/znodes/path';
import { decodeText } from '../../../domain/znodes/text';
import { isSecretName, isSecretText, OPAQUE_NAME } from '../../../domain/znodes/values/secrets';
import { formatShortValue } from '../../../domain/znodes/values/shortValue';
import { readFields, type ValueFields } from './valueFields';

const MAX_KEY_LENGTH = 40;
/** Checking a text for secrets takes quadratic time. */
const MAX_CHECKED_LENGTH = 200;
/** A dialog can't scroll, so it counts the fields beyond this many. */
const MAX_LISTED_FIELDS = 40;

/** The fields that differ between two values. */
interface FieldChanges {
  /** The first fields, each as `size: 30 → 45`, or undefined if even its name may be a secret. */
  readonly texts: readonly (string | undefined)[];
  readonly count: number;
  /** Whether the fields are in another order, or a line that is no field has changed. */
  readonly hasOtherChanges?: boolean;
}

type Values = [before: Uint8Array | undefined, after: Uint8Array | undefined];

/** By new value. A busy view describes the same changes every second. */
const described = new WeakMap<Uint8Array, { before: Uint8Array; text: string | undefined }>();

/**
 * Formats a change as `30 → 45` or `size: 30 → 45`, if the values are readable by anyone and not secret.
 * It names only the first changed field, so a question uses `listTransitions`.
 * @param path includes the chroot, which may be the only part that suggests a secret
 */
export function formatTransition(
  path: string,
  acl: readonly AclEntry[] | undefined,
  ...values: Values
): string | undefined {
  if (!mayShow(path, acl)) return undefined;
  return describeFieldChange(path, ...values) ?? formatWholeChange(values);
}

/**
 * Like `formatTransition`, but with an item for each changed field. Without fields, it counts the
 * changed lines. Empty if there is nothing to say.
 */
export function listTransitions(
  path: string,
  acl: readonly AclEntry[] | undefined,
  ...values: Values
): string[] {
  const [before, after] = values;
  const isShown = mayShow(path, acl);
  if (before?.length && after?.length === 0) {
    const old = isShown ? formatShortValue(before) : undefined;
    // A value's length is no secret: the stat has it.
    return [old ? `${old} → ${l10n.t('(empty value)')}` : l10n.t('The value becomes empty')];
  }

  if (!isShown) return [];

  const { texts, count, hasOtherChanges } = compareFields(path, values, MAX_LISTED_FIELDS);
  const named = texts.filter((text) => text !== undefined);
  if (named.length === 0) return [formatWholeChange(values) ?? countChangedLines(values)].flat();

  const others = count - named.length;
  const rest = others > 0 ? [l10n.t('Other changed fields: {0}', formatCount(others))] : [];
  if (hasOtherChanges) rest.push(l10n.t('Other lines changed or moved'));
  // The fields below a secret one all go by its name.
  return [...new Set(named), ...rest];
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

  const { texts, count } = compareFields(path, [before, after], 1);
  const [first] = texts;
  const text =
    first && count > 1 ? l10n.t('{0} and {1} more', first, formatCount(count - 1)) : first;
  described.set(after, { before, text });
  return text;
}

function mayShow(path: string, acl: readonly AclEntry[] | undefined): boolean {
  return acl !== undefined && isPublicAcl(acl) && !isSecretName(path);
}

function formatWholeChange(values: Values): string | undefined {
  const texts = values.map((data) => data && formatShortValue(data));
  return texts.includes(undefined) ? undefined : texts.join(' → ');
}

/** Says how much of a text of several lines changes, in linear time and without showing any of it. */
function countChangedLines(values: Values): string[] {
  const [before, after] = values.map((data) => {
    const text = data && decodeText(data);
    if (text === undefined) return undefined;
    return text === '' ? [] : splitAtLf(text.replace(/\r?\n$/, ''));
  });
  if (!before || !after || Math.max(before.length, after.length) < 2) return [];

  const unmatched = new Map<string, number>();
  for (const line of before) unmatched.set(line, (unmatched.get(line) ?? 0) + 1);

  let kept = 0;
  for (const line of after) {
    const count = unmatched.get(line) ?? 0;
    if (count > 0) kept++;
    unmatched.set(line, count - 1);
  }

  const growth = after.length - before.length;
  const isReordered = growth === 0 && kept === after.length;
  const changed = isReordered
    ? after.filter((line, at) => line !== before[at]).length
    : Math.min(before.length, after.length) - kept;
  return [
    ...(changed > 0 ? [l10n.t('Changed lines: {0}', formatCount(changed))] : []),
    ...(growth > 0 ? [l10n.t('Added lines: {0}', formatCount(growth))] : []),
    ...(growth < 0 ? [l10n.t('Removed lines: {0}', formatCount(-growth))] : []),
  ];
}

/** @param limit how many of the changed fields are described */
function compareFields(path: string, values: Values, limit: number): FieldChanges {
  const [old, current] = values.map((data) => data && readFields(path as ZPath, data));
  if (!old || !current) return { texts: [], count: 0 };

  const { fields: before } = old;
  const { fields: after } = current;
  const keys = [...new Set([...after.keys(), ...before.keys()])].filter(
    (name) => before.get(name) !== after.get(name),
  );
  const texts = keys.slice(0, limit).map((key) => describeField(key, old, current));
  const [oldOutline, outline] = [old, current].map((value) =>
    value.outline.filter((line) => before.has(line) === after.has(line)).join('\n'),
  );
  return { texts, count: keys.length, hasOtherChanges: oldOutline !== outline };
}

function describeField(key: string, before: ValueFields, after: ValueFields): string | undefined {
  if (key.length > MAX_CHECKED_LENGTH) return undefined;

  // The keys of a map such as `tokens` can be the secrets.
  const parts = key.split('.');
  const shown = parts.slice(0, parts.findIndex(isSecretName) + 1 || undefined);
  if (isSecretText(shown.filter((part) => !isSecretName(part)).join('.'))) return undefined;

  const name = displayName(shown.join('.'), MAX_KEY_LENGTH);
  const [from, to] = [before, after].map((fields) => formatField(fields, key));
  if (from && to) return `${name}: ${from} → ${to}`;

  // A shortened name also stands for the other fields below it, which may remain.
  if (shown.length === parts.length) {
    const value = after.fields.get(key);
    if (value === undefined) return l10n.t('{0} removed', name);
    if (value === '' && before.fields.has(key)) return l10n.t('{0} emptied', name);
  }

  return l10n.t('{0} changed', name);
}

function formatField({ fields }: ValueFields, key: string): string | undefined {
  const value = fields.get(key);
  if (value === undefined) return l10n.t('(not set)');

  // A map of users, as in a `shiro.ini`, has their passwords.
  if (/(?:^|\.)users\./i.test(key)) return undefined;

  // In `{"name": "DB_PASSWORD", "value": "x"}` and `["--password", "x"]`, a neighbor is the label.
  const parentOf = (name: string): string =>
    name.slice(0, Math.max(0, name.lastIndexOf('.'), name.lastIndexOf('[')));
  // A field such as `spec.value` says nothing about what it holds, so any other field may label it.
  const isOpaque = OPAQUE_NAME.test(key);
  const isLabel = ([other, text]: [string, string]): boolean =>
    (isOpaque
      ? text.length <= MAX_CHECKED_LENGTH
      : parentOf(other) === parentOf(key) && /^[\w .-]{1,64}$/.test(text)) && isSecretName(text);
  if (isSecretName(key) || [...fields].some(isLabel)) return undefined;
  return value === '' ? l10n.t('(empty value)') : formatShortValue(encodeUtf8(value));
}
