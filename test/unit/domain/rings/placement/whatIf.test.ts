import { describe, expect, it } from 'vitest';
import { isProblems } from '../../../../../src/domain/common/problem';
import { createPlacement } from '../../../../../src/domain/rings/placement/createPlacement';
import { computeMovement } from '../../../../../src/domain/rings/placement/movement';
import type { Placement } from '../../../../../src/domain/rings/placement/placement';
import type { Options, Server } from '../../../../../src/domain/rings/placement/types';
import {
  applyWhatIf,
  isEmptyWhatIf,
  tryWhatIf,
} from '../../../../../src/domain/rings/placement/whatIf';

const SERVERS: Server[] = [1, 2, 3, 4, 5].map((i) => ({
  address: `10.0.0.${i}:11211`,
  zone: i < 3 ? 'east' : 'west',
}));
const NOTHING = { removed: [], added: [] };

function placementOf(preset: string, servers = SERVERS, options: Options = {}): Placement {
  const placement = createPlacement(preset, servers, options);
  if (isProblems(placement)) throw new Error(placement[0]?.message);
  return placement;
}

describe('what-if', () => {
  it('applies removals, additions, drains, weights and zone failures together', () => {
    const servers = applyWhatIf(SERVERS, {
      removed: ['10.0.0.3:11211'],
      added: ['10.0.0.9:11211', '10.0.0.5:11211'],
      drained: ['10.0.0.4:11211'],
      weights: { '10.0.0.5:11211': 3, '10.0.0.9:11211': 2 },
      lostZones: ['east'],
    });
    expect(servers).toEqual([
      { address: '10.0.0.4:11211', zone: 'west', down: true },
      { address: '10.0.0.5:11211', zone: 'west', weight: 3 },
      { address: '10.0.0.9:11211', weight: 2 },
    ]);
  });

  it('treats an empty what-if as no change', () => {
    expect(isEmptyWhatIf(NOTHING)).toBe(true);
    expect(isEmptyWhatIf({ ...NOTHING, drained: [], weights: {}, options: {} })).toBe(true);
    expect(tryWhatIf(placementOf('jump'), NOTHING)).toBeUndefined();
  });

  it('moves only the keys of a drained server', () => {
    const now = placementOf('twemproxy-ketama');
    const after = tryWhatIf(now, { ...NOTHING, drained: ['10.0.0.2:11211'] });
    if (!after || isProblems(after)) throw new Error('no what-if');

    const { moved, losses } = computeMovement(now, after);
    expect(moved).toBeCloseTo(now.shares()[1] ?? 0, 12);
    expect([...losses].filter((loss) => loss > 0)).toHaveLength(1);
  });

  it('gives a joining server a typical weight, unless it has its own', () => {
    const heavy = SERVERS.map((server, i) => ({ ...server, weight: i === 0 ? 200 : 100 }));
    const added = applyWhatIf(heavy, { removed: [], added: ['a:1', 'b:1=1'] }).slice(-2);
    expect(added.map(({ weight }) => weight)).toEqual([100, 1]);
  });

  it('keeps the options only for a preset of the same program', () => {
    const now = placementOf('twemproxy-ketama', SERVERS, { hash: 'md5' });
    const switchTo = (preset: string) => tryWhatIf(now, { ...NOTHING, preset });
    expect(switchTo('twemproxy-modula')).toHaveProperty('options.hash', 'md5');
    expect(switchTo('modulo')).toHaveProperty('options', placementOf('modulo').options);
  });

  it('keeps the options that are not overridden', () => {
    const now = placementOf('dubbo-consistent', SERVERS, {});
    const name = now.preset.virtualNodes ?? '';
    const more = tryWhatIf(now, { ...NOTHING, options: { [name]: 320 } });
    if (!more || isProblems(more)) throw new Error('no what-if');
    expect(more.options).toEqual({ ...now.options, [name]: 320 });
    expect(more.ring?.hi.length).toBe(2 * (now.ring?.hi.length ?? 0));
  });
});

// libmemcached switches to other points once all weights are 1. The real library moved 8,730 keys.
it('gives libmemcached’s servers new points when the only heavy one is removed', () => {
  const servers = SERVERS.map(({ address }, i) => ({ address, weight: i === 4 ? 4 : 1 }));
  const before = placementOf('libmemcached-ketama', servers);
  const after = tryWhatIf(before, { ...NOTHING, removed: ['10.0.0.5:11211'] });
  if (!after || isProblems(after)) throw new Error('The what-if has no placement.');

  const keys = Array.from({ length: 10_000 }, (_, i) => Buffer.from(`user:${i}`));
  expect(keys.filter((key) => before.ownerOf(key) !== after.ownerOf(key))).toHaveLength(8_730);
});
