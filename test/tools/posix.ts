import { it } from 'vitest';

export const isPosix = process.platform !== 'win32';

/** Defines a test of permission bits, FIFOs, signals or shell scripts, which Windows doesn't have. */
export const itOnPosix = it.runIf(isPosix);
