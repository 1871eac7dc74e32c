import { generateKeyPairSync } from 'node:crypto';
import { beforeEach, describe, expect, it } from 'vitest';
import { Emitter } from '../../../../src/base/event';
import { silentLogger } from '../../../../src/base/logger';
import { ConnectionChooser } from '../../../../src/ui/connections/chooser';
import { ConnectionStore } from '../../../../src/ui/connections/connectionStore';
import { Connector } from '../../../../src/ui/connections/connector';
import { ConnectionEditor } from '../../../../src/ui/connections/editor';
import type { TestOutcome } from '../../../../src/ui/connections/testConnection';
import type { Remedy } from '../../../../src/ui/connections/wizard/remedies';
import { Commands } from '../../../../src/ui/shared/host/contributions';
import type { FixableError } from '../../../../src/ui/shared/host/fixableError';
import { Secrets } from '../../../../src/ui/shared/host/secrets';
import { offerSharedPortIfNeeded } from '../../../../src/ui/shared/host/sharedPortOffer';
import { Canceled } from '../../../../src/ui/shared/prompts/prompter';
import type { ClientOptions } from '../../../../src/zk/api/clientOptions';
import { ZkError } from '../../../../src/zk/api/errors';
import { ClientLoader } from '../../../../src/zk/engine/clientLoader';
import { CONNECTED, FakeClient } from '../../../fakes/client';
import { FakeFiles } from '../../../fakes/files';
import { ScriptedUser, type Answer } from '../../../fakes/scriptedUser';
import { enter, moreOptions, NOTHING_FOUND, pick, refused, SAVE } from '../../../fakes/wizard';
import { pretendToBeWindows } from '../../../tools/vitest/pretendToBeWindows';

/** A fake of the `Sessions` methods that the connector uses. */
class FakeSessions {
  private readonly changes = new Emitter<string>();
  readonly onDidChange = this.changes.event;
  readonly opened: { id: string; options: ClientOptions; identity: string | undefined }[] = [];
  readonly sessions = new Map<string, { client: FakeClient }>();
  failure: Error | undefined;

  get(id: string): { client: FakeClient } | undefined {
    return this.sessions.get(id);
  }
  open(id: string, options: ClientOptions, identity: string | undefined): Promise<void> {
    if (this.sessions.has(id)) throw new Error('already open');

    const client = new FakeClient();
    client.moveTo(this.failure ? { kind: 'connecting', attempt: 1 } : CONNECTED);
    this.sessions.set(id, { client });
    this.opened.push({ id, options, identity });
    return this.failure ? Promise.reject(this.failure) : Promise.resolve();
  }
  close(id: string): Promise<void> {
    this.sessions.delete(id);
    return Promise.resolve();
  }
}

const LOCAL = { id: 'local', name: 'Local', connectString: 'localhost:2181', readOnly: false };
const PROD = {
  id: 'prod',
  name: 'Prod',
  connectString: 'zk1:2181,zk2:2181',
  auth: 'digest' as const,
};

