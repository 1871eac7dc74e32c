import { describe, expect, test } from 'vitest';
import { getTimeRange, toLiveChart } from '../../../media/health/charts/series';
import {
  type ChartAxis,
  computeTicks,
  findPointAt,
  listLegend,
  thinTicks,
  tracePath,
} from '../../../media/shared/chartGeometry';
import type { Band } from '../../../src/domain/health/charts/bands';
import { type ChartId, CHARTS } from '../../../src/domain/health/charts/charts';
import { packRows, Rows, unpackRows } from '../../../src/domain/health/charts/rows';
import { ensembleWindow } from '../../../src/domain/health/monitoring/ensembleWindow';
import { SimulatedEnsemble } from '../ui/health/simulate';

const same = (value: number): number => value;
const listPoints = (path: string): number[][] =>
  path
    .split(/[ML]/)
    .slice(1)
    .map((point) => point.split(',').map(Number));

describe('live charts', () => {
  function simulate(steps: number) {
    const ensemble = new SimulatedEnsemble(3);
    const rows = new Rows();
    for (let i = 0; i < steps; i++) rows.add(ensemble.step());
    return { ensemble, rows };
  }

  function chart({ all }: Rows, id: ChartId, server: number, bands: Band[] = []) {
    const rows = unpackRows(packRows(all));
    const view = {
      rows,
      times: getTimeRange(rows, 60),
      lines: [{ server, name: '' }],
      markers: [],
      bands,
    };
    return toLiveChart(
      { id, title: '', hint: '', unit: '1', hasTotal: true },
      CHARTS.indexOf(id),
      view,
    );
  }

  /** Lists the first and last row of each continuous part of a line. */
  function listRuns(rows: Rows, id: ChartId, server: number) {
    const [line = expect.fail()] = chart(rows, id, server).lines;
    const runs = tracePath(line, (at) => 100 * line.xs.indexOf(at), same).split(/(?=M)/);
    return runs
      .map(listPoints)
      .map((run) => [run[0], run.at(-1)].map((point) => (point?.[0] ?? NaN) / 100));
  }

  test('have gaps for missed responses and pauses in sampling', () => {
    const { rows, ensemble } = simulate(4);
    rows.add(ensemble.step({ lost: [2] }));
    for (let i = 0; i < 3; i++) rows.add(ensemble.step());
    rows.add(ensemble.step({}, 60_000));
    rows.add(ensemble.step());
    // Gaps at 0 (no rate yet), 4 (unreachable), 5 (a window needs two samples) and 8 (the pause).
    expect(listRuns(rows, 'writes', 2)).toEqual([
      [1, 3],
      [6, 7],
      [9, 9],
    ]);
    // Gauges need only one sample, so the pause is their only gap.
    expect(listRuns(rows, 'znodes', 0)).toEqual([
      [0, 7],
      [8, 9],
    ]);
    expect(chart(rows, 'reads', -1).lines[0]?.describe?.(4)).toMatch(/\d \(incomplete\)$/);
  });

  test('have no gaps where the sampling interval used to be longer', () => {
    const { rows, ensemble } = simulate(1);
    const before = ensemble.readings[0]?.sample ?? expect.fail();
    const { sample } = ensemble.step({}, 60_000);
    rows.add({ sample, window: ensembleWindow(before, sample) });
    expect(listRuns(rows, 'znodes', 0)).toEqual([[0, 1]]);
  });

  test('cover the selected span or the available data, and at least two minutes', () => {
    const { all, last } = simulate(600).rows;
    const end = last?.at ?? 0;
    expect(getTimeRange(all, 5)).toEqual([end - 300_000, end]);
    expect(getTimeRange(all, 60)).toEqual([all[0]?.at, end]);
    expect(getTimeRange(all.slice(-2), 15)).toEqual([end - 120_000, end]);
  });

  test('fit all values, and the planned band if it is close to them', () => {
    const { rows } = simulate(50);
    const top = (high: number) =>
      chart(rows, 'connections', 0, [{ chart: 'connections', low: 0, high }]).y.domain[1];
    expect(top(200)).toBeCloseTo(1.1 * 200);
    expect(top(100_000)).toBeCloseTo(1.1 * 118);
    expect(chart(new Rows(), 'connections', 0).y.domain).toEqual([0, 1]);
  });
});

test('a legend separates names from values, and lists a removed line only where it has one', () => {
  const lines = [
    { name: 'old:2181', isRemoved: true, xs: [1, 2], ys: [5, NaN] },
    { name: 'new:2181', badge: 'Server 1', xs: [1, 2], ys: [NaN, 156] },
  ];
  const labels = (at?: number) => listLegend(lines, at).map(({ label }) => label);
  expect(labels(1)).toEqual(['old:2181: ', 'Server 1: ']);
  expect(labels(2)).toEqual(['Server 1: ']);
  expect(labels()).toEqual(['Server 1']);
});

test('downsampling keeps the points that a logarithmic axis spreads out', () => {
  const xs = [1, 2, 4, 8, 1000];
  const path = tracePath({ xs, ys: xs }, (value) => 20 * Math.log2(value), same);
  expect(listPoints(path)).toHaveLength(xs.length + 1);
});

test('downsampling a line preserves its endpoints and extremes', () => {
  const ys = Array.from({ length: 1000 }, (_, at) => ({ 617: 90, 618: 1 })[at] ?? 10 + (at % 7));
  const drawn = listPoints(tracePath({ xs: [...ys.keys()], ys }, (at) => at / 5, same));
  expect(drawn.length).toBeLessThan(2 * (200 / 4) + 4);
  expect([drawn[0], drawn.at(-1)]).toEqual([
    [0, 10],
    [199.8, 15],
  ]);
  expect(drawn).toEqual(
    expect.arrayContaining([
      [123.4, 90],
      [123.6, 1],
    ]),
  );
  expect(drawn).toEqual(drawn.toSorted(([a = 0], [b = 0]) => a - b));
});

test('a line has no value beyond its ends', () => {
  expect([9, 10, 14, 16, 20, 21].map((x) => findPointAt([10, 20], x))).toEqual([
    -1, 0, 0, 1, 1, -1,
  ]);
  expect(findPointAt([], 5)).toBe(-1);
});

test.each<[ChartAxis, string[]]>([
  [{ unit: 's', domain: [0, 0.018] }, ['0', '5 ms', '10 ms', '15 ms']],
  [{ unit: 's', domain: [0, 1.1] }, ['0', '0.5 s', '1 s']],
  [{ unit: 'B', domain: [0, 1.2 * 2 ** 20] }, ['0', '0.5 MiB', '1 MiB']],
  [{ unit: '1/s', domain: [0, 11_000] }, ['0', '5000/s', '10,000/s']],
  [{ unit: '%', domain: [0, 1] }, ['0', '50%', '100%']],
  [{ unit: '1', domain: [0, 1.1], isWhole: true }, ['0', '1']],
  [{ unit: '1', domain: [9, 500], isLog: true }, ['10', '20', '50', '100', '200', '500']],
  [{ unit: '1', domain: [0.4, 500], isLog: true }, ['1', '10', '100']],
])('ticks are round numbers in a single unit: %j', (axis, expected) => {
  expect(computeTicks(axis, 3).map(({ text }) => text)).toEqual(expected);
});

test('ticks are thinned evenly until their labels fit', () => {
  const all = computeTicks({ unit: '1', domain: [0, 100] }, 5);
  const kept = (size: number) => thinTicks(all, same, size).map(({ value }) => value);
  expect([20, 21, 500].map(kept)).toEqual([[0, 20, 40, 60, 80, 100], [0, 40, 80], [0]]);
});
