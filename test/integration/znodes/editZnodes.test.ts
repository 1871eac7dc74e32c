/** Tests the create, ACL and quota commands through their prompts, on a real server. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  afterEach,
  beforeAll,
  beforeEach,
  describe,
  expect,
  onTestFinished,
  test,
  vi,
} from 'vitest';
import { silentLogger } from '../../../src/base/logger';
import { PERMISSIONS, type AclEntry } from '../../../src/domain/znodes/acl';
import { formatAclEntry } from '../../../src/domain/znodes/aclText';
import { ROOT } from '../../../src/domain/znodes/path';
import { applyChanges } from '../../../src/services/znodes/changes/changeSet';
import { commitChange, reviewChange } from '../../../src/services/znodes/changes/pipeline';
import { scanAcls } from '../../../src/services/znodes/changes/plans/aclTree';
import { planRestore } from '../../../src/services/znodes/changes/plans/restorePlan';
import { CreatedModes, type UndoRecord } from '../../../src/services/znodes/undo/journal';
import { UndoFiles } from '../../../src/services/znodes/undo/undoFiles';
import { Canceled } from '../../../src/ui/shared/prompts/prompter';
import type { ZnodeContext } from '../../../src/ui/shared/znodes/znodeSelection';
import { showAcl } from '../../../src/ui/znodes/edit/acl';
import { createChild } from '../../../src/ui/znodes/edit/create';
import { showQuota } from '../../../src/ui/znodes/edit/quota';
import { digestId } from '../../../src/zk/api/digestId';
import { ZkError } from '../../../src/zk/api/errors';
import { RateLimiter } from '../../../src/zk/api/rateLimiter';
import { createNodeClient } from '../../../src/zk/engine/nodeClient';
import { Sessions, type Session } from '../../../src/zk/sessions';
import { ScriptedUser, type Answer } from '../../fakes/scriptedUser';
import { startWithSasl } from '../../tools/zookeeper/saslServer';
import { startStandalone, type ZkServer } from '../../tools/zookeeper/server.mjs';
import { emptyServer } from '../emptyServer';
import { bytes, closeAll, connected, countRequests, errorOf, path, text } from '../engineSupport';
import { zkwInProcess } from '../zkwProcess';

let server: ZkServer;
let sessions: Sessions;
let folder: string;
let undo: UndoFiles;
let isWritable = true;

beforeAll(async () => {
  server = await emptyServer();
}, 120_000);
beforeEach(() => {
  isWritable = true;
  folder = mkdtempSync(join(tmpdir(), 'edit-znodes-'));
  undo = new UndoFiles({ folder, isEnabled: () => true, log: silentLogger });
  sessions = new Sessions(createNodeClient, silentLogger, () => isWritable);
});
afterEach(async () => {
  await Promise.all(sessions.all().map(({ id }) => sessions.close(id)));
  sessions.dispose();
  await closeAll();
  rmSync(folder, { recursive: true });
});

async function open(login?: string, address = server.connectString): Promise<Session> {
  const id = `s${sessions.all().length}`;
  const credentials = login === undefined ? [] : [{ scheme: 'digest', auth: bytes(login) }];
  await sessions.open(id, { connectString: address, credentials }, login?.split(':', 1)[0]);
  const session = sessions.get(id);
  if (!session) throw new Error('not open');
  return session;
}

const at = (session: Session, where: string, production = false): ZnodeContext => ({
  session,
  path: path(where),
  target: { name: 'Dev', production },
});

const shown: string[] = [];
const createdModes = new CreatedModes();

function create(parent: ZnodeContext, user: ScriptedUser): Promise<void> {
  shown.length = 0;
  return createChild(parent, {
    ...portsFor(parent, user),
    sources: {
      readFile: (file) => Promise.reject(new Error(`no ${file}`)),
      readClipboard: () => Promise.resolve('from the clipboard'),
      activeEditor: () => ({ name: 'a.txt', text: 'from the editor' }),
    },
    show: (_, where) => Promise.resolve(void shown.push(where)),
  });
}

const acl = (selected: ZnodeContext, user: ScriptedUser): Promise<void> =>
  showAcl(selected, portsFor(selected, user));

function portsFor(selected: ZnodeContext, user: ScriptedUser) {
  const withProgress = <T>(
    _: string,
    task: (signal: AbortSignal, report: () => void) => Promise<T>,
  ) => task(new AbortController().signal, () => undefined);
  const connections = { find: () => ({ ...selected.target, keepUndo: true }) };
  return {
    sessions,
    connections,
    createdModes,
    ui: user,
    undo,
    withProgress,
    perSecond: () => undefined,
  };
}

async function undoLast(session: Session) {
  const [entry] = await undo.list();
  const record: UndoRecord | undefined = entry && (await undo.read(entry.id));
  if (!record) throw new Error('nothing to undo');

  const rateLimiter = new RateLimiter({ perSecond: undefined });
  const plan = await planRestore(session.client, record, rateLimiter);
  const { id: connectionId, client, writer } = session;
  const target = { connectionId, connectionName: 'Dev', client, writer, chroot: '', journal: undo };
  const { outcome } = await commitChange(await reviewChange(plan, target, rateLimiter), [], {
    rateLimiter,
  });
  return { plan, outcome };
}

/** Types a name, gives these answers in the options, and accepts the name and no value. */
const withOptions = (name: string, ...answers: Answer[]): Answer[] => [
  { button: name },
  ...answers,
  { pick: 'Done' },
  'accept',
  'accept',
];
const entries = (list: readonly AclEntry[]): string[] => list.map(formatAclEntry);

