/**
 * These tests check the partition or bucket of a key, independent of any server
 * assignment.
 */

import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random';
import { parseMembers } from '../../../src/domain/rings/discovery/parse';
import { createPlacement } from '../../../src/domain/rings/placement/createPlacement';
import type { Placement } from '../../../src/domain/rings/placement/placement';
import type { Options } from '../../../src/domain/rings/placement/types';
import { decideRingState } from '../../../src/domain/rings/ringState';
import { ROOT } from '../../../src/domain/znodes/path';
import { askJvm, askLibrdkafka, askPython } from '../../tools/placement/libraries';
import { byteKeys, SEED, servers, textKeys } from './samples';

const random = new Random(SEED);
const bytes = byteKeys(random);
const keys = [...bytes, ...textKeys(random)];

function placement(preset: string, options: Options = {}, count = 0): Placement {
  const made = createPlacement(preset, servers(random, count), options);
  if (Array.isArray(made)) throw new Error(JSON.stringify(made));
  return made;
}

function assertUnchanged(ours: (key: Uint8Array) => unknown, real: readonly unknown[]): void {
  expect(real.length).toBe(keys.length);
  const wrong = keys.flatMap((key, i) => {
    const value = ours(key);
    return value === real[i]
      ? []
      : [`${key.toString('hex')}: ${String(real[i])}, we say ${String(value)}`];
  });
  expect(wrong.slice(0, 3), `repeat with ZKW_SEED=${SEED}`).toEqual([]);
}

const option = (partitioner: string): Options => ({ partitioner });

const PARTITIONS = [1, 2, 12, 50, 1000];

test.each([
  ['kafka-python', 'kafka-murmur2', {}, askPython, 'kafka'],
  ['librdkafka like Java', 'kafka-murmur2', {}, askLibrdkafka, 'murmur2'],
  ['librdkafka', 'librdkafka-consistent', option('consistent'), askLibrdkafka, 'consistent'],
  ['librdkafka with murmur2', 'librdkafka-consistent', option('murmur2'), askLibrdkafka, 'murmur2'],
  ['librdkafka with FNV', 'librdkafka-consistent', option('fnv1a'), askLibrdkafka, 'fnv1a'],
])('matches the partitions chosen by %s', async (_, preset, options, ask, name) => {
  const cases = PARTITIONS.map((count) => ({ settings: [name, String(count)], servers: [] }));
  const real = await ask(keys, cases);
  PARTITIONS.forEach((partitions, i) => {
    const ours = placement(preset, { ...options, partitions });
    assertUnchanged((key) => ours.explain(key).cell, (real[i] ?? []).map(Number));
  });
});

test("matches the buckets of Guava's consistentHash", async () => {
  const cases = ['murmur3_128', 'murmur3_32', 'md5', 'crc32'].flatMap((hash) =>
    [1, 2, 25, 1000].map((count) => ({ hash, count })),
  );
  const real = await askJvm(
    keys,
    cases.map(({ hash, count }) => ({
      settings: ['guava-bucket', hash, String(count)],
      servers: [],
    })),
  );
  cases.forEach(({ hash, count }, i) => {
    const ours = placement('guava-consistent-hash', { hash }, count);
    assertUnchanged((key) => ours.ownerOf(key), (real[i] ?? []).map(Number));
  });
});

test('states the order in which Guava gives a znode’s children the same keys', async () => {
  const stated = Array.from({ length: 50 }, (_, i) => `10.0.0.${i + 1}:11211`);
  const asText = stated.toSorted();
  const kind = 'addressNames';
  const preset = 'guava-consistent-hash';
  const { members } = parseMembers(kind, {
    path: ROOT,
    children: asText.map((name) => ({ name })),
  });
  const state = decideRingState({ kind, members }, { preset, options: {} });
  expect(state.kind).toBe('hypothetical');
  expect(state.reason).toContain('by name, with 9 before 10');
  const [buckets = []] = await askJvm(keys, [
    { settings: ['guava-bucket', 'murmur3_128', '50'], servers: [] },
  ]);
  const ownersIn = (list: string[]) => buckets.map((bucket) => list[Number(bucket)]);
  const ours = createPlacement(preset, members);
  if (Array.isArray(ours)) throw new Error(JSON.stringify(ours));
  assertUnchanged((key) => members[ours.ownerOf(key)]?.address, ownersIn(stated));
  expect(ownersIn(asText)).not.toEqual(ownersIn(stated));
});
