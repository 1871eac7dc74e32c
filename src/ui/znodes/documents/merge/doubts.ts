/**
 * No parser knows which item of a list is which, so matching them is a guess. These rules find the
 * cases in which a wrong guess would change the result.
 */

import { listKeyless, type Entries } from './matchEntries';
import { isHeading, listFields, type Entry } from './outline';
import { isSame, type Versions } from './versions';

export function hasDoubt(versions: Versions<Entries>): boolean {
  const { base, mine, theirs } = versions;
  return (
    mayRepeatItem(versions) ||
    mayReviveEntry(versions) ||
    extendsLostList(base, mine, theirs) ||
    extendsLostList(base, theirs, mine) ||
    mayLoseMove(base, mine, theirs) ||
    mayLoseMove(base, theirs, mine) ||
    (mayHaveMovedEdited(base, mine) && mayHaveMovedEdited(base, theirs))
  );
}

/** Lists the entries without a key that a side has added or changed. */
const listEdited = (base: Entries, side: Entries): [id: string, entry: Entry][] =>
  listKeyless(side).filter(([id, { text }]) => text !== base.get(id)?.text);

/** Whether two different items, one from each side, share a new field, which may be their name. */
function mayRepeatItem({ base, mine, theirs }: Versions<Entries>): boolean {
  const known = new Set(listKeyless(base).flatMap(([, entry]) => listFields(entry)));
  const listNewFields = (side: Entries): (readonly [field: string, id: string])[] =>
    listEdited(base, side)
      .flatMap(([id, entry]) => listFields(entry).map((field) => [field, id] as const))
      .filter(([field]) => !known.has(field));

  const owners = new Map(listNewFields(mine));
  return listNewFields(theirs).some(([field, id]) => owners.has(field) && owners.get(field) !== id);
}

/** Whether an entry that both sides lack may live on, renamed or changed, in one that is new. */
function mayReviveEntry({ base, mine, theirs }: Versions<Entries>): boolean {
  // Which item a changed one comes from is a guess, so only the same text counts.
  const lacks = (side: Entries, id: string, { key, text }: Entry): boolean =>
    key === undefined ? side.get(id)?.text !== text : !side.has(id);
  const isAnyLost = [...base].some(([id, it]) => lacks(mine, id, it) && lacks(theirs, id, it));
  const isNewOnOneSide = (id: string): boolean => !base.has(id) && mine.has(id) !== theirs.has(id);
  return isAnyLost && [...mine.keys(), ...theirs.keys()].some(isNewOnOneSide);
}

/** Whether one side adds to a TOML list that the other has renamed or removed. */
function extendsLostList(base: Entries, adder: Entries, other: Entries): boolean {
  const lost = new Set([...base.values()].map(({ line }) => line).filter(isHeading));
  for (const { line } of other.values()) lost.delete(line);
  return [...adder].some(([id, { line }]) => !base.has(id) && lost.has(line));
}

/** Whether one side has moved items, while the other's edited item may be one that it seems to lack. */
function mayLoseMove(base: Entries, mover: Entries, other: Entries): boolean {
  const listShared = (a: Entries, b: Entries): string[] =>
    listKeyless(a)
      .map(([id]) => id)
      .filter((id) => b.has(id));
  return (
    listKeyless(base).some(([id]) => !other.has(id)) &&
    listEdited(base, other).length > 0 &&
    !isSame(listShared(base, mover), listShared(mover, base))
  );
}

/** Whether a side's new item may be a lost one, moved and edited. If both sides have one, the order is open. */
function mayHaveMovedEdited(base: Entries, side: Entries): boolean {
  const listOnlyIn = (a: Entries, b: Entries): string[] =>
    listKeyless(a).flatMap(([id, entry]) => (b.has(id) ? [] : listFields(entry)));
  const lost = new Set(listOnlyIn(base, side));
  return listOnlyIn(side, base).some((field) => lost.has(field));
}
