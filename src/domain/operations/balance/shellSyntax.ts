// We split a user's command into words without a shell. This finds the text that a shell would have
// split or filled in differently, which would otherwise run with the wrong arguments.

const QUOTED = /'[^']*'|"[^"]*"/g;
/** A path with a drive, a leading dot or a server, such as `C:\logs\*.log` or `\\files\zk`. */
const WINDOWS_PATH = /(?<=^|[\s"=])(?:[a-z]:|\.\.?|\\)\\[^\s'"]*/gi;

/** Operators, comments and escapes. A backslash before a name separates folders, as in `bin\zk`. */
const SPECIAL_OUTSIDE_QUOTES = /[&|;<>()\n]+|(?<=^|\s)#|\$['"]|\\[^\p{L}\d_{]/u;
/** Variables, substitutions, and the escapes that also work in double quotes (POSIX §2.2.3). */
const SPECIAL_OUTSIDE_SINGLE_QUOTES = /\$(?:\w+|[{([@*#?!$-])|`|\\["$`\\\n]/;

/**
 * Returns the first syntax of a POSIX shell that is more than spaces and quotes, such as `&&`, `$HOME`
 * or `\"`. Wildcards and `~` don't count, since `ssh` or the server's shell expands them.
 */
export function findShellSyntax(command: string): string | undefined {
  // A path's final backslash stays, because it would escape the quote or space after it.
  const text = command.trim().replace(WINDOWS_PATH, (path) => path.replace(/\\(?!$)/g, '/'));
  const expanded = text.replace(QUOTED, (quoted) => (quoted.startsWith('"') ? quoted : "''"));
  const unquoted = text.replace(QUOTED, (quoted) => quoted.charAt(0).repeat(2));
  return (
    SPECIAL_OUTSIDE_SINGLE_QUOTES.exec(expanded) ?? SPECIAL_OUTSIDE_QUOTES.exec(unquoted)
  )?.[0];
}
