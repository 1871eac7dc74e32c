import type { TestOptions } from 'vitest';

declare module 'vitest' {
  interface TaskMeta {
    skipReason?: string;
  }
}

/**
 * Returns the options of a test or suite that applies only to some systems. Elsewhere, it is
 * skipped, and the summary gives the reason. For a missing program, see `programs/programs.mjs`.
 */
export const onlyIf = (condition: boolean, skipReason: string): TestOptions =>
  condition ? {} : { skip: true, meta: { skipReason } };
