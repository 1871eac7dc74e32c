import { describe, expect, it } from 'vitest';
import type { ZnodeStat } from '../../../../../../src/domain/znodes/stat';
import {
  decideUndo,
  type CurrentZnode,
  type JournaledZnode,
} from '../../../../../../src/services/znodes/changes/plans/undoRules';
import { computeChecksum, PENDING_ZNODE } from '../../../../../../src/services/znodes/undo/journal';
import { bytes, path } from '../../../../../integration/engineSupport';
import { acl, OPEN } from '../sandbox';

const at = path('/a');
const OURS = 'world:anyone:rwa';
const THEIRS = 'world:anyone:ra';
const MASKED = [{ scheme: 'digest', id: 'bob:x', permissions: 31 }];
const SESSION = { who: [], sessionId: 7n };

/** By default, the znode as it was before our change. */
function now(data: string | undefined, more: Partial<ZnodeStat> = {}, list = OPEN): CurrentZnode {
  const stat = {
    czxid: 5n,
    ctime: 1_000,
    version: 0,
    aversion: 0,
    dataLength: 3,
    ...more,
  } as ZnodeStat;
  return { data: data === undefined ? data : bytes(data), stat, acl: acl(list), revision: stat };
}

const { stat } = now('old');
const mode = { kind: 'persistent' } as const;
const before = { path: at, data: bytes('old'), acl: acl(OPEN), mode, stat };
const after = { path: at, czxid: 5n, ctime: 1_000, version: 0 };
const checksum = computeChecksum(bytes('new'));
const newValue = { ...after, version: 1, data: bytes('new') };

const CHANGES = {
  delete: { before },
  'delete of our ephemeral': { before: { ...before, mode: { kind: 'ephemeral', owner: 7n } } },
  'delete of their ephemeral': { before: { ...before, mode: { kind: 'ephemeral', owner: 8n } } },
  create: { after: { ...after, checksum } },
  'unconfirmed create': { after: { ...after, checksum, ...PENDING_ZNODE } },
  save: { before, after: newValue },
  'save under a masked ACL': { before: { ...before, acl: MASKED }, after: newValue },
  'change of a password': {
    before,
    after: { ...after, acl: [{ scheme: 'digest', id: 'bob:new', permissions: 31 }] },
  },
  'ACL change': { before, after: { ...after, acl: acl(OURS) } },
  'change of a masked ACL': {
    before: { ...before, acl: MASKED },
    after: { ...after, acl: acl(OURS) },
  },
  grant: { before: { ...before, acl: acl(OURS) }, after: { ...after, acl: acl(OPEN) } },
  'change of both': { before, after: { ...newValue, acl: acl(OURS) } },
  'interrupted change': { before, after: { ...newValue, acl: acl(OPEN), interimAcl: acl(OURS) } },
} satisfies Record<string, Omit<JournaledZnode, 'path'>>;

const written = { version: 1 };
const aclSet = { aversion: 1 };
const recreated = { czxid: 9n };
const both = { ...written, ...aclSet };
/** Deleted by a later change, and brought back by its undo. */
const restored = (list: string) => ({ ...now('old', recreated, list), revision: stat });