describe('creating a znode', () => {
  test.each<[string, RegExp, Answer[], Answer[]]>([
    ['Persistent', /^\/n$/, [], []],
    ['Persistent, sequential', /^\/n\d{10}$/, [], []],
    ['Ephemeral', /^\/n$/, [], ['yes']],
    ['Ephemeral, sequential', /^\/n\d{10}$/, [], ['yes']],
    ['Container', /^\/n$/, [], []],
    [
      'With time to live (TTL)',
      /^\/n$/,
      [{ type: '30', refused: /ms, s, min/ }, { type: '5 min' }],
      [],
    ],
    ['With time to live (TTL), sequential', /^\/n\d{10}$/, [{ type: '1 h' }], []],
  ])('creates and undoes a znode in mode %s', async (mode, name, ttl, confirm) => {
    const session = await open();
    const user = new ScriptedUser(
      ...withOptions('n', { pick: 'Type' }, { pick: mode }, ...ttl),
      ...confirm,
    );
    await create(at(session, '/'), user);
    user.finish();
    const [created = ''] = shown;
    expect(created).toMatch(name);
    const stat = await session.client.exists(path(created));
    expect(stat?.ephemeralOwner !== 0n).toBe(mode.startsWith('Ephemeral'));
    if (confirm.length > 0) expect(user.asked.join()).toMatch(/deleted when this window/);
    if (ttl.length > 0 && stat) {
      expect(createdModes.get(session.id, path(created), stat)).toMatchObject({ kind: 'ttl' });
    }

    const { outcome } = await undoLast(session);
    expect(outcome.stop).toBeUndefined();
    expect(await session.client.exists(path(created))).toBeUndefined();
  });

  test('creates missing parents without asking, and undoes them together with the znode', async () => {
    const session = await open();
    const user = new ScriptedUser(
      { type: 'a//x', refused: /two slashes/ },
      { type: 'a/../b', refused: /does not allow/ },
      { type: 'a\u0007', refused: /U\+0007/ },
      { type: '', refused: /Enter a name/ },
      { type: 'p/q/r' },
      { type: '"grüße"' },
    );
    await create(at(session, '/'), user);
    expect(user.asked.join('\n')).toMatch(/Quotes are part of the value/);
    expect(text((await session.client.getData(path('/p/q/r'))).data)).toBe('"grüße"');
    expect(shown).toEqual(['/p/q/r']);
    await undoLast(session);
    expect(await session.client.exists(path('/p'))).toBeUndefined();
  });

  test.each<[string, Answer[]]>([
    ['', [{ type: 'plain' }, 'accept']],
    ['30', [{ type: 'plain' }, { type: '30' }]],
    ['after Back', [{ type: 'typo' }, 'back', { type: 'plain' }, { type: 'after Back' }]],
    ['kept', [{ type: 'taken' }, { type: 'kept' }, { type: 'plain' }, 'accept']],
    [
      'from the clipboard',
      [
        { button: 'plain' },
        { pick: 'Data' },
        { pick: 'From the clipboard' },
        { pick: 'Done' },
        'accept',
      ],
    ],
  ])('opens a znode whose first version already has the value “%s”', async (value, answers) => {
    const session = await open();
    await session.writer.create(path('/taken'), bytes(''), { mode: 'ephemeral' });
    await create(at(session, '/'), new ScriptedUser(...answers));
    expect(shown).toEqual(['/plain']);
    const { data, stat } = await session.client.getData(path('/plain'));
    expect([text(data), stat.version]).toEqual([value, 0]);
    await session.writer.delete(path('/taken'), -1);
    await undoLast(session);
  });

  test('takes a full path below the parent', async () => {
    const session = await open();
    await create(at(session, '/'), new ScriptedUser({ type: '/full' }, 'accept'));
    const elsewhere = { type: '/fuller/a', refused: /a path below \/full\./ };
    await create(at(session, '/full'), new ScriptedUser(elsewhere, { type: '/full/a' }, 'accept'));
    expect((await session.client.getChildren(path('/full'))).names).toEqual(['a']);
    for (const made of ['/full/a', '/full']) await session.writer.delete(path(made), -1);
  });

  test('discards a half-set option on Back', async () => {
    const session = await open();
    const ttl: Answer[] = [{ pick: 'Type' }, { pick: 'With time to live (TTL)' }, 'back'];
    const user = new ScriptedUser({ button: 'n' }, ...ttl, { pick: 'Done' }, 'cancel');
    await expect(create(at(session, '/'), user)).rejects.toThrow('canceled');
    expect(user.asked.at(-1)).toMatch(/Type: Persistent · ACL: Same as the parent(?! ·)/);
  });

  test('accepts a name that already exists only for a sequential znode', async () => {
    const session = await open();
    await session.writer.create(path('/there'), bytes(''));
    const sequential = withOptions('there', { pick: 'Type' }, { pick: 'Persistent, sequential' });
    const user = new ScriptedUser({ type: 'there' }, 'accept', ...sequential);
    await create(at(session, '/'), user);
    expect(user.problems[0]).toMatch(/^there already exists/);
    expect(shown[0]).toMatch(/^\/there\d{10}$/);
    await undoLast(session);
    // A name that the tree shows is refused before the value is asked for.
    session.cache.hold(path('/'), 'children');
    await session.cache.children(path('/'));
    const taken = { type: 'there', refused: /^there already exists/ };
    await create(at(session, '/'), new ScriptedUser(taken, ...sequential));
    await undoLast(session);
    await session.writer.delete(path('/there'), -1);
  });

  test('explains that ephemeral znodes cannot have children', async () => {
    const session = await open();
    await session.writer.create(path('/e'), bytes(''), { mode: 'ephemeral' });
    // The tree knows the stat of the row that the command starts from.
    session.cache.hold(path('/e'), 'stat');
    await session.cache.stat(path('/e'));
    await expect(create(at(session, '/e'), new ScriptedUser())).rejects.toThrow(/ephemeral/);
    const user = new ScriptedUser({ type: 'e/below' }, 'accept', 'cancel');
    await expect(create(at(session, '/'), user)).rejects.toThrow('canceled');
    expect(user.problems[0]).toBe('/e is ephemeral, and ephemeral znodes cannot have children.');
  });

  test('rejects oversized data before sending it', async () => {
    const session = await open();
    const file = join(folder, 'large');
    writeFileSync(file, new Uint8Array(1_100_000));
    const typed = { type: 'x'.repeat(1_100_000), refused: /1\.05 MiB.*maxBuffer/ };
    const user = new ScriptedUser(
      { button: 'large' },
      { pick: 'Data' },
      { pick: 'From a file…' },
      { file },
      ...([{ pick: 'Ask in the next step' }, { pick: 'Done' }, 'accept', typed, 'cancel'] as const),
    );
    await expect(create(at(session, '/'), user)).rejects.toThrow('canceled');
    expect(user.notices).toHaveLength(1);
    expect(await session.client.exists(path('/large'))).toBeUndefined();
  });

  test('names the required setting if the server does not support TTL znodes', async () => {
    const old = await startStandalone({ extraConfig: () => ({ extendedTypesEnabled: false }) });
    const session = await open(undefined, old.connectString);
    const ttl = [{ pick: 'With time to live (TTL)' }, { type: '30 s' }];
    const user = new ScriptedUser(...withOptions('p/t', { pick: 'Type' }, ...ttl));
    await expect(create(at(session, '/'), user)).rejects.toThrow(/extendedTypesEnabled=true/);
    expect(await session.client.exists(path('/p'))).toBeUndefined();
    await sessions.close(session.id);
    await old.stop();
  });

  test('explains NoAuth with the missing permission, the current identity and who has access', async () => {
    const bob = await open('bob:b');
    const entry = { scheme: 'digest', id: digestId('bob', 'b'), permissions: 31 };
    const others = { scheme: 'world', id: 'anyone', permissions: PERMISSIONS.read };
    await bob.writer.create(path('/bobs'), bytes(''), { acl: [entry, others] });
    const eve = await open('eve:e');
    const user = new ScriptedUser({ type: 'x' }, 'accept');
    const error = await errorOf(create(at(eve, '/bobs'), user));
    expect(String(error)).toMatch(/CREATE permission on \/bobs.*digest:eve.*granted to digest:bob/);
    await bob.writer.delete(path('/bobs'), -1);
  });

  test('requires credentials for the creator-only ACL', async () => {
    const anonymous = await open();
    const creator = { pick: 'Only the creator' };
    const answers = withOptions('mine', { pick: 'ACL' }, creator);
    const refused = new ScriptedUser(...answers, 'cancel');
    await expect(create(at(anonymous, '/'), refused)).rejects.toThrow('canceled');
    expect(refused.problems[0]).toMatch(/no credentials/);

    const withSasl = await startWithSasl();
    onTestFinished(() => withSasl.stop());
    const sasl = { mechanism: 'DIGEST-MD5', username: 'kafka', password: 'kafka-secret' } as const;
    await sessions.open('sasl', { connectString: withSasl.connectString, sasl }, 'kafka');
    const kafka = sessions.get('sasl') ?? expect.unreachable();
    await create(at(kafka, '/'), new ScriptedUser(...answers));
    expect(entries((await kafka.client.getAcl(path('/mine'))).acl)).toEqual(['sasl:kafka:cdrwa']);
  });

  test('restricts a new znode to a password that was typed twice, not to the session’s', async () => {
    const mistyped = await open('bob:typo');
    const login = ['bob', 'b', 'b'].map((type) => ({ type }));
    const user = new ScriptedUser(
      ...withOptions('mine', { pick: 'ACL' }, { pick: 'A user with a password…' }, ...login),
    );
    await create(at(mistyped, '/'), user);
    expect(user.offered.flat().map(({ label }) => label)).not.toContain('Only the creator');
    await expect(mistyped.client.getData(path('/mine'))).rejects.toThrow('NoAuth');
    // The server computes its own hash, so this verifies our `digestId`.
    const bob = await open('bob:b');
    expect(entries((await bob.client.getAcl(path('/mine'))).acl)).toEqual([
      `digest:${digestId('bob', 'b')}:cdrwa`,
    ]);
    await bob.writer.delete(path('/mine'), -1);
  });

  describe('after signing in with untested passwords', () => {
    async function signIn(...logins: string[]): Promise<Session> {
      const session = await open();
      for (const login of logins) {
        const credential = { scheme: 'digest', auth: bytes(login), isUntested: true };
        sessions.signIn(session.id, [credential], login);
      }

      return session;
    }

    /** Creates a parent on which bob lacks the admin permission, so that he sees its ACL masked. */
    async function createMasked(where: string, anyones: number): Promise<void> {
      const bob = { scheme: 'digest', id: digestId('bob', 'b'), permissions: 15 };
      const anyone = { scheme: 'world', id: 'anyone', permissions: anyones };
      await (await open()).writer.create(path(where), bytes(''), { acl: [bob, anyone] });
    }

    test.each([
      ['typo', ['bob:typo'], PERMISSIONS.read | PERMISSIONS.create],
      ['guess', ['admin:admin', 'bob:b'], PERMISSIONS.read],
    ])('gives a %s no access in place of a hidden hash', async (name, logins, anyones) => {
      await createMasked(`/${name}`, anyones);
      const session = await signIn(...logins);
      const user = new ScriptedUser({ type: 'child' }, 'accept', 'cancel');
      await expect(create(at(session, `/${name}`), user)).rejects.toThrow('canceled');
      expect(user.problems[0]).toContain('untested password');
      expect(await session.client.exists(path(`/${name}/child`))).toBeUndefined();
    });

    test('refuses a custom ACL for the current user', async () => {
      const custom = [{ pick: 'ACL' }, { pick: 'Custom…' }, { type: 'auth::cdrwa' }];
      const user = new ScriptedUser(...withOptions('custom-auth', ...custom), 'cancel');
      await expect(create(at(await signIn('bob:typo'), '/'), user)).rejects.toThrow('canceled');
      expect(user.problems[0]).toContain('untested password');
    });

    test('lets a write go ahead that only the right password can make', async () => {
      await createMasked('/tests-it', PERMISSIONS.read);
      const session = await signIn('bob:b');
      await create(at(session, '/tests-it'), new ScriptedUser({ type: 'child' }, 'accept', 'yes'));
      expect(entries((await session.client.getAcl(path('/tests-it/child'))).acl)).toEqual([
        'world:anyone:r',
        `digest:${digestId('bob', 'b')}:cdrwa`,
      ]);
    });
  });
});

