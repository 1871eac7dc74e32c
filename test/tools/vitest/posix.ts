import { onlyIf } from './onlyIf';

export const isPosix = process.platform !== 'win32';

/** The options of a test of permission bits, FIFOs, signals or shell scripts. */
export const ON_POSIX = onlyIf(isPosix, 'needs a POSIX system');
