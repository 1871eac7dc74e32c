import { expect, it } from 'vitest';
import { bytes, path } from '../../../../integration/engineSupport';
import { useSandbox } from './sandbox';

const race = useSandbox();

it('scans many roots at once, and lists them in the given order', async () => {
  const roots = Array.from({ length: 40 }, (_, i) => `/r${10 + i}`);
  await Promise.all(roots.map((root) => race.theirs.create(path(root), bytes(''))));
  await race.theirs.create(path('/r10/child'), bytes(''));
  const { client } = race.ours;
  const getAcl = client.getAcl.bind(client);
  let inFlight = 0;
  let most = 0;
  client.getAcl = (...args) => {
    most = Math.max(most, ++inFlight);
    return getAcl(...args).finally(() => inFlight--);
  };

  const { levels, missing, counts } = await race.ours.scan('/r00', ...roots);

  expect(levels.map((level) => level.map((znode) => znode.path))).toEqual([roots, ['/r10/child']]);
  expect(missing).toEqual(['/r00']);
  expect(counts).toMatchObject({ znodes: 41, depth: 2 });
  expect(most).toBeGreaterThan(2);
});
