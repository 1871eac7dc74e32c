import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

// A tag can be moved to other code, which would then build or publish the release.
it.each(['ci', 'nightly', 'release'])('pins every action of %s.yml to a commit', (name) => {
  const text = readFileSync(`.github/workflows/${name}.yml`, 'utf8');
  const actions = text.match(/(?<=uses: )\w.*/g);
  expect(actions?.filter((action) => !/@[\da-f]{40} # v[\d.]+$/.test(action))).toEqual([]);
});
