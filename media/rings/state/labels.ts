import { range, sort } from 'd3';

/**
 * Moves labels apart along a line, keeping their order. A pass to the right separates them, then a
 * pass to the left pulls back any that overflow.
 * @param centers the preferred centers, in ascending order
 * @param size the width of each label. All of them together must fit in `width`.
 */
export function spreadLabels(centers: readonly number[], size: number, width: number): number[] {
  let last = -size / 2;
  const pushed = centers.map((center) => (last = Math.max(center, last + size)));
  return pushed.map((center, i) => Math.min(center, width - (centers.length - i - 0.5) * size));
}

/** Strips the suffix (domain, port) that all names share, to save space. */
export function shortenNames(names: readonly string[]): string[] {
  const [first = ''] = names;
  if (names.length < 2) return [...names];
  // A shard's number is followed by its address in parentheses.
  if (names.every((name) => name.endsWith(')'))) {
    return shortenNames(names.map((name) => name.slice(0, -1))).map((name) => `${name})`);
  }

  let cut = 0;
  for (let i = 1; i < first.length; i++) {
    const suffix = first.slice(-i);
    if (!names.every((name) => name.length > i && name.endsWith(suffix))) break;
    if (suffix.startsWith('.') || suffix.startsWith(':')) cut = i;
  }

  // Never truncate an IP address: strip only its port.
  const port = /(?<=^[^:]*|\]):\d+$/.exec(first)?.[0].length ?? 0;
  const isNumeric = names.some((name) => /\d\.\d+(:\d+)?$|:.*:/.test(name));
  const length = isNumeric ? Math.min(cut, port) : cut;
  return names.map((name) => (length === 0 ? name : name.slice(0, -length)));
}

/**
 * Shortens a name to `limit` characters, so that it can't be read as any other of `names`. It loses
 * its middle if possible, or else both ends. If neither is enough, the result exceeds the limit.
 */
export function abbreviateName(name: string, names: readonly string[], limit: number): string {
  const letters = Array.from(name);
  if (letters.length <= limit) return name;

  const others = names.filter((other) => other !== name);
  const cut = (from: number, to?: number): string => letters.slice(from, to).join('');
  const kept = limit - 1;
  // Half of a number would look like another number.
  const splitsNumber = (at: number): boolean => at > 0 && /\d\d/.test(cut(at - 1, at + 1));
  const heads = sort(
    range(limit),
    (length) => splitsNumber(length) || splitsNumber(letters.length - kept + length),
    (length) => Math.abs(length - kept / 2),
  );
  for (const length of heads) {
    const head = cut(0, length);
    const tail = cut(letters.length - kept + length);
    if (!others.some((other) => other.startsWith(head) && other.endsWith(tail))) {
      return `${head}…${tail}`;
    }
  }

  for (const from of range(1, letters.length - kept + 1)) {
    const middle = cut(from, from + kept - 1);
    if (splitsNumber(from + kept - 1)) continue;
    if (!others.some((other) => other.includes(middle))) return `…${middle}…`;
  }

  return abbreviateName(name, names, limit + 1 + (limit >> 2));
}
