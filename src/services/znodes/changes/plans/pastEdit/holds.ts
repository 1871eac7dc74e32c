/** Finds the writes of an undo that the log can't prove to be safe. Each needs the user's consent. */

import * as l10n from '../../../../../base/l10n';
import { groupBy } from '../../../../../domain/common/groupBy';
import { formatCount } from '../../../../../domain/common/numbers';
import type { AclEntry } from '../../../../../domain/znodes/acl';
import { summarizePaths } from '../../../../../domain/znodes/displayName';
import { parseCounter, toIncarnation } from '../../../../../domain/znodes/episodes/editedZnodes';
import { isNumbered } from '../../../../../domain/znodes/names';
import { lineage, parentPath, ROOT, type ZPath } from '../../../../../domain/znodes/path';
import { countDeletions, nextSequence, sameZnode } from '../../../../../domain/znodes/stat';
import { accessGain } from '../../aclRules';
import type { ChangePlan } from '../../changePlan';
import { findUnloggedParents, type LiveEdit, stateOf } from './liveEdit';

export interface Hold {
  /** A znode that a client may have deleted again takes a consent of its own. */
  readonly consent: 'force' | 'restoreDeleted';
  readonly paths: readonly ZPath[];
  /** A few words for the row of each znode. */
  readonly label: string;
  /** Describes the risk in whole sentences. */
  readonly risk: string;
}

type Writes = Pick<ChangePlan, 'creates' | 'updates'>;
type Rule = (edit: LiveEdit, writes: Writes) => Omit<Hold, 'consent'>;

export function findHolds(edit: LiveEdit, writes: Writes): Hold[] {
  const rules = [
    holdSeveralSessions,
    holdMoved,
    holdHalfTransactions,
    holdOnlyCopies,
    holdNumbered,
    holdCounters,
    holdWiderAcls,
    holdOpenChildren,
  ];
  const holds: Hold[] = [
    { consent: 'restoreDeleted', ...holdUnlogged(edit, writes) },
    ...rules.map((rule) => ({ consent: 'force', ...rule(edit, writes) }) as const),
  ];
  return holds.filter(({ paths }) => paths.length > 0);
}

const pathsOf = (writes: readonly { readonly path: ZPath }[]) => writes.map(({ path }) => path);

const holdSeveralSessions: Rule = ({ sessions }, { creates, updates }) => ({
  paths: sessions > 1 ? pathsOf([...creates, ...updates]) : [],
  label: l10n.t('several sessions'),
  risk: l10n.t(
    '{0} sessions made these changes, and some may have meant theirs.',
    formatCount(sessions),
  ),
});

const holdMoved: Rule = ({ copies }, { creates }) => {
  const paths = pathsOf(creates).filter((path) => copies.has(path));
  return {
    paths,
    label: l10n.t('may have been moved'),
    risk: l10n.t(
      'The same session created {0}, so this may have been a move. The copies stay, and a job could then be done twice. To keep only one copy, move them back instead.',
      summarizePaths([...new Set(paths.flatMap((path) => pathsOf(copies.get(path) ?? [])))]),
    ),
  };
};

const holdHalfTransactions: Rule = ({ creations, znodes }, { creates, updates }) => {
  const written = new Set(pathsOf([...creates, ...updates]));
  const isLeft = (path: ZPath): boolean => znodes.has(path) && !znodes.get(path)?.before;
  const split = creations
    .filter((it) => it.some(isLeft) && it.some((path) => written.has(path)))
    .flat();
  return {
    paths: [...new Set(split.filter((path) => written.has(path)))],
    label: l10n.t('its transaction also created a znode'),
    risk: l10n.t(
      'The same transaction created {0}, so only a part of it would be undone.',
      summarizePaths(split.filter(isLeft)),
    ),
  };
};

const holdOnlyCopies: Rule = ({ sources, earlier }, { updates }) => {
  const listLost = (path: ZPath): ZPath[] =>
    sources.get(path)?.filter((source) => !earlier.rewound.has(source)) ?? [];
  const paths = pathsOf(updates.filter(({ path, data }) => data && listLost(path).length > 0));
  return {
    paths,
    label: l10n.t('depends on another change'),
    risk: l10n.t(
      'The same session also deleted or overwrote {0}. If that was part of this change, undo it first: the current value of {1} may be its only copy, or the earlier value may refer to it.',
      summarizePaths([...new Set(paths.flatMap(listLost))]),
      summarizePaths(paths),
    ),
  };
};