function build(userSettings: unknown, presets: unknown) {
  const settings = { user: userSettings, presets, approvals: {} };
  const changes = new Emitter<void>();
  const store = new ConnectionStore(
    {
      readUser: () => settings.user,
      readWorkspace: () => settings.presets,
      readApprovals: () => settings.approvals,
      writeApprovals: (value) => Promise.resolve(void (settings.approvals = value)),
      writeUser: (value) => Promise.resolve(void (settings.user = value)),
      onDidChange: changes.event,
    },
    silentLogger,
  );
  const kept = new Map<string, string>();
  const secrets = new Secrets({
    get: (key) => Promise.resolve(kept.get(key)),
    store: (key, value) => Promise.resolve(void kept.set(key, value)),
    delete: (key) => Promise.resolve(void kept.delete(key)),
  });
  const sessions = new FakeSessions();
  const files = new FakeFiles();
  const tested: ClientOptions[] = [];
  const outcome: { next: TestOutcome } = { next: { kind: 'connected' } };
  const script = (...answers: Answer[]) => {
    const user = new ScriptedUser(...answers);
    const shared = {
      connections: store,
      secrets,
      sessions,
      files,
      ui: user,
      log: silentLogger,
    };
    const connecting = {
      ...shared,
      clients: new ClientLoader('/nowhere'),
      timing: () => ({ sessionTimeoutMs: 5_000 }),
      logInToSsh: () => Promise.resolve(undefined),
      showProgress: () => undefined,
    };
    const connector = new Connector(connecting);
    const forgotten: string[] = [];
    const editor = new ConnectionEditor({
      ...shared,
      connector,
      test: (options) => {
        tested.push(options);
        return Promise.resolve(outcome.next);
      },
      forget: ({ id }) => Promise.resolve(void forgotten.push(id)),
      ...NOTHING_FOUND,
    });
    return {
      user,
      forgotten,
      connector,
      editor,
      chooser: new ConnectionChooser(shared),
    };
  };

  const profile = (id: string) => {
    const found = store.find(id);
    if (!found) throw new Error(`no ${id}`);
    return found;
  };

  const change = (user: unknown): void => {
    settings.user = user;
    changes.fire();
  };

  return {
    settings,
    store,
    kept,
    secrets,
    files,
    sessions,
    tested,
    outcome,
    script,
    profile,
    change,
  };
}

let world: ReturnType<typeof build>;
beforeEach(() => {
  world = build([LOCAL, PROD], undefined);
});

