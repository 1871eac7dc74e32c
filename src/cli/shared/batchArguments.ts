/**
 * Notices when cmd.exe has changed the arguments of `zkw.cmd`. PowerShell quotes only arguments with a
 * space, so cmd.exe drops each `^`, expands `%NAME%`, and takes `&`, `|`, `<` and `>` for operators.
 * We refuse to run then. Restoring the arguments would be wrong for a caller that meant that syntax.
 */

import { BATCH_LAUNCHER } from '../../domain/common/batchLauncher';

/** How Windows starts a batch file for another program: `cmd.exe /c ""C:\…\zkw.cmd" ARGUMENTS"`. */
const STARTED_BY_PROGRAM = /^[^/]*\/c ""[^"]*\\zkw\.cmd"(.*)$/is;
/** How that cmd.exe starts the left side of a pipe. The rest of the line is gone by then. */
const STARTED_IN_PIPE = /^[^/]*\/S \/D \/c" "[^"]*\\zkw\.cmd"/i;
/** An argument in quotes, or else up to the next space. */
const WORD = /"((?:\\.|[^"\\])*)"(?=[ \t]|$)|[^ \t]+/gs;

export type BatchArguments =
  | { readonly kind: 'intact'; readonly args: readonly string[] }
  /** `isOwnShell` means that cmd.exe was started only for us, and isn't the user's terminal. */
  | { readonly kind: 'changed'; readonly isOwnShell: boolean };

/** @param line the command line of cmd.exe, or undefined if `zkw.cmd` didn't start us */
export function checkBatchArguments(
  argv: readonly string[],
  line: string | undefined,
): BatchArguments {
  if (line === undefined) return { kind: 'intact', args: argv };

  const args = argv.slice(0, -1);
  const isComplete = argv.at(-1) === BATCH_LAUNCHER.lastArgument;
  const [, given] = STARTED_BY_PROGRAM.exec(line) ?? [];
  if (STARTED_IN_PIPE.test(line) || (given !== undefined && !(isComplete && spells(given, args)))) {
    return { kind: 'changed', isOwnShell: true };
  }

  return isComplete ? { kind: 'intact', args } : { kind: 'changed', isOwnShell: false };
}

/**
 * Whether the arguments are the words of a command line. Backslashes are ignored, since some only escape
 * a quote. A quote inside a word counts, so JSON whose quotes were dropped doesn't match.
 */
function spells(given: string, args: readonly string[]): boolean {
  const words = [...given.replace(/"$/, '').matchAll(WORD)].map(([word, quoted]) => quoted ?? word);
  const describe = (texts: readonly string[]): string =>
    JSON.stringify(texts.map((text) => text.replaceAll('\\', '')));
  return describe(words) === describe(args);
}