const holdNumbered: Rule = (_, { creates }) => {
  const paths = pathsOf(creates).filter(isNumbered);
  return {
    paths,
    label: l10n.t('may be processed twice'),
    risk: l10n.t(
      'Numbered items would come back: {0}. The log can’t tell whether a worker had finished them, so they may be processed twice.',
      summarizePaths(paths),
    ),
  };
};

const holdCounters: Rule = ({ znodes }, { updates }) => {
  const lowered = updates.filter(({ path, data }) => {
    const { after, hasOnlyRisen } = znodes.get(path) ?? {};
    const [from, to] = [after?.data, data].map((value) => value && parseCounter(value));
    return hasOnlyRisen && typeof from === 'bigint' && typeof to === 'bigint' && to < from;
  });
  return {
    paths: pathsOf(lowered),
    label: l10n.t('may be a counter'),
    risk: l10n.t(
      'The number in {0} has only ever risen, and would go down. If it is a counter, it may hand out the same IDs again.',
      summarizePaths(pathsOf(lowered)),
    ),
  };
};

function givesMore(before: readonly AclEntry[], after: readonly AclEntry[]): boolean {
  const { anonymous, users } = accessGain(before, after);
  return (anonymous | users) !== 0;
}

const holdWiderAcls: Rule = (_, { updates }) => {
  const paths = pathsOf(
    updates.filter(({ acl, currentAcl = [] }) => acl && givesMore(currentAcl, acl)),
  );
  return {
    paths,
    label: l10n.t('gives more access'),
    risk: l10n.t(
      'The earlier ACL of {0} gives more access than the current one.',
      summarizePaths(paths),
    ),
  };
};

/** Whoever has restricted a subtree since would have restricted these znodes too. */
const holdOpenChildren: Rule = (edit, { creates }) => {
  const opened = creates.filter(({ path, sourceAcl = [] }) => {
    const parent = lineage(path).findLast((above) => stateOf(edit, above)) ?? ROOT;
    const then = edit.parents.get(parent)?.acl;
    const now = stateOf(edit, parent)?.acl;
    return then && now && givesMore(now, then) && givesMore(now, sourceAcl);
  });
  return {
    paths: pathsOf(opened),
    label: l10n.t('more open than its parent'),
    risk: l10n.t(
      'The parent of {0} has been restricted since the delete, and the earlier ACL would give more access than the parent does now.',
      summarizePaths(pathsOf(opened)),
    ),
  };
};

const holdUnlogged: Rule = (edit, { creates }) => {
  const ownChildren = groupBy(edit.earlier.own.values(), ({ path }) => parentPath(path));
  const doubtful = new Set<ZPath | undefined>(
    findUnloggedParents(edit).filter((parent) =>
      hasLostNewChild(edit, parent, ownChildren.get(parent)),
    ),
  );
  const paths = pathsOf(creates).filter((path) => doubtful.has(parentPath(path)));
  return {
    paths,
    label: l10n.t('may have been deleted again'),
    risk: l10n.t(
      'The children of {0} have changed after this log ends, so a znode that was deleted again on purpose could come back. A newer copy of the data folder would show that.',
      summarizePaths([...new Set(paths.map((path) => parentPath(path) ?? ROOT))]),
    ),
  };
};

/**
 * Whether a client may have created a child after the log's end, and that may be gone again. A stat
 * counts both, and our own undos explain a part of those counts.
 */
function hasLostNewChild(
  edit: LiveEdit,
  parent: ZPath,
  ownChildren: readonly { readonly czxid: bigint }[] = [],
): boolean {
  const now = stateOf(edit, parent)?.stat;
  if (!now) return true;

  const last = edit.parents.get(parent)?.lastStat;
  const logged = last && sameZnode(last, now) ? last : undefined;
  const own = edit.earlier.own.get(toIncarnation(parent, now.czxid));
  if (!logged && !own) return true;

  const skipped = logged ? 0 : (own?.skipped ?? 0);
  const restored = ownChildren.filter(({ czxid }) => czxid > edit.lastZxid && czxid >= now.czxid);
  const created = nextSequence(now) - (logged ? nextSequence(logged) : skipped) - restored.length;
  return created > 0 && countDeletions(now) > (logged ? countDeletions(logged) : skipped);
}
