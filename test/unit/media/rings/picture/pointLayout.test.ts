import { cross, pointRadial } from 'd3';
import { expect, it } from 'vitest';
import { listPoints } from '../../../../../media/rings/picture/pointLayout';
import type { RingSnapshot } from '../../../../../src/protocol/ring';

it.for([
  [0.2, 0.2001, 0.6],
  [0.0001, 0.5, 0.9999],
  [0.3, 0.3001, 0.302],
])('keeps the points at %d, %d and %d apart, each at its own angle', (places) => {
  const points = places.map((at, owner) => ({ at, owner }));
  const marks = listPoints({ now: { points } } as unknown as RingSnapshot) ?? [];
  expect(marks.map(({ at }) => at).sort((a, b) => a - b)).toEqual(places);
  for (const [a, b] of cross(marks, marks).filter(([a, b]) => a !== b)) {
    const [ax, ay] = pointRadial(2 * Math.PI * a.at, a.distance);
    const [bx, by] = pointRadial(2 * Math.PI * b.at, b.distance);
    expect(Math.hypot(ax - bx, ay - by)).toBeGreaterThan(a.size + b.size);
  }
});
