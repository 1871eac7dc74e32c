import * as l10n from '@vscode/l10n';
import type { Placement } from '../../domain/rings/placement/placement';
import { type OptionValues, UsageError } from '../shared/command';
import { printError } from '../shared/output';
import { loadPlacement, SERVERS_OPTION } from './placementArguments';
import { loadPool } from './poolArguments';

/** The options that describe a placement: a pool in a configuration file, or a preset and servers. */
export const PLACEMENT_OPTIONS = {
  pool: {
    type: 'string',
    value: 'file[:name]',
    complete: 'file',
    help: l10n.t(
      'a pool in a twemproxy, HAProxy, nginx, Envoy or Dubbo config; replaces --preset, --set and --servers',
    ),
  },
  preset: {
    type: 'string',
    value: 'id',
    complete: 'preset',
    help: l10n.t('a program that places keys, from zkw presets'),
  },
  set: {
    type: 'string',
    value: 'option=value',
    multiple: true,
    help: l10n.t('a preset option; can be repeated'),
  },
  ...SERVERS_OPTION,
  assignment: {
    type: 'string',
    value: 'file',
    complete: 'file',
    help: l10n.t('JSON object with the list of partitions or ranges'),
  },
} as const;

export const PLACEMENT_USAGE = '(--pool <file> | --preset <id> --servers <file>)';

/**
 * Builds the placement that the options describe, and prints its warnings. With `--pool`, also
 * returns the pool's name.
 */
export async function resolvePlacement(
  values: OptionValues<typeof PLACEMENT_OPTIONS>,
): Promise<{ readonly name?: string; readonly placement: Placement }> {
  const { pool, preset, set, servers } = values;
  if (pool !== undefined && (preset ?? set ?? servers) !== undefined) {
    throw new UsageError(l10n.t('--pool cannot be combined with --preset, --set or --servers'));
  }
  const resolved =
    pool === undefined ? { placement: await loadPlacement(values, servers) } : await loadPool(pool);
  for (const { message } of resolved.placement.warnings)
    printError(l10n.t('warning: {0}', message));
  return resolved;
}
