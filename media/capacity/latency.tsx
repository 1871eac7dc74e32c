import { useMemo } from 'preact/hooks';
import * as l10n from '../../src/base/l10n';
import type { ReportLatency } from '../../src/domain/capacity/report/types';
import type { LineChartData } from '../shared/chartGeometry';
import { Button, Disclosure } from '../shared/components';
import { LineChart } from '../shared/lineChart';
import { runAction } from './api';

/** The write latency, folded. Only a load test's points are worth a chart. */
export function Latency({ title, summary, explanation, points }: ReportLatency) {
  const data = useMemo(() => toChart(points), [points]);
  return (
    <section class="latency">
      <Disclosure id="latency" title={title} hint={summary}>
        {points.length > 0 && <LineChart data={data} />}
        {explanation}
      </Disclosure>
      <Button class="link" onClick={() => runAction('loadTest')}>
        {l10n.t('Load Test…')}
      </Button>
    </section>
  );
}

function toChart(points: ReportLatency['points']): LineChartData {
  const xs = points.map(({ factor }) => factor);
  const read = (name: keyof (typeof points)[number]) => points.map((point) => point[name]);
  const median = read('median');
  const p99 = read('p99');
  const estimate = read('estimate');

  // An overloaded last step would flatten all the others.
  const typical = p99.toSorted((a, b) => a - b)[(p99.length - 1) >> 1] ?? 0;
  const top = Math.max(
    Math.min(Math.max(...p99), 5 * typical),
    estimate.find(Number.isFinite) ?? 0,
  );

  return {
    title: l10n.t('Write latency as the load grows'),
    height: 200,
    x: { unit: '×', isLog: true, domain: [Math.min(...xs) / 1.1, 1.1 * Math.max(...xs)] },
    y: { unit: 's', domain: [0, 1.1 * top] },
    lines: [
      {
        name: l10n.t('median'),
        xs,
        ys: median,
        color: 'var(--vscode-charts-blue)',
        isOwn: true,
        hasDots: true,
      },
      { name: 'p99', xs, ys: p99, color: 'var(--vscode-charts-purple)', hasDots: true },
      { name: l10n.t('estimated median'), xs, ys: estimate, dash: 1 },
    ],
    stops: xs,
    marks: [],
  };
}
