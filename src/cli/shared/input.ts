import { constants, fstatSync } from 'node:fs';

/** The file type of a pipe. Windows reports it too, although `isFIFO` is always false there. */
const S_IFIFO = 0o010000;

/** Whether stdin is a pipe or a file, as opposed to a terminal or /dev/null. */
export function isInputRedirected({ includesSockets = false } = {}): boolean {
  try {
    const input = fstatSync(0);
    const isPipe = (input.mode & constants.S_IFMT) === S_IFIFO;
    // Node.js gives its child processes a socket, whether or not it writes to them.
    return isPipe || input.isFile() || (includesSockets && input.isSocket());
  } catch {
    return false; // On Windows, a process may have no standard input.
  }
}
