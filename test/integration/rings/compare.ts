import { expect } from 'vitest';
import type { Problem, Result } from '../../../src/domain/common/problem';
import { createPlacement } from '../../../src/domain/rings/placement/createPlacement';
import type { Placement } from '../../../src/domain/rings/placement/placement';
import type { Options } from '../../../src/domain/rings/placement/types';
import type { OracleCase, Placements } from '../../tools/placement/oracle';
import { SEED } from './samples';

/** A real program's configuration and the equivalent preset and options. */
export interface Comparison extends OracleCase {
  readonly preset: string;
  readonly options: Options;
}

/**
 * Asserts that the real program agrees with our placement, and reports the first mismatched key per
 * configuration.
 */
export function expectSameOwners(
  keys: readonly Uint8Array[],
  cases: readonly Comparison[],
  real: Placements,
): void {
  expect(real.length).toBe(cases.length);
  const all = cases.flatMap((comparison, index) =>
    differences(keys, comparison, real[index] ?? []),
  );
  const message = `${all.length} differences, repeat with ZKW_SEED=${SEED}`;
  expect(all.slice(0, 3), message).toEqual([]);
  // Guard against a broken oracle that returns the same owner for every key.
  const spread = real.filter((owners) => new Set(owners).size > 1);
  expect(spread.length).toBeGreaterThan(cases.length / 2);
}

function differences(
  keys: readonly Uint8Array[],
  { preset, options, servers, settings }: Comparison,
  real: readonly number[],
): string[] {
  const placement = createPlacement(preset, servers, options);
  const about = `${preset} ${JSON.stringify(options)} as ${settings.join(' ')}`;
  if (Array.isArray(placement)) return [`${about}: ${JSON.stringify(placement)}`];
  return Object.entries(computeOwnersByMethod(placement, keys)).flatMap(([way, ours]) => {
    if (Array.isArray(ours)) return [`${about}, ${way}: ${JSON.stringify(ours)}`];

    const wrong = keys.flatMap((key, i) => (real[i] === ours[i] ? [] : [{ key, i }]));
    const [first] = wrong;
    if (first === undefined) return [];

    const { key, i } = first;
    return [
      `${about}, ${way}: ${wrong.length} of ${keys.length} keys differ; ` +
        `key ${Buffer.from(key).toString('hex')} is at ${real[i]}, we say ${ours[i]}, ` +
        `among ${JSON.stringify(servers)}`,
    ];
  });
}

/** Computes owners in two ways: on a new ring, and after an incremental update. */
function computeOwnersByMethod(
  placement: Placement,
  keys: readonly Uint8Array[],
): Record<string, Int32Array | Problem[]> {
  return { alone: placement.ownersOf(keys), changed: afterChange(placement, keys) };
}

function afterChange(placement: Placement, keys: readonly Uint8Array[]): Result<Int32Array> {
  const [first, ...others] = placement.servers;
  const stranger = { ...first, address: '127.0.0.9:9', name: 'stranger', id: 999_999 };
  const before = placement.withServers([...others, stranger]);
  const after = Array.isArray(before) ? before : before.withServers(placement.servers);
  return Array.isArray(after) ? after : after.ownersOf(keys);
}
