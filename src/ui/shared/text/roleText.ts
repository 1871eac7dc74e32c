import * as l10n from '../../../base/l10n';
import type { ShownRole } from '../../../domain/health/monitoring/ensembleSample';

/** Returns the localized label for a server's role. */
export function describeRole(role: ShownRole): string {
  switch (role) {
    case 'leader':
      return l10n.t('leader');
    case 'follower':
      return l10n.t('follower');
    case 'observer':
      return l10n.t('observer');
    case 'standalone':
      return l10n.t('standalone');
    case 'read-only':
      return l10n.t('read-only, no quorum');
    case 'notServing':
      return l10n.t('running, not serving clients');
    case 'unreachable':
      return l10n.t('unreachable');
    case 'connected':
      return l10n.t('connected, but not accepting more connections');
    case 'notAsked':
      return l10n.t('not queried');
    case 'unknown':
      return l10n.t('unknown role');
  }
}

/** Like `describeRole`, but in at most two words, which fit under a server in a picture. */
export function describeRoleBriefly(role: ShownRole): string {
  if (role === 'notServing') return l10n.t('not serving');
  if (role === 'read-only') return l10n.t('read-only');
  return role === 'connected' ? l10n.t('connected') : describeRole(role);
}
