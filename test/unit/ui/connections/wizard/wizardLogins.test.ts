import { describe, expect, it } from 'vitest';
import {
  editing,
  enter,
  moreOptions,
  pick,
  refused,
  runWizard as run,
  SAVE,
} from '../../../../fakes/wizard';

const DIGEST = pick('Authentication', 'Digest user and password');
const SEVERAL = pick('Authentication', 'Several users and passwords');
const SASL = pick('Authentication', 'SASL DIGEST-MD5');
const KERBEROS = pick('Authentication', 'Kerberos');
const ADD = pick('Add another user');
const DONE = pick('Continue');
const LOCAL = moreOptions('localhost');
const REMOTE = moreOptions('zk1');
const BOB = { user: 'bob', password: 'b' };
const EVE = { user: 'eve', password: 'e' };
const saved = (...logins: (typeof BOB)[]) =>
  editing({ auth: 'digest' }, { logins, plainAccepted: true });

describe('a digest login', () => {
  it('is validated, sent to the test and returned', async () => {
    const { tested, result } = await run({
      answers: [
        LOCAL,
        DIGEST,
        { type: '', refused: /Enter the username/ },
        { type: 'bob:x', refused: /colon/ },
        { type: 'bob' },
        { type: '', refused: /Enter the password/ },
        { type: 'p:w' },
        SAVE,
      ],
    });
    const auth = new TextEncoder().encode('bob:p:w');
    expect(tested[0]?.credentials).toEqual([{ scheme: 'digest', auth }]);
    expect(result.secret?.logins).toEqual([{ user: 'bob', password: 'p:w' }]);
  });

  it('is not sent unencrypted if the user declines', async () => {
    const none = pick('Authentication', 'No credentials');
    const { user, tested, result } = await run({
      answers: [REMOTE, DIGEST, enter('bob', 'b'), SAVE, 'no', none, SAVE],
    });
    expect(user.asked.join()).toContain('The connection to zk1:2181 does not use TLS');
    expect(tested).toEqual([{ connectString: 'zk1:2181' }]);
    expect(result.secret).toBeUndefined();
  });

  it('needs one confirmation per address', async () => {
    const { user } = await run({
      outcomes: [refused('refused'), refused('refused'), { kind: 'connected' }],
      answers: [
        REMOTE,
        DIGEST,
        enter('bob', 'b'),
        [SAVE, 'yes', { press: 'Try Again' }],
        [{ press: 'Edit Address' }, { type: 'zk2' }, 'yes'],
      ],
    });
    expect(user.asked.at(-2)).toContain('zk2:2181 does not use TLS');
  });

  it('keeps the saved password if left empty, and never shows it', async () => {
    const start = saved(BOB);
    const { user, result } = await run({ start, answers: [DIGEST, 'accept', 'accept', SAVE] });
    expect(user.prefilled).toEqual(['bob', '']);
    expect(result).toMatchObject({ secret: start.secret, test: 'skipped' });
  });

  it('requires a password when the username changes', async () => {
    const { result } = await run({
      start: saved(BOB),
      answers: [
        DIGEST,
        enter('eve'),
        { type: '', refused: /Enter the password/ },
        enter('e'),
        SAVE,
      ],
    });
    expect(result).toMatchObject({ secret: { logins: [EVE] }, test: 'passed' });
  });

  it('must be entered again when a remedy changes the address', async () => {
    const change = { connectString: 'zk9:2181', addressMap: { 'zk9:2181': 'zk1:2181' } };
    const { result } = await run({
      start: { ...saved(BOB), remedy: { label: '', change } },
      answers: [enter('new'), 'yes'],
    });
    expect(result.answers).toMatchObject(change);
    expect(result.secret?.logins).toEqual([{ user: 'bob', password: 'new' }]);
  });
});

