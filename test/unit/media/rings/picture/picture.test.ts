/** Measures the SVG shapes of the ring, and compares them with the table and the key's answer. */

import fc from 'fast-check';
import { type ComponentChildren, toChildArray } from 'preact';
import { describe, expect, it } from 'vitest';
import { layOutArcs } from '../../../../../media/rings/picture/arcLayout';
import {
  drawHighlight,
  drawTrack,
  MAX_DISTINCT_ARCS,
} from '../../../../../media/rings/picture/arcShapes';
import { colorDot, layOutDots } from '../../../../../media/rings/picture/keyDotLayout';
import { findWay, listPoints } from '../../../../../media/rings/picture/pointLayout';
import { computeDistribution } from '../../../../../media/rings/state/distribution';
import { writeHeadline } from '../../../../../media/rings/state/headline';
import { pickHighlight } from '../../../../../media/rings/state/highlight';
import { assignColors } from '../../../../../media/rings/state/serverColors';
import { KeyPlacer } from '../../../../../media/rings/worker/keyPlacer';
import { sumOf } from '../../../../../src/domain/common/arithmetic';
import { encodeUtf8 } from '../../../../../src/domain/common/textCoding';
import { sharePercent } from '../../../../../src/domain/rings/placement/loadLevel';
import type { Placement } from '../../../../../src/domain/rings/placement/placement';
import { presets } from '../../../../../src/domain/rings/placement/presets';
import type { Assignment, Preset } from '../../../../../src/domain/rings/placement/types';
import type { RingKeyList, RingSnapshot } from '../../../../../src/protocol/ring';
import { computeRing, type RingInput, type RingResult } from '../../../../../src/ui/rings/compute';
import { computeKeyTrace } from '../../../../../src/ui/rings/keyTrace';
import { toListedMembers } from '../../../../../src/ui/rings/memberWatcher';
import { sampleCases } from '../../../../tools/vitest/long';
import { longIt } from '../../../../tools/vitest/longIt';
import { ok, servers } from '../../../domain/rings/placement/place';

/** So large that the rounding of coordinates doesn't matter. */
const RADIUS = 1e9;

interface Shape {
  readonly d?: string;
  readonly style?: Record<string, string>;
  readonly children?: ComponentChildren;
}

const listShapes = (drawn: ComponentChildren): Shape[] =>
  toChildArray(drawn).flatMap((node) =>
    typeof node === 'object' ? [node.props, ...listShapes(node.props.children)] : [],
  );

const turnOf = (x: unknown, y: unknown): number =>
  (Math.atan2(Number(x), -Number(y)) / (2 * Math.PI) + 1) % 1;

/** A sector starts with a move, and has a line at its other end. A full circle has no line. */
function readSectors(drawn: ComponentChildren) {
  return listShapes(drawn).flatMap(({ d = '', style }) =>
    d
      .split('Z')
      .slice(0, -1)
      .map((sector) => {
        const start = /M(.+?),([-\d.]+)/.exec(sector);
        const end = /L(.+?),([-\d.]+)/.exec(sector);
        const from = turnOf(start?.[1], start?.[2]);
        const length = end ? (turnOf(end[1], end[2]) - from + 1) % 1 : 1;
        return { from, length, color: style?.['--color'] };
      }),
  );
}

const total = (sectors: ReturnType<typeof readSectors>, only?: string) =>
  sumOf(sectors, ({ length, color }) => (!only || color === only ? length : 0));

function assign({ assignment }: Preset, owners: readonly string[]): Assignment | undefined {
  if (!assignment) return undefined;
  if (assignment === 'partitions') return { partitions: [...owners, null, ...owners.slice(1)] };

  const size = Math.floor(2 ** 32 / (owners.length + 1));
  const hex = (position: number) => ((position ^ 0x80000000) >>> 0).toString(16);
  return {
    ranges: owners.map((name, i) => ({ name, from: hex(i * size), to: hex((i + 1) * size - 1) })),
  };
}