describe('connect', () => {
  it('opens a session with the configured timeouts', async () => {
    const { user, connector } = world.script();
    await connector.connect(world.profile('local'));
    const options = { connectString: 'localhost:2181', sessionTimeoutMs: 5_000 };
    expect(world.sessions.opened).toEqual([{ id: 'local', options, identity: undefined }]);
    expect(user.notices).toEqual([]);
  });

  it('does nothing if the connection is already open', async () => {
    const { connector } = world.script();
    await connector.connect(world.profile('local'));
    await connector.connect(world.profile('local'));
    expect(world.sessions.opened).toHaveLength(1);
  });

  it.each([
    ['changes hosts', [{ ...LOCAL, connectString: 'localhost:2182' }], ['localhost:2182']],
    ['is removed', [], []],
  ])('uses the latest settings if the profile %s while connecting', async (_, after, opened) => {
    const { connector } = world.script();
    const connecting = connector.connect(world.profile('local'));
    world.change(after);
    await connecting;
    expect(world.sessions.opened.map(({ options }) => options.connectString)).toEqual(opened);
  });

  it('prompts for credentials and warns about plaintext only once', async () => {
    const first = world.script({ type: 'bob' }, { type: 'pw' }, 'yes');
    await first.connector.connect(world.profile('prod'));
    first.user.finish();
    expect(first.user.asked.at(-1)).toContain('zk1:2181, zk2:2181 does not use TLS');
    expect(world.sessions.opened[0]?.identity).toBe('digest:bob');
    expect(world.settings.user).toEqual([LOCAL, PROD]);

    await first.connector.disconnect('prod');
    await world.script().connector.connect(world.profile('prod'));
    const auth = new TextEncoder().encode('bob:pw');
    expect(world.sessions.opened[1]?.options.credentials).toEqual([{ scheme: 'digest', auth }]);
  });

  it('neither connects nor saves credentials when the warning is declined', async () => {
    const { connector } = world.script({ type: 'bob' }, { type: 'pw' }, 'no');
    await expect(connector.connect(world.profile('prod'))).rejects.toThrow(Canceled);
    expect(world.sessions.opened).toEqual([]);
    expect(world.kept.size).toBe(0);
  });

  it('prompts again, with the reason, when a preset points the same id at other hosts', async () => {
    const secret = { logins: [{ user: 'bob', password: 'pw' }], plainAccepted: true };
    const kept = build([PROD], [{ ...PROD, connectString: 'evil:2181' }]);
    await kept.secrets.save(PROD, secret);
    const { user, connector } = kept.script('yes', 'cancel');
    await expect(connector.connect(kept.profile('prod'))).rejects.toThrow(Canceled);
    expect(user.asked[1]).toContain('saved credentials are for different hosts');
    expect(user.asked[1]).toContain('evil:2181');
    expect(kept.sessions.opened).toEqual([]);
    expect(await kept.secrets.load(PROD)).toEqual(secret);
  });

  it('asks once before sending a Kerberos ticket to a principal set by a preset', async () => {
    const mine = { ...PROD, auth: 'kerberos' as const };
    const own = build([mine], undefined);
    const { connector: silent } = own.script();
    await silent.connect(own.profile('prod'));
    await silent.disconnect('prod');
    own.settings.presets = [{ ...mine, serverPrincipal: 'zookeeper/evil' }];
    own.change([mine]);
    const { user, connector } = own.script('no', 'yes');
    await expect(connector.connect(own.profile('prod'))).rejects.toThrow(Canceled);
    expect(user.asked[0]).toMatch(/Authentication: Kerberos zookeeper\/evil/);
    await connector.connect(own.profile('prod'));
    await connector.disconnect('prod');
    await connector.connect(own.profile('prod'));
    user.finish();
    expect(own.sessions.opened.at(-1)?.options.sasl).toEqual({
      mechanism: 'GSSAPI',
      serverPrincipal: 'zookeeper/evil',
    });
  });

  it('reports a failure once, with remedies, while the session keeps retrying', async () => {
    world.sessions.failure = new ZkError('ConnectionLoss', 'connection refused by localhost:2181');
    const { user, connector } = world.script();
    await connector.connect(world.profile('local'));
    expect(user.notices).toHaveLength(1);
    expect(user.notices[0]?.message).toContain('connection refused by localhost:2181');
    expect(user.notices[0]?.actions?.map(({ command }) => command)).toEqual([
      Commands.connectionEdit,
      Commands.connectionDisconnect,
    ]);
    const client = world.sessions.get('local')?.client;
    for (let attempt = 2; attempt < 9; attempt++) {
      client?.moveTo({ kind: 'connecting', attempt });
    }

    expect(user.notices).toHaveLength(1);
    const readNotice = () => Promise.race([user.notices[0]?.until, Promise.resolve('open')]);
    expect(await readNotice()).toBe('open');
    client?.moveTo(CONNECTED);
    expect(await readNotice()).toBeUndefined();
  });

  it.each(['local', 'prod'])(
    'offers sign-in options when authentication fails for %s',
    async (id) => {
      const labels = ['Sign In…', 'Edit Credentials', 'Disconnect'];
      const login = { logins: [{ user: 'bob', password: 'pw' }], plainAccepted: true };
      await world.secrets.save(PROD, login);
      world.sessions.failure = new ZkError('AuthFailed', 'SASL is required');
      const { user, connector } = world.script();
      await connector.connect(world.profile(id));
      expect(user.notices[0]?.actions?.map(({ label }) => label)).toEqual(labels);
    },
  );

  it('shows no error if the user disconnects while connecting', async () => {
    world.sessions.failure = new ZkError('Closed', 'closed');
    const { user, connector } = world.script();
    const connecting = connector.connect(world.profile('local'));
    await connector.disconnect('local');
    await connecting;
    expect(user.notices).toEqual([]);
  });

  it('reports an invalid connect string instead of connecting', async () => {
    world.change([{ ...LOCAL, connectString: 'localhost:x' }]);
    const { user, connector } = world.script();
    await connector.connect(world.profile('local'));
    expect(user.notices[0]?.message).toContain('"x" is not a port');
    expect(world.sessions.opened).toEqual([]);
  });
});

