import { open } from 'node:fs/promises';
import * as l10n from '@vscode/l10n';
import { messageOf } from '../../base/assert';
import { UserError } from '../../base/userError';
import { isProblems, joinMessages, type Problem } from '../../domain/common/problem';
import { decodeTextFile } from '../../domain/common/textFile';
import { parseServerList } from '../../domain/rings/parseChoices';
import { createPlacement } from '../../domain/rings/placement/createPlacement';
import type { Placement } from '../../domain/rings/placement/placement';
import { findPreset } from '../../domain/rings/placement/presets';
import type { Options, OptionValue, Preset, Server } from '../../domain/rings/placement/types';
import { UsageError } from '../shared/command';
import { describeReadError } from '../shared/fileError';

export const SERVERS_OPTION = {
  servers: {
    type: 'string',
    value: 'file',
    complete: 'file',
    help: l10n.t(
      'JSON array of {"address":"10.0.1.1:11211","weight":1,"name":"alpha","id":7, "down":false}, in the order the program uses; only address is required',
    ),
  },
} as const;

interface Arguments {
  readonly preset?: string | undefined;
  readonly set?: readonly string[] | undefined;
  readonly assignment?: string | undefined;
}

/** Looks up the preset given by `--preset`. */
export function requirePreset({ preset: id }: Arguments): Preset {
  if (id === undefined)
    throw new UsageError(l10n.t('which program? --preset takes an id from zkw presets'));
  const preset = findPreset(id);
  if (preset === undefined) {
    throw new UsageError(l10n.t('no preset named {0}: zkw presets lists them', id));
  }
  return preset;
}

/** Parses `--set name=value` arguments into the types that the preset expects. */
export function parsePresetOptions(preset: Preset, given: readonly string[]): Options {
  const options = new Map<string, OptionValue>();
  for (const text of given) {
    const split = text.indexOf('=');
    if (split < 1) throw new UsageError(l10n.t('--set takes option=value, not {0}', text));
    const name = text.slice(0, split);
    const spec = preset.options.find((option) => option.name === name);
    if (spec === undefined) {
      const known = preset.options.map((option) => option.name).join(', ') || 'none';
      throw new UsageError(l10n.t('{0} has no option {1}; it has {2}', preset.id, name, known));
    }
    if (options.has(name)) throw new UsageError(l10n.t('--set {0} is given twice', name));
    const value = parseOptionValue(text.slice(split + 1), spec.default);
    if (value === undefined) {
      throw new UsageError(
        l10n.t(
          '--set {0} takes a {1}, such as {2}',
          name,
          typeof spec.default,
          String(spec.default),
        ),
      );
    }
    options.set(name, value);
  }
  return Object.fromEntries(options);
}

function parseOptionValue(text: string, example: OptionValue): OptionValue | undefined {
  if (typeof example === 'string') return text;
  if (typeof example === 'boolean') {
    return text === 'true' ? true : text === 'false' ? false : undefined;
  }
  return /^-?\d{1,20}(?:\.\d{1,20})?$/.test(text) ? Number(text) : undefined;
}

/** Reads a JSON server list, preserving its order. */
async function readServerFile(path: string): Promise<readonly Server[]> {
  const servers = parseServerList(await readJsonFile(path));
  if (isProblems(servers)) throw new UserError(`${path}: ${joinMessages(servers)}`);
  rejectControlCharacters(servers, path);
  return servers;
}

/**
 * Rejects control characters in server names and addresses, because they are printed unescaped next
 * to raw keys.
 */
export function rejectControlCharacters(servers: readonly Server[], place: string): void {
  const index = servers.findIndex(({ address, name = '' }) => /\p{Cc}/u.test(address + name));
  if (index >= 0)
    throw new UserError(l10n.t('{0}: servers[{1}] has a control character', place, index));
}

/** Creates the placement for a preset and a server file. Errors name the file that needs fixing. */
export async function loadPlacement(
  values: Arguments,
  serverFile: string | undefined,
): Promise<Placement> {
  const preset = requirePreset(values);
  if (preset.policy) {
    throw new UsageError(
      l10n.t('{0} gives keys no fixed owner; it can only be simulated', preset.id),
    );
  }
  const options = parsePresetOptions(preset, values.set ?? []);
  if (serverFile === undefined && preset.assignment === undefined) {
    throw new UsageError(l10n.t('--servers takes a file with the servers'));
  }
  const servers = serverFile === undefined ? [] : await readServerFile(serverFile);
  const { assignment: file } = values;
  const assignment = file === undefined ? undefined : await readJsonFile(file);
  const placement = createPlacement(preset.id, servers, options, assignment);
  if (!Array.isArray(placement)) return placement;
  throw problemsAsError(placement, { servers: serverFile, assignment: file });
}

const NOTHING: Problem = { code: '', where: '', message: l10n.t('nothing can be placed') };

/**
 * Creates a one-line error for the first problem, prefixed with its file. Problems with options
 * become usage errors.
 */
export function problemsAsError(
  problems: readonly Problem[],
  files: { readonly servers?: string | undefined; readonly assignment?: string | undefined },
): Error {
  const [{ code, where, message } = NOTHING, ...others] = problems;
  const text = others.length > 0 ? l10n.t('{0} (and {1} more)', message, others.length) : message;
  const [kind = ''] = /^\w+/.exec(where) ?? [];
  if (kind === 'options' || code === 'assignment.unwanted') return new UsageError(text);
  const file = kind === 'assignment' ? files.assignment : files.servers;
  return new UserError(`${[file, where].filter(Boolean).join(': ')}: ${text}`);
}

/** Far larger than any usable server list. */
const MAX_FILE_BYTES = 64 << 20;

/** Reads and parses a JSON file. Throws a `UserError` that names the file. */
async function readJsonFile(path: string): Promise<unknown> {
  const text = await readText(path);
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new UserError(l10n.t('{0} is not valid JSON: {1}', path, messageOf(error)), {
      cause: error,
    });
  }
}

/** Reads a text file. Throws a `UserError` that names the file. */
export async function readText(path: string, decode = decodeTextFile): Promise<string> {
  try {
    const file = await open(path);
    try {
      const { size } = await file.stat();
      if (size > MAX_FILE_BYTES)
        throw new UserError(l10n.t('it is larger than {0} bytes', MAX_FILE_BYTES));
      return decode(await file.readFile());
    } finally {
      await file.close();
    }
  } catch (error) {
    throw new UserError(describeReadError(path, error), { cause: error });
  }
}
