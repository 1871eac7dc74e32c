// @ts-check

import { matchesGlob, relative } from 'node:path';
import { defineConfig } from 'vitest/config';
import { BaseSequencer } from 'vitest/node';
import { unit } from '../../vitest.config.mjs';
import { AREAS } from './areas.mjs';
import { warmPool } from './warmPool.mjs';

const { tests = [] } = AREAS[process.env['ZKW_AREA'] ?? ''] ?? {};
const include = tests.map((glob) => `test/unit/${glob}.test.ts`);

class ListedOrder extends BaseSequencer {
  /** @override @param {import('vitest/node').TestSpecification[]} files */
  sort(files) {
    /** @param {{ moduleId: string }} file */
    const rank = ({ moduleId }) =>
      include.findIndex((glob) => matchesGlob(relative(unit.test.root, moduleId), glob));
    return Promise.resolve(files.toSorted((a, b) => rank(a) - rank(b)));
  }
}

/** The unit tests of one area. */
export default defineConfig({
  plugins: [warmPool],
  test: {
    ...unit.test,
    include,
    sequence: { sequencer: ListedOrder },
  },
});