describe('multiple digest logins', () => {
  it('can be added one by one and are all sent', async () => {
    const { tested, result } = await run({
      answers: [
        LOCAL,
        SEVERAL,
        enter('bob', 'b'),
        ADD,
        { type: 'bob', refused: /bob is already in the list/ },
        enter('eve', 'e'),
        DONE,
        SAVE,
      ],
    });
    expect(result.answers.auth).toBe('digest');
    expect(result.secret).toEqual({ logins: [BOB, EVE], plainAccepted: true });
    const texts = tested[0]?.credentials?.map(({ auth }) => new TextDecoder().decode(auth));
    expect(texts).toEqual(['bob:b', 'eve:e']);
  });

  it('are dropped when the user goes back before the password, and can be removed', async () => {
    const { user, result } = await run({
      answers: [
        [LOCAL, ...SEVERAL, ...enter('bob', 'b')],
        [...ADD, ...enter('max'), 'back'],
        [...ADD, ...enter('eve', 'e'), ...pick('Remove bob'), ...DONE, SAVE],
      ],
    });
    expect(result.secret?.logins).toEqual([EVE]);
    expect(user.asked.join()).toContain('Users: bob, eve.');
  });

  it('must be entered and confirmed again when the hosts change', async () => {
    const { result } = await run({
      start: saved(BOB, EVE),
      answers: [
        pick('Servers'),
        enter('zk9'),
        SAVE,
        { type: '', refused: /Enter the password/ },
        enter('1', '2'),
        'yes',
      ],
    });
    expect(result.secret?.logins.map(({ password }) => password)).toEqual(['1', '2']);
  });
});

describe('SASL DIGEST-MD5', () => {
  it('accepts a username and password', async () => {
    const { tested, result } = await run({ answers: [LOCAL, SASL, enter('bob', 'b'), SAVE] });
    expect(result.answers.auth).toBe('sasl');
    const sasl = { mechanism: 'DIGEST-MD5', username: 'bob', password: 'b' };
    expect(tested).toEqual([{ connectString: 'localhost:2181', sasl }]);
  });

  it('warns without TLS, and warns again after switching to digest', async () => {
    const { user } = await run({
      outcomes: [{ kind: 'authFailed' }, { kind: 'connected' }],
      answers: [
        REMOTE,
        SASL,
        enter('bob', 'b'),
        [SAVE, 'yes'],
        [
          { press: 'Edit Credentials' },
          { pick: 'Digest user and password' },
          'accept',
          'accept',
          'yes',
        ],
      ],
    });
    const warnings = user.asked.filter((text) => text.includes('does not use TLS'));
    expect(warnings[0]).toMatch(/^Sign in without encryption\?.*zk1:2181.*guess/);
    expect(warnings[1]).toMatch(/^Send the password without encryption\?/);
  });
});

it.each([[SASL], [DIGEST]])('shows no encryption warning over TLS: %j', async (method) => {
  const { user } = await run({
    answers: [REMOTE, pick('Encryption', 'TLS'), method, enter('bob', 'b'), SAVE],
  });
  expect(user.asked.join()).not.toContain('encryption');
});

it('treats localhost as remote if the address map points it to another machine', async () => {
  const addressMap = { 'localhost:2181': 'far:2181' };
  const { user } = await run({
    start: editing({ connectString: 'localhost:2181', addressMap }),
    answers: [SASL, enter('bob', 'b'), SAVE, 'yes'],
  });
  expect(user.asked.join()).toContain('The connection to far:2181 does not use TLS');
});

describe('Kerberos', () => {
  it('needs no credentials, and has a field for the server principal', async () => {
    const { tested, result } = await run({
      answers: [REMOTE, KERBEROS, pick('Server principal'), enter('zk/lb'), SAVE],
    });
    expect(result).toMatchObject({ answers: { auth: 'kerberos' }, secret: undefined });
    expect(tested[0]?.sasl).toEqual({ mechanism: 'GSSAPI', serverPrincipal: 'zk/lb' });
  });

  it('prompts for the server principal when Kerberos does not recognize it', async () => {
    const { user, result } = await run({
      outcomes: [refused('unknownPrincipal'), { kind: 'connected' }],
      answers: [
        REMOTE,
        KERBEROS,
        SAVE,
        { press: 'Set Principal…' },
        { type: 'zookeeper/', refused: /such as/ },
        enter('zookeeper/lb'),
      ],
    });
    expect(user.asked.join()).toContain('Kerberos does not know the server “zk1”');
    expect(result.answers.serverPrincipal).toBe('zookeeper/lb');
  });
});
