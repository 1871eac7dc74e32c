import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import type { Report } from '../../../src/domain/findings/finding';
import type { ServerObservations } from '../../../src/domain/health/monitoring/observations';

const fileOf = (name: string): string =>
  join(import.meta.dirname, '../../fixtures/incidents', `${name}.json.gz`);

/** Saves observations for the unit tests to replay, if `ZKW_RECORD` is set. */
export function recordIncident(name: string, observations: ServerObservations): void {
  if (!process.env['ZKW_RECORD']) return;

  const json = JSON.stringify(observations, (_, value: unknown) => {
    if (typeof value === 'bigint') return { bigint: String(value) };
    return value instanceof Map ? { map: [...value] } : value;
  });
  writeFileSync(fileOf(name), gzipSync(json, { level: 9 }));
}

/** Loads what real servers reported in one of the tests in `test/integration/health/incidents/`. */
export function loadIncident(name: string): ServerObservations {
  const json = gunzipSync(readFileSync(fileOf(name))).toString();
  return JSON.parse(json, (_, value: { bigint?: string; map?: [string, unknown][] } | null) => {
    if (value?.bigint !== undefined) return BigInt(value.bigint);
    return Array.isArray(value?.map) ? new Map(value.map) : value;
  }) as ServerObservations;
}

/** Lists a report's errors and warnings as `error slow-disk`. */
export const alarmsOf = ({ findings }: Report): string[] =>
  findings
    .filter(({ severity }) => severity !== 'info')
    .map(({ severity, rule }) => `${severity} ${rule}`);
