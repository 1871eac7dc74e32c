import * as l10n from '../../../base/l10n';
import { percent, toPercentage } from '../../common/numbers';

/** How a server's share compares with its fair share. */
export type LoadLevel = 'over' | 'fair' | 'under';

/**
 * The multiples of its fair share between which a server's share is fair, both inclusive. The ring's
 * marks, colors and words, the CodeLenses and `zkw ring shares` all use these.
 */
export const FAIR_RANGE = { min: 0.9, max: 1.1 } as const;

/** Returns share / fair. Without a fair share, that is Infinity if the server owns anything, else 0. */
export const ratioOf = (share: number, fair: number): number =>
  fair > 0 ? share / fair : share > 0 ? Infinity : 0;

/** Formats a ratio, such as `1.11×`. */
export const formatRatio = (ratio: number): string =>
  ratio === Infinity ? '∞' : l10n.t('{0}×', ratio.toFixed(2));

/** Classifies a ratio as it is displayed, so two servers that both show `1.10×` get the same level. */
export function levelOf(ratio: number): LoadLevel {
  const displayed = Number(ratio.toFixed(2));
  if (displayed > FAIR_RANGE.max) return 'over';
  return displayed < FAIR_RANGE.min ? 'under' : 'fair';
}

export function describeLevel(level: LoadLevel): string {
  return { over: l10n.t('too much'), fair: l10n.t('about right'), under: l10n.t('too little') }[
    level
  ];
}

/** Formats a fraction with two significant digits, or three where rounding could suggest 100%. */
export const sharePercent = (share: number): string =>
  percent(share, toPercentage(share) >= 99.5 ? 3 : 2);
