/*
 * Decides what the suffix of a typed address means, such as `/a` in `zk1:2181/a` or `prod/a`. It is
 * the path if the command's path is optional and none follows. Otherwise, it is a chroot. It never
 * stands in for a required path, because `xargs` runs its command even without input.
 * The chroot of a saved connection or of `ZKW_SERVER` is not a typed suffix.
 */

import * as l10n from '../../base/l10n';
import { isProblems } from '../../domain/common/problem';
import {
  checkForPassword,
  parseConnectString,
  type ConnectString,
} from '../../zk/api/connectString';
import { type ArgumentSpec, UsageError } from './command';
import { findNamesake, findSavedConnection, namesUnapproved } from './savedConnections';

/** The servers or the name, after any URL scheme, and the rest from the first slash. */
const PARTS = /^(?:[\w-]+:\/\/)?([^/]*)(.*)$/s;

/**
 * Parses the address that a command connects to, whether it comes from an argument, `ZKW_SERVER` or
 * a saved connection.
 * @throws UsageError if it is invalid, or a part of it is empty
 */
export function requireConnectString(text: string): ConnectString {
  refusePassword(text);
  const address = parseConnectString(text, { isScripted: true });
  if (!isProblems(address)) return address;
  throw new UsageError(
    l10n.t(
      '"{0}" is neither a saved connection nor a valid address. {1}',
      text,
      address[0].message,
    ),
  );
}

function refusePassword(text: string): void {
  const refusal = checkForPassword(text);
  if (refusal) throw new UsageError(refusal);
}

/**
 * Splits a typed address into its connection and its suffix, if it has both.
 * @throws UsageError if it contains a password
 */
export async function splitSuffix(word: string): Promise<[string] | [string, string]> {
  refusePassword(word);
  const [, name = '', rest = ''] = PARTS.exec(word) ?? [];
  // A Dubbo URL can have slashes in its query.
  if (name === '' || rest === '' || /:.*\?/.test(name)) return [word];

  const namesake = await findNamesake(word);
  if (namesake && namesake.id === (await findSavedConnection(word))?.id) return [word];

  const start = word.slice(0, -rest.length);
  // Some tools repeat the suffix after each host.
  const [suffix = '', ...others] = rest.split(',');
  if (others.length > 0 && others.every((other) => PARTS.exec(other)?.[2] === suffix)) {
    return [[start, ...others.map((other) => other.slice(0, -suffix.length))].join(), suffix];
  }

  const isScpStyle = start.endsWith(':') && (await findSavedConnection(start.slice(0, -1)));
  return [isScpStyle ? start.slice(0, -1) : start, rest];
}

/**
 * With `ZKW_SERVER`, a path that lacks its first slash looks like a host, which would be sent the
 * credentials.
 * @throws UsageError if the variable is set, and the word names another host without a port
 */
export async function requirePort(word: string): Promise<void> {
  const server = process.env['ZKW_SERVER'];
  if (!server || word === server) return;

  const [connection] = await splitSuffix(word);
  if (/:\d+(?:$|[,?\s])/.test(connection) || (await findSavedConnection(connection))) return;
  throw new UsageError(
    l10n.t(
      '{0} is not a saved connection. Did you mean {1}? While ZKW_SERVER is set, another host needs a port, as in {0}:2181.',
      connection,
      `/${word}`,
    ),
  );
}

/**
 * Returns the arguments from a typed address on, with its suffix split off if that is the path.
 * @param specs the definitions of the arguments after the address
 * @param options the names of the options that were given
 * @param format returns the whole command line, with other words in place of `words`. It rejects
 *   with a `UsageError` if that line would not parse either
 * @throws UsageError if a required path is missing, or the words have two readings
 */
export async function readAddress(
  words: readonly string[],
  specs: readonly ArgumentSpec[],
  options: readonly string[],
  format: (words: readonly string[]) => Promise<string>,
): Promise<readonly string[]> {
  const [address, ...rest] = words;
  const [path, next] = specs;
  if (address === undefined || address.startsWith('/') || path?.name !== 'path') return words;
  // Connecting refuses an unapproved name too, after saying how to approve it.
  if (!(await namesUnapproved(address))) await requirePort(address);

  const [connection, suffix = ''] = await splitSuffix(address);
  const top = suffix.replace(/\/+$/, '');
  const requiredCount = specs.filter((spec) => isRequired(spec, options)).length;
  if (suffix && rest.length === 0 && requiredCount === 0) {
    return top ? [connection, top] : [connection];
  }

  // From here on, a suffix is a chroot. If the user seems to have meant a path, we don't act on
  // that guess, but show the command line that says so.
  if (top && path.variadic) rejectFullPaths(rest, connection, top);

  const isSuffixPath = top !== '' && lacksPath(rest, specs, requiredCount);
  const withPath = isSuffixPath ? [connection, suffix, ...rest] : words;
  const corrected = next?.name === 'target' ? await separateTarget(withPath, next) : withPath;
  if (corrected.every((word, index) => word === words[index])) return words;
  throw new UsageError(
    l10n.t('Missing <path>, which is a separate argument here: {0}', await format(corrected)),
  );
}

function isRequired(spec: ArgumentSpec, options: readonly string[]): boolean {
  const isOptional = spec.optional ?? spec.default;
  return !isOptional || spec.requiredBy?.some((name) => options.includes(name)) === true;
}

/** Whether the words after the address are too few, or leave room for a path and begin with none. */
function lacksPath(
  rest: readonly string[],
  specs: readonly ArgumentSpec[],
  requiredCount: number,
): boolean {
  if (rest.length < requiredCount) return true;

  const [, afterPath] = specs;
  const hasRoom = rest.length < specs.length || afterPath?.variadic === true;
  return hasRoom && !rest[0]?.startsWith('/');
}

/**
 * Corrects a target that is written with its connection, as in `cp prod /a prod/b`. The source's
 * own connection is dropped, and another one becomes a word of its own, if the command takes one.
 * @param words the connection, the path and the target. Any other number of words is left as it is
 */
async function separateTarget(
  words: readonly string[],
  spec: ArgumentSpec,
): Promise<readonly string[]> {
  if (words.length !== 3) return words;

  const [source = '', path = '', typedTarget = ''] = words;
  const [connection, target] = await splitSuffix(typedTarget);
  if (!target) return words;
  if (connection === source) return [source, path, target];
  if (!spec.variadic) return words;

  const isConnection = connection.includes(':') || (await findSavedConnection(connection));
  return isConnection ? [source, path, connection, target] : words;
}

/**
 * `ls -R host/a` prints `/a/b`, which is another znode below the chroot `/a`. Such paths arrive on
 * standard input, or as arguments through `xargs`.
 */
function rejectFullPaths(paths: readonly string[], connection: string, top: string): void {
  if (!paths.some((path) => path === '-' || `${path}/`.startsWith(`${top}/`))) return;
  throw new UsageError(
    l10n.t(
      'The paths could be full paths or relative to {0}. Use {1} without {0}, both here and in the command that lists them.',
      top,
      connection,
    ),
  );
}
