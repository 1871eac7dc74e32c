import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { createPlacement } from '../../../../../src/domain/rings/placement/createPlacement';
import type { Options, Server } from '../../../../../src/domain/rings/placement/types';

/** Servers for large rings, which have long unchanged runs between added or removed points. */
const list = (from: number, to: number): Server[] =>
  Array.from({ length: to - from }, (_, i) => ({
    address: `10.0.${(from + i) >> 8}.${from + i}:1`,
  }));

/**
 * Returns a digest of the points and owners. Comparing the typed arrays element by element would
 * take seconds.
 */
function ringOf(
  preset: string,
  before: readonly Server[],
  after?: readonly Server[],
  options: Options = {},
): string {
  const made = createPlacement(preset, before, options);
  if (Array.isArray(made)) throw new Error(JSON.stringify(made));

  const changed = after === undefined ? made : made.withServers(after);
  if (Array.isArray(changed) || changed.lookup.kind !== 'ring') {
    throw new Error(JSON.stringify(changed));
  }

  const { points, ends } = changed.lookup;
  const arrays = [points.hi, points.owners, ends.hi, ends.owners];
  const parts = arrays.map((array) => Buffer.from(array.buffer));
  return createHash('md5').update(Buffer.concat(parts)).digest('hex');
}

const all = list(0, 120);
const changes: Readonly<Record<string, readonly Server[]>> = {
  'a server appended': [...all, ...list(120, 121)],
  'a server prepended': [...list(120, 121), ...all],
  'a server removed': all.filter((_, i) => i !== 60),
  'a server replaced': all.map((server, i) => (i === 60 ? { address: '10.9.9.9:1' } : server)),
  'all servers replaced': list(120, 240),
  'no changes': all,
};

describe.each(['twemproxy-ketama', 'spymemcached-ketama', 'haproxy-consistent', 'uhashring'])(
  'incremental update of a large %s ring',
  (preset) => {
    it.each(Object.keys(changes))('matches a full rebuild with %s', (change) => {
      const after = changes[change] ?? [];
      expect(ringOf(preset, all, after)).toBe(ringOf(preset, after));
    });
  },
);

describe.each([
  ['twemproxy-ketama', {}],
  ['spymemcached-ketama', { format: 'LIBMEMCACHED' }],
])('%s with colliding virtual node names', (preset, options) => {
  const [short, other, long] = ['10.0.0.1', '10.0.0.2:5', '10.0.0.1:11211'].map((address) => ({
    address,
  })) as [Server, Server, Server];

  it.each([
    ['the order is reversed', [short, other, long], [long, other, short]],
    ['nothing changes', [short, other, long], [short, other, long]],
    ['a colliding server is appended', [short, other], [short, other, long]],
    ['a colliding server is prepended', [other, long], [short, other, long]],
  ])('matches a full rebuild when %s', (_, before, after) => {
    expect(ringOf(preset, before, after, options)).toBe(ringOf(preset, after, undefined, options));
  });
});
