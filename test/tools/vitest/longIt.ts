import { it, type TestFunction } from 'vitest';
import { isLong } from './long';

/** Like `it`, but the test exists only in long runs, so `npm test` doesn't count it as skipped. */
export function longIt(title: string, test: TestFunction, timeoutMs?: number): void {
  if (isLong) it(title, test, timeoutMs);
}
