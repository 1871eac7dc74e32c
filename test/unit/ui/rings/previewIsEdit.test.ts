import { expect, it } from 'vitest';
import { assessHeadroomSync } from '../../../../src/domain/rings/headroom/verdict';
import { toTraffic } from '../../../../src/domain/rings/keys/countedKeys';
import type { Placement } from '../../../../src/domain/rings/placement/placement';
import { extendWhatIf } from '../../../../src/domain/rings/placement/whatIf';
import { draftEdit } from '../../../../src/domain/rings/proxies/edit/editPool';
import { effort, randomSeed } from '../../../tools/vitest/long';
import { overload, writeRemedy } from '../../domain/rings/headroom/followRemedy';
import {
  generateAddresses,
  generateChange,
  generatePool,
  placePool,
  previewOnPage,
  readPool,
  varyMethod,
  writeChange,
} from '../../domain/rings/seededPools';

const SEED = randomSeed();
const KEYS = Array.from({ length: 300 }, (_, i) =>
  Buffer.from(`/k/${((i * 2_654_435_761) >>> 0).toString(36)}`),
);

const listSeeds = (count: number): number[] => Array.from({ length: count }, (_, i) => SEED + i);
const listOwners = (placement: Placement) =>
  KEYS.map((key) => placement.servers[placement.ownerOf(key)]?.address);

it(`previews the pool that Edit File… writes (ZKW_SEED=${SEED})`, () => {
  for (const seed of listSeeds(effort(24, 1_000))) {
    const pool = generatePool(seed);
    const source = varyMethod(pool);
    const whatIf = generateChange(pool, generateAddresses(pool, seed, 2));
    const text = writeChange(source, whatIf);
    const written = placePool(readPool({ ...source, text }));
    const context = `seed ${seed}: ${JSON.stringify(whatIf)}\n${text}`;
    expect(listOwners(previewOnPage(source, whatIf).after), context).toEqual(listOwners(written));
  }
});

it(`says “Yes” to a fix that was found after a removal (ZKW_SEED=${SEED})`, () => {
  let fixes = 0;
  for (const seed of listSeeds(effort(6, 120))) {
    const pool = generatePool(seed);
    const { source } = pool;
    const { log, rates } = overload(seed, pool);
    const judge = (placement: Placement) => {
      const question = { rates, failover: 'certain' } as const;
      const answer = assessHeadroomSync(placement, question, toTraffic(log.keys), log);
      return 'reason' in answer ? expect.unreachable(answer.reason) : answer;
    };

    const removal = { removed: [readPool(source).servers[0]?.address ?? ''], added: [] };
    const { remedy } = judge(previewOnPage(source, removal).after);
    if (remedy?.kind !== 'change') continue;

    fixes++;
    const fixed = extendWhatIf(removal, remedy.whatIf);
    expect(judge(previewOnPage(source, fixed).after).level, `seed ${seed}`).toBe('enough');
    // In HAProxy, IDs decide, so the real addresses change nothing.
    if (pool.program !== 'HAProxy') continue;

    const text = writeRemedy(pool, fixed, generateAddresses(pool, 1, fixed.added.length));
    expect(judge(placePool(readPool({ ...source, text }))).level, `seed ${seed}`).toBe('enough');
  }

  expect(fixes).toBeGreaterThan(2);
});

const TWEMPROXY = {
  text: 'web:\n  listen: a:1\n  servers:\n   - a:1:1 cache1\n   - b:1:1 cache2\n   - c:1:1 cache3\n',
  file: 'nutcracker.yml',
  pool: 'web',
};

it('gives a replacement a row of its own, although it takes the old server’s name', () => {
  const { servers } = previewOnPage(TWEMPROXY, { removed: ['cache1'], added: ['d:1', 'e:1'] });
  expect(servers.map(({ address, label, change }) => [address, label, change])).toEqual([
    ['cache1', 'cache1', 'removed'],
    ['cache2', 'cache2', undefined],
    ['cache3', 'cache3', undefined],
    ['d:1', 'd:1 (cache1)', 'added'],
    ['e:1', 'e:1 (cache4)', 'added'],
  ]);
});

it('suggests the name that was typed with a new server', () => {
  const text = writeChange(TWEMPROXY, { removed: [], added: ['d:1=1'] });
  expect(text).toContain('d:1:1 cache4');
  const whatIf = { removed: [], added: ['d:1:1 delta'] };
  expect(draftEdit(TWEMPROXY, whatIf).newServers.suggestNames()).toEqual(['delta']);
  expect(previewOnPage(TWEMPROXY, whatIf).after.servers.at(-1)?.name).toBe('delta');
});

it.each(['d:1', 'cache1'])('lets the replacement fail, as %s', (name) => {
  const whatIf = { removed: ['cache1'], added: ['d:1'], failed: [name] };
  const { after, afterView } = previewOnPage(TWEMPROXY, whatIf);
  expect(after.members.map(({ server }) => server.address)).toEqual(['b:1', 'c:1']);
  expect(afterView?.hasFailed).toBe(true);
});
