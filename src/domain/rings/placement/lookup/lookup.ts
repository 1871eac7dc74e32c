/**
 * Maps hashes to servers. Owners are indexes into the server list, or -1 for none. Hashes are
 * 32-bit (`lo` is ignored) or 64-bit, split into unsigned halves.
 */
export interface HashLookup {
  find(hi: number, lo: number): number;
  /** Returns the exact share of the hash space for each of `count` servers. */
  shares(count: number): Float64Array;
  /**
   * Yields the owner and then its fallback servers, without duplicates. Stops when the program
   * defines no further fallback.
   */
  walk(hi: number, lo: number): Iterable<number>;
}

/** Sentinel for "no owner" in 16-bit owner arrays. */
export const NO_OWNER = 0xffff;
