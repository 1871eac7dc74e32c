import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import nodeTls, { rootCertificates } from 'node:tls';
import { beforeEach, describe, expect, it } from 'vitest';
import type { WizardRequest } from '../../../../../src/ui/connections/wizard/wizard';
import { FakeFiles } from '../../../../fakes/files';
import {
  editing,
  enter,
  moreOptions,
  pick,
  refused,
  runWizard,
  SAVE,
  type WizardRun,
} from '../../../../fakes/wizard';

const TLS = [moreOptions('zk1'), ...pick('Encryption', 'TLS')];
const MUTUAL = [moreOptions('zk1'), ...pick('Encryption', 'TLS with a client certificate')];
const AUTHORITIES = pick('Certificate authorities');

const CERTIFICATE = '-----BEGIN CERTIFICATE-----\nMII=\n-----END CERTIFICATE-----\n';
const keyPem = (passphrase?: string): string =>
  generateKeyPairSync('ec', {
    namedCurve: 'P-256',
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: {
      type: 'pkcs8',
      format: 'pem',
      ...(passphrase !== undefined && { cipher: 'aes-256-cbc', passphrase }),
    },
  }).privateKey;
const LOCKED = keyPem('open sesame');

let files: FakeFiles;
beforeEach(() => {
  files = new FakeFiles();
  files.contents.set('/home/me/ca.pem', CERTIFICATE);
  files.contents.set('/tls/own.crt', CERTIFICATE);
  files.contents.set('/tls/own.key', keyPem());
  files.contents.set('/tls/own.pem', CERTIFICATE + keyPem());
  files.contents.set('/tls/locked.key', LOCKED);
  files.contents.set('/tls/readme', 'hello');
});
const run = (answers: WizardRun['answers'], start: Partial<WizardRequest> = {}) =>
  runWizard({ answers, start, files });

