import * as l10n from '../../base/l10n';
import { commaList } from '../common/joinText';
import { voterIds } from './stages';
import type { RolloutServer } from './state';

// A host that is declared gone may still return, with a list that we can no longer change. Until
// no other server accepts its votes, every stage's majorities must overlap with that list's.

/** Returns the voters of each list that a silent server may have. It is empty if they are unknown. */
const listPossibleVoters = ({ list, sentList }: RolloutServer): number[][] =>
  list ? [list, sentList ?? list].map(voterIds) : [];

/**
 * Whether a silent voter can be dropped from these voters without allowing two disjoint quorums.
 * Its own list may be a stage ahead or behind. With 2k + 1 voters, a majority of that list (at
 * least k + 1 of them) overlaps with one of the remaining 2k (also k + 1). With an even count it
 * may not, so the server must be known to have exactly these voters.
 */
export function canDrop(server: RolloutServer, voters: readonly number[]): boolean {
  const possible = listPossibleVoters(server);
  return voters.length % 2 === 1
    ? possible.every((own) => countDifferences(own, voters) <= 1)
    : possible.length > 0 && possible.every((own) => countDifferences(own, voters) === 0);
}

/**
 * Returns the next stage's voters on the way to dropping a gone voter: these without it, or else
 * those of the stage that it was left in. Undefined if neither is safe.
 */
export function leaveBehind(gone: RolloutServer, voters: readonly number[]): number[] | undefined {
  if (canDrop(gone, voters)) return voters.filter((id) => id !== gone.id);
  return listPossibleVoters(gone).find(
    (own) => countDifferences(own, voters) === 1 && canDrop(gone, own),
  );
}

const countDifferences = (a: readonly number[], b: readonly number[]): number =>
  2 * new Set([...a, ...b]).size - a.length - b.length;

/**
 * Returns the manual steps that remove gone servers when no order of restarts is safe. They are
 * safe because no server runs until none of them lists a gone one.
 * @param voters the voters to keep, all in sync. Undefined if there is no quorum
 */
export function describeManualRemoval(gone: readonly number[], voters?: readonly number[]): string {
  return voters
    ? l10n.t(
        'Removing server {0} one restart at a time could elect two leaders if its host returns. Do it by hand, with an outage: (1) Stop all servers. (2) In every server’s file, keep only the server.N lines of voters {1} and of the observers. (3) Start them, and run this again.',
        commaList(gone),
        commaList(voters),
      )
    : l10n.t(
        'No restart can safely restore the quorum without server {0}. Bring it back if you can. Otherwise: (1) Make sure that its host can’t return. (2) Stop all servers, and back up their data. (3) Follow “Recover an ensemble” in the manual. The latest writes may be lost.',
        commaList(gone),
      );
}
