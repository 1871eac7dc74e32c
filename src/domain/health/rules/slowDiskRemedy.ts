import * as l10n from '../../../base/l10n';

/** Returns the steps for a slow disk, whether the metrics or a log revealed it. */
export const adviseOnSlowDisk = (): string[] => [
  l10n.t(
    'Put dataLogDir on a fast, dedicated disk. With the server stopped, move the existing log.* files to dataLogDir/version-2.',
  ),
  l10n.t(
    'To avoid elections on a slow disk, keep syncLimit × tickTime above its longest stall, at the price of slower failover.',
  ),
];