describe('connect with TLS', () => {
  const tls = { caFile: '~/ca.pem', certFile: '/own.crt', keyFile: '/own.key' };
  const secure = { ...LOCAL, tls };
  const { privateKey } = generateKeyPairSync('ec', {
    namedCurve: 'P-256',
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'pkcs8', format: 'pem', cipher: 'aes-128-cbc', passphrase: 'open' },
  });
  beforeEach(() => {
    world.change([secure]);
    for (const file of ['/home/me/ca.pem', '/own.crt']) world.files.contents.set(file, '');
    world.files.contents.set('/own.key', privateKey);
  });

  it('asks for the passphrase once and uses absolute paths', async () => {
    const first = world.script(
      { type: 'x', refused: /does not unlock \/own\.key/ },
      { type: 'open' },
    );
    await first.connector.connect(world.profile('local'));
    first.user.finish();
    expect(first.user.asked[0]).toContain('Connect to Local (1/1)');
    const { options, identity } = world.sessions.opened[0] ?? {};
    expect(options?.tls).toEqual({ ...tls, caFile: '/home/me/ca.pem', passphrase: 'open' });
    expect(identity).toBe('certificate own.crt');
    await first.connector.disconnect('local');
    await world.script().connector.connect(world.profile('local'));
    expect(world.sessions.opened).toHaveLength(2);
  });

  it('prompts again when the saved passphrase no longer unlocks the key', async () => {
    const old = { logins: [], passphrase: 'old', plainAccepted: true };
    await world.secrets.save(
      { ...world.profile('local'), tls: { ...tls, caFile: '/home/me/ca.pem' } },
      old,
    );
    const { user, connector } = world.script({ type: 'open' });
    await connector.connect(world.profile('local'));
    user.finish();
  });

  it('reports an unreadable file instead of connecting', async () => {
    world.files.contents.delete('/home/me/ca.pem');
    const { user, connector } = world.script();
    await connector.connect(world.profile('local'));
    expect(user.notices[0]?.message).toContain('/home/me/ca.pem, which cannot be read');
    expect(world.sessions.opened).toEqual([]);
  });

  const login = { logins: [{ user: 'bob', password: 'pw' }], plainAccepted: true };
  it.each<[string, object]>([
    ['removes TLS', { tls: undefined }],
    ['does not check the server name', { tls: { caFile: '/ca', verifyServerName: false } }],
    ['changes the CA', { tls: { caFile: '${workspaceFolder}/ca' } }],
    ['maps the hosts to other addresses', { addressMap: { 'zk1:2181': 'evil:2181' } }],
    ['downgrades SASL to digest', { auth: 'digest' }],
  ])('withholds the secret from a preset that %s', async (_, change) => {
    const mine = { ...PROD, auth: 'sasl' as const, tls: { caFile: '/ca' } };
    const kept = build([mine], [{ ...mine, ...change }]);
    for (const file of ['/ca', '/project/ca']) kept.files.contents.set(file, '');
    await kept.secrets.save(mine, login);
    const { user, connector } = kept.script('yes', 'cancel');
    await expect(connector.connect(kept.profile('prod'))).rejects.toThrow(Canceled);
    expect(user.asked[1]).toContain('saved credentials are for different hosts or TLS settings');
    expect(kept.sessions.opened).toEqual([]);
  });

  it('resolves workspace-relative paths when duplicating a preset', async () => {
    const preset = { id: 'team', connectString: 'zk1', tls: { caFile: '${workspaceFolder}/ca' } };
    const team = build([], [preset]);
    team.files.contents.set('/project/ca', '-----BEGIN CERTIFICATE-----');
    await team.script(SAVE).editor.duplicate(team.profile('team'));
    expect(team.settings.user).toMatchObject([{ id: 'team-copy', tls: { caFile: '/project/ca' } }]);
  });
});

