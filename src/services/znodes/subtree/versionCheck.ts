import * as l10n from '../../../base/l10n';
import type { ZPath } from '../../../domain/znodes/path';
import { nextSequence, sameZnode } from '../../../domain/znodes/stat';
import type { TreeZnode } from './difference';

/**
 * Compares the versions and sequence counters of znodes whose values and ACLs are equal. That proves
 * a backup or a restored ensemble, which has the very same znodes as its source. A copy or an export
 * has other znodes, whose versions started at 0, so there is nothing to compare.
 */
export class VersionCheck {
  /** The znodes that were written to, or handed out a sequence number, on one side only. */
  readonly changed: ZPath[] = [];
  private hasSameZnodes = false;
  private hasCopies = false;

  /** Takes a pair of znodes that `differences` found equal. */
  readonly add = (left: TreeZnode, right: TreeZnode): void => {
    const { stat: a } = left;
    const { stat: b } = right;
    // All servers have the root and /zookeeper, without a creation time, so those prove nothing.
    if (a?.ctime === 0 || b?.ctime === 0) return;
    if (!a || !b || !sameZnode(a, b)) {
      this.hasCopies = true;
      return;
    }

    this.hasSameZnodes = true;
    // ClickHouse Keeper's counters are only estimates.
    const hasExactCounters =
      left.nextSequence === nextSequence(a) && right.nextSequence === nextSequence(b);
    const isSame =
      a.mzxid === b.mzxid &&
      a.version === b.version &&
      a.aversion === b.aversion &&
      (!hasExactCounters || left.nextSequence === right.nextSequence);
    if (!isSame) this.changed.push(left.path);
  };

  /** Says what a comparison without any difference has proved. */
  describeEquality(): string {
    return this.hasSameZnodes && !this.hasCopies
      ? l10n.t('The values, ACLs, versions and sequence counters are the same.')
      : l10n.t(
          'The values and ACLs are the same. Versions and sequence counters weren’t compared, because a copy has its own.',
        );
  }
}