describe('editing an ACL', () => {
  test.each([true, false])(
    'does not offer the current user for a digest login (the server names it: %s)',
    async (hasWhoAmI) => {
      const session = await open('bob:typo');
      if (!hasWhoAmI) {
        vi.spyOn(session.client, 'whoAmI').mockRejectedValue(new ZkError('Unimplemented', ''));
      }

      const user = new ScriptedUser({ pick: 'Add an entry…' }, 'cancel');
      await expect(acl(at(session, '/'), user)).rejects.toThrow('canceled');
      const labels = user.offered.at(-1)?.map(({ label }) => label);
      expect(labels).toContain('A user with a password…');
      expect(labels).not.toContain('The current user');
    },
  );

  test('applies several edits and can be undone', async () => {
    const session = await open('bob:b');
    await session.writer.create(path('/acl'), bytes('stays'));
    const user = new ScriptedUser(
      { pick: 'Add an entry…' },
      { pick: 'A user with a password…' },
      { type: 'bob' },
      { type: 'b' },
      { type: 'v', refused: /don’t match/ },
      { type: 'b' },
      { many: ['read', 'write', 'admin'] },
      { pick: 'Anyone' },
      { pick: 'Change the permissions…' },
      { many: ['read'] },
      { pick: 'Save' },
      'yes', // other clients lose access
    );
    await acl(at(session, '/acl'), user);
    user.finish();
    expect(entries((await session.client.getAcl(path('/acl'))).acl)).toEqual([
      'world:anyone:r',
      `digest:${digestId('bob', 'b')}:rwa`,
    ]);
    expect(JSON.stringify(user.asked)).not.toContain('lose access');
    await undoLast(session);
    const { acl: before } = await session.client.getAcl(path('/acl'));
    expect(entries(before)).toEqual(['world:anyone:cdrwa']);
    expect(text((await session.client.getData(path('/acl'))).data)).toBe('stays');
    await session.writer.delete(path('/acl'), -1);
  });

  /** Tries all five operations on a znode with the child `old`, and names those that succeed. */
  async function tryEverything({ writer, client }: Session, where: string): Promise<string> {
    // The server checks permissions before versions, so a wrong version leaves the znode as it is.
    const attempts = {
      read: () => client.getData(path(where)),
      write: () => writer.setData(path(where), bytes(''), 99),
      create: () => writer.create(path(`${where}/old`), bytes('')),
      delete: () => writer.delete(path(`${where}/old`), 99),
      admin: () =>
        writer.setAcl(path(where), [{ scheme: 'world', id: 'anyone', permissions: 1 }], 99),
    };
    const allowed: string[] = [];
    for (const [name, attempt] of Object.entries(attempts)) {
      if (!ZkError.is(await attempt().catch((error: unknown) => error), 'NoAuth')) {
        allowed.push(name);
      }
    }

    return allowed.length === 5 ? 'all permissions' : allowed.join(', ') || 'no permissions';
  }

  test.each([
    { name: 'defaults', app: undefined, anyone: [], isFrozen: false },
    { name: 'reader', app: ['read'], anyone: [], isFrozen: true },
    { name: 'sum', app: ['write', 'admin'], anyone: ['read', 'create'], isFrozen: false },
    { name: 'cleaner', app: ['delete'], anyone: ['write'], isFrozen: true },
  ])(
    'says who can do what, as the server then decides: $name',
    async ({ name, app, anyone, isFrozen }) => {
      const anonymous = await open();
      const signedIn = await open('app:a');
      const root = `/outcome-${name}`;
      for (const each of [root, `${root}/old`]) {
        await anonymous.writer.create(path(each), bytes(''));
      }

      const user = new ScriptedUser(
        { pick: 'Add an entry…' },
        { pick: 'A user with a password…' },
        { type: 'app' },
        { type: 'a' },
        { type: 'a' },
        app ? { many: app } : 'pickActive',
        { pick: 'Anyone' },
        ...(anyone.length > 0
          ? [{ pick: 'Change the permissions…' }, { many: anyone }]
          : [{ pick: 'Remove the entry' }]),
        { pick: 'Save, and make the same edits below…' },
        'yes',
        ...(isFrozen ? [{ type: 'Dev' }] : []),
      );
      await acl(at(anonymous, root), user);
      user.finish();
      const dialog = user.asked.find((asked) => asked.startsWith('Change the ACL')) ?? '';
      const actual = [
        `• User app: ${await tryEverything(signedIn, root)}`,
        `• Anyone else: ${await tryEverything(anonymous, root)}`,
      ];
      expect(dialog.match(/^•.*/gm)).toEqual(actual);
      expect(/admin|all perm/.test(actual.join())).toBe(!isFrozen);
      expect(dialog.includes('Nobody but a superuser')).toBe(isFrozen);
      expect(dialog.includes('sign in as app with the password in the new ACL.')).toBe(!isFrozen);
      if (isFrozen) return;
      expect(dialog).toContain('To undo this, you must be signed in as app.');
      await undoLast(signedIn);
      expect(await tryEverything(anonymous, root)).toBe('all permissions');
    },
  );

  test.each([
    ['A user with a password…', ['bob', 'typo', 'typo'], /will lose access[^]*must be signed in/],
    ['An address or a network…', ['10.0.0.0/8'], /may lose access[^]*may not be able to undo/],
  ])('promises no undo that the server then denies: %s', async (kind, typed, warning) => {
    const session = await open('bob:b');
    const where = `/locked-${typed.length}`;
    await session.writer.create(path(where), bytes(''));
    const user = new ScriptedUser(
      { pick: 'Add an entry…' },
      { pick: kind },
      ...typed.map((type) => ({ type })),
      'pickActive',
      { pick: 'Anyone' },
      { pick: 'Remove the entry' },
      { pick: 'Save' },
      'yes',
    );
    await acl(at(session, where), user);
    expect(user.asked.join()).toMatch(warning);
    expect(user.asked.join()).not.toContain('You can undo');
    await expect(session.client.getData(path(where))).rejects.toMatchObject({ code: 'NoAuth' });
  });

  test('lets a user with only ADMIN grant READ again', async () => {
    const session = await open();
    const anyone = { scheme: 'world', id: 'anyone', permissions: PERMISSIONS.admin };
    await session.writer.create(path('/unread'), bytes(''), { acl: [anyone] });
    const user = new ScriptedUser(
      { pick: 'Anyone' },
      { pick: 'Change the permissions…' },
      { many: ['read', 'admin'] },
      { pick: 'Save' },
      'yes', // clients without credentials gain access
    );
    await acl(at(session, '/unread'), user);
    expect(entries((await session.client.getAcl(path('/unread'))).acl)).toEqual([
      'world:anyone:ra',
    ]);
    await session.writer.delete(path('/unread'), -1);
  });

  test('warns about a lockout and writes nothing if declined', async () => {
    const session = await open('bob:b');
    await session.writer.create(path('/lock'), bytes(''));
    const toRead: Answer[] = [
      { pick: 'Anyone' },
      { pick: 'Change the permissions…' },
      { many: ['read'] },
      { pick: 'Save' },
    ];
    const user = new ScriptedUser(...toRead, 'no');
    await expect(acl(at(session, '/lock'), user)).rejects.toThrow('canceled');
    expect(user.asked.at(-1)).toMatch(
      /• Anyone: read\n\nAccess revoked on \/lock: Anyone \(write, create, delete, admin\)\.\nNobody but .*\nThis connection will lose access \(write, admin\)/,
    );
    const { acl: now, stat } = await session.client.getAcl(path('/lock'));
    expect([entries(now), stat.aversion]).toEqual([['world:anyone:cdrwa'], 0]);
    await acl(at(session, '/lock'), new ScriptedUser(...toRead, 'yes', { type: 'Dev' }));
    // After the lockout, this session can't change the ACL back.
    const again = new ScriptedUser({
      pick: 'Changing it requires the admin permission, which this connection lacks.',
    });
    await acl(at(session, '/lock'), again);
    again.finish();
    await session.writer.delete(path('/lock'), -1);
  });

  test('does not overwrite a concurrent change by another client', async () => {
    const session = await open();
    const { client: other } = await connected(server.connectString);
    await session.writer.create(path('/race'), bytes(''));
    const user = new ScriptedUser(
      { pick: 'Add an entry…' },
      { pick: 'An address or a network…' },
      { type: '10.0.0.0/8' },
      { many: ['read'] },
      { pick: 'Save' },
    );
    const pick = user.pick.bind(user);
    user.pick = async (question) => {
      const answer = await pick(question);
      if ((answer as unknown) === 'save') {
        await other.setAcl(path('/race'), [{ scheme: 'world', id: 'anyone', permissions: 31 }], 0);
      }

      return answer;
    };

    await expect(acl(at(session, '/race'), user)).rejects.toThrow(/somebody changed it/);
    await session.writer.delete(path('/race'), -1);
  });

  test('shows masked ids and never writes them back', async () => {
    const bob = await open('bob:b');
    const own = { scheme: 'digest', id: digestId('bob', 'b'), permissions: 31 };
    const others = { scheme: 'world', id: 'anyone', permissions: PERMISSIONS.read };
    await bob.writer.create(path('/masked'), bytes(''), { acl: [own, others] });
    const eve = await open('eve:e');
    const { acl: seen } = await eve.client.getAcl(path('/masked'));
    expect(entries(seen)).toContain('digest:bob:x:cdrwa');
    const user = new ScriptedUser({ pick: 'User bob' }, { pick: 'Save' });
    await expect(acl(at(eve, '/masked'), user)).rejects.toThrow(/no item.*hides hashes \(user:x\)/);
    const scan = await scanAcls(eve.client, path('/masked'), [others], {
      rateLimiter: new RateLimiter(),
      who: await eve.client.whoAmI(),
    });
    expect(scan).toMatchObject({ denied: ['/masked'], plan: { updates: [] } });
    await bob.writer.delete(path('/masked'), -1);
  });

  test('previews counts for a subtree, skips denied znodes and can be undone', async () => {
    const session = await open('bob:b');
    const alice = { scheme: 'digest', id: digestId('alice', 'a'), permissions: 31 };
    const readable = { scheme: 'world', id: 'anyone', permissions: PERMISSIONS.read };
    for (const name of ['', '/a', '/a/b', '/c']) {
      await session.writer.create(path(`/tree${name}`), bytes(name));
    }

    const alices = [alice, readable];
    await session.writer.create(path('/tree/alices'), bytes(''), { acl: alices });
    const user = new ScriptedUser(
      { pick: 'Add an entry…' },
      { pick: 'An address or a network…' },
      { type: '10.0.0.0/8' },
      { many: ['read'] },
      { pick: 'Replace every ACL in the subtree with this list…' },
      'yes' as const,
    );
    await acl(at(session, '/tree'), user);
    expect(user.asked.at(-1)).toMatch(
      /Change the ACL of \/tree, \/tree\/a, \/tree\/a\/b, \/tree\/c\?.*\nOther znodes that cannot be changed \(1\): \/tree\/alices/,
    );
    expect(user.notices.at(-1)?.message).toBe(
      'Changed the ACL of /tree, /tree/a, /tree/a/b, /tree/c.',
    );
    for (const name of ['', '/a', '/a/b', '/c']) {
      const { acl: now } = await session.client.getAcl(path(`/tree${name}`));
      expect(entries(now)).toEqual(['world:anyone:cdrwa', 'ip:10.0.0.0/8:r']);
    }

    const { outcome } = await undoLast(session);
    expect(outcome.stop).toBeUndefined();
    const { acl: now } = await session.client.getAcl(path('/tree/a/b'));
    expect(entries(now)).toEqual(['world:anyone:cdrwa']);
  });

  describe('whose owner is gone', () => {
    const OPEN = 'world:anyone:cdrwa';
    const BELOW = ['/state', '/state/job-1', '/state/job-2'];
    let skipping: ZkServer;

    beforeAll(async () => {
      skipping = await startWithSasl('-Dzookeeper.skipACL=yes');
      return () => skipping.stop();
    });

    /** Leaves a subtree as a Kerberos service would, and returns a reader of its ACLs. */
    async function abandon(session: Session, root: string, kept: readonly string[] = []) {
      const owner = [{ scheme: 'sasl', id: 'etl', permissions: 31 }];
      const paths = ['', ...BELOW].map((name) => path(root + name));
      for (const znode of paths) {
        await session.writer.create(znode, bytes('x'), kept.includes(znode) ? {} : { acl: owner });
      }

      return async () => {
        const found = await Promise.all(paths.map((znode) => session.client.getAcl(znode)));
        return found.map(({ acl: now }) => entries(now).join());
      };
    }

    test('zkw resets them with --force if the server skips ACLs', async () => {
      const readAcls = await abandon(await open(undefined, skipping.connectString), '/legacy');
      const reset = (...flags: string[]) =>
        zkwInProcess(['acl', '-R', skipping.connectString, '/legacy', OPEN, ...flags]);
      const skipped = await reset();
      expect([skipped.code, await readAcls()]).toEqual([1, Array(4).fill('sasl:etl:cdrwa')]);
      expect(skipped.stderr).toContain('to try anyway, add --force');
      const forced = await reset('--force');
      expect([forced.code, await readAcls()], forced.stderr).toEqual([0, Array(4).fill(OPEN)]);
    });

    const ADD_READERS: Answer[] = [
      { pick: 'Add an entry…' },
      { pick: 'An address or a network…' },
      { type: '10.0.0.0/8' },
      { many: ['read'] },
      { pick: 'Save, and make the same edits below…' },
    ];

    test.each<[string, string[], Answer[]]>([
      ['/all', [], [{ pick: 'Try Anyway…' }, ...ADD_READERS, { press: 'Try Anyway…' }, 'yes']],
      ['/some', ['/some'], [...ADD_READERS, { press: 'Try All…' }, 'yes']],
    ])('the editor lets that server decide about %s', async (root, allowed, answers) => {
      const session = await open(undefined, skipping.connectString);
      const readAcls = await abandon(session, root, allowed);
      const user = new ScriptedUser(...answers);
      // A dialog's second button ends the change that the first one offered.
      await acl(at(session, root), user).catch((error: unknown) => {
        if (!(error instanceof Canceled)) throw error;
      });
      user.finish();
      expect(await readAcls()).toEqual(Array(4).fill(expect.stringContaining('ip:10.0.0.0/8:r')));
      expect(user.notices.at(-1)?.message).toMatch(/^Changed the ACL of /);
    });

    test('zkw reports what any other server refuses, and changes the rest', async () => {
      const { writer, client } = await open();
      const readable = { scheme: 'world', id: 'anyone', permissions: PERMISSIONS.read };
      await writer.create(path('/mixed'), bytes(''));
      await writer.create(path('/mixed/theirs'), bytes(''), { acl: [readable] });
      const args = ['acl', '-R', server.connectString, '/mixed', '--add', 'ip:10.0.0.1:r'];
      const { code, stderr } = await zkwInProcess([...args, '--force']);
      expect([code, stderr]).toEqual([1, expect.stringMatching(/\/mixed\/theirs.*permission/)]);
      expect(entries((await client.getAcl(path('/mixed'))).acl)).toContain('ip:10.0.0.1:r');
      expect((await client.getAcl(path('/mixed/theirs'))).stat.aversion).toBe(0);
    });
  });

  test('repeats an edit in a subtree, where each znode keeps its other entries', async () => {
    const session = await open('bob:b');
    const user = (name: string, permissions: number) => {
      return { scheme: 'digest', id: digestId(name, name.charAt(0)), permissions };
    };

    const bob = user('bob', 31);
    const eve = user('eve', 1);
    const alice = user('alice', 3);
    await session.writer.create(path('/team'), bytes(''), { acl: [bob, eve] });
    await session.writer.create(path('/team/a'), bytes(''), { acl: [bob, alice, user('eve', 3)] });
    const editor = new ScriptedUser(
      { pick: 'User eve' },
      { pick: 'Remove the entry' },
      { pick: 'Add an entry…' },
      { pick: 'An address or a network…' },
      { type: '10.0.0.1' },
      { many: ['read'] },
      { pick: 'Save, and make the same edits below…' },
      'yes',
    );
    await acl(at(session, '/team'), editor);
    expect(editor.asked.at(-1)?.match(/^Access .*/gm)).toEqual([
      'Access granted on /team and 1 more: Address 10.0.0.1 (read).',
      'Access revoked on /team: User eve (read).',
      'Access revoked on /team/a: User eve (read, write).',
    ]);
    const ops = { scheme: 'ip', id: '10.0.0.1', permissions: 1 };
    expect((await session.client.getAcl(path('/team'))).acl).toEqual([bob, ops]);
    expect((await session.client.getAcl(path('/team/a'))).acl).toEqual([bob, alice, ops]);
  });

  test('skips and reports znodes in a subtree that change after the scan', async () => {
    const session = await open();
    for (const name of ['', '/a', '/b', '/gone']) {
      await session.writer.create(path(`/moving${name}`), bytes(''));
    }

    const wanted = [
      { scheme: 'world', id: 'anyone', permissions: 31 },
      { scheme: 'ip', id: '127.0.0.1', permissions: 1 },
    ];
    const rateLimiter = new RateLimiter({ perSecond: undefined });
    const who = await session.client.whoAmI();
    const scan = await scanAcls(session.client, path('/moving'), wanted, { rateLimiter, who });
    await session.writer.setAcl(
      path('/moving/a'),
      [{ scheme: 'world', id: 'anyone', permissions: 31 }],
      0,
    );
    await session.writer.delete(path('/moving/gone'), -1);
    const outcome = await applyChanges(
      { updates: scan.plan.updates },
      {
        client: session.client,
        writer: session.writer,
        rateLimiter,
        undo: undefined,
      },
    );
    expect(outcome).toMatchObject({ updated: 2, remaining: 0, stop: undefined });
    expect(outcome.refused.toSorted((a, b) => a.path.localeCompare(b.path))).toEqual([
      { path: '/moving/a', why: 'changed' },
      { path: '/moving/gone', why: 'gone' },
    ]);
  });
});

