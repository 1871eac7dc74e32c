import * as l10n from '../../base/l10n';

/** The unit of a value. `1` means a ratio or count, and `%` a fraction that is shown in percent. */
export type Unit = '1' | '%' | 's/year' | 's' | '1/s' | 'h' | 'B' | 'B/s' | 'USD';

export const MIB = 2 ** 20;
export const GIB = 2 ** 30;

/** Formats an integer with thousands separators: `5,000`. */
export function formatCount(count: number): string {
  return String(count).replace(/\B(?=(\d{3})+$)/g, ',');
}

/** Rounds to the given number of significant digits. */
export const significant = (value: number, digits = 3): number => Number(value.toPrecision(digits));

/** Rounds a positive number down to two significant digits, ignoring floating-point error. */
export function roundDown(value: number): number {
  const step = 10 ** (Math.floor(Math.log10(value)) - 1);
  return significant(step * Math.floor(significant(value / step, 9)));
}

/** Rounds a positive number up to at most six significant digits, ignoring floating-point error. */
export function roundUp(value: number, digits: number): number {
  const step = 10 ** (Math.floor(Math.log10(value)) + 1 - digits);
  return significant(step * Math.ceil(significant(value / step, 9)), 6);
}

/** Formats a number with the given number of significant digits: `0.314`, `12,300`. */
export function formatNumber(value: number, digits = 3): string {
  if (!Number.isFinite(value)) return l10n.t('infinite');

  const rounded = significant(value, digits);
  return Math.abs(rounded) >= 1e4 && Math.abs(rounded) < 1e15
    ? String(rounded).replace(/(?<!\.\d*)\B(?=(\d{3})+(?!\d))/g, ',')
    : String(rounded);
}

const BYTE_UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'] as const;

/** Picks the unit for a byte count. Units are binary, like ZooKeeper's limits. */
export function byteUnit(
  value: number,
  digits = 4,
): { readonly size: number; readonly name: string } {
  let at = 0;
  const isLarge = (): boolean => significant(value / 1024 ** at, digits) >= 1024;
  while (at < BYTE_UNITS.length - 1 && isLarge()) at++;
  return { size: 1024 ** at, name: BYTE_UNITS[at] ?? '' };
}

/** Formats a byte count: `999 B`, `1.17 KiB`, `1 MiB`. */
export function bytes(value: number, digits = 3): string {
  // Use four digits from 1000 to 1023, or 1023 would round to 1020.
  const four = Math.max(4, digits);
  const { size, name } = byteUnit(value, four);
  const scaled = value / size;
  return `${formatNumber(scaled, scaled >= 1000 ? four : digits)} ${name}`;
}

/** Smaller percentages are shown as `<0.01%`, because their digits don't help anyone decide. */
const MIN_PERCENT = 0.01;

const isNegligible = (ratio: number): boolean => ratio > 0 && 100 * ratio < MIN_PERCENT;

/** Drops floating-point error, which would decide whether 52.5% is rounded up or down. */
export const toPercentage = (ratio: number): number => significant(100 * ratio, 12);

/** Formats a ratio as a percentage: `70%`, `18.3%`, `<0.01%`. */
export const percent = (ratio: number, digits?: number): string =>
  isNegligible(ratio) ? `<${MIN_PERCENT}%` : `${formatNumber(toPercentage(ratio), digits)}%`;

/** Formats a ratio as a whole percentage: `36%`. */
export const wholePercent = (ratio: number): string => `${Math.round(toPercentage(ratio))}%`;

/**
 * Formats a percentage for table columns, with one decimal, or two significant digits below 1%:
 * `20.0%`, `0.046%`.
 */
export function fixedPercent(ratio: number): string {
  const size = Math.abs(toPercentage(ratio));
  if (isNegligible(Math.abs(ratio))) return `<${MIN_PERCENT}%`;
  return `${ratio < 0 ? '−' : ''}${size > 0 && size < 1 ? formatNumber(size, 2) : size.toFixed(1)}%`;
}

const TIME_UNITS = {
  s: (amount: string) => l10n.t('{0} s', amount),
  min: (amount: string) => l10n.t('{0} min', amount),
  h: (amount: string) => l10n.t('{0} h', amount),
  d: (amount: string) => l10n.t('{0} d', amount),
};

/** Translates a time such as `7 min`. Any other text stays as it is. */
export const translateTime = (text: string): string =>
  text.replace(/^([\d.,]+) (s|min|h|d)$/, (_, amount: string, unit: keyof typeof TIME_UNITS) =>
    TIME_UNITS[unit](amount),
  );

/** Formats a time given in seconds as milliseconds. */
export const ms = (seconds: number): string => `${formatNumber(1000 * seconds)} ms`;

/**
 * Formats a value with a readable unit. Null, which rounding produces for infinity, is shown as
 * infinite.
 */
export function valueText(value: number | null, unit: Unit, digits?: number): string {
  if (value === null || !Number.isFinite(value)) return l10n.t('infinite');

  const number = (amount: number): string => formatNumber(amount, digits);
  switch (unit) {
    case '1':
      return number(value);
    case '%':
      return percent(value, digits);
    case 's/year':
      return formatLongDuration(value, digits);
    case 's':
      return value !== 0 && Math.abs(value) < 1
        ? `${number(1000 * value)} ms`
        : TIME_UNITS.s(number(value));
    case 'B':
      return bytes(value, digits);
    case 'B/s':
      return `${bytes(value, digits)}/s`;
    case 'USD':
      return `${number(value)} USD`;
    case '1/s':
      return `${number(value)}/s`;
    case 'h':
      return TIME_UNITS.h(number(value));
  }
}

/** Formats a duration given in seconds in its most natural unit, up to days. */
export function formatLongDuration(seconds: number, digits?: number): string {
  // Round before choosing the unit, or 119.6 seconds would be `120 s` beside `2 min`.
  const rounded = (unit: number): number => significant(seconds / unit, digits ?? 3);
  if (rounded(3600) >= 48) return TIME_UNITS.d(formatNumber(seconds / 86_400, digits));
  if (rounded(60) >= 120) return TIME_UNITS.h(formatNumber(seconds / 3600, digits));
  return rounded(1) >= 120
    ? TIME_UNITS.min(formatNumber(seconds / 60, digits))
    : valueText(seconds, 's', digits);
}

/**
 * Like `valueText`, for server metrics. Servers count whole milliseconds, so a time of 0 is shown
 * as `< 1 ms`.
 */
export const measuredText = (value: number, unit: Unit): string =>
  unit === 's' && value === 0 ? '< 1 ms' : valueText(value, unit);

/** Like `measuredText`, but shows exact counts and bytes so that servers can be compared. */
export function fullText(value: number, unit: Unit): string {
  if (unit === 'B') return `${formatCount(Math.round(value))} B`;
  return unit === '1' && Number.isInteger(value) ? formatCount(value) : measuredText(value, unit);
}

/** Formats bytes per second in the units in which networks are sold. */
export const formatBandwidth = (speed: number): string =>
  speed < 125e6
    ? `${formatNumber((8 * speed) / 1e6)} Mbit/s`
    : `${formatNumber((8 * speed) / 1e9)} Gbit/s`;
