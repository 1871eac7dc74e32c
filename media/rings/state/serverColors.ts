import { range } from 'd3';
import type { RingServer } from '../../../src/protocol/ring';
import { HUES } from '../../shared/hues';

/** Each server's index into the palette, by address. Includes servers that have left. */
export type ColorIndexes = ReadonlyMap<string, number>;

/** More colors would be hard to distinguish, so larger pools color only the highlighted server. */
const MAX_COLORED_SERVERS = 12;
/** A colored pool can grow to this size, so a 13th server doesn't repaint the ring. */
export const PALETTE_SIZE = 2 * HUES;

/**
 * Gives each server of a small pool its own color, and returns an empty map for a large pool.
 * Servers keep the color that they have in `previous`. The color of a server that has left is
 * reserved for it until the other hues are taken.
 */
export function assignColors(
  servers: readonly Pick<RingServer, 'address' | 'change'>[],
  previous: ColorIndexes,
): ColorIndexes {
  const current = servers.filter(({ change }) => change !== 'added');
  const isSmall = previous.size > 0 || current.length <= MAX_COLORED_SERVERS;
  if (!isSmall || servers.length > PALETTE_SIZE) return new Map();

  const indexes = new Map(previous);
  const present = new Set(servers.map(({ address }) => address));
  for (const address of present) {
    if (indexes.has(address)) continue;

    const holders = new Map([...indexes].map(([holder, index]) => [index, holder]));
    const free = range(PALETTE_SIZE).filter((index) => !present.has(holders.get(index) ?? ''));
    const index = free.find((hue) => hue < HUES && !holders.has(hue)) ?? free[0] ?? 0;
    indexes.delete(holders.get(index) ?? '');
    indexes.set(address, index);
  }

  return indexes;
}

/** Returns the CSS value of a palette index. */
export const toCssColor = (index: number): string => `var(--server-${index})`;

/** The highlight color for a pool whose servers have no colors of their own. */
export const ACCENT = toCssColor(1);