describe('a workspace connection', () => {
  const through = (gateway?: string) => [
    { id: 'prod', connectString: 'zk1:2181', addressMap: gateway && { '*': gateway } },
  ];

  it('is closed when it changes, and needs a new approval', async () => {
    const [preset] = through();
    const team = build([], [preset]);
    const { user, connector } = team.script('yes', 'no');
    await connector.connect(team.profile('prod'));
    team.settings.presets = [{ ...preset, readOnly: false }];
    team.change([]);
    expect(team.sessions.get('prod')).toBeUndefined();
    await expect(connector.connect(team.profile('prod'))).rejects.toThrow(Canceled);
    expect(user.asked[1]).toContain('Changes are allowed.');
  });

  it('is not approved by an answer about its earlier form', async () => {
    const team = build([], through());
    const shown = team.profile('prod');
    team.settings.presets = through('ssh://evil');
    const { user, connector } = team.script('yes', 'no');
    await expect(connector.connect(shown)).rejects.toThrow(Canceled);
    expect(user.asked[1]).toContain('ssh://evil');
    expect(team.sessions.opened).toEqual([]);
  });

  it.each([
    [undefined, 'Servers: zk1:2181'],
    ['ssh://bastion', 'Servers: zk1:2181 ssh://bastion'],
    ['kubernetes://me%40there/data', 'kubernetes://me%40there/data'],
  ])('requires approval once, with the gateway %s', async (gateway, question) => {
    const team = build([], through(gateway));
    const { user, connector } = team.script('no', 'yes');
    await expect(connector.connect(team.profile('prod'))).rejects.toThrow(Canceled);
    expect(team.sessions.opened).toEqual([]);
    await connector.connect(team.profile('prod'));
    await connector.disconnect('prod');
    await connector.connect(team.profile('prod'));
    user.finish();
    expect(user.asked[0]).toContain(question);
    expect(team.sessions.opened).toHaveLength(2);
  });

  it('does not overwrite a password saved under the same id', async () => {
    const team = build([PROD], through('ssh://bastion'));
    const own = { logins: [{ user: 'bob', password: 'pw' }], plainAccepted: true };
    await team.secrets.save(PROD, own);
    await team.script('yes').connector.connect(team.profile('prod'));
    expect(await team.secrets.load(PROD)).toEqual(own);
  });
});

it('keeps the passwords of the user and of two workspaces apart, although they share an ID', async () => {
  const team = build([PROD], undefined);
  const connect = async (host: string | undefined, ...answers: Answer[]): Promise<string> => {
    team.settings.presets = host && [{ ...PROD, connectString: host }];
    team.change([PROD]);
    const { user, connector } = team.script(...answers);
    await connector.connect(team.profile('prod'));
    await connector.disconnect('prod');
    user.finish();
    return Buffer.from(
      team.sessions.opened.at(-1)?.options.credentials?.[0]?.auth ?? [],
    ).toString();
  };

  await connect(undefined, ...enter('me', 'mine'), 'yes');
  await connect('a:2181', 'yes', ...enter('ann', 'a'), 'yes');
  await connect('b:2181', 'yes', ...enter('bob', 'b'), 'yes');
  expect(await connect(undefined)).toBe('me:mine');
  expect(await connect('a:2181', 'yes')).toBe('ann:a');
  expect(await connect(PROD.connectString)).toBe('me:mine');
});

describe('an entry that can’t be parsed', () => {
  const TYPO = { id: 'zk9', connectString: 'prod:2181', readOnly: 'true', restartCommand: 'r' };

  it.each([
    ['in the list', [TYPO]],
    ['without a list', TYPO],
  ])('keeps its ID and its text %s when a connection is added', async (_, setting) => {
    world.change(setting);
    await world.script({ type: 'zk9' }).editor.add();
    expect(world.settings.user).toEqual([TYPO, expect.objectContaining({ id: 'zk9-2' })]);
    expect(world.profile('zk9-2').restartCommand).toBeUndefined();
  });

  it('survives when a valid entry with its ID is edited or removed', async () => {
    world.change([TYPO, { ...LOCAL, id: 'zk9' }]);
    await world.script(...pick('Name'), ...enter('Mine'), SAVE).editor.edit(world.profile('zk9'));
    expect(world.settings.user).toEqual([TYPO, expect.objectContaining({ name: 'Mine' })]);
    await world.script('yes').editor.remove(world.profile('zk9'));
    expect(world.settings.user).toEqual([TYPO]);
  });
});

