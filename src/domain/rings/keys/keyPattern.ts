/** Maximum number of keys generated from a pattern. */
export const MAX_PATTERN_KEYS = 1_000_000;

interface Part {
  readonly before: string;
  readonly from: number;
  readonly count: number;
  /** Width to zero-pad numbers to, or 0 for no padding. */
  readonly width: number;
}

/** A pattern's keys, generated on demand to avoid allocating up to a million strings. */
export interface PatternKeys {
  /** Number of available keys, capped at `MAX_PATTERN_KEYS`. */
  readonly count: number;
  /** Number of keys in the full expansion, which can exceed `count`. */
  readonly total: number;
  readonly keyAt: (index: number) => string;
}

const RANGE = /\{(\d{1,15})\.\.(\d{1,15})\}/g;

/**
 * Expands a pattern such as `user:{1..100000}` like shell brace expansion. Ranges are inclusive,
 * `{001..100}` keeps leading zeros, and the last range varies fastest. Ranges always ascend, even
 * if written in reverse. A pattern without a range is a single key.
 */
export function expandPattern(pattern: string): PatternKeys {
  const parts: Part[] = [];
  let end = 0;
  for (const match of pattern.matchAll(RANGE)) {
    const [text, first = '', last = ''] = match;
    const [low, high] = [Number(first), Number(last)].sort((a, b) => a - b) as [number, number];
    const isPadded = [first, last].some((digits) => digits.length > 1 && digits.startsWith('0'));
    parts.push({
      before: pattern.slice(end, match.index),
      from: low,
      count: high - low + 1,
      width: isPadded ? Math.max(first.length, last.length) : 0,
    });
    end = match.index + text.length;
  }

  const rest = pattern.slice(end);
  const total = parts.reduce((product, { count }) => product * count, 1);
  return {
    count: Math.min(total, MAX_PATTERN_KEYS),
    total,
    keyAt: (index) => {
      let left = index;
      let key = rest;
      for (const { before, from, count, width } of [...parts].reverse()) {
        key = `${before}${String(from + (left % count)).padStart(width, '0')}${key}`;
        left = Math.floor(left / count);
      }

      return key;
    },
  };
}
