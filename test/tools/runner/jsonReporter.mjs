// @ts-check

import { experimental_getRunnerTask as getTask, JsonReporter } from 'vitest/node';

/**
 * Vitest's JSON reporter, plus the errors of `beforeAll` and `afterAll` hooks in a `describe`.
 * Vitest leaves them out, so a failed setup would show as failed tests without a reason.
 */
export default class HookErrorReporter extends JsonReporter {
  constructor() {
    super({});
  }

  /** @override @param {readonly import('vitest/node').TestModule[]} modules */
  onTestRunEnd(modules) {
    for (const module of modules) {
      for (const test of module.children.allTests('failed')) {
        for (const error of getTask(test).result?.errors ?? []) {
          error.stack = describeFailure(error);
        }
      }

      const errors = [...module.children.allSuites()].flatMap((suite) =>
        suite.errors().map((error) => `A hook of "${suite.name}": ${describeFailure(error)}`),
      );
      const { result } = getTask(module);
      if (errors.length === 0 || !result) continue;

      const messages = [...module.errors().map(({ message }) => message), ...errors];
      result.errors = [{ name: 'Error', message: messages.join('\n') }];
    }

    return super.onTestRunEnd(modules);
  }
}

/**
 * Returns an error's stack with its causes. For a timeout, Vitest's stack has a placeholder instead
 * of the message.
 * @param {import('vitest').TestError} error
 * @returns {string}
 */
function describeFailure({ message, stack = message, cause }) {
  const text = stack.replace('STACK_TRACE_ERROR', () => message);
  return cause?.message ? `${text}\nCaused by ${describeFailure(cause)}` : text;
}
