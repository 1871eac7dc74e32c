import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import {
  baseName,
  lineage,
  parentPath,
  ROOT,
  type ZPath,
} from '../../../../../src/domain/znodes/path';
import {
  checkTree,
  type TreeCheckOptions,
} from '../../../../../src/services/health/check/checkTree';
import type { ReadStep, ZkReader } from '../../../../../src/zk/api/client';
import { ZkError } from '../../../../../src/zk/api/errors';
import { RateLimiter } from '../../../../../src/zk/api/rateLimiter';

const ROUND_TRIP_MS = 160;

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Lists the leaves of a tree that has these numbers of children, level by level. */
const listLeaves = (widths: readonly number[], top = '/data'): string[] =>
  widths.reduce(
    (parents, length) =>
      parents.flatMap((parent) => Array.from({ length }, (_, at) => `${parent}/n${at}`)),
    [top],
  );

const listKafka = (root: string): string[] =>
  ['brokers/ids', 'brokers/topics', 'controller_epoch', 'cluster'].map((name) => `${root}/${name}`);

/** Checks a distant tree on a simulated clock, which only round trips and pacing advance. */
async function check(
  leaves: readonly string[],
  budget: TreeCheckOptions['budget'] = {},
  beforeListing?: (path: ZPath, tree: Map<ZPath, string[]>) => void,
) {
  const tree = new Map<ZPath, string[]>([[ROOT, []]]);
  for (const path of leaves.flatMap((leaf) => lineage(leaf as ZPath))) {
    if (tree.has(path)) continue;
    tree.set(path, []);
    tree.get(parentPath(path) ?? ROOT)?.push(baseName(path));
  }

  const leafReads: ZPath[] = [];
  const read = ({ type, path }: ReadStep) => {
    if (type === 'getChildren') beforeListing?.(path, tree);

    const names = tree.get(path);
    if (!names) return undefined;
    if (names.length === 0) leafReads.push(path);

    const stat = { numChildren: names.length, dataLength: 0, ephemeralOwner: 0n, cversion: 0 };
    return { type: type === 'getData' ? 'data' : 'children', names, stat, data: new Uint8Array() };
  };

  const travel = () => new Promise((resolve) => setTimeout(resolve, ROUND_TRIP_MS));
  const readOne = (type: ReadStep['type']) => (path: ZPath) =>
    travel().then(() => read({ type, path }) ?? Promise.reject(new ZkError('NoNode', type, path)));
  const client = {
    getData: readOne('getData'),
    getChildren: readOne('getChildren'),
    exists: (path: ZPath) => travel().then(() => read({ type: 'getData', path })?.stat),
    readMany: (steps: ReadStep[]) => travel().then(() => steps.map(read)),
    getDistanceMs: () => ROUND_TRIP_MS,
  } as unknown as ZkReader;

  const start = Date.now();
  const rateLimiter = new RateLimiter({ perSecond: 'adaptive' });
  const checking = checkTree({
    client,
    rateLimiter,
    now: 0,
    budget: { maxMs: Infinity, ...budget },
  });
  await vi.runAllTimersAsync();
  const repeats = leafReads.length - new Set(leafReads).size;
  return { ...(await checking), size: tree.size, repeats, seconds: (Date.now() - start) / 1000 };
}

it.for<[string, number[]]>([
  ['flat', [50_000]],
  ['wide', [50, 1_000]],
  ['made of small folders', [4_500, 10]],
  ['bushy', [4, 11, 10, 10, 10]],
  ['shaped like Kafka’s topics', [1_000, 1, 24, 1]],
  ['deep', [100, 1, 1, 1, 1, 5, 1, 1, 2, 1, 1, 2, 1, 20]],
])('reads 50,000 znodes once, within the default time, if the tree is %s', async ([, widths]) => {
  const { znodes, size, notChecked, repeats, seconds } = await check(listLeaves(widths));
  expect([znodes, notChecked, repeats]).toEqual([size, [], 0]);
  expect(seconds).toBeLessThan(30);
});

it('finds an application anywhere, wherever the scan stops, if the two budgets cover the tree', async () => {
  const leaves = [
    ...listLeaves([3, 260]),
    ...listLeaves([260], '/data/n0/n1'),
    ...listLeaves([30, 30], '/more'),
  ];
  for (const parent of [
    '/data/n0/n1/n99',
    '/data/n0/n0',
    '/data/n1/n99',
    '/data/n2/n7',
    '/more/n29/n29',
  ]) {
    for (const maxZnodes of [1_100, 1_500, 1_750, 1_820, 1_880, 1_950, 5_000]) {
      const { applications, notChecked } = await check([...leaves, ...listKafka(parent)], {
        maxZnodes,
      });
      const searchGaps = notChecked.filter(({ system }) => system === 'applications');
      expect([applications, searchGaps], `${parent}, ${maxZnodes}`).toEqual([['Kafka'], []]);
    }
  }
});

it.each(['/zz/kafka', '/data/n0/n10'])(
  'finds an application at %s, although most of the tree stays unread',
  async (root) => {
    const result = await check([...listLeaves([10, 600]), ...listKafka(root)], { maxZnodes: 100 });
    expect(result).toMatchObject({ isComplete: false, applications: ['Kafka'] });
  },
);

it('goes on if a postponed parent is deleted, and says if one has become protected', async () => {
  const listed = new Set<string>();
  const result = await check(listLeaves([3, 300]), {}, (path, tree) => {
    if (listed.has(path) && path === '/data/n0') tree.delete(path);
    if (listed.has(path) && path === '/data/n1') throw new ZkError('NoAuth', 'list', path);
    listed.add(path);
  });
  expect(result).toMatchObject({ znodes: result.size + 1 - 200, isComplete: false });
  expect(result.notChecked[0]?.reason).toBe('This connection may not read /data/n1.');
});
