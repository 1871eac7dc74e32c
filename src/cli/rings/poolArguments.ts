import { stat } from 'node:fs/promises';
import * as l10n from '@vscode/l10n';
import { messageOf } from '../../base/assert';
import { UserError } from '../../base/userError';
import { decodeTextFileLeniently } from '../../domain/common/textFile';
import { createPlacement } from '../../domain/rings/placement/createPlacement';
import type { Placement } from '../../domain/rings/placement/placement';
import type { NoRing, Pool, PoolLocation } from '../../domain/rings/proxies/pool';
import { readPools } from '../../domain/rings/proxies/readPools';
import { UsageError } from '../shared/command';
import { printError } from '../shared/output';
import { problemsAsError, readText, rejectControlCharacters } from './placementArguments';

/** A server pool from a configuration file, with the placement that its program uses. */
export interface PlacedPool {
  readonly name: string;
  readonly placement: Placement;
}

/**
 * Loads the pool given as `FILE:NAME`. Without a name, picks the pool called `defaultName`, or else
 * the only pool in the file that uses a hash ring.
 */
export async function loadPool(argument: string, defaultName?: string): Promise<PlacedPool> {
  const [file, given] = await splitName(argument);
  const pools = await readPoolFile(file);
  const rings = pools.filter((pool) => !('reason' in pool));
  const known = pools.some((pool) => pool.name === defaultName) ? defaultName : undefined;
  const name = given ?? known ?? (rings.length === 1 ? rings[0]?.name : undefined);
  const pool =
    pools.length === 1 && given === undefined ? pools[0] : pools.find((pool) => pool.name === name);
  if (pool === undefined) {
    if (pools.length === 0)
      throw new UserError(l10n.t('{0}: no pool of a known program found', file));
    if (given === undefined && rings.length === 0) {
      for (const other of pools) if ('reason' in other) printError(describeNoRing(file, other));
      throw new UserError(l10n.t('{0}: none of its pools can be used', file));
    }
    const names = (given === undefined ? rings : pools).map((pool) => pool.name).join(', ');
    throw new UsageError(l10n.t('which pool? {0}:NAME takes one of {1}', file, names));
  }
  if ('reason' in pool) throw new UserError(describeNoRing(file, pool));
  const place = formatLocation(file, pool);
  const { preset, servers, options, warnings } = pool;
  rejectControlCharacters(servers, place);
  for (const warning of warnings) printError(l10n.t('warning: {0}', warning));
  const placement = createPlacement(preset, servers, options);
  if (Array.isArray(placement)) throw problemsAsError(placement, { servers: place });
  return { name: pool.name, placement };
}

const formatLocation = (file: string, { line, name }: PoolLocation): string =>
  `${file}:${line}: ${name}`;

function describeNoRing(file: string, pool: PoolLocation & NoRing): string {
  const place = formatLocation(file, pool);
  return pool.cause === 'notHashed'
    ? l10n.t('{0} has no ring: {1}', place, pool.reason)
    : l10n.t('{0}: cannot compute a ring: {1}', place, pool.reason);
}

async function readPoolFile(file: string): Promise<Pool[]> {
  const text = await readText(file, decodeTextFileLeniently);
  try {
    return readPools(text, file);
  } catch (error) {
    throw new UserError(`${file}: ${messageOf(error)}`, { cause: error });
  }
}

/**
 * Splits `FILE:NAME`. Both parts may contain colons, so use the longest prefix that exists as a
 * file.
 */
async function splitName(argument: string): Promise<[string, string | undefined]> {
  for (let end = argument.length; end > 0; end = argument.lastIndexOf(':', end - 1)) {
    const file = argument.slice(0, end);
    const isThere = await stat(file).then(
      (found) => !found.isDirectory(),
      () => false,
    );
    if (isThere) return [file, end < argument.length ? argument.slice(end + 1) : undefined];
  }
  return [argument, undefined];
}