describe('quotas', () => {
  test('can be set, shown with their usage, enforced and removed, but not nested', async () => {
    const session = await open();
    await session.writer.create(path('/q'), bytes('1234'));
    await session.writer.create(path('/q/a'), bytes(''));
    const quota = (where: string, ...answers: Answer[]) => {
      const user = new ScriptedUser(...answers);
      return showQuota(at(session, where), { ui: user }).then(() => user);
    };

    const znodes = { pick: 'Znodes, hard limit' };
    await quota(
      '/q',
      znodes,
      { type: 'x', refused: /whole number/ },
      { type: '2' },
      { pick: 'Save' },
    );
    expect((await session.client.getQuota(path('/q')))?.limits).toEqual({ countHardLimit: 2 });
    const user = new ScriptedUser({ type: 'b' }, 'accept');
    await expect(create(at(session, '/q'), user)).rejects.toThrow(
      /quota on a parent has been reached/,
    );
    const nested = await quota('/q/a', {
      pick: '/q has a quota, and quotas cannot be nested. Change that quota instead.',
    });
    nested.finish();
    await session.writer.create(path('/r'), bytes(''));
    await session.writer.create(path('/r/below'), bytes(''));
    await session.writer.setQuota(path('/r/below'), { count: 5 });
    const above = quota(
      '/r',
      { pick: 'Bytes of data, soft limit' },
      { type: '1 kB' },
      { pick: 'Save' },
    );
    await expect(above).rejects.toThrow(/cannot be nested/);
    const removing = await quota('/q', { pick: 'Remove the quota' });
    expect(removing.asked.at(-2)).toMatch(/In use: 2 znodes, 4 B/);
    expect(await session.client.getQuota(path('/q'))).toBeUndefined();
  });

  test('do not overwrite a concurrent change by another client', async () => {
    const session = await open();
    const theirs = path('/theirs');
    await session.writer.create(theirs, bytes(''));
    const user = new ScriptedUser({ pick: 'Znodes, hard limit' }, { type: '2' }, { pick: 'Save' });
    const input = user.input.bind(user);
    user.input = async (question) => {
      await session.writer.setQuota(theirs, { count: 5 });
      return input(question);
    };

    const setting = showQuota(at(session, '/theirs'), { ui: user });
    await expect(setting).rejects.toThrow(/somebody changed it/);
    expect((await session.client.getQuota(theirs))?.limits).toEqual({ count: 5 });
  });
});