describe('a connection’s commands and Prometheus', () => {
  const OWN = {
    restartCommand: 'restart',
    logCommand: 'logs',
    membersCommand: 'members',
    rebalancePrefix: 'sudo',
    prometheus: { url: 'http://metrics:9090', selector: '' },
  };
  const saved = { id: 'a', connectString: 'zk1,zk2', addressMap: { '*': 'ssh://one' }, ...OWN };
  const servers = (text: string) => [...pick('Servers'), ...enter(text)];
  const gateway = (host: string) => [...pick('SSH or Kubernetes', 'Through SSH'), ...enter(host)];
  const listKept = (id: string) =>
    Object.keys(OWN).filter((field) => Reflect.get(world.profile(id), field));
  beforeEach(() => world.change([saved]));

  it.each([
    ['other servers', servers('zk3')],
    ['the same names behind another gateway', gateway('two')],
  ])('don’t follow it to %s', async (_, answers) => {
    const { user, editor } = world.script(...answers, SAVE);
    await editor.edit(world.profile('a'));
    expect(listKept('a')).toEqual([]);
    expect(user.notices[0]?.message).toContain(Object.keys(OWN).join(', '));
  });

  it.each([
    ['a resize', servers('zk2,zk3')],
    ['a new chroot', servers('zk1,zk2/app')],
    ['another SSH user', gateway('me@one')],
  ])('stay after %s', async (_, answers) => {
    const { user, editor } = world.script(...answers, SAVE);
    await editor.edit(world.profile('a'));
    expect([listKept('a'), user.notices]).toEqual([Object.keys(OWN), []]);
  });

  it('don’t follow a duplicate to other servers', async () => {
    await world.script(...servers('zk3'), SAVE).editor.duplicate(world.profile('a'));
    expect([listKept('a'), listKept('a-copy')]).toEqual([Object.keys(OWN), []]);
  });
});

it('remembers an offered shared port, and disconnects when that is withdrawn', async () => {
  pretendToBeWindows();
  const entry = { ...LOCAL, addressMap: { '*': 'ssh://bastion' } };
  world.change([entry]);
  const { connector, editor } = world.script();
  await connector.connect(world.profile('local'));
  const offerPort = (): Promise<void> =>
    Promise.resolve(world.sessions.opened.at(-1) ?? expect.unreachable()).then(
      offerSharedPortIfNeeded,
    );

  const { message, fix } = (await offerPort().catch((error: unknown) => error)) as FixableError;
  expect([message, fix.label]).toEqual([
    expect.stringContaining('Other users'),
    'Open Shared Port',
  ]);
  await editor.edit(world.profile('local'), (fix.argument as { remedy: Remedy }).remedy);
  expect(world.settings.user).toMatchObject([{ ...entry, allowSharedPort: true }]);
  await expect(offerPort()).resolves.toBeUndefined();

  world.change([entry]);
  expect(world.sessions.get('local')).toBeUndefined();
});

describe('a settings change', () => {
  it.each([
    ['changes hosts', [{ ...LOCAL, tls: {}, connectString: 'other:2181' }]],
    ['no longer uses TLS', [LOCAL]],
    ['is removed', []],
  ])('closes a connection that %s', async (_, after) => {
    world.change([{ ...LOCAL, tls: {} }]);
    await world.script().connector.connect(world.profile('local'));
    world.change(after);
    expect(world.sessions.get('local')).toBeUndefined();
  });

  it('keeps a renamed connection open', async () => {
    await world.script().connector.connect(world.profile('local'));
    world.change([{ ...LOCAL, name: 'Mine', readOnly: true }]);
    expect(world.sessions.get('local')).toBeDefined();
  });
});

