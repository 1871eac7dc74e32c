import { describe, expect, it } from 'vitest';
import { DAY_MS } from '../../../../../src/domain/common/time';
import type { ConnectionProfile } from '../../../../../src/domain/znodes/connection/connection';
import { parseProfiles } from '../../../../../src/domain/znodes/connection/connectionsSetting';
import {
  compareData,
  compareEnsembles,
  type EnsembleIdentity,
  isProvablyStandalone,
  parseIdentity,
  type Verdict,
} from '../../../../../src/domain/znodes/connection/identity';
import { findLoadRefusal } from '../../../../../src/domain/znodes/connection/loadRefusal';
import {
  decideProtection,
  type Evidence,
  isProtected,
  type Subject,
  withInherited,
  withoutInherited,
} from '../../../../../src/domain/znodes/connection/protection';
import { matchEnsemble } from '../../../../../src/services/znodes/undo/undoFiles';
import type { JournalHeader } from '../../../../../src/services/znodes/undo/undoLines';

/** An identity read on `day`. Each znode is a zxid and the day of its transaction. */
const read = (
  day: number,
  hosts: string | undefined,
  oldestZnodes: [number, number][],
  more: Partial<EnsembleIdentity> = {},
): EnsembleIdentity => ({
  members: hosts?.split(',').flatMap((host) => (host ? [{ host }] : [])),
  oldestZnodes: oldestZnodes.map(([czxid, created]) => ({
    czxid: String(czxid),
    ctime: created * DAY_MS,
  })),
  isComplete: true,
  zxid: String(day * 100),
  time: day * DAY_MS,
  ...more,
});
const FQDN = 'a.corp.example,b.corp.example';
const PODS = 'zk-0.zk-hs,zk-1.zk-hs';
const OLD: [number, number][] = [[2, 1]];
const NEW: [number, number][] = [[1_500, 15]];
const HIDDEN = { isComplete: false };
/** It had more top-level znodes than it lists. The newest is from zxid 500 on day 5. */
const CUT = read(10, FQDN, OLD, { newestZnode: { czxid: '500', ctime: 5 * DAY_MS } });
const OPAQUE = read(20, undefined, [], HIDDEN);
const ELECTED = { zxid: String(0x1_0000_0005n) };

it.each<[string, boolean, string[] | undefined, bigint]>([
  ['a server without members or elections', true, [], 5n],
  ['an ensemble', false, ['zk1'], 0x1_0000_0005n],
  ['a leader that used to be standalone', false, [], 0x1_0000_0005n],
  ['Keeper, which has no epochs', false, ['keeper1'], 5n],
  ['3.4, or a hidden configuration', false, undefined, 5n],
  ['a disconnected client', false, [], 0n],
])('isProvablyStandalone for %s is %s', (_, expected, members, zxid) => {
  expect(isProvablyStandalone(members, zxid)).toBe(expected);
});

it('is unsure about a local port whose leader lists no members and hides its znodes', () => {
  const other = { id: 'prod', production: true } as ConnectionProfile;
  const findUnsure = (identity: EnsembleIdentity) =>
    decideProtection({ isForwardable: true, identity }, [{ other, sharesAddress: false }]).unsure;
  expect(findUnsure(read(20, '', [], { ...HIDDEN, ...ELECTED }))).toEqual([other]);
  expect(findUnsure(read(20, '', [], HIDDEN))).toEqual([]);
});