describe('decideUndo', () => {
  it.each<[keyof typeof CHANGES, string, string, CurrentZnode | 'hidden' | undefined]>([
    ['delete', 'is missing', 'recreate', undefined],
    ['delete', 'was never deleted', 'none', now(undefined)],
    ['delete', 'is back with its value', 'none', now('old', recreated)],
    ['delete', 'is back with another value', 'exists', now('theirs', recreated)],
    ['delete', 'was changed instead', 'changed', now('theirs', written)],
    ['delete', 'is hidden', 'exists', 'hidden'],
    ['delete', 'is back but unreadable', 'exists', now(undefined, recreated)],
    ['delete of our ephemeral', 'is missing', 'recreate', undefined],
    ['delete of their ephemeral', 'is missing', 'ephemeral', undefined],
    ['create', 'is missing', 'none', undefined],
    ['create', 'is untouched', 'delete', now(undefined)],
    ['create', 'has our value again', 'delete', now('new', { version: 2 })],
    ['create', 'was written', 'changed', now('theirs', written)],
    ['create', 'was written and is unreadable', 'changed', now(undefined, written)],
    ['create', 'was re-created with our value', 'changed', now('new', recreated)],
    ['create', 'is hidden', 'noPermission', 'hidden'],
    ['unconfirmed create', 'has our value', 'delete', now('new')],
    ['unconfirmed create', 'has another value', 'changed', now('theirs')],
    ['unconfirmed create', 'was written', 'changed', now('new', written)],
    ['save', 'is missing', 'gone', undefined],
    ['save', 'was never written', 'none', now('old')],
    ['save', 'has its old value again', 'none', now('old', { version: 2 })],
    ['save', 'has our value', 'revert data', now('new', written)],
    ['save', 'has our value and their ACL', 'revert data', now('new', both, THEIRS)],
    ['save', 'has their value at our version', 'changed', now('theirs', written)],
    ['save', 'was re-created with our value', 'changed', now('new', { ...written, ...recreated })],
    ['save', 'is unreadable', 'noPermission', now(undefined, written)],
    [
      'save',
      'has our value and a masked ACL',
      'revert data',
      { ...now('new', written), acl: MASKED },
    ],
    ['ACL change', 'was never written', 'none', now('old')],
    ['ACL change', 'has its old ACL again', 'none', now('old', { aversion: 2 })],
    ['ACL change', 'has our ACL', 'revert acl', now('old', aclSet, OURS)],
    ['ACL change', 'has their ACL', 'changed', now('old', aclSet, THEIRS)],
    ['ACL change', 'has our ACL and their value', 'changed', now('secret', both, OURS)],
    ['grant', 'has our ACL and their value', 'revert acl', now('secret', both, OPEN)],
    ['ACL change', 'has our ACL and was rewritten', 'changed', now('old', both, OURS)],
    ['ACL change', 'was restored with our ACL', 'revert acl', restored(OURS)],
    ['ACL change', 'was restored with their ACL', 'changed', restored(THEIRS)],
    ['ACL change', 'has a masked ACL', 'noPermission', { ...now('old', aclSet), acl: MASKED }],
    ['change of a masked ACL', 'has our ACL', 'noAcl', now('old', aclSet, OURS)],
    ['change of a masked ACL', 'was never written', 'none', now('old', {}, THEIRS)],
    ['save under a masked ACL', 'has our value', 'revert data', now('new', written)],
    [
      'change of a password',
      'has a masked ACL',
      'noPermission',
      { ...now('old', aclSet), acl: MASKED },
    ],
    ['change of both', 'has both', 'revert data acl', now('new', both, OURS)],
    ['change of both', 'has only our value', 'revert data', now('new', written)],
    ['change of both', 'has only our ACL', 'revert acl', now('old', aclSet, OURS)],
    ['change of both', 'has our value and their ACL', 'changed', now('new', both, THEIRS)],
    ['change of both', 'has our ACL and their value', 'changed', now('theirs', both, OURS)],
    ['interrupted change', 'has the interim ACL', 'revert acl', now('old', aclSet, OURS)],
  ])('after our %s, if the znode %s: %s', (change, _, expected, current) => {
    const decision = decideUndo({ path: at, ...CHANGES[change] }, current, SESSION);
    const parts =
      decision.action === 'revert' ? ['data', 'acl'].filter((part) => part in decision.update) : [];
    const summary =
      decision.action === 'refuse' ? decision.why : [decision.action, ...parts].join(' ');
    expect(summary).toBe(expected);
  });

  it('writes the old value only over the current version, and under its old protection', () => {
    const current = now('new', both, OURS);
    expect(decideUndo({ path: at, ...CHANGES['change of both'] }, current, SESSION)).toMatchObject({
      update: { data: before.data, acl: before.acl, sourceAcl: before.acl, expected: current.stat },
    });
  });

  it.each([
    ['save', now('new', { ...written, dataLength: 40 }), 3 + 40],
    ['ACL change', now('old', aclSet, OURS), 0],
  ] as const)(
    'journals both values only if it reverts one: %s',
    (change, current, journaledBytes) => {
      const decision = decideUndo({ path: at, ...CHANGES[change] }, current, SESSION);
      expect(decision).toMatchObject({ update: { journaledBytes } });
    },
  );
});