test('a read-only connection refuses and reports every kind of write', async () => {
  const session = await open();
  isWritable = false;
  const reported: string[] = [];
  sessions.onDidWrite(({ operation, result }) => reported.push(`${operation} ${result}`));
  const { writer } = session;
  const ways: Record<string, () => Promise<unknown>> = {
    create: () => writer.create(path('/never'), bytes('')),
    setData: () => writer.setData(path('/zookeeper'), bytes(''), -1),
    delete: () => writer.delete(path('/zookeeper/quota'), -1),
    setAcl: () => writer.setAcl(ROOT, [], -1),
    setQuota: () => writer.setQuota(path('/zookeeper'), { count: 1 }),
    reconfig: () => writer.reconfig({ leaving: '9' }, 0n),
    transaction: () =>
      writer.transaction([{ type: 'delete', path: path('/zookeeper'), version: -1 }]),
  };
  const methods = Object.getOwnPropertyNames(Object.getPrototypeOf(writer) as object).filter(
    (name) => !['constructor', 'refusal', 'withCheck', 'write'].includes(name),
  );
  expect(methods.sort()).toEqual(Object.keys(ways).sort());
  const sent = await countRequests(async () => {
    for (const [name, write] of Object.entries(ways)) {
      expect(await errorOf(write()), name).toMatchObject({ code: 'NotReadOnly' });
    }
  });
  expect(sent).toBe(0);
  expect(reported).toEqual(Object.keys(ways).map((name) => `${name} readOnlyConnection`));
  await expect(create(at(session, '/'), new ScriptedUser())).rejects.toThrow('Dev is read-only.');
});
