import { lstat } from 'node:fs/promises';
import { delimiter, extname, isAbsolute, resolve } from 'node:path';
import { codeOf, errorWithCode } from '../../base/assert';
import * as l10n from '../../base/l10n';
import { UserError } from '../../base/userError';

export type Variables = Readonly<Record<string, string | undefined>>;

const BATCH_FILE = /\.(?:bat|cmd)$/i;
const WINDOWS_PATH = /[\\/:]/;

/** Returns the absolute `PATH` entries. Relative ones would resolve inside the user's repository. */
export function getPathFolders(variables: Variables): string[] {
  // Windows calls it `Path`, and a worker thread's copy of the environment is case-sensitive.
  const folders = (variables['PATH'] ?? variables['Path'] ?? '').split(delimiter);
  return folders.map((folder) => folder.replace(/^"(.*)"$/, '$1')).filter(isAbsolute);
}

/**
 * Returns what to pass to `spawn` for a program. Windows looks for a bare name in the current folder
 * first, so there it is resolved through `PATH` only. Other systems already do that.
 * @throws an ENOENT error if Windows has no such program on `PATH`; UserError for a batch file
 */
export async function findProgram(name: string, platform = process.platform): Promise<string> {
  if (platform === 'win32' && BATCH_FILE.test(name)) {
    throw new UserError(l10n.t('{0} is a batch file. Put cmd /c in front of it.', name));
  }

  if (platform !== 'win32' || WINDOWS_PATH.test(name)) return name;
  return findWindowsFile(name, ['.com', '.exe']);
}

/** The arguments of `spawn` for a command. */
interface Command {
  readonly program: string;
  readonly args: readonly string[];
  readonly options?: { readonly windowsVerbatimArguments: true };
}

/**
 * Like `findProgram`, but also accepts a batch file on Windows, such as `npm` or `.\gradlew`.
 * @throws UserError if cmd.exe, which runs batch files, would change one of the words
 */
export async function prepareCommand(
  [name = '', ...args]: readonly string[],
  platform = process.platform,
): Promise<Command> {
  if (platform !== 'win32') return { program: name, args };

  const file = await findWindowsFile(name, ['.com', '.exe', '.bat', '.cmd']);
  if (!BATCH_FILE.test(file)) return { program: file, args };

  const line = [file, ...args].map(quoteForBatchFile).join(' ');
  return {
    program: await findProgram('cmd', platform),
    args: ['/d', '/v:off', '/s', '/c', `"${line}"`],
    options: { windowsVerbatimArguments: true },
  };
}

/** Plain words stay unquoted, because a batch file that compares `%1` would see the quotes. */
function quoteForBatchFile(word: string): string {
  if (/["%\r\n]/.test(word)) {
    throw new UserError(
      l10n.t('a batch file can’t be given a double quote, a percent sign or a line break'),
    );
  }

  // The program that the batch file starts would take a final backslash for an escaped quote.
  return /^[\w.:/\\@+-]+$/.test(word) ? word : `"${word.replace(/\\+$/, '$&$&')}"`;
}

/** Tries each extension, in the folders of `PATH` unless the name is a path itself. */
async function findWindowsFile(name: string, extensions: readonly string[]): Promise<string> {
  const hasExtension = extensions.includes(extname(name).toLowerCase());
  const files = hasExtension ? [name] : extensions.map((extension) => name + extension);
  const folders = WINDOWS_PATH.test(name) ? ['.'] : getPathFolders(process.env);
  for (const path of folders.flatMap((folder) => files.map((file) => resolve(folder, file)))) {
    // `stat` fails on the aliases of Microsoft Store apps.
    const found = await lstat(path).catch(() => undefined);
    if (found?.isDirectory() === false) return path;
  }

  throw commandNotFoundError(name);
}

/** Whether a program failed to start because it was not found. */
export const isCommandMissing = (error: unknown): boolean => codeOf(error) === 'ENOENT';

/** Creates an ENOENT error that tells the user how to fix a missing command. */
export function commandNotFoundError(command = ''): Error {
  const message = l10n.t(
    'The command {0} was not found. Install it or add it to PATH, then restart VS Code or your terminal.',
    command,
  );
  return errorWithCode('ENOENT', message);
}
