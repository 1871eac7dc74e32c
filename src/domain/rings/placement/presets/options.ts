import type { Options, PresetOption, OptionValue } from '../types';

/** An option that takes one of a fixed list of values. */
export function choiceOption(
  name: string,
  help: string,
  values: readonly string[],
  first = values[0] ?? '',
): PresetOption {
  return { name, help, values, default: first };
}

export function integerOption(
  name: string,
  help: string,
  value: number,
  minimum: number,
  maximum: number,
): PresetOption {
  return { name, help, default: value, minimum, maximum };
}

export const toggle = (name: string, help: string, value: boolean): PresetOption => ({
  name,
  help,
  default: value,
});

/** An option that takes any text, such as a key expression from the program's configuration. */
export const textOption = (name: string, help: string): PresetOption => ({
  name,
  help,
  default: '',
});

export const textValue = (options: Options, name: string): string => String(options[name] ?? '');
export const numberValue = (options: Options, name: string): number => Number(options[name] ?? 0);
export const flagValue = (options: Options, name: string): OptionValue => options[name] === true;

/** Returns the tuning of a library whose cure for a weak hash is this value of its `hash` option. */
export const tuneHash = (hash: string) => ({
  hashes: [{ line: `hash=${hash}`, options: { hash } }],
});
