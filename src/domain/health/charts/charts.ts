import type { Unit } from '../../common/numbers';
import type { EnsembleWindow } from '../monitoring/ensembleWindow';
import type { ServerSample } from '../monitoring/sample';
import type { ServerWindow } from '../monitoring/serverWindow';

interface ChartDefinition {
  /** Times are in seconds; `1` is a count. */
  readonly unit: Unit;
  /** One server's value: a mean or rate over the window, or a gauge at its end. */
  readonly read: (sample: ServerSample, window: ServerWindow | undefined) => number | undefined;
  readonly total?: (window: EnsembleWindow) => number | undefined;
}

const seconds = (ms = NaN): number => ms / 1000;

const DEFINITIONS = {
  writes: { unit: '1/s', read: (_, window) => window?.writes, total: ({ writes }) => writes },
  reads: { unit: '1/s', read: (_, window) => window?.reads, total: ({ reads }) => reads },
  writeTime: { unit: 's', read: (_, window) => seconds(window?.writeMs) },
  readTime: { unit: 's', read: (_, window) => seconds(window?.readMs) },
  fsyncTime: { unit: 's', read: (_, window) => seconds(window?.fsyncMs) },
  batch: { unit: '1', read: (_, window) => window?.batch },
  outstanding: { unit: '1', read: ({ gauges }) => gauges.outstanding },
  connections: { unit: '1', read: ({ gauges }) => gauges.connections },
  znodes: { unit: '1', read: ({ gauges }) => gauges.znodes },
  dataBytes: { unit: 'B', read: ({ gauges }) => gauges.dataBytes },
  elections: { unit: '1', read: (_, window) => window?.elections },
} satisfies Record<string, ChartDefinition>;

export type ChartId = keyof typeof DEFINITIONS;

/** The Health page's charts, in display order. `ChartRow.values` uses the same order. */
export const CHARTS = Object.keys(DEFINITIONS) as readonly ChartId[];

export const defineChart = (id: ChartId): ChartDefinition => DEFINITIONS[id];
