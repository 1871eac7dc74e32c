import { groupBy } from '../../common/groupBy';

/** A list with at least one item. */
export type Group<T> = readonly [T, ...T[]];

/** Groups items by key, in order of first appearance. Rules use it to report each cause once. */
export const listGroups = <T>(items: Iterable<T>, keyOf: (item: T) => string): Group<T>[] => [
  ...groupBy(items, keyOf).values(),
];

export const distinct = <T>(items: Iterable<T>): T[] => [...new Set(items)];

/** The largest value, or 0. Unlike `Math.max(...values)`, it takes a list of any length. */
export const maxOf = <T>(items: readonly T[], valueOf: (item: T) => number): number =>
  items.reduce((max, item) => Math.max(max, valueOf(item)), 0);
