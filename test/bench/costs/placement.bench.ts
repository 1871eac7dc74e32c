import { expect, it } from 'vitest';
import type * as Ours from '../../../src/domain/rings/placement/createPlacement';
import { ensureHashRing } from '../../tools/placement/hashRing.mjs';
import { cpuMs } from '../../tools/vitest/cpuTime';
import { inTurns, record } from '../measure';
import { importBundled } from './bundle';

const SERVERS = Array.from({ length: 1_000 }, (_, i) => `10.0.${i >> 8}.${i & 255}:11212`);
const KEYS = Array.from({ length: 100_000 }, (_, i) => `session:${i * 7919}:profile`);

it('builds a ring and places keys, with the same result as npm’s hashring', async () => {
  const [{ createPlacement }, HashRing] = await Promise.all([
    importBundled<typeof Ours>('domain/rings/placement/createPlacement'),
    ensureHashRing(),
  ]);
  const members = SERVERS.map((address) => ({ address }));
  const buildOurs = () => createPlacement('hashring-npm', members, {});
  const builds = await inTurns(5, {
    ours: () => cpuMs(buildOurs),
    theirs: () => cpuMs(() => new HashRing(SERVERS)),
  });
  const peer = { against: 'npm hashring', unit: 'ms CPU' };
  record({ ...peer, ...builds, what: 'build a ring of 1,000 servers', target: 0.2 });

  const placement = buildOurs();
  if (Array.isArray(placement)) throw new Error(JSON.stringify(placement));

  // No key repeats, so the library is faster without its cache.
  const ring = Object.assign(new HashRing(SERVERS), { cache: { get() {}, set() {} } });
  const placeOurs = () => KEYS.map((key) => SERVERS[placement.ownerOf(Buffer.from(key))]);
  const placeTheirs = () => KEYS.map((key) => ring.get(key));
  expect(placeOurs()).toEqual(placeTheirs());
  const lookups = await inTurns(5, {
    ours: () => cpuMs(placeOurs),
    theirs: () => cpuMs(placeTheirs),
  });
  record({ ...peer, ...lookups, what: 'place 100,000 keys on it', target: 0.2 });
});
