import { splitAtLf } from '../../../../base/lines';
import { passesParser } from './checkMerge';
import { markDifferences } from './markDifferences';
import { proposeMerge } from './proposeMerge';
import { repeatsName } from './repeatedNames';
import { pickChanged, type Merged } from './versions';

export interface MergeInput {
  /** The text that both started from. If it is unknown, every difference is a conflict. */
  readonly base: string | undefined;
  readonly mine: string;
  readonly theirs: string;
}

/**
 * Merges another client's changes with the user's. Indentation proposes a result, and a real parser
 * checks it. If the parser disagrees, or a name would be set twice, every difference is a conflict.
 */
export function mergeLines({ base, mine, theirs }: MergeInput): Merged {
  const sides = { mine: splitAtLf(mine), theirs: splitAtLf(theirs) };
  if (base === undefined) return markDifferences(sides);

  const versions = { base: splitAtLf(base), ...sides };
  const changed = pickChanged(versions);
  if (changed) return changed;

  const proposal = proposeMerge(versions);
  const isSound = passesParser(versions, proposal) && !repeatsName(versions, proposal);
  return isSound ? proposal : markDifferences(sides);
}