// prettier-ignore
it.each<[string, EnsembleIdentity, EnsembleIdentity, Verdict, Verdict]>([
  ['a restarted standalone server', read(10, '', OLD), read(20, '', OLD), 'same', 'same'],
  ['a resize', read(10, FQDN, OLD), read(20, 'b.corp.example,c.corp.example', OLD), 'same', 'same'],
  ['a resize on this machine', read(10, '', OLD), read(20, 'localhost', OLD), 'same', 'same'],
  ['an unreadable configuration', read(10, FQDN, OLD), read(20, undefined, OLD), 'same', 'same'],
  ['a leader that used to be standalone', read(10, FQDN, OLD), read(20, '', OLD, ELECTED), 'same', 'same'],
  ['a backup restored locally', read(10, FQDN, OLD), read(20, '', OLD), 'unsure', 'unsure'],
  ['a rebuild on the same machines', read(10, FQDN, OLD), read(20, FQDN, [[2, 15]]), 'same', 'different'],
  ['a rebuild, or a new namespace', read(10, PODS, OLD), read(20, PODS, [[2, 15]]), 'unsure', 'different'],
  ['an old namespace with the same pods', read(10, PODS, OLD), read(20, PODS, [[1_500, 3]]), 'different', 'different'],
  ['containers that list themselves as 0.0.0.0', read(10, `0.0.0.0,${FQDN}`, OLD), read(20, '0.0.0.0,zoo2', [[2, 15]]), 'different', 'different'],
  ['single containers that do', read(10, '0.0.0.0', OLD), read(20, '0.0.0.0', NEW), 'different', 'unsure'],
  ['a name that every Docker host has', read(10, 'host.docker.internal', OLD), read(20, 'host.docker.internal', NEW), 'unsure', 'unsure'],
  ['an address that every Docker host has', read(10, '172.17.0.2', OLD), read(20, '172.17.0.2', NEW), 'unsure', 'unsure'],
  ['a copy that is behind the original', read(10, PODS, OLD), read(20, PODS, OLD, { zxid: '900' }), 'same', 'unsure'],
  ['other members', read(10, FQDN, []), read(20, 'x.corp.example', []), 'different', 'different'],
  ['a new, empty server', read(10, '', OLD), read(20, '', [], { zxid: '1' }), 'different', 'different'],
  ['all top-level znodes replaced', read(10, '', OLD), read(20, '', NEW), 'different', 'unsure'],
  ['the oldest of many znodes deleted', CUT, read(20, FQDN, [[500, 5]]), 'same', 'same'],
  ['only unlisted znodes left', CUT, read(20, FQDN, [[300, 3]]), 'same', 'same'],
  ['the same without members', CUT, read(20, undefined, [[300, 3]]), 'different', 'unsure'],
  ['an old znode that would have been the newest', CUT, read(20, FQDN, [[700, 7]]), 'different', 'different'],
  ['an empty server that was filled', read(10, '', []), read(20, '', NEW), 'unsure', 'same'],
  ['the same with a slow clock', read(10, '', []), read(20, '', [[1_500, 9]]), 'unsure', 'same'],
  ['an empty server and an old one', read(10, '', []), read(20, '', OLD), 'different', 'different'],
  ['a server that shows nothing', read(10, '', OLD), OPAQUE, 'unsure', 'unsure'],
  ['a hardened server and an open one', read(10, undefined, [], HIDDEN), read(20, '', OLD), 'different', 'unsure'],
])('compares %s for protection and for undo', (_, then, now, protection, undo) => {
  expect(compareEnsembles(now, then)).toBe(protection);
  expect(compareData(then, now, { isSameAddress: true, isForwardable: true })).toBe(undo);
});

it('trusts a remote address, allows for deleted znodes, and needs evidence for a new port', () => {
  const then = read(10, '', OLD);
  expect(compareData(then, OPAQUE, { isSameAddress: true, isForwardable: false })).toBe('same');
  const samePort = { isSameAddress: true, isForwardable: true };
  expect(compareData(then, read(20, '', NEW), samePort, true)).toBe('same');
  const newPort = { isSameAddress: false, isForwardable: true };
  expect(compareData(then, read(20, '', OLD), newPort)).toBe('same');
  expect(compareData(then, read(20, '', NEW), newPort, true)).toBe('unsure');
});

it('does not take a copy at another remote address for the place of a change', () => {
  const match = (members: string, connectString: string) => {
    const header = {
      place: 'staging-1:2181,staging-2:2181',
      ensemble: { chroot: '', identity: read(10, members, OLD) },
    } as JournalHeader;
    const now = { chroot: '', identity: read(20, members, OLD) };
    return matchEnsemble(header, { connectString }, now, []);
  };

  expect(match(PODS, 'prod:2181')).toBe('unsure');
  expect(match('', 'prod:2181')).toBe('unsure');
  expect(match(FQDN, 'alias:2181')).toBe('same');
  expect(match(PODS, 'staging-2:2181,staging-3:2181')).toBe('same');
  expect(match(PODS, 'localhost:2182')).toBe('same');
});

it('rejects a damaged identity', () => {
  const identity = read(10, FQDN, OLD);
  expect(parseIdentity(JSON.parse(JSON.stringify(identity)))).toEqual(identity);
  for (const damage of [
    { zxid: 'x' },
    { oldestZnodes: [{ czxid: 2, ctime: 1 }] },
    { members: [null] },
  ]) {
    expect(parseIdentity({ ...identity, ...damage })).toBeUndefined();
  }
});