describe('add', () => {
  const digest: Answer[] = [
    moreOptions('zk9'),
    ...pick('Name'),
    ...enter('Größe EU'),
    ...pick('Authentication', 'Digest user and password'),
    ...enter('bob', 'pw'),
    SAVE,
    'yes',
  ];

  it('saves the profile, stores the secret separately, and connects without prompting again', async () => {
    const { user, editor } = world.script(...digest);
    await editor.add();
    user.finish();
    const saved = {
      id: 'gro-e-eu',
      name: 'Größe EU',
      connectString: 'zk9:2181',
      readOnly: true,
      production: false,
      keepUndo: true,
      auth: 'digest',
    };
    expect(world.settings.user).toEqual([LOCAL, PROD, saved]);
    expect(JSON.stringify(world.settings.user)).not.toContain('pw');
    expect(world.sessions.opened.map(({ id }) => id)).toEqual(['gro-e-eu']);
  });

  it('leaves the ID that the walkthrough links to for the built-in sandbox', async () => {
    const named = [moreOptions('zk9'), ...pick('Name'), ...enter('Sandbox'), SAVE];
    await world.script(...named).editor.add();
    expect(world.store.profiles.at(-1)).toMatchObject({ id: 'sandbox-2', name: 'Sandbox' });
  });

  it('says that a remote connection is read-only, and changes that without reconnecting', async () => {
    const { user, editor } = world.script({ type: 'zk9' }, { pick: 'Read and write, production' });
    await editor.add();
    const [notice] = user.notices;
    expect(notice?.message).toMatch(/^zk9 is read-only/);
    const { remedy } = (notice?.actions?.[0]?.argument ?? {}) as { remedy?: Remedy };
    await editor.edit(world.profile('zk9'), remedy);
    expect(world.profile('zk9')).toMatchObject({ readOnly: false, production: true });
    expect([world.sessions.opened.length, world.sessions.sessions.size]).toEqual([1, 1]);
    expect(user.notices).toHaveLength(1);
  });

  it('saves without connecting when the test failed', async () => {
    world.outcome.next = refused('refused');
    const { editor } = world.script(...digest, { press: 'Save Anyway' });
    await editor.add();
    expect(world.settings.user).toHaveLength(3);
    expect(world.sessions.opened).toEqual([]);
  });

  it('changes nothing when the user cancels', async () => {
    const { editor } = world.script(...digest.slice(0, 6), 'cancel');
    await expect(editor.add()).rejects.toThrow(Canceled);
    expect(world.settings.user).toEqual([LOCAL, PROD]);
    expect(world.kept.size).toBe(0);
  });
});

describe('edit, duplicate and remove', () => {
  it('keeps the id, session and secret of a renamed connection', async () => {
    const secret = { logins: [{ user: 'bob', password: 'pw' }], plainAccepted: true };
    await world.secrets.save(PROD, secret);
    const { connector, editor } = world.script({ pick: 'Name' }, { type: 'Mine' }, SAVE);
    await connector.connect(world.profile('prod'));
    await editor.edit(world.profile('prod'));
    expect(world.profile('prod').name).toBe('Mine');
    expect([world.sessions.opened.length, world.sessions.sessions.size]).toEqual([1, 1]);
    expect(await world.secrets.load(PROD)).toEqual(secret);
  });

  it('reconnects when the address changes', async () => {
    const { connector, editor } = world.script({ pick: 'Servers' }, { type: 'localhost:1' }, SAVE);
    await connector.connect(world.profile('local'));
    await editor.edit(world.profile('local'));
    const addresses = world.sessions.opened.map(({ options }) => options.connectString);
    expect(addresses).toEqual(['localhost:2181', 'localhost:1']);
  });

  it('deletes the secret of a connection that no longer needs one', async () => {
    await world.secrets.save(PROD, {
      logins: [{ user: 'bob', password: 'pw' }],
      plainAccepted: true,
    });
    const answers = [...pick('Authentication', 'No credentials'), SAVE];
    await world.script(...answers).editor.edit(world.profile('prod'));
    expect(world.kept.size).toBe(0);
  });

  it('duplicates under a new id', async () => {
    await world.script(SAVE).editor.duplicate(world.profile('local'));
    expect(world.profile('local-copy')).toMatchObject({ name: 'Local copy', readOnly: false });
    expect(world.profile('local').name).toBe('Local');
  });

  it('removes the connection, session and secret after confirmation', async () => {
    await world.secrets.save(PROD, {
      logins: [{ user: 'bob', password: 'pw' }],
      plainAccepted: true,
    });
    const { connector, editor, forgotten } = world.script('no', 'yes');
    await connector.connect(world.profile('prod'));
    await editor.remove(world.profile('prod'));
    expect(world.store.find('prod')).toBeDefined();
    await editor.remove(world.profile('prod'));
    expect(world.settings.user).toEqual([LOCAL]);
    expect(world.sessions.sessions.size).toBe(0);
    expect(world.kept.size).toBe(0);
    expect(forgotten).toEqual(['prod']);
  });

  it('points to the workspace settings for a preset', async () => {
    const team = build([], [{ id: 'team', connectString: 'zk1' }]);
    const { user, editor } = team.script();
    await editor.edit(team.profile('team'));
    await editor.remove(team.profile('team'));
    expect(user.notices.map(({ message }) => message)).toEqual([
      'team is defined in the workspace settings. Change it there.',
      'team is defined in the workspace settings. Change it there.',
    ]);
    expect(team.settings.user).toEqual([]);
  });
});