describe('TLS in the wizard', () => {
  it('trusts the default CAs and verifies the server name by default', async () => {
    const { tested, result } = await run([TLS, SAVE]);
    expect(result.answers).toMatchObject({ tls: {}, auth: 'none' });
    expect(tested).toEqual([{ connectString: 'zk1:2181', tls: {} }]);
  });

  it("promises the system's CAs only if the runtime can list them", async () => {
    const { user } = await run([TLS, AUTHORITIES, enter(''), SAVE]);
    const promise = 'getCACertificates' in nodeTls ? 'system and public CAs' : 'public CAs only';
    expect(user.asked.join('\n')).toContain(`Leave empty for ${promise}.`);
  });

  it('leads from the address to mutual TLS, one failure at a time', async () => {
    const { result } = await runWizard({
      files,
      outcomes: [
        refused('speaksTls'),
        refused('untrusted'),
        refused('wantsCertificate'),
        { kind: 'connected' },
      ],
      answers: [
        [{ type: 'zk1' }, { press: 'Use TLS' }],
        [{ press: 'Choose Authority…' }, { type: '~/ca.pem' }],
        [{ press: 'Choose Certificate…' }, { type: '/tls/own.pem' }, 'accept'],
      ],
    });
    expect(result.answers.tls).toEqual({ caFile: '~/ca.pem', certFile: '/tls/own.pem' });
    expect(result.secret).toBeUndefined();
  });

  it('saves the path as typed and tests with the absolute path', async () => {
    const off = pick('Host name verification', 'Do not check the server name');
    const { tested, result } = await run([TLS, AUTHORITIES, enter(' ~/ca.pem '), off, SAVE]);
    expect(result.answers.tls).toEqual({ caFile: '~/ca.pem', verifyServerName: false });
    expect(tested[0]?.tls).toEqual({ caFile: '/home/me/ca.pem', verifyServerName: false });
  });

  it('accepts a DER-encoded CA certificate, as exported by keytool', async () => {
    const [authority = ''] = rootCertificates;
    files.contents.set('/tls/ca.cer', new X509Certificate(authority).raw);
    const { result } = await run([TLS, AUTHORITIES, enter('/tls/ca.cer'), SAVE]);
    expect(result.answers.tls).toEqual({ caFile: '/tls/ca.cer' });
  });

  it('accepts a file from the open dialog, and continues if the dialog is canceled', async () => {
    const { user, result } = await run([
      TLS,
      AUTHORITIES,
      ['browse', { file: undefined }, 'browse', { file: '/home/me/ca.pem' }, 'accept', SAVE],
    ]);
    expect(result.answers.tls).toEqual({ caFile: '/home/me/ca.pem' });
    expect(user.prefilled.slice(1)).toEqual(['', '', '/home/me/ca.pem']);
  });

  it('names the file that is missing, unreadable or of the wrong type', async () => {
    files.contents.set('/tls/empty.jks', Buffer.from('feedfeed0000000200000000', 'hex'));
    await run([
      MUTUAL,
      { type: '', refused: /full path/ },
      { type: '/tls/readme', refused: /readme contains no readable certificate with a key/ },
      { type: '/tls/empty.jks', refused: /no readable certificate with a key/ },
      { type: '/tls/own.crt' },
      { type: '', refused: /own\.crt has no private key/ },
      { type: '/tls/gone.key', refused: /gone\.key does not exist/ },
      { type: '/tls/own.key' },
      AUTHORITIES,
      { type: 'ca.pem', refused: /full path/ },
      { type: '${workspaceFolder}/ca.pem', refused: /Only workspace settings/ },
      { type: '/nowhere/ca.pem', refused: /\/nowhere\/ca\.pem does not exist or cannot be read/ },
      { type: '/tls/own.key', refused: /\/tls\/own\.key contains no readable certificate/ },
      { type: '/tls/empty.jks', refused: /contains no readable certificate/ },
      ['accept', SAVE],
    ]);
  });

  const tls = { certFile: '/tls/own.crt', keyFile: '/tls/locked.key' };
  const secret = { logins: [], passphrase: 'open sesame', plainAccepted: false };

  it('prompts for the passphrase of an encrypted key and verifies it', async () => {
    const { tested, result } = await run([
      MUTUAL,
      enter(tls.certFile, tls.keyFile),
      { type: '', refused: /Enter the passphrase/ },
      { type: 'wrong', refused: /does not unlock \/tls\/locked\.key/ },
      [{ type: 'open sesame' }, SAVE],
    ]);
    expect(result.answers.tls).toEqual(tls);
    expect(JSON.stringify(result.answers)).not.toContain('sesame');
    expect(result.secret).toEqual(secret);
    expect(tested[0]?.tls).toEqual({ ...tls, passphrase: 'open sesame' });
  });

  it('discards an unfinished client certificate on Back', async () => {
    const { result } = await run([MUTUAL, enter(tls.certFile, tls.keyFile), 'back', SAVE]);
    expect(result.answers).not.toHaveProperty('tls');
  });

  it('keeps the saved passphrase when a remedy changes the TLS settings', async () => {
    const remedy = { label: '', change: { verifyServerName: false } };
    const { tested, result } = await run([], { ...editing({ tls }, secret), remedy });
    expect(tested[0]?.tls).toMatchObject({ passphrase: 'open sesame', verifyServerName: false });
    expect(result.secret).toEqual(secret);
  });

  it('drops the passphrase when the new key is not encrypted', async () => {
    const answers = [pick('Client certificate'), 'accept', enter('/tls/own.key'), SAVE] as const;
    const { user, result } = await run(answers, editing({ tls }, secret));
    expect(user.prefilled).toEqual([tls.certFile, tls.keyFile]);
    expect(result.secret).toBeUndefined();
  });

  it('keeps the settings that have no field', async () => {
    const more = { addressMap: { 'zk1:2181': '127.0.0.1:1' }, allowReadOnly: true };
    const start = editing({ tls, ...more, keepUndo: false }, secret);
    const { tested, result } = await run([pick('Servers'), enter('zk2'), SAVE], start);
    expect(result.answers).toEqual({ ...start.answers, connectString: 'zk2:2181' });
    expect(tested[0]).toMatchObject({ ...more, tls: { passphrase: 'open sesame' } });
  });
});
