import * as l10n from '@vscode/l10n';
import type { RegisteredServer, ShardDetails } from './discovery/parse';
import type { Preset } from './placement/types';

/** A server's state as a lowercase word, for table cells and sentences. */
export function describeServerState(state: RegisteredServer['state']): string {
  return {
    up: l10n.t('up'),
    down: l10n.t('down'),
    draining: l10n.t('draining'),
    unknown: l10n.t('unknown'),
  }[state];
}

/** A shard's leader as a lowercase phrase. */
export function describeLeader({ leader }: ShardDetails): string {
  return leader === undefined ? l10n.t('no leader') : l10n.t('leader {0}', leader);
}

/** Describes how a preset was verified. */
export function describePresetStatus({ program, version, status }: Preset): string {
  const name = version === '' ? program : `${program} ${version}`;
  switch (status) {
    case 'proved':
      return l10n.t('Algorithm verified against results from {0}.', name);
    case 'publishedVectors':
      return l10n.t('Algorithm verified against published test values: {0}.', name);
    case 'plain':
      return l10n.t('A plain algorithm. Your program may place keys differently.');
  }
}