const ROOM = [200, 150] as const;

function placeKeys(result: RingResult, pattern: string, more?: Partial<RingKeyList>) {
  const toInput = (
    { preset, options, servers, assignment }: Placement,
    rows: readonly number[],
  ) => ({ preset: preset.id, options, servers, assignment, rows });
  const placer = new KeyPlacer();
  placer.setKeys({ type: 'keyList', label: '', message: '', total: 0, keys: { pattern }, ...more });
  const summary = placer.place({
    placement: toInput(result.before, [...result.before.servers.keys()]),
    after: result.after && toInput(result.after, result.afterRows),
    servers: result.servers.length,
    replicas: 1,
    distinctZones: false,
  });
  return { placer, summary };
}

/** Compares each dot's color and position with the key table, and their number with the server table. */
function checkDots(snapshot: RingSnapshot, result: RingResult, pattern: string) {
  const { placer, summary } = placeKeys(result, pattern);
  const { rows } = placer.rows({ from: 0, count: summary.total, text: '', movedOnly: false });
  const table = computeDistribution(snapshot, summary, assignColors(result.servers, new Map()));
  const arcs = layOutArcs(snapshot, table);
  const highlight = pickHighlight(undefined, snapshot, table, undefined);
  const layout = layOutDots(table.drawn, arcs, ROOM);
  const ownerAt = (turn: number) => arcs.owned.find(({ to }) => turn < to)?.owner;
  for (const { text, owner, movesTo = owner } of rows) {
    if (movesTo < 0) continue;

    const dot = layout.dots.find(({ key }) => key.text === text) ?? expect.unreachable(text);
    const color = colorDot(dot.key, highlight, false);
    const turn = turnOf(dot.x, dot.y);
    if (result.after) expect(color !== undefined).toBe(movesTo !== owner);
    if (!result.after || (color && table.isColored)) {
      expect(color).toBe(highlight.distribution.byIndex[movesTo]?.color);
    }

    if (!arcs.hasPositions || arcs.owned.length <= MAX_DISTINCT_ARCS) {
      expect(ownerAt(turn)).toBe(movesTo);
    }

    if (!arcs.hasPositions) continue;

    const { place = NaN } = dot.key;
    expect(ownerAt(place)).toBe(movesTo);
    expect(Math.abs(turn - place)).toBeLessThan(0.025);
  }

  for (const { color, after, gain } of table.isColored ? table.all : []) {
    const same = layout.dots.filter(({ key }) => colorDot(key, highlight, false) === color);
    expect(same.length / rows.length).toBeCloseTo(result.after ? gain : after, 9);
  }

  return layout;
}

const CHANGES = ['none', 'weights', 'down', 'remove', 'add', 'drain', 'left'] as const;

