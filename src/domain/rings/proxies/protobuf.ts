/** Reads a protobuf message from YAML or JSON, with each spelling that Envoy accepts for a value. */

import { nodeAt, type YamlNode } from './yamlTree';

type Message = YamlNode | undefined;

/** Like `nodeAt`, but a field that is null, empty or an empty list counts as not set. */
export function protoAt(message: Message, ...names: readonly string[]): YamlNode | undefined {
  const found = nodeAt(message, ...names);
  const isEmpty = found?.items?.length === 0 || /^(?:|~|null|Null|NULL)$/.test(found?.text ?? '-');
  return isEmpty ? undefined : found;
}

/** Returns a scalar. That of a wrapper or a percentage can be written as `{value: 5}`. */
export function textAt(message: Message, ...names: readonly string[]): string | undefined {
  const found = protoAt(message, ...names);
  return found?.text ?? protoAt(found, 'value')?.text;
}

/** Returns NaN for a value that is no number. */
export function numberAt(message: Message, name: string, fallback: number): number {
  const found = protoAt(message, name);
  // A wrapper without its value is zero.
  return found ? Number(textAt(message, name) ?? 0) : fallback;
}

/** Envoy's YAML parser knows all booleans of YAML 1.1. */
export const flagAt = (message: Message, ...names: readonly string[]): boolean =>
  /^(?:true|yes|y|on)$/i.test(textAt(message, ...names) ?? '');

/** Returns the items of a repeated field. A single one needs no list around it. */
export function listAt(message: Message, ...names: readonly string[]): readonly YamlNode[] {
  const found = protoAt(message, ...names);
  return found?.items ?? (found ? [found] : []);
}

/**
 * Returns an enum's name in upper case, or the text as it is if it has no such name.
 * @param values the names in the order of their numbers
 */
export function enumAt(
  message: Message,
  name: string,
  values: readonly string[],
): string | undefined {
  const text = textAt(message, name);
  if (text === undefined) return undefined;
  return values.find((value, i) => value === text.toUpperCase() || String(i) === text) ?? text;
}

/** The words that yaml-cpp reads as null or as a boolean. */
const NO_STRING =
  /^(?:|~|null|Null|NULL|[yYnN]|yes|Yes|YES|no|No|NO|true|True|TRUE|false|False|FALSE|on|On|ON|off|Off|OFF)$/;

/**
 * Returns a field of a `Struct`, such as metadata, if it is a string. Follows Envoy's `parseYamlNode`,
 * which keeps a fraction as text, and turns an integer beyond 32 bits into its digits.
 */
export function stringAt(struct: Message, name: string): string | undefined {
  const { text, isPlain } = struct?.fields?.get(name) ?? {};
  if (text === undefined || !isPlain) return text;

  // JSON has quotes around each name and each string.
  const isJson = struct?.keys?.every((key) => !key.isPlain);
  if (NO_STRING.test(text) || (isJson && !Number.isNaN(Number(text)))) return undefined;

  const [, sign, digits] = /^([-+]?)(0[xX][\da-fA-F]+|0[0-7]*|[1-9]\d*)$/.exec(text) ?? [];
  if (digits === undefined) return text;

  const size = BigInt(digits.replace(/^0(?=\d)/, '0o'));
  const value = sign === '-' ? -size : size;
  if (BigInt.asIntN(32, value) === value) return undefined;
  return BigInt.asIntN(64, value) === value ? String(value) : text;
}
