import * as l10n from '../../base/l10n';
import type { RegisteredServer, ShardDetails } from './discovery/parse';
import type { Preset } from './placement/types';
import type { RingState } from './ringState';

/** A server's state as a lowercase word, for table cells and sentences. */
export function describeServerState(state: RegisteredServer['state']): string {
  return {
    up: l10n.t('up'),
    down: l10n.t('down'),
    draining: l10n.t('draining'),
    standby: l10n.t('on standby'),
    unknown: l10n.t('unknown'),
  }[state];
}

/** A shard's leader as a lowercase phrase. */
export function describeLeader({ leader }: ShardDetails): string {
  return leader === undefined ? l10n.t('no leader') : l10n.t('leader {0}', leader);
}

/** Describes how a preset was verified. Returns '' if it claims to match no program. */
export function describePresetStatus({ program, version, status }: Preset): string {
  const name = version === '' ? program : `${program} ${version}`;
  switch (status) {
    case 'proved':
      return l10n.t('Algorithm verified against results from {0}.', name);
    case 'publishedVectors':
      return l10n.t('Algorithm verified against published test values: {0}.', name);
    case 'plain':
      return '';
  }
}

/** A ring's state as a capitalized label. */
export function labelRingState({ kind }: RingState): string {
  return {
    exact: l10n.t('Exact'),
    chosen: l10n.t('Your choice'),
    hypothetical: l10n.t('Unconfirmed'),
    none: l10n.t('No ring'),
  }[kind];
}

/** A ring's state with its reason. */
export const describeRingState = (state: RingState): string =>
  l10n.t('{0}: {1}', labelRingState(state), state.reason);
