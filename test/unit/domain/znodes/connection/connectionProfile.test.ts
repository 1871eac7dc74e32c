import { describe, expect, it } from 'vitest';
import {
  idFromName,
  type ConnectionProfile,
} from '../../../../../src/domain/znodes/connection/connection';
import {
  mergeProfiles,
  parseProfiles,
  withoutProfile,
  withProfile,
} from '../../../../../src/domain/znodes/connection/connectionsSetting';
import { termsOf } from '../../../../../src/domain/znodes/connection/workspaceRules';

const prod: ConnectionProfile = {
  id: 'prod-eu',
  name: 'Production EU',
  connectString: 'zk1:2181,zk2:2181/app',
  readOnly: true,
  production: false,
  keepUndo: true,
  auth: 'digest',
  origin: 'user',
};

describe('parseProfiles', () => {
  it('parses a complete entry', () => {
    const { origin, ...saved } = prod;
    expect(parseProfiles([saved], origin)).toEqual({ profiles: [prod], problems: [] });
  });

  it('defaults to read-only, no authentication, and the ID as the name', () => {
    const { profiles } = parseProfiles([{ id: 'a', connectString: 'h' }], 'workspace');
    expect(profiles).toEqual([
      {
        id: 'a',
        name: 'a',
        connectString: 'h',
        readOnly: true,
        production: false,
        keepUndo: true,
        auth: 'none',
        origin: 'workspace',
      },
    ]);
  });

  it.each([undefined, null, []])('reports no problems for %j', (raw) => {
    expect(parseProfiles(raw, 'user')).toEqual({ profiles: [], problems: [] });
  });

  it.each([
    ['a text', 'Expected: an object'],
    [null, 'Expected: an object'],
    [{ connectString: 'h' }, 'connection.id is'],
    [{ id: 'Prod EU', connectString: 'h' }, 'connection.id is'],
    [{ id: 'a'.repeat(65), connectString: 'h' }, 'connection.id is'],
    [{ id: 'a' }, 'connection.connectString is'],
    [{ id: 'a', connectString: ['h'] }, 'connection.connectString is'],
    [{ id: 'a', connectString: 'h', name: 7 }, 'connection.name is'],
    [{ id: 'a', connectString: 'h', readOnly: 'no' }, 'connection.readOnly is'],
    [{ id: 'a', connectString: 'h', production: 'yes' }, 'connection.production is'],
    [{ id: 'a', connectString: 'h', keepUndo: 1 }, 'connection.keepUndo is'],
    [{ id: 'a', connectString: 'h', auth: 'ntlm' }, 'connection.auth is'],
  ])('reports %j and keeps the other entries', (entry, reason) => {
    const good = { id: 'good', connectString: 'h' };
    const { profiles, problems } = parseProfiles([entry, good], 'user');
    expect(profiles.map(({ id }) => id)).toEqual(['good']);
    expect(problems).toHaveLength(1);
    expect(problems[0]).toContain('connections[0] (user settings)');
    expect(problems[0]).toContain(reason);
  });

  it('reports a setting that is not a list', () => {
    expect(parseProfiles({ a: 1 }, 'workspace').problems).toHaveLength(1);
  });

  it('keeps the first of two entries with the same ID', () => {
    const entries = [
      { id: 'a', connectString: 'first' },
      { id: 'a', connectString: 'second' },
    ];
    const { profiles, problems } = parseProfiles(entries, 'user');
    expect(profiles.map(({ connectString }) => connectString)).toEqual(['first']);
    expect(problems).toHaveLength(1);
  });

  it('never includes values in problems, since they could be secrets', () => {
    const { problems } = parseProfiles([{ id: 'hunter2!', connectString: 'x' }], 'user');
    expect(problems.join()).not.toContain('hunter2');
  });

  it('removes line breaks and bidi characters from names', () => {
    const entry = { id: 'a', connectString: 'h', name: 'x\n\u202ey\t z' };
    expect(parseProfiles([entry], 'user').profiles[0]?.name).toBe('x y z');
  });
});