function checkPicture(
  preset: Preset,
  count: number,
  change: (typeof CHANGES)[number],
  typed: string,
): void {
  const pool = servers(count, change === 'weights' ? (i) => 1 + (i % 3) : undefined).map(
    (server, i) => ({ ...server, ...(change === 'down' && i === 1 && { down: true }) }),
  );
  const addresses = pool.map(({ address }) => address);
  const whatIf = {
    removed: change === 'remove' ? addresses.slice(1, 2) : [],
    drained: change === 'drain' ? addresses.slice(1, 2) : [],
    added: change === 'add' ? ['10.9.9.9:11211'] : [],
  };
  const members = toListedMembers(pool);
  const assignment = assign(preset, addresses);
  const input = { members, preset: preset.id, options: {}, assignment, whatIf };
  const staying = members.filter((_, i) => i !== 1);
  const rest = {
    members: staying,
    assignment: assign(
      preset,
      staying.map(({ address }) => address),
    ),
  };
  const real: Pick<RingInput, 'realChange'> | false = change === 'left' && {
    realChange: { members: staying, placement: ok(computeRing({ ...input, ...rest })).before },
  };
  const result = ok(computeRing({ ...input, ...real }));
  const snapshot = {
    servers: result.servers,
    now: result.view,
    after: result.afterView,
    message: '',
    settings: { whatIf },
    presets: [],
  } as unknown as RingSnapshot;
  const key = computeKeyTrace(0, { typed }, result).typed;
  const { place = NaN, owner = -1, movesTo = owner } = key ?? {};
  const table = computeDistribution(snapshot, undefined, assignColors(result.servers, new Map()));
  const arcs = layOutArcs(snapshot, table);
  if (change === 'none') {
    expect(arcs.hasPositions).toBe(!/jump|rendezvous/.test(result.before.lookup.kind));
  }

  if (arcs.hasPositions && movesTo >= 0) {
    expect(arcs.owned.find(({ to }) => place < to)?.owner).toBe(movesTo);
  }

  checkDots(snapshot, result, `{1..40}${typed.slice(typed.indexOf('.'))}`);

  const track = readSectors(
    listShapes(drawTrack(arcs, table, RADIUS, table.isColored))[1]?.children,
  );
  expect(total(track)).toBeCloseTo(
    sumOf(table.all, ({ after }) => after),
    6,
  );
  if (table.isColored) {
    for (const { color, after } of table.all) expect(total(track, color)).toBeCloseTo(after, 6);
  } else expect(track.filter(({ color }) => color)).toEqual([]);

  for (const kind of ['key', 'load', ...(result.after ? ['change' as const] : [])] as const) {
    const highlight = pickHighlight(kind, snapshot, table, key);
    const { shapes, locate } = drawHighlight(arcs, highlight, RADIUS);
    const sectors = readSectors(shapes);
    const headline = writeHeadline(snapshot, highlight, key).join(' ');
    const index = kind === 'key' ? movesTo : table.mostLoaded?.index;
    if (kind === 'change') {
      const { moved = 0, error = 0 } = result.afterView ?? {};
      // Kafka's keys can move to no server at all, which a ring of shares has no place for.
      const expected =
        assignment && !arcs.hasPositions ? sumOf(table.all, ({ gain }) => gain) : moved;
      expect(Math.abs(total(sectors) - expected)).toBeLessThan(1e-6 + error);
      if (moved > 0) expect(headline).toContain(sharePercent(moved));
      for (const { color, gain } of table.isColored ? table.all : []) {
        expect(Math.abs(total(sectors, color) - gain)).toBeLessThan(1e-6 + error);
      }
    } else {
      const { after = 0, color, name = '' } = highlight.distribution.byIndex[index ?? -1] ?? {};
      expect(total(sectors)).toBeCloseTo(after, 6);
      expect(sectors.filter((sector) => sector.color !== color)).toEqual([]);
      if (kind === 'key') expect(headline).toContain(name);
      else if (headline.includes('shared fairly')) expect(headline).not.toContain(name);
      else expect(headline).toContain(`${name} gets ${sharePercent(after)}`);
    }

    if (!arcs.hasPositions) continue;

    const turn = turnOf(...locate(place, owner, movesTo));
    const under = sectors.filter(({ from, length }) => (turn - from + 1) % 1 < length);
    const isInHighlight = kind === 'change' ? movesTo !== owner : movesTo >= 0 && movesTo === index;
    expect(under).toHaveLength(Number(isInHighlight));
    if (isInHighlight && table.isColored && movesTo >= 0) {
      expect(under[0]?.color).toBe(table.byIndex[movesTo]?.color);
    }

    expect(Math.abs(turn - place)).toBeLessThan(0.01);
  }
}

it('draws all that moves, even if the gains are estimates', () => {
  for (const preset of presets.filter(({ id }) => id === 'modulo')) {
    checkPicture(preset, 817, 'add', '192.0.2.7');
  }
});