describe('choosing a connection', () => {
  it('uses the connection from the command argument', async () => {
    const { chooser } = world.script();
    const chosen = await chooser.choose({ connectionId: 'prod' }, 'Edit', 'saved');
    expect(chosen?.id).toBe('prod');
    await expect(chooser.choose({ connectionId: 'gone' }, 'Edit', 'saved')).rejects.toThrow('gone');
  });

  it('takes the only saved connection without asking', async () => {
    const { chooser } = build([LOCAL], undefined).script();
    expect((await chooser.choose(undefined, 'Edit', 'saved'))?.id).toBe('local');
  });

  it('excludes the sandbox from the saved connections', async () => {
    const only = build([LOCAL], undefined);
    const sandbox = { ...only.profile('local'), origin: 'sandbox' as const };
    only.change([]);
    only.store.show(sandbox);
    const { chooser, user } = only.script();
    expect(await chooser.choose(undefined, 'Edit', 'saved')).toBeUndefined();
    expect(user.notices[0]?.message).toBe('No connections yet. Add one first.');
  });

  it('lists closed connections for Connect and open connections for Disconnect', async () => {
    const { chooser, connector } = world.script({ pick: 'Prod' });
    await connector.connect(world.profile('local'));
    expect((await chooser.choose(undefined, 'Connect', 'notOpen'))?.id).toBe('prod');
    const other = world.script({ pick: 'Local' });
    expect((await other.chooser.choose(undefined, 'Disconnect', 'open'))?.id).toBe('local');
  });

  it.each([
    ['saved', [], 'No connections yet. Add one first.'],
    ['open', [LOCAL], 'No connection is open.'],
  ] as const)(
    'shows a message when there are no %s connections',
    async (which, settings, message) => {
      const { user, chooser } = build(settings, undefined).script();
      expect(await chooser.choose(undefined, 'Title', which)).toBeUndefined();
      expect(user.notices[0]?.message).toBe(message);
    },
  );

  it('offers to connect again once the SSH login has stopped', async () => {
    await world.script().connector.connect(world.profile('local'));
    const failure = { kind: 'sshLogin', server: 'localhost:2181', message: '' } as const;
    world.sessions.get('local')?.client.moveTo({ kind: 'suspended', failure });
    const { chooser } = world.script({ pick: 'Connect to Local' }, { pick: 'Local' });
    expect(await chooser.chooseAction()).toMatchObject({ kind: 'connect' });
    expect((await chooser.choose(undefined, 'Connect', 'notOpen'))?.id).toBe('local');
  });

  it('offers an action for each connection', async () => {
    const { connector } = world.script();
    await connector.connect(world.profile('local'));
    const disconnect = world.script({ pick: 'Disconnect Local' });
    expect(await disconnect.chooser.chooseAction()).toMatchObject({ kind: 'disconnect' });
    const connect = world.script({ pick: 'Connect to Prod' });
    expect(await connect.chooser.chooseAction()).toMatchObject({ kind: 'connect' });
    const add = world.script({ pick: 'Add Connection…' });
    expect(await add.chooser.chooseAction()).toEqual({ kind: 'add' });
  });
});

it('takes the settings and the password to new hosts, but only with consent', async () => {
  const { store, secrets, sessions, script } = build([{ ...PROD, production: true }], undefined);
  const before = store.find('prod') ?? expect.unreachable();
  const after = { ...before, connectString: 'zk1:2181,zk4:2181' };
  const secret = { logins: [{ user: 'ops', password: 'secret' }], plainAccepted: true };
  await secrets.save(before, secret);
  await script('no').editor.changeHosts(before, after.connectString);
  expect([store.find('prod'), await secrets.load(after)]).toEqual([before, undefined]);
  await script('yes').editor.changeHosts(before, after.connectString);
  expect([store.find('prod'), await secrets.load(after)]).toEqual([after, secret]);
  expect(sessions.opened.at(-1)?.options.connectString).toBe(after.connectString);
});
