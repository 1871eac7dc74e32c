/** A test that remembers why it was skipped, so that the report can say so. */
export type HostTest = Mocha.Test & { skipReason?: string };

/**
 * Returns `it` for a test that applies only to some systems. Elsewhere, the test is skipped, and the
 * summary gives the reason.
 */
export function onlyIf(condition: boolean, skipReason: string) {
  return (title: string, body: Mocha.AsyncFunc): HostTest =>
    condition ? it(title, body) : Object.assign(it(title), { skipReason });
}