function createRing(preset: string, count: number, options = {}, removed: string[] = []) {
  const members = toListedMembers(servers(count));
  const result = ok(computeRing({ members, preset, options, whatIf: { removed, added: [] } }));
  const snapshot = { servers: result.servers, now: result.view, after: result.afterView };
  return { result, snapshot: snapshot as RingSnapshot };
}

describe('the dots', () => {
  it.each([
    ['ring', 'test_key_{1..300}'],
    ['modulo', 'test_key_{1..300}'],
    // FNV puts 90 of these keys in one place.
    ['twemproxy-ketama', 'test_key_{0..99}'],
  ])('do not hide each other: %s', (preset, pattern) => {
    const { snapshot, result } = createRing(preset, 3);
    const { dots, size } = checkDots(snapshot, result, pattern);
    const hidden = dots.filter((a) =>
      dots.some((b) => a !== b && Math.hypot(a.x - b.x, a.y - b.y) < 2 * size),
    );
    expect(hidden).toEqual([]);
  });

  it('are the same sample of a long list, whatever the servers', () => {
    const [few, many] = [3, 5].map((count) =>
      placeKeys(createRing('ring', count).result, 'k{1..3000}').summary.drawn.map(
        ({ text }) => text,
      ),
    );
    expect(new Set(few).size).toBe(300);
    expect(few?.at(-1)).toBe('k2991');
    expect(many).toEqual(few);
  });

  it('include the busiest key, which names the tallest spike', () => {
    const requests = new Float64Array(1001).fill(1).fill(1000, 7, 8);
    const { summary } = placeKeys(createRing('ring', 3).result, 'k{0..1000}', { requests });
    expect(summary.peak).toMatchObject({ key: 'k7', share: 0.5 });
    expect(summary.drawn.find(({ text }) => text === 'k7')?.place).toBeCloseTo(
      summary.peak?.place ?? NaN,
      2,
    );
  });
});

it.each([
  ['ring', 3, { points: 4 }, []],
  ['ring', 3, { points: 4 }, ['10.0.0.0:11211']],
  ['haproxy-consistent', 2, {}, []],
])(
  "leads the arrow to the key's own point: %s, %d servers, %j, without %j",
  (preset, count, options, removed) => {
    const { snapshot, result } = createRing(preset, count, options, removed);
    const points = listPoints(snapshot) ?? [];
    expect(points.filter(({ isGone }) => isGone)).toHaveLength(result.after ? 4 : 0);
    fc.assert(
      fc.property(fc.ipV4(), (typed) => {
        const key = computeKeyTrace(0, { typed }, result).typed;
        const { pointHex = '' } = (result.after ?? result.before).explain(encodeUtf8(typed));
        const end = (key?.place ?? NaN) + ((key && findWay(key, points)?.turn) ?? NaN);
        expect((end + 1) % 1).toBeCloseTo(parseInt(pointHex, 16) / 2 ** 32, 8);
      }),
    );
  },
);

// A policy, such as round robin, gives keys no owner and has no picture.
const PICTURED = presets.filter(({ policy }) => !policy);

it.each(sampleCases(PICTURED, 4))(
  'the picture of $id equals the table with 50 servers',
  (preset) => {
    checkPicture(preset, 50, 'remove', '192.0.2.7');
  },
);

describe.each(PICTURED)('the picture of $id', (preset) => {
  it('equals the table with 1 and 3 servers', () => {
    checkPicture(preset, 1, 'none', '192.0.2.7');
    checkPicture(preset, 3, 'down', '192.0.2.7');
    checkPicture(preset, 3, 'left', '192.0.2.7');
  });

  longIt('equals the table with 1 to 1,000 servers', () => {
    const counts = fc.oneof(...[16, 100, 1000].map((max) => fc.integer({ min: 1, max })));
    fc.assert(
      fc.property(counts, fc.constantFrom(...CHANGES), fc.ipV4(), (count, change, key) =>
        checkPicture(preset, count, change, key),
      ),
      { numRuns: 12, examples: [[1000, 'none', '192.0.2.7']], endOnFailure: true },
    );
  });
});
