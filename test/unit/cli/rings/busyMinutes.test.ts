/** A busy log's minutes are sampled. Neither the advice nor the hot keys may depend on the sample's luck. */

import { expect, it } from 'vitest';
import { Random } from '../../../../src/base/random';
import { toTraffic } from '../../../../src/domain/rings/keys/countedKeys';
import { KeyCounter } from '../../../../src/domain/rings/keys/keyCounter';
import { KeyTally } from '../../../../src/domain/rings/keys/keyTally';
import { MinuteTally } from '../../../../src/domain/rings/keys/minuteTally';
import { PackedKey } from '../../../../src/domain/rings/keys/packedKey';
import { findHotKeys } from '../../../../src/domain/rings/placement/traffic';
import { effort, randomSeed } from '../../../tools/vitest/long';
import { place } from '../../domain/rings/placement/place';
import { ask, clockAt, nginx, nginxLine, times } from './askHeadroom';

const SEED = randomSeed();
const SERVERS = effort(40, 200);

/** Returns a minute in which every request has a key of its own. */
const spreadMinute = (random: Random, requests: number, minute: number): string[] =>
  times(requests, () => nginxLine(`/${random.uuid()}`, minute));

it(`needs about as many servers for a busy minute as for its keys alone (ZKW_SEED=${SEED})`, async () => {
  const random = new Random(SEED);
  const busy = spreadMinute(random, 975 * SERVERS, 0);
  // A log of one minute has no minutes to judge, and is small enough to be counted in full.
  const askFor = (log: string[]) => ask(nginx(SERVERS), 16.25 * SERVERS, log, '--capacity', '24');
  const exact = await askFor(busy);
  const byMinute = await askFor([...busy, ...spreadMinute(random, 10, 1)]);
  const needed = exact.serversToAdd ?? NaN;
  expect(needed).toBeGreaterThan(0);
  expect(Math.abs((byMinute.serversToAdd ?? NaN) - needed)).toBeLessThanOrEqual(2);
});

it('keeps as many keys for each server of a large pool, in a minute and in the whole log', () => {
  const servers = times(300, (i) => ({ address: `10.0.${i >> 8}.${i & 255}:80` }));
  const counter = new KeyCounter(place('nginx-consistent', servers));
  const distinct = 200_000;
  const line = { count: 1, minute: '12:00', isKeyless: false, server: undefined };
  for (let i = 0; i < distinct; i++) counter.add({ ...line, key: `/${i}` });

  const { keys, minutes } = counter.finish();
  expect([keys.counts.length, minutes?.kept[0]?.counts.length]).toEqual([distinct, distinct]);
});

it('gives up the mildest minutes, and not their keys, when the memory is full', () => {
  const budget = 20_000;
  const tally = new MinuteTally([1, 1], budget);
  const key = new PackedKey();
  const addKeys = (minute: number, keys: number, group: number, count = 1): void => {
    for (let i = 0; i < keys; i++) {
      tally.add(clockAt(minute), key.set(`/${group}/${i}`), count, group);
    }
  };

  for (let minute = 0; minute < 60; minute++) {
    for (const group of [0, 1]) addKeys(minute, minute === 5 ? 1_200 : 1_000, group);
    if (minute === 11) addKeys(minute, 1, 0, 50);
    if (minute === 17) addKeys(minute, 300, 1);
  }

  const kept = tally.finish()?.kept ?? [];
  expect(kept.reduce((sum, { counts }) => sum + counts.length, 0)).toBeLessThanOrEqual(budget);
  expect(kept.filter(({ isSample }) => isSample)).toEqual([]);
  // These are the busiest minute, the one with the hottest key, and the worst of one server.
  expect(kept.map(({ name }) => name)).toEqual(expect.arrayContaining([5, 11, 17].map(clockAt)));
});

it(`calls no key hot because it stands for others in a sample (ZKW_SEED=${SEED})`, () => {
  const random = new Random(SEED);
  const servers = times(100, (i) => ({ address: `10.0.0.${i + 1}:80` }));
  const placement = place('nginx-consistent', servers);
  const requests = [...times(400, () => '/sale'), ...times(20_000, () => `/${random.uuid()}`)];
  const tally = new KeyTally(1_024);
  const totals = new Float64Array(servers.length);
  for (const key of requests) {
    const owner = tally.add(new PackedKey().set(key), 1, (bytes) => placement.ownerOf(bytes));
    totals[owner] = (totals[owner] ?? 0) + 1;
  }

  const traffic = toTraffic(tally.finish(totals, 0));
  const hot = findHotKeys(
    placement,
    traffic,
    (index) => placement.ownerOf(traffic.bytesAt(index)),
    totals.map((total) => total / requests.length),
    servers.map(() => 1 / servers.length),
  );
  expect(hot.map(({ index }) => Buffer.from(traffic.bytesAt(index)).toString())).toEqual(['/sale']);
});
