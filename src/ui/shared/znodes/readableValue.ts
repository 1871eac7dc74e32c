import { formatHexDump } from '../../../domain/znodes/hex';
import type { ZPath } from '../../../domain/znodes/path';
import { decodeValue } from '../../../domain/znodes/values/decode';
import { extractFieldsOrText } from '../../../domain/znodes/values/javaFields';
import { formatJson, isOneLineJson } from '../../../domain/znodes/values/prettyPrint';
import type { DecodeRule } from '../../../domain/znodes/values/rules';
import { decodeForReading } from '../../../services/znodes/results/decodeForReading';
import { zlibCodecs } from '../../../services/znodes/subtree/zlibCodecs';
import { PREVIEW_BYTES } from './valueText';

/**
 * Renders a whole value for a document: as decoded text, or as a hex dump if it is binary. Protobuf
 * fields come above the dump, which stays because they can be a guess, or shortened.
 */
export function toReadableValue(
  path: ZPath,
  data: Uint8Array,
  rules: readonly DecodeRule[],
  chroot: string,
): { readonly text: string } & Pick<ReturnType<typeof decodeForReading>, 'fields'> {
  const { form, bytes, fields } = decodeForReading(path, data, rules, chroot);
  const text = form === 'text' ? Buffer.from(bytes).toString() : formatHexDump(bytes);
  const dump = fields?.kind === 'protobuf' ? `\n${formatHexDump(fields.bytes)}` : '';
  return { text: text + dump, ...(fields && { fields }) };
}

/** Returns the text that *Find* searches in a binary value. */
export function toReadableText(
  path: ZPath,
  data: Uint8Array,
  rules: readonly DecodeRule[],
): string {
  return extractFieldsOrText(decodeValue(path, data, rules, zlibCodecs).bytes);
}

/** Indents one-line JSON on both sides of a diff, unless that would hide the only difference. */
export function indentJsonForDiff(left: string, right: string): [string, string] {
  const format = (text: string): string =>
    text.length <= PREVIEW_BYTES && isOneLineJson(text) ? (formatJson(text) ?? text) : text;
  const a = format(left);
  const b = format(right);
  return a === b && left !== right ? [left, right] : [a, b];
}