describe('mergeProfiles', () => {
  const prometheus = { url: 'http://mine:9090', selector: '' };
  const merge = (own: object | undefined, entry: object, approvals = {}) => {
    const { profiles } = parseProfiles([{ ...prod, ...entry }], 'workspace');
    return mergeProfiles(own ? [{ ...prod, ...own }] : [], profiles, approvals)[0];
  };

  it('replaces a user profile with the preset that has the same ID', () => {
    const preset = { ...prod, connectString: 'elsewhere:2181', origin: 'workspace' } as const;
    const other = { ...prod, id: 'other' };
    expect(mergeProfiles([prod, other], [preset], {})).toEqual([
      { ...preset, isApproved: false },
      other,
    ]);
  });

  it('lets a preset turn read-only and production on, but not off', () => {
    const [on, off] = [true, false].map((flag) => ({ readOnly: flag, production: flag }));
    expect(merge(on, { ...off })).toMatchObject({ ...on });
    expect(merge(off, { ...on })).toMatchObject({ ...on });
    expect(merge(undefined, { ...off })).toMatchObject({ ...off });
  });

  it('takes the consent to a shared port only from the user, for the same gateway', () => {
    const allowed = { allowSharedPort: true, addressMap: { '*': 'ssh://bastion' } };
    expect(merge(undefined, allowed)?.allowSharedPort).toBeUndefined();
    expect(merge(allowed, { addressMap: { '*': 'ssh://other' } })?.allowSharedPort).toBeUndefined();
    expect(merge(allowed, { addressMap: allowed.addressMap })?.allowSharedPort).toBe(true);
  });

  it('takes undo and Prometheus only from the user, and reports that', () => {
    const entry = { keepUndo: false, prometheus: { url: 'http://theirs' } };
    expect(merge({ prometheus }, entry)).toMatchObject({ keepUndo: true, prometheus });
    expect(merge({ keepUndo: false }, { keepUndo: true })?.keepUndo).toBe(false);
    for (const own of [undefined, { prometheus, connectString: 'other' }]) {
      expect(merge(own, entry)?.keepUndo).toBe(true);
      expect(merge(own, entry)?.prometheus).toBeUndefined();
    }

    expect(parseProfiles([{ ...prod, ...entry }], 'workspace').problems).toEqual([
      'connections[0] (workspace settings): Only user settings can set keepUndo, prometheus.',
    ]);
  });

  it.each<[object, boolean]>([
    [{}, true],
    [{ color: 'red', folder: 'Team' }, true],
    [{ name: 'localhost' }, false],
    [{ connectString: 'zk1:2181,zk2:2181/other' }, false],
    [{ auth: 'kerberos' }, false],
    [{ serverPrincipal: 'zookeeper/evil' }, false],
    [{ tls: { pfxFile: '~/me.p12' } }, false],
    [{ addressMap: { '*': 'ssh://bastion' } }, false],
    [{ allowReadOnly: true }, false],
    [{ readOnly: false }, false],
    [{ name: 'Other', isApproved: true, origin: 'user' }, false],
  ])('keeps an approval after the change %j: %s', (change, isApproved) => {
    const approvals = { [prod.id]: termsOf(prod) };
    expect(merge(undefined, change, approvals)).toMatchObject({ isApproved, origin: 'workspace' });
  });

  it('needs no approval for a preset that repeats the user’s connection', () => {
    expect(merge({}, { color: 'red' })?.isApproved).toBe(true);
    expect(merge({}, { name: 'Staging' })?.isApproved).toBe(false);
    expect(merge(undefined, {})?.isApproved).toBe(false);
  });
});

describe('rewriting the setting', () => {
  const raw = [{ id: 'a', connectString: 'x', color: 'red' }, 'broken', { id: 'b' }];

  it('preserves unknown keys and entries when replacing a profile', () => {
    const changed = withProfile(raw, { ...prod, id: 'a' });
    expect(changed[0]).toEqual({
      id: 'a',
      name: 'Production EU',
      connectString: 'zk1:2181,zk2:2181/app',
      readOnly: true,
      production: false,
      keepUndo: true,
      auth: 'digest',
      color: 'red',
    });
    expect(changed.slice(1)).toEqual(raw.slice(1));
  });

  it('appends a new profile without mutating the input', () => {
    expect(withProfile(raw, prod)).toHaveLength(4);
    expect(raw).toHaveLength(3);
    expect(withProfile(undefined, prod)).toHaveLength(1);
  });

  it('removes every valid entry with the given ID', () => {
    expect(withoutProfile([...raw, { id: 'a', connectString: 'zk2' }], 'a')).toEqual([
      'broken',
      { id: 'b' },
    ]);
  });
});

describe('idFromName', () => {
  it.each([
    ['Production EU', 'production-eu'],
    ['Größe — Café', 'gro-e-cafe'],
    ['  ', 'connection'],
    ['測試', 'connection'],
  ])('derives an ID from %j', (name, id) => {
    expect(idFromName(name, [])).toBe(id);
  });

  it('avoids IDs that are already taken', () => {
    expect(idFromName('Local', ['local', 'local-2'])).toBe('local-3');
  });

  it('returns IDs that parseProfiles accepts, even for long names', () => {
    const id = idFromName('x'.repeat(300), [idFromName('x'.repeat(300), [])]);
    expect(parseProfiles([{ id, connectString: 'h' }], 'user').problems).toEqual([]);
  });
});