const profile = (id: string, more: Partial<ConnectionProfile> = {}): ConnectionProfile => ({
  ...(parseProfiles([{ id, connectString: id }], 'user').profiles[0] ?? expect.unreachable()),
  readOnly: false,
  ...more,
});

describe('decideProtection', () => {
  const other = profile('prod', { production: true, readOnly: true });
  const known = read(10, FQDN, OLD);
  const same = read(20, FQDN, OLD);
  const copy = read(20, '', OLD);
  const dev = read(20, '', NEW);
  const own = profile('own');
  const preset = profile('own', { origin: 'workspace' });
  const direct = { isForwardable: false };
  const said = (answer: 'same' | 'different' | 'writable', identity: EnsembleIdentity) => ({
    answer: { answer, identity },
  });

  // prettier-ignore
  it.each<[string, Partial<Subject>, Partial<Evidence>, string]>([
    ['a bare address', { identity: same, ...direct }, {}, 'production readOnly'],
    ['a saved tunnel', { own, identity: same }, {}, 'production readOnly'],
    ['a workspace connection', { own: preset, ...direct }, { sharesAddress: true }, 'production readOnly'],
    ['a preset beside another preset', { own: preset }, { other: { ...other, origin: 'workspace' }, sharesAddress: true }, 'production'],
    ['a second connection for writing', { own }, { sharesAddress: true }, 'production'],
    ['the same, under an alias', { own, identity: same, ...direct }, {}, 'production'],
    ['a tunnel marked as production', { own: { ...own, production: true }, identity: same }, {}, 'production'],
    ['a tunnel that the user made writable', { own, identity: same }, said('writable', same), 'production'],
    ['one made writable for another ensemble', { own, identity: same }, said('writable', dev), 'production readOnly'],
    ['a development server', { own, identity: dev }, {}, ''],
    ['one beside a connection never opened', { own, identity: dev }, { known: undefined }, ''],
    ['one on the port of a tunnel', { identity: dev }, { sharesAddress: true }, 'unsure'],
    ['a listed member', { identity: same }, { known: undefined, listedAs: 'distinctive' }, 'production readOnly'],
    ['a second ensemble on the same machines', { identity: read(20, FQDN, [[7, 3]]) }, { listedAs: 'distinctive' }, 'unsure'],
    ['a listed member after a migration', { identity: read(20, 'x.corp.example', NEW) }, { listedAs: 'distinctive' }, 'production readOnly'],
    ['a member with a common name', { identity: same }, { known: undefined, listedAs: 'common' }, 'unsure'],
    ['a tunnel that shows nothing', { identity: OPAQUE }, { known: undefined }, 'unsure'],
    ['a copy', { own, identity: copy }, {}, 'unsure'],
    ['a copy that is read-only anyway', { own: { ...own, readOnly: true }, identity: copy }, {}, 'readOnly'],
    ['a copy, after "different"', { own, identity: copy }, said('different', copy), ''],
    ['a copy, after "same"', { own, identity: copy }, said('same', copy), 'production readOnly'],
    ['a copy, after an answer about another', { own, identity: copy }, said('different', read(15, PODS, [])), 'unsure'],
    ['the original, whatever was answered', { own, identity: same }, said('different', same), 'production readOnly'],
    ['a remote address that now leads to other data', { identity: dev, ...direct }, { sharesAddress: true }, 'production readOnly'],
    ['a tunnel on its usual port', { identity: same }, { sharesAddress: true }, 'production readOnly'],
    ['a listed member of the known ensemble', { identity: same }, { listedAs: 'distinctive' }, 'production readOnly'],
    ['a second ensemble that shares one machine', { identity: read(20, 'b.corp.example,c.corp.example', [[7, 3]]) }, { listedAs: 'distinctive' }, 'unsure'],
    ['a listed address before it connects', {}, { listedAs: 'distinctive' }, 'production readOnly'],
    ['a listed address that shows nothing', { identity: OPAQUE }, { listedAs: 'distinctive' }, 'production readOnly'],
    ['a listed member, if the other showed nothing', { identity: same }, { known: OPAQUE, listedAs: 'distinctive' }, 'production readOnly'],
    ['a remote server that shows nothing', { identity: OPAQUE, ...direct }, { known: undefined }, ''],
    ['a tunnel that shows its members', { identity: read(20, FQDN, [], HIDDEN) }, { known: undefined }, ''],
    ['a tunnel that shows its znodes', { identity: read(20, undefined, OLD) }, { known: undefined }, ''],
    ['a tunnel before it connects', {}, { hasGap: true, rivals: [same] }, ''],
    ['a development server, if records are lost', { identity: dev }, { hasGap: true }, 'unsure'],
    ['any server, if the only record is lost', { identity: dev }, { known: undefined, hasGap: true }, 'unsure'],
    ['the original, if records are lost', { identity: same }, { hasGap: true }, 'production readOnly'],
    ['one of the ensembles that the other has led to', { identity: dev }, { rivals: [known, dev] }, 'unsure'],
    ['none of them', { identity: dev }, { rivals: [known] }, ''],
    ['a copy, after "writable"', { own, identity: copy }, said('writable', copy), 'production'],
    ['a copy that has a new znode since "different"', { own, identity: read(21, '', [...OLD, ...NEW]) }, said('different', copy), ''],
    ['a tunnel that still shows nothing, after "different"', { identity: OPAQUE }, said('different', OPAQUE), ''],
    ['a tunnel that shows nothing since "different"', { identity: OPAQUE }, said('different', copy), 'unsure'],
    ['a remote server that shows nothing since "different"', { identity: OPAQUE, ...direct }, said('different', copy), ''],
    ['a writable tunnel before it connects', { own }, { listedAs: 'distinctive', ...said('writable', same) }, 'production readOnly'],
    ['a tunnel marked as production, beside a read-only one', { own: { ...own, production: true }, identity: same }, { other: { ...other, production: false } }, 'production readOnly'],
    ['a copy of a read-only ensemble', { identity: copy }, { other: { ...other, production: false } }, 'unsure'],
    ['a copy of a production ensemble', { identity: copy }, { other: { ...other, readOnly: false } }, 'unsure'],
    ['a copy that is production anyway', { own: { ...own, production: true }, identity: copy }, {}, 'production'],
    ['a copy of an unprotected ensemble', { identity: copy }, { other: profile('dev') }, ''],
  ])('protects %s', (_, subject, evidence, expected) => {
    const { production, readOnly, unsure } = decideProtection({ isForwardable: true, ...subject }, [
      { other, sharesAddress: false, known, ...evidence },
    ]);
    const flags = [production && 'production', readOnly && 'readOnly', unsure[0] && 'unsure'];
    expect(flags.filter(Boolean).join(' ')).toBe(expected);
  });
});

