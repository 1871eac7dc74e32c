import { expect, it } from 'vitest';
import { computeDistribution } from '../../../../media/rings/state/distribution';
import { writeHeadline } from '../../../../media/rings/state/headline';
import { pickHighlight } from '../../../../media/rings/state/highlight';
import { KeyPlacer } from '../../../../media/rings/worker/keyPlacer';
import { open, until } from '../../ui/rings/liveRing';

const RANGES = ['80000000-bfffffff', 'c0000000-ffffffff', '0-3fffffff', '40000000-7fffffff'];
const shards = Object.fromEntries(
  RANGES.map((range, i) => [`shard${i + 1}`, { range, state: 'active', replicas: {} }]),
);

/** Lists `length` IDs for each prefix. */
const ids = (length: number, ...prefixes: string[]): string[] =>
  prefixes.flatMap((prefix) => Array.from({ length }, (_, i) => `${prefix}${i}`));

/** Loads IDs into the ring of a Solr collection with four shards. */
async function show(list: string[]) {
  const znodes = { '/collections/shop/state.json': { shop: { shards } } };
  const { latest } = await open('/collections/shop', znodes, { keys: { list } });
  await until(() => expect(latest.keyList?.total).toBeGreaterThan(0));
  const { snapshot, keyList } = latest;
  if (!snapshot || !keyList) throw new Error('The page has no ring.');

  const placer = new KeyPlacer();
  placer.setKeys(keyList);
  const summary = placer.place({
    placement: snapshot.placement,
    after: undefined,
    servers: RANGES.length,
    replicas: 1,
    distinctZones: false,
  });
  const distribution = computeDistribution(snapshot, summary);
  const [headline] = writeHeadline(
    snapshot,
    pickHighlight('load', snapshot, distribution, undefined),
  );
  return {
    headline,
    level: distribution.mostLoaded?.level,
    blamed: summary.hotKeys.map(({ key }) => key),
  };
}

it.each([
  ['one large tenant', [...ids(60, 'acme!'), ...ids(20, 'b!', 'c!')], 'acme!'],
  ['the only tenant', [...ids(60, 'acme!'), ...ids(40, '')], 'acme!'],
  ['the first of two levels', [...ids(30, 'shop!a!', 'shop!b!'), ...ids(9, 'blog!a!')], 'shop!'],
  [
    'the second level, if the first spans shards',
    [...ids(60, 'shop/0!acme!'), ...ids(10, 'shop/0!a!', 'shop/0!b!', 'shop/0!c!')],
    'shop/0!acme!',
  ],
])('names %s', async (_, list, prefix) => {
  const { headline, blamed } = await show(list);
  expect(blamed).toEqual([prefix]);
  expect(headline).toContain(`of ${list.length} keys, because of the prefix “${prefix}”`);
});

const EQUAL = ids(20, 'a!', 'b!', 'c!', 'd!', 'e!');

it.each([
  ['equal tenants', EQUAL],
  ['equal tenants beside a tiny one', [...EQUAL, 'trial!1', 'plain']],
  ['a tenant that spans shards', [...ids(200, 'acme/1!'), ...ids(40, '')]],
  ['IDs without a prefix', ids(5, '')],
])('blames nobody for a shard that is overloaded by %s', async (_, list) => {
  const { headline, level, blamed } = await show(list);
  expect([level, blamed]).toEqual(['over', []]);
  expect(headline).not.toContain('because');
});

it('names a hot document, and not its tenant', async () => {
  expect((await show([...EQUAL, ...Array<string>(200).fill('a!7')])).blamed).toEqual(['a!7']);
});
