// @ts-check

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { compileFunction } from 'node:vm';

/** Stands in for the VS Code API while a file only declares its tests. @type {any} */
const anything = new Proxy(function () {}, {
  get: (_, name) => {
    if (name === Symbol.toPrimitive) return () => '';
    return /path$/i.test(String(name)) ? '' : anything;
  },
  getPrototypeOf: () => anything,
  apply: () => anything,
  construct: () => anything,
});

/**
 * Counts the tests in a bundle from test/host, for a machine that can't start VS Code.
 * @param {string} file
 */
export function countHostTests(file) {
  let count = 0;
  const scope = {
    describe: (/** @type {string} */ _, /** @type {() => void} */ body) => body.call(anything),
    it: () => {
      count++;
      return anything;
    },
    before: anything,
    after: anything,
    beforeEach: anything,
    afterEach: anything,
    require: (/** @type {string} */ id) => (id === 'vscode' ? anything : createRequire(file)(id)),
    module: {},
    __filename: file,
    __dirname: dirname(file),
  };
  compileFunction(readFileSync(file, 'utf8'), Object.keys(scope))(...Object.values(scope));
  return count;
}