it.each<[Partial<ConnectionProfile>, boolean]>([
  [{}, false],
  [{ production: true }, true],
  [{ readOnly: true }, true],
  [{ readOnly: true, origin: 'workspace' }, true],
  [{ readOnly: true, origin: 'sandbox' }, false],
])('passes on the flags of a connection with %o: %s', (settings, expected) => {
  expect(isProtected(profile('other', settings))).toBe(expected);
});

describe('inherited flags', () => {
  const prod = profile('prod');
  const none = { production: undefined, readOnly: undefined, unsure: [] };
  const production = { production: true };
  const readOnly = { readOnly: true };
  const both = { production: prod, readOnly: prod };

  // prettier-ignore
  it.each([
    [{}, {}, {}],
    [{}, { production: prod }, { ...production, inherited: { production: prod.name } }],
    [{}, { readOnly: prod }, { ...readOnly, inherited: { readOnly: prod.name } }],
    [production, both, { ...readOnly, inherited: { readOnly: prod.name } }],
    [readOnly, both, { ...production, inherited: { production: prod.name } }],
    [{ ...production, ...readOnly }, both, {}],
  ])('are added to %o, name their source, and are never saved (%#)', (settings, sources, added) => {
    const own = profile('own', settings);
    const effective = withInherited(own, { ...none, ...sources });
    expect(effective).toEqual({ ...own, ...added });
    expect(withoutInherited(effective)).toEqual(own);
  });
});

it('load tests only real, writable servers, and production only on request', () => {
  const dev = profile('dev');
  expect(findLoadRefusal(dev)).toBeUndefined();
  expect(findLoadRefusal({ ...dev, production: true })).toMatch(/--allow-production/);
  expect(findLoadRefusal({ ...dev, production: true }, true)).toBeUndefined();
  expect(findLoadRefusal({ ...dev, readOnly: true }, true)).toMatch(/read-only/);
  expect(findLoadRefusal({ ...dev, origin: 'sandbox' })).toMatch(/no real servers/);
});
