import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { computeDistribution } from '../../../../media/rings/state/distribution';
import { KeyPlacer } from '../../../../media/rings/worker/keyPlacer';
import { isUp, nameOf } from '../../../../src/domain/rings/placement/members';
import type { Options, Server } from '../../../../src/domain/rings/placement/types';
import { EMPTY_WHAT_IF, type WhatIf } from '../../../../src/domain/rings/placement/whatIf';
import { computeRing } from '../../../../src/ui/rings/compute';
import { INITIAL_MEMBERSHIP_STATE, toListedMembers } from '../../../../src/ui/rings/memberWatcher';
import { buildSnapshot } from '../../../../src/ui/rings/snapshot';
import { longIt } from '../../../tools/vitest/longIt';
import { ok, servers } from '../../domain/rings/placement/place';

interface Ring {
  readonly preset: string;
  readonly options?: Options;
  readonly pool?: readonly Server[];
  /** Whether the servers are a plain list, and not a program's pool. */
  readonly isList?: boolean;
  readonly keys?: number;
  readonly hasRepeats?: boolean;
}

/** Takes a ring through the host and the worker, and returns what the page shows. */
function show(ring: Ring, changes: Partial<WhatIf> = {}) {
  const { preset, options = {}, pool = servers(5), isList, keys = 0, hasRepeats } = ring;
  const members = toListedMembers(pool);
  const settings = {
    members: { servers: pool },
    preset,
    options,
    whatIf: { ...EMPTY_WHAT_IF, ...changes },
  };
  const membership = {
    ...INITIAL_MEMBERSHIP_STATE,
    members,
    ...(!isList && { program: { preset, options } }),
  };
  const result = ok(computeRing({ ...settings, members }));
  const rest = { version: 1, canKeepWhatIf: false, errors: [], remarks: [], note: '', events: [] };
  const snapshot = buildSnapshot(
    { ...rest, settings, membership, result },
    { connections: { find: () => undefined } },
  );
  const placer = new KeyPlacer();
  if (keys > 0) {
    const requests = hasRepeats ? new Float64Array(keys).map((_, i) => 1 + (i % 7)) : undefined;
    const list = { type: 'keyList', label: '', message: '', total: keys } as const;
    placer.setKeys({ ...list, keys: { pattern: `user:{1..${keys}}` }, requests });
  }

  const summary = placer.place({
    placement: snapshot.placement,
    after: snapshot.placementAfter,
    servers: snapshot.servers.length,
    replicas: 1,
    distinctZones: false,
  });
  const { mostLoaded, moved = NaN } = computeDistribution(snapshot, summary);
  const compared = snapshot.compared.map(({ id }) => id);
  const compare = (presets = compared) => [...placer.compare(presets)];
  return { peak: mostLoaded?.ratio ?? NaN, moved, placer, compared, compare, snapshot, summary };
}

function expectFixToAgree(ring: Ring) {
  const table = show(ring);
  const fix = table.placer.findFix();
  if (!fix) return undefined;

  const preview = show(ring, fix.whatIf);
  expect(fix.before).toBeCloseTo(table.peak, 9);
  expect(fix.after).toBeCloseTo(preview.peak, 9);
  expect(fix.moved).toBeCloseTo(preview.moved, 9);
  expect(preview.compare([ring.preset])[0]?.peak).toBeCloseTo(preview.peak, 9);
  return fix;
}

function expectComparisonToAgree(ring: Ring): void {
  const table = show(ring);
  const [own, ...others] = table.compare();
  const removed = (ring.pool ?? servers(5)).filter(isUp).map(nameOf).slice(-1);
  expect(own?.peak).toBeCloseTo(table.peak, 9);
  expect(own?.leaveMoves).toBeCloseTo(show(ring, { removed }).moved, 9);
  expect(own?.joinMoves).toBeCloseTo(show(ring, { added: ['192.0.2.254:11211'] }).moved, 9);
  for (const { preset, peak, switchMoves } of others.filter(({ options }) => options)) {
    const preview = show(ring, { preset });
    expect(peak, preset).toBeCloseTo(preview.peak, 9);
    expect(switchMoves?.toFixed(9) ?? 'NaN', preset).toBe(preview.moved.toFixed(9));
  }
}

it('does not claim that nothing moves while the worker is still placing the keys', () => {
  const ring = { preset: 'nginx-consistent', keys: 100 };
  const { snapshot, moved } = show(ring, { removed: servers(1).map(nameOf) });
  expect(moved).toBeGreaterThan(0);
  expect(computeDistribution(snapshot, show(ring).summary).moved).toBeUndefined();
});

describe('the table, the fix and the comparison agree', () => {
  const placements: Ring[] = [
    { preset: 'twemproxy-ketama', options: { hash: 'md5' } },
    { preset: 'haproxy-consistent' },
    { preset: 'nginx-consistent' },
    { preset: 'dubbo-consistent', options: { 'hash.nodes': 4 } },
    { preset: 'ring', isList: true },
  ];
  for (const placement of placements) {
    longIt(`for any servers and keys under ${placement.preset}`, () => {
      const rings = fc.record({
        pool: fc
          .tuple(
            fc.array(fc.integer({ min: 1, max: 3 }), { minLength: 3, maxLength: 6 }),
            fc.nat(6),
          )
          .map(([weights, down]) =>
            servers(weights.length, (i) => weights[i] ?? 1).map((one, i) => ({
              ...one,
              down: i === down,
            })),
          ),
        keys: fc.integer({ min: 1, max: 2_000 }),
        hasRepeats: fc.boolean(),
      });
      fc.assert(
        fc.property(rings, (ring) => {
          expectFixToAgree({ ...placement, ...ring });
          expectComparisonToAgree({ ...placement, ...ring });
        }),
        { numRuns: 6 },
      );
    });
  }

  it.each([
    ['space', {}],
    ['keys', { keys: 12_000 }],
    ['requests', { keys: 3_000, hasRepeats: true }],
  ])('if the fix is measured on %s', (unit, keys) => {
    const ring = { preset: 'dubbo-consistent', options: { 'hash.nodes': 4 }, ...keys };
    expect(expectFixToAgree(ring)?.measuredOn).toBe(unit);
    expectComparisonToAgree(ring);
  });
});

describe('the comparison', () => {
  it('lists only what the program can be set to', () => {
    expect(show({ preset: 'twemproxy-modula' }).compared).toEqual([
      'twemproxy-modula',
      'twemproxy-ketama',
    ]);
  });

  it('lists the basic approaches for a plain list, with the movement that theory predicts', () => {
    const rows = show({ preset: 'ring', isList: true, keys: 5_000 }).compare();
    const about = (share: number): unknown => expect.closeTo(share, 1);
    expect(rows.map(({ preset, joinMoves }) => [preset, joinMoves])).toEqual([
      ['ring', about(1 / 6)],
      ['rendezvous', about(1 / 6)],
      ['modulo', about(5 / 6)],
      ['textbook-modulo', about(5 / 6)],
      ['random', undefined],
      ['least-request', undefined],
    ]);
  });

  it.each<[string, string, Partial<Ring>]>([
    ['nginx-ip-hash', 'keys', { keys: 2 }],
    ['twemproxy-ketama', 'servers', { pool: servers(3, () => 1.5) }],
    ['rendezvous', 'size', { pool: servers(2_000), keys: 50_001 }],
  ])('gives %s no figures because of the %s', (preset, problem, ring) => {
    expect(show({ preset: 'modulo', ...ring }).compare([preset])).toEqual([{ preset, problem }]);
  });
});
